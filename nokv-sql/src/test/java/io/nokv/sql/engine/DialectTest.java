package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.Dialect;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Numbers and intervals in the dialect of sessions, and in that of old stored definitions. Both share one plan cache. */
final class DialectTest {
    private static SqlUnderTest sql;

    @BeforeAll
    static void open() {
        sql = SqlUnderTest.open(TestStore.REFERENCE);
        sql.update(
                """
                        INSERT INTO entries (parent, name, size, uid, mtime) VALUES (INODE_OF('/'), 'a', 1, 1, '2026-04-03 00:00:00'),
                            (INODE_OF('/'), 'b', 2, 1, '2026-03-27 00:00:00'), (INODE_OF('/'), 'c', 7, 2, '2025-01-03 00:00:00')""");
    }

    @AfterAll
    static void close() {
        sql.close();
    }

    /** Returns the column types and the rows in PostgreSQL's text, or the SQLSTATE. */
    private static String run(Dialect dialect, String query, Object... parameters) {
        try {
            List<Column.Type> types = sql.prepareIn(dialect, "SELECT " + query).columns().stream().map(Column::type)
                    .toList();
            return types.stream().distinct().map(Column.Type::name).collect(Collectors.joining(",")) + " "
                    + sql.rowsIn(dialect, "SELECT " + query, parameters).stream()
                            .flatMap(row -> IntStream.range(0, row.size())
                                    .mapToObj(i -> DataTypes.of(types.get(i)).format(row.get(i), ZoneOffset.UTC)))
                            .collect(Collectors.joining(","));
        } catch (SqlFailure e) {
            return e.sqlState();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            1.55::numeric, CAST('0.87' AS DECIMAL), 1.50 * 1.0, coalesce(1, 2.50); DECIMAL 1.55,0.87,1.500,1
            pg_size_pretty(sum(size) / 2) IS NOT NULL FROM entries; BOOLEAN t
            round(avg(size)::numeric, 2) FROM entries; DECIMAL 3.33
            (@ 0.5)::numeric IN ('3e38', 0.0); BOOLEAN f
            'a'::char(3) IN (SELECT 'a'::char(2)), 'a' NOT IN (SELECT 'a'::char(2)), 'a'::char(3) > ALL (SELECT 'a'::char(2)); BOOLEAN t,f,f
            count(*) FROM regexp_matches(chr(128512), '', 'g'); BIGINT 2
            '[' || concat(least('abc'::char(4), 'abc'::bpchar)) || ']'; VARCHAR [abc ]
            round(25e-1) = 3, round(2.5::float8) = 2; BOOLEAN t,t
            max(nullif(123456.789::float8::numeric, (size * 0)::numeric(3, 3))) FROM entries; DECIMAL 123456.789
            round(100 * sum(size) FILTER (WHERE uid = 1) / 7, 1), round(sum(size) / count(*), 2), round(sum(size) / 1024, 4) FROM entries; DECIMAL 42.9,3.33,0.0098
            round(coalesce(s, 0) / 4, 1) FROM (SELECT sum(size) AS s FROM READDIRPLUS('/')) t; DECIMAL 2.5
            x FROM (VALUES (1), (2.50), ('3.0')) t (x); DECIMAL 1,2.50,3.0
            round(2.5::float8), round(3.5::float8); DOUBLE 2,4
            'a' LIKE 'b!' ESCAPE '!', 'a' LIKE '!a' ESCAPE '!', upper('a') LIKE NULL IS NULL; BOOLEAN f,t,t
            name FROM entries WHERE age(TIMESTAMP '2026-04-08 00:00:00', mtime) > '30 days'; VARCHAR c
            name FROM entries ORDER BY age(TIMESTAMP '2026-04-08 00:00:00', mtime) DESC; VARCHAR c,b,a
            count(*) FROM entries WHERE mtime < TIMESTAMP '2026-04-08 00:00:00' - '30 days'::interval; BIGINT 1
            count(*) FROM entries WHERE TIMESTAMP '2026-04-08 00:00:00' - mtime > INTERVAL '6 months'; BIGINT 1
            count(DISTINCT x) FROM (VALUES (INTERVAL '1 mon'), ('30 days'), ('720 hours')) t (x); BIGINT 1
            INTERVAL '1 mon 2 days 03:00' * 1.5, 'P1Y2DT3S'::interval; INTERVAL 1 mon 18 days 04:30:00,1 year 2 days 00:00:03
            count(*) FROM (SELECT DATE '2026-01-01' UNION SELECT TIMESTAMP '2026-01-01 00:00:00') t; BIGINT 1
            sum(14 / (size - 1)) FILTER (WHERE size > 1) > 0, min(CASE WHEN size < 0 THEN 'x'::text::int END) IS NULL FROM entries; BOOLEAN t,t
            regexp_substr('ab', 'a|ab'), regexp_replace(chr(128512), '', '-', 'g'); VARCHAR ab,-😀-
            6.5857217831129104e16::float8; DOUBLE 6.5857217831129104e+16
            '10' BETWEEN '9' AND 11, '10' BETWEEN SYMMETRIC 11 AND 9; BOOLEAN f,t
            x FROM (VALUES (0.5::float8), (0.87), (25e-1)) t (x) UNION ALL SELECT y FROM (VALUES (0.5), (1e0)) u (y); DOUBLE 0.5,0.87,2.5,0.5,1
            count(*) FROM entries WHERE (CASE WHEN false THEN size END = 3 AND uid = 1) IS NULL AND (CASE WHEN false THEN name END = 'a' AND CASE WHEN false THEN mode END < 2.5) IS NULL; BIGINT 2
            (42 IN (SELECT NULL::int)) IS TRUE, (42 NOT IN (SELECT NULL::int)) IS NOT FALSE, (42 IN (SELECT NULL::int)) IS DISTINCT FROM true, (1 > ANY (SELECT NULL::int)) IS FALSE; BOOLEAN f,t,t,f
            '1 fortnight'::interval; 22007
            INTERVAL '2147483647 days' + INTERVAL '1 day'; 22008
            mtime + INTERVAL '1000000 years' FROM entries; 22008
            123.4::numeric(3, 1); 22003
            mtime + 1 FROM entries; 42883
            """)
    void bothDialectsGivePostgresResult(String query, String expected) {
        assertEquals(expected, run(Dialect.NOKV, query));
        assertEquals(expected, run(Dialect.POSTGRESQL, query));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            'a%' LIKE 'a\\%'; BOOLEAN f; BOOLEAN t
            avg(size) FROM entries; DOUBLE 3.3333333333333335; DECIMAL 3.3333333333333333
            sum(size), 2 * sum(size) FROM entries; BIGINT 10,20; DECIMAL 10,20
            sum(9223372036854775807) FROM entries; 22003; DECIMAL 27670116110564327421
            floor(7); INTEGER 7; DOUBLE 7
            round(1250::bigint, -2); BIGINT 1300; DECIMAL 1300
            round(avg(size) + 1), round(2.5e0) FROM entries WHERE uid = 1; DOUBLE 3,3; DECIMAL 3,3
            coalesce(max(size), 'none') FROM entries; VARCHAR 7; 22P02
            CAST(INTERVAL '2' SECOND AS INTEGER); INTEGER 2000; 42804
            1e3, sqrt(2.0); DOUBLE 1000,1.4142135623730951; DECIMAL 1000,1.414213562373095
            1e20::float8::text, 5::float8::text; TEXT 1.0E20,5.0; TEXT 1e+20,5
            EXTRACT(second FROM TIME '10:00:01.5'); BIGINT 1; DECIMAL 1.500000
            16777217::real; DOUBLE 16777217; REAL 1.6777216e+07
            1::smallint; INTEGER 1; SMALLINT 1
            INTERVAL '1 day', INTERVAL '1' YEAR, max(mtime) - min(mtime) FROM entries; BIGINT 86400000,12,39312000000; INTERVAL 1 day,1 year,455 days
            age(TIMESTAMP '2026-04-08', TIMESTAMP '2025-01-03'); VARCHAR 1 year 3 mons 5 days; INTERVAL 1 year 3 mons 5 days
            DATE '2026-01-31' + INTERVAL '1' MONTH; DATE 2026-02-28; LOCAL_TIMESTAMP 2026-02-28 00:00:00
            DATE '2026-01-31' + INTERVAL '1' HOUR; 22023; LOCAL_TIMESTAMP 2026-01-31 01:00:00
            '2026-01-01 00:00:00.6Z'::timestamptz(0)::text; TEXT 2026-01-01 00:00:00.6; TEXT 2026-01-01 00:00:01+00
            TIMESTAMPTZ '2026-01-01 00:00:00Z' AT TIME ZONE 'Asia/Tokyo'; TIMESTAMP 2026-01-01 09:00:00+00; LOCAL_TIMESTAMP 2026-01-01 09:00:00
            'a'::char(3) || 'b', upper('ß'), concat(true); VARCHAR a  b,SS,true; VARCHAR ab,ß,t
            1 UNION ALL SELECT '2'; VARCHAR 1,2; INTEGER 1,2
            """)
    void theDialectsDiffer(String query, String asStored, String asPostgres) {
        assertEquals(asStored, run(Dialect.NOKV, query));
        assertEquals(asPostgres, run(Dialect.POSTGRESQL, query));
    }

    @Test
    void formsThatPostgresLacksKeepTheirResults() {
        assertEquals("BIGINT 5097601000000000", run(Dialect.NOKV,
                "TIMESTAMPDIFF(NANOSECOND, TIMESTAMP '2026-01-01 00:00:00', TIMESTAMP '2026-03-01 00:00:01.5')"));
        assertEquals("BOOLEAN t,t,t", run(Dialect.NOKV, "CAST(x'010203' AS BINARY(5)) = x'0102030000', "
                + "CAST(x'010203' AS BINARY(2)) = x'010203', CAST(x'01' AS VARBINARY(2)) = x'01'"));
        assertEquals("BOOLEAN t,t", run(Dialect.NOKV, "pi = pi(), CAST(1.5 AS INTERVAL) = INTERVAL '1.5 seconds'"));
    }

    @Test
    void aSeriesTakesComputedFractions() {
        assertEquals("BIGINT 2",
                run(Dialect.NOKV, "max(g) FROM generate_series(1, (SELECT sum(size) / 4 FROM entries)) g"));
        assertEquals("BIGINT 3",
                run(Dialect.NOKV, "min(g) FROM generate_series(5, (SELECT sum(size) / 4 FROM entries), -1) g"));
        assertEquals("DECIMAL 4.5", run(Dialect.NOKV,
                "round(max(g), 1) FROM (SELECT sum(size) / 4 AS n FROM entries) t, generate_series(t.n, 5) g"));
        assertEquals("BIGINT 3", run(Dialect.NOKV, "max(g) FROM generate_series(floor(sqrt(5)), 3) g"));
    }

    @Test
    void comparisonsConvertAsPostgresDoes() {
        assertEquals("BOOLEAN f", run(Dialect.POSTGRESQL, "2147483647 IN ('0'::float4, 2147483647)"));
        assertEquals("BOOLEAN t", run(Dialect.POSTGRESQL, "'ab '::bpchar BETWEEN ? AND 'ab '::bpchar", "ab "));
    }

    @Test
    void aParameterCanBeAnInterval() {
        assertEquals("VARCHAR c", run(Dialect.NOKV, "name FROM entries WHERE mtime + ? < '2026-01-01'", "6 months"));
        assertEquals("INTERVAL 1 day 02:00:00", run(Dialect.NOKV, "?::interval", "1 day 2 hours"));
    }

    @Test
    void aLocalTimestampIsWrittenInTheSessionsZone() {
        try (SqlSession tokyo = sql.openSession()) {
            sql.update(tokyo, "SET TIME ZONE 'Asia/Tokyo'");
            sql.update(tokyo, "UPDATE entries SET atime = TIMESTAMP '2026-01-01 09:00:00' WHERE name = 'a'");
        }
        assertEquals("TIMESTAMP 2026-01-01 00:00:00+00",
                run(Dialect.POSTGRESQL, "atime FROM entries WHERE name = 'a'"));
    }
}
