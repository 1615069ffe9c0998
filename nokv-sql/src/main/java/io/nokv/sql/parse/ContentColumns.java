package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.typing.TypedCall;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlNameMatcher;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql.validate.SqlValidatorTable;
import org.jspecify.annotations.Nullable;

/**
 * The resolution of the names that no ordinary column has. A {@linkplain ContentColumn content column} becomes a call of {@link FunctionOperator#CONTENT_OF}
 * on the mount and the inode of a row of {@code files}, to which the mount analysis adds the version of that row. Any other system column becomes its
 * {@linkplain SystemFields field}. The tree is changed in place, because scopes refer to it.
 */
final class ContentColumns {
    /** The index of the condition among the operands of a join. */
    private static final int JOIN_CONDITION = 5;

    private final SqlValidatorImpl validator;
    private final SqlValidatorScope scope;
    private final SqlNameMatcher matcher;
    /** The names of output columns, which take precedence in the clauses that see them. */
    private final Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    private ContentColumns(SqlValidatorImpl validator, SqlValidatorScope scope) {
        this.validator = validator;
        this.scope = scope;
        this.matcher = validator.getCatalogReader().nameMatcher();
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
        return name.isSimple() && ContentColumn.named(name.getSimple()) != null
                ? new OfJoinedTable(name.names, name.getParserPosition())
                : SqlNode.clone(name);
    }

    /** Changes the clauses of a query whose FROM has been validated. */
    static void resolve(SqlSelect select, SqlValidatorImpl validator) {
        ContentColumns columns = new ContentColumns(validator, validator.getWhereScope(select));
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
    static void resolve(SqlJoin join, SqlValidatorImpl validator) {
        SqlNode condition = join.getCondition();
        if (condition instanceof SqlCall || condition instanceof SqlIdentifier) {
            new ContentColumns(validator, validator.getJoinScope(join)).replaceCondition(condition,
                    value -> join.setOperand(JOIN_CONDITION, value));
        }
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
        SqlNode field = name.isSimple() && aliases.contains(name.getSimple()) ? null : SystemFields.find(name, scope);
        if (field != null) {
            return field;
        }
        ContentColumn column = name.names.size() > 2 ? null : ContentColumn.named(name.names.getLast());
        String table = column == null || name instanceof OfJoinedTable ? null : tableOf(name);
        if (column == null || table == null) {
            return null;
        }
        SqlParserPos at = name.getParserPosition().withQuoting(false);
        SqlNode text = FunctionOperator.CONTENT_OF.createCall(at, new SqlIdentifier(List.of(table, "mount"), at),
                new SqlIdentifier(List.of(table, "inode"), at), SqlLiteral.createCharString(column.columnName(), at));
        return column == ContentColumn.CONTENT ? TypedCall.cast(text, Column.Type.JSONB) : text;
    }

    /** Returns the table whose content column a name denotes, or null if it denotes anything else. */
    private @Nullable String tableOf(SqlIdentifier name) {
        String column = name.names.getLast();
        if (!name.isSimple()) {
            return offers(name.names.getFirst(), column) ? name.names.getFirst() : null;
        }
        if (aliases.contains(column) || !scope.findQualifyingTableNames(column, name, matcher).isEmpty()) {
            return null;
        }
        List<String> tables = scope.findQualifyingTableNames("inode", name, matcher).keySet().stream()
                .filter(table -> offers(table, column)).toList();
        if (tables.size() > 1) {
            throw SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + column + "\" is ambiguous", name);
        }
        return tables.isEmpty() ? null : tables.getFirst();
    }

    /** Returns whether a table lacks a column, and is {@code files} or a query that has its columns {@code mount} and {@code inode}. */
    private boolean offers(String table, String column) {
        SqlValidatorScope.ResolvedImpl resolved = new SqlValidatorScope.ResolvedImpl();
        scope.resolve(List.of(table), matcher, false, resolved);
        if (resolved.count() != 1 || matcher.field(resolved.only().namespace.getRowType(), column) != null) {
            return false;
        }
        SqlValidatorNamespace namespace = resolved.only().namespace;
        SqlValidatorTable stored = namespace.getTable();
        if (stored != null) {
            return isFiles(stored.getQualifiedName());
        }
        SqlNode source = namespace.resolve().getNode();
        return (source instanceof SqlWithItem item ? item.query : source) instanceof SqlSelect query
                && isOfFiles(query, namespace, "mount") && isOfFiles(query, namespace, "inode");
    }

    private boolean isOfFiles(SqlSelect query, SqlValidatorNamespace namespace, String column) {
        RelDataTypeField field = matcher.field(namespace.getRowType(), column);
        List<String> origin = field == null ? null : validator.getFieldOrigins(query).get(field.getIndex());
        return origin != null && origin.getLast().equalsIgnoreCase(column)
                && isFiles(origin.subList(0, origin.size() - 1));
    }

    private static boolean isFiles(List<String> table) {
        return table.equals(List.of(Catalog.SCHEMA, "files")) || table.equals(List.of(Catalog.ALL_MOUNTS, "files"));
    }
}
