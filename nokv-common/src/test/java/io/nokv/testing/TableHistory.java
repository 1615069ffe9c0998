package io.nokv.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A random history of two tables that are large enough for the column cache. Its queries repeat, so they meet cold, warm and partly outdated pages. Between
 * them come changes, transactions, DDL, and a second session that keeps an old snapshot. Every result has a defined order, in PostgreSQL too.
 */
public final class TableHistory {
    /** The sum that no statement of {@link #transfer} changes. */
    public static final String BALANCE = "SELECT sum(balance), count(*) FILTER (WHERE balance IS NULL) FROM boxes";

    /** A statement of session 0, which changes the tables, or of session 1, which only reads. */
    public record Step(int session, String sql) {}

    private final Random random;
    private final int rows;
    private final boolean hasErrors;
    private final List<String> recent = new ArrayList<>();
    private boolean hasExtra;
    private boolean hasIndex;
    private boolean isSnapshotOpen;
    private int inserted;

    /** @param hasErrors whether conditions may fail on some rows. PostgreSQL can evaluate them in another order */
    public TableHistory(Random random, int rows, boolean hasErrors) {
        this.random = random;
        this.rows = rows;
        this.hasErrors = hasErrors;
    }

    /** Returns the statements that create and fill the tables. */
    public List<String> create() {
        return List.of("CREATE TYPE shape AS ENUM ('round', 'square', 'odd')",
                "CREATE TABLE boxes (id bigint NOT NULL, image int NOT NULL, class text, path text, score double precision,"
                        + " area numeric(9, 2), loose numeric, day date, ok boolean, big bigint, form shape, note text,"
                        + " balance bigint DEFAULT 0, "
                        + pick("PRIMARY KEY (id)", "PRIMARY KEY (id)", "PRIMARY KEY (image, id)", "UNIQUE (id)") + ")",
                "CREATE TABLE images (id int PRIMARY KEY, path text UNIQUE, width int, split text)",
                "INSERT INTO images SELECT n, '/d/' || n * 8, nullif(n * 7 % 640, 7), (ARRAY['train', 'test'])[1 + n % 3]"
                        + " FROM generate_series(0, " + rows / 5 + ") n WHERE n % 9 <> 4",
                insert("generate_series(0, " + 2 * (rows - 1) + ", 2)"));
    }

    public List<String> drop() {
        return List.of("ROLLBACK", "DROP TABLE boxes, images", "DROP TYPE shape");
    }

    private String insert(String numbers) {
        return "INSERT INTO boxes (id, image, class, path, score, area, loose, day, ok, big, form, note) SELECT n, n / 8,"
                + " 'c' || nullif(n * 7 % 11, 3), '/d/' || n, CASE WHEN n % 97 = 0 THEN NULL WHEN n = " + rows / 2 * 2
                + " THEN '-0'::float8 WHEN n % 1001 = 8 THEN 'NaN'::float8 ELSE (n * 37 % 1009 - 500) / 8::float8 END,"
                + " CASE WHEN n > " + rows / 2 + " THEN nullif(n * 13 % 5000, 26) / 100.0 END,"
                + " (ARRAY[1.0, 1.00, 2.5, 1e30])[1 + n / 2 % CASE WHEN n < " + rows + " THEN 1 ELSE 5 END],"
                + " DATE '2026-01-01' + n * 3 % 400, nullif(n % 6, 2) > 0, CASE WHEN n = 10 THEN -9223372036854775807 - 1"
                + " WHEN n = " + 2 * (rows - 3) + " THEN 9223372036854775807 ELSE n::bigint * n % 7919 END,"
                + " (ARRAY['round', 'square', 'odd'])[1 + n % 4]::shape,"
                + " CASE WHEN n BETWEEN 40 AND 90 THEN repeat('w', 3000 + n) ELSE chr(228 + n % 3) END FROM " + numbers
                + " n";
    }

    /** Returns a change that keeps the sum of {@link #BALANCE}, and the results of all other queries. */
    public static String transfer(Random random, int rows) {
        long from = 2L * random.nextInt(rows / 2);
        long to = from + 2 + 2L * random.nextInt(rows / 2 - 1);
        return "UPDATE boxes SET balance = balance + CASE id WHEN " + from + " THEN -5 ELSE 5 END WHERE id IN (" + from
                + ", " + to + ")";
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns the next statements. Only session 1 stays in a transaction after them. */
    public List<Step> next() {
        List<Step> steps = new ArrayList<>();
        int choice = random.nextInt(40);
        if (choice < 5) {
            steps.add(new Step(0, change()));
        } else if (choice < 7) {
            Stream.of("BEGIN", query(), change(), query(), query(), pick("COMMIT", "ROLLBACK"))
                    .forEach(sql -> steps.add(new Step(0, sql)));
        } else if (choice < 9) {
            steps.add(new Step(1, isSnapshotOpen ? "ROLLBACK" : "BEGIN ISOLATION LEVEL REPEATABLE READ"));
            steps.add(new Step(1, "SELECT count(*) FROM images"));
            isSnapshotOpen = !isSnapshotOpen;
        } else if (choice < 10) {
            // PostgreSQL's DDL would wait for the other session.
            steps.add(new Step(1, "ROLLBACK"));
            isSnapshotOpen = false;
            definitions().forEach(sql -> steps.add(new Step(0, sql)));
            recent.removeIf(sql -> !hasExtra && sql.contains("extra"));
        } else {
            String query = query();
            for (int repeats = 1 + random.nextInt(3); repeats > 0; repeats--) {
                steps.add(new Step(random.nextInt(3) / 2, query));
            }
        }
        return steps;
    }

    private List<String> definitions() {
        return switch (random.nextInt(6)) {
            case 0, 1 -> {
                hasExtra = !hasExtra;
                yield List.of(hasExtra
                        ? "ALTER TABLE boxes ADD COLUMN extra int" + pick("", " DEFAULT " + random.nextInt(9))
                        : "ALTER TABLE boxes DROP COLUMN extra");
            }
            case 2, 3 -> {
                hasIndex = !hasIndex;
                yield List.of(hasIndex
                        ? "CREATE INDEX by_some ON boxes (" + pick("image", "path", "class, image") + ")"
                        : "DROP INDEX by_some");
            }
            case 4 -> List.of("ALTER TABLE images ALTER COLUMN width TYPE " + pick("int", "bigint"));
            default -> List.of("TRUNCATE images",
                    "INSERT INTO images SELECT n, '/d/' || n * 6, n % " + (50 + random.nextInt(600))
                            + ", 'new' FROM generate_series(0, " + rows / 5 + ") n");
        };
    }

    /** Returns a change. It deletes only odd ids, so both rows of a transfer exist. */
    private String change() {
        int first = random.nextInt(2 * rows);
        String some = " WHERE id BETWEEN " + first + " AND " + (first + random.nextInt(1 + rows / 20));
        return switch (random.nextInt(6)) {
            case 0 -> insert("generate_series(" + (first | 1) + ", " + (first + rows / 10) + ", 2)")
                    + " ON CONFLICT DO NOTHING";
            case 1 -> insert(
                    "generate_series(" + (2 * rows + 1 + 80 * inserted) + ", " + (2 * rows + 80 * ++inserted) + ", 2)")
                    + " ON CONFLICT DO NOTHING";
            case 2 -> "DELETE FROM boxes WHERE id % 2 = 1 AND id > " + first;
            case 3 -> "UPDATE images SET width = " + random.nextInt(640) + " WHERE id % 50 = " + random.nextInt(50);
            default -> "UPDATE boxes SET "
                    + pick("class = 'c" + random.nextInt(14) + "'", "score = score / 2 + 1", "area = NULL",
                            "big = id", "ok = NOT ok", hasExtra ? "extra = id % 5" : "day = day + 1")
                    + some;
        };
    }

    private String condition() {
        String compares = pick(" = ", " <> ", " < ", " <= ", " > ", " >= ");
        return switch (random.nextInt(15)) {
            case 0 -> "b.image" + compares + random.nextInt(rows / 4) + pick("", "", ".5");
            case 1 -> "b.score" + compares + pick("0", "12.5", "'NaN'::float8", "-3", "NULL");
            case 2 -> random.nextInt(50) + pick("", ".26", ".255") + compares + "b.area";
            case 3 -> "b.day" + compares + "DATE '2026-0" + (1 + random.nextInt(9)) + "-15'";
            case 4 -> "b.class" + pick(compares + "'c5'", " IN ('c1', 'c12')", " LIKE '%1%'", " IS NULL");
            case 5 -> "b.path LIKE '%" + random.nextInt(100) + "'";
            case 6 -> pick("b.ok", "NOT b.ok", "b.ok IS NULL", "b.form > 'round'", "b.loose = 1", "length(b.note) > 1");
            case 7 -> "b.big" + compares + pick("b.id", "b.image", "100", "9223372036854775807", "-1e30");
            case 8 -> "b.id BETWEEN " + random.nextInt(rows) + " AND " + (rows + random.nextInt(rows));
            case 9 -> "b.big % 7 IN (1, " + random.nextInt(7) + ")";
            case 10 -> "(" + condition() + " OR " + condition() + ")";
            case 11 -> hasExtra ? "b.extra" + compares + random.nextInt(9) : "b.area IS NOT NULL";
            case 12 -> "b.area > (SELECT avg(width) / 20 FROM images)";
            case 13 -> hasErrors ? "100 / (b.image - " + random.nextInt(rows) + ") < 50" : "b.score BETWEEN -9 AND 30";
            default -> "b.image % " + (2 + random.nextInt(9)) + " = 1";
        };
    }

    private String query() {
        if (!recent.isEmpty() && random.nextInt(3) == 0) {
            return recent.get(random.nextInt(recent.size()));
        }
        String where = " WHERE " + pick("true", condition(), condition(), condition() + " AND " + condition());
        String extra = hasExtra ? "b.extra" : "b.image";
        String joins = pick("i.id = b.image", "i.id = b.image", "i.path = b.path", "i.width = b.big", "i.id = b.id");
        String query = switch (random.nextInt(9)) {
            case 0 ->
                "SELECT count(*), count(b.class), sum(b.image), sum(b.area), min(b.day), max(b.big), max(b.path), sum("
                        + extra + ") FROM boxes b" + where;
            case 1, 2 -> {
                String keys = pick("b.class", "b.ok", "b.day", "b.class, b.ok", "b.area", "b.form", "b.big", extra);
                yield "SELECT " + keys + ", count(*), " + pick("sum(b.id)", "sum(b.area)", "count(DISTINCT b.class)",
                        "min(b.big)", "count(b.score)", "sum(b.big)") + " FROM boxes b" + where + " GROUP BY " + keys
                        + " ORDER BY " + keys;
            }
            case 3 -> "SELECT b.id, b.class FROM boxes b" + where + " ORDER BY "
                    + pick("b.score", "b.area", "b.big", "b.day", "b.path", extra) + pick("", " DESC")
                    + pick("", " NULLS FIRST", " NULLS LAST") + ", b.id LIMIT " + pick("1", "10", "200 OFFSET 7");
            case 4 ->
                "SELECT b.id, b.path, b.loose, b.form, length(b.note), b.area FROM boxes b" + where + " ORDER BY b.id"
                        + pick(" LIMIT 30", " DESC LIMIT 5", " LIMIT 20 OFFSET " + rows / 3);
            case 5, 6 -> "SELECT i.split, count(*), sum(b.id), sum(i.width), count(b.class) FROM boxes b"
                    + pick("", " LEFT")
                    + " JOIN images i ON " + joins + where + pick("", " AND i.width < 60") + " GROUP BY 1 ORDER BY 1";
            case 7 -> "SELECT count(*), sum(i.id) FROM images i WHERE i.id % 3 = 0 AND" + pick("", " NOT")
                    + " EXISTS (SELECT 1 FROM boxes b" + where + " AND " + joins + ")";
            default -> "SELECT count(*), sum(b.id) FROM boxes b" + where
                    + " AND b.image IN (SELECT id FROM images WHERE width < "
                    + random.nextInt(300) + ")";
        };
        recent.add(query);
        if (recent.size() > 6) {
            recent.removeFirst();
        }
        return query;
    }
}
