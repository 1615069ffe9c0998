package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** RenameObject: one transaction that moves a key, or a prefix with all its objects, within a bucket. */
final class Rename {
    private static final String SOURCE = "x-amz-rename-source";
    private static final Preconditions IF_ABSENT = new Preconditions(null, "*", null, null, null, null);

    private final Objects objects;
    private final Request request;
    private final String mount;
    private final String bucket;
    private final String sourceKey;
    private final ObjectKey from;
    private final ObjectKey to;

    Rename(Objects objects, Request request) {
        this.objects = objects;
        this.request = request;
        this.mount = objects.mount;
        this.bucket = request.bucket();
        this.sourceKey = sourceKey(objects, request);
        this.from = ObjectKey.of(sourceKey);
        this.to = ObjectKey.of(request.key());
        if (from.isFolder() != to.isFolder()) {
            throw S3Error.INVALID_REQUEST
                    .because("to move a prefix, both keys must end in a slash; to move an object, neither");
        } else if (to.path(bucket).startsWith(from.path(bucket))) {
            throw S3Error.INVALID_REQUEST.because("cannot move " + sourceKey + " to itself or below itself");
        }
    }

    /** Clients send {@code /BUCKET/KEY}, {@code BUCKET/KEY} or only {@code KEY}. */
    private static String sourceKey(Objects objects, Request request) {
        String source = Uris.decode(HeaderText.decode(request.headers().getOrDefault(SOURCE, "")), false);
        String top = request.bucket() + "/";
        if (source.startsWith("/" + top)) {
            return source.substring(top.length() + 1);
        } else if (source.isEmpty() || source.startsWith("/")) {
            throw S3Error.INVALID_ARGUMENT.because(SOURCE + " must be /" + top + "KEY, in the bucket of the new key");
        } else if (!source.startsWith(top)) {
            return source;
        } else if (objects.directory(request.bucket(), top, 0) != 0) {
            throw S3Error.INVALID_ARGUMENT.because(
                    SOURCE + " is ambiguous, because the bucket has a prefix " + top + "; send /" + top + "KEY");
        }
        return source.substring(top.length());
    }

    void run(Objects gateway) {
        if (from.isFolder()
                && new MovedSymlinks(objects, from.path(bucket), to.path(bucket)).anyIsRedirected(gateway)) {
            throw S3Error.INVALID_REQUEST
                    .because("cannot move " + sourceKey + ": it has a relative symlink that would lead elsewhere from "
                            + request.key() + "; copy the objects instead");
        }
        Preconditions ofSource = Preconditions.of(request, SOURCE + "-");
        Preconditions ofTarget = Preconditions.of(request, "");
        boolean mustBeNew = ofTarget.equals(IF_ABSENT);
        for (int attempt = 0; attempt < Objects.ATTEMPTS; attempt++) {
            List<Operation> steps = objects.evaluate(bucket, from, ofSource);
            steps.addAll(objects.evaluate(bucket, to, mustBeNew ? Preconditions.NONE : ofTarget));
            Condition sameBytes = requireSameSource(steps);
            int conditions = steps.size();
            addMove(steps, mustBeNew);
            steps.add(new Query.Require(mount, sameBytes.of(to.path(bucket).with(EntryPath.Symlinks.ALL))));
            try {
                // Only steps that depend on no read are the same in a repeated request.
                objects.namespace.transact(steps, conditions == 0 ? requestId() : null);
                return;
            } catch (NamespaceException e) {
                if (e.step() == steps.size() - 1
                        && (e.reason() == Reason.CONDITION_FAILED || e.reason() == Reason.TOO_MANY_SYMLINKS)) {
                    throw changesBytes();
                } else if (e.reason() != Reason.CONDITION_FAILED || e.step() < 0 || e.step() >= conditions) {
                    throw translate(e, mustBeNew);
                }
            }
        }
        throw Objects.keepsChanging();
    }

    /** Returns the condition under which the new key gives the bytes of the old one. A symlink can lead elsewhere after a move, or replace its target. */
    private Condition requireSameSource(List<Operation> steps) {
        StoredObject entry = from.isFolder() ? null : objects.stat(from.path(bucket), 0);
        if (entry == null || entry.attributes().type() != FileType.SYMLINK) {
            return Condition.exists();
        }
        StoredObject object = objects.served(bucket, sourceKey, entry.version());
        if (object == null) {
            throw changesBytes();
        }
        Condition same = Condition.inode(object.attributes().inode());
        steps.add(new Query.Require(mount, same.of(from.path(bucket).with(EntryPath.Symlinks.ALL))));
        return same;
    }

    private S3Exception changesBytes() {
        return S3Error.INVALID_REQUEST.because("cannot move the symlink " + sourceKey + ": " + request.key()
                + " would not give the same bytes; copy the object instead");
    }

    private void addMove(List<Operation> steps, boolean mustBeNew) {
        EntryPath source = from.path(bucket);
        EntryPath target = to.path(bucket);
        // With a trailing slash, a path exists only if it is a directory.
        EntryPath directory = EntryPath.of(Bytes.concat(source.bytes(), new byte[]{'/'})).with(EntryPath.Symlinks.NONE);
        steps.add(new Query.Require(mount, Condition.exists().of(source)));
        steps.add(new Query.Require(mount, (from.isFolder() ? Condition.exists() : Condition.absent()).of(directory)));
        if (from.isFolder() && !mustBeNew) {
            steps.add(Change.removeDir(mount, target).ifImplied(Objects.DIRECTORY).allowingFailure());
        }
        steps.add(Change
                .rename(mount, source, target,
                        from.isFolder() || mustBeNew ? Mutation.RenameMode.NO_REPLACE : Mutation.RenameMode.REPLACE)
                .creatingParents(Objects.DIRECTORY));
        // A rename between two hard links of one file keeps both.
        steps.add(Change.unlink(mount, source).allowingFailure());
        steps.addAll(new Deletions(objects, bucket).removalsOfParents(List.of(from)));
    }

    private @Nullable RequestId requestId() {
        String token = request.header("x-amz-client-token");
        if (token == null || token.isEmpty()) {
            return null;
        }
        ByteBuffer hash = ByteBuffer.wrap(
                ChecksumAlgorithm.SHA256.newDigest().digest((bucket + "/" + token).getBytes(StandardCharsets.UTF_8)));
        return new RequestId(hash.getLong(), hash.getLong());
    }

    private S3Exception translate(NamespaceException e, boolean mustBeNew) {
        return switch (e.reason()) {
            case CONDITION_FAILED -> {
                objects.requireBucket(bucket, 0);
                objects.requireNotBehindSymlink(bucket, sourceKey);
                yield S3Error.NO_SUCH_KEY.because("the source " + sourceKey + " does not exist");
            }
            case ALREADY_EXISTS, IS_A_DIRECTORY, NOT_EMPTY ->
                (mustBeNew ? S3Error.PRECONDITION_FAILED : S3Error.PATH_CONFLICT)
                        .because("cannot move to " + request.key() + ": it exists; delete it first");
            case NOT_FOUND -> S3Error.ACCESS_DENIED.because("the user may not write " + request.key());
            case INVALID_ARGUMENT, CROSS_MOUNT -> S3Error.INVALID_REQUEST.because(e.getMessage());
            case REQUEST_ID_REUSED ->
                S3Error.IDEMPOTENCY_PARAMETER_MISMATCH.because("the client token was used for another request");
            default -> objects.translatePut(e, bucket, request.key());
        };
    }
}
