package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.SourceColumn;
import io.nokv.sql.composite.ArrayQuantifier;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.KeyBounds.Span;
import io.nokv.sql.expr.Conditions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Like;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.plan.condition.Fact.Subject;
import io.nokv.sql.row.RowComparison;
import io.nokv.sql.typing.ComparisonRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUnknownAs;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.calcite.util.Sarg;
import org.jspecify.annotations.Nullable;

/**
 * The extraction of {@link Fact}s from conditions. No other class of the planner matches the operators of a table's conditions. A bound can be any
 * expression that does not read the table: a literal, a parameter, an outer value or a field of the other side of a join.
 */
final class ConditionAnalyzer {
    /** The literal characters at the start of an anchored regular expression. A quantifier makes the last one optional. */
    private static final Pattern ANCHORED = Pattern.compile("\\^([\\w/=:,@ -]*)(?![*?{])[^|]*+");
    private static final Span EVERY_VALUE = new Span(null, false, null, false);

    private final RelDataType rowType;
    private final int offset;
    /** The columns {@code files.xattrs} and {@code xattrs.text}; -1 in other tables. */
    private final int xattrs;
    private final int attributeText;

    ConditionAnalyzer(RelDataType rowType, int offset) {
        this.rowType = rowType;
        this.offset = offset;
        this.xattrs = rowType.getFieldNames().indexOf("xattrs");
        this.attributeText = rowType.getFieldNames().indexOf("text");
    }

    List<Fact> factsOf(RexNode condition) {
        List<Fact> facts = boundsOf(condition);
        if (offset == 0 && (xattrs >= 0 || attributeText >= 0)) {
            addValueTest(condition, facts);
        }
        if (offset == 0 && xattrs >= 0 && RexUtil.findOperatorCall(FunctionOperator.CONTENT_OF, condition) != null) {
            addRealPaths(condition, facts);
        }
        return facts;
    }

    private List<Fact> boundsOf(RexNode condition) {
        List<Fact> facts = new ArrayList<>(1);
        if (!(condition instanceof RexCall call) || call.getOperands().isEmpty()) {
            return facts;
        }
        if (call.isA(SqlKind.OR)) {
            addDisjunction(call, facts);
        } else if (call.getOperator() instanceof RowComparison rows) {
            addComparison(call, rows.isGreater() ? SqlKind.GREATER_THAN_OR_EQUAL : SqlKind.LESS_THAN_OR_EQUAL, false,
                    facts);
            addRowBound(call, rows, facts);
        } else if (call.isA(SqlKind.BINARY_COMPARISON)) {
            addComparison(call, call.getKind(), true, facts);
        } else if (call.isA(SqlKind.NOT)) {
            if (call.getOperands().getFirst() instanceof RexCall inner) {
                addTextPattern(call, inner, true, facts);
            }
        } else {
            addTextPattern(call, call, false, facts);
            addContainment(call, facts);
            addCallOnSubject(call, facts);
        }
        return facts;
    }

    // ---- operands ---------------------------------------------------------------------------------------------

    /** Returns the column or attribute that an expression returns unchanged, or null. */
    private @Nullable Subject subjectOf(RexNode node) {
        if (node instanceof RexInputRef ref) {
            return ref.getIndex() < offset ? null : new Subject(ref.getIndex() - offset, null);
        }
        if (!(node instanceof RexCall call) || call.getOperands().isEmpty()) {
            return null;
        }
        RexNode first = call.getOperands().getFirst();
        if (ComparisonRules.paddedOperand(call) instanceof RexInputRef padded) {
            // Only users' tables have such columns, and their bounds hold with and without the padding.
            return subjectOf(padded);
        }
        if (call.isA(SqlKind.CAST)) {
            return RexUtil.isLosslessCast(call) && areOfOneKind(call, first) ? subjectOf(first) : null;
        }
        return call.getOperator().getName().equals("->>") && isXattrs(first) && isText(call.getOperands().get(1))
                ? new Subject(xattrs, call.getOperands().get(1))
                : null;
    }

    private boolean isXattrs(RexNode node) {
        return xattrs >= 0 && node instanceof RexInputRef ref && ref.getIndex() == offset + xattrs;
    }

    private boolean isValue(RexNode node) {
        return RelOptUtil.InputFinder.bits(node).nextSetBit(offset) < 0;
    }

    private boolean isText(RexNode node) {
        return SqlTypeUtil.inCharFamily(node.getType()) && isValue(node);
    }

    private static boolean areOfOneKind(RexNode a, RexNode b) {
        RelDataType first = a.getType();
        RelDataType second = b.getType();
        return first.getSqlTypeName() == second.getSqlTypeName()
                || (SqlTypeUtil.isNumeric(first) && SqlTypeUtil.isNumeric(second))
                || (SqlTypeUtil.inCharFamily(first) && SqlTypeUtil.inCharFamily(second))
                || (SqlTypeUtil.isBinary(first) && SqlTypeUtil.isBinary(second));
    }

    private boolean isNullable(Subject subject) {
        return subject.attribute() != null || subject.column() == rowType.getFieldCount()
                || rowType.getFieldList().get(subject.column()).getType().isNullable();
    }

    private static Expr compile(RexNode node) {
        return ExprCompiler.plain().compile(node);
    }

    private static @Nullable Expr constant(@Nullable Object value) {
        return value == null ? null : (_, _) -> value;
    }

    // ---- comparisons ------------------------------------------------------------------------------------------

    /** Adds the range that the comparison of a call's first two operands gives. */
    private void addComparison(RexCall call, SqlKind written, boolean exact, List<Fact> facts) {
        int side = subjectOf(call.getOperands().getFirst()) == null ? 1 : 0;
        RexNode compared = call.getOperands().get(side);
        RexNode operand = call.getOperands().get(1 - side);
        Subject subject = subjectOf(compared);
        if (subject == null || !isValue(operand) || !areOfOneKind(compared, operand)) {
            return;
        }
        Expr value = compile(operand);
        SqlKind kind = side == 0 ? written : written.reverse();
        List<Span> spans = switch (kind) {
            case EQUALS -> List.of(Span.point(value));
            case IS_NOT_DISTINCT_FROM -> isNullable(subject) ? List.of() : List.of(Span.point(value));
            case NOT_EQUALS -> List.of(new Span(null, false, value, false), new Span(value, false, null, false));
            case LESS_THAN -> List.of(new Span(null, false, value, false));
            case LESS_THAN_OR_EQUAL -> List.of(new Span(null, false, value, true));
            case GREATER_THAN -> List.of(new Span(value, false, null, false));
            case GREATER_THAN_OR_EQUAL -> List.of(new Span(value, true, null, false));
            default -> List.of();
        };
        if (!spans.isEmpty()) {
            facts.add(new Restriction(call, subject, new ColumnRange(spans, false), List.of(operand),
                    exact && !compared.isA(SqlKind.CAST), kind != SqlKind.NOT_EQUALS, null));
        }
    }

    private void addRowBound(RexCall call, RowComparison operator, List<Fact> facts) {
        List<RexNode> operands = call.getOperands();
        int side = subjectOf(operands.getFirst()) == null ? 1 : 0;
        List<Integer> columns = new ArrayList<>();
        List<Expr> values = new ArrayList<>();
        for (int at = 0; offset == 0 && at < operands.size(); at += 2) {
            Subject subject = subjectOf(operands.get(at + side));
            RexNode value = operands.get(at + 1 - side);
            if (subject == null || subject.attribute() != null || !isValue(value)
                    || !areOfOneKind(operands.get(at + side), value)) {
                break;
            }
            columns.add(subject.column());
            values.add(compile(value));
        }
        if (!columns.isEmpty()) {
            facts.add(new Fact.RowBound(call, operator.isGreater() == (side == 0), columns, values));
        }
    }

    /** Adds the union of the ranges of each subject that all branches restrict. */
    private void addDisjunction(RexCall or, List<Fact> facts) {
        List<TableConditions> branches = RelOptUtil.disjunctions(or).stream()
                .map(branch -> TableConditions.of(rowType, RelOptUtil.conjunctions(branch), this::boundsOf)).toList();
        if (branches.isEmpty()) {
            return;
        }
        facts.add(new Fact.Disjunction(or, branches));
        branches.getFirst().facts(Restriction.class).stream().map(Restriction::subject).distinct()
                .map(subject -> union(or, subject, branches)).filter(Objects::nonNull).forEach(facts::add);
    }

    private static @Nullable Restriction union(RexCall or, Subject subject, List<TableConditions> branches) {
        List<Span> spans = new ArrayList<>();
        List<RexNode> operands = new ArrayList<>();
        boolean withNull = false;
        boolean exact = true;
        for (TableConditions branch : branches) {
            List<Restriction> all = branch.on(subject);
            Restriction points = Restriction.fewestPoints(all);
            List<Restriction> chosen = points == null ? Restriction.narrowest(all) : List.of(points);
            if (chosen.isEmpty()) {
                return null;
            }
            spans.addAll(Restriction.spansOf(chosen));
            chosen.forEach(each -> operands.addAll(each.operands()));
            withNull |= chosen.getFirst().range().withNull();
            exact &= chosen.size() == branch.all().size() && chosen.stream().allMatch(Restriction::exact);
        }
        return new Restriction(or, subject, new ColumnRange(spans, withNull), operands, exact, true, null);
    }

    // ---- calls whose first operand is the subject -------------------------------------------------------------

    private void addCallOnSubject(RexCall call, List<Fact> facts) {
        Subject subject = subjectOf(call.getOperands().getFirst());
        List<RexNode> arguments = call.getOperands().subList(1, call.getOperands().size());
        if (subject == null || !arguments.stream().allMatch(this::isValue)) {
            return;
        }
        String name = call.getOperator().getName();
        if (name.equals(DatasetFunctions.PATH_MATCHES) && subject.attribute() == null) {
            facts.add(new Fact.Glob(call, subject.column(), compile(arguments.getFirst())));
        } else if ((name.equals("?") || name.equals("jsonb_exists")) && isXattrs(call.getOperands().getFirst())) {
            facts.add(new Restriction(call, new Subject(xattrs, arguments.getFirst()),
                    new ColumnRange(List.of(EVERY_VALUE), false), List.of(), false, true, null));
        } else {
            Found found = rangeOf(call, subject, arguments);
            if (found != null) {
                facts.add(new Restriction(call, subject,
                        new ColumnRange(found.spans, found.withNull && isNullable(subject)), arguments,
                        found.exact && !call.getOperands().getFirst().isA(SqlKind.CAST), true, found.prefix));
            }
        }
    }

    /** The parts of a {@link Restriction} that depend on the operator. */
    private record Found(List<Span> spans, boolean withNull, boolean exact, @Nullable Expr prefix) {
        static Found of(Span span, boolean exact) {
            return new Found(List.of(span), false, exact, null);
        }

        static Found startingWith(Expr start, boolean exact, Expr prefix) {
            return new Found(List.of(Span.beginsWith(start)), false, exact, prefix);
        }
    }

    private @Nullable Found rangeOf(RexCall call, Subject subject, List<RexNode> arguments) {
        if (call.getOperator() instanceof ArrayQuantifier any && any.isMembership()) {
            return Found.of(Span.points(ArrayQuantifier.keys(compile(arguments.getFirst()))), true);
        }
        return switch (call.getKind()) {
            case IS_NULL -> new Found(List.of(), true, true, null);
            case IS_NOT_NULL -> isNullable(subject) ? Found.of(EVERY_VALUE, true) : null;
            case SEARCH -> search(Objects.requireNonNull(((RexLiteral) arguments.getFirst()).getValueAs(Sarg.class)));
            case LIKE -> isCaseSensitiveLike(call) && !((SqlLikeOperator) call.getOperator()).isNegated()
                    ? like(arguments)
                    : null;
            default -> SqlTypeUtil.inCharFamily(call.getOperands().getFirst().getType()) && arguments.size() == 1
                    ? textFunction(call.getOperator().getName(), arguments.getFirst())
                    : null;
        };
    }

    private static Found search(Sarg<?> sarg) {
        List<Span> spans = new ArrayList<>();
        for (Conditions.Interval each : Conditions.intervals(sarg)) {
            spans.add(each.isPoint()
                    ? Span.point(constant(each.low()))
                    : new Span(constant(each.low()), each.lowIncluded(), constant(each.high()), each.highIncluded()));
        }
        return new Found(spans, sarg.nullAs == RexUnknownAs.TRUE, true, null);
    }

    private static boolean isCaseSensitiveLike(RexCall call) {
        return call.isA(SqlKind.LIKE) && call.getOperator() instanceof SqlLikeOperator like && like.isCaseSensitive();
    }

    /** Returns the pattern that the arguments of LIKE give, or null unless they are valid constants. */
    private static @Nullable Like constantLike(List<RexNode> arguments) {
        String pattern = constantText(arguments.getFirst());
        String escape = arguments.size() > 1 ? constantText(arguments.get(1)) : "";
        return pattern == null || escape == null || escape.codePoints().count() > 1
                ? null
                : Like.of(pattern, escape, false);
    }

    private static @Nullable String constantText(RexNode node) {
        return node instanceof RexLiteral literal && ExprCompiler.value(literal) instanceof String text ? text : null;
    }

    private static @Nullable Found like(List<RexNode> arguments) {
        if (arguments.stream().allMatch(RexLiteral.class::isInstance)) {
            Like like = constantLike(arguments);
            if (like == null || like.prefix().isEmpty()) {
                return null;
            }
            String prefix = like.prefix();
            boolean exact = like.isPrefix();
            return like.isExact()
                    ? Found.of(Span.point((_, _) -> prefix), true)
                    : Found.startingWith((_, _) -> prefix, exact, (_, _) -> exact ? prefix : null);
        }
        Expr pattern = compile(arguments.getFirst());
        Expr escape = arguments.size() > 1 ? compile(arguments.get(1)) : (_, _) -> "";
        Expr parsed = (row, frame) -> pattern.eval(row, frame) instanceof String text
                && escape.eval(row, frame) instanceof String mark ? Like.of(text, mark, false) : null;
        return Found.startingWith((row, frame) -> parsed.eval(row, frame) instanceof Like like ? like.prefix() : null,
                false,
                (row, frame) -> parsed.eval(row, frame) instanceof Like like && like.isPrefix() ? like.prefix() : null);
    }

    private static @Nullable Found textFunction(String name, RexNode argument) {
        if (name.equals("STARTS_WITH")) {
            Expr prefix = compile(argument);
            return Found.startingWith(prefix, true, prefix);
        }
        String given = constantText(argument);
        if (!name.equals("~") || (given != null && anchoredStart(given).isEmpty())) {
            return null;
        }
        Expr expression = compile(argument);
        return Found.of(
                Span.beginsWith(
                        (row, frame) -> expression.eval(row, frame) instanceof String text
                                ? anchoredStart(text)
                                : null),
                false);
    }

    private static String anchoredStart(String expression) {
        Matcher start = ANCHORED.matcher(expression);
        return start.matches() ? start.group(1) : "";
    }

    private void addTextPattern(RexCall condition, RexCall call, boolean negated, List<Fact> facts) {
        List<RexNode> operands = call.getOperands();
        Like like = isCaseSensitiveLike(call) ? constantLike(operands.subList(1, operands.size())) : null;
        if (like != null && operands.getFirst() instanceof RexInputRef column && column.getIndex() >= offset) {
            facts.add(new Fact.TextPattern(condition, column.getIndex() - offset, like,
                    negated != ((SqlLikeOperator) call.getOperator()).isNegated()));
        }
    }

    // ---- real paths -------------------------------------------------------------------------------------------

    /** Analyzes a condition as if {@code source_path} were a further column of the table. */
    private void addRealPaths(RexNode condition, List<Fact> facts) {
        int column = rowType.getFieldCount();
        RexNode replaced = condition.accept(new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                return isSourcePath(call) ? new RexInputRef(column, call.getType()) : super.visitCall(call);
            }
        });
        for (Fact fact : boundsOf(replaced)) {
            if (fact instanceof Restriction bound && bound.subject().column() == column && bound.selective()
                    && bound.isDeterministic() && !bound.range().withNull() && !bound.spans().contains(EVERY_VALUE)) {
                facts.add(new Fact.RealPath(condition, bound.range()));
            }
        }
    }

    /** Returns whether a call is the one by which the resolver has replaced {@code source_path} of this table. */
    private boolean isSourcePath(RexCall call) {
        List<RexNode> operands = call.getOperands();
        return call.getOperator().equals(FunctionOperator.CONTENT_OF) && isColumn(operands.getFirst(), "mount")
                && operands.get(2) instanceof RexCall name && name.getOperator().getName().equals("||")
                && SourceColumn.SOURCE_PATH.name().equalsIgnoreCase(constantText(name.getOperands().getFirst()))
                && isColumn(name.getOperands().getLast(), "path");
    }

    private boolean isColumn(RexNode node, String name) {
        Subject subject = subjectOf(node);
        return subject != null && subject.column() == rowType.getFieldNames().indexOf(name);
    }

    // ---- extended attributes ----------------------------------------------------------------------------------

    private void addContainment(RexCall call, List<Fact> facts) {
        int whole = switch (call.getOperator().getName()) {
            case "@>", "jsonb_contains" -> 0;
            case "<@", "jsonb_contained" -> 1;
            default -> -1;
        };
        if (whole >= 0 && isXattrs(call.getOperands().get(whole)) && isValue(call.getOperands().get(1 - whole))) {
            facts.add(new Fact.Containment(call, compile(call.getOperands().get(1 - whole))));
        }
    }

    private void addValueTest(RexNode condition, List<Fact> facts) {
        if (!RelOptUtil.InputFinder.bits(condition).equals(ImmutableBitSet.of(xattrs >= 0 ? xattrs : attributeText))
                || !Portability.isPortable(condition)) {
            return;
        }
        TextAsField replaced = new TextAsField();
        RexNode test = condition.accept(replaced);
        Subject only = replaced.subjects.size() == 1 ? replaced.subjects.iterator().next() : null;
        if (only != null && (only.attribute() != null || only.column() == attributeText)) {
            facts.add(new Fact.ValueTest(condition, only, compile(test), replaced.castsToNumber));
        }
    }

    /** Replaces each column and each attribute by field 0, and collects them. */
    private final class TextAsField extends RexShuttle {
        private final Set<Subject> subjects = new HashSet<>();
        private boolean castsToNumber;

        @Override
        public RexNode visitInputRef(RexInputRef column) {
            subjects.add(new Subject(column.getIndex(), null));
            return new RexInputRef(0, column.getType());
        }

        @Override
        public RexNode visitCall(RexCall call) {
            Subject attribute = call.isA(SqlKind.CAST) ? null : subjectOf(call);
            if (attribute != null) {
                subjects.add(attribute);
                return new RexInputRef(0, call.getType());
            }
            // Most casts have operators of their own, so they are recognized by their types.
            castsToNumber |= SqlTypeUtil.isNumeric(call.getType()) && call.getOperands().size() == 1
                    && SqlTypeUtil.inCharFamily(call.getOperands().getFirst().getType()) && !isValue(call);
            return super.visitCall(call);
        }
    }
}
