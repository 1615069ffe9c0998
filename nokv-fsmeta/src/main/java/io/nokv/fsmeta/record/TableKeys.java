package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.nio.charset.StandardCharsets;

/**
 * The keys of permanent tables, all in group 0 of their mount. The data has the last kind letter, so that a large table does not separate the other rows
 * of the group from each other.
 *
 * <pre>
 * kind rest                  value
 *  a   0                     the next free id, as a {@link NumberRecord}
 *  a   1                     {@link io.nokv.fsmeta.record.table.TableUsage}
 *  a   2 name 00             {@link io.nokv.fsmeta.record.table.TableRecord}
 *  a   3 table               a {@link io.nokv.fsmeta.record.table.TableRecord.Link} to the table's name
 *  a   4 table version       {@link io.nokv.fsmeta.record.table.TableSize}
 *  a   5 id                  empty body: a key space or sequence that waits for its deletion
 *  a   6                     {@link io.nokv.fsmeta.record.table.TableCreators}
 *  a   7                     an unfinished restore: the end of its ids, as a {@link NumberRecord}
 *  a   8                     the first of those ids, as a {@link NumberRecord}; since format 6, and 1 if absent
 *  z   space key             a row or an index entry as the SQL layer encodes it, without a header
 *  z   sequence              the first value that is not reserved, as a {@link NumberRecord}
 * </pre>
 */
public final class TableKeys {
    public static final int IDS = 0;
    public static final int USAGE = 1;
    public static final int NAME = 2;
    public static final int BY_ID = 3;
    public static final int SIZE = 4;
    public static final int DROPPED = 5;
    public static final int CREATORS = 6;
    public static final int RESTORE = 7;
    public static final int RESTORE_START = 8;
    /** The part of a {@link RowKey.Table} for the rows of kind z. */
    public static final int DATA = -1;
    /** The magic number and the layout version, with which all keys start. */
    private static final byte[] KEY_START = new ByteWriter().raw(Keys.MAGIC).u8(Keys.VERSION).toBytes();

    private TableKeys() {}

    private static ByteWriter start(long mount, int part) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.TABLE).u8(part);
    }

    public static byte[] catalogPrefix(long mount) {
        return Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.TABLE);
    }

    public static byte[] dataPrefix(long mount) {
        return Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.TABLE_DATA);
    }

    /** Returns the prefix of one part. For a part with one row, it is the whole key. */
    public static byte[] part(long mount, int part) {
        return start(mount, part).toBytes();
    }

    /** The terminator keeps a region boundary, which ends with a slash, from being the key of another name. */
    public static byte[] name(long mount, String name) {
        return start(mount, NAME).raw(name.getBytes(StandardCharsets.UTF_8)).u8(0).toBytes();
    }

    public static byte[] byId(long mount, long table) {
        return start(mount, BY_ID).orderedUnsigned(table).toBytes();
    }

    public static byte[] size(long mount, long table, long version) {
        return start(mount, SIZE).orderedUnsigned(table).orderedUnsigned(version).toBytes();
    }

    public static byte[] dropped(long mount, long id) {
        return start(mount, DROPPED).orderedUnsigned(id).toBytes();
    }

    /** Returns the prefix of a key space, or the key of a sequence. */
    public static byte[] data(long mount, long id) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.TABLE_DATA).orderedUnsigned(id).toBytes();
    }

    /** Returns whether a key of any kind is that of a row, an index entry or a sequence. */
    public static boolean isData(byte[] key) {
        if (!Bytes.startsWith(key, KEY_START)) {
            return false;
        }
        ByteReader in = new ByteReader(key, KEY_START.length, key.length - KEY_START.length);
        return in.orderedUnsigned() != Keys.SYSTEM_MOUNT && in.orderedUnsigned() == Keys.MOUNT_GROUP
                && in.u8() == RowKind.TABLE_DATA.letter();
    }

    /** Reads the rest of a key behind its kind letter. */
    static RowKey.Table read(long mount, RowKind kind, ByteReader in) {
        int part = kind == RowKind.TABLE_DATA ? DATA : in.u8();
        if (part > RESTORE_START) {
            throw new NokvException(FailureCode.CORRUPTION, "unknown part " + part + " of the catalog of tables");
        }
        long id = part == DATA || part == BY_ID || part == SIZE || part == DROPPED ? in.orderedUnsigned() : 0;
        in.rest();
        return new RowKey.Table(mount, part, id);
    }
}
