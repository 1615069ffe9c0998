package io.nokv.sql.plan.physical;

import com.google.common.collect.Comparators;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.access.AccessChoice;
import io.nokv.sql.exec.access.Candidate;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyBounds.Part;
import io.nokv.sql.exec.bounds.KeyBounds.Span;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.index.AttributeIndexScan;
import io.nokv.sql.exec.scan.PathConditions;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.exec.tree.FileScan;
import io.nokv.sql.exec.tree.SubtreeScan;
import io.nokv.sql.exec.tree.SwitchingWalk;
import io.nokv.sql.exec.tree.TreeScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.Restriction;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.SubPlan;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** The plans of the table {@code files} and of SUBTREE. Both take the bounds of their walks from the same conditions, and may scan instead. */
final class TreeLowering {
    private static final int XATTRS = NamespaceTable.FILES.column("xattrs");
    private static final double SUBTREE_ROWS = 100_000;

    private final LeafQuery query;
    private final TableConditions conditions;
    private final LeafShape shape;
    private final ExprText text;
    private final boolean plain;

    /**
     * @param conditions those that the key does not decide
     * @param plain whether to plan nothing but the walk
     */
    TreeLowering(LeafQuery query, TableConditions conditions, RelDataTypeFactory types, boolean plain) {
        this.query = query;
        this.conditions = conditions;
        this.shape = new LeafShape(query, conditions.all(), types);
        this.text = ExprText.of(conditions.rowType().getFieldNames());
        this.plain = plain;
    }

    /** Returns the restrictions {@code xattrs ->> name = value}, whose files an index can stream. */
    static List<Restriction> attributeEqualities(TableConditions conditions) {
        return conditions.facts(Restriction.class).stream()
                .filter(each -> each.subject().attribute() != null && each.isOnePoint()).toList();
    }

    /** @param inAnyOrder whether the files may come in the order of an index on an extended attribute */
    PlanNode files(KeyAccess key, boolean inAnyOrder) {
        Map<Boolean, List<RexNode>> late = conditions.all().stream().collect(Collectors
                .partitioningBy(each -> !shape.reads(XATTRS) || RelOptUtil.InputFinder.bits(each).get(XATTRS)));
        List<RexNode> first = late.getOrDefault(false, List.of());
        List<RexNode> second = late.getOrDefault(true, List.of());
        InodeRows projected = InodeReads.of(query.projects());
        FileScan.Output output = new FileScan.Output(shape.fields(), shape.compile(first), shape.compile(second),
                InodeReads.of(first), Comparators.max(projected, InodeReads.of(second)));
        Expr asOf = LeafLowering.asOf(query);
        Function<FileScan.Finder, FileScan> scan = finder -> new FileScan(key.bounds(), finder, output, asOf);
        String detail = LeafLowering.shown(key) + shape.shown();
        double rows = Math.max(1, key.rows() / (conditions.all().isEmpty() ? 1 : 4));
        RowOrdering byPath = new RowOrdering(List.of(0, 1), key.single());
        if (key.parts() > 1) {
            boolean byInode = key.way() == TableScan.Way.INODE;
            return shape
                    .projected(shape.scan(LeafLowering.accessName(NamespaceTable.FILES, key), "files" + detail, rows,
                            byInode ? RowOrdering.NONE : byPath,
                            scan.apply(byInode ? FileScan.byInode(key.bounds()) : FileScan.byPath(key.bounds()))));
        }
        WalkAccess walk = WalkAccess.of(conditions, true);
        BlockLowering.TreeFilter filter = BlockLowering.ofTree(NamespaceTable.FILES.columns(), conditions, text);
        TreeScan.Filter scanned = scannedFiles(walk.bounds());
        FileScan.Finder finder = FileScan.byWalk(walk.bounds(), walk.realPaths(), filter.cheap());
        FileScan walked = scan.apply(scanned == null
                ? finder
                : SwitchingWalk.finder(scan.apply(finder).asScan(scanned), AccessChoice::switchRule, finder));
        PlanNode node = shape.scan(PlanNode.TREE_WALK, "files" + shown(walk) + detail,
                walk.used().isEmpty() ? rows : Math.max(1, key.rows() / 64), byPath, walked);
        if (scanned != null) {
            FileScan.Output unfiltered = new FileScan.Output(shape.resultFields(), null, null, InodeRows.NONE,
                    projected);
            node = orScan(node, new FileScan(key.bounds(), finder, unfiltered, asOf).asScan(scanned));
        }
        for (Restriction equality : inAnyOrder ? attributeEqualities(conditions).reversed() : List.<Restriction>of()) {
            Expr name = ExprCompiler.plain().compile(equality.subject().attribute());
            AttributeIndexScan index = new AttributeIndexScan(
                    new KeyBounds(List.of(key.parts() == 0 ? Part.EVERY : key.bounds().parts().getFirst(),
                            new Part(List.of(Span.point(name))), new Part(equality.spans()))),
                    List.of(), asOf);
            node = PlanNode.choice(new Candidate.StreamedIndex(index, LeafLowering.isCorrelated(query)),
                    shape.scan(PlanNode.INDEX_SCAN, "files" + detail, rows, RowOrdering.NONE,
                            scan.apply(index.files())),
                    node, node.rows(), RowOrdering.NONE);
        }
        return shape.projected(node);
    }

    PlanNode subtree(LeafQuery.FunctionLeaf call) {
        WalkAccess walk = WalkAccess.of(conditions, false);
        BlockLowering.TreeFilter filter = BlockLowering.ofTree(call.function().columns(), conditions, text);
        List<Expr> arguments = ExprCompiler.plain().compileAll(call.arguments());
        SubtreeScan walked = new SubtreeScan(arguments, shape.fields(), walk.bounds(), filter.cheap(),
                shape.compile(conditions.all()));
        PlanNode node = shape.scan(PlanNode.TREE_WALK, LeafLowering.shown(call) + shown(walk) + shape.shown(),
                SUBTREE_ROWS, RowOrdering.NONE, walked);
        // The choice evaluates the arguments once more.
        TreeScan.Filter scanned = Portability.arePortable(call.arguments())
                ? scanned(call.function().columns(), false)
                : null;
        if (scanned != null) {
            node = orScan(node, new SubtreeScan(arguments, shape.resultFields(), WalkBounds.NONE, List.of(), null)
                    .asScan(scanned));
        }
        return shape.projected(node);
    }

    /** Returns null if only a walk can check the conditions, or if it has other bounds than one directory. */
    private TreeScan.@Nullable Filter scanned(List<TableColumn> table, boolean byParent) {
        int path = conditions.column("path");
        Predicate<RexNode> readsPath = condition -> RelOptUtil.InputFinder.bits(condition).get(path);
        TableConditions onPath = conditions.filter(readsPath);
        TableConditions others = conditions.filter(readsPath.negate());
        // The choice evaluates the prefix once more.
        Expr prefix = Portability.arePortable(onPath.all()) ? WalkAccess.directoryPrefix(onPath) : null;
        if (plain || (prefix == null && !onPath.all().isEmpty()) || !WalkAccess.of(others, byParent).used().isEmpty()) {
            return null;
        }
        List<Condition> filter = BlockLowering.ofTree(table, others, text).complete();
        return filter == null ? null : scanFilter(prefix, filter, null, others.all());
    }

    /** Works like {@link #scanned} for the table {@code files}, whose regions can also evaluate conditions on the path and the depth. */
    private TreeScan.@Nullable Filter scannedFiles(WalkBounds bounds) {
        List<TableColumn> table = NamespaceTable.FILES.columns();
        TreeScan.Filter ofEntries = scanned(table, true);
        Expr prefix = ofEntries == null ? null : ofEntries.prefix();
        // Only an execution can tell whether a parameter is a prefix or another pattern.
        boolean suffices = ofEntries != null && conditions.on(conditions.column("path")).stream()
                .allMatch(Restriction::isConstant);
        PathConditions onPaths = plain || suffices ? null : BlockLowering.onPaths(table, conditions, bounds);
        if (onPaths == null) {
            return ofEntries;
        }
        return ofEntries == null || prefix == null
                ? scanFilter(null, List.of(), onPaths, conditions.all())
                : scanFilter(prefix, ofEntries.onEntries(), onPaths.unless(prefix), conditions.all());
    }

    /** @param evaluated the conditions that the regions must evaluate */
    private TreeScan.Filter scanFilter(@Nullable Expr prefix, List<Condition> onEntries,
            @Nullable PathConditions onPaths, List<RexNode> evaluated) {
        List<RexCall> subQueries = Portability.neededSubQueries(evaluated);
        return subQueries == null
                ? new TreeScan.Filter(prefix, onEntries, onPaths, List.of(), null)
                : new TreeScan.Filter(prefix, onEntries, onPaths,
                        subQueries.stream().map(TreeLowering::valueOf).toList(), text.all(evaluated, " and "));
    }

    private static Fragment.SubQueryValue valueOf(RexCall subQuery) {
        return new Fragment.SubQueryValue(((SubPlan) subQuery.getOperator()).slot(),
                ExprCompiler.plain().compile(subQuery));
    }

    /** The scan serves only consumers that ignore the order, so the choice has the order of the walk. */
    private PlanNode orScan(PlanNode walk, TreeScan scan) {
        return PlanNode.choice(new Candidate.MountScan(scan),
                shape.scan("TreeScan", walk.detail(), walk.rows(), RowOrdering.NONE, scan), walk, walk.rows(),
                walk.ordering());
    }

    private String shown(WalkAccess walk) {
        return walk.used().isEmpty() ? "" : " walk[" + text.all(walk.used(), " and ") + "]";
    }
}
