package io.nokv.sql.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.catalog.TableColumn;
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
    private final int wantedCount;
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
        enums = table.columns().stream().map(TableColumn::enumType).toArray(EnumType[]::new);
        ids = table.fields().stream().mapToInt(TableDefinition.Field::id).toArray();
        positions = new int[Arrays.stream(ids).max().orElse(0) + 1];
        Arrays.fill(positions, -1);
        missing = new Object[ids.length + extraFields];
        int count = 0;
        for (int i = 0; i < ids.length; i++) {
            if (wanted == null || wanted.get(i)) {
                count++;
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
        wantedCount = count;
    }

    /** Appends the encoding of a row that has all columns. */
    public void write(ByteWriter out, Object[] row) {
        out.u8(VERSION);
        for (int i = 0; i < ids.length; i++) {
            ValueCodec.write(out.varint(ids[i]), row[i] instanceof EnumValue value ? (Object) value.rank() : row[i]);
        }
    }

    public Object[] read(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        int version = in.u8();
        if (version != VERSION) {
            throw SqlState.CORRUPTION.failure("a row of table " + tableName + " has the unknown format " + version
                    + "; check that this release is not older than the one that wrote it");
        }
        Object[] row = missing.clone();
        for (int left = wantedCount; left > 0 && in.remaining() > 0;) {
            int id = in.varint(Integer.MAX_VALUE);
            if (id < positions.length && positions[id] >= 0) {
                Object value = ValueCodec.read(in);
                EnumType labels = enums[positions[id]];
                row[positions[id]] = labels == null || value == null ? value : labels.withRank((Long) value);
                left--;
            } else {
                ValueCodec.skip(in);
            }
        }
        return row;
    }
}
