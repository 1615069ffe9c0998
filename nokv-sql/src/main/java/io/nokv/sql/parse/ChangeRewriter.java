package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDelete;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlInsert;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlMerge;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUpdate;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The translation of a change into a query that finds the rows, and a {@link Change} that says what to do with each. */
public final class ChangeRewriter {
    private ChangeRewriter() {}

    /**
     * A statement that is ready for validation.
     *
     * @param query null when {@code rows} say everything
     * @param change null for a query
     * @param rows of a long VALUES, which share the only row of the query; else null
     */
    public record Rewritten(SqlNode query, Change change, GivenRows rows) {}

    /**
     * Fails with 0A000 for a statement that is neither a query nor a change, and with 42501 for what cannot be changed.
     *
     * @param isOfBatch whether the statement has a {@link BatchKey}, and its parameters are {@linkplain BatchRewriter arrays}
     */
    public static Rewritten rewrite(ParsedStatement.Planned parsed, RelationResolver relations,
            List<Column.Type> declared, boolean isOfBatch) {
        SqlNode tree = parsed.tree();
        SqlNode body = body(tree);
        if (!body.isA(SqlKind.DML)) {
            if (!tree.isA(SqlKind.QUERY)) {
                throw SqlState.NOT_SUPPORTED.failure(tree.getKind().sql + " is not supported");
            }
            return new Rewritten(
                    new TreeRewriter(declared, relations).rewrite(CatalogQueries.rewrite(relations.resolve(tree))),
                    null,
                    null);
        }
        UnaryOperator<SqlNode> rewriter = query -> new TreeRewriter(declared, relations).rewrite(relations
                .resolve(isOfBatch
                        ? new BatchRewriter(parsed.parameters().length()).rewrite(query, body instanceof SqlInsert)
                        : withBody(tree, query)));
        ChangeTarget target = new ChangeTarget(body, relations);
        target.unqualify(body);
        target.allow(parsed.clauses().overriding());
        SqlNode from = parsed.clauses().from();
        List<SqlNode> returned = ReturningClause.joinedColumns(parsed, target).stream()
                .map(SystemColumnRewriter::ofJoinedTable).toList();
        if (body instanceof SqlInsert insert) {
            return new InsertRewriter(target, rewriter).rewrite(insert, parsed.clauses().onConflict());
        }
        if (body instanceof SqlMerge merge) {
            return new MergeRewriter(target, merge, parsed.clauses().whens()).rewrite(returned, rewriter);
        }
        if (body instanceof SqlUpdate update) {
            List<TableColumn> columns = target.updated(update.getTargetColumnList());
            SqlNode patch = XattrPatch.of(update, target, columns, from != null);
            List<SqlNode> assigned = patch == null ? update.getSourceExpressionList() : List.of(patch);
            List<SqlNode> values = IntStream.range(0, columns.size())
                    .mapToObj(i -> TreeRewriter.cast(target.value(assigned.get(i), columns.get(i)), columns.get(i)))
                    .toList();
            Change change = patch == null
                    ? target.change(Change.Verb.UPDATE, columns, from != null)
                    : target.patch(from != null);
            return new Rewritten(
                    rewriter.apply(found(target, change, Stream.concat(values.stream(), returned.stream()).toList(),
                            from, update.getCondition())),
                    change,
                    null);
        }
        if (target.table() != null) {
            ChangeRules.requireDeletable(target.table());
        }
        Change change = target.change(Change.Verb.DELETE, List.of(), from != null);
        return new Rewritten(rewriter.apply(found(target, change, returned, from, ((SqlDelete) body).getCondition())),
                change, null);
    }

    /** Returns whether a statement inserts a list of VALUES that are parameters, literals and defaults. Call it before {@link #rewrite}. */
    public static boolean insertsPlainValues(ParsedStatement.Planned parsed) {
        return parsed.tree() instanceof SqlInsert insert && parsed.clauses().onConflict() == null
                && insert.getSource() instanceof SqlCall values && values.getKind() == SqlKind.VALUES
                && values.getOperandList().stream().allMatch(row -> row.getKind() == SqlKind.ROW
                        ? ((SqlCall) row).getOperandList().stream().allMatch(ChangeRewriter::isPlainValue)
                        : isPlainValue(row));
    }

    private static boolean isPlainValue(SqlNode value) {
        return value instanceof SqlDynamicParam || value instanceof SqlLiteral || value.getKind() == SqlKind.DEFAULT;
    }

    /** Returns the statement without its WITH. */
    static SqlNode body(SqlNode statement) {
        return statement instanceof SqlWith with ? body(with.body) : statement;
    }

    private static SqlNode withBody(SqlNode statement, SqlNode body) {
        return statement instanceof SqlWith with
                ? new SqlWith(with.getParserPosition(), with.withList, withBody(with.body, body))
                : body;
    }

    /** The mount analysis relies on the target being the first table. */
    private static SqlNode found(ChangeTarget target, Change change, List<SqlNode> values, SqlNode others,
            SqlNode condition) {
        SqlParserPos pos = target.position();
        List<SqlNode> items = new ArrayList<>(change.known().stream().map(target::column).toList());
        items.addAll(values);
        return select(pos, items, others == null
                ? target.scan()
                : new SqlJoin(pos, target.scan(), SqlLiteral.createBoolean(false, pos), JoinType.COMMA.symbol(pos),
                        others,
                        JoinConditionType.NONE.symbol(pos), null),
                condition);
    }

    static SqlSelect select(SqlParserPos pos, List<SqlNode> items, @Nullable SqlNode from, @Nullable SqlNode where) {
        return new SqlSelect(pos, null, new SqlNodeList(items, pos), from, where, null, null, null, null, null, null,
                null,
                null);
    }
}
