package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.Slice;
import io.nokv.base.codec.VarintWord;
import io.nokv.fsmeta.api.FactsPrefix;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * A {@link DentryRecord} read where it lies, for loops over many: {@link #read} overwrites what was there before. What it does
 * not understand at once is left to {@link DentryRecord#decode}. Not thread-safe.
 */
public final class DentryHead {
    private static final int HEADER = 3;
    private static final int TYPE_MASK = 7;
    /** The flags that this reader must understand. The others only announce rows or fields behind the times. */
    private static final int LEADING_FLAGS = InodeBody.CONTENT - 1;
    private static final int HIGHEST_TYPE = FileType.values().length;

    private static final int FILE = FileType.FILE.code();
    /** A header and flags: the attributes are here, and the number is one of the directory's. */
    private static final long MOST_COMMON = ValueHeader.MAGIC | RowKind.DENTRY.letter() << 8 | ValueHeader.VERSION << 16
            | (long) DentryRecord.LOCAL_NUMBER << 24;
    private static final long MOST_COMMON_MASK = 0xFFFFFFFFL;

    private byte[] bytes;
    private int at;
    private int end;
    private boolean broken;

    private boolean isRemote;
    private long inode;
    private int type;
    private int bodyFlags;
    /** Mode, user and group as varints, which are read when they are asked for; else they are in the fields. */
    private long modeAndOwner;
    private boolean isInWord;
    private long mode;
    private long uid;
    private long gid;
    private long size;
    private long atimeNs;
    private long mtimeNs;
    private long ctimeNs;
    private long createdNs;
    private long sourceLinks;
    private boolean lacksAtime;

    /** Reads a dentry of {@code parent}, its times only with {@code times}; false when that is left to the other decoder. */
    public boolean read(Slice value, long parent, boolean times) {
        bytes = value.array();
        at = value.from();
        end = value.to();
        broken = false;
        if (end - at < HEADER + 2 || (bytes[at] & 0xFF) != ValueHeader.MAGIC
                || bytes[at + 1] != RowKind.DENTRY.letter() || bytes[at + 2] != ValueHeader.VERSION) {
            return false;
        }
        int flags = bytes[at + HEADER];
        at += HEADER + 1;
        if ((flags & ~(DentryRecord.REMOTE | DentryRecord.LOCAL_NUMBER)) != 0) {
            return false;
        }
        long number = varint();
        inode = (flags & DentryRecord.LOCAL_NUMBER) != 0 ? Inodes.of(Inodes.group(parent), number) : number;
        isRemote = (flags & DentryRecord.REMOTE) != 0;
        if (at == end) {
            return false;
        }
        bodyFlags = bytes[at++];
        type = bodyFlags & LEADING_FLAGS;
        if (!isRemote) {
            // With a device number it is no common one.
            if ((type & ~TYPE_MASK) != 0) {
                return false;
            }
            body(times);
        }
        return !broken && type > 0 && type <= HIGHEST_TYPE;
    }

    /**
     * As {@link #read}: several times as fast, for most dentries, and false for the others.
     *
     * @param attributes whether mode, owner and size are wanted
     * @param times only with {@code attributes}
     */
    public boolean readWords(Slice value, long parent, boolean attributes, boolean times) {
        byte[] array = value.array();
        int from = value.from();
        int to = value.to();
        if (to - from < HEADER + 2 || to + VarintWord.BYTES > array.length) {
            return false;
        }
        long word = VarintWord.at(array, from);
        if ((word & MOST_COMMON_MASK) != MOST_COMMON) {
            return false;
        }
        int next = from + HEADER + 1;
        word = VarintWord.at(array, next);
        int length = VarintWord.length(word);
        if (length >= VarintWord.BYTES) {
            return false;
        }
        isRemote = false;
        inode = Inodes.of(Inodes.group(parent), VarintWord.value(word, length));
        bodyFlags = array[next + length];
        type = bodyFlags & LEADING_FLAGS;
        next += length + 1;
        if (attributes) {
            word = VarintWord.at(array, next);
            length = VarintWord.lengthOfThree(word);
            if (length > VarintWord.BYTES) {
                return false;
            }
            modeAndOwner = word;
            isInWord = true;
            next += length;
            if (next >= to) {
                return false;
            }
            word = VarintWord.at(array, next);
            length = VarintWord.length(word);
            if (length > VarintWord.BYTES) {
                return false;
            }
            size = VarintWord.value(word, length);
            next += length;
        }
        if (next > to || type <= 0 || type > HIGHEST_TYPE) {
            return false;
        }
        if (!times) {
            return true;
        }
        bytes = array;
        at = next;
        end = to;
        broken = false;
        readTimes();
        return !broken;
    }

    /** The size of the dentry of a common file, by far sooner than by {@link #read}; negative for other dentries. */
    public static long size(byte[] array, int from, int to) {
        int at = ownerAt(array, from, to);
        if (at < 0) {
            return -1;
        }
        int length = VarintWord.lengthOfThree(VarintWord.at(array, at));
        at += length;
        if (length > VarintWord.BYTES || at >= to) {
            return -1;
        }
        long word = VarintWord.at(array, at);
        length = VarintWord.length(word);
        return length > VarintWord.BYTES || at + length > to ? -1 : VarintWord.value(word, length);
    }

    /** As {@link #size(byte[], int, int)}: with {@code behind} 0 the mode, 1 the user, 2 the group. */
    public static long modeOrOwner(byte[] array, int from, int to, int behind) {
        int at = ownerAt(array, from, to);
        if (at < 0) {
            return -1;
        }
        long word = VarintWord.at(array, at);
        int length = VarintWord.lengthOfThree(word);
        return length > VarintWord.BYTES || at + length > to ? -1 : inWord(word, behind);
    }

    /** Where mode, user and group of a common file begin; else negative. */
    private static int ownerAt(byte[] array, int from, int to) {
        if (to - from < HEADER + 2 || to + VarintWord.BYTES > array.length
                || (VarintWord.at(array, from) & MOST_COMMON_MASK) != MOST_COMMON) {
            return -1;
        }
        int length = VarintWord.length(VarintWord.at(array, from + HEADER + 1));
        int type = from + HEADER + 1 + length;
        return length < VarintWord.BYTES && type + 1 < to && (array[type] & LEADING_FLAGS) == FILE ? type + 1 : -1;
    }

    private void body(boolean times) {
        isInWord = false;
        mode = varint();
        uid = varint();
        gid = varint();
        size = varint();
        if (times) {
            readTimes();
        }
    }

    private void readTimes() {
        createdNs = signedVarint();
        atimeNs = createdNs + signedVarint();
        boolean directory = type == FileType.DIRECTORY.code();
        mtimeNs = directory ? 0 : createdNs + signedVarint();
        ctimeNs = directory ? 0 : mtimeNs + signedVarint();
        sourceLinks = 0;
        lacksAtime = false;
        if ((bodyFlags & InodeBody.FACTS) != 0) {
            readFactsPrefix();
        }
    }

    private void readFactsPrefix() {
        long targetBytes = type == FileType.SYMLINK.code() ? varint() : 0;
        if (targetBytes >= end - at) {
            broken = true;
            return;
        }
        at += (int) targetBytes;
        int first = bytes[at++];
        lacksAtime = FactsPrefix.lacksAtime(first);
        sourceLinks = FactsPrefix.hasLinkCount(first) ? varint() : 0;
    }

    private long signedVarint() {
        long raw = varint();
        return raw >>> 1 ^ -(raw & 1);
    }

    private long varint() {
        // Times take eight or nine bytes.
        if (at + VarintWord.BYTES < bytes.length) {
            long word = VarintWord.at(bytes, at);
            int length = VarintWord.length(word);
            long ninth = length > VarintWord.BYTES ? bytes[at + VarintWord.BYTES] : 0;
            if (ninth >= 0 && at + length <= end) {
                at += length;
                return VarintWord.value(word, Math.min(length, VarintWord.BYTES)) | ninth << 7 * VarintWord.BYTES;
            }
        }
        long value = 0;
        for (int shift = 0; shift < 63 && at < end; shift += 7) {
            int b = bytes[at++];
            value |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        broken = true;
        return 0;
    }

    /** As {@link #read}, of a record that was decoded. */
    public void take(DentryRecord record) {
        inode = record.inode();
        type = record.type().code();
        bodyFlags = 0;
        isRemote = record instanceof DentryRecord.Remote;
        if (record instanceof DentryRecord.Embedded(long _, InodeBody body)) {
            isInWord = false;
            bodyFlags = body.keptVersion() == 0 ? 0 : InodeBody.KEPT_VERSION;
            mode = body.mode();
            uid = Integer.toUnsignedLong(body.uid());
            gid = Integer.toUnsignedLong(body.gid());
            size = body.size();
            atimeNs = body.atimeNs();
            mtimeNs = body.mtimeNs();
            ctimeNs = body.ctimeNs();
            createdNs = body.createdNs();
            sourceLinks = body.facts().linkCount();
            lacksAtime = body.facts().lacksAtime();
        }
    }

    private static long inWord(long modeAndOwner, int behind) {
        long word = modeAndOwner;
        for (int i = 0; i < behind; i++) {
            word >>>= 8 * VarintWord.length(word);
        }
        return VarintWord.value(word, VarintWord.length(word));
    }

    /** Whether the attributes are in the inode's own row, and not here. */
    public boolean isRemote() {
        return isRemote;
    }

    /** Returns whether the inode's version is {@linkplain InodeBody#keptVersion in the record} instead of being that of the row. */
    public boolean hasKeptVersion() {
        return (bodyFlags & InodeBody.KEPT_VERSION) != 0;
    }

    public boolean isDirectory() {
        return type == FileType.DIRECTORY.code();
    }

    public long inode() {
        return inode;
    }

    public int type() {
        return type;
    }

    public long mode() {
        return isInWord ? inWord(modeAndOwner, 0) : mode;
    }

    public long uid() {
        return isInWord ? inWord(modeAndOwner, 1) : uid;
    }

    public long gid() {
        return isInWord ? inWord(modeAndOwner, 2) : gid;
    }

    public long size() {
        return size;
    }

    /** Returns the link count of the source's facts. It is read with the times. */
    public long sourceLinks() {
        return sourceLinks;
    }

    /** Returns whether {@link #atimeNs} is a substitute for an unknown time. It is read with the times. */
    public boolean lacksAtime() {
        return lacksAtime;
    }

    public long atimeNs() {
        return atimeNs;
    }

    /** 0 for a directory, as {@link #ctimeNs}. */
    public long mtimeNs() {
        return mtimeNs;
    }

    public long ctimeNs() {
        return ctimeNs;
    }

    public long createdNs() {
        return createdNs;
    }
}
