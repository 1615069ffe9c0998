package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.zaxxer.hikari.HikariDataSource;
import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.KeyHolder;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

@Tag(Tier.SYSTEM)
class SpringJdbcTest {
    private static final String INSERT = "INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/data'), ?, ?)";
    private static final String SIZE = "SELECT size FROM entries WHERE parent = INODE_OF('/data') AND name = ?";

    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private HikariDataSource pool;
    private JdbcTemplate jdbc;
    private TransactionTemplate transaction;

    @BeforeEach
    void open() {
        pool = new HikariDataSource();
        pool.setJdbcUrl(SERVER.url());
        pool.setMaximumPoolSize(2);
        jdbc = new JdbcTemplate(pool);
        transaction = new TransactionTemplate(new JdbcTransactionManager(pool));
    }

    @AfterEach
    void close() {
        jdbc.update("DELETE FROM entries WHERE parent = INODE_OF('/data') AND name LIKE 'new%'");
        pool.close();
    }

    /** Beans as people write them. */
    record Entry(String name, long size, int mode, Instant mtime) {}

    @Test
    void queriesWithParametersOfAllTypes() {
        LocalDateTime time = LocalDateTime.of(2026, 2, 2, 12, 30, 0, 125_000_000);
        Map<String, Object> row = jdbc.queryForMap(
                """
                        SELECT CAST(? AS VARCHAR) AS c_varchar, CAST(? AS INTEGER) AS c_integer, CAST(? AS BIGINT) AS c_bigint,
                            CAST(? AS DOUBLE) AS c_double, CAST(? AS DECIMAL(10, 2)) AS c_decimal, CAST(? AS BOOLEAN) AS c_boolean,
                            CAST(? AS DATE) AS c_date, CAST(? AS TIME) AS c_time, CAST(? AS TIMESTAMP(3)) AS c_timestamp,
                            CAST(? AS VARBINARY) AS c_varbinary, CAST(? AS VARCHAR) AS c_null
                        """,
                "ä ✓", 42, 1L << 40, 0.5, new BigDecimal("12.34"), true, time.toLocalDate(), LocalTime.of(12, 30),
                time, new byte[]{0, -1}, null);
        assertEquals("ä ✓", row.get("c_varchar"));
        assertEquals(42, row.get("c_integer"));
        assertEquals(1L << 40, row.get("c_bigint"));
        assertEquals(0.5, row.get("c_double"));
        assertEquals(new BigDecimal("12.34"), row.get("c_decimal"));
        assertEquals(true, row.get("c_boolean"));
        assertEquals(LocalDate.of(2026, 2, 2), ((java.sql.Date) row.get("c_date")).toLocalDate());
        assertEquals(LocalTime.of(12, 30), ((java.sql.Time) row.get("c_time")).toLocalTime());
        assertEquals(Instant.parse("2026-02-02T12:30:00.125Z"),
                ((java.sql.Timestamp) row.get("c_timestamp")).toInstant());
        assertArrayEquals(new byte[]{0, -1}, (byte[]) row.get("c_varbinary"));
        assertNull(row.get("c_null"));
    }

    @Test
    void rowsBecomeRecords() {
        List<Entry> found = JdbcClient.create(pool)
                .sql("SELECT name, size, mode, mtime FROM entries WHERE parent = INODE_OF(:path) AND mtime >= :since "
                        + "AND name IN (:names) ORDER BY name")
                .param("path", "/data").param("since", LocalDateTime.of(2026, 2, 1, 0, 0))
                .param("names", List.of("a", "b")).query(Entry.class).list();
        assertEquals(List.of(new Entry("b", 20, 0600, Instant.parse("2026-02-02T12:30:00Z"))), found);
        assertEquals(List.of("a", "b", "c"),
                jdbc.queryForList("SELECT name FROM READDIRPLUS(?) ORDER BY name", String.class, "/data"));
    }

    @Test
    void transactionsCommitAndRollBack() {
        transaction.executeWithoutResult(_ -> {
            jdbc.update(INSERT, "new1", 10);
            jdbc.update("UPDATE entries SET size = size + ? WHERE parent = INODE_OF('/data') AND name = 'new1'", 5);
        });
        assertEquals(15, jdbc.queryForObject(SIZE, Long.class, "new1"));
        assertThrows(IllegalStateException.class, () -> transaction.executeWithoutResult(_ -> {
            assertEquals(1, jdbc.update("DELETE FROM entries WHERE parent = INODE_OF('/data') AND name = 'new1'"));
            throw new IllegalStateException("not now");
        }));
        assertEquals(15, jdbc.queryForObject(SIZE, Long.class, "new1"));
        TransactionTemplate reading = new TransactionTemplate(new JdbcTransactionManager(pool));
        reading.setReadOnly(true);
        reading.setTimeout(30);
        assertEquals(15L, reading.<Long>execute(_ -> jdbc.queryForObject(SIZE, Long.class, "new1")));
        assertThrows(DataAccessException.class, () -> reading.execute(_ -> jdbc.update(INSERT, "new2", 1)));
    }

    @Test
    void aNestedTransactionRollsBackToItsSavepoint() {
        TransactionTemplate nested = new TransactionTemplate(new JdbcTransactionManager(pool));
        nested.setPropagationBehavior(TransactionTemplate.PROPAGATION_NESTED);
        transaction.executeWithoutResult(_ -> {
            jdbc.update(INSERT, "new1", 1);
            nested.executeWithoutResult(status -> {
                jdbc.update(INSERT, "new2", 2);
                status.setRollbackOnly();
            });
        });
        assertEquals(List.of("new1"),
                jdbc.queryForList("SELECT name FROM entries WHERE name LIKE 'new%'", String.class));
    }

    @Test
    void batches() {
        int[] counts = jdbc.batchUpdate(INSERT, List.of(new Object[]{"new1", 1}, new Object[]{"new2", 2}),
                new int[]{Types.VARCHAR, Types.BIGINT});
        assertArrayEquals(new int[]{1, 1}, counts);
        assertThrows(DuplicateKeyException.class,
                () -> jdbc.batchUpdate(INSERT, List.of(new Object[]{"new3", 1}, new Object[]{"new1", 2})));
        assertEquals(List.of("new1", "new2"),
                jdbc.queryForList("SELECT name FROM entries WHERE parent = INODE_OF('/data') AND name LIKE 'new%' "
                        + "ORDER BY name", String.class));
        assertEquals(2, new NamedParameterJdbcTemplate(pool).update(
                "UPDATE entries SET uid = :uid WHERE parent = INODE_OF('/data') AND name LIKE :pattern",
                Map.of("uid", 1000, "pattern", "new%")));
    }

    /** The class looks up the columns of the table in DatabaseMetaData. */
    @Test
    void insertsByMetadata() {
        Long data = jdbc.queryForObject("SELECT INODE_OF('/data')", Long.class);
        SimpleJdbcInsert insert = new SimpleJdbcInsert(pool).withSchemaName("nokv").withTableName("entries");
        assertEquals(1, insert.usingColumns("parent", "name", "size")
                .execute(Map.of("parent", data, "name", "new1", "size", 7)));
        assertEquals(7, jdbc.queryForObject(SIZE, Long.class, "new1"));
    }

    @Test
    void keysAreTheInodesThatWereMade() {
        KeyHolder key = new GeneratedKeyHolder();
        jdbc.update(c -> {
            PreparedStatement p = c.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS);
            p.setString(1, "new1");
            p.setLong(2, 7);
            return p;
        }, key);
        assertEquals(jdbc.queryForObject("SELECT INODE_OF('/data/new1')", Long.class), key.getKeys().get("inode"));
        Long data = jdbc.queryForObject("SELECT INODE_OF('/data')", Long.class);
        Number inserted = new SimpleJdbcInsert(pool).withSchemaName("nokv").withTableName("entries")
                .usingColumns("parent", "name")
                .usingGeneratedKeyColumns("inode").executeAndReturnKey(Map.of("parent", data, "name", "new2"));
        assertEquals(jdbc.queryForObject("SELECT INODE_OF('/data/new2')", Long.class), inserted);
    }

    @Test
    void errorsAreWhatTheyAreElsewhere() {
        jdbc.update(INSERT, "new1", 1);
        assertThrows(DuplicateKeyException.class, () -> jdbc.update(INSERT, "new1", 1));
        assertThrows(BadSqlGrammarException.class, () -> jdbc.queryForList("SELEKT 1"));
        assertThrows(BadSqlGrammarException.class, () -> jdbc.queryForList("SELECT * FROM nowhere"));
        TransactionTemplate another = new TransactionTemplate(transaction.getTransactionManager(),
                new DefaultTransactionDefinition(TransactionTemplate.PROPAGATION_REQUIRES_NEW));
        // If either had READ COMMITTED, the inner transaction would wait for the outer one, as in PostgreSQL.
        transaction.setIsolationLevel(TransactionTemplate.ISOLATION_REPEATABLE_READ);
        another.setIsolationLevel(TransactionTemplate.ISOLATION_REPEATABLE_READ);
        String update = "UPDATE entries SET size = ? WHERE parent = INODE_OF('/data') AND name = 'new1'";
        assertThrows(ConcurrencyFailureException.class, () -> transaction.executeWithoutResult(_ -> {
            jdbc.update(update, 2);
            another.executeWithoutResult(_ -> jdbc.update(update, 3));
        }));
        assertEquals(3, jdbc.queryForObject(SIZE, Long.class, "new1"));
    }

    @Test
    void aStatementThatTakesTooLongIsATimeout() {
        JdbcTemplate impatient = new JdbcTemplate(
                new DriverManagerDataSource(SERVER.url() + "&statementTimeoutMillis=50"));
        String endless = "SELECT count(*) FROM entries a, entries b, entries c, entries d, entries e, entries f, entries g, "
                + "entries h, entries i, entries j, entries k, entries l, entries m, entries n, entries o, entries p";
        assertThrows(QueryTimeoutException.class, () -> impatient.queryForObject(endless, Long.class));
    }
}
