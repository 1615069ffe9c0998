package io.nokv.sql.expr;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayType;
import io.nokv.sql.array.VectorType;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.json.JsonType;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.IntervalType;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.type.ObjectNameType;
import io.nokv.sql.type.RecordType;
import io.nokv.sql.type.UuidType;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.calcite.rel.type.RelDataType;
import org.jspecify.annotations.Nullable;

/** The registry of all data types. */
public final class DataTypes {
    private static final Map<Column.Type, DataType> BY_ID = new EnumMap<>(Column.Type.class);
    private static final Map<Integer, DataType> BY_OID = new HashMap<>();

    static {
        add(new ScalarType(Column.Type.BOOLEAN, 16, 1));
        add(new ScalarType(Column.Type.SMALLINT, 21, 2, Column.Type.INTEGER));
        add(new ScalarType(Column.Type.INTEGER, 23, 4));
        add(new ScalarType(Column.Type.BIGINT, 20, 8));
        add(new ScalarType(Column.Type.OID, 26, 4, Column.Type.BIGINT));
        add(new ScalarType(Column.Type.REAL, 700, 4, Column.Type.DOUBLE));
        add(new ScalarType(Column.Type.DOUBLE, 701, 8));
        add(new ScalarType(Column.Type.DECIMAL, 1700, -1));
        add(new ScalarType(Column.Type.VARCHAR, 1043, -1));
        add(new ScalarType(Column.Type.TEXT, 25, -1, Column.Type.VARCHAR));
        add(new ScalarType(Column.Type.NAME, 19, 64, Column.Type.VARCHAR));
        add(new ScalarType(Column.Type.CHAR, 18, 1, Column.Type.VARCHAR));
        add(new ScalarType(Column.Type.VARBINARY, 17, -1));
        add(new ScalarType(Column.Type.TIMESTAMP, 1184, 8));
        add(new ScalarType(Column.Type.LOCAL_TIMESTAMP, 1114, 8, Column.Type.TIMESTAMP));
        add(new ScalarType(Column.Type.DATE, 1082, 4));
        add(new ScalarType(Column.Type.TIME, 1083, 8));
        add(new ScalarType(Column.Type.NULL, 25, -1));
        add(IntervalType.INSTANCE);
        add(UuidType.INSTANCE);
        add(RecordType.INSTANCE);
        add(JsonType.JSON);
        add(JsonType.JSONB);
        add(new VectorType(Column.Type.INT2VECTOR, 22, new ArrayType(of(Column.Type.SMALLINT))));
        add(new VectorType(Column.Type.OIDVECTOR, 30, new ArrayType(of(Column.Type.OID))));
        add(EnumType.ANY);
        for (Column.Type id : Column.Type.values()) {
            if (id.isObjectName()) {
                add(new ObjectNameType(id, PostgresType.of(id).oid()));
            } else if (id.element() != null && !BY_ID.containsKey(id)) {
                add(new ArrayType(of(id.element())));
            }
        }
        // bpchar[], bpchar and unknown
        BY_OID.put(1014, of(Column.Type.VARCHAR_ARRAY));
        BY_OID.put(1042, of(Column.Type.VARCHAR));
        BY_OID.put(705, of(Column.Type.VARCHAR));
    }

    private DataTypes() {}

    private static void add(DataType type) {
        BY_ID.put(type.id(), type);
        BY_OID.putIfAbsent(type.oid(), type);
    }

    /** Returns a type's definition, or fails with 0A000 if it has none. */
    public static DataType of(Column.Type id) {
        DataType type = BY_ID.get(id);
        if (type == null) {
            throw SqlState.NOT_SUPPORTED.failure("type " + id + " is not supported");
        }
        return type;
    }

    /** Returns the type of a planner type's values, or fails with 0A000 if they cannot leave the planner. */
    public static DataType of(RelDataType type) {
        EnumType labels = EnumType.of(type);
        if (labels != null) {
            return type.getComponentType() == null ? labels : new ArrayType(labels);
        }
        Column.Type id = NamedType.idOf(type);
        if (id == null) {
            throw SqlState.NOT_SUPPORTED.failure((type.isStruct()
                    ? "row values"
                    : "values of type " + type.getSqlTypeName().name().toLowerCase(Locale.ROOT))
                    + " are not supported here");
        }
        return of(id);
    }

    public static @Nullable DataType ofOid(int oid) {
        return BY_OID.get(oid);
    }

    /** Decodes one value's binary form, or fails with 22P03 if its length is wrong. */
    public static Object decode(DataType type, byte[] binary) {
        ByteBuf in = Unpooled.wrappedBuffer(binary);
        try {
            Object value = type.read(in);
            if (!in.isReadable()) {
                return value;
            }
        } catch (IndexOutOfBoundsException e) {
            throw malformed(type, e);
        }
        throw malformed(type, null);
    }

    private static SqlFailure malformed(DataType type, @Nullable Exception cause) {
        return new SqlFailure("22P03", "INVALID_PARAMETER", "incorrect binary data format for type " + type.id(),
                cause);
    }
}
