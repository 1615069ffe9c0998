package io.nokv.load.list;

import static io.nokv.load.list.PathField.ATIME;
import static io.nokv.load.list.PathField.CTIME;
import static io.nokv.load.list.PathField.GID;
import static io.nokv.load.list.PathField.INODE;
import static io.nokv.load.list.PathField.LIMIT_BYTES;
import static io.nokv.load.list.PathField.LIMIT_INODES;
import static io.nokv.load.list.PathField.LINK_COUNT;
import static io.nokv.load.list.PathField.MODE;
import static io.nokv.load.list.PathField.MTIME;
import static io.nokv.load.list.PathField.RDEV;
import static io.nokv.load.list.PathField.SIZE;
import static io.nokv.load.list.PathField.UID;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** One path of a list, with the fields that the list gives for it. A field that is not given keeps its default or its stored value. */
public final class PathEntry {
    private static final List<PathField> NUMBERS = List.of(SIZE, MODE, UID, GID, RDEV, ATIME, MTIME, CTIME, INODE,
            LINK_COUNT, LIMIT_BYTES, LIMIT_INODES);
    private static final int[] INDEXES = Arrays.stream(PathField.values()).mapToInt(NUMBERS::indexOf).toArray();

    /** The path without a leading slash. It is empty for the top directory. */
    public byte[] path = new byte[0];
    /** Null if the list gives no type. Such an entry is a file unless it has entries below it. */
    public @Nullable FileType type;
    public byte @Nullable [] target;
    public List<Xattr> xattrs = List.of();
    /** The content references and checksum, if the entry turns out to be a regular file. Its size does not count. */
    public @Nullable Content content;
    /** The path of an earlier entry of which this one is a hard link, or null. */
    public byte @Nullable [] linkTo;
    /** The index of the mount in {@link PathList#mounts}. */
    int mount;
    /** The index of the input file in its {@link PathList}. */
    int source;
    /** The line or row in the input file, or 0. */
    long line;

    private final long[] numbers = new long[NUMBERS.size()];
    private int given;

    @SuppressWarnings("EnumOrdinal") // Only an index into an array in memory.
    private static int indexOf(PathField field) {
        return INDEXES[field.ordinal()];
    }

    public boolean has(PathField field) {
        return (given & (1 << indexOf(field))) != 0;
    }

    public long get(PathField field, long defaultValue) {
        int index = indexOf(field);
        return (given & (1 << index)) != 0 ? numbers[index] : defaultValue;
    }

    public void set(PathField field, long value) {
        int index = indexOf(field);
        numbers[index] = value;
        given |= 1 << index;
    }

    void clear(PathField field) {
        int index = indexOf(field);
        numbers[index] = 0;
        given &= ~(1 << index);
    }

    public boolean isDirectory() {
        return type == FileType.DIRECTORY;
    }

    /** Returns the path as SQL shows it. */
    public String shownPath() {
        return "/" + NameEscapes.escape(path);
    }

    /** Returns whether this entry is below the directory with the given path. */
    public boolean isBelow(byte[] directory) {
        int length = directory.length;
        return path.length > length && (length == 0
                || (path[length] == '/' && Arrays.equals(path, 0, length, directory, 0, length)));
    }

    /** Returns the inode to create for this entry. */
    public NewInode newInode(long nowNs) {
        FileType actual = type == null ? FileType.FILE : type;
        int mode = actual == FileType.DIRECTORY ? 0755 : actual == FileType.SYMLINK ? 0777 : 0644;
        NewInode.Times times = has(ATIME) || has(MTIME) || has(CTIME)
                ? new NewInode.Times(get(ATIME, nowNs), get(MTIME, nowNs), get(CTIME, nowNs))
                : null;
        return new NewInode(actual, (int) get(MODE, mode), (int) get(UID, 0), (int) get(GID, 0),
                target == null ? get(SIZE, 0) : target.length, get(RDEV, 0), times, target);
    }

    /** Returns whether the entry gives references or a checksum that a stored file does not have. */
    public boolean differsFrom(Content stored) {
        return content != null && (!content.checksum().equals(stored.checksum()) || (content.kind() != Content.Kind.NONE
                && (content.kind() != stored.kind() || !content.location().equals(stored.location())
                        || !Arrays.equals(content.data(), stored.data())
                        || !content.extents().equals(stored.extents()))));
    }

    /** Returns the changes that give a file the entry's content. A checksum alone keeps the file's references, unless the size changes. */
    public List<ContentChange> contentChanges(long storedSize) {
        if (content == null || (type != null && type != FileType.FILE)) {
            return List.of();
        }
        long size = get(SIZE, storedSize);
        List<ContentChange> changes = new ArrayList<>();
        if (content.kind() == Content.Kind.NONE) {
            if (size != storedSize) {
                changes.add(size == 0 ? new ContentChange.Truncate(0) : new ContentChange.Replace(Content.none(size)));
            }
            changes.add(new ContentChange.SetChecksum(content.checksum()));
            return changes;
        }
        List<List<Extent>> pages = content.extents().stream().gather(Gatherers.windowFixed(Content.MAX_EXTENTS))
                .toList();
        changes.add(new ContentChange.Replace(
                new Content(content.kind(), size, pages.isEmpty() ? List.of() : pages.getFirst(),
                        content.location(), content.data(), content.checksum())));
        pages.stream().skip(1).forEach(page -> changes.add(new ContentChange.Write(page)));
        if (pages.size() > 1) {
            changes.add(new ContentChange.SetChecksum(content.checksum()));
        }
        return changes;
    }

    /** Returns the entry's mtime, or null if it has none. */
    public @Nullable Long mtimeNs() {
        return has(MTIME) ? get(MTIME, 0) : null;
    }

    boolean hasSameFields(PathEntry other) {
        return type == other.type && given == other.given && Arrays.equals(numbers, other.numbers)
                && Arrays.equals(target, other.target) && Arrays.equals(linkTo, other.linkTo)
                && Objects.equals(content, other.content)
                && Set.copyOf(xattrs).equals(Set.copyOf(other.xattrs));
    }

    /**
     * Takes the fields that only {@code other} gives, and returns whether the fields that both give agree. The access and change times may
     * differ, because they move while a program lists a live file system.
     */
    boolean absorb(PathEntry other) {
        boolean agrees = (type == null || other.type == null || type == other.type)
                && (target == null || other.target == null || Arrays.equals(target, other.target))
                && (xattrs.isEmpty() || other.xattrs.isEmpty() || Set.copyOf(xattrs).equals(Set.copyOf(other.xattrs)));
        type = type == null ? other.type : type;
        // The names of a hard-linked file may imply different locations; any of them will do.
        content = content == null ? other.content : content;
        target = target == null ? other.target : target;
        xattrs = xattrs.isEmpty() ? other.xattrs : xattrs;
        for (PathField field : NUMBERS) {
            if (other.has(field) && !has(field)) {
                set(field, other.get(field, 0));
            } else if (other.has(field) && field != ATIME && field != CTIME) {
                agrees &= get(field, 0) == other.get(field, 0);
            }
        }
        return agrees;
    }

    /** Writes a key that sorts by mount and then depth first, with the names of a directory in byte order. */
    void encodeKey(ByteWriter out) {
        out.u8(mount >>> 8).u8(mount & 0xFF);
        byte[] key = path.clone();
        for (int i = 0; i < key.length; i++) {
            key[i] = key[i] == '/' ? 0 : key[i];
        }
        out.raw(key);
    }

    void encodeFields(ByteWriter out) {
        out.varint(source).varint(line).u8(type == null ? 0 : type.code()).varint(given);
        for (int i = 0; i < numbers.length; i++) {
            if ((given & (1 << i)) != 0) {
                out.signedVarint(numbers[i]);
            }
        }
        out.bytes(Objects.requireNonNullElse(target, new byte[0]));
        out.bytes(Objects.requireNonNullElse(linkTo, new byte[0]));
        out.varint(xattrs.size());
        xattrs.forEach(xattr -> out.bytes(xattr.name().bytes()).bytes(xattr.value()));
        ContentValues.encode(content, out);
    }

    static PathEntry decode(byte[] key, ByteReader in) {
        PathEntry entry = new PathEntry();
        entry.mount = (key[0] & 0xFF) << 8 | (key[1] & 0xFF);
        entry.path = Arrays.copyOfRange(key, 2, key.length);
        for (int i = 0; i < entry.path.length; i++) {
            entry.path[i] = entry.path[i] == 0 ? (byte) '/' : entry.path[i];
        }
        entry.source = (int) in.varint();
        entry.line = in.varint();
        entry.type = FileType.ofCode(in.u8());
        entry.given = (int) in.varint();
        for (int i = 0; i < entry.numbers.length; i++) {
            entry.numbers[i] = (entry.given & (1 << i)) != 0 ? in.signedVarint() : 0;
        }
        entry.target = nullIfEmpty(in.bytes());
        entry.linkTo = nullIfEmpty(in.bytes());
        for (long count = in.varint(); count > 0; count--) {
            entry.xattrs = entry.xattrs.isEmpty() ? new ArrayList<>((int) count) : entry.xattrs;
            entry.xattrs.add(new Xattr(XattrName.of(in.bytes()), in.bytes()));
        }
        entry.content = ContentValues.decode(in);
        return entry;
    }

    private static byte @Nullable [] nullIfEmpty(byte[] bytes) {
        return bytes.length == 0 ? null : bytes;
    }
}
