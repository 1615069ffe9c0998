package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code = ANY(?)} with arrays of every driver. */
@Tag(Tier.CLUSTER)
class ArraysTest {
    @TempDir
    private Path directory;

    private static List<String> names(PreparedStatement p) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet rows = p.executeQuery()) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return names;
    }

    @ParameterizedTest
    @EnumSource
    void elementsHaveTheTypeOfTheColumn(Way way) throws SQLException {
        try (OpenWay open = way.open(directory); Connection c = open.connect(); Statement s = c.createStatement()) {
            s.executeUpdate(
                    "INSERT INTO entries (parent, name, size, mtime) VALUES (16777216, 'a', 1, '2026-01-02 03:04:05Z'),"
                            + " (16777216, 'b\"\\x5c', 2, now()), (16777216, 'c, d', 3, now())");
            try (PreparedStatement p = c
                    .prepareStatement("SELECT name FROM entries WHERE name = ANY(?) ORDER BY name")) {
                p.setArray(1, c.createArrayOf("VARCHAR", new Object[]{"c, d", "b\"\\x5c", "nobody"}));
                assertEquals(List.of("b\"\\x5c", "c, d"), names(p));
                p.setString(1, "{a, \"c, d\"}");
                assertEquals(List.of("a", "c, d"), names(p), "as text");
            }
            try (PreparedStatement p = c
                    .prepareStatement("SELECT name FROM entries WHERE size = ANY(?) AND size <> ALL(?)")) {
                p.setArray(1, c.createArrayOf("BIGINT", new Object[]{3L, 1L}));
                p.setArray(2, c.createArrayOf("BIGINT", new Object[]{1L}));
                assertEquals(List.of("c, d"), names(p));
                p.setArray(2, c.createArrayOf("BIGINT", new Object[0]));
                assertEquals(List.of("a", "c, d"), names(p));
            }
            try (PreparedStatement p = c.prepareStatement("SELECT name FROM entries WHERE mtime = ANY(?)")) {
                p.setArray(1, c.createArrayOf("TIMESTAMP", new Object[]{new Timestamp(1767323045000L)}));
                assertEquals(List.of("a"), names(p));
            }
            try (PreparedStatement p = c
                    .prepareStatement("SELECT CAST(max(size) / ? AS VARCHAR) FROM entries WHERE name = 'c, d'")) {
                p.setInt(1, 2);
                assertEquals(List.of("1"), names(p));
                p.setDouble(1, 2);
                assertEquals(List.of("1.5"), names(p), "in the declared type");
                p.setBigDecimal(1, new BigDecimal("0.5"));
                assertEquals(0, new BigDecimal(names(p).getFirst()).compareTo(BigDecimal.valueOf(6)));
            }
            try (PreparedStatement p = c.prepareStatement("SELECT array_agg(n + ?) FROM unnest(?) n")) {
                p.setInt(1, 1);
                p.setArray(2, c.createArrayOf("BIGINT", new Object[]{3L, null}));
                assertEquals(List.of("{4,NULL}"), names(p));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = "OURS")
    void ourDriverTakesArraysOfJava(Way way) throws SQLException {
        try (OpenWay open = way.open(directory);
                Connection c = open.connect();
                PreparedStatement p = c.prepareStatement("SELECT name FROM entries WHERE parent = ANY(?)")) {
            p.setObject(1, new long[]{5, 16777216});
            assertEquals(List.of("ln"), names(p));
            p.setObject(1, c.createArrayOf("int8", new Integer[]{16777216, null}), java.sql.Types.ARRAY);
            assertEquals(List.of("ln"), names(p));
            p.setNull(1, java.sql.Types.ARRAY);
            assertEquals(List.of(), names(p));
            try (Statement s = c.createStatement();
                    ResultSet row = s.executeQuery("SELECT ARRAY['a,\"b', NULL], ARRAY[[1], [2]],"
                            + " ARRAY[TIMESTAMP '2026-01-02 03:04:05.5Z'], '{\"b\":1,\"a\":2}'::jsonb")) {
                row.next();
                assertEquals(java.sql.Types.ARRAY, row.getMetaData().getColumnType(1));
                assertArrayEquals(new String[]{"a,\"b", null}, (String[]) row.getArray(1).getArray());
                assertArrayEquals(new Integer[][]{{1}, {2}}, row.getObject(2, Integer[][].class));
                try (ResultSet elements = row.getArray(3).getResultSet()) {
                    elements.next();
                    assertEquals(new Timestamp(1767323045500L), elements.getTimestamp(2));
                }
                assertEquals("{\"a\": 2, \"b\": 1}", row.getObject(4));
            }
        }
    }
}
