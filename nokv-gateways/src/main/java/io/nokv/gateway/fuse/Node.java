package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import java.time.Instant;

/** An inode that the kernel knows: its latest attributes, with the size and times of the writes that are not committed yet. Thread-safe. */
final class Node {
    private static final int SETUID = 04000;
    private static final int SETGID = 02000;
    private static final int GROUP_EXECUTES = 0010;

    private final long inode;
    private Attributes stored;
    /** The end and the time of the pending writes; 0 if there are none. */
    private long pendingEnd;
    private long pendingTimeNs;
    /** The size to which another client has extended the file, until the kernel has it; otherwise 0. */
    private long grownSize;
    private boolean removed;
    private boolean unlinkedHere;

    /** Whether there may be a {@code security.capability}. */
    private boolean mayBeCapable = true;
    /** Null until the file is first opened or changed. */
    private FileState file;

    private long endHandle;
    private long endCookie;

    Node(Attributes attributes) {
        this.inode = attributes.inode();
        this.stored = attributes;
    }

    static long now() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }

    long inode() {
        return inode;
    }

    // ---- attributes -------------------------------------------------------------------------------------------

    /** Returns the attributes that programs on this mount see. */
    synchronized Attributes known() {
        Attributes a = stored;
        boolean isWritten = pendingTimeNs != 0;
        return !isWritten && !removed
                ? a
                : new Attributes(inode, a.type(), a.mode(), a.uid(), a.gid(), removed ? 0 : a.linkCount(),
                        Math.max(a.size(), pendingEnd), a.rdev(), a.atimeNs(), isWritten ? pendingTimeNs : a.mtimeNs(),
                        isWritten ? pendingTimeNs : a.ctimeNs(), a.createdNs(), a.version(), a.target());
    }

    /** Caches attributes from the server unless newer ones have overtaken them. A restore can bring a removed inode back. */
    synchronized Attributes saw(Attributes fresh) {
        if (fresh.version() >= stored.version()) {
            grownSize = fresh.size() > Math.max(stored.size(), pendingEnd)
                    ? fresh.size()
                    : Math.min(grownSize, fresh.size());
            stored = fresh;
            removed = false;
        }
        return known();
    }

    /** Makes the next attributes from the server count as newer, because a crash may have undone the cached ones. */
    synchronized void doubt() {
        Attributes a = stored;
        stored = new Attributes(inode, a.type(), a.mode(), a.uid(), a.gid(), a.linkCount(), a.size(), a.rdev(),
                a.atimeNs(), a.mtimeNs(), a.ctimeNs(), a.createdNs(), 0, a.target());
        if (file != null) {
            file.cachedVersion.set(0);
        }
    }

    synchronized long grownSize() {
        return grownSize;
    }

    /** Records that the kernel has this size, and no page that ends earlier. */
    synchronized void extendedTo(long size) {
        grownSize = grownSize <= size ? 0 : grownSize;
    }

    /** Returns whether a reply with the attributes must wait for {@link KernelCache#refresh}. */
    synchronized boolean hasGrownUnderReaders() {
        return grownSize > 0 && file != null && file.handles.values().stream().anyMatch(handle -> handle.reads);
    }

    synchronized void written(long end) {
        pendingEnd = Math.max(pendingEnd, end);
        pendingTimeNs = now();
    }

    /** Ends the pending writes. The attributes are the result of their commit, or null if they were dropped. */
    synchronized void flushed(Attributes fresh) {
        if (fresh != null) {
            saw(fresh);
        }
        pendingEnd = 0;
        pendingTimeNs = 0;
    }

    /** Records that the server no longer has the inode. */
    synchronized Attributes remove() {
        removed = true;
        return known();
    }

    synchronized boolean isRemoved() {
        return removed;
    }

    synchronized void unlinkedHere() {
        unlinkedHere = true;
    }

    /** Returns whether another client has removed the last name, so that the kernel has followed an outdated name. */
    synchronized boolean isStale() {
        return removed || stored.linkCount() == 0 && !unlinkedHere;
    }

    synchronized boolean mayBeCapable() {
        return mayBeCapable;
    }

    synchronized void mayBeCapable(boolean now) {
        mayBeCapable = now;
    }

    /** Returns the mode of a file after a write by a user who may not keep its privileges. */
    static int withoutPrivileges(int mode) {
        int kept = mode & ~SETUID;
        return (mode & GROUP_EXECUTES) == 0 ? kept : kept & ~SETGID;
    }

    // ---- contents ---------------------------------------------------------------------------------------------

    synchronized FileState file() {
        if (file == null) {
            file = new FileState();
        }
        return file;
    }

    synchronized boolean wasOpened() {
        return file != null;
    }

    synchronized boolean isOpen() {
        return file != null && !file.handles.isEmpty();
    }

    // ---- listing ----------------------------------------------------------------------------------------------

    /** The listing that is open as {@code handle} has ended behind {@code cookie}; 0 when it has not. */
    synchronized void endsAt(long handle, long cookie) {
        endHandle = handle;
        endCookie = cookie;
    }

    synchronized boolean isEnd(long handle, long cookie) {
        return handle == endHandle && cookie == endCookie;
    }
}
