package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/** The decoding of the kernel's requests about open files. Thread-safe. */
final class FileRequests implements KernelMount.FileSystem {
    private static final int O_ACCMODE = 03;
    private static final int O_WRONLY = 01;
    private static final int O_APPEND = 02000;
    /** Also a part of O_SYNC. */
    private static final int O_DSYNC = 010000;

    private final Inodes inodes;
    private final OpenFiles files;
    private final FileData data;
    private final FileLocks locks;
    private final KernelMount kernel;
    private final KernelCache cache;

    FileRequests(Inodes inodes, OpenFiles files, FileData data, FileLocks locks, KernelMount kernel,
            KernelCache cache) {
        this.inodes = inodes;
        this.files = files;
        this.data = data;
        this.locks = locks;
        this.kernel = kernel;
        this.cache = cache;
    }

    @Override
    public boolean answer(Request r) throws IOException {
        try {
            return dispatch(r);
        } catch (NamespaceException e) {
            throw e.reason() == Reason.NOT_FOUND ? new Errno.Refusal(Errno.ESTALE) : e;
        }
    }

    private boolean dispatch(Request r) throws IOException {
        switch (r.opcode()) {
            case Protocol.OPEN -> open(r);
            case Protocol.READ -> {
                long handle = r.nextLong();
                long offset = r.nextLong();
                data.read(inodes.get(r.inode()), handle, offset, r.nextInt(), r.answer());
            }
            case Protocol.WRITE -> write(r);
            case Protocol.COPY_FILE_RANGE -> copy(r);
            case Protocol.FLUSH -> close(r);
            case Protocol.FSYNC -> data.sync(inodes.get(r.inode()), r.nextLong(), r.reply());
            case Protocol.RELEASE -> release(r);
            case Protocol.GETLK -> locks.get(r);
            case Protocol.SETLK, Protocol.SETLKW -> locks.set(r, r.opcode() == Protocol.SETLKW);
            case Protocol.INTERRUPT -> {
                locks.interrupt(r.nextLong());
                return false;
            }
            default -> throw new Errno.Refusal(Errno.ENOSYS);
        }
        return true;
    }

    void create(Request r, Mutation.Create create, int flags, Duration nameCache) {
        OpenFiles.Created created = files.create(create, (flags & O_ACCMODE) != O_WRONLY);
        Node node = inodes.get(created.attributes().inode());
        r.reply().ifAbandoned(() -> {
            files.release(node, created.handle());
            inodes.forget(node.inode(), 1);
        });
        ByteBuffer out = r.answer();
        r.putEntry(out, created.attributes(), nameCache);
        putOpened(out, node, created.handle(), flags);
    }

    /** Provides close-to-open consistency: the kernel's caches are dropped before the reply if the file has changed. */
    private void open(Request r) {
        Node node = inodes.pin(r);
        int flags = r.nextInt();
        int access = flags & O_ACCMODE;
        boolean writes = access != 0;
        if (!writes) {
            data.prefetch(node, kernel::runLater);
        }
        r.reply().detach();
        long handle = files.open(node, access != O_WRONLY, writes);
        r.reply().ifAbandoned(() -> files.release(node, handle));
        cache.refresh(node, data::readCurrent);
        putOpened(r.answer(), node, handle, flags);
    }

    /**
     * Prepares the kernel for a reply with the attributes of a file that may have grown under its readers.
     *
     * @return whether it has grown. The watch then does not wait for the reply, so the kernel must not cache its name
     */
    boolean refreshIfGrown(Request r, Attributes attributes) {
        Node node = inodes.get(attributes.inode());
        if (!node.hasGrownUnderReaders()) {
            return false;
        }
        r.reply().detach();
        if (r.opcode() == Protocol.LINK) {
            r.reply().enter(PendingReply.Stage.KILLABLE); // Other requests must not wait for the blob store.
        }
        cache.refresh(node, data::readCurrent);
        return true;
    }

    void unlink(long parent, FileName name) {
        files.unlink(parent, name);
    }

    void beforeUnlink(long parent, FileName name) {
        files.beforeUnlink(parent, name);
    }

    void unlinked(long inode, boolean inodeRemoved) {
        files.unlinked(inode, inodeRemoved);
    }

    /** Lets an appender bypass the kernel's pages. The kernel would split a write at the end of a page, and a commit could separate the pieces. */
    private static void putOpened(ByteBuffer out, Node node, long handle, int flags) {
        boolean isDirect = (flags & O_APPEND) != 0 && (flags & O_ACCMODE) != 0;
        node.file().handle(handle).isDirect = isDirect;
        out.putLong(handle).putInt(Protocol.OPEN_KEEP_CACHE | (isDirect ? Protocol.OPEN_DIRECT_IO : 0)).putInt(0);
    }

    private void write(Request r) throws IOException {
        long handle = r.nextLong();
        long offset = r.nextLong();
        int size = r.nextInt();
        int flags = r.nextInt();
        r.skip(8);
        int openFlags = r.nextInt();
        r.skip(4);
        Node node = inodes.get(r.inode());
        boolean isWriteBack = (flags & Protocol.WRITE_CACHE) != 0;
        if (isWriteBack) {
            r.reply().ignoreSignals(); // The kernel would drop the dirty pages.
        }
        r.reply().enter(PendingReply.Stage.REPEATABLE);
        data.dropPrivileges(node, (flags & Protocol.WRITE_KILL_SUIDGID) != 0, r.reply());
        data.write(node, handle, r.next(size), offset, (openFlags & O_APPEND) != 0 && !isWriteBack, r.reply());
        FileState file = node.file();
        if (isWriteBack || !file.handle(handle).isDirect) {
            file.mayHavePages = true;
        } else if (file.mayHavePages) {
            // The reply extends the file, and a reader would get the zeros at the end of the old last page.
            kernel.forgetPages(node.inode(), offset, size);
        }
        if ((openFlags & O_DSYNC) != 0) {
            data.sync(node, handle, r.reply());
        }
        r.answer().putInt(size).putInt(0);
    }

    private void copy(Request r) throws IOException {
        long sourceHandle = r.nextLong();
        long sourceOffset = r.nextLong();
        Node target = inodes.get(r.nextInode());
        long targetHandle = r.nextLong();
        long targetOffset = r.nextLong();
        int mode = target.known().mode();
        if (Node.withoutPrivileges(mode) != mode) {
            throw new Errno.Refusal(Errno.EOPNOTSUPP); // Only a WRITE says whether its user may keep these bits.
        }
        r.reply().enter(PendingReply.Stage.REPEATABLE);
        SharedRange range = data.share(inodes.get(r.inode()), sourceHandle, sourceOffset, r.nextLong());
        if (range.length() > 0) {
            data.dropPrivileges(target, false, r.reply());
            data.paste(target, targetHandle, targetOffset, range, r.reply());
        }
        r.answer().putInt((int) range.length()).putInt(0);
    }

    private void close(Request r) {
        long handle = r.nextLong();
        r.skip(8);
        long process = r.nextLong();
        Node node = inodes.get(r.inode());
        locks.closing(node, process, () -> data.close(node, handle, r.reply()));
    }

    private void release(Request r) {
        long handle = r.nextLong();
        Node node = inodes.pin(r);
        r.reply().enter(PendingReply.Stage.BACKGROUND);
        try {
            if (node.file().handle(handle).hasWritten) {
                data.flushOrDrop(node); // Pages can be written through a mapping after the last close.
            }
            locks.released(node, handle);
        } finally {
            node.file().reader.release(handle);
            files.release(node, handle);
        }
    }
}
