package io.nokv.sql.plan.physical;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.join.LookupJoin;
import io.nokv.sql.exec.join.NestedJoin;
import io.nokv.sql.exec.scan.BatchedLookups;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.InputField;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.TableAccess;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.type.NamedType;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The plan of a {@link JoinLookup} in a table or a subquery. */
final class LookupLowering {
    /** The requests of a scan of a built-in table, and those of a walk or of finding the names of an inode. */
    private static final int SCAN_REQUESTS = 2;
    private static final int WALK_REQUESTS = 4;
    /** The entries that a batch fetches for each left row, and those for a semi or anti join, which usually needs only the first. */
    private static final int BATCHED_ENTRIES = 32;
    private static final int BATCHED_CANDIDATES = 4;

    private final Lowering lowering;
    private final RelDataType left;
    private final boolean isLeftRepeatable;
    private final int width;
    private final JoinKind kind;
    private final List<RexNode> conditions;
    private final Predicate<List<RexNode>> isWanted;
    private final int slot;

    /**
     * @param conditions over the fields of both sides
     * @param isWanted tests the conditions that bound a lookup, before that is planned
     */
    LookupLowering(Lowering lowering, RelDataType left, boolean isLeftRepeatable, JoinKind kind,
            List<RexNode> conditions,
            Predicate<List<RexNode>> isWanted) {
        this.lowering = lowering;
        this.left = left;
        this.isLeftRepeatable = isLeftRepeatable;
        this.width = left.getFieldCount();
        this.kind = kind;
        this.conditions = conditions;
        this.isWanted = bounding -> !bounding.isEmpty() && isWanted.test(bounding);
        this.slot = lowering.newJoinSlot();
    }

    /** Returns null if no index of the right side serves the conditions. */
    @Nullable
    JoinLookup of(RelNode right) {
        LeafQuery query = lowering.leaves().anyQueryOf(right);
        if (query == null) {
            return ofSubquery(right);
        }
        return switch (query.leaf()) {
            case LeafQuery.UserTableLeaf _ -> ofUserTable(query);
            case LeafQuery.TableLeaf leaf -> ofBuiltIn(query, leaf);
            case LeafQuery.FunctionLeaf _ -> null;
        };
    }

    private @Nullable JoinLookup ofUserTable(LeafQuery query) {
        TableLowering inner = new TableLowering(correlated(query), false);
        List<RexNode> used = inner.bounding();
        List<RexNode> bounding = conditions.stream()
                .filter(each -> readsLeft(each) && used.contains(withOuter(inLeaf(each, query)))).toList();
        if (!isWanted.test(bounding)) {
            return null;
        }
        TableAccess access = inner.access();
        if (!kind.showsRight() && TableLowering.isPermanent(query) && !access.isPrimary() && !access.isLookup()
                && correlated(query).conditions().stream()
                        .allMatch(each -> access.used().contains(each) && isExactKey(each))) {
            PlanNode probe = inner.existence();
            return new JoinLookup("IndexJoin", "", List.of(probe),
                    batched(inner.batched(slot, 1, false), forEachRow(probe.operator(), 0, null, null)),
                    bounding, 1, 1, 1, true);
        }
        PlanNode plan = inner.plan();
        int requests = !TableLowering.isPermanent(query) ? 0 : access.isPrimary() ? 1 : 2;
        return new JoinLookup("IndexJoin", "", List.of(plan),
                batched(inner.batched(slot, kind.showsRight() ? BATCHED_ENTRIES : BATCHED_CANDIDATES, true),
                        forEachRow(plan.operator(), plan.fields(), null, null)),
                bounding, 1, requests,
                requests == 1 ? 1 : 1 + ReadCost.FETCH, access.isLookup());
    }

    /** A batch reads left rows that a limit above may not need, so it must not lock them or call their volatile functions. */
    private UnaryOperator<Operator> batched(@Nullable BatchedLookups batches, UnaryOperator<Operator> join) {
        return batches == null || !isLeftRepeatable ? join : rows -> join.apply(batches.after(rows));
    }

    private @Nullable JoinLookup ofBuiltIn(LeafQuery query, LeafQuery.TableLeaf leaf) {
        NamespaceTable table = leaf.table();
        List<RexNode> all = Stream
                .concat(query.conditions().stream().map(each -> JoinLowering.shift(each, field -> field + width)),
                        conditions.stream().map(each -> inLeaf(each, query)))
                .toList();
        ExprText text = ExprText.of(Stream.concat(left.getFieldNames().stream().map(name -> "left." + name),
                leaf.rowType().getFieldNames().stream()).toList());
        TableConditions analyzed = TableConditions.analyze(leaf.rowType(), all, width);
        KeyAccess access = KeyAccessBuilder.byKeyOrInode(table, analyzed, text);
        KeyAccess own = KeyAccessBuilder.byKeyOrInode(table, lowering.leaves().conditionsOf(query),
                LeafLowering.text(query));
        WalkAccess walk = table == NamespaceTable.FILES && access.parts() <= 1
                ? WalkAccess.of(analyzed.filter(this::readsLeft), true)
                : null;
        List<RexNode> ofWalk = walk != null && walk.isNarrow() ? walk.used() : List.of();
        boolean byInode = access.way() == TableScan.Way.INODE;
        if (access.points() <= own.points() && ofWalk.isEmpty() && !(byInode && access.rows() < own.rows())) {
            return null;
        }
        List<RexNode> bounding = conditions.stream()
                .filter(each -> access.used().contains(inLeaf(each, query)) || ofWalk.contains(inLeaf(each, query)))
                .toList();
        if (!isWanted.test(bounding)) {
            return null;
        }
        if ((!byInode || table == NamespaceTable.FILES) && access.points() == table.keyColumns()
                && LookupJoin.supports(table)) {
            return inBatches(query, leaf, access, text, bounding);
        }
        PlanNode plan = lowering.leaves().lowerInner(correlated(query));
        int requests = byInode || walk != null ? WALK_REQUESTS : SCAN_REQUESTS;
        UnaryOperator<Operator> join = forEachRow(charged(plan.operator(), requests), plan.fields(), null, cacheKey());
        if (isLeftRepeatable && !byInode && access.points() >= 2
                && (table == NamespaceTable.XATTRS || table == NamespaceTable.CONTENTS)) {
            join = InodeReads.beforeJoin(join, access.bounds(), LeafLowering.asOf(query),
                    table == NamespaceTable.XATTRS ? InodeRows.ATTRIBUTES : InodeRows.CONTENTS);
        }
        return new JoinLookup("IndexJoin", "", List.of(plan), join, bounding,
                walk != null ? 1 : access.rows(), requests, 1, byInode);
    }

    private JoinLookup inBatches(LeafQuery query, LeafQuery.TableLeaf leaf, KeyAccess access, ExprText text,
            List<RexNode> bounding) {
        List<RexNode> shown = IntStream.range(0, kind.showsRight() ? query.type().getFieldCount() : 0)
                .mapToObj(field -> fieldOf(query, field)).toList();
        List<RexNode> residual = access.residual().all();
        int[] columns = RelOptUtil.InputFinder.bits(shown, null).union(RelOptUtil.InputFinder.bits(residual, null))
                .except(ImmutableBitSet.range(width)).shift(-width).toArray();
        ExprCompiler compiler = new ExprCompiler(
                field -> field < width ? field : width + Arrays.binarySearch(columns, field - width));
        boolean isAsFetched = !kind.showsRight() || Arrays.equals(columns, shown.stream()
                .mapToInt(each -> each instanceof RexInputRef ref ? ref.getIndex() - width : -1).toArray());
        boolean byInode = access.way() == TableScan.Way.INODE;
        LookupJoin join = new LookupJoin(leaf.table(), access.bounds(), byInode, columns, kind,
                residual.isEmpty() ? null : LeafShape.conjunction(residual, compiler), LeafLowering.asOf(query),
                isLeftRepeatable, InodeReads.of(Stream.concat(shown.stream(), residual.stream()).toList()));
        List<Expr> projects = isAsFetched ? List.of() : projection(compiler.compileAll(shown), width);
        String detail = " " + leaf.table().tableName() + LeafLowering.shown(access) + " columns("
                + String.join(", ", IntStream.of(columns).mapToObj(leaf.rowType().getFieldNames()::get).toList()) + ")"
                + (residual.isEmpty() ? "" : " filter(" + text.all(residual, " and ") + ")");
        return new JoinLookup("LookupJoin", detail, List.of(),
                rows -> isAsFetched ? join.after(rows) : RowOperators.project(join.after(rows), projects), bounding, 1,
                0, byInode ? ReadCost.NAMES_FETCH : ReadCost.ENTRY_FETCH, true);
    }

    /** Returns the left fields, followed by right fields that are NULL without a match even if they are computed. */
    private static List<Expr> projection(List<Expr> right, int width) {
        return Stream.<Expr>concat(IntStream.range(0, width).mapToObj(InputField::new),
                right.stream()
                        .<Expr>map(value -> value instanceof InputField
                                ? value
                                : (row, frame) -> hasMatch(row, width) ? value.eval(row, frame) : null))
                .toList();
    }

    /** A match has a column of the key, which is never NULL. */
    private static boolean hasMatch(Object[] row, int width) {
        for (int i = width; i < row.length; i++) {
            if (row[i] != null) {
                return true;
            }
        }
        return false;
    }

    private @Nullable JoinLookup ofSubquery(RelNode right) {
        if (!lowering.sizes().readsOnlyTables(right) || !JoinGraph.isRepeatable(right)) {
            return null;
        }
        // A condition on the left side alone may guard another against an error.
        boolean hasGuard = conditions.stream().anyMatch(each -> RelOptUtil.InputFinder.bits(each).length() <= width);
        List<RexNode> offered = conditions.stream()
                .filter(each -> readsLeft(each) && (!hasGuard || JoinGraph.cannotFail(each))).toList();
        KeyPushdown.Narrowed narrowed = new KeyPushdown(lowering.leaves()).into(right,
                offered.stream().map(this::withOuter).toList());
        List<RexNode> bounding = narrowed.used().asList().stream().map(offered::get).toList();
        if (!isWanted.test(bounding) || !lowering.takeSubqueryLookup()) {
            return null;
        }
        PlanNode plan = lowering.lower(narrowed.rel());
        return new JoinLookup("IndexJoin", "", List.of(plan),
                forEachRow(charged(plan.operator(), WALK_REQUESTS), plan.fields(),
                        LeafShape.conjunction(conditions, ExprCompiler.plain()), cacheKey()),
                bounding, 1, 2 * WALK_REQUESTS, 1 + ReadCost.FETCH, false);
    }

    /** Adds the cost of its requests to a lookup that counts only its rows. */
    private static Operator charged(Operator lookup, int requests) {
        return x -> {
            x.views().addReadCost((long) requests * ReadCost.request(x));
            return lookup.open(x);
        };
    }

    /** Returns the left fields that the conditions read, or null if equal values of them can differ, as 1.0 and 1.00 do. */
    private int @Nullable [] cacheKey() {
        int[] fields = RelOptUtil.InputFinder.bits(conditions, null).get(0, width).toArray();
        return IntStream.of(fields).mapToObj(field -> left.getFieldList().get(field).getType())
                .allMatch(LookupLowering::isIntegerOrText) ? fields : null;
    }

    /** Returns whether a condition holds for every entry within the bounds that it gives. */
    private static boolean isExactKey(RexNode condition) {
        return condition instanceof RexCall call && call.isA(SqlKind.EQUALS)
                && call.getOperands().stream().anyMatch(RexInputRef.class::isInstance)
                && call.getOperands().stream().allMatch(each -> isIntegerOrText(each.getType()));
    }

    private static boolean isIntegerOrText(RelDataType type) {
        return Stream
                .of(Column.Type.SMALLINT, Column.Type.INTEGER, Column.Type.BIGINT, Column.Type.VARCHAR,
                        Column.Type.TEXT)
                .anyMatch(id -> id == NamedType.idOf(type))
                && NamedType.variantOf(type) != NamedType.Variant.PADDED;
    }

    private UnaryOperator<Operator> forEachRow(Operator lookup, int fields, @Nullable Expr condition,
            int @Nullable [] cacheKey) {
        // The lambda outlives the planner, so it captures none of its objects.
        int outer = slot;
        JoinKind ofJoin = kind;
        return rows -> new NestedJoin(rows, lookup, outer, fields, ofJoin, condition, cacheKey);
    }

    private boolean readsLeft(RexNode condition) {
        return !RelOptUtil.InputFinder.bits(condition).get(0, width).isEmpty();
    }

    /** Returns the query of the right rows that match the outer row. */
    private LeafQuery correlated(LeafQuery query) {
        return new LeafQuery(query.leaf(),
                Stream.concat(query.conditions().stream(),
                        conditions.stream().map(each -> withOuter(inLeaf(each, query)))).toList(),
                query.projects(), query.needed(), query.type());
    }

    /** Returns a condition over the right side alone, which reads the left fields from the outer row. */
    private RexNode withOuter(RexNode condition) {
        return JoinLowering.replaceFields(condition, ref -> ref.getIndex() < width
                ? OuterValue.of(ref.getType(), slot, ref.getIndex(), left.getFieldNames().get(ref.getIndex()))
                : new RexInputRef(ref.getIndex() - width, ref.getType()));
    }

    /** Returns a condition over the left fields, followed by the columns of the right table. */
    private RexNode inLeaf(RexNode condition, LeafQuery query) {
        return JoinLowering.replaceFields(condition,
                ref -> ref.getIndex() < width ? ref : fieldOf(query, ref.getIndex() - width));
    }

    private RexNode fieldOf(LeafQuery query, int field) {
        return JoinLowering.shift(
                query.projects() == null ? RexInputRef.of(field, query.leaf().rowType()) : query.projects().get(field),
                column -> column + width);
    }
}
