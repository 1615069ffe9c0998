package io.nokv.server.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Numbers, Booleans and objects in extended attributes, over both protocols, with and without an index. */
@Tag(Tier.SYSTEM)
final class AttributeValuesTest {
    private static final String FILES = "SELECT path FROM files WHERE ";
    private static final String EPOCHS = FILES + "(xattrs ->> 'user.epoch')::int BETWEEN ? AND ?";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void valuesAreFoundAsTheyWereWritten(boolean overPostgres, @TempDir Path directory) throws SQLException {
        try (LocalServer server = LocalServer.start(directory);
                Connection c = DriverManager.getConnection(overPostgres
                        ? "jdbc:postgresql://" + server.postgresAddress() + "/default"
                        : "jdbc:nokv://" + server.jdbcAddress())) {
            run(c, "INSERT INTO files (path) VALUES ('/a'), ('/b'), ('/c'), ('/untagged')");
            run(c, """
                    UPDATE files SET xattrs = '{"user.epoch": 3, "user.best": true, "user.args": {"lr": 0.1, "n": [1, 2]}}'
                    WHERE path = '/a'""");
            run(c, "UPDATE files SET xattrs = jsonb_build_object('user.epoch', 10, 'user.best', false) WHERE path = '/b'");
            run(c, "UPDATE files SET xattrs = '{\"user.epoch\": \"30\"}' WHERE path = '/c'");
            check(c, false);
            for (String name : List.of("epoch", "best", "args")) {
                run(c, "CREATE INDEX ON xattrs (value) WHERE name = 'user." + name + "'");
            }
            check(c, true);
        }
    }

    private static void check(Connection c, boolean isIndexed) throws SQLException {
        expect(c, isIndexed, List.of("/a"), FILES + "xattrs @> '{\"user.epoch\": 3}'");
        expect(c, isIndexed, List.of("/a"), FILES + "xattrs @> '{\"user.epoch\": \"3\"}'");
        expect(c, isIndexed, List.of("/b"), FILES + "xattrs @> CAST(? AS jsonb)", "{\"user.best\": false}");
        expect(c, isIndexed, List.of("/a"), FILES + "xattrs @> '{\"user.args\": {\"n\": [2]}, \"user.best\": true}'");
        expect(c, isIndexed, List.of(), FILES + "xattrs @> '{\"user.epoch\": 4}'");
        expect(c, isIndexed, List.of("/a", "/b"), EPOCHS, 2, 10);
        assertEquals(List.of("\"3\""), run(c, "SELECT (xattrs -> 'user.epoch')::text FROM files WHERE path = '/a'"));

        run(c, "INSERT INTO files (path, xattrs) VALUES ('/d', '{\"user.epoch\": \"last\"}')");
        expect(c, isIndexed, List.of("/a"), FILES + "xattrs @> '{\"user.epoch\": 3}'");
        assertEquals("22P02", failure(c, EPOCHS, 2, 10));
        run(c, "DELETE FROM files WHERE path = '/d'");
    }

    private static void expect(Connection c, boolean isIndexed, List<String> paths, String query, Object... parameters)
            throws SQLException {
        assertEquals(paths, run(c, query, parameters), query);
        String plan = run(c, "EXPLAIN ANALYZE " + query, parameters).toString();
        assertTrue(plan.contains(isIndexed ? "access[index]" : "access[walk]"), plan);
    }

    private static String failure(Connection c, String sql, Object... parameters) {
        try {
            return "no failure: " + run(c, sql, parameters);
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static List<String> run(Connection c, String sql, Object... parameters) throws SQLException {
        List<String> values = new ArrayList<>();
        try (PreparedStatement statement = c.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            if (statement.execute()) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(rows.getString(1));
                    }
                }
            }
        }
        return values;
    }
}
