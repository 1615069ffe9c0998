package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.type.IntervalModifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlQualified;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql.validate.SqlValidatorTable;
import org.jspecify.annotations.Nullable;

/**
 * The lengths and precisions that the columns of a query inherit from tables and casts. The planner's types do not serve, because they also give a length to
 * literals and computed values.
 */
public final class DeclaredTypes {
    private record Field(SqlNode query, int index) {}

    private final SqlValidator validator;
    private final Map<Field, String> known = new HashMap<>();

    private DeclaredTypes(SqlValidator validator) {
        this.validator = validator;
    }

    /** Returns a type such as {@code varchar(20)} for each column of a validated query. It is empty for a column without a modifier. */
    public static List<String> of(SqlValidator validator, SqlNode query) {
        DeclaredTypes types = new DeclaredTypes(validator);
        return IntStream.range(0, validator.getValidatedNodeType(query).getFieldCount())
                .mapToObj(i -> types.ofField(query, i)).toList();
    }

    private String ofField(@Nullable SqlNode query, int index) {
        if (query == null || index < 0) {
            return "";
        }
        // A recursive query finds the empty entry.
        String type = known.putIfAbsent(new Field(query, index), "");
        if (type == null) {
            type = derive(query, index);
            known.put(new Field(query, index), type);
        }
        return type;
    }

    private String derive(SqlNode query, int index) {
        return switch (query) {
            case SqlSelect select -> {
                SelectScope scope = validator.getRawSelectScope(select);
                List<SqlNode> items = scope == null ? null : scope.getExpandedSelectList();
                yield items == null || index >= items.size() ? "" : ofValue(items.get(index), scope);
            }
            case SqlWith with -> ofField(with.body, index);
            case SqlWithItem item -> ofField(item.query, index);
            case SqlCall set when set.isA(SqlKind.SET_QUERY) || set.getKind() == SqlKind.VALUES ->
                common(set.getOperandList().stream().map(operand -> ofField(operand, index)));
            case SqlCall call -> switch (call.getKind()) {
                case AS, LATERAL, SNAPSHOT -> ofField(call.operand(0), index);
                case ROW -> ofValue(call.operand(index), null);
                default -> "";
            };
            default -> ofSource(validator.getNamespace(query), index);
        };
    }

    private String ofSource(@Nullable SqlValidatorNamespace source, int index) {
        if (source == null || index < 0) {
            return "";
        }
        SqlValidatorTable table = source.resolve().getTable();
        TableDefinition.Relation own = table == null ? null : table.unwrap(TableDefinition.Relation.class);
        if (own == null) {
            return ofField(source.resolve().getNode(), index);
        }
        return index < own.table().columns().size() ? ofColumn(own.table().columns().get(index)) : "";
    }

    private String ofValue(SqlNode item, @Nullable SqlValidatorScope scope) {
        SqlNode value = SqlUtil.stripAs(item);
        if (value instanceof SqlIdentifier name && scope != null && name.names.size() > 1) {
            SqlQualified column = scope.fullyQualify(name);
            return column.namespace == null || column.suffix().size() != 1
                    ? ""
                    : ofSource(column.namespace,
                            column.namespace.getRowType().getFieldNames().indexOf(column.suffix().getFirst()));
        }
        if (!(value instanceof SqlCall call)) {
            return "";
        }
        if (call.getOperator() instanceof TypedCall typed && typed.rule() instanceof CastTarget cast) {
            return name(cast.id(), cast.padded(), cast.precision(), cast.scale(), cast.interval());
        }
        if (call.getKind() == SqlKind.SCALAR_QUERY) {
            return ofField(call.operand(0), 0);
        }
        int count = call.operandCount();
        IntStream results = switch (call.getOperator().getName()) {
            case "COALESCE", "GREATEST", "LEAST" -> IntStream.range(0, count);
            case "CASE" -> IntStream.range(0, count).filter(i -> i % 2 == 1 || i == count - 1);
            case "NULLIF" -> IntStream.of(0);
            default -> IntStream.empty();
        };
        return common(results.mapToObj(i -> ofValue(call.operand(i), scope)));
    }

    private static String common(Stream<String> types) {
        return types.reduce((a, b) -> a.equals(b) ? a : "").orElse("");
    }

    private static String ofColumn(TableColumn column) {
        if (column.modifier() < 0) {
            return "";
        }
        TableColumn scalar = column.hasPackedModifier() ? column.unpacked() : column;
        return name(column.id(), column.isChar(), column.hasExactTimes() ? column.modifier() : scalar.precision(),
                scalar.scale(), IntervalModifier.unpack(column.modifier()));
    }

    private static String name(Column.Type id, boolean isChar, int precision, int scale, IntervalModifier interval) {
        Column.Type scalar = Objects.requireNonNullElse(id.element(), id);
        String name = switch (scalar) {
            case INTERVAL ->
                interval.isStandard() && (interval.hasFields() || interval.digits() >= 0) ? interval.typeName() : "";
            case VARCHAR -> precision <= 0 ? "" : (isChar ? "bpchar(" : "varchar(") + precision + ")";
            case DECIMAL -> precision <= 0 ? "" : "numeric(" + precision + ", " + scale + ")";
            case TIME, TIMESTAMP, LOCAL_TIMESTAMP ->
                precision < 0 ? "" : PostgresType.nameOf(scalar) + "(" + precision + ")";
            default -> "";
        };
        return name.isEmpty() || scalar == id ? name : name + "[]";
    }
}
