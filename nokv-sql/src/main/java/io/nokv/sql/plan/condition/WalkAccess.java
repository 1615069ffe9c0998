package io.nokv.sql.plan.condition;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The part of a tree that a walk of {@code files} or SUBTREE reads. Every condition is still checked on the rows.
 * @param realPaths the ranges that the {@code source_path} of a row must be in
 * @param used the conditions from which the bounds were taken
 */
public record WalkAccess(WalkBounds bounds, List<ColumnRange> realPaths, List<RexNode> used) {
    /**
     * Returns the bounds that the conditions give.
     *
     * @param byParent whether the walk can start at a directory that is given by its inode
     */
    public static WalkAccess of(TableConditions conditions, boolean byParent) {
        int path = conditions.column("path");
        List<Restriction> paths = conditions.on(path);
        List<Fact.Glob> glob = conditions.facts(Fact.Glob.class).stream().filter(each -> each.column() == path).limit(1)
                .toList();
        List<Restriction> depths = conditions.on(conditions.column("depth")).stream()
                .filter(each -> each.spans().stream().allMatch(span -> span.high() != null)).toList();
        List<Restriction> parent = conditions.on(conditions.column("parent")).stream()
                .filter(each -> byParent && each.isOnePoint()).limit(1).toList();
        List<Fact.RealPath> real = conditions.facts(Fact.RealPath.class);
        return new WalkAccess(
                new WalkBounds(paths.stream().map(Restriction::range).toList(),
                        glob.isEmpty() ? null : glob.getFirst().pattern(),
                        depths.stream().map(Restriction::range).toList(),
                        parent.isEmpty() ? null : parent.getFirst().spans().getFirst().low()),
                real.stream().map(Fact.RealPath::range).toList(),
                Stream.of(paths, real, glob, depths, parent).<Fact>flatMap(List::stream).map(Fact::condition)
                        .distinct().toList());
    }

    /** Returns whether the walk is limited to a directory, a prefix, a closed range or a pattern. */
    public boolean isNarrow() {
        return bounds.glob() != null || bounds.parent() != null || bounds.paths().stream().anyMatch(range -> range
                .spans().stream().allMatch(span -> span.prefix() || (span.low() != null && span.high() != null)));
    }

    /** Returns whether the walk of some conditions can read the whole tree of a directory. It evaluates the bounds if they are constant. */
    public static boolean mayReadWholeDirectory(TableConditions conditions, WalkBounds bounds) {
        boolean areConstant = conditions.on(conditions.column("path")).stream().allMatch(Restriction::isConstant)
                && conditions.facts(Fact.Glob.class).stream().allMatch(glob -> glob.condition() instanceof RexCall call
                        && call.getOperands().getLast() instanceof RexLiteral);
        try {
            return areConstant ? bounds.wholeDirectory(null) != null : bounds.mayBeWholeDirectory();
        } catch (SqlFailure _) {
            return false; // The walk reports the invalid pattern when it runs.
        }
    }

    /**
     * Returns the prefix of the paths that the conditions select, or null if they cannot select exactly the entries below one directory. The
     * expression returns null if a pattern turns out to have other wildcards.
     */
    public static @Nullable Expr directoryPrefix(TableConditions conditions) {
        List<Restriction> paths = conditions.on(conditions.column("path"));
        Restriction only = conditions.all().size() == 1 && paths.size() == 1 ? paths.getFirst() : null;
        Expr prefix = only != null && only.isDeterministic() ? only.prefix() : null;
        if (only == null || prefix == null || !only.isConstant()) {
            return prefix;
        }
        return prefix.eval(null, null) instanceof String text && text.startsWith("/") && text.endsWith("/")
                ? prefix
                : null;
    }
}
