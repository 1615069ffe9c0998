package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.proto.fsmeta.v1.MissingFiles;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDifference;
import java.util.EnumSet;
import java.util.Set;

/** What differs between two versions, and what is to be done about it, as messages and back. */
public final class WireDifferences {
    private WireDifferences() {}

    public static SnapshotDifference difference(Difference d) {
        SnapshotDifference.Builder out = SnapshotDifference.newBuilder().setKind(kind(d.kind())).setInode(d.inode());
        if (d.pathBefore() != null) {
            out.setPathBefore(WireValues.wrap(d.pathBefore()));
        }
        if (d.pathAfter() != null) {
            out.setPathAfter(WireValues.wrap(d.pathAfter()));
        }
        if (d.before() != null) {
            out.setBefore(WireValues.inode(d.before()));
        }
        if (d.after() != null) {
            out.setAfter(WireValues.inode(d.after()));
        }
        d.changes().forEach(change -> out.addChanges(change(change)));
        return out.build();
    }

    public static Difference difference(SnapshotDifference d) {
        Set<Difference.Change> changes = EnumSet.noneOf(Difference.Change.class);
        d.getChangesList().forEach(change -> changes.add(change(change)));
        return new Difference(kind(d.getKind()), d.getInode(), d.hasPathBefore() ? bytes(d.getPathBefore()) : null,
                d.hasPathAfter() ? bytes(d.getPathAfter()) : null,
                d.hasBefore() ? WireValues.attributes(d.getBefore()) : null,
                d.hasAfter() ? WireValues.attributes(d.getAfter()) : null, changes);
    }

    private static byte[] bytes(ByteString path) {
        return path.toByteArray();
    }

    static SnapshotDifference.Kind kind(Difference.Kind kind) {
        return switch (kind) {
            case CREATED -> SnapshotDifference.Kind.KIND_CREATED;
            case REMOVED -> SnapshotDifference.Kind.KIND_REMOVED;
            case LINKED -> SnapshotDifference.Kind.KIND_LINKED;
            case RENAMED -> SnapshotDifference.Kind.KIND_RENAMED;
            case CHANGED -> SnapshotDifference.Kind.KIND_CHANGED;
        };
    }

    static Difference.Kind kind(SnapshotDifference.Kind kind) {
        return switch (kind) {
            case KIND_CREATED -> Difference.Kind.CREATED;
            case KIND_REMOVED -> Difference.Kind.REMOVED;
            case KIND_LINKED -> Difference.Kind.LINKED;
            case KIND_RENAMED -> Difference.Kind.RENAMED;
            case KIND_CHANGED -> Difference.Kind.CHANGED;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "this client does not support a kind of difference that the server sent; upgrade the client");
        };
    }

    private static SnapshotDifference.Change change(Difference.Change change) {
        return switch (change) {
            case SIZE -> SnapshotDifference.Change.CHANGE_SIZE;
            case MODE -> SnapshotDifference.Change.CHANGE_MODE;
            case UID -> SnapshotDifference.Change.CHANGE_UID;
            case GID -> SnapshotDifference.Change.CHANGE_GID;
            case MTIME -> SnapshotDifference.Change.CHANGE_MTIME;
            case XATTRS -> SnapshotDifference.Change.CHANGE_XATTRS;
            case CONTENT -> SnapshotDifference.Change.CHANGE_CONTENT;
        };
    }

    private static Difference.Change change(SnapshotDifference.Change change) {
        return switch (change) {
            case CHANGE_SIZE -> Difference.Change.SIZE;
            case CHANGE_MODE -> Difference.Change.MODE;
            case CHANGE_UID -> Difference.Change.UID;
            case CHANGE_GID -> Difference.Change.GID;
            case CHANGE_MTIME -> Difference.Change.MTIME;
            case CHANGE_XATTRS -> Difference.Change.XATTRS;
            case CHANGE_CONTENT -> Difference.Change.CONTENT;
            case CHANGE_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "this client does not support a change type that the server sent; upgrade the client");
        };
    }

    /** INVALID_ARGUMENT for what this server does not know. */
    public static Missing missing(RestoreSubtreeRequest request) {
        return switch (request.getMissingFiles()) {
            case MISSING_FILES_UNSPECIFIED -> Missing.REFUSE;
            case MISSING_FILES_SKIP -> Missing.SKIP;
            case MISSING_FILES_RECREATE -> Missing.RECREATE;
            case UNRECOGNIZED -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the field missing_files of the restore request has the unknown value "
                            + request.getMissingFilesValue());
        };
    }

    public static MissingFiles missing(Missing missing) {
        return switch (missing) {
            case REFUSE -> MissingFiles.MISSING_FILES_UNSPECIFIED;
            case SKIP -> MissingFiles.MISSING_FILES_SKIP;
            case RECREATE -> MissingFiles.MISSING_FILES_RECREATE;
        };
    }
}
