package io.nokv.hadoop;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.jspecify.annotations.Nullable;

/** The reads of attributes, listings and totals. They follow symlinks, which Hadoop's programs do not support. Thread-safe. */
final class EntryReads {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private final NamespaceClient namespace;
    private final long blockBytes;
    /** All statuses with one mode share its immutable permission. */
    private final Map<Integer, FsPermission> permissions = new ConcurrentHashMap<>();

    /** @param blockBytes the block size of every file, by which jobs split their input */
    EntryReads(NamespaceClient namespace, long blockBytes) {
        this.namespace = namespace;
        this.blockBytes = blockBytes;
    }

    FileStatus status(MountPath path) {
        return path.isListOfMounts()
                ? directoryStatus(path.path(), 0)
                : status(path.path(), stat(path, path.resolve(namespace)).entry().attributes());
    }

    private Stat stat(MountPath path, ResolvedPath resolved) {
        return namespace.stat(path.mount(), resolved.path(), resolved.version());
    }

    private static FileStatus directoryStatus(Path path, long modifiedMillis) {
        return new FileStatus(0, true, 0, 0, modifiedMillis, 0, new FsPermission((short) 0555), Accounts.USERS.name(0),
                Accounts.GROUPS.name(0), path);
    }

    private FileStatus status(Path path, Attributes attributes) {
        boolean isDirectory = attributes.isDirectory();
        return new FileStatus(isDirectory ? 0 : attributes.size(), isDirectory, isDirectory ? 0 : 1,
                isDirectory ? 0 : blockBytes, Math.floorDiv(attributes.mtimeNs(), NANOS_PER_MILLI),
                Math.floorDiv(attributes.atimeNs(), NANOS_PER_MILLI),
                permissions.computeIfAbsent(attributes.mode() & 01777,
                        mode -> FsPermission.createImmutable(mode.shortValue())),
                Accounts.USERS.name(attributes.uid()),
                Accounts.GROUPS.name(attributes.gid()), path);
    }

    /** Lists a directory in pages, all at one version. The listing of a file is the file itself. */
    RemoteIterator<FileStatus> list(MountPath path) {
        if (path.isListOfMounts()) {
            ChildPaths mounts = new ChildPaths(path.path());
            return RemoteIterators.remoteIteratorFromIterable(
                    namespace.mounts().stream().filter(mount -> mount.state() == Mount.State.ACTIVE)
                            .map(mount -> directoryStatus(mounts.of(mount.name()), mount.registeredAtMillis()))
                            .toList());
        }
        ResolvedPath resolved = path.resolve(namespace);
        if (!resolved.children().isEmpty()) {
            return RemoteIterators.remoteIteratorFromIterable(children(path, resolved).map(this::status).toList());
        }
        try {
            return new Listing(path.at(resolved),
                    namespace.readDirPlus(path.mount(), resolved.path(), null, Namespace.MAX_PAGE, resolved.version()));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return RemoteIterators
                    .remoteIteratorFromIterable(
                            List.of(status(path.path(), stat(path, resolved).entry().attributes())));
        }
    }

    private static Stream<MountPath> children(MountPath path, ResolvedPath resolved) {
        return resolved.children().stream().map(name -> path.child(new String(name.bytes(), StandardCharsets.UTF_8)));
    }

    /** The server reads the next page while the caller processes the current one. */
    private final class Listing implements RemoteIterator<FileStatus> {
        private final MountPath directory;
        private final ChildPaths children;
        private DirPage page;
        private Iterator<Entry> entries;
        private @Nullable Future<DirPage> nextPage;
        private @Nullable Set<Long> ancestors;

        Listing(MountPath directory, DirPage first) {
            this.directory = directory;
            this.children = new ChildPaths(directory.path());
            this.page = first;
            this.entries = first.entries().iterator();
            this.nextPage = page.next() == null ? null : requestNextPage();
        }

        private Future<DirPage> requestNextPage() {
            return namespace.readDirPlusAsync(directory.mount(), directory.target(), page.next(), Namespace.MAX_PAGE,
                    page.version());
        }

        private DirPage awaitNextPage() throws IOException {
            Future<DirPage> requested = nextPage == null ? requestNextPage() : nextPage;
            nextPage = null; // After a failure, the next call sends a new request.
            try {
                return requested.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(directory.path() + ": interrupted while listing");
            } catch (ExecutionException e) {
                if (e.getCause() instanceof NamespaceException failure) {
                    throw failure;
                }
                throw new IOException(directory.path() + ": cannot list the directory", e.getCause());
            }
        }

        @Override
        public boolean hasNext() throws IOException {
            while (!entries.hasNext() && page.next() != null) {
                page = HadoopErrors.read(directory.path(), this::awaitNextPage);
                entries = page.entries().iterator();
                nextPage = page.next() == null ? null : requestNextPage();
            }
            return entries.hasNext();
        }

        @Override
        public FileStatus next() throws IOException {
            if (!hasNext()) {
                throw new NoSuchElementException("no more entries in " + directory.path());
            }
            Entry entry = entries.next();
            String name = decode(entry.name());
            if (entry.attributes().type() != FileType.SYMLINK) {
                return status(children.of(name), entry.attributes());
            }
            MountPath link = directory.child(name);
            return HadoopErrors.read(link.path(), () -> status(link.path(), follow(link, entry.attributes())));
        }

        /** Returns the attributes of a symlink's target. A dangling or cyclic one stays in the listing, so that a job fails instead of missing its data. */
        private Attributes follow(MountPath link, Attributes own) {
            try {
                Attributes target = namespace.stat(link.mount(), link.target(), page.version()).entry().attributes();
                return target.isDirectory() && ancestors().contains(target.inode()) ? own : target;
            } catch (NamespaceException e) {
                if (e.reason() == Reason.NOT_FOUND || e.reason() == Reason.NOT_A_DIRECTORY
                        || e.reason() == Reason.TOO_MANY_SYMLINKS) {
                    return own;
                }
                throw e;
            }
        }

        /** Returns the listed directory and those on its path. A recursive listing must not enter them again. */
        private Set<Long> ancestors() {
            if (ancestors == null) {
                Set<Long> found = new HashSet<>(Set.of(Namespace.ROOT_INODE));
                for (String at = directory.inMount(); at.length() > 1; at = at.substring(0, at.lastIndexOf('/'))) {
                    try {
                        found.add(namespace.stat(directory.mount(), EntryPath.of(at).forListing(), page.version())
                                .entry().inode());
                    } catch (NamespaceException e) {
                        // The directories above a grant can be hidden.
                        if (e.reason() != Reason.NOT_FOUND) {
                            throw e;
                        }
                    }
                }
                ancestors = found;
            }
            return ancestors;
        }

        private String decode(FileName name) throws IOException {
            byte[] bytes = name.bytes();
            String text = new String(bytes, StandardCharsets.UTF_8);
            if (text.indexOf(REPLACEMENT_CHARACTER) >= 0
                    && !Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
                throw new IOException(directory.path() + ": Hadoop cannot represent the name " + name.escaped()
                        + ", which is not UTF-8; rename the entry");
            }
            return text;
        }
    }

    FsStatus usage(String mount) {
        Quota quota = namespace.quota(mount, Namespace.ROOT_INODE);
        long capacity = quota.limitBytes() == 0 ? Long.MAX_VALUE : quota.limitBytes();
        return new FsStatus(capacity, quota.usedBytes(), Math.max(0, capacity - quota.usedBytes()));
    }

    /** Sums a tree from the totals that the server maintains. A file with several names counts once. */
    ContentSummary summary(MountPath path) {
        ResolvedPath resolved = path.resolve(namespace);
        if (!resolved.children().isEmpty()) {
            return summary(children(path, resolved).map(this::summary)
                    .map(child -> new DiskUsage(child.getFileCount(), child.getDirectoryCount(), child.getLength()))
                    .reduce(new DiskUsage(0, 1, 0), (a, b) -> new DiskUsage(a.files() + b.files(),
                            a.directories() + b.directories(), a.bytes() + b.bytes())))
                    .build();
        }
        Stat found = stat(path, resolved);
        Attributes attributes = found.entry().attributes();
        if (!attributes.isDirectory()) {
            return summary(new DiskUsage(1, 0, attributes.size())).build();
        }
        ContentSummary.Builder summary = summary(namespace.du(path.mount(), resolved.path(), found.version()));
        if (path.snapshot() == null) {
            addQuota(summary, path.mount(), attributes.inode());
        }
        return summary.build();
    }

    private static ContentSummary.Builder summary(DiskUsage usage) {
        return new ContentSummary.Builder().length(usage.bytes()).fileCount(usage.files())
                .directoryCount(usage.directories()).spaceConsumed(usage.bytes());
    }

    private void addQuota(ContentSummary.Builder summary, String mount, long directory) {
        try {
            Quota quota = namespace.quota(mount, directory);
            summary.spaceQuota(quota.limitBytes() == 0 ? -1 : quota.limitBytes())
                    .quota(quota.limitInodes() == 0 ? -1 : quota.limitInodes());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
        }
    }
}
