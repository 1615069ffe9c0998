package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.tree.FileScan;
import io.nokv.sql.expr.Conditions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Like;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.Sarg;
import org.jspecify.annotations.Nullable;

/** The search for conditions that limit a walk of the table {@code files}. Every condition is still checked on the rows. */
public final class PathConditions {
    private static final int PATH = NamespaceTable.FILES.column("path");
    private static final int DEPTH = NamespaceTable.FILES.column("depth");
    private static final int PARENT = NamespaceTable.FILES.column("parent");
    /** The literal characters at the start of an anchored regular expression. A quantifier makes the last one optional. */
    private static final Pattern ANCHORED = Pattern.compile("\\^([\\w/=:,@ -]*)(?![*?{])[^|]*+");

    private final int offset;
    private final List<RexNode> used = new ArrayList<>();
    private final FileScan.Bounds bounds;

    /** The ranges that a condition allows in one execution, sorted and disjoint. */
    private interface Ranges {
        List<PathRange> of(Frame frame);
    }

    /** @param offset where the table's columns start among the fields of the conditions */
    public PathConditions(List<RexNode> conditions, int offset) {
        this.offset = offset;
        conditions.stream().filter(condition -> ranges(condition) != null).forEach(used::add);
        Ranges ranges = all(used);
        Expr glob = first(conditions,
                call -> call.getOperator().getName().equals(DatasetFunctions.PATH_MATCHES) ? argument(call) : null);
        Expr depth = first(conditions, call -> number(call, DEPTH,
                Set.of(SqlKind.EQUALS, SqlKind.LESS_THAN, SqlKind.LESS_THAN_OR_EQUAL)));
        Expr parent = first(conditions, call -> number(call, PARENT, Set.of(SqlKind.EQUALS)));
        bounds = new FileScan.Bounds(ranges == null ? null : (_, frame) -> ranges.of(frame), glob, depth, parent);
    }

    public FileScan.Bounds bounds() {
        return bounds;
    }

    /** Returns the conditions from which the bounds were taken. */
    public List<RexNode> used() {
        return used;
    }

    private @Nullable Expr first(List<RexNode> conditions, Function<RexCall, @Nullable Expr> bound) {
        for (RexNode condition : conditions) {
            Expr found = condition instanceof RexCall call ? bound.apply(call) : null;
            if (found != null) {
                used.add(condition);
                return found;
            }
        }
        return null;
    }

    private @Nullable Expr number(RexCall call, int column, Set<SqlKind> comparisons) {
        int side = sideOf(call, column);
        return side >= 0 && comparisons.contains(side == 0 ? call.getKind() : call.getKind().reverse())
                && SqlTypeUtil.isIntType(call.getOperands().get(1 - side).getType()) ? operand(call, 1 - side) : null;
    }

    /** Returns which operand is the column if all others are known before the table is read, and otherwise -1. */
    private int sideOf(RexCall call, int column) {
        int side = -1;
        for (int i = 0; i < call.getOperands().size(); i++) {
            RexNode operand = call.getOperands().get(i);
            while (operand instanceof RexCall cast && cast.getKind() == SqlKind.CAST
                    && RexUtil.isLosslessCast(cast)) {
                operand = cast.getOperands().getFirst();
            }
            if (side < 0 && operand instanceof RexInputRef ref && ref.getIndex() == offset + column) {
                side = i;
            } else if (RelOptUtil.InputFinder.bits(operand).nextSetBit(offset) >= 0) {
                return -1;
            }
        }
        return call.getOperands().size() < 2 || side > 1 ? -1 : side;
    }

    private static Expr operand(RexCall call, int index) {
        return ExprCompiler.plain().compile(call.getOperands().get(index));
    }

    /** Returns the second operand of a call whose first is the path. */
    private @Nullable Expr argument(RexCall call) {
        return sideOf(call, PATH) == 0 ? operand(call, 1) : null;
    }

    private @Nullable Ranges all(List<RexNode> conditions) {
        List<Ranges> each = conditions.stream().map(this::ranges).filter(Objects::nonNull).toList();
        return each.isEmpty()
                ? null
                : frame -> each.stream().map(ranges -> ranges.of(frame)).reduce(PathRange::intersection).orElseThrow();
    }

    private @Nullable Ranges ranges(RexNode condition) {
        if (!(condition instanceof RexCall call)) {
            return null;
        }
        if (call.getKind() == SqlKind.AND) {
            return all(call.getOperands());
        }
        if (call.getKind() == SqlKind.OR) {
            List<Ranges> terms = call.getOperands().stream().map(this::ranges).takeWhile(Objects::nonNull).toList();
            return terms.size() < call.getOperands().size()
                    ? null
                    : frame -> PathRange.union(terms.stream().flatMap(term -> term.of(frame).stream()).toList());
        }
        int side = sideOf(call, PATH);
        if (side < 0) {
            return null;
        }
        return switch (side == 0 ? call.getKind() : call.getKind().reverse()) {
            case EQUALS -> range(call, 1 - side, text -> PathRange.between(text, text));
            case GREATER_THAN, GREATER_THAN_OR_EQUAL -> range(call, 1 - side, text -> PathRange.between(text, null));
            case LESS_THAN, LESS_THAN_OR_EQUAL -> range(call, 1 - side, text -> PathRange.between(null, text));
            default -> side == 0 ? pattern(call) : null;
        };
    }

    private static @Nullable Ranges pattern(RexCall call) {
        if (call.getKind() == SqlKind.SEARCH) {
            List<PathRange> ranges = PathRange.union(
                    Conditions.intervals(((RexLiteral) call.getOperands().get(1)).getValueAs(Sarg.class)).stream()
                            .map(each -> PathRange.between((String) each.low(), (String) each.high())).toList());
            return _ -> ranges;
        }
        if (call.getOperator() instanceof SqlLikeOperator like && call.getKind() == SqlKind.LIKE) {
            return like.isNegated() || !like.isCaseSensitive() ? null : like(call);
        }
        return switch (call.getOperator().getName()) {
            case "STARTS_WITH" -> range(call, 1, PathRange::startingWith);
            case "~" -> range(call, 1, expression -> {
                Matcher start = ANCHORED.matcher(expression);
                return start.matches() ? PathRange.startingWith(start.group(1)) : PathRange.ALL;
            });
            default -> null;
        };
    }

    private static Ranges like(RexCall call) {
        Expr pattern = operand(call, 1);
        Expr escape = call.getOperands().size() > 2 ? operand(call, 2) : (_, _) -> "";
        return frame -> pattern.eval(null, frame) instanceof String text
                && escape.eval(null, frame) instanceof String mark
                        ? List.of(PathRange.startingWith(Like.of(text, mark, false).prefix()))
                        : List.of();
    }

    private static Ranges range(RexCall call, int operand, Function<String, PathRange> range) {
        Expr value = operand(call, operand);
        return frame -> value.eval(null, frame) instanceof String text ? List.of(range.apply(text)) : List.of();
    }
}
