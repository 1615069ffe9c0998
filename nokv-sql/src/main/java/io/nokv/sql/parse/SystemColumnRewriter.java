package io.nokv.sql.parse;

import io.nokv.sql.catalog.SourceColumn;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/** The replacement of the system columns in the clauses of a query, as {@link ColumnResolver} finds them. It works in place, because scopes refer to the tree. */
final class SystemColumnRewriter {
    /** The index of the condition among the operands of a join. */
    private static final int JOIN_CONDITION = 5;

    private final ColumnResolver resolver;
    private final SqlValidatorScope scope;
    /** The names of output columns, which take precedence in the clauses that see them. */
    private final Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    private SystemColumnRewriter(ColumnResolver resolver, SqlValidatorScope scope) {
        this.resolver = resolver;
        this.scope = scope;
    }

    /** A name that never stands for a content column of the changed table. */
    private static final class OfJoinedTable extends SqlIdentifier {
        OfJoinedTable(List<String> names, SqlParserPos position) {
            super(names, position);
        }

        @Override
        public SqlNode clone(SqlParserPos position) {
            return new OfJoinedTable(names, position);
        }
    }

    /** Returns a copy of a column that RETURNING takes from a joined table. It is read before the change, unlike the columns of the changed table. */
    static SqlNode ofJoinedTable(SqlIdentifier name) {
        return name.isSimple() && SourceColumn.isLookedUp(name.getSimple())
                ? new OfJoinedTable(name.names, name.getParserPosition())
                : SqlNode.clone(name);
    }

    /** Changes the clauses of a query whose FROM has been validated. */
    static void resolve(SqlSelect select, SqlValidatorImpl validator, ColumnResolver resolver) {
        SystemColumnRewriter columns = new SystemColumnRewriter(resolver, validator.getWhereScope(select));
        columns.replaceCondition(select.getWhere(), select::setWhere);
        columns.replace(select.getWindowList());
        SqlNodeList items = select.getSelectList();
        Set<String> aliases = new TreeSet<>();
        for (int i = 0; i < items.size(); i++) {
            SqlNode item = items.get(i);
            SqlNode value = columns.replace(item);
            if (item instanceof SqlIdentifier name && value != null) {
                items.set(i, SqlStdOperatorTable.AS.createCall(name.getParserPosition(), value,
                        new SqlIdentifier(name.names.getLast(), name.getParserPosition())));
                // ORDER BY may repeat the name without its table.
                if (!name.isSimple()) {
                    aliases.add(name.names.getLast());
                }
            } else if (item instanceof SqlCall as && as.getKind() == SqlKind.AS) {
                aliases.add(as.operand(1).toString());
            }
        }
        columns.aliases.addAll(aliases);
        columns.replace(select.getGroup());
        columns.replaceCondition(select.getHaving(), select::setHaving);
        columns.replace(select.getQualify());
        columns.replace(select.getOrderList());
    }

    /** Changes the condition of a join. */
    static void resolve(SqlJoin join, SqlValidatorImpl validator, ColumnResolver resolver) {
        SqlNode condition = join.getCondition();
        if (condition instanceof SqlCall || condition instanceof SqlIdentifier) {
            new SystemColumnRewriter(resolver, validator.getJoinScope(join)).replaceCondition(condition,
                    value -> join.setOperand(JOIN_CONDITION, value));
        }
    }

    /** Changes the rows of VALUES. */
    static void resolveValues(SqlCall values, SqlValidatorScope scope, ColumnResolver resolver) {
        values.getOperandList().forEach(new SystemColumnRewriter(resolver, scope)::replace);
    }

    /** Changes a condition, which can be a boolean system column by itself. */
    private void replaceCondition(@Nullable SqlNode condition, Consumer<SqlNode> setter) {
        SqlNode value = replace(condition);
        if (value != null) {
            setter.accept(value);
        }
    }

    /** Replaces the content columns below a node. Returns the replacement of the node itself, or null if it stays. */
    private @Nullable SqlNode replace(@Nullable SqlNode node) {
        switch (node) {
            case SqlIdentifier name -> {
                return read(name);
            }
            case SqlNodeList list -> {
                for (int i = 0; i < list.size(); i++) {
                    SqlNode value = replace(list.get(i));
                    if (value != null) {
                        list.set(i, value);
                    }
                }
            }
            case SqlCall call when !call.isA(SqlKind.QUERY) -> {
                List<SqlNode> operands = call.getOperandList();
                for (int i = 0; i < operands.size(); i++) {
                    SqlNode value = isName(call, i) ? null : replace(operands.get(i));
                    if (value != null) {
                        call.setOperand(i, value);
                    }
                }
            }
            case null, default -> {
            }
        }
        return null;
    }

    /** Returns whether an operand names an alias, a field, a parameter or a window. */
    private static boolean isName(SqlCall call, int operand) {
        return call.getOperandList().get(operand) instanceof SqlIdentifier && (call.getKind() == SqlKind.WINDOW
                || (operand > 0
                        && call.isA(Set.of(SqlKind.AS, SqlKind.DOT, SqlKind.ARGUMENT_ASSIGNMENT, SqlKind.OVER))));
    }

    private @Nullable SqlNode read(SqlIdentifier name) {
        return name instanceof OfJoinedTable || (name.isSimple() && aliases.contains(name.getSimple()))
                ? null
                : resolver.systemColumn(name, scope);
    }
}
