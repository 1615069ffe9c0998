package io.nokv.system.expressions;

import io.nokv.sql.type.Dialect;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The types and expression forms of one dialect, read from the resources in {@code expressions/}. Each line is one of:
 *
 * <pre>
 * type NAME OID ; TEXT ; ...      a type, and the values that its literals and parameters take
 * column NAME ; COLUMN ; ...      the columns of entries that have a type
 * widens NAME ; NAME ; ...        other types that may stand where a type is wanted
 * words NAME ; SQL ; ...          interchangeable pieces of SQL
 * more NAME ; TEXT ; ...          further values of a type, or further words
 * each T ; NAME ; ...             the types for which the following lines with a T (or U, V) are repeated
 * NAME := abs({int4}) {sum} 1     a form of a type, with holes for expressions and words
 * NAME := f({int4}) ==> g({1})    the same, with other SQL for PostgreSQL that refers to the holes by position
 * </pre>
 *
 * <p>
 * A line that starts with {@code nokv:} or {@code postgresql:} applies to that dialect only. A form of {@code inexact} is never an operand,
 * and a form of {@code statement} is a whole query.
 */
final class ExpressionGrammar {
    static final String STATEMENT = "statement";
    static final Pattern HOLE = Pattern.compile("\\{([a-z]\\w*)}");

    private static final List<String> FILES = List.of("numbers", "text", "times", "statements", "composites");
    private static final List<String> VARIABLES = List.of("T", "U", "V");

    record SqlType(String name, int oid, List<String> values) {
        /** Returns the name in SQL. A hole writes the array type int4[] as int4_array. */
        String sql() {
            return name.endsWith("_array") ? name.replace("_array", "[]") : name;
        }
    }

    /** An expression with holes. {@code reference} is null if PostgreSQL gets the same SQL. */
    record Form(String result, String template, String reference, List<String> holes) {}

    final Map<String, SqlType> types = new TreeMap<>();
    final Map<String, List<String>> columns = new HashMap<>();
    final Map<String, List<String>> narrower = new HashMap<>();
    final Map<String, List<String>> words = new HashMap<>();
    /** By result type, one list for each line. */
    final Map<String, List<List<Form>>> forms = new TreeMap<>();

    private final List<List<Form>> expressions;
    private final Map<String, List<String>> variables = new HashMap<>();
    private final Set<String> otherTypes = new HashSet<>();

    ExpressionGrammar(Dialect dialect) {
        List<List<Form>> lines = new ArrayList<>();
        for (String line : FILES.stream().flatMap(ExpressionGrammar::lines)
                .toList()) {
            Matcher only = Pattern.compile("(nokv|postgresql): (.*)").matcher(line);
            if (!only.matches()) {
                read(line, lines);
            } else if (only.group(1).equals(dialect.label())) {
                read(only.group(2), lines);
            } else if (only.group(2).startsWith("type ")) {
                otherTypes.add(only.group(2).split(" ", -1)[1]);
            }
        }
        narrower.values().forEach(list -> list.removeAll(otherTypes));
        for (List<Form> line : lines) {
            line.stream().filter(this::isAvailable).collect(Collectors.groupingBy(Form::result))
                    .forEach((result, group) -> forms.computeIfAbsent(result, _ -> new ArrayList<>()).add(group));
        }
        expressions = lines.stream().map(
                line -> line.stream().filter(form -> isAvailable(form) && !form.result().equals(STATEMENT)).toList())
                .filter(line -> !line.isEmpty()).toList();
    }

    /** Returns the forms of all types, one list for each line. */
    List<List<Form>> expressions() {
        return expressions;
    }

    private static Stream<String> lines(String file) {
        try (InputStream in = ExpressionGrammar.class.getResourceAsStream("/expressions/" + file + ".txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(String line, List<List<Form>> lines) {
        if (line.contains(" := ")) {
            lines.add(expand(line).stream().map(ExpressionGrammar::form).toList());
            return;
        }
        List<String> items = new ArrayList<>(List.of(line.split(" ; ", -1)));
        String[] head = items.removeFirst().split(" ", -1);
        switch (head[0]) {
            case "type" -> types.put(head[1], new SqlType(head[1], Integer.parseInt(head[2]), items));
            case "column" -> columns.put(head[1], items);
            case "widens" -> narrower.put(head[1], items);
            case "more" ->
                (types.containsKey(head[1]) ? types.get(head[1]).values() : words.get(head[1])).addAll(items);
            case "each" -> variables.put(head[1], items);
            case "words" -> {
                if (words.put(head[1], items) != null) {
                    throw new IllegalArgumentException("words " + head[1] + " are defined twice");
                }
            }
            default -> throw new IllegalArgumentException("unknown kind of line: " + line);
        }
    }

    private List<String> expand(String line) {
        List<String> lines = List.of(line);
        for (String variable : VARIABLES) {
            Pattern use = Pattern.compile("(?<![A-Za-z0-9])" + variable + "(?![A-Za-z0-9\"])");
            if (use.matcher(line).find()) {
                lines = lines.stream()
                        .flatMap(each -> variables.get(variable).stream()
                                .map(type -> use.matcher(each).replaceAll(type)))
                        .toList();
            }
        }
        return lines;
    }

    private static Form form(String line) {
        String[] parts = line.split(" := | ==> ", -1);
        return new Form(parts[0], parts[1], parts.length > 2 ? parts[2] : null,
                HOLE.matcher(parts[1]).results().map(hole -> hole.group(1)).toList());
    }

    private boolean isAvailable(Form form) {
        for (String hole : form.holes()) {
            if (!types.containsKey(hole) && !words.containsKey(hole) && !otherTypes.contains(hole)) {
                throw new IllegalArgumentException("unknown hole " + hole + " in " + form.template());
            }
        }
        return !otherTypes.contains(form.result()) && Collections.disjoint(otherTypes, form.holes());
    }

    /** Returns all SQL that the forms can produce for NoKV, without their operands. */
    String vocabulary() {
        return forms.values().stream().flatMap(List::stream).flatMap(List::stream)
                .flatMap(form -> Stream.concat(Stream.of(form.template()),
                        form.holes().stream().flatMap(hole -> words.getOrDefault(hole, List.of()).stream())))
                .distinct().collect(Collectors.joining(" "));
    }
}
