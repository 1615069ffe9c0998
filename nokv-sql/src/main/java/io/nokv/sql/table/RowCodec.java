package io.nokv.sql.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.EnumValue;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of the rows of a permanent table. It is a stored format: a version byte, and for each column its ID and its value. A reader skips the
 * columns that were dropped, and supplies those that were added later. Immutable.
 */
public final class RowCodec {
    private static final int VERSION = 1;

    private final String tableName;
    private final int[] ids;

    /** The position of each column by its ID, or -1 if it is not decoded. */
    private final int[] positions;
    private final int[] wantedPositions;
    /** The type of each enum column, whose values are stored as their ranks. */
    private final @Nullable EnumType[] enums;

    /** The row that a stored row without any column stands for. */
    private final @Nullable Object[] missing;

    /**
     * @param wanted the positions of the columns to decode, or null for all. The others are NULL
     * @param extraFields the number of empty fields that follow the columns in a decoded row
     */
    public RowCodec(TableDefinition table, @Nullable BitSet wanted, int extraFields) {
        tableName = table.name();
        ids = new int[table.fields().size()];
        enums = new EnumType[ids.length];
        int maxId = 0;
        for (int i = 0; i < ids.length; i++) {
            ids[i] = table.fields().get(i).id();
            enums[i] = table.columns().get(i).enumType();
            maxId = Math.max(maxId, ids[i]);
        }
        positions = new int[maxId + 1];
        Arrays.fill(positions, -1);
        missing = new Object[ids.length + extraFields];
        int[] decoded = new int[ids.length];
        int count = 0;
        for (int i = 0; i < ids.length; i++) {
            if (wanted == null || wanted.get(i)) {
                decoded[count++] = i;
                positions[ids[i]] = i;
                String text = table.fields().get(i).missing();
                missing[i] = text == null
                        ? null
                        : (enums[i] != null ? enums[i] : DataTypes.of(table.columns().get(i).id())).parse(text,
                                ZoneOffset.UTC);
                Object value = missing[i];
                if (value != null && table.columns().get(i).hasExactTimes()) {
                    missing[i] = Constraints.conform(table.columns().get(i), value);
                }
            }
        }
        wantedPositions = Arrays.copyOf(decoded, count);
    }

    /** Appends the encoding of a row that has all columns. */
    public void write(ByteWriter out, Object[] row) {
        out.u8(VERSION);
        for (int i = 0; i < ids.length; i++) {
            ValueCodec.write(out.varint(ids[i]), row[i] instanceof EnumValue value ? (Object) value.rank() : row[i]);
        }
    }

    public Object[] read(byte[] stored) {
        Decoder decoder = new Decoder();
        Object[] row = newRow();
        decoder.start(stored, 0, stored.length);
        decoder.complete(row);
        return row;
    }

    /** Returns the positions of the columns that are decoded, ascending. The caller must not change the array. */
    public int[] wantedPositions() {
        return wantedPositions;
    }

    public int idOf(int position) {
        return ids[position];
    }

    /** Returns the position of a column that is decoded. */
    public int positionOf(int id) {
        return positions[id];
    }

    /** Returns the value of a column from the result of {@link ValueCodec#read}. */
    public @Nullable Object fromStored(int position, @Nullable Object value) {
        EnumType labels = enums[position];
        return labels == null || value == null ? value : labels.withRank((Long) value);
    }

    /** Returns the value of a column in the rows that were stored before it was added. */
    public @Nullable Object missing(int position) {
        return missing[position];
    }

    /** Returns an array for a decoded row. */
    public Object[] newRow() {
        return new Object[missing.length];
    }

    /** A reader of one stored row at a time. It decodes columns on request, and parses the row only as far as they need. Not thread-safe. */
    public final class Decoder {
        private static final int UNSEEN = -1;
        private static final int DECODED = -2;

        /** By position, the start of the column's value, or one of the constants; and its end. */
        private final int[] starts = new int[ids.length];
        private final int[] ends = new int[ids.length];
        private byte[] bytes = Bytes.EMPTY;
        private int parsed;
        private int end;

        public void start(byte[] array, int from, int to) {
            if (from == to || array[from] != VERSION) {
                throw SqlState.CORRUPTION.failure("a row of table " + tableName + " has the unknown format "
                        + new ByteReader(array, from, to - from).u8()
                        + "; check that this release is not older than the one that wrote it");
            }
            bytes = array;
            parsed = from + 1;
            end = to;
            for (int position : wantedPositions) {
                starts[position] = UNSEEN;
            }
        }

        /** Stores one of the wanted columns in {@code row}, unless it has done so since {@link #start}. */
        public void decode(int position, Object[] row) {
            if (starts[position] == UNSEEN) {
                parseThrough(position);
            }
            int start = starts[position];
            if (start >= 0) {
                row[position] = fromStored(position, ValueCodec.read(bytes, start, ends[position]));
            } else if (start == UNSEEN) {
                row[position] = missing[position];
            }
            starts[position] = DECODED;
        }

        /** Appends the encoded value of a wanted column that has not been decoded. Returns false if the row lacks the column. */
        public boolean copy(int position, ByteWriter out) {
            if (starts[position] == UNSEEN) {
                parseThrough(position);
            }
            if (starts[position] != UNSEEN) {
                out.raw(bytes, starts[position], ends[position] - starts[position]);
            }
            return starts[position] != UNSEEN;
        }

        /** Stores the remaining wanted columns in {@code row}. */
        public void complete(Object[] row) {
            for (int position : wantedPositions) {
                decode(position, row);
            }
        }

        private void parseThrough(int wanted) {
            int at = parsed;
            for (int position = -1; position != wanted && at < end;) {
                int id = bytes[at++];
                if (id < 0) {
                    ByteReader in = new ByteReader(bytes, at - 1, end - at + 1);
                    id = in.varint(Integer.MAX_VALUE);
                    at = in.position();
                }
                int start = at;
                at = ValueCodec.after(bytes, start, end);
                position = id < positions.length ? positions[id] : -1;
                if (position >= 0) {
                    starts[position] = start;
                    ends[position] = at;
                }
            }
            parsed = at;
        }
    }
}
