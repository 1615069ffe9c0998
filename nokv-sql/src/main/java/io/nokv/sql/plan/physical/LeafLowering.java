package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.access.Candidate;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.index.AttributeIndexScan;
import io.nokv.sql.exec.join.LookupJoin;
import io.nokv.sql.exec.region.RangeSource;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.exec.tree.FunctionScans;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.condition.Fact;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * The plans of tables and table functions: bounds from conditions, only the columns that are needed, the rest as residual. Where a table can be read in
 * several ways, it plans each, and {@link AccessChoice} selects one when the plan runs. One instance per statement.
 */
final class LeafLowering {
    private static final int PARENT = 1;
    /** The order of the extended attributes of one mount and name, with or without an index. */
    private static final RowOrdering BY_INODE = new RowOrdering(List.of(0, 1), ImmutableBitSet.of(0, 2));

    private final RelDataTypeFactory types;
    private final boolean plain;
    /** The queries of nodes and the analyses of their conditions, which all plans of a node share. */
    private final IdentityHashMap<RelNode, LeafQuery> queries = new IdentityHashMap<>();
    private final IdentityHashMap<LeafQuery.Leaf, TableConditions> analyses = new IdentityHashMap<>();

    /** @param plain whether every condition is checked on the rows and none bounds what is read */
    LeafLowering(RelDataTypeFactory types, boolean plain) {
        this.types = types;
        this.plain = plain;
    }

    /** Returns the node as a query of one table or table function, or null if it is anything else. */
    LeafQuery queryOf(RelNode rel) {
        return queries.computeIfAbsent(rel, LeafQuery::of);
    }

    /** Works like {@link #queryOf}, but also for a temporary or permanent table. */
    LeafQuery anyQueryOf(RelNode rel) {
        LeafQuery query = queryOf(rel);
        return query != null ? query : LeafQuery.ofUserTable(rel);
    }

    /** Returns the conditions that limit which rows of a table are read. A glob is none, because its walk may still read most of the tree. */
    List<RexNode> bounding(LeafQuery query) {
        if (!(query.leaf() instanceof LeafQuery.TableLeaf leaf)) {
            return query.leaf() instanceof LeafQuery.UserTableLeaf
                    ? new TableLowering(query, plain).bounding()
                    : List.of();
        }
        TableConditions conditions = analyze(query);
        KeyAccess access = KeyAccessBuilder.byKeyOrInode(leaf.table(), conditions, text(query));
        List<RexNode> bounds = new ArrayList<>(access.used());
        if (leaf.table() == NamespaceTable.FILES && access.parts() <= 1) {
            bounds.addAll(WalkAccess.of(access.residual(), true).used());
            conditions.facts(Fact.Glob.class).forEach(glob -> bounds.remove(glob.condition()));
        }
        return bounds;
    }

    /** Returns the conditions of a query that {@link #queryOf} has returned. */
    TableConditions conditionsOf(LeafQuery query) {
        return analyses.computeIfAbsent(query.leaf(), _ -> analyze(query));
    }

    private TableConditions analyze(LeafQuery query) {
        return plain
                ? TableConditions.opaque(query.leaf().rowType(), query.conditions())
                : TableConditions.analyze(query.leaf().rowType(), query.conditions(), 0);
    }

    PlanNode lower(LeafQuery query) {
        return lower(query, conditionsOf(query), false);
    }

    /** Lowers the inner side of a join, whose conditions include those of the join. */
    PlanNode lowerInner(LeafQuery query) {
        return lower(query, analyze(query), false);
    }

    /** Lowers the candidates of a claim without ORDER BY. An index of {@code files} then avoids the walk over the finished items. */
    PlanNode lowerInAnyOrder(LeafQuery query) {
        return lower(query, conditionsOf(query), true);
    }

    private PlanNode lower(LeafQuery query, TableConditions conditions, boolean inAnyOrder) {
        return switch (query.leaf()) {
            case LeafQuery.TableLeaf leaf -> table(query, leaf.table(), conditions, inAnyOrder);
            case LeafQuery.UserTableLeaf _ -> new TableLowering(query, plain).plan();
            case LeafQuery.FunctionLeaf leaf when leaf.function() == TableFunction.SUBTREE ->
                new TreeLowering(query, conditions, types, plain).subtree(leaf);
            case LeafQuery.FunctionLeaf leaf -> function(query, leaf, conditions);
        };
    }

    private PlanNode table(LeafQuery query, NamespaceTable table, TableConditions conditions, boolean inAnyOrder) {
        ExprText text = text(query);
        KeyAccess access = KeyAccessBuilder.byKeyOrInode(table, conditions, text);
        if (table == NamespaceTable.CHANGES) {
            return new ChangesLowering(query, access).lower(types);
        }
        if (table.hasEntries() && access.way() == TableScan.Way.KEY) {
            access = KeyAccessBuilder.withRowKeys(access, conditions, text);
        }
        if (table == NamespaceTable.XATTRS && access.points() <= 1) {
            KeyAccess byValue = KeyAccessBuilder.byAttribute(conditions, text);
            List<Fact.ValueTest> tests = conditions.facts(Fact.ValueTest.class);
            if (byValue != null && (byValue.parts() > 2 || tests.stream().anyMatch(Fact.ValueTest::castsToNumber))) {
                // Without the index, too, no condition may fail on the value of another attribute.
                KeyAccess scan = KeyAccessBuilder.byKey(table, conditions.startingWith(byValue.used()), text);
                return orAttributeIndex(query, read(query, table, scan, false), byValue);
            }
        }
        PlanNode node = read(query, table, access, inAnyOrder);
        // A scan for each outer row would take quadratic time, and one with a volatile key would return other rows.
        if (!LookupJoin.supports(table) || !TableScan.isLookup(table, access.way(), access.bounds())
                || isCorrelated(query) || !access.used().stream().allMatch(RexUtil::isDeterministic)) {
            return node;
        }
        KeyAccess scan = KeyAccessBuilder.byKeyPrefix(table, conditions.startingWith(access.used()), text);
        return PlanNode.choice(new Candidate.Lookup(), node, read(query, table, scan, false), node.rows(),
                node.ordering());
    }

    private PlanNode read(LeafQuery query, NamespaceTable table, KeyAccess access, boolean inAnyOrder) {
        if (table == NamespaceTable.FILES) {
            return new TreeLowering(query, access.residual(), types, plain).files(access, inAnyOrder);
        }
        TableConditions residual = access.residual();
        LeafShape shape = new LeafShape(query, residual.all(), types);
        boolean scansEntries = table.hasEntries() && access.way() == TableScan.Way.KEY && access.parts() <= PARENT + 1;
        KeyAccess names = scansEntries ? KeyAccessBuilder.byName(residual, text(query)) : null;
        BlockLowering.Split split = scansEntries
                ? BlockLowering.split(residual)
                : new BlockLowering.Split(List.of(), residual);
        List<RexNode> late = split.rest().all();
        int portable = Portability.prefix(late);
        Expr unportable = shape.compile(late.subList(portable, late.size()));
        int[] fields = shape.fieldsFor(late);
        String detail = table.tableName() + shown(access)
                + (names == null || names.text().isEmpty() ? "" : " in each directory[" + names.text() + "]")
                + shape.shown();
        Operator scan = RangeSource.of(
                new TableScan(table, access.way(), access.bounds(), names == null ? KeyBounds.ALL : names.bounds(),
                        fields, split.early(), shape.compile(late.subList(0, portable)), asOf(query)),
                detail + Arrays.toString(fields) + portable);
        RowOrdering ordering = access.way() == TableScan.Way.KEY
                ? new RowOrdering(IntStream.range(0, table.keyColumns()).boxed().toList(), access.single())
                : RowOrdering.NONE;
        return shape.projected(shape.scan(accessName(table, access), detail, estimate(access), ordering,
                unportable == null ? scan : RowOperators.filter(scan, unportable)));
    }

    private PlanNode orAttributeIndex(LeafQuery query, PlanNode scan, KeyAccess access) {
        TableConditions left = access.residual();
        TableConditions conditions = left.startingWith(left.filter(access.used()::contains).all());
        List<RexNode> residual = conditions.all();
        LeafShape shape = new LeafShape(query, residual, types);
        AttributeIndexScan index = new AttributeIndexScan(access.bounds(),
                conditions.facts(Fact.ValueTest.class).stream().map(Fact.ValueTest::test).toList(), asOf(query));
        PlanNode indexed = shape.projected(shape.scan(PlanNode.INDEX_SCAN, "xattrs" + shown(access) + shape.shown(),
                estimate(access), access.single().cardinality() == 3 ? BY_INODE : RowOrdering.NONE,
                index.attributes(shape.fields(), shape.compile(residual))));
        return PlanNode.choice(new Candidate.StreamedIndex(index, query.leaf() instanceof LeafQuery.TableLeaf leaf
                && leaf.asOf() != null && OuterValue.isIn(leaf.asOf())), indexed, scan, indexed.rows(),
                indexed.ordering());
    }

    private static double estimate(KeyAccess access) {
        return Math.max(1, access.rows() * (access.residual().all().isEmpty() ? 1 : 0.25));
    }

    static String accessName(NamespaceTable table, KeyAccess access) {
        if (access.way() == TableScan.Way.INODE) {
            return "InodeLookup";
        }
        if (access.points() == table.keyColumns()) {
            return access.single().cardinality() == access.points() ? "Get" : "MultiGet";
        }
        if (access.parts() == 0) {
            return "FullScan";
        }
        if (access.bounds().parts().getFirst() == KeyBounds.Part.EVERY) {
            return "SkipScan";
        }
        return access.parts() > access.points() ? "RangeScan" : "PrefixScan";
    }

    private PlanNode function(LeafQuery query, LeafQuery.FunctionLeaf leaf, TableConditions conditions) {
        TableFunction function = leaf.function();
        KeyAccess names = function == TableFunction.READDIRPLUS
                ? KeyAccessBuilder.byName(conditions, text(query))
                : null;
        List<RexNode> residual = (names == null ? conditions : names.residual()).all();
        LeafShape shape = new LeafShape(query, residual, types);
        FunctionScans.Call call = new FunctionScans.Call(function, ExprCompiler.plain().compileAll(leaf.arguments()),
                !OuterValue.isIn(leaf.arguments().toArray(RexNode[]::new)), shape.fields(),
                names == null ? KeyBounds.ALL : names.bounds(), shape.compile(residual));
        double rows = switch (function) {
            case READDIRPLUS -> 64;
            case SUBTREE -> throw new AssertionError(function);
            case DU, WATCH_SUBTREE -> 64;
            case SNAPSHOT_DIFF, CHANGES_AFTER -> 1_000;
            case TREE_DIFF, DRAFT_DIFF -> 1_000;
            case DRAFTS, DRAFT_CONFLICTS -> 4;
            case ROLLBACK_PATH, CREATE_DRAFT, ATTACH_DRAFT, MERGE_DRAFT, LABEL_COMMIT, DROP_DRAFT -> 1;
            case CLAIM_CHANGES -> 16;
            case STORES, TRANSACTION_LOCKS -> 4;
            case ROOT_EVENTS -> 1_000;
            case MOUNT_STORAGE, SET_MOUNT_STORAGE, TABLE_USAGE, SET_TABLE_LIMIT, WATCH_DATABASE -> 1;
            case USERS, GRANTS, DETACHED, DROP_DETACHED, ACCESS_KEYS, NODES, REGIONS, GENERATE_SERIES -> 16;
            case TABLE_RANGES, SYSTEM_COLUMNS, LEASES -> 16;
            case ACQUIRE_LEASE, RENEW_LEASE, END_LEASE -> 1;
            case SNAPSHOT_SCHEDULES -> 4;
            case SNAPSHOT_SUBTREE, SCHEDULE_SNAPSHOTS, RETIRE_SNAPSHOT, RESTORE_SUBTREE, CLONE_SUBTREE -> 1;
        };
        return shape.projected(shape.scan("Function", shown(leaf) + (names == null ? "" : shown(names)) + shape.shown(),
                rows,
                function.readsJournal()
                        ? new RowOrdering(List.of(0, 1), ImmutableBitSet.of(0))
                        : names == null
                                ? RowOrdering.NONE
                                : new RowOrdering(List.of(0, 1, 2), ImmutableBitSet.of(0, 1)),
                FunctionScans.of(call)));
    }

    static ExprText text(LeafQuery query) {
        return ExprText.of(query.leaf().rowType().getFieldNames());
    }

    /** Returns the time of FOR SYSTEM_TIME AS OF, or null. */
    static Expr asOf(LeafQuery query) {
        return query.leaf() instanceof LeafQuery.TableLeaf leaf && leaf.asOf() != null
                ? ExprCompiler.plain().compile(leaf.asOf())
                : null;
    }

    /** Returns whether the conditions or the version of a table depend on an outer row. */
    static boolean isCorrelated(LeafQuery query) {
        return OuterValue.isIn(query.conditions().toArray(RexNode[]::new))
                || (query.leaf() instanceof LeafQuery.TableLeaf leaf && leaf.asOf() != null
                        && OuterValue.isIn(leaf.asOf()));
    }

    static String shown(KeyAccess access) {
        return access.text().isEmpty() ? "" : " key[" + access.text() + "]";
    }

    static String shown(LeafQuery.FunctionLeaf leaf) {
        List<String> shown = new ArrayList<>();
        for (int i = 0; i < leaf.arguments().size(); i++) {
            RexNode argument = leaf.arguments().get(i);
            if (!(argument instanceof RexLiteral literal && literal.isNull())) {
                shown.add(leaf.function().parameters().get(i).name() + " => "
                        + ExprText.of(List.of()).of(argument));
            }
        }
        return leaf.function().name() + "(" + String.join(", ", shown) + ")";
    }
}
