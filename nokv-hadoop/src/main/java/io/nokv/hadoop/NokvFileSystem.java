package io.nokv.hadoop;

import io.nokv.content.FileAppender;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.Stat;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathFilter;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.Progressable;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.jspecify.annotations.Nullable;

/**
 * Hadoop's {@link FileSystem} for {@code nokv://SERVERS/MOUNT[@SNAPSHOT]/PATH}. In the form {@code nokv://MOUNT@SERVERS/PATH}, one mount is the root,
 * as a default file system needs it. Thread-safe.
 */
@SuppressWarnings("NullAway.Init") // Hadoop calls initialize before anything else.
public final class NokvFileSystem extends FileSystem {
    static final String SCHEME = "nokv";
    private static final long DEFAULT_BLOCK_BYTES = 128L << 20;
    private static final Set<String> WRITE_CAPABILITIES = Set.of(CommonPathCapabilities.FS_APPEND,
            CommonPathCapabilities.FS_TRUNCATE);

    private final @Nullable URI fixedName;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private URI uri;
    private long blockBytes;
    private SharedConnection connection;
    private EntryReads reads;
    private EntryChanges changes;
    private volatile Path workingDirectory;

    /** Creates a file system that {@link #initialize} must then connect. Applications call {@link FileSystem#get} instead. */
    public NokvFileSystem() {
        this(null);
    }

    /** @param fixedName replaces the URL that {@link #initialize} receives */
    NokvFileSystem(@Nullable URI fixedName) {
        this.fixedName = fixedName;
    }

    @Override
    public void initialize(URI givenName, Configuration configuration) throws IOException {
        URI name = fixedName == null ? givenName : fixedName;
        String authority = name.getRawAuthority();
        if (authority == null) {
            throw new IOException(name + " names no server; use nokv://HOST/MOUNT/PATH");
        }
        int at = authority.lastIndexOf('@');
        if (authority.lastIndexOf(':', at) >= 0) {
            throw new IOException("a nokv:// URL cannot contain a password; set fs.nokv.user and fs.nokv.password");
        }
        super.initialize(name, configuration);
        setConf(configuration);
        uri = URI.create(SCHEME + "://" + authority);
        blockBytes = configuration.getLongBytes("fs.nokv.block.size", DEFAULT_BLOCK_BYTES);
        if (blockBytes <= 0) {
            throw new IOException("fs.nokv.block.size must be positive, not " + blockBytes);
        }
        String user = UserGroupInformation.getCurrentUser().getShortUserName();
        workingDirectory = new Path(SCHEME, authority, USER_HOME_PREFIX + "/" + user);
        ConnectionSettings settings = ConnectionSettings.read(configuration, authority.substring(at + 1));
        connection = HadoopErrors.call(new Path(uri), () -> SharedConnection.acquire(settings));
        reads = new EntryReads(connection.namespace(), blockBytes);
        changes = new EntryChanges(connection.namespace(), user);
    }

    private MountPath resolve(Path path) throws IOException {
        if (isClosed.get()) {
            throw new IOException("the file system " + uri + " is closed");
        }
        return MountPath.of(makeQualified(path));
    }

    Namespace namespace() {
        return connection.namespace();
    }

    EntryChanges changes() {
        return changes;
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public URI getUri() {
        return uri;
    }

    /** Returns null, because NoKV issues no delegation tokens. */
    @Override
    public @Nullable String getCanonicalServiceName() {
        return null;
    }

    @Override
    public Path getWorkingDirectory() {
        return workingDirectory;
    }

    @Override
    public void setWorkingDirectory(Path directory) {
        workingDirectory = makeQualified(directory);
    }

    /** Returns the user's trash in the mount of the path, because a rename cannot cross mounts. */
    @Override
    public Path getTrashRoot(Path path) {
        return HadoopTrash.rootOf(makeQualified(path), super.getTrashRoot(path));
    }

    @Override
    public Collection<FileStatus> getTrashRoots(boolean allUsers) {
        try {
            return HadoopTrash.existingRoots(this, allUsers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    @SuppressWarnings("deprecation") // The method with a path calls this one.
    public long getDefaultBlockSize() {
        return blockBytes;
    }

    @Override
    public boolean hasPathCapability(Path path, String capability) throws IOException {
        if (WRITE_CAPABILITIES.contains(capability)) {
            return HadoopErrors.call(path, () -> resolve(path).snapshot() == null);
        }
        return CommonPathCapabilities.FS_PERMISSIONS.equals(capability) || super.hasPathCapability(path, capability);
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        statistics.incrementReadOps(1);
        TaskFiles.Place staged = TaskFiles.find(path);
        return staged != null ? staged.status(blockBytes) : HadoopErrors.read(path, () -> reads.status(resolve(path)));
    }

    /** Supports only the attribute that ends the task of a {@link JobOutput}. */
    @Override
    public byte[] getXAttr(Path path, String name) throws IOException {
        TaskFiles.Place staged = TaskFiles.find(path);
        return staged != null && name.equals(TaskFiles.EDITS)
                ? HadoopErrors.call(path, staged::finish)
                : super.getXAttr(path, name);
    }

    @Override
    public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
        statistics.incrementReadOps(1);
        return HadoopErrors.read(path, () -> reads.list(resolve(path)));
    }

    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
        List<FileStatus> statuses = new ArrayList<>();
        RemoteIterator<FileStatus> listing = listStatusIterator(path);
        while (listing.hasNext()) {
            statuses.add(listing.next());
        }
        return statuses.toArray(FileStatus[]::new);
    }

    @Override
    protected RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path, PathFilter filter) throws IOException {
        return RemoteIterators.mappingRemoteIterator(
                RemoteIterators.filteringRemoteIterator(listStatusIterator(path),
                        status -> filter.accept(status.getPath())),
                status -> new LocatedFileStatus(status,
                        status.isFile() ? getFileBlockLocations(status, 0, status.getLen()) : null));
    }

    @Override
    public ContentSummary getContentSummary(Path path) throws IOException {
        statistics.incrementReadOps(1);
        return HadoopErrors.read(path, () -> {
            MountPath tree = resolve(path);
            return tree.isListOfMounts() ? super.getContentSummary(path) : reads.summary(tree);
        });
    }

    /** Returns the usage and the quota of a path's mount. */
    @Override
    public FsStatus getStatus(@Nullable Path path) throws IOException {
        Path given = path == null ? new Path("/") : path;
        return HadoopErrors.call(given, () -> {
            MountPath resolved = resolve(given);
            return resolved.isListOfMounts() ? super.getStatus(given) : reads.usage(resolved.mount());
        });
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
        statistics.incrementReadOps(1);
        return HadoopErrors.read(path, () -> {
            MountPath file = resolve(path);
            Stat found = statFile(file, Set.of(Stat.Part.CONTENT));
            return new FSDataInputStream(
                    new NokvInputStream(file.path(), connection.contents(file.mount()).read(found), statistics));
        });
    }

    private Stat statFile(MountPath file, Set<Stat.Part> parts) throws FileNotFoundException {
        if (!file.isListOfMounts()) {
            ResolvedPath resolved = file.resolve(connection.namespace());
            Stat found = connection.namespace().stat(file.mount(), resolved.path(), parts, resolved.version());
            if (found.entry().attributes().type() == FileType.FILE) {
                return found;
            }
        }
        throw new FileNotFoundException(file.path() + " is not a regular file");
    }

    @Override
    public FSDataOutputStream create(Path path, FsPermission permission, boolean overwrite, int bufferSize,
            short replication, long blockSize, Progressable progress) throws IOException {
        return openForWriting(path, masked(permission, FsPermission.getFileDefault()),
                overwrite ? EnumSet.of(CreateFlag.CREATE, CreateFlag.OVERWRITE) : EnumSet.of(CreateFlag.CREATE), true);
    }

    @Override
    public FSDataOutputStream create(Path path, FsPermission permission, EnumSet<CreateFlag> flags, int bufferSize,
            short replication, long blockSize, Progressable progress, Options.ChecksumOpt checksum)
            throws IOException {
        return openForWriting(path, masked(permission, FsPermission.getFileDefault()), flags, true);
    }

    @Override
    public FSDataOutputStream createNonRecursive(Path path, FsPermission permission, EnumSet<CreateFlag> flags,
            int bufferSize, short replication, long blockSize, Progressable progress) throws IOException {
        return openForWriting(path, masked(permission, FsPermission.getFileDefault()), flags, false);
    }

    @Override
    public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) throws IOException {
        statistics.incrementWriteOps(1);
        return HadoopErrors.read(path, () -> appendTo(resolve(path)));
    }

    private FsPermission masked(@Nullable FsPermission permission, FsPermission byDefault) {
        FsPermission given = permission == null ? byDefault : permission;
        return FsCreateModes.create(given.applyUMask(FsPermission.getUMask(getConf())),
                given.getUnmasked() == null ? given : given.getUnmasked());
    }

    /** @param permission is used without applying the umask */
    FSDataOutputStream openForWriting(Path path, FsPermission permission, EnumSet<CreateFlag> flags,
            boolean createParents) throws IOException {
        CreateFlag.validate(flags);
        statistics.incrementWriteOps(1);
        boolean mayCreate = flags.contains(CreateFlag.CREATE);
        boolean replaces = flags.contains(CreateFlag.OVERWRITE);
        boolean appends = flags.contains(CreateFlag.APPEND);
        if (!mayCreate && !replaces && !appends) {
            throw new IOException(path + ": the flags " + flags + " contain none of CREATE, OVERWRITE and APPEND");
        }
        return HadoopErrors.call(path, () -> {
            MountPath file = resolve(path);
            if (appends && !mayCreate) {
                return appendTo(file);
            }
            MountContents contents = connection.contents(file.writableMount());
            TaskFiles.Place staged = TaskFiles.find(path);
            if (staged != null) {
                return new FSDataOutputStream(staged.create(contents), statistics);
            }
            FsPermission parentMode = createParents ? masked(null, FsPermission.getDirDefault()) : null;
            // Hadoop passes the default if the program names no permission.
            boolean keepsProtection = permission.toShort() == masked(null, FsPermission.getFileDefault()).toShort();
            Attributes created;
            try {
                created = changes.createFile(file, permission, parentMode, replaces, !mayCreate,
                        keepsProtection);
            } catch (NamespaceException e) {
                if (appends && e.reason() == Reason.ALREADY_EXISTS) {
                    return appendTo(file);
                }
                throw e;
            }
            return stream(file, contents.append(created));
        });
    }

    private FSDataOutputStream appendTo(MountPath file) throws IOException {
        MountContents contents = connection.contents(file.writableMount());
        return stream(file, contents.append(statFile(file, Set.of()).entry().attributes()));
    }

    private FSDataOutputStream stream(MountPath file, FileAppender appender) {
        return new FSDataOutputStream(new NokvOutputStream(file.path(), appender), statistics, appender.size());
    }

    @Override
    public boolean truncate(Path path, long length) throws IOException {
        statistics.incrementWriteOps(1);
        HadoopErrors.read(path, () -> {
            MountPath file = resolve(path);
            String mount = file.writableMount();
            Stat found = statFile(file, Set.of());
            long size = found.entry().attributes().size();
            if (length < 0 || length > size) {
                throw new IllegalArgumentException(
                        "cannot truncate " + path + " to " + length + " bytes; the file has " + size + " bytes");
            }
            long inode = found.entry().inode();
            if (length > 0) {
                // A location cannot be shortened, because it must have the size of its object.
                connection.contents(mount).requireExtents(inode);
            }
            return connection.namespace()
                    .apply(new Mutation.WriteContent(mount, inode, new ContentChange.Truncate(length)), null);
        });
        return true;
    }

    @Override
    public boolean mkdirs(Path path, FsPermission permission) throws IOException {
        createDirectory(path, masked(permission, FsPermission.getDirDefault()), true);
        return true;
    }

    /** @param permission is used without applying the umask */
    void createDirectory(Path path, FsPermission permission, boolean createParents) throws IOException {
        statistics.incrementWriteOps(1);
        if (TaskFiles.find(path) == null) {
            HadoopErrors.run(path,
                    () -> changes.createDirectory(resolve(path), permission, createParents ? permission : null));
        }
    }

    @Override
    public boolean rename(Path source, Path destination) throws IOException {
        statistics.incrementWriteOps(1);
        return HadoopErrors.call(source, () -> changes.renameOrMoveInto(resolve(source), resolve(destination)));
    }

    /** Renames atomically, also if the destination is replaced. Hadoop's default deletes the destination first. */
    @Override
    @SuppressWarnings("deprecation") // Hadoop reserves the method for FileContext.
    public void rename(Path source, Path destination, Options.Rename... options) throws IOException {
        statistics.incrementWriteOps(1);
        boolean replace = options != null && Arrays.asList(options).contains(Options.Rename.OVERWRITE);
        HadoopErrors.run(source, () -> changes.rename(resolve(source), resolve(destination), replace));
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
        statistics.incrementWriteOps(1);
        TaskFiles.Place staged = TaskFiles.find(path);
        return staged != null
                ? staged.discard()
                : HadoopErrors.call(path, () -> changes.delete(resolve(path), recursive));
    }

    @Override
    public void setPermission(Path path, FsPermission permission) throws IOException {
        statistics.incrementWriteOps(1);
        HadoopErrors.read(path, () -> {
            changes.setMode(resolve(path), permission.toShort());
            return true;
        });
    }

    @Override
    public void setOwner(Path path, @Nullable String user, @Nullable String group) throws IOException {
        setAttributes(path, user == null ? null : Accounts.USERS.id(user),
                group == null ? null : Accounts.GROUPS.id(group), null, null);
    }

    @Override
    public void setTimes(Path path, long mtimeMillis, long atimeMillis) throws IOException {
        setAttributes(path, null, null, atimeMillis == -1 ? null : TimeUnit.MILLISECONDS.toNanos(atimeMillis),
                mtimeMillis == -1 ? null : TimeUnit.MILLISECONDS.toNanos(mtimeMillis));
    }

    /** Changes the attributes that are not null. */
    private void setAttributes(Path path, @Nullable Integer uid, @Nullable Integer gid,
            @Nullable Long atimeNs, @Nullable Long mtimeNs) throws IOException {
        statistics.incrementWriteOps(1);
        HadoopErrors.read(path, () -> {
            MountPath entry = resolve(path);
            return connection.namespace().apply(Change
                    .of(new Mutation.SetAttr(entry.writableMount(), 0, null, uid, gid, null, atimeNs, mtimeNs, null))
                    .at(entry.target()), null);
        });
    }

    @Override
    public void close() throws IOException {
        try {
            super.close();
        } finally {
            // Hadoop also closes a file system whose initialization has failed.
            if (!isClosed.getAndSet(true) && connection != null) {
                connection.release();
            }
        }
    }
}
