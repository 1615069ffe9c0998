package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.index.IndexChoice;
import io.nokv.sql.exec.region.RegionScan;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.exec.tree.EntryFilter;
import io.nokv.sql.exec.tree.FileScan;
import io.nokv.sql.exec.tree.FilesByXattr;
import io.nokv.sql.exec.tree.FunctionScans;
import io.nokv.sql.expr.Conditions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.expr.Values;
import io.nokv.sql.plan.condition.BlockConditionFinder;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessFinder;
import io.nokv.sql.plan.condition.PathConditions;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.RowKeys;
import io.nokv.sql.plan.condition.XattrConditions;
import io.nokv.sql.plan.physical.EntryFilters;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.calcite.util.Sarg;

/** Access to tables and table functions: bounds from conditions, only the columns that are needed, the rest as residual. */
public final class LeafLowering {
    private static final int PARENT = 1;
    /** The order of the extended attributes of one mount and name, with or without an index. */
    private static final RowOrdering BY_INODE = new RowOrdering(List.of(0, 1), ImmutableBitSet.of(0, 2));

    private final RelDataTypeFactory types;
    private final boolean plain;

    /** @param plain whether every condition is checked on the rows and none bounds what is read */
    LeafLowering(RelDataTypeFactory types, boolean plain) {
        this.types = types;
        this.plain = plain;
    }

    /** The bounds that the query's own conditions give, with {@code others} over the fields left of {@code offset}. */
    KeyAccess access(NamespaceTable table, List<RexNode> conditions, int offset, ExprText text) {
        KeyAccessFinder finder = new KeyAccessFinder(table, offset, ExprCompiler.plain(), text);
        return plain ? finder.none(conditions) : finder.find(conditions);
    }

    /** As {@link #access}, or by the inodes of entries when that reads less. */
    KeyAccess anyAccess(NamespaceTable table, List<RexNode> conditions, int offset, ExprText text) {
        KeyAccess byKey = access(table, conditions, offset, text);
        KeyAccess byInode = plain || !(table.hasEntries() || table == NamespaceTable.FILES)
                ? null
                : new KeyAccessFinder(table, offset, ExprCompiler.plain(), text).findByInode(conditions);
        return byInode != null && byInode.rows() < byKey.rows() ? byInode : byKey;
    }

    PlanNode lower(LeafQuery query) {
        return switch (query.leaf()) {
            case LeafQuery.TableLeaf leaf -> table(query, leaf);
            case LeafQuery.FunctionLeaf leaf -> function(query, leaf);
        };
    }

    /** Lowers the candidates of a claim without ORDER BY. An index of {@code files} then avoids the walk over the finished items. */
    PlanNode lowerInAnyOrder(LeafQuery query) {
        if (plain || !(query.leaf() instanceof LeafQuery.TableLeaf leaf) || leaf.table() != NamespaceTable.FILES) {
            return lower(query);
        }
        ExprText text = ExprText.of(leaf.rowType().getFieldNames());
        KeyAccess access = anyAccess(leaf.table(), query.conditions(), 0, text);
        return files(query, leaf, access, text, access.parts() > 1 ? List.of() : XattrConditions.in(access.residual()));
    }

    private PlanNode table(LeafQuery query, LeafQuery.TableLeaf leaf) {
        ExprText text = ExprText.of(leaf.rowType().getFieldNames());
        KeyAccess access = anyAccess(leaf.table(), query.conditions(), 0, text);
        if (leaf.table() == NamespaceTable.FILES) {
            return files(query, leaf, access, text, List.of());
        }
        if (!plain && leaf.table().hasEntries() && access.way() == TableScan.Way.KEY) {
            access = RowKeys.refine(access, query.conditions(),
                    new KeyAccessFinder(leaf.table(), 0, ExprCompiler.plain(), text), text);
        }
        PlanNode node = table(query, leaf, access, text);
        if (plain || leaf.table() != NamespaceTable.XATTRS || access.points() > 1) {
            return node;
        }
        KeyAccess byValue = new KeyAccessFinder(leaf.table(), 0, ExprCompiler.plain(), text)
                .findByValue(query.conditions());
        return byValue == null ? node : choice(node, table(query, leaf, byValue, text), byValue.bounds(), leaf);
    }

    private PlanNode files(LeafQuery query, LeafQuery.TableLeaf leaf, KeyAccess access, ExprText text,
            List<FilesByXattr> indexed) {
        List<RexNode> residual = access.residual();
        int[] columns = columns(query, residual);
        ImmutableBitSet read = read(query, residual, columns);
        int xattrs = leaf.table().column("xattrs");
        Map<Boolean, List<RexNode>> late = residual.stream().collect(Collectors
                .partitioningBy(each -> !read.get(xattrs) || RelOptUtil.InputFinder.bits(each).get(xattrs)));
        PathConditions walk = new PathConditions(plain || access.parts() > 1 ? List.of() : residual, 0);
        FileScan inOrder = new FileScan(access.way(), access.bounds(), walk.bounds(), indexed,
                new FileScan.Output(masked(columns, read), residual(late.get(false), columns),
                        residual(late.get(true), columns)),
                leaf.asOf() == null ? null : ExprCompiler.plain().compile(leaf.asOf()));
        Operator scan = plain ? inOrder : inOrder.filtered(EntryFilters.of(leaf.table().columns(), residual));
        boolean bounded = !walk.used().isEmpty();
        PlanNode node = new PlanNode(bounded ? "RangeScan" : accessName(leaf.table(), access),
                detail(leaf.table().tableName() + (bounded ? " walk[" + text.all(walk.used(), " and ") + "]" : "")
                        + (indexed.isEmpty() ? "" : " or by an index"), leaf,
                        access, "", read.toArray(), text),
                List.of(), shape(leaf.rowType(), columns),
                Math.max(1, access.rows() / (bounded ? 64 : residual.isEmpty() ? 1 : 4)),
                access.way() == TableScan.Way.KEY && indexed.isEmpty()
                        ? new RowOrdering(List.of(0, 1), access.single()).project(columns)
                        : RowOrdering.NONE,
                scan);
        return projected(node, query, columns, text);
    }

    /** Two plans for the same rows, the first of which is for mounts without the index. */
    private static PlanNode choice(PlanNode otherwise, PlanNode byValue, KeyBounds bounds, LeafQuery.TableLeaf leaf) {
        Expr asOf = leaf.asOf() == null ? null : ExprCompiler.plain().compile(leaf.asOf());
        return PlanNode.choice(byValue, otherwise, byValue,
                new IndexChoice(IndexChoice.ofAttributes(bounds, asOf), byValue.operator(), otherwise.operator()));
    }

    private PlanNode table(LeafQuery query, LeafQuery.TableLeaf leaf, KeyAccess access, ExprText text) {
        NamespaceTable table = leaf.table();
        int[] columns = columns(query, access.residual());
        List<BlockConditions.Condition> early = new ArrayList<>();
        List<RexNode> late = new ArrayList<>();
        boolean scansEntries = !plain && table.hasEntries() && access.way() == TableScan.Way.KEY
                && access.parts() <= PARENT + 1;
        KeyAccess names = scansEntries ? directoryAccess(access.residual(), text) : null;
        for (RexNode condition : access.residual()) {
            BlockConditions.Condition found = scansEntries
                    ? new BlockConditionFinder(leaf.rowType().getFieldNames()).find(condition)
                    : null;
            if (found == null) {
                late.add(condition);
            } else {
                early.add(found);
            }
        }
        int portable = Portability.prefix(late);
        Expr residual = residual(late.subList(0, portable), columns);
        Expr unportable = residual(late.subList(portable, late.size()), columns);
        Expr asOf = leaf.asOf() == null ? null : ExprCompiler.plain().compile(leaf.asOf());
        ImmutableBitSet read = read(query, access.residual(), columns);
        int[] ofRows = masked(columns, read.intersect(query.projects() == null && query.needed() == null
                ? read
                : columnsOfRows(query, late)));
        String detail = detail(table.tableName(), leaf, access, names == null ? "" : names.text(), read.toArray(),
                text);
        Operator scan = RegionScan.of(new TableScan(table, access.way(), access.bounds(),
                names == null ? KeyBounds.ALL : names.bounds(), ofRows, early, residual, asOf),
                detail + Arrays.toString(ofRows) + portable);
        ImmutableBitSet constants = access.single();
        RowOrdering ordering = access.way() == TableScan.Way.KEY
                ? new RowOrdering(IntStream.range(0, table.keyColumns()).boxed().toList(), constants).project(columns)
                : isOneIndexedValue(access) ? BY_INODE.project(columns) : RowOrdering.NONE;
        double rows = Math.max(1, access.rows() * (access.residual().isEmpty() ? 1 : 0.25));
        PlanNode node = new PlanNode(accessName(table, access), detail, List.of(), shape(leaf.rowType(), columns), rows,
                ordering, unportable == null ? scan : RowOperators.filter(scan, unportable));
        return projected(node, query, columns, text);
    }

    private static boolean isOneIndexedValue(KeyAccess access) {
        return access.way() == TableScan.Way.VALUE && access.points() == access.parts()
                && access.bounds().parts().stream().allMatch(part -> part.spans().size() == 1);
    }

    private static String detail(String name, LeafQuery.TableLeaf leaf, KeyAccess access, String names, int[] columns,
            ExprText text) {
        StringBuilder out = new StringBuilder(name);
        if (!access.text().isEmpty()) {
            out.append(" key[").append(access.text()).append(']');
        }
        if (!names.isEmpty()) {
            out.append(" in each directory[").append(names).append(']');
        }
        out.append(" columns(").append(String.join(", ",
                IntStream.of(columns).mapToObj(i -> leaf.rowType().getFieldNames().get(i)).toList())).append(')');
        if (!access.residual().isEmpty()) {
            out.append(" filter(").append(text.all(access.residual(), " and ")).append(')');
        }
        if (leaf.asOf() != null) {
            out.append(" as of ").append(text.of(leaf.asOf()));
        }
        return out.toString();
    }

    static String accessName(NamespaceTable table, KeyAccess access) {
        if (access.way() != TableScan.Way.KEY) {
            return access.way() == TableScan.Way.INODE ? "InodeLookup" : "IndexScan";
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

    private PlanNode function(LeafQuery query, LeafQuery.FunctionLeaf leaf) {
        TableFunction function = leaf.function();
        ExprText text = ExprText.of(leaf.rowType().getFieldNames());
        List<RexNode> conditions = query.conditions();
        KeyBounds names = KeyBounds.ALL;
        String bounds = "";
        if (function == TableFunction.READDIRPLUS && !plain) {
            KeyAccess access = directoryAccess(conditions, text);
            names = access.bounds();
            conditions = access.residual();
            bounds = access.text().isEmpty() ? "" : " key[" + access.text() + "]";
        }
        RexNode depth = function == TableFunction.SUBTREE && !plain ? depthLimit(conditions) : null;
        int[] columns = columns(query, conditions);
        ExprCompiler compiler = ExprCompiler.plain();
        ImmutableBitSet read = read(query, conditions, columns);
        FunctionScans.Call call = new FunctionScans.Call(function, compiler.compileAll(leaf.arguments()),
                !OuterValue.isIn(leaf.arguments().toArray(RexNode[]::new)), masked(columns, read), names,
                depth == null ? null : compiler.compile(depth),
                residual(conditions, columns),
                function == TableFunction.SUBTREE && !plain && Portability.arePortable(leaf.arguments())
                        ? EntryFilters.of(function.columns(), conditions)
                        : EntryFilter.UNKNOWN);
        RowOrdering ordering = RowOrdering.NONE;
        if (function == TableFunction.READDIRPLUS) {
            ordering = new RowOrdering(List.of(0, 1, 2), ImmutableBitSet.of(0, 1)).project(columns);
        }
        String detail = function.name() + "(" + shownArguments(leaf) + ")" + bounds + " columns("
                + String.join(", ",
                        IntStream.of(read.toArray()).mapToObj(i -> leaf.rowType().getFieldNames().get(i)).toList())
                + ")" + (depth == null ? "" : " depth <= " + text.of(depth))
                + (conditions.isEmpty() ? "" : " filter(" + text.all(conditions, " and ") + ")");
        double rows = switch (function) {
            case READDIRPLUS -> 64;
            case SUBTREE -> 100_000;
            case DU, WATCH_SUBTREE -> 64;
            case SNAPSHOT_DIFF -> 1_000;
            case STORES, TRANSACTION_LOCKS -> 4;
            case ROOT_EVENTS -> 1_000;
            case USERS, NODES, REGIONS, GENERATE_SERIES -> 16;
            case SNAPSHOT_SUBTREE, RETIRE_SNAPSHOT, RESTORE_SUBTREE, CLONE_SUBTREE -> 1;
        };
        PlanNode node = new PlanNode("Function", detail, List.of(), shape(leaf.rowType(), columns), rows, ordering,
                FunctionScans.of(call));
        return projected(node, query, columns, text);
    }

    /** Bounds of names: as if mount and parent were known points. */
    private KeyAccess directoryAccess(List<RexNode> conditions, ExprText text) {
        KeyAccessFinder finder = new KeyAccessFinder(NamespaceTable.ENTRIES, 0, ExprCompiler.plain(), text);
        return finder.findNames(conditions);
    }

    static String shownArguments(LeafQuery.FunctionLeaf leaf) {
        List<String> shown = new ArrayList<>();
        for (int i = 0; i < leaf.arguments().size(); i++) {
            RexNode argument = leaf.arguments().get(i);
            if (!(argument instanceof RexLiteral literal && literal.isNull())) {
                shown.add(leaf.function().parameters().get(i).name() + " => "
                        + ExprText.of(List.of()).of(argument));
            }
        }
        return String.join(", ", shown);
    }

    /** An upper bound of SUBTREE's depth; the condition stays a residual as well. */
    private static RexNode depthLimit(List<RexNode> conditions) {
        for (RexNode condition : conditions) {
            if (!(condition instanceof RexCall call) || call.getOperands().size() != 2
                    || !(call.getOperands().get(0) instanceof RexInputRef ref) || ref.getIndex() != 1) {
                continue;
            }
            RexNode bound = call.getOperands().get(1);
            switch (call.getKind()) {
                case LESS_THAN, LESS_THAN_OR_EQUAL, EQUALS -> {
                    if (RelOptUtil.InputFinder.bits(bound).isEmpty()) {
                        return bound;
                    }
                }
                case SEARCH -> {
                    List<Conditions.Interval> intervals = Conditions.intervals(
                            ((RexLiteral) bound).getValueAs(Sarg.class));
                    boolean open = intervals.stream().anyMatch(i -> i.high() == null);
                    if (!open && intervals.getLast().high() instanceof Long most) {
                        return new org.apache.calcite.rex.RexBuilder(
                                new org.apache.calcite.jdbc.JavaTypeFactoryImpl()).makeBigintLiteral(
                                        java.math.BigDecimal.valueOf(most));
                    }
                }
                default -> {
                }
            }
        }
        return null;
    }

    /** The columns whose values are really read. */
    private static ImmutableBitSet read(LeafQuery query, List<RexNode> residual, int[] columns) {
        ImmutableBitSet all = ImmutableBitSet.of(columns);
        if (query.projects() != null || query.needed() == null) {
            return all;
        }
        return query.needed().union(RelOptUtil.InputFinder.bits(residual, null)).intersect(all);
    }

    /** What is looked at once there is a row. */
    private static ImmutableBitSet columnsOfRows(LeafQuery query, List<RexNode> late) {
        ImmutableBitSet wanted = query.projects() == null
                ? query.needed()
                : RelOptUtil.InputFinder.bits(query.projects(), null);
        return wanted.union(RelOptUtil.InputFinder.bits(late, null));
    }

    /** -1 for columns that keep their place in the row but are not read. */
    private static int[] masked(int[] columns, ImmutableBitSet read) {
        return IntStream.of(columns).map(i -> read.get(i) ? i : -1).toArray();
    }

    /** The columns that residual and projection look at, ascending. */
    static int[] columns(LeafQuery query, List<RexNode> residual) {
        if (query.projects() == null) {
            return IntStream.range(0, query.leaf().rowType().getFieldCount()).toArray();
        }
        List<RexNode> seen = new ArrayList<>(query.projects());
        seen.addAll(residual);
        return RelOptUtil.InputFinder.bits(seen, null).toArray();
    }

    private Expr residual(List<RexNode> conditions, int[] columns) {
        return conditions.isEmpty() ? null : conjunction(conditions, compiler(columns));
    }

    public static Expr conjunction(List<RexNode> conditions, ExprCompiler compiler) {
        if (conditions.size() == 1) {
            return compiler.compile(conditions.getFirst());
        }
        Expr[] all = compiler.compileAll(conditions).toArray(Expr[]::new);
        return (row, frame) -> {
            for (Expr each : all) {
                if (!each.holds(row, frame)) {
                    return false;
                }
            }
            return true;
        };
    }

    private ExprCompiler compiler(int[] columns) {
        return new ExprCompiler(i -> java.util.Arrays.binarySearch(columns, i));
    }

    RelDataType shape(RelDataType rowType, int[] columns) {
        RelDataTypeFactory.Builder shape = types.builder();
        for (int column : columns) {
            shape.add(rowType.getFieldList().get(column));
        }
        return shape.build();
    }

    /** What {@link Operator#entryColumns} says of the projection of a scan that says {@code scanned}. */
    private static List<EntryColumn> entryColumns(List<RexNode> projects, int[] columns, List<EntryColumn> scanned) {
        if (scanned == null) {
            return null;
        }
        List<EntryColumn> each = new ArrayList<>();
        for (RexNode project : projects) {
            each.add(switch (project) {
                case RexInputRef ref -> scanned.get(java.util.Arrays.binarySearch(columns, ref.getIndex()));
                case RexCall call when call.getOperator().getName().equals("SPLIT_PART")
                        && call.getOperands().get(0) instanceof RexInputRef ref
                        && call.getOperands().get(1) instanceof RexLiteral delimiter && !delimiter.isNull()
                        && call.getOperands().get(2) instanceof RexLiteral part && !part.isNull() ->
                    EntryColumn.part(scanned.get(java.util.Arrays.binarySearch(columns, ref.getIndex())),
                            (String) ExprCompiler.value(delimiter), Values.whole(ExprCompiler.value(part)));
                default -> null;
            });
        }
        return each;
    }

    private PlanNode projected(PlanNode scan, LeafQuery query, int[] columns, ExprText text) {
        if (query.projects() == null) {
            return scan;
        }
        List<RexNode> projects = query.projects();
        int[] source = new int[projects.size()];
        boolean plain = true;
        boolean identity = projects.size() == columns.length;
        for (int i = 0; i < source.length; i++) {
            source[i] = projects.get(i) instanceof RexInputRef ref
                    ? java.util.Arrays.binarySearch(columns, ref.getIndex())
                    : -1;
            plain &= source[i] >= 0;
            identity &= source[i] == i;
        }
        if (identity) {
            return new PlanNode(scan.name(), scan.detail(), scan.inputs(), query.type(), scan.rows(), scan.ordering(),
                    scan.operator());
        }
        Operator operator = plain
                ? RowOperators.fields(scan.operator(), source)
                : RowOperators.project(scan.operator(), compiler(columns).compileAll(projects),
                        entryColumns(projects, columns, scan.operator().entryColumns()));
        String detail = text.all(projects, ", ");
        return new PlanNode("Project", detail, List.of(scan), query.type(), scan.rows(),
                scan.ordering().project(source),
                Portability.arePortable(projects) ? RegionScan.project(scan.operator(), operator, detail) : operator);
    }
}
