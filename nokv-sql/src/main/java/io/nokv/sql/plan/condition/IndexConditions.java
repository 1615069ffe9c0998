package io.nokv.sql.plan.condition;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.composite.ArrayQuantifier;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.index.IndexDomain;
import io.nokv.sql.exec.index.IndexTerms;
import io.nokv.sql.exec.index.IndexTerms.Attribute;
import io.nokv.sql.exec.index.IndexTerms.Ranges;
import io.nokv.sql.expr.Conditions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Like;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.row.RowComparison;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUnknownAs;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.Sarg;
import org.jspecify.annotations.Nullable;

/** The search for conditions that limit one indexable expression: a column, or {@code xattrs ->> name}. */
public final class IndexConditions {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final RexNode subject;
    private final IndexDomain domain;

    private IndexConditions(RexNode subject, IndexDomain domain) {
        this.subject = subject;
        this.domain = domain;
    }

    public static IndexTerms find(NamespaceTable table, RelDataType rowType, List<RexNode> conditions) {
        Map<IndexedColumn, Ranges> columns = new EnumMap<>(IndexedColumn.class);
        for (int field : RelOptUtil.InputFinder.bits(conditions, null)) {
            IndexedColumn column = IndexDefinition.indexedBy(table.columns().get(field).name());
            if (column != null) {
                IndexDomain domain = column.isText()
                        ? new IndexDomain.Texts()
                        : new IndexDomain.Numbers(column,
                                table.columns().get(field).type() == SqlTypeName.TIMESTAMP ? NANOS_PER_MILLI : 1);
                Ranges ranges = new IndexConditions(RexInputRef.of(field, rowType), domain).all(conditions);
                if (ranges != null) {
                    columns.merge(column, ranges, IndexConditions::both);
                }
            }
        }
        List<Function<Frame, List<Attribute>>> attributes = new ArrayList<>();
        conditions.stream().map(condition -> attribute(condition, table.column("xattrs"))).filter(Objects::nonNull)
                .forEach(attributes::add);
        return new IndexTerms(columns, attributes,
                conditions.stream().noneMatch(condition -> rejectsDirectories(condition, table.column("type"))));
    }

    private static boolean rejectsDirectories(RexNode condition, int type) {
        return condition instanceof RexCall call
                && call.isA(List.of(SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.SEARCH))
                && isField(call.getOperands().get(0), type) && call.getOperands().get(1) instanceof RexLiteral
                && !new ExprCompiler(_ -> 0).compile(call).holds(new Object[]{FileType.DIRECTORY.name()}, null);
    }

    private static boolean isField(RexNode node, int field) {
        return node instanceof RexInputRef ref && ref.getIndex() == field;
    }

    private static @Nullable Function<Frame, List<Attribute>> attribute(RexNode condition, int xattrs) {
        if (condition instanceof RexCall call && call.getOperands().size() == 2
                && isField(call.getOperands().get(0), xattrs) && isFixed(call.getOperands().get(1))) {
            Expr operand = compile(call.getOperands().get(1));
            return switch (call.getOperator().getName()) {
                case "?", "jsonb_exists" -> frame -> operand.eval(null, frame) instanceof String name
                        ? List.of(new Attribute(name, List.of(PathRange.ALL)))
                        : List.of();
                case "@>", "jsonb_contains" -> frame -> operand.eval(null, frame) instanceof Jsonb object
                        ? object.members().stream().map(IndexConditions::contained).toList()
                        : List.of();
                default -> null;
            };
        }
        RexCall member = firstMember(condition, xattrs);
        Ranges ranges = member == null
                ? null
                : new IndexConditions(member, new IndexDomain.AttributeValues()).ranges(condition);
        if (member == null || ranges == null) {
            return null;
        }
        Expr name = compile(member.getOperands().get(1));
        return frame -> name.eval(null, frame) instanceof String text
                ? List.of(new Attribute(text, ranges.of(frame)))
                : List.of();
    }

    private static Attribute contained(Map.Entry<String, Jsonb> member) {
        String text = member.getValue().unquoted();
        return new Attribute(member.getKey(), new IndexDomain.AttributeValues().between(text, true, text, true));
    }

    /** Returns the first {@code xattrs ->> name} in an expression, or null. */
    private static @Nullable RexCall firstMember(RexNode node, int xattrs) {
        if (!(node instanceof RexCall call)) {
            return null;
        }
        if (call.getOperator().getName().equals("->>") && isField(call.getOperands().get(0), xattrs)) {
            return isFixed(call.getOperands().get(1)) ? call : null;
        }
        return call.getOperands().stream().map(operand -> firstMember(operand, xattrs)).filter(Objects::nonNull)
                .findFirst().orElse(null);
    }

    private static boolean isFixed(RexNode node) {
        return RelOptUtil.InputFinder.bits(node).isEmpty() && RexUtil.isDeterministic(node);
    }

    private static Expr compile(RexNode node) {
        return ExprCompiler.plain().compile(node);
    }

    private static Ranges both(Ranges first, Ranges second) {
        return frame -> PathRange.intersection(first.of(frame), second.of(frame));
    }

    private @Nullable Ranges all(List<RexNode> conditions) {
        List<Ranges> each = conditions.stream().map(this::ranges).filter(Objects::nonNull).toList();
        return each.isEmpty()
                ? null
                : frame -> each.stream().map(ranges -> ranges.of(frame)).reduce(PathRange::intersection).orElseThrow();
    }

    private @Nullable Ranges any(List<RexNode> conditions) {
        List<Ranges> each = conditions.stream().map(this::ranges).takeWhile(Objects::nonNull).toList();
        return each.size() < conditions.size()
                ? null
                : frame -> PathRange.union(each.stream().flatMap(ranges -> ranges.of(frame).stream()).toList());
    }

    private @Nullable Ranges ranges(RexNode condition) {
        if (!(condition instanceof RexCall call) || call.getOperands().isEmpty()) {
            return null;
        }
        List<RexNode> operands = call.getOperands();
        if (call.isA(SqlKind.AND) || call.isA(SqlKind.OR)) {
            return call.isA(SqlKind.AND) ? all(operands) : any(operands);
        }
        boolean isFirst = isSubject(operands.getFirst());
        if (call.getOperator() instanceof RowComparison rows) {
            return comparison(isFirst, operands,
                    rows.isGreater() ? SqlKind.GREATER_THAN_OR_EQUAL : SqlKind.LESS_THAN_OR_EQUAL);
        }
        if (call.isA(SqlKind.EQUALS) || call.isA(SqlKind.ORDER_COMPARISON)) {
            return comparison(isFirst, operands, call.getKind());
        }
        if (!isFirst || !operands.stream().skip(1).allMatch(IndexConditions::isFixed)) {
            return null;
        }
        return switch (call.getKind()) {
            case IS_NULL -> constant(domain.nulls());
            case IS_NOT_NULL -> constant(domain.between(null, false, null, false));
            case SEARCH -> search(Objects.requireNonNull(((RexLiteral) operands.get(1)).getValueAs(Sarg.class)));
            default -> pattern(call);
        };
    }

    private boolean isSubject(RexNode node) {
        if (node instanceof RexCall cast && cast.isA(SqlKind.CAST)) {
            RexNode operand = cast.getOperands().getFirst();
            return RexUtil.isLosslessCast(cast) && isOfSameKind(cast.getType()) && isSubject(operand);
        }
        return node.equals(subject);
    }

    private boolean isOfSameKind(RelDataType type) {
        RelDataType own = subject.getType();
        return SqlTypeUtil.isNumeric(own)
                ? SqlTypeUtil.isNumeric(type)
                : SqlTypeUtil.inCharFamily(own)
                        ? SqlTypeUtil.inCharFamily(type)
                        : type.getSqlTypeName() == own.getSqlTypeName();
    }

    private static @Nullable Ranges constant(@Nullable List<PathRange> ranges) {
        return ranges == null ? null : _ -> ranges;
    }

    private @Nullable Ranges comparison(boolean isFirst, List<RexNode> operands, SqlKind written) {
        RexNode other = operands.get(isFirst ? 1 : 0);
        if (!(isFirst || isSubject(operands.get(1))) || !isFixed(other) || !isOfSameKind(other.getType())) {
            return null;
        }
        SqlKind kind = isFirst ? written : written.reverse();
        boolean hasLow = kind != SqlKind.LESS_THAN && kind != SqlKind.LESS_THAN_OR_EQUAL;
        boolean hasHigh = kind != SqlKind.GREATER_THAN && kind != SqlKind.GREATER_THAN_OR_EQUAL;
        boolean included = kind != SqlKind.LESS_THAN && kind != SqlKind.GREATER_THAN;
        return withValue(other,
                value -> domain.between(hasLow ? value : null, included, hasHigh ? value : null, included));
    }

    private static Ranges withValue(RexNode operand, Function<Object, List<PathRange>> ranges) {
        Expr value = compile(operand);
        return frame -> {
            Object given = value.eval(null, frame);
            return given == null ? List.of() : ranges.apply(given);
        };
    }

    private @Nullable Ranges search(Sarg<?> sarg) {
        List<PathRange> nulls = sarg.nullAs == RexUnknownAs.TRUE ? domain.nulls() : List.of();
        if (nulls == null) {
            return null;
        }
        List<PathRange> ranges = new ArrayList<>(nulls);
        Conditions.intervals(sarg).forEach(
                each -> ranges
                        .addAll(domain.between(each.low(), each.lowIncluded(), each.high(), each.highIncluded())));
        return constant(PathRange.union(ranges));
    }

    private @Nullable Ranges pattern(RexCall call) {
        List<RexNode> operands = call.getOperands();
        if (call.getOperator() instanceof ArrayQuantifier any && any.isMembership()) {
            Expr values = ArrayQuantifier.keys(compile(operands.get(1)));
            return frame -> PathRange.union(((List<?>) values.eval(null, frame)).stream()
                    .flatMap(value -> domain.between(value, true, value, true).stream()).toList());
        }
        if (call.getOperator() instanceof SqlLikeOperator like && call.isA(SqlKind.LIKE) && !like.isNegated()
                && like.isCaseSensitive()) {
            Expr pattern = compile(operands.get(1));
            Expr escape = operands.size() > 2 ? compile(operands.get(2)) : (_, _) -> "";
            return frame -> pattern.eval(null, frame) instanceof String text
                    && escape.eval(null, frame) instanceof String mark ? like(Like.of(text, mark, false)) : List.of();
        }
        return call.getOperator().getName().equals("STARTS_WITH")
                ? withValue(operands.get(1), prefix -> domain.startingWith((String) prefix))
                : null;
    }

    private List<PathRange> like(Like like) {
        return like.isExact()
                ? domain.between(like.prefix(), true, like.prefix(), true)
                : domain.startingWith(like.prefix());
    }
}
