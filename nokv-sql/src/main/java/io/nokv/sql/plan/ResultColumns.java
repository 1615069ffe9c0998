package io.nokv.sql.plan;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.pgcatalog.ColumnOrigins;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.EnumValue;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.type.ObjectNameType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;

/** Types of results and parameters as the API has them, and rows brought into exactly those classes. */
final class ResultColumns {
    private ResultColumns() {}

    static List<Column> of(RelDataType row, List<List<String>> origins, ColumnOrigins catalog) {
        List<Column> columns = new ArrayList<>();
        for (RelDataTypeField field : row.getFieldList()) {
            List<String> origin = origins.size() > field.getIndex() ? origins.get(field.getIndex()) : null;
            String table = origin == null || origin.size() < 2 ? "" : origin.get(origin.size() - 2);
            RelDataType type = field.getType();
            Column.Type shown = switch (NamedType.variantOf(type)) {
                case MILLIS, MONTHS -> Column.Type.BIGINT;
                case TEXT -> Column.Type.VARCHAR;
                default -> shown(type);
            };
            int precision = switch (shown) {
                case VARCHAR, VARBINARY, DECIMAL -> Math.max(0, type.getPrecision());
                case TIMESTAMP, LOCAL_TIMESTAMP -> 3;
                case TIME -> Math.max(0, type.getPrecision());
                default -> 0;
            };
            int scale = shown == Column.Type.DECIMAL && precision > 0 ? type.getScale() : 0;
            EnumType labels = EnumType.of(type);
            columns.add(new Column(field.getName(), table, shown, precision, scale, type.isNullable(), "",
                    labels == null ? "" : labels.name(), origin == null ? null : catalog.find(origin)));
        }
        return List.copyOf(columns);
    }

    /** Returns the positions of the CHAR(n) fields. */
    static List<Integer> padded(RelDataType row) {
        return row.getFieldList().stream()
                .filter(field -> NamedType.variantOf(field.getType()) == NamedType.Variant.PADDED)
                .map(RelDataTypeField::getIndex).toList();
    }

    /** Returns the type as which a result or a parameter is described. */
    static Column.Type shown(RelDataType type) {
        Column.Type id = DataTypes.of(type).id().external();
        return id == Column.Type.SMALLINT && !(type instanceof NamedType) ? Column.Type.INTEGER : id;
    }

    /** Values in the class that the column promises; already so in almost every row. */
    static Operator conform(Operator input, List<Column> columns, RelDataType rowType) {
        NamedType.Variant[] variants = rowType.getFieldList().stream()
                .map(field -> NamedType.variantOf(field.getType())).toArray(NamedType.Variant[]::new);
        Column.Type[] types = columns.stream().map(Column::type).toArray(Column.Type[]::new);
        return x -> {
            Cursor cursor = input.open(x);
            return new Cursor() {
                @Override
                public Object[] next() {
                    Object[] row = cursor.next();
                    if (row == null) {
                        return null;
                    }
                    Object[] out = null;
                    for (int i = 0; i < types.length; i++) {
                        Object value = types[i].isObjectName() || types[i].hasObjectNames()
                                ? named(row[i], types[i], x)
                                : conform(
                                        row[i] instanceof Interval interval ? shown(interval, variants[i]) : row[i],
                                        types[i]);
                        if (value != row[i]) {
                            if (out == null) {
                                out = row.clone();
                            }
                            out[i] = value;
                        }
                    }
                    return out == null ? row : out;
                }

                @Override
                public void close() {
                    cursor.close();
                }
            };
        };
    }

    private static Object named(Object value, Column.Type type, Frame frame) {
        if (value instanceof ArrayValue array) {
            return array.map(array.elementType(), each -> named(each, type.element(), frame));
        }
        return value instanceof Number oid
                ? new ObjectNameType.Named(DataTypes.of(type), oid.longValue(),
                        frame.objectNames().name(type, oid.longValue(), frame))
                : null;
    }

    private static Object shown(Interval interval, NamedType.Variant variant) {
        return switch (variant) {
            case MILLIS -> interval.millis();
            case MONTHS -> interval.months();
            default -> interval;
        };
    }

    private static Object conform(Object value, Column.Type type) {
        if (value == null || (value instanceof BigDecimal && type.hasTimes())) {
            return value;
        }
        return switch (type) {
            case SMALLINT, INTEGER, DATE, TIME ->
                value instanceof Integer ? value : (Object) ((Number) value).intValue();
            case BIGINT, OID, TIMESTAMP -> value instanceof Long ? value : (Object) ((Number) value).longValue();
            case REAL, DOUBLE -> value instanceof Double ? value : (Object) ((Number) value).doubleValue();
            case DECIMAL -> value instanceof BigDecimal
                    ? value
                    : value instanceof Double d
                            ? BigDecimal.valueOf(d)
                            : BigDecimal.valueOf(((Number) value).longValue());
            case TEXT -> value instanceof EnumValue each ? each.label() : value;
            case TEXT_ARRAY -> value instanceof ArrayValue array && array.elementType() instanceof EnumType
                    ? array.map(DataTypes.of(Column.Type.TEXT), Object::toString)
                    : value;
            case VARCHAR -> value instanceof String ? value : value.toString();
            default -> value;
        };
    }
}
