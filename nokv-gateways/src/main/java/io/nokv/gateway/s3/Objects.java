package io.nokv.gateway.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.DryRun;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.XattrMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.XattrName;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Buckets and objects as directories and files of one mount. Every change is one transaction. Thread-safe for the gateway's own user; any other user gets an instance for each request. */
final class Objects {
    static final NewInode DIRECTORY = NewInode.directory(0755).omittingAll();
    private static final NewInode FILE = NewInode.file(0644).omittingAll();
    private static final NewInode PRIVATE_FILE = NewInode.file(0600).omittingOwner();
    /** How often a conditional change is tried while the object keeps changing in ways that satisfy its conditions. */
    static final int ATTEMPTS = 10;

    final Namespace namespace;
    final String mount;
    final MountContents contents;
    /** The buckets that serve snapshots, by name. Each hides the directory of that name. */
    final Map<String, SnapshotBucket> snapshots;
    /** Whether the namespace is that of an access key's user. */
    private final boolean isOfUser;
    /** Null for the gateway's own user. */
    private final ReadPrefixes readPrefixes;
    /** The result of {@link #isConfined}; null until it is known. */
    private Boolean confined;

    Objects(Namespace namespace, String mount, MountContents contents, Map<String, SnapshotBucket> snapshots,
            ReadPrefixes readPrefixes) {
        this.snapshots = snapshots;
        this.namespace = namespace;
        this.mount = mount;
        this.contents = contents;
        this.readPrefixes = readPrefixes;
        this.isOfUser = readPrefixes != null;
        this.confined = isOfUser ? null : Boolean.FALSE;
    }

    /** Accepts the name of any directory that another client has created, except the one that holds multipart uploads. */
    static FileName bucketName(String bucket) {
        if (bucket.equals(Uploads.DIRECTORY)) {
            throw S3Error.INVALID_BUCKET_NAME.because("the name " + bucket + " is reserved for multipart uploads");
        }
        try {
            return FileName.of(bucket);
        } catch (NamespaceException e) {
            throw S3Error.INVALID_BUCKET_NAME.because(e.getMessage());
        }
    }

    /** Returns whether the user has privileges only on some directories, and so cannot see the root of the mount. */
    boolean isConfined() {
        if (confined == null) {
            confined = namespace.batchGetAttr(mount, List.of(Namespace.ROOT_INODE), 0).getFirst() == null;
        }
        return confined;
    }

    boolean isOfAccessKey() {
        return isOfUser;
    }

    /** Checks the gateway's own user, which may have only grants on directories if the gateway has no keys. Call it before serving. */
    void detectConfinement() {
        confined = null;
        var _ = isConfined();
    }

    /** Returns the version at which a request that names {@code requested}, or 0, reads a bucket. */
    long version(String bucket, long requested) {
        SnapshotBucket served = snapshots.get(bucket);
        return served == null ? requested : served.version(requested);
    }

    /** Returns the absolute path of a key, or of the bucket for an empty one. */
    EntryPath path(String bucket, String key) {
        SnapshotBucket served = snapshots.get(bucket);
        byte[] top = served == null
                ? Bytes.concat(new byte[]{'/'}, bucketName(bucket).bytes())
                : served.snapshot().path().withoutTrailingSlash().bytes();
        return (key.isEmpty() ? EntryPath.of(top) : ObjectKey.of(key).below(top))
                .with(served == null ? EntryPath.Symlinks.NONE : EntryPath.Symlinks.ALL);
    }

    /** Returns the directory of a key, or of the bucket for an empty one. Returns 0 if the user sees none. */
    long directory(String bucket, String key, long version) {
        return directory(path(bucket, key), version(bucket, version));
    }

    /** Returns the directory at a path, or 0 if the user sees none. */
    long directory(EntryPath path, long version) {
        try {
            Entry found = namespace.stat(mount, path, version).entry();
            return found.attributes().isDirectory() ? found.inode() : 0;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND || e.reason() == Reason.NOT_A_DIRECTORY) {
                return 0;
            }
            throw translate(e, S3Error.NO_SUCH_BUCKET);
        }
    }

    /** Returns the directory of a bucket, or 0 if the user sees none. */
    long findBucket(String bucket, long version) {
        return directory(bucket, "", version);
    }

    /** Returns the directory of a bucket. A confined user cannot distinguish a missing bucket from a forbidden one. */
    long bucket(String bucket, long version) {
        long directory = findBucket(bucket, version);
        if (directory == 0) {
            throw isConfined() || snapshots.containsKey(bucket)
                    ? S3Error.ACCESS_DENIED.because("the user has no privilege for this request in bucket " + bucket)
                    : S3Error.NO_SUCH_BUCKET.because("bucket " + bucket + " does not exist");
        }
        return directory;
    }

    /** Requires that a bucket exists, unless the user may have a privilege inside a bucket that the user cannot see. */
    void requireBucket(String bucket, long version) {
        if (!isConfined()) {
            bucket(bucket, version);
        }
    }

    /** Requires that a bucket exists. For any user but the gateway's own, {@link #requireWritable} includes this check. */
    void requireBucketOfGateway(String bucket) {
        if (!isOfUser) {
            requireBucket(bucket, 0);
        }
    }

    /** Requires that the user may write an object, without changing anything. */
    void requireWritable(String bucket, String key) {
        ObjectKey name = ObjectKey.of(key);
        if (!isOfUser) {
            return;
        }
        List<FileName> names = new ArrayList<>(name.names());
        names.set(names.size() - 1, FileName.of(UUID.randomUUID().toString()));
        List<Operation> steps = new ArrayList<>();
        Change sibling = creation(steps, bucket, new ObjectKey(names, false), FILE);
        steps.add(sibling);
        try {
            DryRun.run(namespace, mount, steps, sibling.path());
        } catch (NamespaceException e) {
            if (needsParents(e, sibling.parents() == null)) {
                requireWritable(bucket, key);
            } else if (e.reason() != Reason.QUOTA_EXCEEDED) { // A full quota must not prevent a replacement or an abort.
                throw translatePut(e, bucket, key);
            }
        }
    }

    /** Returns whether the user may make a change of the entry at {@code path}, without making it. */
    boolean mayApply(Mutation change, EntryPath path) {
        return !isOfUser || DryRun.mayApply(namespace, mount, change, path);
    }

    // ---- reads --------------------------------------------------------------------------------------------------

    /** Returns the object that a key stands for, or null. Reads, listings, conditions, deletes and renames all use this one rule. */
    @Nullable
    StoredObject served(String bucket, String key, long version) {
        return served(path(bucket, key), ObjectKey.of(key).isFolder(), version(bucket, version));
    }

    private @Nullable StoredObject served(EntryPath path, boolean isFolder, long version) {
        try {
            StoredObject found = stat(path.with(EntryPath.Symlinks.ALL), version);
            return found != null && found.attributes().isDirectory() == isFolder ? found : null;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.TOO_MANY_SYMLINKS) {
                return null;
            }
            throw e;
        }
    }

    /** Fails if a key that has no entry of its own is read through a symlink to a directory. A change must not report such an object as missing. */
    void requireNotBehindSymlink(String bucket, String key) {
        StoredObject object = served(bucket, key, 0);
        if (object != null && stat(path(bucket, key), object.version()) == null) {
            throw S3Error.PATH_CONFLICT.because("cannot change " + key
                    + " through a symlink to a directory; use the key that the symlink leads to");
        }
    }

    /** @throws S3Exception NO_SUCH_KEY, NO_SUCH_VERSION or NO_SUCH_BUCKET */
    StoredObject find(String bucket, String key, long version) {
        StoredObject found = served(bucket, key, version);
        if (found != null) {
            if (isOfUser && version == 0) {
                readPrefixes.add(bucket, key);
            }
            return found;
        }
        if (snapshots.containsKey(bucket)
                || (isOfUser && version == 0 && isConfined() && readPrefixes.covers(bucket, key))) {
            // A job must not take the files of a revoked grant for missing ones. This fails unless the user sees a directory above the key.
            var _ = new BucketTree(this, bucket, key, version);
        } else {
            requireBucket(bucket, version);
        }
        throw (version == 0 ? S3Error.NO_SUCH_KEY : S3Error.NO_SUCH_VERSION)
                .because("object " + key + " does not exist" + (isConfined() ? ", or the user may not read it" : ""));
    }

    /** Returns null if the path has no entry. */
    StoredObject stat(EntryPath path, long version) {
        try {
            Stat stat = namespace.stat(mount, path, Set.of(Stat.Part.XATTRS, Stat.Part.CONTENT), version);
            return StoredObject.of(stat.entry().attributes(), stat.xattrs(),
                    stat.content(), stat.version());
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND || e.reason() == Reason.NOT_A_DIRECTORY) {
                return null;
            }
            throw e;
        }
    }

    /** Opens a range of an object, and fetches its first bytes. It usually needs no further call. */
    InputStream read(StoredObject object, long from, long to) throws IOException {
        long inode = object.attributes().inode();
        if (from == to) {
            return InputStream.nullInputStream();
        }
        return object.content() == null
                ? contents.read(inode, from, to, object.version())
                : contents.read(inode, from, to, object.content());
    }

    /** Returns the objects of items that were listed at {@code version}, in their order. */
    List<StoredObject> describe(List<TreePage.Item> items, long version) {
        List<Long> inodes = items.stream().map(item -> item.entry().inode()).toList();
        List<StoredObject> objects = new ArrayList<>();
        while (objects.size() < items.size()) {
            for (ContentPage page : namespace.contents().readAll(mount, inodes.subList(objects.size(), inodes.size()),
                    version)) {
                TreePage.Item item = items.get(objects.size());
                StoredObject target = item.entry().attributes().type() == FileType.SYMLINK
                        ? target(EntryPath.below(item.entry().parent(), item.entry().name().bytes()), version)
                        : null;
                objects.add(target != null
                        ? target
                        : StoredObject.of(item.entry().attributes(), item.xattrs(),
                                page, version));
            }
        }
        return objects;
    }

    /** Returns the object that GetObject serves for a symlink, or null if it serves none. */
    private @Nullable StoredObject target(EntryPath symlink, long version) {
        try {
            return served(symlink, false, version);
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NAME_TOO_LONG, PATH_TOO_LONG, INVALID_NAME, PERMISSION_DENIED -> null;
                default -> throw e;
            };
        }
    }

    /** Returns whether an inode has the same bytes at two read versions. If in doubt, it returns false. */
    boolean hasSameBytes(Attributes first, long firstVersion, Attributes second, long secondVersion) {
        if (first.size() != second.size()) {
            return false;
        }
        boolean hasSameMtime = first.mtimeNs() == second.mtimeNs();
        // A compaction changes the extents, but no time.
        if (first.type() != FileType.FILE || (hasSameMtime && first.ctimeNs() == second.ctimeNs())) {
            return true;
        }
        ContentPage a = namespace.contents().read(mount, first.inode(), 0, 0, Content.MAX_EXTENTS, firstVersion);
        ContentPage b = namespace.contents().read(mount, first.inode(), 0, 0, Content.MAX_EXTENTS, secondVersion);
        if (hasSameMtime && a.content().kind() != b.content().kind() && !a.content().checksum().isEmpty()
                && a.content().checksum().equals(b.content().checksum())) {
            return true; // The bytes have only moved to blobs.
        }
        boolean identifiesBytes = a.content().kind() == Content.Kind.EXTENTS
                || a.content().kind() == Content.Kind.INLINE;
        return a.next() == 0 && a.content().equals(b.content()) && (identifiesBytes || hasSameMtime);
    }

    // ---- changes ------------------------------------------------------------------------------------------------

    /**
     * Publishes an object with its directories, in place of the one that had the key. Returns its attributes.
     *
     * @param first further steps of the transaction, which run before the object is created. They must not use {@link Mutation#resultOf}
     */
    Attributes put(String bucket, String key, ObjectData data, Map<String, String> described, Preconditions conditions,
            List<Operation> first) {
        return put(bucket, key, FILE, data, described, conditions, first);
    }

    /** Publishes the copy of an object. A new key of a private file is private too. */
    Attributes putCopy(String bucket, String key, Attributes source, ObjectData data, Map<String, String> described,
            Preconditions conditions) {
        boolean isPrivate = Creator.isPrivateMode(source.mode())
                && namespace.mount(mount).has(MountOption.PRIVATE_FILES);
        return put(bucket, key, isPrivate ? PRIVATE_FILE : FILE, data, described, conditions, List.of());
    }

    private Attributes put(String bucket, String key, NewInode created, ObjectData data, Map<String, String> described,
            Preconditions conditions, List<Operation> first) {
        ObjectKey name = ObjectKey.of(key);
        if (name.isFolder() && data.content().size() > 0) {
            throw S3Error.INVALID_ARGUMENT.because("a key that ends in a slash is a folder and cannot have bytes");
        }
        Map<String, String> xattrs = new TreeMap<>(described);
        if (!name.isFolder()) {
            xattrs.putAll(data.xattrs());
        }
        return publish(bucket, key, created, data, xattrs, conditions, first);
    }

    private Attributes publish(String bucket, String key, NewInode created, ObjectData data,
            Map<String, String> described,
            Preconditions conditions, List<Operation> first) {
        ObjectKey name = ObjectKey.of(key);
        boolean expectsParents = confined == null;
        try {
            MutationResult last = transact(bucket, name, conditions, steps -> {
                steps.addAll(first);
                Change creation = creation(steps, bucket, name, created);
                if (name.isFolder()) {
                    steps.add(creation.allowingFailure());
                } else {
                    steps.add(creation.replacing());
                    long file = Mutation.resultOf(steps.size() - 1);
                    steps.addAll(MountContents.replace(mount, file, data.content()));
                    addXattrs(steps, file, described);
                }
            });
            if (last.refusal() != null && (last.entry() == null || !last.entry().attributes().isDirectory())) {
                throw new NamespaceException(last.refusal().reason(), last.refusal().message());
            }
            if (name.isFolder() && !described.isEmpty()) {
                // Only now is it known that the entry is a directory.
                describeFolder(last.entry().inode(), described);
            }
            data.published();
            return last.entry().attributes();
        } catch (NamespaceException e) {
            Map<String, String> renamed = StoredObject.withUserNames(described);
            if (e.reason() == Reason.OPERATION_NOT_PERMITTED && !renamed.equals(described)) {
                return publish(bucket, key, created, data, renamed, conditions, first);
            } else if (needsParents(e, expectsParents)) {
                return publish(bucket, key, created, data, described, conditions, first);
            }
            throw translatePut(e, bucket, key);
        }
    }

    /**
     * Returns the step that creates an object. Creating its parents cannot create the bucket: a step looks that up, or the user may not write the root.
     * Finding out which applies takes a call, so a user's first attempt creates no parents.
     */
    private Change creation(List<Operation> steps, String bucket, ObjectKey name, NewInode file) {
        NewInode inode = name.isFolder() ? DIRECTORY : file;
        if (confined == null || confined) {
            Change create = Change.create(mount, name.path(bucket), inode);
            return confined == null ? create : create.creatingParents(DIRECTORY);
        }
        steps.add(new Query.Lookup(mount, Namespace.ROOT_INODE, bucketName(bucket)));
        return Change.create(mount,
                EntryPath.below(Mutation.resultOf(steps.size() - 1), name.relativePath()).with(EntryPath.Symlinks.NONE),
                inode).creatingParents(DIRECTORY);
    }

    /** Returns whether a first attempt of {@link #creation} lacked a parent, and prepares the second. */
    private boolean needsParents(NamespaceException e, boolean wasFirstAttempt) {
        if (!wasFirstAttempt || e.reason() != Reason.NOT_FOUND) {
            return false;
        }
        var _ = isConfined();
        return true;
    }

    S3Exception translatePut(NamespaceException e, String bucket, String key) {
        return switch (e.reason()) {
            case NOT_FOUND, NOT_A_DIRECTORY -> {
                if (e.reason() == Reason.NOT_FOUND || !isConfined()) {
                    bucket(bucket, 0);
                }
                yield S3Error.PATH_CONFLICT.because("a part of the key " + key + " before a slash is an object");
            }
            case ALREADY_EXISTS -> S3Error.PATH_CONFLICT
                    .because("the key " + key + " cannot be both an object and a folder");
            default -> translate(e, S3Error.INTERNAL_ERROR);
        };
    }

    /** Replaces the metadata of a directory. Clients send a marker with only standard headers as their mkdir, so such a marker removes nothing. */
    private void describeFolder(long inode, Map<String, String> described) {
        List<Operation> steps = new ArrayList<>();
        if (!described.keySet().stream().map(XattrName::ofEscaped).allMatch(UploadHeaders::isHeader)) {
            StoredObject.metadataNames(namespace.listXattrs(mount, inode, 0))
                    .forEach(old -> steps.add(new MayFail(new Mutation.RemoveXattr(mount, inode, old))));
        }
        addXattrs(steps, inode, described);
        namespace.transact(steps, null);
    }

    void addXattrs(List<Operation> steps, long inode, Map<String, String> xattrs) {
        xattrs.forEach((name, value) -> steps.add(new Mutation.SetXattr(mount, inode, XattrName.ofEscaped(name),
                KeyText.bytes(value), XattrMode.ANY)));
    }

    /** Returns whether an empty directory is implied, without removing it. */
    boolean isImplied(Entry directory) {
        try {
            namespace.transact(List.of(
                    Change.of(new Mutation.RemoveDir(mount, directory.parent(), directory.name())).ifImplied(DIRECTORY),
                    new Query.Require(mount, Condition.absent().of(EntryPath.ofInode(directory.parent())))), null);
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.CONDITION_FAILED) {
                throw e;
            }
            return e.step() > 0; // The second step always fails, and so rolls the first back.
        }
    }

    /**
     * Runs a transaction under conditions. They are evaluated on a read of the object, and the transaction requires that the key still has the inode and
     * version of that read, or still has no entry. Returns the result of the last step.
     */
    MutationResult transact(String bucket, ObjectKey key, Preconditions conditions,
            Consumer<List<Operation>> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Operation> steps = evaluate(bucket, key, conditions);
            List<Operation> all = new ArrayList<>(steps);
            try {
                change.accept(all);
                return namespace.transact(all, null).getLast();
            } catch (NamespaceException e) {
                if (e.reason() != Reason.CONDITION_FAILED || steps.isEmpty() || e.step() >= steps.size()) {
                    throw e;
                }
            }
        }
        throw keepsChanging();
    }

    static S3Exception keepsChanging() {
        return S3Error.CONDITIONAL_REQUEST_CONFLICT.because("the object keeps changing; retry the request");
    }

    /** Evaluates conditions on a read of an object, and returns the steps that require it to be unchanged. */
    List<Operation> evaluate(String bucket, ObjectKey key, Preconditions conditions) {
        List<Operation> steps = new ArrayList<>();
        if (conditions.equals(Preconditions.NONE)) {
            return steps;
        }
        EntryPath path = key.path(bucket);
        StoredObject found = stat(path, 0);
        if (found == null) {
            requireBucket(bucket, 0);
        }
        StoredObject target = found != null && found.attributes().type() == FileType.SYMLINK
                ? target(path, found.version())
                : null;
        StoredObject served = target != null ? target : found;
        conditions.check(served != null && served.attributes().isDirectory() == key.isFolder() ? served : null,
                S3Error.PRECONDITION_FAILED);
        if (target != null) {
            requirements(target).forEach(
                    condition -> steps.add(new Query.Require(mount, condition.of(path.with(EntryPath.Symlinks.ALL)))));
        }
        requirements(found).forEach(condition -> steps.add(new Query.Require(mount, condition.of(path))));
        return steps;
    }

    private static List<Condition> requirements(StoredObject found) {
        if (found == null) {
            return List.of(Condition.absent());
        }
        Attributes attributes = found.attributes();
        return attributes.isDirectory()
                ? List.of(Condition.inode(attributes.inode()))
                : List.of(Condition.inode(attributes.inode()), Condition.version(attributes.version()));
    }

    /** Translates an error of the namespace to one of S3. */
    static S3Exception translate(NamespaceException e, S3Error otherwise) {
        return switch (e.reason()) {
            case VERSION_TOO_OLD, VERSION_IN_FUTURE -> S3Error.NO_SUCH_VERSION.because(e.getMessage());
            case QUOTA_EXCEEDED -> S3Error.QUOTA_EXCEEDED.because(e.getMessage());
            case NOT_AUTHENTICATED -> S3Error.INVALID_ACCESS_KEY_ID.because(e.getMessage());
            case NOT_PERMITTED, PERMISSION_DENIED, OPERATION_NOT_PERMITTED, MOUNT_NOT_FOUND, READ_ONLY, MOUNT_RETIRED ->
                S3Error.ACCESS_DENIED.because(e.getMessage());
            case WATCH_EXPIRED -> S3Error.CURSOR_EXPIRED.because(e.getMessage());
            case UNSUPPORTED -> S3Error.NOT_IMPLEMENTED.because(e.getMessage());
            case NAME_TOO_LONG, PATH_TOO_LONG -> S3Error.KEY_TOO_LONG.because(e.getMessage());
            case INVALID_NAME, TOO_LARGE -> S3Error.INVALID_ARGUMENT.because(e.getMessage());
            case OVERLOADED, TIMEOUT, CONFLICT, NO_SPACE, UNKNOWN_OUTCOME, IO_ERROR, CLOSED, BLOB_NOT_FOUND ->
                S3Error.SLOW_DOWN.because(e.getMessage());
            default -> otherwise.because(e.getMessage());
        };
    }
}
