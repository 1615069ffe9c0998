package io.nokv.gateway.fuse;

import io.nokv.content.ContentReader;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.gateway.ServedSnapshot;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot as a read-only file system. The kernel caches names, attributes, listings and pages until the {@link SnapshotLease} is lost. The snapshot
 * keeps its files, so opening one needs no session and no call. Thread-safe.
 */
final class SnapshotFiles implements KernelMount.FileSystem {
    static final Duration CACHE_TIME = Duration.ofDays(365);
    /** A read of a small file occupies a thread for one round trip to the blob store. */
    private static final int THREADS = 128;
    private static final int O_ACCMODE = 03;

    private final Namespace namespace;
    private final ServedSnapshot snapshot;
    private final MountContents contents;
    private final SnapshotLease lease;
    /** Whether all bytes come from S3. */
    private final boolean isRemote;
    private final SnapshotInodes inodes = new SnapshotInodes(Runtime.getRuntime().maxMemory() / 4);
    private final AtomicLong handles = new AtomicLong();
    private final Map<Long, CachedReader> readers = new ConcurrentHashMap<>();
    private final Map<Long, SnapshotListing> listings = new ConcurrentHashMap<>();

    SnapshotFiles(Namespace namespace, ServedSnapshot snapshot, MountContents contents, SnapshotLease lease) {
        this.namespace = namespace;
        this.snapshot = snapshot;
        this.contents = contents.using(namespace);
        this.lease = lease;
        MountStorage storage = namespace.mount(snapshot.mount()).storage();
        this.isRemote = Stream.concat(Stream.of(storage.blobStore()), storage.locationPrefixes().stream())
                .noneMatch(url -> url.startsWith("/") || url.startsWith("file:"));
        inodes.add(namespace.stat(snapshot.mount(), snapshot.path().forListing(), snapshot.version()).entry(), null,
                null);
    }

    @Override
    public int listingFlags() {
        return Protocol.DO_READDIRPLUS;
    }

    @Override
    public int threads() {
        return THREADS;
    }

    @Override
    public void limitInodes(KernelMount kernel) {
        inodes.limit.enforce(kernel);
    }

    /** Drops the kernel's attributes and pages. Every path then needs a request, because the kernel checks the mode of each directory. */
    void invalidate(KernelMount kernel) {
        kernel.forgetInode(snapshot.root().inode(), false);
        kernel.awaitAnswers();
        inodes.all().forEach(inode -> kernel.forgetInode(inode, true));
    }

    @Override
    public boolean answer(Request r) throws IOException {
        switch (r.opcode()) {
            case Protocol.FORGET, Protocol.BATCH_FORGET -> {
                r.forEachForgotten(inodes::forget);
                return false;
            }
            case Protocol.INTERRUPT -> {
                return false;
            }
            case Protocol.RELEASE -> {
                CachedReader reader = readers.remove(r.nextLong());
                if (reader != null) {
                    reader.close();
                }
            }
            case Protocol.RELEASEDIR -> listings.remove(r.nextLong());
            // The kernel then stops sending these requests.
            case Protocol.FLUSH, Protocol.FSYNC, Protocol.FSYNCDIR -> throw new Errno.Refusal(Errno.ENOSYS);
            default -> {
                lease.require();
                try {
                    read(r);
                } catch (NamespaceException e) {
                    int errno = SnapshotLease.errnoOf(e);
                    throw errno == Errno.of(e) ? e : new Errno.Refusal(errno);
                }
            }
        }
        return true;
    }

    private void read(Request r) throws IOException {
        String mount = snapshot.mount();
        long version = snapshot.version();
        switch (r.opcode()) {
            case Protocol.LOOKUP -> lookup(r);
            case Protocol.GETATTR -> r.put(r.answer().putLong(CACHE_TIME.toSeconds()).putLong(0), attributes(r));
            case Protocol.READLINK -> r.answer().put(attributes(r).target());
            case Protocol.OPEN -> {
                if ((r.nextInt() & O_ACCMODE) != 0) {
                    throw new Errno.Refusal(Errno.EROFS);
                }
                r.answer().putLong(register(readers, new CachedReader()))
                        .putInt(Protocol.OPEN_KEEP_CACHE).putInt(0);
            }
            case Protocol.READ -> {
                long handle = r.nextLong();
                long offset = r.nextLong();
                int length = r.nextInt();
                ByteBuffer out = r.answer();
                readBytes(handle, attributes(r), offset, out.limit(out.position() + length));
            }
            case Protocol.OPENDIR -> r.answer()
                    .putLong(register(listings, new SnapshotListing(namespace.contents(), snapshot, inodes, r.inode())))
                    .putInt(Protocol.OPEN_KEEP_CACHE | Protocol.OPEN_CACHE_DIR).putInt(0);
            case Protocol.READDIR, Protocol.READDIRPLUS -> {
                SnapshotListing listing = find(listings, r.nextLong());
                long offset = r.nextLong();
                int size = r.nextInt();
                ByteBuffer out = r.answer();
                listing.put(out.limit(out.position() + size), offset, r.opcode() == Protocol.READDIRPLUS, r);
            }
            case Protocol.GETXATTR -> {
                int room = r.nextInt();
                r.skip(4);
                XattrName name = Xattrs.nextName(r);
                Xattrs.put(r, room, r.shown(attributes(r), name, xattr(r.inode(), name)));
            }
            case Protocol.LISTXATTR -> Xattrs.putNames(r, namespace.listXattrs(mount, r.inode(), version));
            case Protocol.STATFS -> {
                DiskUsage used = namespace.chargedUsage(mount, snapshot.root().inode(), version);
                r.answerCapacity(used.bytes(), 0, used.files() + used.directories(), 0);
            }
            default -> throw new Errno.Refusal(Errno.ENOSYS);
        }
    }

    /**
     * Reads from S3 on a virtual thread, so that no more requests compete for the CPU than there are cores. Many runnable threads would starve the JIT
     * compiler, and the S3 client would stay interpreted. A read of a local file would block its carrier thread, so it stays on the request's thread.
     */
    private void readBytes(long handle, Attributes file, long offset, ByteBuffer out) throws IOException {
        CachedReader reader = find(readers, handle);
        if (!isRemote) {
            reader.read(this::open, file, handle, offset, out);
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(out.remaining()); // Only this thread may access the reply.
        FutureTask<ByteBuffer> read = new FutureTask<>(() -> {
            reader.read(this::open, file, handle, offset, bytes);
            return bytes.flip();
        });
        Thread.startVirtualThread(read);
        try {
            out.put(read.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the read of inode " + file.inode() + " was interrupted");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IOException("cannot read inode " + file.inode(), e);
            }
        }
    }

    private byte[] xattr(long inode, XattrName name) {
        ListedAcls listed = inodes.get(inode).acls();
        if (PosixAcl.isAcl(name) && listed != null && !listed.hasAcl(namespace, snapshot, inode)) {
            throw Xattrs.missing(name);
        }
        try {
            return namespace.getXattr(snapshot.mount(), inode, name, snapshot.version());
        } catch (NamespaceException e) {
            throw e.reason() == Reason.XATTR_NOT_FOUND ? Xattrs.missing(name) : e;
        }
    }

    private Attributes attributes(Request r) {
        return inodes.get(r.inode()).entry().attributes();
    }

    private <T> long register(Map<Long, T> open, T value) {
        long handle = handles.incrementAndGet();
        open.put(handle, value);
        return handle;
    }

    private static <T> T find(Map<Long, T> open, long handle) {
        T found = open.get(handle);
        if (found == null) {
            throw new Errno.Refusal(Errno.EBADF);
        }
        return found;
    }

    private ContentReader open(Attributes attributes) throws IOException {
        SnapshotInodes.Known file = inodes.get(attributes.inode());
        return contents.read(new Stat(file.entry(), List.of(), file.content(), snapshot.version()));
    }

    private void lookup(Request r) {
        Stat found = find(r.inode(), r.nextString());
        if (found == null) {
            r.putEntry(r.answer(), null, CACHE_TIME, CACHE_TIME);
        } else {
            inodes.add(found.entry(), found.content(), null);
            r.reply().ifAbandoned(() -> inodes.forget(found.entry().inode(), 1));
            r.answerEntry(found.entry().attributes(), CACHE_TIME, CACHE_TIME);
        }
    }

    /** Returns an entry with its content, or null if the name does not exist. An NFS server also looks up "." and "..". */
    private @Nullable Stat find(long directory, byte[] name) {
        String mount = snapshot.mount();
        long version = snapshot.version();
        String text = new String(name, StandardCharsets.ISO_8859_1);
        if (text.equals(".") || text.equals("..")) {
            Entry self = namespace.lookupInode(mount, directory, version);
            boolean isSelf = text.equals(".") || directory == snapshot.root().inode();
            return new Stat(isSelf ? self : namespace.lookupInode(mount, self.parent(), version), version);
        }
        try {
            return namespace.stat(mount, EntryPath.below(directory, FileName.of(name).bytes()),
                    Set.of(Stat.Part.CONTENT), version);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            // A revoked grant hides the name too, and the kernel must not cache that.
            namespace.getAttr(mount, directory, version);
            return null;
        }
    }
}
