package io.nokv.examples.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Instant;

/**
 * An inode that the kernel knows: its attributes as they were seen last, with what was written here and not told to the namespace yet, and
 * its contents while it is open. An inode that has lost its last name lives on here until the kernel forgets it.
 */
final class Node {
    private static final int SETUID = 04000;
    private static final int SETGID = 02000;
    private static final int GROUP_EXECUTES = 0010;

    private final long inode;
    private Attributes known;

    /** What the namespace is to be told; null when there is nothing. */
    private Mutation.SetAttr unsent;
    private boolean removed;

    /** The version of the last change that was heard of and not seen. */
    private long changedAt;

    /** Whether there may be a {@code security.capability}. */
    private boolean mayBeCapable = true;
    private int opens;
    /** Of {@link Syncs#losses}, those that who has it open need not be told of. */
    private int heardLosses;
    private FileChannel bytes;

    private long endHandle;
    private long endCookie;

    Node(Attributes attributes) {
        this.inode = attributes.inode();
        this.known = attributes;
    }

    static long now() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }

    // ---- attributes -------------------------------------------------------------------------------------------

    synchronized Attributes known() {
        return known;
    }

    long inode() {
        return inode;
    }

    /** What holds after the namespace has answered with {@code fresh}: an answer that was overtaken changes nothing. */
    synchronized Attributes saw(Attributes fresh) {
        if (!removed && fresh.version() >= known.version()) {
            known = unsent == null ? fresh : with(fresh, unsent);
        }
        return known;
    }

    /** What is known may have been undone, so that whatever the namespace answers next is newer. */
    synchronized void doubt() {
        if (!removed) {
            known = new Attributes(inode, known.type(), known.mode(), known.uid(), known.gid(), known.linkCount(),
                    known.size(), known.rdev(), known.atimeNs(), known.mtimeNs(), known.ctimeNs(), known.createdNs(), 0,
                    known.target());
        }
    }

    /** It was changed by way of one of its names, or by others. */
    synchronized void changed(long version) {
        changedAt = Math.max(changedAt, version);
    }

    synchronized boolean isOutdated() {
        return !removed && known.version() < changedAt;
    }

    /** Sets what is not null, here alone until the namespace is told {@link #unsent}. */
    synchronized Attributes set(Mutation.SetAttr change) {
        known = with(known, change);
        if (!removed) {
            unsent = unsent == null ? change : merged(unsent, change);
        }
        return known;
    }

    /** Null when the namespace knows everything. */
    synchronized Mutation.SetAttr unsent() {
        return unsent;
    }

    /** The namespace has been told everything and answered. */
    synchronized Attributes sent(Attributes fresh) {
        unsent = null;
        return saw(fresh);
    }

    /** The last name has gone. */
    synchronized Attributes remove() {
        if (!removed) {
            removed = true;
            unsent = null;
            known = new Attributes(inode, known.type(), known.mode(), known.uid(), known.gid(), 0, known.size(),
                    known.rdev(), known.atimeNs(), known.mtimeNs(), now(), known.createdNs(), known.version(),
                    known.target());
        }
        return known;
    }

    synchronized boolean isRemoved() {
        return removed;
    }

    synchronized boolean isOpen() {
        return opens > 0;
    }

    private static Attributes with(Attributes a, Mutation.SetAttr change) {
        return new Attributes(a.inode(), a.type(), or(change.mode(), a.mode()), or(change.uid(), a.uid()),
                or(change.gid(), a.gid()), a.linkCount(), size(a, change), a.rdev(),
                or(change.atimeNs(), a.atimeNs()), or(change.mtimeNs(), a.mtimeNs()), or(change.ctimeNs(), a.ctimeNs()),
                a.createdNs(), a.version(), a.target());
    }

    private static long size(Attributes a, Mutation.SetAttr change) {
        return change.has(Mutation.SetAttrOption.SIZE_AT_LEAST)
                ? Math.max(a.size(), change.size())
                : or(change.size(), a.size());
    }

    /** The size is a least one as long as nobody has cut the file off. */
    private static Mutation.SetAttr merged(Mutation.SetAttr first, Mutation.SetAttr then) {
        boolean atLeast = (first.size() == null || first.has(Mutation.SetAttrOption.SIZE_AT_LEAST))
                && (then.size() == null || then.has(Mutation.SetAttrOption.SIZE_AT_LEAST));
        Mutation.SetAttr both = new Mutation.SetAttr(then.mount(), then.inode(), or(then.mode(), first.mode()),
                or(then.uid(), first.uid()), or(then.gid(), first.gid()), or(then.size(), first.size()),
                or(then.atimeNs(), first.atimeNs()), or(then.mtimeNs(), first.mtimeNs()),
                or(then.ctimeNs(), first.ctimeNs()));
        return atLeast && both.size() != null ? both.with(Mutation.SetAttrOption.SIZE_AT_LEAST) : both;
    }

    private static <T> T or(T value, T otherwise) {
        return value == null ? otherwise : value;
    }

    synchronized boolean mayBeCapable() {
        return mayBeCapable;
    }

    synchronized void mayBeCapable(boolean now) {
        mayBeCapable = now;
    }

    /** The mode of a file after somebody wrote to it who may not keep its privileges. */
    static int withoutPrivileges(int mode) {
        int kept = mode & ~SETUID;
        return (mode & GROUP_EXECUTES) == 0 ? kept : kept & ~SETGID;
    }

    // ---- contents ---------------------------------------------------------------------------------------------

    synchronized void open(Contents contents, int losses) throws IOException {
        if (opens == 0) {
            bytes = contents.open(inode);
            heardLosses = losses;
        }
        opens++;
    }

    /** Whether that is news. */
    synchronized boolean hearsOf(int losses) {
        boolean isNew = losses > heardLosses;
        heardLosses = losses;
        return isNew;
    }

    /** Whether nobody has it open any more. */
    synchronized boolean release() throws IOException {
        if (--opens == 0) {
            bytes.close();
            bytes = null;
        }
        return opens == 0;
    }

    private synchronized FileChannel bytes() {
        if (bytes == null) {
            throw new Errno.Refusal(Errno.EBADF);
        }
        return bytes;
    }

    /** Fills the buffer, up to the end of the file. */
    void read(ByteBuffer to, long offset) throws IOException {
        long size = known().size();
        to.limit(to.position() + Math.clamp(size - offset, 0, to.remaining()));
        FileChannel from = bytes();
        long at = offset;
        for (int n = 0; n >= 0 && to.hasRemaining(); at += n) {
            n = from.read(to, at);
        }
        while (to.hasRemaining()) {
            to.put((byte) 0);
        }
    }

    void write(ByteBuffer from, long offset, String mount) throws IOException {
        FileChannel to = bytes();
        long at = offset;
        while (from.hasRemaining()) {
            at += to.write(from, at);
        }
        synchronized (this) {
            long now = now();
            set(new Mutation.SetAttr(mount, inode, null, null, null, Math.max(known.size(), at), null, now, now)
                    .with(Mutation.SetAttrOption.SIZE_AT_LEAST)); // others may append, too
        }
    }

    void cut(long size) throws IOException {
        bytes().truncate(size);
    }

    void force() throws IOException {
        bytes().force(false);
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
