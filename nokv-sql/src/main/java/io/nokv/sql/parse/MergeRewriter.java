package io.nokv.sql.parse;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.ChangeClauses.Match;
import io.nokv.sql.parse.ChangeClauses.When;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlMerge;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * The translation of a MERGE into a join of its source with its target. Each row of the query has the target row, the values for each action, and the
 * index of the action that applies. All DELETE clauses form one action, and so do all INSERT clauses, because directories are ordered within an action.
 */
final class MergeRewriter {
    /** The alias of a constant that tells whether a row of a full join has a source. */
    private static final String IN_SOURCE = "nokv_in_source";

    private final ChangeTarget target;
    private final SqlMerge merge;
    private final List<When> whens;
    private final SqlParserPos pos;
    private final Change deletion;
    private final List<SqlNode> items = new ArrayList<>();
    private final List<Change.Action> actions = new ArrayList<>();
    private final IdentityHashMap<When, Integer> actionOf = new IdentityHashMap<>();

    MergeRewriter(ChangeTarget target, SqlMerge merge, List<When> whens) {
        this.target = target;
        this.merge = merge;
        this.whens = whens;
        this.pos = target.position();
        this.deletion = target.change(Change.Verb.DELETE, List.of(), false);
    }

    /**
     * Returns the query and its change.
     *
     * @param returned the columns of the source that RETURNING uses
     * @param rewriter prepares the query for validation
     */
    ChangeRewriter.Rewritten rewrite(List<SqlNode> returned, UnaryOperator<SqlNode> rewriter) {
        NamespaceTable table = target.table();
        if (table != null && table.changesAtOnce()) {
            throw SqlState.NOT_SUPPORTED.failure("MERGE is not supported for table " + table.tableName()
                    + ", whose changes are not atomic", merge).withHint("use INSERT ... ON CONFLICT");
        }
        List<String> known = new ArrayList<>(deletion.known());
        if (table != null && withVerb(Change.Verb.UPDATE).stream().anyMatch(when -> ChangeTarget
                .names(target.updated(Objects.requireNonNull(when.columns()))).contains("xattrs"))) {
            known.add("xattrs");
        }
        known.forEach(column -> items.add(target.column(column)));
        // Actions are applied in this order, so that a name is released before it is taken again.
        if (!withVerb(Change.Verb.DELETE).isEmpty()) {
            if (table != null) {
                ChangeRules.requireDeletable(table);
            }
            add(deletion, withVerb(Change.Verb.DELETE), List.of(), (_, _) -> SqlLiteral.createNull(pos));
        }
        withVerb(Change.Verb.UPDATE).forEach(this::addUpdate);
        if (!withVerb(Change.Verb.INSERT).isEmpty()) {
            addInsert(withVerb(Change.Verb.INSERT));
        }
        items.addAll(returned);
        items.add(TreeRewriter.cast(
                choice(whens, when -> SqlLiteral.createExactNumeric(String.valueOf(actionOf.get(when)), pos)),
                SqlTypeName.INTEGER, 0));
        Change change = new Change(Change.Verb.MERGE, table, target.definition(), List.copyOf(known),
                actions.stream().flatMap(action -> action.change().given().stream()).toList(), false, null,
                List.copyOf(actions));
        return new ChangeRewriter.Rewritten(rewriter.apply(ChangeRewriter.select(pos, items, join(), null)), change,
                null);
    }

    private List<When> withVerb(Change.Verb verb) {
        return whens.stream().filter(when -> when.verb() == verb).toList();
    }

    private void addUpdate(When when) {
        List<TableColumn> columns = target.updated(Objects.requireNonNull(when.columns()));
        add(target.change(Change.Verb.UPDATE, columns, false), List.of(when), columns,
                (_, column) -> target.value(when.values().get(columns.indexOf(column)), column));
    }

    private void addInsert(List<When> inserts) {
        IdentityHashMap<When, List<TableColumn>> written = new IdentityHashMap<>();
        Set<TableColumn> all = new LinkedHashSet<>(target.definition() == null ? List.of() : target.columns());
        for (When when : inserts) {
            List<TableColumn> columns = target.inserted(when.columns());
            int values = when.values().size();
            if (values > columns.size()
                    || (values < columns.size() && (when.columns() != null || target.definition() == null))) {
                throw SqlState.SYNTAX_ERROR.failure("the row has " + values + " values, but there are "
                        + columns.size() + " target columns", when.values());
            }
            written.put(when, columns.subList(0, values));
            all.addAll(columns);
        }
        List<TableColumn> columns = List.copyOf(all);
        add(new Change(Change.Verb.INSERT, target.table(), target.definition(), List.of(), ChangeTarget.names(columns),
                false, null), inserts, columns, (when, column) -> {
                    int at = Objects.requireNonNull(written.get(when)).indexOf(column);
                    return at < 0 ? target.defaultOf(column, pos) : target.insertedValue(when.values().get(at), column);
                });
    }

    private void add(Change change, List<When> clauses, List<TableColumn> columns,
            BiFunction<When, TableColumn, SqlNode> value) {
        clauses.forEach(when -> actionOf.put(when, actions.size()));
        actions.add(new Change.Action(change, items.size()));
        for (TableColumn column : columns) {
            items.add(TreeRewriter.cast(choice(clauses,
                    when -> TreeRewriter.cast(scoped(when, value.apply(when, column)), column)), column));
        }
    }

    /** Returns the value of the first clause that applies to a row. It is NULL unless that clause is among {@code wanted} and has an action. */
    private SqlNode choice(List<When> wanted, Function<When, SqlNode> value) {
        SqlNodeList conditions = new SqlNodeList(pos);
        SqlNodeList results = new SqlNodeList(pos);
        for (When when : whens.subList(0, whens.indexOf(wanted.getLast()) + 1)) {
            if (wanted.stream().anyMatch(each -> each.match() == when.match())) {
                conditions.add(applies(when));
                results.add(wanted.contains(when) && when.verb() != null
                        ? value.apply(when)
                        : SqlLiteral.createNull(pos));
            }
        }
        return new SqlCase(pos, null, conditions, results, SqlLiteral.createNull(pos));
    }

    /** Each call returns a tree of its own. The clause's condition is evaluated only for rows of its kind. */
    private SqlNode applies(When when) {
        SqlNode inTarget = target.column(target.definition() == null ? "mount" : TableDefinition.ROW_NUMBER);
        SqlNode inSource = new SqlIdentifier(List.of(IN_SOURCE, IN_SOURCE), pos);
        SqlNode kind = switch (when.match()) {
            case NOT_MATCHED_BY_TARGET -> SqlStdOperatorTable.IS_NULL.createCall(pos, inTarget);
            case NOT_MATCHED_BY_SOURCE -> SqlStdOperatorTable.IS_NULL.createCall(pos, inSource);
            case MATCHED -> has(Match.NOT_MATCHED_BY_SOURCE)
                    ? SqlStdOperatorTable.AND.createCall(pos, SqlStdOperatorTable.IS_NOT_NULL.createCall(pos, inTarget),
                            SqlStdOperatorTable.IS_NOT_NULL.createCall(pos, inSource))
                    : SqlStdOperatorTable.IS_NOT_NULL.createCall(pos, inTarget);
        };
        SqlNode condition = when.condition();
        return condition == null
                ? kind
                : new SqlCase(pos, null, SqlNodeList.of(kind),
                        SqlNodeList.of(SqlStdOperatorTable.IS_TRUE.createCall(condition.getParserPosition(),
                                scoped(when, Trees.copy(condition)))),
                        SqlLiteral.createBoolean(false, pos));
    }

    private SqlNode scoped(When when, SqlNode expression) {
        return when.match() == Match.MATCHED
                ? expression
                : MergeColumns.restrict(expression, target.alias().getSimple(),
                        when.match() == Match.NOT_MATCHED_BY_SOURCE);
    }

    private boolean has(Match match) {
        return whens.stream().anyMatch(when -> when.match() == match && when.verb() != null);
    }

    /** The mount analysis relies on the target being the right side of the topmost join. */
    private SqlNode join() {
        SqlNode source = merge.getSourceTableRef();
        if (whens.stream().anyMatch(when -> when.match() == Match.NOT_MATCHED_BY_SOURCE)) {
            SqlNode marker = SqlStdOperatorTable.AS.createCall(pos,
                    SqlStdOperatorTable.VALUES.createCall(pos,
                            SqlStdOperatorTable.ROW.createCall(pos, SqlLiteral.createBoolean(true, pos))),
                    new SqlIdentifier(IN_SOURCE, pos), new SqlIdentifier(IN_SOURCE, pos));
            source = new SqlJoin(pos, source, SqlLiteral.createBoolean(false, pos), JoinType.CROSS.symbol(pos), marker,
                    JoinConditionType.NONE.symbol(pos), null);
        }
        JoinType type = has(Match.NOT_MATCHED_BY_SOURCE)
                ? has(Match.NOT_MATCHED_BY_TARGET) ? JoinType.FULL : JoinType.RIGHT
                : has(Match.NOT_MATCHED_BY_TARGET) ? JoinType.LEFT : JoinType.INNER;
        return new SqlJoin(pos, source, SqlLiteral.createBoolean(false, pos), type.symbol(pos), target.scan(),
                JoinConditionType.ON.symbol(pos), merge.getCondition());
    }
}
