package io.nokv.server.database;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The program that wrote the fixture {@code tables-5}, a data directory with every kind of row that permanent tables have. The user {@code ada} owns
 * {@code runs}, and may read {@code boxes}.
 */
final class TablesRecipe {
    static final String PASSWORD = "battery staple";

    private static final List<String> STATEMENTS = List.of("CREATE USER ada PASSWORD '" + PASSWORD + "'",
            "GRANT SELECT ON MOUNT \"default\" TO ada", "GRANT CREATE ON MOUNT \"default\" TO ada",
            "SELECT * FROM SET_TABLE_LIMIT('default', 5000000)", "INSERT INTO files (path) VALUES ('/images/1.jpg')",
            "CREATE TABLE boxes (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, path text NOT NULL,"
                    + " old integer, score double precision CHECK (score <= 1), name text UNIQUE)",
            "CREATE INDEX boxes_path ON boxes (path)",
            "INSERT INTO boxes (path, old, score, name) VALUES ('/images/1.jpg', 7, 0.5, 'cat')",
            "CREATE TABLE dropped AS SELECT 'gone' AS note",
            "SELECT * FROM SNAPSHOT_SUBTREE('/images', label => 'early')",
            "DROP TABLE dropped", "ALTER TABLE boxes DROP COLUMN old",
            "ALTER TABLE boxes ADD COLUMN kind text NOT NULL DEFAULT 'animal'",
            "INSERT INTO boxes (path, kind) VALUES ('/images/1.jpg', 'tree')", "GRANT SELECT ON boxes TO ada",
            "CREATE TABLE runs AS SELECT n, repeat('x', 300) AS log FROM generate_series(1, 2000) AS g(n)",
            "ALTER TABLE runs OWNER TO ada", "CREATE TABLE secrets (note text)");

    private TablesRecipe() {}

    /** Writes the rows. The argument is the JDBC URL of an empty database. */
    public static void main(String[] arguments) throws SQLException {
        try (Connection first = DriverManager.getConnection(arguments[0]);
                Statement statement = first.createStatement()) {
            statement.execute("CREATE USER root SUPERUSER PASSWORD '" + PASSWORD + "'");
        }
        try (Connection root = DriverManager.getConnection(arguments[0], "root", PASSWORD);
                Statement statement = root.createStatement()) {
            for (String text : STATEMENTS) {
                statement.execute(text);
            }
        }
    }
}
