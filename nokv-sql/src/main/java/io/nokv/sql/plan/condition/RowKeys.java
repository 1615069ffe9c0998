package io.nokv.sql.plan.condition;

import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyBounds.Part;
import io.nokv.sql.exec.bounds.KeyBounds.Span;
import io.nokv.sql.exec.scan.TableScan.Way;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.row.RowComparison;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** Improves the access to a table of entries with conditions that span several key columns. */
public final class RowKeys {
    private static final int MOUNT = 0;
    private static final int PARENT = 1;
    private static final int NAME = 2;

    private RowKeys() {}

    /** Narrows {@code access}, which the conditions on single columns give. */
    public static KeyAccess refine(KeyAccess access, List<RexNode> conditions, KeyAccessFinder finder, ExprText text) {
        if (access.single().get(PARENT) && access.points() > NAME) {
            return access;
        }
        for (RexNode condition : conditions) {
            KeyAccess listed = condition.isA(SqlKind.OR) ? listed(condition, conditions, finder, text) : null;
            if (listed != null) {
                return listed;
            }
        }
        return access.parts() > NAME ? access : withEdges(access, text);
    }

    /** Returns lookups for an OR whose terms all fix parent and name, or null for any other OR. */
    private static @Nullable KeyAccess listed(RexNode or, List<RexNode> conditions, KeyAccessFinder finder,
            ExprText text) {
        List<KeyBounds> pairs = new ArrayList<>();
        List<Span> parents = new ArrayList<>();
        List<Span> names = new ArrayList<>();
        boolean exact = true;
        for (RexNode term : RelOptUtil.disjunctions(or)) {
            List<RexNode> rest = new ArrayList<>(RelOptUtil.conjunctions(term));
            Part parent = finder.takePoints(PARENT, rest, new ArrayList<>());
            Part name = parent == null ? null : finder.takePoints(NAME, rest, new ArrayList<>());
            if (parent == null || name == null) {
                return null;
            }
            pairs.add(new KeyBounds(List.of(parent, name)));
            parents.addAll(parent.spans());
            names.addAll(name.spans());
            exact &= rest.isEmpty();
        }
        List<RexNode> residual = new ArrayList<>(conditions);
        List<String> shown = new ArrayList<>();
        if (exact) {
            residual.remove(or);
        }
        Part mount = finder.takePoints(MOUNT, residual, shown);
        boolean oneMount = mount != null && mount.spans().size() == 1 && !mount.spans().getFirst().several();
        String bounds = (mount == null ? "every mount" : shown.getFirst()) + " and " + text.of(or);
        List<Part> parts = List.of(mount == null ? Part.EVERY : mount, new Part(parents), new Part(names));
        return new KeyAccess(Way.KEY, new KeyBounds(parts, List.of(), pairs), parts.size(), mount == null ? 2 : 3,
                oneMount ? ImmutableBitSet.of(MOUNT) : ImmutableBitSet.of(), List.copyOf(residual), pairs.size(),
                bounds);
    }

    private static KeyAccess withEdges(KeyAccess access, ExprText text) {
        List<EntryEdge> edges = new ArrayList<>();
        String shown = access.text().isEmpty() ? "every mount" : access.text();
        for (RexNode condition : access.residual()) {
            EntryEdge edge = condition instanceof RexCall call && call.getOperator() instanceof RowComparison operator
                    ? edge(call, operator)
                    : null;
            if (edge != null && edges.stream().noneMatch(other -> other.lower() == edge.lower())) {
                edges.add(edge);
                shown += shown.contains(text.of(condition)) ? "" : " and " + text.of(condition);
            }
        }
        if (edges.isEmpty()) {
            return access;
        }
        List<Part> parts = new ArrayList<>(access.parts() == 0 ? List.of(Part.EVERY) : access.bounds().parts());
        if (parts.size() == PARENT) {
            parts.add(new Part(List.of(new Span(null, false, null, false))));
        }
        return new KeyAccess(Way.KEY, new KeyBounds(List.copyOf(parts), edges, List.of()), parts.size(),
                access.points(), access.single(), access.residual(), access.rows(), shown);
    }

    /** Returns the edge of a comparison of (parent, name) or (mount, parent, name) with values, or null. */
    private static @Nullable EntryEdge edge(RexCall call, RowComparison operator) {
        List<RexNode> operands = call.getOperands();
        int side = operands.getFirst() instanceof RexInputRef ? 0 : 1;
        int first = operands.get(side) instanceof RexInputRef ref ? ref.getIndex() : NAME;
        if (first > PARENT || operands.size() < 2 * (NAME + 1 - first)) {
            return null;
        }
        Expr[] values = new Expr[NAME + 1];
        for (int column = first; column <= NAME; column++) {
            RexNode key = operands.get(2 * (column - first) + side);
            RexNode value = operands.get(2 * (column - first) + 1 - side);
            if (!(key instanceof RexInputRef ref) || ref.getIndex() != column
                    || !RelOptUtil.InputFinder.bits(value).isEmpty()
                    || SqlTypeUtil.inCharFamily(value.getType()) == (column == PARENT)) {
                return null;
            }
            values[column] = ExprCompiler.plain().compile(value);
        }
        return new EntryEdge(operator.isGreater() == (side == 0), values[MOUNT], values[PARENT], values[NAME]);
    }
}
