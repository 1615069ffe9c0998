package io.nokv.sql.engine;

import io.nokv.fsmeta.api.Namespace;

/** The statements that tests of the protocols share. They use the files in the root directory as a table of names and sizes. */
public final class TestSql {
    public static final String FILES = "SELECT name, size FROM files ORDER BY name";
    /** A point query, whose parameter is the name. */
    public static final String SIZE = "SELECT size FROM entries WHERE parent = " + Namespace.ROOT_INODE
            + " AND name = ?";
    public static final String INSERT = "INSERT INTO entries (parent, name, size) VALUES (" + Namespace.ROOT_INODE
            + ", ?, ?)";
    /** Increments the size of the file that the parameter names. */
    public static final String GROW = "UPDATE files SET size = size + 1 WHERE name = ?";
    /** Returns no row until it is cancelled. */
    public static final String BLOCKED = "SELECT pg_sleep(1000000)";
    public static final String ENDLESS = "SELECT * FROM generate_series(0, 1000000000000000)";
    /** Returns three rows: typical values, extreme values and NULLs. */
    public static final String EVERY_TYPE = """
            SELECT CAST(a AS VARCHAR) AS c_varchar, CAST(b AS BIGINT) AS c_bigint, CAST(c AS INTEGER) AS c_integer, \
            CAST(d AS DOUBLE) AS c_double, CAST(e AS DECIMAL(12, 3)) AS c_decimal, CAST(f AS BOOLEAN) AS c_boolean, \
            decode(g, 'hex') AS c_varbinary, CAST(h AS TIMESTAMP WITH TIME ZONE) AS c_timestamp, \
            CAST(i AS DATE) AS c_date, CAST(j AS TIME(3)) AS c_time FROM (VALUES \
            ('héllo wörld ✓ 日本', '42', '7', '1.5', '12345.678', 'true', '0001ff7f', '2023-11-14 22:13:20.123+00', \
            '2023-11-14', '12:34:56.789'), \
            ('', '9223372036854775807', '-2147483648', '1.0', '-0.001', 'false', '', '1969-12-31 23:59:59.999+00', \
            '1969-12-31', '00:00:00'), \
            (NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)) t (a, b, c, d, e, f, g, h, i, j)""";

    private TestSql() {}

    public static String insert(String name, long size) {
        return "INSERT INTO files (path, size) VALUES ('/" + name + "', " + size + ")";
    }

    public static String grow(String name) {
        return GROW.replace("?", "'" + name + "'");
    }

    /** Returns a query of six columns, the first of which counts from 0. */
    public static String numbers(int rows) {
        return "SELECT n AS id, 'file-' || n AS name, n * 4096 AS size,"
                + " TIMESTAMPTZ '2023-11-14 22:13:20+00' + n * INTERVAL '0.001' SECOND AS at,"
                + " n % 100 AS uid, CASE WHEN n % 3 > 0 THEN n % 7 END AS gid FROM generate_series(0, " + (rows - 1)
                + ") n";
    }

    /** Returns a query whose rows have 100,000 characters each. */
    public static String wide(int rows) {
        return "SELECT repeat('x', 100000 + 0 * n) AS wide FROM generate_series(1, " + rows + ") n";
    }

    /** Returns a query that counts from 0, and fails with 22012 after some rows. */
    public static String failsAfter(int rows) {
        return "SELECT n + 0 * (1 / (" + rows + " - n)) FROM generate_series(0, " + rows + ") n";
    }

    /** Returns a query for the value of its parameter. */
    public static String echo(String type) {
        return "SELECT CAST(? AS " + type + ")";
    }
}
