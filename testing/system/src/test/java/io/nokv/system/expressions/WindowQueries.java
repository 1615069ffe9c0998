package io.nokv.system.expressions;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Random queries with window functions and frames, whose results do not depend on the order of ties. */
final class WindowQueries {
    private static final String ROWS = """
            (SELECT i, i % 3 AS g, CASE WHEN i % 5 > 0 THEN i * 13 % 17 - 4 END AS v, n, n * 0.25 AS d, CAST(n AS float8) / 2 AS f,
                CAST(n AS bigint) + 9223372036854775780 AS huge, TIMESTAMPTZ '2026-01-25 00:00:00Z' + n * INTERVAL '2 days' AS ts,
                DATE '2026-01-25' + n * 3 AS dt, TIME '00:30' + n * INTERVAL '1 hour' AS tm, n * INTERVAL '1 day' AS iv
             FROM (SELECT i, CASE WHEN i % 9 > 0 THEN i * 7 % 23 END AS n FROM generate_series(1, 40) s(i)) s) t""";

    /** A sort key, and offsets for it. */
    private record Key(String column, List<String> offsets) {
        Key(String column, String... offsets) {
            this(column, List.of(offsets));
        }
    }

    private static final List<Key> KEYS = List.of(new Key("n", "0", "1", "1 + 2", "2147483647"),
            new Key("huge", "2", "'5'", "9223372036854775807"), new Key("d", "0.3", "1", "2.5"),
            new Key("f", "0.5", "2", "CAST('Infinity' AS float8)"),
            new Key("ts", "INTERVAL '47 hours'", "interval '7 days'", "'10 days'", "INTERVAL '1' MONTH"),
            new Key("dt", "INTERVAL '3' DAY", "INTERVAL '6 days 1 hour'", "'1 month'"),
            new Key("tm", "INTERVAL '1 hour'", "INTERVAL '20 hours'"), new Key("iv", "INTERVAL '36 hours'", "'1 mon'"));
    private static final List<String> OF_PEERS = List.of("count(*) #", "count(v) #", "sum(v) #", "min(v) #", "max(v) #",
            "CAST(round(avg(v) # * 1009) AS int)", "CAST(sum(d) # * 4 AS int)", "CAST(sum(f) # * 2 AS int)",
            "CAST(round(var_pop(v) # * 7 + 0.001) AS int)", "sum(v) FILTER (WHERE g > 0) #", "rank() #",
            "dense_rank() #", "CAST(round(cume_dist() # * 1009 + 0.001) AS int)",
            "CAST(round(percent_rank() # * 1009 + 0.001) AS int)", "first_value(n) #", "last_value(n) #");
    private static final List<String> OF_ROWS = List.of("row_number() #", "ntile(3) #", "lag(v) #", "lead(v, 2, -9) #",
            "nth_value(v, 2) #", "last_value(v) #", "string_agg(CAST(v AS text), ',') #",
            "array_to_string(array_agg(v) #, ',', '*')");

    private final RandomGenerator random;

    WindowQueries(RandomGenerator random) {
        this.random = random;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String query() {
        List<String> items = new ArrayList<>();
        List<String> declared = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            boolean isUnique = random.nextInt(3) == 0;
            Key key = pick(KEYS);
            String order = order(key, isUnique);
            if (random.nextInt(4) == 0) {
                declared.add("base" + i + " AS (" + order + ")");
                order = "base" + i;
            }
            String window = "(" + order + (random.nextInt(8) == 0 ? "" : frame(key, isUnique)) + ")";
            if (random.nextInt(3) == 0) {
                declared.add("w" + i + " AS " + window);
                window = "w" + i;
            }
            for (int calls = random.nextInt(2); calls >= 0; calls--) {
                items.add(pick(isUnique && random.nextBoolean() ? OF_ROWS : OF_PEERS).replace("#", "OVER " + window));
            }
        }
        return "SELECT i, " + String.join(", ", items) + " FROM " + ROWS
                + (declared.isEmpty() ? "" : " WINDOW " + String.join(", ", declared)) + " ORDER BY i";
    }

    private String order(Key key, boolean isUnique) {
        return pick(List.of("", "PARTITION BY g ")) + "ORDER BY " + key.column
                + pick(List.of("", " DESC", " NULLS FIRST", " DESC NULLS LAST")) + (isUnique ? ", i" : "");
    }

    private String frame(Key key, boolean isUnique) {
        List<String> offsets = isUnique ? List.of("0", "1", "2", "2 * 3", "100") : key.offsets;
        int start = random.nextInt(4);
        int end = Math.max(start, 1 + random.nextInt(4));
        return (isUnique ? " ROWS" : " RANGE") + " BETWEEN " + bound(start, offsets) + " AND "
                + bound(end, offsets);
    }

    private String bound(int kind, List<String> offsets) {
        return List.of("UNBOUNDED PRECEDING", pick(offsets) + " PRECEDING", "CURRENT ROW", pick(offsets) + " FOLLOWING",
                "UNBOUNDED FOLLOWING").get(kind);
    }
}
