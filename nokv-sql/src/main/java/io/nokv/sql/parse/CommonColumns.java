package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.apache.calcite.util.Static;
import org.jspecify.annotations.Nullable;

/**
 * The columns that USING or NATURAL merges. They may be named without a table, but Calcite resolves such a name only in the select list,
 * and there to a COALESCE that no condition on a key can use. This class replaces the name with the column of the table that always has the
 * value, or after a FULL JOIN with a COALESCE.
 */
final class CommonColumns {
    /**
     * The source of a column.
     *
     * @param tables the value is the first one in these tables that is not NULL
     * @param merged whether a join has merged the column
     */
    private record Source(List<String> tables, boolean merged) {}

    private final SqlValidatorImpl validator;
    private final SqlJoin from;

    /** Whether names are those of an ON that {@link CommaJoins} has moved, which mean the tables after the comma first. */
    private final boolean afterComma;

    /** The names of output columns that the clause can refer to. */
    private final List<String> outputs;

    private CommonColumns(SqlValidatorImpl validator, SqlJoin from, boolean afterComma, List<String> outputs) {
        this.afterComma = afterComma;
        this.outputs = outputs;
        this.validator = validator;
        this.from = from;
    }

    /** Resolves the names in the clauses after FROM. Requires that FROM is validated and nothing else. */
    static void qualify(SqlSelect select, SqlValidatorImpl validator) {
        if (!(select.getFrom() instanceof SqlJoin join) || !hasMerged(join)) {
            return;
        }
        List<String> labels = select.getSelectList().stream().map(CommonColumns::label).toList();
        CommonColumns inputs = new CommonColumns(validator, join, false, List.of());
        CommonColumns columns = new CommonColumns(validator, join, false, labels);
        select.getSelectList().replaceAll(item -> {
            SqlNode resolved = inputs.resolve(item);
            return item instanceof SqlIdentifier name && !(resolved instanceof SqlIdentifier)
                    ? SqlStdOperatorTable.AS.createCall(name.getParserPosition(), resolved, name)
                    : resolved;
        });
        if (select.getWhere() != null) {
            select.setWhere(columns.resolve(select.getWhere()));
        }
        if (select.getHaving() != null) {
            select.setHaving(columns.resolve(select.getHaving()));
        }
        if (select.getQualify() != null) {
            select.setQualify(columns.resolve(select.getQualify()));
        }
        if (select.getGroup() != null) {
            columns.resolve(select.getGroup());
        }
        columns.resolve(select.getWindowList());
        if (select.getOrderList() != null) {
            // A bare name means an output column first.
            select.getOrderList().replaceAll(key -> SqlUtil.stripOrderModifiers(key) instanceof SqlIdentifier name
                    && (labels.contains("*") || labels.stream().anyMatch(name.toString()::equalsIgnoreCase))
                            ? key
                            : columns.resolve(key));
        }
    }

    /** Resolves the names in ON that a nested join has merged, or that a table before a comma makes ambiguous. */
    static void qualifyCondition(SqlJoin join, SqlValidatorImpl validator) {
        boolean afterComma = false;
        for (SqlNode left = join.getLeft(); left instanceof SqlJoin nested; left = nested.getLeft()) {
            afterComma |= nested.getJoinType() == JoinType.COMMA;
        }
        if (join.getConditionType() == JoinConditionType.ON && (afterComma || hasMerged(join))) {
            setCondition(join,
                    new CommonColumns(validator, join, afterComma, List.of())
                            .resolve(Objects.requireNonNull(join.getCondition())));
        }
    }

    /**
     * Replaces USING and NATURAL with ON where Calcite would compare a system column or the wrong column. It takes the first table of each side, whose column a
     * RIGHT or FULL JOIN may have set to NULL. Requires that the query is validated, because a star needs the original join.
     */
    static void rejoin(@Nullable SqlNode from, SqlValidatorImpl validator) {
        if (!(from instanceof SqlJoin join) || !hasMerged(join)) {
            return;
        }
        CommonColumns columns = new CommonColumns(validator, join, false, List.of());
        SqlParserPos position = join.getParserPosition();
        List<SqlNode> equalities = new ArrayList<>();
        boolean needed = false;
        for (String name : Objects.requireNonNullElse(validator.usingNames(join), List.<String>of())) {
            if (TableColumn.isSystemField(name)) {
                needed = true;
                continue;
            }
            Source left = columns.source(join.getLeft(), name);
            Source right = columns.source(join.getRight(), name);
            if (left == null || right == null) {
                throw SqlState.AMBIGUOUS_COLUMN
                        .failure("common column " + name + " appears more than once on one side of the join", join);
            }
            needed |= !left.tables.equals(columns.firstTable(join.getLeft(), name))
                    || !right.tables.equals(columns.firstTable(join.getRight(), name));
            equalities.add(SqlStdOperatorTable.EQUALS.createCall(position, value(left, name, position),
                    value(right, name, position)));
        }
        rejoin(join.getLeft(), validator);
        rejoin(join.getRight(), validator);
        if (needed) {
            SqlNode condition = equalities.stream()
                    .reduce((a, b) -> SqlStdOperatorTable.AND.createCall(position, a, b)).orElseThrow();
            validator.deriveType(validator.getJoinScope(join), condition);
            join.setOperand(1, SqlLiteral.createBoolean(false, position));
            join.setOperand(4, JoinConditionType.ON.symbol(position));
            setCondition(join, condition);
        }
    }

    private static void setCondition(SqlJoin join, SqlNode condition) {
        join.setOperand(5, condition);
    }

    private static String label(SqlNode item) {
        return switch (item) {
            case SqlIdentifier name -> name.isStar() ? "*" : name.names.getLast();
            case SqlCall call when call.getKind() == SqlKind.AS -> call.operand(1).toString();
            default -> "";
        };
    }

    private static boolean hasMerged(SqlNode from) {
        return from instanceof SqlJoin join && (join.isNatural() || join.getConditionType() == JoinConditionType.USING
                || hasMerged(join.getLeft()) || hasMerged(join.getRight()));
    }

    /** Returns an expression with its merged columns resolved. It modifies calls and lists in place, and skips subqueries. */
    private SqlNode resolve(SqlNode node) {
        switch (node) {
            case SqlIdentifier name when name.isSimple() && !name.isStar() -> {
                Source source = source(from, name.getSimple());
                if (source == null && !firstTable(from, name.getSimple()).isEmpty()
                        && outputs.stream().noneMatch(name.getSimple()::equalsIgnoreCase)) {
                    // Calcite would take the first two tables if any join merges the name.
                    throw validator.newValidationError(name, Static.RESOURCE.columnAmbiguous(name.getSimple()));
                }
                return source == null || !(source.merged || afterComma)
                        ? name
                        : value(source, name.getSimple(), name.getParserPosition());
            }
            case SqlNodeList list -> {
                for (int i = 0; i < list.size(); i++) {
                    list.set(i, resolve(list.get(i)));
                }
            }
            case SqlWindow window -> {
                resolve(window.getPartitionList());
                resolve(window.getOrderList());
            }
            case SqlCall call when !call.isA(SqlKind.QUERY) -> {
                // The second operand of these names an alias, a window or a field.
                boolean named = call.isA(Set.of(SqlKind.AS, SqlKind.OVER, SqlKind.DOT, SqlKind.ARGUMENT_ASSIGNMENT));
                for (int i = 0; i < call.operandCount(); i++) {
                    SqlNode operand = call.getOperandList().get(i);
                    if (operand != null && !(named && i > 0 && operand instanceof SqlIdentifier)) {
                        call.setOperand(i, resolve(operand));
                    }
                }
            }
            default -> {
            }
        }
        return node;
    }

    private static SqlNode value(Source source, String column, SqlParserPos position) {
        List<SqlNode> columns = source.tables.stream()
                .<SqlNode>map(table -> new SqlIdentifier(List.of(table, column), position)).toList();
        return columns.size() == 1 ? columns.getFirst() : SqlStdOperatorTable.COALESCE.createCall(position, columns);
    }

    /** Returns the first table that has the column, as a list of one; the list is empty if none has it. */
    private List<String> firstTable(SqlNode item, String column) {
        if (item instanceof SqlJoin join) {
            List<String> left = isHidden(join) ? List.of() : firstTable(join.getLeft(), column);
            return left.isEmpty() ? firstTable(join.getRight(), column) : left;
        }
        SqlValidatorNamespace table = validator.getNamespace(item);
        String alias = SqlValidatorUtil.alias(item);
        return table != null && alias != null && table.getRowType().getField(column, false, false) != null
                ? List.of(alias)
                : List.of();
    }

    /** Returns whether the left side of a join is out of scope. */
    private boolean isHidden(SqlJoin join) {
        return afterComma && join.getJoinType() == JoinType.COMMA;
    }

    /** Returns null if no table has the column, or if several have it and no join merges them. */
    private @Nullable Source source(SqlNode item, String column) {
        if (!(item instanceof SqlJoin join)) {
            List<String> table = firstTable(item, column);
            return table.isEmpty() ? null : new Source(table, false);
        }
        if (isHidden(join)) {
            return source(join.getRight(), column);
        }
        Source left = source(join.getLeft(), column);
        Source right = source(join.getRight(), column);
        List<String> names = validator.usingNames(join);
        if (names == null || names.stream().noneMatch(column::equalsIgnoreCase)) {
            return firstTable(join.getLeft(), column).isEmpty()
                    ? right
                    : firstTable(join.getRight(), column).isEmpty() ? left : null;
        }
        if (left == null || right == null) {
            return null;
        }
        return new Source(switch (join.getJoinType()) {
            case FULL -> Stream.concat(left.tables.stream(), right.tables.stream()).toList();
            case RIGHT -> right.tables;
            default -> left.tables;
        }, true);
    }
}
