package io.nokv.system.expressions;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A piece of a generated statement. */
sealed interface Node {
    /** A literal, a column or a word. */
    record Text(String sql) implements Node {}

    /** A parameter with its value, which is null for NULL. */
    record Parameter(ExpressionGrammar.SqlType type, String value, boolean declared, boolean cast) implements Node {}

    /** A form with its holes filled. A {@code bare} one has no parentheses, so that precedence decides its meaning. */
    record Call(ExpressionGrammar.Form form, List<Node> operands, boolean bare) implements Node {
        Call with(int index, Node operand) {
            List<Node> changed = new ArrayList<>(operands);
            changed.set(index, operand);
            return new Call(form, changed, bare);
        }
    }

    /** The SQL of a statement for NoKV and for PostgreSQL. Both number the parameters alike. */
    record Sql(String nokv, String postgres, List<Parameter> parameters) {
        private static final Pattern POSITION = Pattern.compile("\\{([1-9])}");

        static Sql of(Node statement) {
            return of(statement, new ArrayList<>(), true);
        }

        private static Sql of(Node node, List<Parameter> parameters, boolean mayBeBare) {
            return switch (node) {
                case Text(String sql) -> new Sql(sql, sql, parameters);
                case Parameter parameter -> {
                    parameters.add(parameter);
                    String sql = "$" + parameters.size() + (parameter.cast() ? "::" + parameter.type().sql() : "");
                    yield new Sql(sql, sql, parameters);
                }
                case Call call -> of(call, parameters, mayBeBare);
            };
        }

        private static Sql of(Call call, List<Parameter> parameters, boolean mayBeBare) {
            String reference = call.form().reference();
            List<Sql> operands = new ArrayList<>();
            call.operands().forEach(operand -> operands.add(of(operand, parameters, reference == null)));
            String nokv = fill(call, operands, Sql::nokv);
            String postgres = reference == null
                    ? fill(call, operands, Sql::postgres)
                    : POSITION.matcher(reference)
                            .replaceAll(hole -> Matcher
                                    .quoteReplacement(operands.get(Integer.parseInt(hole.group(1)) - 1).postgres()));
            return call.form().result().equals(ExpressionGrammar.STATEMENT)
                    || (call.bare() && mayBeBare && reference == null)
                            ? new Sql(nokv, postgres, parameters)
                            : new Sql("(" + nokv + ")", "(" + postgres + ")", parameters);
        }

        private static String fill(Call call, List<Sql> operands, Function<Sql, String> side) {
            Iterator<Sql> next = operands.iterator();
            return ExpressionGrammar.HOLE.matcher(call.form().template())
                    .replaceAll(_ -> Matcher.quoteReplacement(side.apply(next.next())));
        }
    }
}
