package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import io.nokv.sql.typing.TypedCall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SqlValidatorUtil;

/** The RETURNING of a change as a query of one row by its key. */
public final class ReturningClause {
    /** The index of {@code merge_action()} among the added parameters. Up to three columns of a key precede it, and the joined columns follow it. */
    public static final int VERB = 3;
    private static final int MAX_JOINED_COLUMNS = 32;
    /** The number of parameters that follow those of the statement. */
    public static final int PARAMETERS = VERB + 1 + MAX_JOINED_COLUMNS;

    private ReturningClause() {}

    /**
     * Returns the query of one changed row.
     *
     * @param parameters how many the whole statement has; {@link #PARAMETERS} more follow them
     * @param joined the types of the {@link #joinedColumns}
     */
    public static ChangeRewriter.Rewritten query(ParsedStatement.Planned parsed, int parameters,
            List<Column.Type> joined, RelationResolver relations) {
        SqlSelect query = parsed.returning();
        requirePlain(query);

        if (parsed.clauses().from() != null && query.getSelectList().stream()
                .anyMatch(item -> item instanceof SqlIdentifier star && star.isStar() && star.names.size() == 1)) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "* in RETURNING is supported only for the changed table; qualify it, as in files.*, and list the columns of the joined tables",
                    query);
        }
        ChangeTarget target = new ChangeTarget(ChangeRewriter.body(parsed.tree()), relations);
        target.unqualify(query.getSelectList());
        query.setSelectList(withParameters(parsed, target, parameters + VERB, joined));
        NamespaceTable table = target.table();
        if (table == null) {
            query.setFrom(target.in(TableDefinition.Form.CURRENT.schema(Objects.requireNonNull(target.definition()))));
            return new ChangeRewriter.Rewritten(new TreeRewriter(List.of(), relations).rewrite(query), null, null);
        }
        if (table.changesAtOnce()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("RETURNING is not supported for table " + table.tableName(), query);
        }
        SqlParserPos pos = target.position();
        query.setFrom(target.in(Catalog.ALL_MOUNTS));
        List<SqlNode> key = new ArrayList<>();
        for (TableColumn column : table.columns().subList(0, table.keyColumns())) {
            key.add(SqlStdOperatorTable.EQUALS.createCall(pos, target.column(column.name()),
                    new SqlDynamicParam(parameters + key.size(), pos)));
        }
        query.setWhere(key.stream().reduce((a, b) -> SqlStdOperatorTable.AND.createCall(pos, a, b)).orElseThrow());
        return new ChangeRewriter.Rewritten(new TreeRewriter(List.of(), relations).rewrite(query), null, null);
    }

    /** Returns the columns of other tables that RETURNING uses. The query of the change selects them after its given columns. */
    static List<SqlIdentifier> joinedColumns(ParsedStatement.Planned parsed, ChangeTarget target) {
        Map<String, SqlIdentifier> columns = new LinkedHashMap<>();
        if (parsed.returning() != null && parsed.clauses().from() != null) {
            requirePlain(parsed.returning());
            parsed.returning().getSelectList().forEach(item -> SqlUtil.stripAs(item).accept(new SqlShuttle() {
                @Override
                public SqlNode visit(SqlIdentifier name) {
                    if (isJoined(name, target)) {
                        columns.putIfAbsent(name.toString(), name);
                    }
                    return name;
                }
            }));
        }
        if (columns.size() > MAX_JOINED_COLUMNS) {
            throw SqlState.STATEMENT_TOO_COMPLEX
                    .failure("RETURNING can use at most " + MAX_JOINED_COLUMNS + " columns of the joined tables");
        }
        return List.copyOf(columns.values());
    }

    private static boolean isJoined(SqlIdentifier name, ChangeTarget target) {
        String first = name.names.get(Math.max(0, name.names.size() - 2));
        return !name.isStar() && !first.equalsIgnoreCase(target.alias().getSimple()) && (!name.isSimple()
                || (target.columns().stream().noneMatch(column -> column.name().equalsIgnoreCase(first))
                        && !BareNames.isKeyword(name)));
    }

    /** Replaces {@code merge_action()} and the joined columns with parameters from the index {@code first} on. */
    private static SqlNodeList withParameters(ParsedStatement.Planned parsed, ChangeTarget target, int first,
            List<Column.Type> types) {
        List<String> joined = joinedColumns(parsed, target).stream().map(SqlNode::toString).toList();
        SqlShuttle replacement = new SqlShuttle() {
            @Override
            public SqlNode visit(SqlIdentifier name) {
                int index = joined.indexOf(name.toString());
                return index < 0 || BareNames.isKeyword(name)
                        ? name
                        : TypedCall.cast(new SqlDynamicParam(first + 1 + index, name.getParserPosition()),
                                types.get(index));
            }

            @Override
            public SqlNode visit(SqlCall call) {
                return isMergeAction(call) && !parsed.clauses().whens().isEmpty()
                        ? TreeRewriter.cast(new SqlDynamicParam(first, call.getParserPosition()), SqlTypeName.VARCHAR,
                                0)
                        : super.visit(call);
            }
        };
        SqlNodeList items = parsed.returning().getSelectList();
        return new SqlNodeList(items.stream().map(item -> {
            SqlNode value = SqlUtil.stripAs(item);
            SqlNode replaced = value.accept(replacement);
            String label = item.getKind() == SqlKind.AS || item instanceof SqlIdentifier
                    ? SqlValidatorUtil.alias(item)
                    : isMergeAction(item) ? Trees.name(item) : null;
            return replaced == value
                    ? item
                    : label == null
                            ? replaced
                            : SqlStdOperatorTable.AS.createCall(item.getParserPosition(), replaced,
                                    new SqlIdentifier(label, item.getParserPosition()));
        }).toList(), items.getParserPosition());
    }

    private static boolean isMergeAction(SqlNode node) {
        return Trees.name(node).equals("merge_action") && ((SqlCall) node).operandCount() == 0;
    }

    private static void requirePlain(SqlSelect clause) {
        clause.getSelectList().accept(new SqlBasicVisitor<Void>() {
            @Override
            public Void visit(SqlCall call) {
                if (OperatorTable.isAggregate(call.getOperator())) {
                    throw SqlState.GROUPING_ERROR
                            .failure("aggregate functions are not allowed in RETURNING", call);
                }
                if (call.isA(SqlKind.QUERY) || call.getKind() == SqlKind.OVER) {
                    throw SqlState.NOT_SUPPORTED.failure(
                            "subqueries and window functions are not supported in RETURNING", call);
                }
                return super.visit(call);
            }
        });
    }
}
