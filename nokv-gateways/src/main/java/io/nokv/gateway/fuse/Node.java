package io.nokv.gateway.fuse;

import static java.util.Objects.requireNonNullElse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An inode that the kernel knows: its latest attributes, with the size and times of the writes that are not committed yet. Thread-safe. */
final class Node {
    private static final int SETUID = 04000;
    static final int SETGID = 02000;
    private static final int GROUP_EXECUTES = 0010;

    /** The coarsest resolution of timestamps that POSIX allows. */
    private static final long CTIME_NANOS = 1_000_000_000;

    private final long inode;
    private Attributes stored;
    /** The kernel has cached nothing older than this version. */
    private long firstVersion;
    /** The latest name that the kernel has received. */
    private long parent;
    private @Nullable FileName name;
    /** The version and the time of this mount's latest change. */
    private long ownVersion = -1;
    private long ownNanos;
    /** The end and the time of the pending writes; 0 if there are none. */
    private long pendingEnd;
    private long pendingTimeNs;
    /** The time at which the pending writes first extended the file. Null if they have not, or if their early commit has been attempted. */
    private @Nullable Long extendedNanos;
    /** The size to which another client has extended the file, until the kernel has it; otherwise 0. */
    private long grownSize;
    private boolean removed;
    private boolean unlinkedHere;

    /** Whether there may be a {@code security.capability}. */
    private boolean mayBeCapable = true;
    /** Counts the events after which the extended attributes may differ. */
    private int xattrEpoch;
    private CachedXattrs xattrs = CachedXattrs.UNKNOWN;
    /** The inodes that were listed with this one, until their extended attributes are read. */
    private long @Nullable [] siblings;
    /** Null until the file is first opened or changed. */
    private FileState file;

    private long endHandle;
    private long endCookie;

    Node(Attributes attributes) {
        this.inode = attributes.inode();
        this.stored = attributes;
        this.firstVersion = attributes.version();
    }

    static long now() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }

    long inode() {
        return inode;
    }

    synchronized void named(long directory, @Nullable FileName latest) {
        parent = directory;
        name = latest;
    }

    synchronized Entry entry() {
        return new Entry(parent, name, stored);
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
                        isWritten ? pendingTimeNs : a.ctimeNs(), a.createdNs(), a.version(), a.target(), a.facts(),
                        a.creator());
    }

    /** Caches attributes from the server unless newer ones have overtaken them. A restore can bring a removed inode back. */
    synchronized Attributes saw(Attributes fresh) {
        if (fresh.version() >= stored.version()) {
            grownSize = fresh.size() > Math.max(stored.size(), pendingEnd)
                    ? fresh.size()
                    : Math.min(grownSize, fresh.size());
            if (fresh.version() != stored.version()) {
                dropXattrs();
            }
            stored = fresh;
            removed = false;
        }
        return known();
    }

    /** Records a commit of this mount that has set the ctime. */
    synchronized void changedHere(Attributes result) {
        ownVersion = result.version();
        ownNanos = System.nanoTime();
    }

    /** Returns whether a change would only advance a ctime that this mount has set within the last second. */
    synchronized boolean isUnchangedBy(Mutation.SetAttr change) {
        Attributes a = known();
        return !removed && a.version() == ownVersion && System.nanoTime() - ownNanos < CTIME_NANOS
                && change.size() == null && keeps(change.mode(), a.mode()) && keeps(change.uid(), a.uid())
                && keeps(change.gid(), a.gid()) && keeps(change.atimeNs(), a.atimeNs())
                && keeps(change.mtimeNs(), a.mtimeNs()) && (change.mtimeNs() == null || pendingTimeNs == 0);
    }

    private static boolean keeps(@Nullable Number wanted, long current) {
        return wanted == null || wanted.longValue() == current;
    }

    /** Returns the attributes without the pending writes. */
    synchronized Attributes committed() {
        return stored;
    }

    /** Makes the next attributes from the server count as newer, because a crash may have undone the cached ones. */
    synchronized void doubt() {
        firstVersion = 0;
        dropXattrs();
        Attributes a = stored;
        stored = new Attributes(inode, a.type(), a.mode(), a.uid(), a.gid(), a.linkCount(), a.size(), a.rdev(),
                a.atimeNs(), a.mtimeNs(), a.ctimeNs(), a.createdNs(), 0, a.target(), a.facts(), a.creator());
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
        if (end > stored.size() && pendingEnd <= stored.size()) {
            extendedNanos = System.nanoTime();
        }
        pendingEnd = Math.max(pendingEnd, end);
        pendingTimeNs = now();
    }

    /** Returns whether pending writes have extended the file at least {@code delay} ago. */
    synchronized boolean hasUnpublishedGrowth(Duration delay) {
        return extendedNanos != null && System.nanoTime() - extendedNanos >= delay.toNanos();
    }

    /** Records an attempt to commit the growth. If it fails, the ordinary write-back repeats it. */
    synchronized void publishingGrowth() {
        extendedNanos = null;
    }

    /** Ends the pending writes. The attributes are the result of their commit, or null if they were dropped. */
    synchronized void flushed(Attributes fresh) {
        if (fresh != null) {
            saw(fresh);
        }
        extendedNanos = null;
        pendingEnd = 0;
        pendingTimeNs = 0;
    }

    /** Changes the cached attributes of a file that the server no longer has. */
    synchronized Attributes changeLocally(Mutation.SetAttr change) {
        Attributes a = known();
        stored = new Attributes(inode, a.type(), requireNonNullElse(change.mode(), a.mode()),
                requireNonNullElse(change.uid(), a.uid()),
                requireNonNullElse(change.gid(), a.gid()), 0, requireNonNullElse(change.size(), a.size()), a.rdev(),
                requireNonNullElse(change.atimeNs(), a.atimeNs()), requireNonNullElse(change.mtimeNs(), a.mtimeNs()),
                now(), a.createdNs(), a.version(), a.target(), a.facts(), a.creator());
        return known();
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

    synchronized boolean mayBeUnlinked() {
        return unlinkedHere || stored.linkCount() == 0;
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
        if (now) {
            dropXattrs();
        }
    }

    private void dropXattrs() {
        xattrEpoch++;
        xattrs = CachedXattrs.UNKNOWN;
    }

    synchronized int xattrEpoch() {
        return xattrEpoch;
    }

    synchronized CachedXattrs xattrs() {
        return xattrs;
    }

    /** Caches the result of a call that began in {@code epoch}, unless it is outdated or too large. */
    synchronized void sawXattrs(int epoch, UnaryOperator<CachedXattrs> update) {
        CachedXattrs updated = update.apply(xattrs);
        if (epoch == xattrEpoch && !updated.isTooLarge()) {
            xattrs = updated;
        }
    }

    /** Sets the inodes that were listed with this one, and returns the previous ones. */
    synchronized long @Nullable [] swapSiblings(long @Nullable [] listed) {
        long[] previous = siblings;
        siblings = listed;
        return previous;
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
            file.cachedVersion.set(firstVersion);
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
