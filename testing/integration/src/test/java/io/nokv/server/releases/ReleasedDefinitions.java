package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The views, defaults, checks and enums that the release of a format can store, with the results that they have there. */
public record ReleasedDefinitions(int format) {
    /** Returns the statements that create the objects, in a session with the dialect {@code nokv}. */
    public List<String> statements() {
        List<String> statements = new ArrayList<>(List.of(
                "CREATE VIEW of_dialect AS SELECT concat('index' LIKE '%\\x%', (extract(month FROM DATE '2026-02-01') + 2) / 3) AS v"));
        if (format >= 5) {
            statements.addAll(List.of(
                    "CREATE TABLE picked (n int, d text DEFAULT 5::float8::text CHECK (d NOT LIKE '5\\.0'))",
                    "INSERT INTO picked (n) VALUES (2)",
                    "CREATE VIEW of_table AS SELECT n FROM generate_series(1, 3) g (n) WHERE n IN (SELECT n FROM picked)",
                    "CREATE VIEW of_star AS SELECT * FROM picked"));
        }
        if (format >= 6) {
            statements.addAll(List.of("CREATE TYPE stage AS ENUM ('new', 'done')",
                    "CREATE TABLE staged (k int, s stage DEFAULT 'done')",
                    "INSERT INTO staged VALUES (1, 'new'), (2, 'done')",
                    "CREATE VIEW of_enum AS SELECT k FROM staged WHERE s > 'new'"));
        }
        return statements;
    }

    /** Changes the objects under the views. Each round, from 1, continues the previous one. */
    public void alter(String url, int round) throws SQLException {
        String previous = round == 1 ? "" : Integer.toString(round - 1);
        if (format >= 5) {
            run(url, List.of("ALTER TABLE picked RENAME n" + previous + " TO n" + round,
                    "ALTER TABLE picked ADD more" + round + " int"));
        }
        if (format >= 6) {
            run(url, List.of("ALTER TYPE stage RENAME VALUE 'new" + previous + "' TO 'new" + round + "'"));
        }
    }

    public void verify(String url) throws SQLException {
        assertEquals(List.of("false1"), run(url, List.of("SELECT v FROM of_dialect")));
        if (format >= 5) {
            assertEquals(List.of("2", "2", "5.0"), run(url, List.of("SELECT n FROM of_table",
                    "SELECT max(n) FROM of_star", "INSERT INTO picked DEFAULT VALUES RETURNING d")));
        }
        if (format >= 6) {
            assertEquals(List.of("2", "done"),
                    run(url, List.of("SELECT min(k) FROM of_enum", "INSERT INTO staged (k) VALUES (3) RETURNING s")));
        }
    }

    /** Runs statements in one session, and returns the first column of their rows. */
    public static List<String> run(String url, List<String> statements) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String text : statements) {
                for (ResultSet rows = statement.execute(text) ? statement.getResultSet() : null; rows != null
                        && rows.next();) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }
}
