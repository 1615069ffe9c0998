package io.nokv.system.expressions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A generator of tables with random sizes and indexes, and of queries that reach every access path and join method. */
final class PlanQueries {
    private static final List<String> TABLES = List.of("plan_small", "plan_medium", "plan_large");
    private static final List<String> NUMBERS = List.of("id", "a", "b", "c");
    private static final int[] MAX_ROWS = {12, 300, 2_000};

    private final Random random;
    private final List<List<String>> indexes = new ArrayList<>();

    PlanQueries(Random random) {
        this.random = random;
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<String> columns(int count) {
        List<String> columns = new ArrayList<>(List.of("id", "a", "b", "c", "s"));
        Collections.shuffle(columns, random);
        return columns.subList(0, count);
    }

    /** Returns the statements that create the tables. Column a has 4 values, b and s have 50, and c has 400. */
    List<String> create() {
        IntStream.range(0, 4).forEach(_ -> indexes.add(columns(1 + random.nextInt(3))));
        List<String> statements = new ArrayList<>();
        for (int i = 0; i < TABLES.size(); i++) {
            String table = TABLES.get(i);
            statements.add("CREATE TABLE " + table + " (id int NOT NULL, a int NOT NULL, b bigint, c "
                    + pick("int", "numeric") + ", s text, "
                    + pick("PRIMARY KEY (id)", "PRIMARY KEY (id)", "PRIMARY KEY (a, id)", "UNIQUE (id)") + ")");
            for (List<String> index : indexes) {
                statements.add("CREATE " + (index.contains("id") ? pick("", "UNIQUE") : "") + " INDEX ON " + table
                        + index.stream().map(column -> column + pick("", " DESC"))
                                .collect(Collectors.joining(", ", " (", ")")));
            }
            statements.add("INSERT INTO " + table
                    + " SELECT n, n * n / 7 % 4, nullif(n * 13 % 50, 13), nullif(n / 3 % 400, 1),"
                    + " 's' || nullif(n * n / 11 % 50, 2) FROM generate_series(1, "
                    + random.nextInt(MAX_ROWS[i] / 2, MAX_ROWS[i]) + ") n");
        }
        return statements;
    }

    String drop() {
        return "DROP TABLE " + String.join(", ", TABLES);
    }

    private String value(String column) {
        return random.nextInt(40) == 0 ? "NULL" : switch (column) {
            case "s" -> "'s" + random.nextInt(50) + "'";
            case "a" -> String.valueOf(random.nextInt(4));
            case "b" -> random.nextInt(50) + pick("", "", "", ".5");
            default -> String.valueOf(random.nextInt(random.nextBoolean() ? 12 : 400));
        };
    }

    private String term(String alias) {
        List<String> index = pick(indexes);
        String name = random.nextBoolean() ? index.getFirst() : columns(1).getFirst();
        String column = alias + "." + name;
        String comparison = pick(" < ", " <= ", " > ", " >= ");
        return switch (random.nextInt(9)) {
            case 0, 1 -> column + " = " + value(name);
            case 2 -> column + " IN (" + value(name) + ", " + value(name) + ")";
            case 3 -> column + pick(" IS NULL", " IS NOT NULL");
            case 4, 5 -> "(" + term(alias) + " OR " + filter(alias) + ")";
            case 6 -> {
                List<String> key = Stream.concat(index.stream().skip(random.nextInt(index.size())), Stream.of("id"))
                        .toList();
                yield key.stream().map(each -> alias + "." + each).collect(Collectors.joining(", ", "(", ")"))
                        + comparison
                        + key.stream().map(this::value).collect(Collectors.joining(", ", "(", ")"));
            }
            default -> column + comparison + value(name);
        };
    }

    private String filter(String alias) {
        return random.nextBoolean() ? term(alias) : term(alias) + " AND " + term(alias);
    }

    /** Returns a total order of one table, which starts with columns of an index. */
    private String order(String alias) {
        return Stream.concat(pick(indexes).stream().skip(random.nextInt(4) / 3), Stream.of("id")).distinct()
                .map(column -> alias + "." + column + pick("", " DESC") + pick("", "", " NULLS FIRST", " NULLS LAST"))
                .collect(Collectors.joining(", ", " ORDER BY ", ""));
    }

    private String limit() {
        return " LIMIT " + pick("1", "10", "500") + pick("", "", " OFFSET 3");
    }

    /** Returns a condition by which a row of {@code left} matches few rows of {@code right}. */
    private String link(String left, String right) {
        String from = left + "." + pick(NUMBERS);
        String to = right + "." + pick("id", "c");
        String equal = from + " = " + to;
        return switch (random.nextInt(12)) {
            case 10 -> pick("", left + ".a = " + right + ".a AND ") + from + pick(" >= ", " > ") + to + " AND " + from
                    + pick(" <= ", " < ") + to + " + 2";
            case 11 -> to + " <= " + from + " + 1 AND " + from + " < " + to + " + " + right + ".a";
            case 0 -> equal + " AND " + left + ".a" + pick(" = ", " <> ") + right + ".a";
            case 1 -> to + " BETWEEN " + from + " AND " + from + " + 1";
            case 2 -> "(" + equal + " OR " + left + ".c = " + right + ".id)";
            case 3 -> "(" + equal + " AND " + term(left) + " AND " + term(right) + " OR " + equal + " AND "
                    + term(right) + ")";
            case 4 -> left + ".s = " + right + ".s AND " + left + ".b + 1 = " + right + ".b";
            case 5 -> equal + " AND " + term(pick(left, right));
            default -> equal;
        };
    }

    private String source() {
        String table = pick(TABLES);
        return switch (random.nextInt(12)) {
            case 0 ->
                "(SELECT min(id) AS id, max(a) AS a, count(*) AS b, c, min(s) AS s FROM " + table + " GROUP BY c)";
            case 1 -> "(SELECT * FROM " + table + " i" + order("i") + limit() + ")";
            case 2 ->
                "(SELECT i.id, coalesce(j.a, 1) AS a, j.b, i.c, j.s FROM " + table + " i " + pick("", "LEFT") + " JOIN "
                        + pick(TABLES) + " j ON j.id = i.c)";
            default -> table;
        };
    }

    private String subquery(String outer) {
        String from = " FROM " + source() + " q WHERE ";
        return switch (random.nextInt(4)) {
            case 0 -> outer + "." + pick(NUMBERS) + pick("", "", " NOT") + " IN (SELECT q." + pick(NUMBERS) + from
                    + term("q") + ")";
            case 1 ->
                outer + ".a < (SELECT " + pick("count(*)", "max(q.id)", "min(q.b)") + from + link(outer, "q") + ")";
            default -> pick("", "NOT ") + "EXISTS (SELECT 1" + from + link(outer, "q") + ")";
        };
    }

    private String join() {
        List<String> aliases = new ArrayList<>(List.of("t"));
        StringBuilder from = new StringBuilder(" FROM " + source() + " t");
        for (int i = random.nextInt(4); i > 0; i--) {
            from.append(pick("", "", "", " LEFT", " LEFT", " RIGHT") + " JOIN " + source() + " t" + i + " ON "
                    + link(pick(aliases), "t" + i));
            aliases.add("t" + i);
        }
        from.append(" WHERE " + pick("true", term(pick(aliases)))
                + (aliases.size() == 1 || random.nextInt(3) == 0 ? " AND " + subquery(pick(aliases)) : ""));
        String shown = pick(aliases);
        return random.nextInt(3) == 0
                ? "SELECT " + shown + ".*" + from + order(shown) + limit()
                : aliases.stream().map(alias -> ", sum(" + alias + ".id), count(" + alias + ".s)")
                        .collect(Collectors.joining("", "SELECT count(*)", from));
    }

    /** Returns a statement whose rows have a defined order. */
    String next() {
        String from = " FROM plan_large t WHERE " + pick("true", filter("t"), filter("t"), filter("t"));
        return switch (random.nextInt(12)) {
            case 0, 1 -> "SELECT count(*), sum(id), sum(b)" + from;
            case 2 -> "SELECT min(" + pick(pick(indexes)) + "), max(" + pick(indexes).getFirst() + ")" + from;
            case 3, 4, 5 -> "SELECT *" + from + order("t") + pick("", limit(), limit(), limit());
            case 6 -> "UPDATE plan_large t SET b = (b + 1) % 50 WHERE " + pick(filter("t"), subquery("t"));
            default -> join();
        };
    }
}
