package io.nokv.system.parquet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.cli.CommandLineRun;
import io.nokv.server.cli.support.Terminal;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges Parquet files with DuckDB in both directions. */
@Tag(Tier.INTEGRATION)
class ParquetWithDuckDbTest {
    @TempDir
    private Path directory;

    private void nokv(int expectedCode, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, UTF_8);
        int code = CommandLineRun.run(new Terminal(InputStream.nullInputStream(), stream, stream, false, false), Stream
                .concat(Stream.of(arguments), Stream.of("--data", directory.resolve("data").toString()))
                .toArray(String[]::new));
        assertEquals(expectedCode, code, output.toString(UTF_8));
    }

    private static Connection openDuckDb() throws SQLException {
        Properties offline = new Properties();
        offline.setProperty("autoinstall_known_extensions", "false");
        return DriverManager.getConnection("jdbc:duckdb:", offline);
    }

    private static String value(Statement duck, String query) throws SQLException {
        try (ResultSet rows = duck.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }

    @Test
    void filesKeepTheirValuesInBothDirections() throws SQLException {
        Path list = directory.resolve("list.parquet");
        Path export = directory.resolve("export.parquet");
        Path result = directory.resolve("result.parquet");
        try (Connection connection = openDuckDb();
                Statement duck = connection.createStatement()) {
            duck.execute("""
                    COPY (SELECT 'd' || i % 7 || '/é' || i AS path, i::UBIGINT AS size, 4294967295::UINTEGER AS uid,
                        TIMESTAMP '2026-01-02 03:04:05.123456' AS mtime, CASE WHEN i = 5 THEN ['a', 'b'] END AS tags
                        FROM range(2100) t(i)) TO '""" + list + "' (ROW_GROUP_SIZE 2048)");
            nokv(0, "load", list.toString());
            nokv(0, "export", export.toString());
            assertEquals("2100 2203950", value(duck,
                    "SELECT count(*) || ' ' || sum(size) FROM '" + export + "' WHERE type = 'FILE'"));
            assertEquals("4294967295 1767323045123456 [\"a\",\"b\"]", value(duck,
                    "SELECT concat_ws(' ', uid, epoch_us(mtime), xattrs['user.tags']) FROM '" + export
                            + "' WHERE path = '/d5/é5'"));

            nokv(0, "sql", "-o", result.toString(), "-e",
                    """
                            SELECT name, size, size > 1 AS size, mtime, CAST(mtime AS DATE) AS d, size / -2.0 AS half,
                                CAST(size AS DECIMAL(5, 2)) AS fixed, ARRAY[size, NULL] AS list, name_bytes, NULLIF(size, 5) AS absent
                            FROM entries WHERE name = 'é5'""");
            assertEquals("é5|5|true|1767323045123|2026-01-02|-2.5|5.00|[5, NULL]|\\xC3\\xA95|true",
                    value(duck, "SELECT concat_ws('|', name, size, size_2, epoch_ms(mtime), d, half::DOUBLE, fixed,"
                            + " list::VARCHAR, name_bytes, absent IS NULL) FROM '" + result + "'"));
            nokv(0, "sql", "-o", result.toString(), "-e", "SELECT name FROM entries WHERE size < 0");
            assertEquals("0", value(duck, "SELECT count(name) FROM '" + result + "'"));
        }
        Path twice = directory.resolve("twice.parquet");
        nokv(1, "sql", "-o", twice.toString(), "-e", "SELECT 1; SELECT 2");
        assertFalse(Files.exists(twice));
    }

    @Test
    void aResultHasTheTypesOfItsColumns() throws Exception {
        Path result = directory.resolve("result.parquet");
        assertEquals(0, CommandLineRun.run(
                new Terminal(InputStream.nullInputStream(), System.out, System.out, false, false), "sql",
                "jdbc:nokv:mem:parquet", "-o", result.toString(), "-e",
                "SELECT true AS a, 1 AS b, 0.5::float8 AS c, ARRAY[1::int8] AS d, now() AS e, current_date AS f"));
        try (Connection connection = openDuckDb();
                Statement duck = connection.createStatement()) {
            assertEquals("BOOLEAN,INTEGER,DOUBLE,BIGINT[],TIMESTAMP WITH TIME ZONE,DATE",
                    value(duck, "SELECT string_agg(column_type) FROM (DESCRIBE FROM '" + result + "')"));
        }
    }
}
