package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A generator of JDBC calls that change a table or the transaction. Each call returns a text with its results, or with its SQLSTATE. */
final class RandomSessionCalls {
    static final String TABLE = "CREATE TEMP TABLE t (id int PRIMARY KEY, loss real DEFAULT 0.1,"
            + " at timestamptz DEFAULT '2026-03-01 00:00Z')";
    private static final List<String> CHANGES = List.of("INSERT INTO t (id) VALUES (?)",
            "INSERT INTO t (id) VALUES (?) ON CONFLICT DO NOTHING", "UPDATE t SET loss = loss / (id - 3) WHERE id = ?",
            "DELETE FROM t WHERE id = ?", "WITH n AS (SELECT ? + 1 AS id) INSERT INTO t (id) SELECT id FROM n");
    private static final List<String> OTHERS = List.of("SELECT * FROM t ORDER BY id", "SELECT 6 / (? - 3)",
            "SELECT * FROM missing", "SET timezone = 'Asia/Tokyo'", "SET LOCAL timezone = 'America/New_York'",
            "SELECT version(), current_schema()", "BEGIN", "COMMIT", "ROLLBACK");

    private interface Body {
        Object run(Connection connection) throws SQLException;
    }

    /** One call. */
    static final class Step {
        final String description;
        private final Body body;

        private Step(String description, Body body) {
            this.description = description;
            this.body = body;
        }

        String on(Connection connection) {
            try {
                return String.valueOf(body.run(connection));
            } catch (SQLException e) {
                return "error " + e.getSQLState();
            }
        }
    }

    private final Random random;
    private boolean autoCommit = true;

    RandomSessionCalls(Random random) {
        this.random = random;
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns one to three statements. Without autocommit, only JDBC's methods begin and end transactions. */
    private List<String> statements() {
        return Stream.generate(() -> pick(random.nextBoolean() ? CHANGES : OTHERS))
                .filter(sql -> autoCommit || sql.contains(" ")).limit(random.nextInt(1, 4)).toList();
    }

    Step next() {
        int[] values = random.ints(3, 0, 8).toArray();
        return switch (random.nextInt(10)) {
            case 0, 1 -> plain(String.join("; ", statements()).replace("?", Integer.toString(values[0])));
            case 2, 3 -> prepared(String.join("; ", statements()), values);
            case 4 -> withKeys(pick(CHANGES), values, random.nextBoolean(), random.nextBoolean());
            case 5 -> batch(statements().stream().filter(sql -> !sql.startsWith("SELECT"))
                    .map(sql -> sql.replace("?", Integer.toString(values[0]))).toList());
            case 6 -> plain(pick(List.of("SAVEPOINT s", "ROLLBACK TO s", "RELEASE s", "SELEKT")));
            case 7 -> plain(OTHERS.getFirst());
            default -> {
                autoCommit = random.nextBoolean();
                yield end(random.nextBoolean(), autoCommit);
            }
        };
    }

    static Step plain(String sql) {
        return new Step(sql, connection -> {
            try (Statement statement = connection.createStatement()) {
                return results(statement, statement.execute(sql));
            }
        });
    }

    private static Step prepared(String sql, int[] values) {
        return new Step(sql + " with " + Arrays.toString(values), connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                for (int i = 0; i < sql.chars().filter(c -> c == '?').count(); i++) {
                    statement.setInt(i + 1, values[i]);
                }
                return results(statement, statement.execute());
            }
        });
    }

    static Step withKeys(String sql, int[] values, boolean named, boolean asBatch) {
        return new Step(sql + " with keys, batch " + asBatch + ", " + Arrays.toString(values), connection -> {
            try (PreparedStatement statement = named
                    ? connection.prepareStatement(sql, new String[]{"id"})
                    : connection.prepareStatement(sql, Statement.RETURN_GENERATED_KEYS)) {
                for (int value : values) {
                    statement.setInt(1, value);
                    statement.addBatch();
                }
                return Arrays.toString(asBatch ? statement.executeBatch() : new int[]{statement.executeUpdate()})
                        + rows(statement.getGeneratedKeys());
            }
        });
    }

    static Step batch(List<String> statements) {
        return new Step("batch " + statements, connection -> {
            try (Statement statement = connection.createStatement()) {
                for (String sql : statements) {
                    statement.addBatch(sql);
                }
                return Arrays.toString(statement.executeBatch());
            }
        });
    }

    private static Step end(boolean commit, boolean thenAutoCommit) {
        return new Step("commit " + commit + ", then autocommit " + thenAutoCommit, connection -> {
            connection.setAutoCommit(false);
            try {
                if (commit) {
                    connection.commit();
                } else {
                    connection.rollback();
                }
            } catch (SQLException e) {
                // Allowed: aborted-commit
                assertEquals("25P02", e.getSQLState());
            }
            connection.setAutoCommit(true);
            String table = plain(OTHERS.getFirst()).on(connection);
            connection.setAutoCommit(thenAutoCommit);
            return table;
        });
    }

    private static List<Object> results(Statement statement, boolean firstHasRows) throws SQLException {
        List<Object> results = new ArrayList<>();
        for (boolean hasRows = firstHasRows; hasRows
                || statement.getUpdateCount() != -1; hasRows = statement.getMoreResults()) {
            results.add(hasRows ? rows(statement.getResultSet()) : statement.getUpdateCount());
        }
        return results;
    }

    private static List<String> rows(ResultSet rows) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) {
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                values.add(rows.getMetaData().getColumnLabel(i) + "=" + rows.getString(i));
            }
        }
        return values;
    }
}
