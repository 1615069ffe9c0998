package io.nokv.sql.expr;

import static io.nokv.sql.expr.Arithmetic.strict;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.Sarg;

/** Compiles expressions of the planner into closures. Used by one thread, at planning time. */
public final class ExprCompiler {
    private final IntUnaryOperator positionOf;
    /** Whether the operands of the call that is being compiled must be charged. */
    private boolean chargesOperands;

    /** @param positionOf where in a row the i-th input field is */
    public ExprCompiler(IntUnaryOperator positionOf) {
        this.positionOf = positionOf;
    }

    /** For expressions over rows as they are. */
    public static ExprCompiler plain() {
        return new ExprCompiler(i -> i);
    }

    /** 0A000 when something in it is not supported, by name. */
    public Expr compile(RexNode node) {
        return switch (node) {
            case RexInputRef ref -> new InputField(positionOf.applyAsInt(ref.getIndex()));
            case RexLiteral literal -> new Constant(value(literal));
            case OuterValue outer -> {
                int slot = outer.slot();
                int field = outer.field();
                yield (_, frame) -> frame.outer(slot)[field];
            }
            case RexDynamicParam parameter -> new BoundParameter(parameter.getIndex());
            case RexFieldAccess _ ->
                throw SqlState.NOT_SUPPORTED
                        .failure("this form of correlated subquery is not supported; rewrite it as a join");
            case RexCall call when isTime(call.getType()) && !call.getOperands().isEmpty()
                    && isConstant(call) -> {
                // The planner cannot fold a time that depends on the session's zone, or that has no literal.
                Expr constant = charged(call);
                yield (_, frame) -> frame.once(constant);
            }
            case RexCall call -> charged(call);
            default -> throw SqlState.NOT_SUPPORTED.failure("expression is not supported: " + node.getKind().sql);
        };
    }

    public List<Expr> compileAll(List<? extends RexNode> nodes) {
        List<Expr> compiled = new ArrayList<>(nodes.size());
        for (RexNode node : nodes) {
            compiled.add(compile(node));
        }
        return compiled;
    }

    /** Whether the value of this call may be another one in another zone: it has to do with a TIMESTAMP. */
    public static boolean usesZone(RexCall call) {
        return Casts.hasInstants(call.getType())
                || call.getOperands().stream().anyMatch(o -> Casts.hasInstants(o.getType()));
    }

    /** The value of a literal in this package's representation. */
    public static Object value(RexLiteral literal) {
        if (literal.isNull()) {
            return null;
        }
        RelDataType type = literal.getType();
        return switch (type.getSqlTypeName()) {
            case BOOLEAN -> literal.getValueAs(Boolean.class);
            case TINYINT, SMALLINT, INTEGER -> literal.getValueAs(Integer.class);
            case BIGINT -> literal.getValueAs(Long.class);
            case DECIMAL -> literal.getValueAs(BigDecimal.class);
            case FLOAT, REAL, DOUBLE -> literal.getValueAs(Double.class);
            case CHAR, VARCHAR -> literal.getValueAs(String.class);
            case BINARY, VARBINARY -> literal.getValueAs(byte[].class);
            case DATE, TIME -> literal.getValueAs(Integer.class);
            case TIMESTAMP, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> literal.getValueAs(Long.class);
            case SYMBOL -> literal.getValue();
            default -> throw SqlState.NOT_SUPPORTED.failure("literal of type " + type + " is not supported");
        };
    }

    private static boolean isTime(RelDataType type) {
        return SqlTypeUtil.isDatetime(type) || NamedType.idOf(type) == Column.Type.LOCAL_TIMESTAMP
                || NamedType.idOf(type) == Column.Type.INTERVAL;
    }

    /** Returns whether an expression has one value throughout an execution. The parameters of a batch change within one. */
    private static boolean isConstant(RexNode node) {
        return node instanceof RexLiteral || (node instanceof RexCall call && call.getOperator().isDeterministic()
                && call.getOperands().stream().allMatch(ExprCompiler::isConstant));
    }

    private Expr charged(RexCall call) {
        boolean isChargedOperand = chargesOperands;
        chargesOperands = OperandMemory.accumulates(call);
        try {
            Expr compiled = OperandMemory.building(call, call(call));
            compiled = chargesOperands ? OperandMemory.releasing(compiled) : compiled;
            return isChargedOperand && OperandMemory.computesLargeValue(call) ? OperandMemory.held(compiled) : compiled;
        } finally {
            chargesOperands = isChargedOperand;
        }
    }

    private Expr call(RexCall call) {
        List<RexNode> o = call.getOperands();
        return switch (call.getKind()) {
            case EQUALS, NOT_EQUALS, LESS_THAN, LESS_THAN_OR_EQUAL, GREATER_THAN, GREATER_THAN_OR_EQUAL ->
                Conditions.comparison(call.getKind(), compile(o.get(0)), compile(o.get(1)));
            case IS_DISTINCT_FROM -> distinct(compile(o.get(0)), compile(o.get(1)), true);
            case IS_NOT_DISTINCT_FROM -> distinct(compile(o.get(0)), compile(o.get(1)), false);
            case AND -> Conditions.and(compileAll(o).toArray(Expr[]::new));
            case OR -> Conditions.or(compileAll(o).toArray(Expr[]::new));
            case NOT -> strict(compile(o.get(0)), x -> !(Boolean) x);
            case IS_NULL, IS_UNKNOWN -> test(compile(o.get(0)), x -> x == null);
            case IS_NOT_NULL -> test(compile(o.get(0)), x -> x != null);
            case IS_TRUE -> test(compile(o.get(0)), x -> Boolean.TRUE.equals(x));
            case IS_NOT_TRUE -> test(compile(o.get(0)), x -> !Boolean.TRUE.equals(x));
            case IS_FALSE -> test(compile(o.get(0)), x -> Boolean.FALSE.equals(x));
            case IS_NOT_FALSE -> test(compile(o.get(0)), x -> !Boolean.FALSE.equals(x));
            case SEARCH -> Conditions.search(compile(o.get(0)), ((RexLiteral) o.get(1)).getValueAs(Sarg.class));
            case LIKE -> like(call);
            case CASE -> Conditions.choose(compileAll(o).toArray(Expr[]::new));
            case COALESCE -> Conditions.firstNonNull(compileAll(o).toArray(Expr[]::new));
            case GREATEST_PG, LEAST_PG -> Conditions.extreme(compileAll(o).toArray(Expr[]::new),
                    call.getKind() == SqlKind.GREATEST_PG);
            case CAST -> Casts.compile(o.get(0), compile(o.get(0)), call.getType(), Dialect.NOKV);
            case PLUS, MINUS, TIMES, DIVIDE, MOD ->
                Arithmetic.binary(call.getKind(), call.getType(), compile(o.get(0)), compile(o.get(1)));
            default -> function(call);
        };
    }

    private Expr function(RexCall call) {
        if (call.getOperator() instanceof SelfCompiled self) {
            return self.compile(call, compileAll(call.getOperands()));
        }
        String name = call.getOperator().getName().toUpperCase(java.util.Locale.ROOT);
        RelDataType type = call.getType();
        switch (name) {
            case "CURRENT_TIMESTAMP", "LOCALTIMESTAMP" -> {
                if (NamedType.idOf(type) == Column.Type.LOCAL_TIMESTAMP) {
                    return (_, frame) -> frame.nowMillis() + 1_000L * frame.zone().getRules()
                            .getOffset(Instant.ofEpochMilli(frame.nowMillis())).getTotalSeconds();
                }
                return (_, frame) -> frame.nowMillis();
            }
            case "PI" -> {
                // Written without parentheses; pi() is an ordinary function.
                return (_, _) -> Math.PI;
            }
            case "CURRENT_DATE" -> {
                return (_, frame) -> LocalTimes.date(frame.nowMillis(), frame.zone());
            }
            case "CURRENT_TIME", "LOCALTIME" -> {
                return (_, frame) -> LocalTimes.timeOfDay(frame.nowMillis(), frame.zone());
            }
            case "USER", "CURRENT_USER", "CURRENT_ROLE", "SESSION_USER" -> {
                return (_, frame) -> frame.user();
            }
            case "CURRENT_CATALOG" -> {
                return (_, frame) -> frame.mount();
            }
            case "CURRENT_SCHEMA" -> {
                return (_, frame) -> frame.isOfPostgres() ? "public" : Catalog.PUBLIC;
            }
            default -> {
            }
        }
        ScalarFunctions.Maker maker = ScalarFunctions.find(name);
        if (maker == null) {
            throw SqlState.NOT_SUPPORTED.failure("function " + name + " is not supported");
        }
        return maker.make(type, compileAll(call.getOperands()).toArray(Expr[]::new));
    }

    private Expr like(RexCall call) {
        List<RexNode> o = call.getOperands();
        SqlLikeOperator operator = (SqlLikeOperator) call.getOperator();
        boolean ignoreCase = !operator.isCaseSensitive();
        boolean negated = operator.isNegated();
        Expr text = compile(o.get(0));
        RexNode shown = o.get(1) instanceof RexCall hidden && hidden.getOperator().getName().equals("NOKV_TEXT")
                ? hidden.getOperands().getFirst()
                : o.get(1);
        boolean constant = shown instanceof RexLiteral && (o.size() == 2 || o.get(2) instanceof RexLiteral);
        if (constant) {
            String pattern = (String) value((RexLiteral) shown);
            String escape = o.size() == 2 ? null : (String) value((RexLiteral) o.get(2));
            if (pattern == null || o.size() == 3 && escape == null) {
                return (_, _) -> null;
            }
            Like like = Like.of(pattern, escape, ignoreCase);
            return (row, frame) -> {
                Object x = text.eval(row, frame);
                return x == null ? null : (Object) (like.matches((String) x, frame::tick) != negated);
            };
        }
        return new ComputedLike(text, compile(o.get(1)), o.size() == 2 ? new Constant("") : compile(o.get(2)),
                ignoreCase, negated);
    }

    private static Expr distinct(Expr a, Expr b, boolean whenDistinct) {
        return (row, frame) -> Values.same(a.eval(row, frame), b.eval(row, frame)) != whenDistinct;
    }

    private interface Test {
        boolean of(Object value);
    }

    private static Expr test(Expr a, Test test) {
        return (row, frame) -> test.of(a.eval(row, frame));
    }
}
