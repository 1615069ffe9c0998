package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one index on columns. Their keys continue after the index's number:
 *
 * <pre>
 * entry       0 | values | parent | name 00 | inode      empty body
 * queue       1 | time | transaction | directory         empty body
 * directory   2 | directory                              the key of its entry
 * </pre>
 *
 * An entry omits the name if that is one of the values. Its inode is 0 if the dentry alone determines the entry. A hard-linked file has one entry per
 * name if the index has a text column, and otherwise a single entry with parent 0 and no name.
 *
 * <p>Concurrent changes move a directory's mtime without conflicting, so they cannot replace its entry. For an index with that column, they add the
 * directory to the queue instead. The entry of a queued directory may be outdated. Immutable.
 */
public final class ColumnIndexRows {
    /** The kinds of rows, in key order. */
    public enum Section {
        ENTRY, QUEUE, DIRECTORY
    }

    /**
     * The directory entry or hard-linked inode that an index entry refers to.
     *
     * @param name null for all names of the inode
     */
    public record Target(long parent, @Nullable FileName name, long inode) {}

    private final Index index;
    private final long mount;
    private final byte[] prefix;
    private final List<IndexedColumn> columns;
    private final boolean hasText;
    private final boolean hasName;
    private final boolean queuesDirectories;

    public ColumnIndexRows(long mount, Index index) {
        this.index = index;
        this.mount = mount;
        this.prefix = Keys.start(mount, Keys.MOUNT_GROUP, RowKind.COLUMN_INDEX).orderedUnsigned(index.id()).toBytes();
        this.columns = index.keys().stream().map(ColumnIndex.Key::column).toList();
        this.hasText = columns.stream().anyMatch(IndexedColumn::isText);
        this.hasName = columns.contains(IndexedColumn.NAME);
        this.queuesDirectories = columns.contains(IndexedColumn.MTIME);
    }

    public Index index() {
        return index;
    }

    /** Returns whether each name of a hard-linked file has its own entry. */
    public boolean hasEntryPerLink() {
        return hasText;
    }

    public boolean queuesDirectories() {
        return queuesDirectories;
    }

    /** Returns the prefix of all rows of the index. */
    public byte[] prefix() {
        return prefix.clone();
    }

    public byte[] prefix(Section section) {
        return start(section).toBytes();
    }

    private ByteWriter start(Section section) {
        return new ByteWriter(96).raw(prefix).u8(tag(section));
    }

    private static int tag(Section section) {
        return switch (section) {
            case ENTRY -> 0;
            case QUEUE -> 1;
            case DIRECTORY -> 2;
        };
    }

    /** Returns the section of one of the index's rows, or null if its key is damaged. */
    public @Nullable Section sectionOf(byte[] key) {
        return Arrays.stream(Section.values())
                .filter(section -> key.length > prefix.length && key[prefix.length] == tag(section)).findFirst()
                .orElse(null);
    }

    /** Returns the key of a dentry's entry. Returns null if there is no dentry, or if it is a hard link or a directory that is queued instead. */
    public byte @Nullable [] ofDentry(RowKey.Dentry at, @Nullable DentryRecord dentry) {
        return dentry instanceof DentryRecord.Embedded embedded && queuedInode(dentry) == 0
                ? entry(embedded.body(), at.parent(), at.name(), 0)
                : null;
    }

    /** Returns the directory that a change of this dentry adds to the queue, or 0. */
    public long queuedInode(@Nullable DentryRecord dentry) {
        return queuesDirectories && dentry instanceof DentryRecord.Embedded embedded && embedded.body().isDirectory()
                ? embedded.inode()
                : 0;
    }

    /** Returns the key of the single entry of a hard-linked file, or null if the row has none. */
    public byte @Nullable [] ofInode(long inode, @Nullable InodeRecord record) {
        return !hasText && record instanceof InodeRecord.Whole whole && !whole.body().isDirectory()
                ? entry(whole.body(), 0, null, inode)
                : null;
    }

    /** Returns the key of the entry of one name of a hard-linked file, or null if the name has none. */
    public byte @Nullable [] ofLink(RowKey.LinkName link, @Nullable InodeRecord record) {
        return hasText && record instanceof InodeRecord.Whole whole
                ? entry(whole.body(), link.parent(), link.name(), link.inode())
                : null;
    }

    /** Returns the key of a directory's entry in an index that {@link #queuesDirectories}. */
    public byte[] ofDirectory(Entry directory) {
        Attributes a = directory.attributes();
        return entry(
                new InodeBody(a.type(), a.mode(), a.uid(), a.gid(), a.size(), 0, 0, a.mtimeNs(), 0, 0, null, false),
                directory.parent(), directory.name(), a.inode());
    }

    private byte[] entry(InodeBody body, long parent, @Nullable FileName name, long inode) {
        byte[] text = name == null ? Bytes.EMPTY : name.bytes();
        ByteWriter out = start(Section.ENTRY);
        for (IndexedColumn column : columns) {
            out.raw(switch (column) {
                case NAME -> IndexedColumn.encodeText(text);
                case EXTENSION -> IndexedColumn.encodeText(body.isDirectory() ? null : IndexedColumn.extensionOf(text));
                case SIZE -> column.encode(body.size());
                case MTIME -> column.encode(body.mtimeNs());
                case UID -> column.encode(Integer.toUnsignedLong(body.uid()));
                case GID -> column.encode(Integer.toUnsignedLong(body.gid()));
            });
        }
        out.orderedUnsigned(parent);
        if (!hasName) {
            out.raw(text).u8(0);
        }
        return out.orderedUnsigned(inode).toBytes();
    }

    /** Decodes the key of an entry. */
    public Target targetOf(byte[] key) {
        ByteReader in = new ByteReader(key, prefix.length + 1, key.length - prefix.length - 1);
        byte[] name = Bytes.EMPTY;
        for (IndexedColumn column : columns) {
            int from = in.position();
            column.skip(in);
            if (column == IndexedColumn.NAME) {
                name = Arrays.copyOfRange(key, from + 1, Math.max(from + 1, in.position() - 1));
            }
        }
        long parent = in.orderedUnsigned();
        if (!hasName) {
            int from = in.position();
            int next = in.u8();
            while (next != 0) {
                next = in.u8();
            }
            name = Arrays.copyOfRange(key, from, in.position() - 1);
        }
        long inode = in.orderedUnsigned();
        in.end();
        return new Target(parent, parent == 0 ? null : Keys.nameOfDentry(name, 0), inode);
    }

    /** Returns a key in the queue. The time comes first, so that the deleted rows form one run. */
    public byte[] queued(long nowNs, long transaction, long directory) {
        return start(Section.QUEUE).u64(nowNs).u64(transaction).orderedUnsigned(directory).toBytes();
    }

    /** Returns the key of the row that stores the key of a directory's entry. */
    public byte[] directory(long directory) {
        return start(Section.DIRECTORY).orderedUnsigned(directory).toBytes();
    }

    /** Returns the directory of a key from {@link #queued} or {@link #directory}. */
    public long directoryOf(byte[] key) {
        ByteReader in = new ByteReader(key, prefix.length, key.length - prefix.length);
        if (in.u8() == tag(Section.QUEUE)) {
            in.u64();
            in.u64();
        }
        return in.orderedUnsigned();
    }

    /** Returns the key of the row that stores the progress of the build. */
    public byte[] progress() {
        return Keys.indexBuild(mount, index.id());
    }

    /** Returns the value of a row. Only a {@link #directory} row has a body. */
    public static byte[] value(byte[] body) {
        return Bytes.concat(ValueHeader.of(RowKind.COLUMN_INDEX), body);
    }

    public static byte[] bodyOf(byte[] value) {
        ByteReader in = new ByteReader(value);
        ValueHeader.read(in, RowKind.COLUMN_INDEX);
        return in.rest();
    }

    /** Returns the kind of a row of a mount, without decoding the rest of its key. */
    public static @Nullable RowKind kindOf(byte[] key, byte[] mountPrefix) {
        if (!Bytes.startsWith(key, mountPrefix)) {
            return null;
        }
        ByteReader in = new ByteReader(key, mountPrefix.length, key.length - mountPrefix.length);
        in.orderedUnsigned();
        return RowKind.ofLetter(in.u8());
    }
}
