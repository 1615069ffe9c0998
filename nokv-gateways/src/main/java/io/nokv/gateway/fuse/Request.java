package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.XattrName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A request of the kernel and the answer to it, which share one buffer: what is asked is read before the answer begins. The kernel calls
 * the root 1, and every other inode by its number.
 */
final class Request {
    static final int HEADER_BYTES = 40;
    static final int ANSWER_HEADER_BYTES = 16;
    static final int ENTRY_BYTES = 128;
    /** How long the kernel caches attributes that neither a lookup nor the watch refreshes. */
    static final Duration ATTRIBUTE_CACHE = Duration.ofSeconds(10);
    private static final int O_ACCMODE = 03;
    private static final long KERNEL_ROOT = 1;
    private static final long SECOND = 1_000_000_000L;
    private static final int BLOCK_BYTES = 64 << 10;
    private static final int CAPACITY_BLOCK_BYTES = 4_096;

    private final ByteBuffer buffer;
    private final long root;
    private final ShownOwners owners;
    private final boolean isReadOnly;
    final IdMapping users;
    final IdMapping groups;
    private int opcode;
    private long unique;
    private long inode;
    private int uid;
    private int gid;
    private boolean hasBody;
    private PendingReply reply;

    /** @param root the directory that is mounted */
    Request(ByteBuffer buffer, long root, ShownOwners owners, boolean isReadOnly) {
        this.owners = owners;
        this.isReadOnly = isReadOnly;
        this.users = owners.users;
        this.groups = owners.groups;
        this.root = root;
        this.buffer = buffer.order(ByteOrder.nativeOrder());
    }

    /** The buffer has a request of so many bytes. */
    void received(int length) {
        buffer.clear().limit(length);
        buffer.getInt(); // the length again
        opcode = buffer.getInt();
        unique = buffer.getLong();
        inode = nextInode();
        uid = buffer.getInt();
        gid = buffer.getInt();
        reply = new PendingReply(unique, opcode, buffer.getInt());
        buffer.position(HEADER_BYTES);
    }

    long nextInode() {
        long kernelNumber = buffer.getLong();
        return kernelNumber == KERNEL_ROOT ? root : kernelNumber;
    }

    static long kernelNumber(long inode, long root) {
        return inode == root ? KERNEL_ROOT : inode;
    }

    PendingReply reply() {
        return reply;
    }

    int opcode() {
        return opcode;
    }

    /** What the kernel calls the request. */
    long unique() {
        return unique;
    }

    /** The inode that the request is about; of the parent when it has a name. */
    long inode() {
        return inode;
    }

    boolean isAboutRoot() {
        return inode == root;
    }

    int uid() {
        return uid;
    }

    /** Returns whether the request changes the file system, or opens a file for writing. */
    boolean isChange() {
        return switch (opcode) {
            case Protocol.SETATTR, Protocol.SYMLINK, Protocol.MKNOD, Protocol.MKDIR, Protocol.UNLINK, Protocol.RMDIR,
                    Protocol.RENAME, Protocol.RENAME2, Protocol.LINK, Protocol.CREATE, Protocol.SETXATTR,
                    Protocol.REMOVEXATTR ->
                true;
            case Protocol.OPEN -> (buffer.getInt(HEADER_BYTES) & O_ACCMODE) != 0;
            default -> false;
        };
    }

    int gid() {
        return gid;
    }

    // ---- what is asked ----------------------------------------------------------------------------------------

    int nextInt() {
        return buffer.getInt();
    }

    long nextLong() {
        return buffer.getLong();
    }

    void skip(int bytes) {
        buffer.position(buffer.position() + bytes);
    }

    byte[] nextString() {
        int end = buffer.position();
        while (buffer.get(end) != 0) {
            end++;
        }
        byte[] text = new byte[end - buffer.position()];
        buffer.get(text).get();
        return text;
    }

    FileName nextName() {
        return FileName.of(nextString());
    }

    byte[] nextBytes(int count) {
        byte[] bytes = new byte[count];
        buffer.get(bytes);
        return bytes;
    }

    /** Passes each inode of a FORGET or BATCH_FORGET to {@code action}, with the number of lookups that the kernel has forgotten. */
    void forEachForgotten(BiConsumer<Long, Long> action) {
        if (opcode == Protocol.FORGET) {
            action.accept(inode, nextLong());
            return;
        }
        int count = nextInt();
        skip(4);
        for (int i = 0; i < count; i++) {
            action.accept(nextInode(), nextLong());
        }
    }

    /** The next bytes themselves, good until the answer begins. */
    ByteBuffer next(int count) {
        return buffer.slice(buffer.position(), count);
    }

    // ---- the answer -------------------------------------------------------------------------------------------

    /** For the answer's body; what stands between its start and its position is sent. */
    ByteBuffer answer() {
        hasBody = true;
        return buffer.clear().position(ANSWER_HEADER_BYTES);
    }

    /** Puts the header before the answer and says how long both are. */
    int finish(int errno) {
        int length = errno == 0 && hasBody ? buffer.position() : ANSWER_HEADER_BYTES;
        hasBody = false;
        buffer.clear();
        buffer.putInt(0, length).putInt(4, -errno).putLong(8, unique);
        return length;
    }

    /** Replies to STATFS. */
    void answerCapacity(long totalBytes, long freeBytes, long totalInodes, long freeInodes) {
        long free = freeBytes / CAPACITY_BLOCK_BYTES;
        answer().putLong(Math.ceilDiv(totalBytes, CAPACITY_BLOCK_BYTES)).putLong(free).putLong(free)
                .putLong(totalInodes).putLong(freeInodes).putInt(CAPACITY_BLOCK_BYTES).putInt(FileName.MAX_BYTES)
                .putInt(CAPACITY_BLOCK_BYTES).put(new byte[28]);
    }

    /** Replies to GETATTR or SETATTR. */
    void answerAttributes(Attributes attributes, Duration cachedFor) {
        put(answer().putLong(cachedFor.toSeconds()).putInt(cachedFor.toNanosPart()).putInt(0), attributes);
    }

    /** Sets the time for which the kernel may cache the reply to GETATTR or SETATTR to zero. */
    void forbidCaching() {
        buffer.putLong(ANSWER_HEADER_BYTES, 0).putInt(ANSWER_HEADER_BYTES + Long.BYTES, 0);
    }

    /** Answers with an entry, which can be the root. */
    void answerEntry(Attributes attributes, Duration nameCache, Duration attributeCache) {
        ByteBuffer out = answer();
        putEntry(out, attributes, nameCache, attributeCache);
        out.putLong(ANSWER_HEADER_BYTES, kernelNumber(attributes.inode(), root));
    }

    /** Puts that the name leads to an inode other than the root, or with null that it does not exist. */
    void putEntry(ByteBuffer out, @Nullable Attributes attributes, Duration nameCache) {
        putEntry(out, attributes, nameCache, ATTRIBUTE_CACHE);
    }

    void putEntry(ByteBuffer out, @Nullable Attributes attributes, Duration nameCache, Duration attributeCache) {
        out.putLong(attributes == null ? 0 : attributes.inode());
        out.putLong(0); // generation: inode numbers are never used again
        out.putLong(nameCache.toSeconds()).putLong(attributeCache.toSeconds()).putInt(nameCache.toNanosPart())
                .putInt(attributeCache.toNanosPart());
        if (attributes == null) {
            out.put(new byte[88]);
        } else {
            put(out, attributes);
        }
    }

    void put(ByteBuffer out, Attributes a) {
        out.putLong(a.inode()).putLong(a.size()).putLong((a.size() + 511) / 512);
        out.putLong(Math.floorDiv(a.atimeNs(), SECOND)).putLong(Math.floorDiv(a.mtimeNs(), SECOND))
                .putLong(Math.floorDiv(a.ctimeNs(), SECOND));
        out.putInt((int) Math.floorMod(a.atimeNs(), SECOND)).putInt((int) Math.floorMod(a.mtimeNs(), SECOND))
                .putInt((int) Math.floorMod(a.ctimeNs(), SECOND));
        ShownOwners.Shown shown = shown(a);
        out.putInt(typeBits(a.type()) | shown.mode()).putInt((int) a.linkCount()).putInt(shown.uid())
                .putInt(shown.gid());
        out.putInt((int) a.rdev()).putInt(BLOCK_BYTES).putInt(0);
    }

    ShownOwners.Shown shown(Attributes entry) {
        return owners.of(entry, isReadOnly);
    }

    /** Returns the value of an extended attribute as the kernel sees it. */
    byte[] shown(Attributes entry, XattrName name, byte[] value) {
        return owners.xattr(entry, isReadOnly, name, value);
    }

    /** S_IFMT of a mode. */
    static int typeBits(FileType type) {
        return switch (type) {
            case FIFO -> 0010000;
            case CHAR_DEVICE -> 0020000;
            case DIRECTORY -> 0040000;
            case BLOCK_DEVICE -> 0060000;
            case FILE -> 0100000;
            case SYMLINK -> 0120000;
            case SOCKET -> 0140000;
        };
    }

    static FileType type(int mode) {
        for (FileType type : FileType.values()) {
            if (typeBits(type) == (mode & 0170000)) {
                return type;
            }
        }
        return FileType.FILE; // as mknod(2) has it
    }
}
