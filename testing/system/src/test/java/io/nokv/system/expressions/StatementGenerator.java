package io.nokv.system.expressions;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The generator of one random statement. */
final class StatementGenerator {
    private static final ExpressionGrammar.Form SELECT = statement("SELECT {any}");
    private static final ExpressionGrammar.Form SELECT_FROM = statement("SELECT {any} FROM entries");

    private final ExpressionGrammar grammar;
    private final SplittableRandom random;
    private final boolean withParameters;
    private final boolean overJdbc;
    private boolean withColumns;

    StatementGenerator(ExpressionGrammar grammar, SplittableRandom random, boolean withParameters, boolean overJdbc) {
        this.grammar = grammar;
        this.random = random;
        this.withParameters = withParameters;
        this.overJdbc = overJdbc;
    }

    private static ExpressionGrammar.Form statement(String template) {
        return new ExpressionGrammar.Form(ExpressionGrammar.STATEMENT, template, null, List.of("any"));
    }

    Node.Call statement() {
        int depth = 1 + random.nextInt(3);
        if (oneIn(5)) {
            ExpressionGrammar.Form form = pick(pick(grammar.forms.get(ExpressionGrammar.STATEMENT)));
            withColumns = form.template().contains("entries");
            return fill(form, depth - 1);
        }
        return new Node.Call(SELECT, List.of(fill(pick(pick(grammar.expressions())), depth - 1)), true);
    }

    private Node.Call fill(ExpressionGrammar.Form form, int depth) {
        List<Node> operands = new ArrayList<>();
        for (String hole : form.holes()) {
            operands.add(grammar.words.containsKey(hole)
                    ? new Node.Text(pick(grammar.words.get(hole)))
                    : expression(hole, depth));
        }
        return new Node.Call(form, operands, oneIn(3));
    }

    private Node expression(String wanted, int depth) {
        String type = grammar.narrower.containsKey(wanted) && oneIn(8) ? pick(grammar.narrower.get(wanted)) : wanted;
        if (depth > 0 && !oneIn(3) && grammar.forms.containsKey(type)) {
            return fill(pick(pick(grammar.forms.get(type))), depth - 1);
        }
        if (withColumns && grammar.columns.containsKey(type) && !oneIn(3)) {
            return new Node.Text(pick(grammar.columns.get(type)));
        }
        return constant(grammar.types.get(type));
    }

    private Node constant(ExpressionGrammar.SqlType type) {
        String value = oneIn(20) ? null : pick(type.values());
        // As a text, a bytea would sort like an escaped name. Beside a NUMERIC, which has no such values, NaN would be a text.
        boolean typed = type.name().equals("bytea") || (value != null && value.matches("NaN|-?Infinity"));
        if (withParameters && !oneIn(3)) {
            if (overJdbc) {
                boolean declared = JdbcClient.hasClass(type);
                return new Node.Parameter(type, value, declared, !declared || oneIn(8));
            }
            // NoKV takes a declared bpchar as text.
            boolean declared = !oneIn(3) && !type.name().equals("bpchar");
            return new Node.Parameter(type, value, declared, (typed && !declared) || oneIn(declared ? 8 : 3));
        }
        if (value == null) {
            return new Node.Text(oneIn(4) ? "NULL" : "NULL::" + type.sql());
        }
        String quoted = "'" + value.replace("'", "''") + "'";
        if (type.name().equals("text") ? !oneIn(4) : !typed && oneIn(12)) {
            return new Node.Text(quoted);
        }
        boolean plain = switch (type.name()) {
            case "bool", "int4" -> true;
            case "numeric" -> value.contains(".");
            default -> false;
        };
        if (plain) {
            return new Node.Text(value.startsWith("-") ? "(" + value + ")" : value);
        }
        return new Node.Text(switch (random.nextInt(type.sql().endsWith("]") ? 2 : 3)) {
            case 0 -> quoted + "::" + type.sql();
            case 1 -> "CAST(" + quoted + " AS " + type.sql() + ")";
            default -> type.sql() + " " + quoted;
        });
    }

    /** Returns simpler statements: each operand on its own, and the statement with an operand replaced by one of its own or by a literal. */
    static List<Node.Call> simplifications(ExpressionGrammar grammar, Node.Call statement) {
        List<Node.Call> simpler = new ArrayList<>(subexpressions(statement));
        simpler.addAll(replacements(grammar, statement));
        return simpler;
    }

    /** Returns a statement for each subexpression, which selects only that. */
    static List<Node.Call> subexpressions(Node.Call statement) {
        ExpressionGrammar.Form select = statement.form().template().contains("entries") ? SELECT_FROM : SELECT;
        return calls(statement).skip(1).map(call -> new Node.Call(select, List.of(call), true)).toList();
    }

    private static Stream<Node.Call> calls(Node node) {
        return node instanceof Node.Call call
                ? Stream.concat(Stream.of(call), call.operands().stream().flatMap(StatementGenerator::calls))
                : Stream.of();
    }

    private static List<Node.Call> replacements(ExpressionGrammar grammar, Node.Call call) {
        List<Node.Call> simpler = new ArrayList<>();
        for (int i = 0; i < call.operands().size(); i++) {
            if (call.operands().get(i) instanceof Node.Call operand) {
                ExpressionGrammar.SqlType type = grammar.types.get(call.form().holes().get(i));
                if (type != null) {
                    simpler.add(call.with(i, new Node.Text("'" + type.values().get(1) + "'::" + type.sql())));
                }
                for (Node.Call inner : replacements(grammar, operand)) {
                    simpler.add(call.with(i, inner));
                }
            }
        }
        return simpler;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
