package io.nokv.system.expressions;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A generator of nested queries whose result PostgreSQL fully determines, given the seed of {@code random()}. Each level has a unique text {@code p}
 * and an integer {@code n}, and keeps or replaces the order of the level below.
 */
final class OrderedQueries {
    private final Random random;
    private final List<String> views = new ArrayList<>();
    private int names;
    /** Whether the query so far calls random(). PostgreSQL moves filters and streams windows, which changes the row that gets each number. */
    private boolean isVolatile;

    OrderedQueries(Random random) {
        this.random = random;
    }

    /** Returns the statements to run in order, in a transaction that is rolled back. */
    List<String> statements() {
        String query = source();
        for (int depth = random.nextInt(4); depth > 0; depth--) {
            query = level(query);
        }
        List<String> consumer = consumer(query);
        List<String> all = new ArrayList<>(views);
        all.addAll(consumer);
        return all;
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String draw(int bound) {
        isVolatile = true;
        return "floor(random() * " + bound + ")::int";
    }

    private String source() {
        String table = pick("SELECT path AS p, size::int AS n FROM files WHERE type = 'FILE'",
                "SELECT name AS p, uid::int AS n FROM files WHERE path LIKE '/d/%'");
        if (random.nextInt(6) == 0) {
            // Not by path: NoKV needs no sort for that, and so would draw these numbers between those of later levels.
            return table + " AND " + draw(3) + " IN (0, 2) ORDER BY mtime";
        }
        return table + " ORDER BY "
                + (random.nextInt(5) == 0
                        ? draw(9) + ", path"
                        : pick("size DESC, path", "mtime", "path", "path DESC", "uid, name DESC"));
    }

    /** Returns a query in which {@code #} stands for the rows of another. */
    private String over(String inner, String outer) {
        String name = "q" + names++;
        return switch (random.nextInt(4)) {
            case 0 -> outer.replace("#", "(" + inner + ") " + name);
            case 1 -> {
                views.add("CREATE TEMP VIEW " + name + " AS " + inner);
                yield outer.replace("#", name);
            }
            default -> with(name, inner) + outer.replace("#", name);
        };
    }

    private String with(String name, String query) {
        return "WITH " + name + " AS " + pick("", "MATERIALIZED ", "NOT MATERIALIZED ") + "(" + query + ") ";
    }

    private String level(String inner) {
        return over(inner, switch (random.nextInt(isVolatile ? 5 : 8)) {
            case 0 -> pick("SELECT * FROM #", "SELECT p || 'x' AS p, n * 3 % 17 AS n FROM #");
            case 1 -> "SELECT p, n FROM #" + pick(" LIMIT 9", " OFFSET 2", " LIMIT 12 OFFSET 3");
            case 2 -> "SELECT p, n FROM # ORDER BY (n + " + names + ") % 5, p DESC" + pick("", " LIMIT 11");
            case 3, 4 -> "SELECT p, (" + volatileValue() + ") % 1000 AS n FROM #";
            case 5 -> "SELECT p, n FROM # WHERE " + pick("n % 3 <> 1", "p > '/d/f1'", "p NOT LIKE '%3%'",
                    "p NOT IN (SELECT name FROM files WHERE uid = 1)");
            default -> "SELECT p, (" + pick("row_number() OVER ()", "count(*) OVER ()", "lag(n, 1, 0) OVER ()",
                    "sum(n) OVER (ROWS UNBOUNDED PRECEDING)", "first_value(n) OVER ()") + ")::int AS n FROM #";
        });
    }

    private String volatileValue() {
        String value = random.nextInt(3) == 0 ? "(SELECT " + draw(4) + " + n * 0)" : draw(4);
        return pick("n + @", "CASE @ WHEN 0 THEN 1 WHEN 1 THEN 2 WHEN 2 THEN n ELSE 7 END", "(@ IN (0, 3))::int",
                "coalesce(nullif(@, 1), 9)", "greatest(@, 1, @)", "least(@, n)", "(@ = @)::int", "@ - @ + 5",
                "CASE WHEN n % 2 = 0 THEN @ ELSE -1 END", "(@ IS DISTINCT FROM 2)::int", "(@ = ANY (ARRAY[1, 2]))::int",
                "coalesce(nullif(n % 2, 0), @)").replace("@", value);
    }

    private List<String> consumer(String query) {
        return switch (random.nextInt(9)) {
            case 0 ->
                List.of(over(query, "SELECT p, n FROM #" + pick("", " LIMIT 1", " LIMIT 3 OFFSET 1", " OFFSET 4")));
            case 1, 2 ->
                List.of(over(query, "SELECT " + pick("array_agg(n)::text", "string_agg(p, ',')", "json_agg(n)::text",
                        "jsonb_agg(p)::text", "count(*), sum(n), min(p)") + " FROM #"));
            case 3 -> List.of("SELECT ARRAY(" + over(query, "SELECT p || n FROM #") + ")::text");
            case 4 -> List.of("CREATE TEMP TABLE copied AS " + over(query, "SELECT * FROM #"), "SELECT * FROM copied");
            case 5 -> List.of("CREATE TEMP TABLE copied (p text, n bigint)", "INSERT INTO copied " + query,
                    "SELECT * FROM copied");
            case 6 -> List.of("SELECT count(*), sum(size) FROM files WHERE name IN ("
                    + over(query, "SELECT 'f' || n % 30 FROM # LIMIT 3") + ")");
            default -> List.of(with("twice", query) + pick("SELECT * FROM twice UNION ALL SELECT * FROM twice",
                    "SELECT count(*) FROM twice a JOIN twice b ON a.p = b.p AND a.n = b.n",
                    "SELECT p, n FROM twice WHERE p NOT IN (SELECT p FROM twice LIMIT 4) ORDER BY p",
                    "SELECT i, (SELECT string_agg(p, ',') FROM twice WHERE n % 3 = i) FROM generate_series(0, 2) i"));
        };
    }
}
