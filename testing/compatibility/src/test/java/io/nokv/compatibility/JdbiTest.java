package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.mapper.reflect.ConstructorMapper;
import org.jdbi.v3.core.statement.PreparedBatch;
import org.jdbi.v3.core.statement.UnableToExecuteStatementException;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag(Tier.SYSTEM)
class JdbiTest {
    private static final String SIZE = "SELECT size FROM entries WHERE parent = INODE_OF('/data') AND name = ?";

    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    /** A row. */
    public record Entry(String name, long size, Instant mtime) {}

    private static Jdbi jdbi() {
        return Jdbi.create(SERVER.url());
    }

    @Test
    void queries() {
        List<Entry> found = jdbi().withHandle(h -> h
                .createQuery(
                        "SELECT name, size, mtime FROM entries WHERE parent = INODE_OF(:path) AND name IN (<names>) "
                                + "AND mtime < :before ORDER BY name")
                .bind("path", "/data").bindList("names", "a", "b", "c")
                .bind("before", Instant.parse("2026-02-01T00:00:00Z"))
                .registerRowMapper(ConstructorMapper.factory(Entry.class)).mapTo(Entry.class).list());
        assertEquals(List.of(new Entry("a", 1, Instant.parse("2026-01-01T00:00:00Z"))), found);
    }

    private static <T> T echo(String type, T value, Class<T> as) {
        return jdbi()
                .withHandle(h -> h.createQuery("SELECT CAST(:value AS " + type + ")").bindByType("value", value, as)
                        .mapTo(as).one());
    }

    @Test
    void valuesOfAllTypes() {
        LocalDateTime time = LocalDateTime.of(2026, 2, 2, 12, 30, 0, 125_000_000);
        assertEquals("ä", echo("VARCHAR", "ä", String.class));
        assertEquals(42, echo("INTEGER", 42, Integer.class));
        assertEquals(1L << 40, echo("BIGINT", 1L << 40, Long.class));
        assertEquals(0.5, echo("DOUBLE", 0.5, Double.class));
        assertEquals(new BigDecimal("12.34"), echo("DECIMAL(10, 2)", new BigDecimal("12.34"), BigDecimal.class));
        assertEquals(true, echo("BOOLEAN", true, Boolean.class));
        assertEquals(LocalDate.of(2026, 2, 2), echo("DATE", time.toLocalDate(), LocalDate.class));
        assertEquals(LocalTime.of(12, 30), echo("TIME", LocalTime.of(12, 30), LocalTime.class));
        assertEquals(time, echo("TIMESTAMP(3)", time, LocalDateTime.class));
        assertEquals(time.toInstant(ZoneOffset.UTC),
                echo("TIMESTAMP(3)", time.toInstant(ZoneOffset.UTC), Instant.class));
        assertEquals(time.atOffset(ZoneOffset.UTC),
                echo("TIMESTAMP(3)", time.atOffset(ZoneOffset.UTC), OffsetDateTime.class));
        assertArrayEquals(new byte[]{0, -1}, echo("VARBINARY", new byte[]{0, -1}, byte[].class));
    }

    @Test
    void changesBatchesAndTransactions() {
        Jdbi jdbi = jdbi();
        jdbi.useHandle(h -> {
            PreparedBatch batch = h
                    .prepareBatch("INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/data'), :name, :size)");
            batch.bind("name", "new1").bind("size", 1).add().bind("name", "new2").bind("size", 2).add();
            assertArrayEquals(new int[]{1, 1}, batch.execute());
        });
        jdbi.useTransaction(TransactionIsolationLevel.REPEATABLE_READ,
                h -> h.execute("UPDATE entries SET size = 5 WHERE parent = INODE_OF('/data') AND name = ?", "new1"));
        assertThrows(IllegalStateException.class, () -> jdbi.useTransaction(h -> {
            assertEquals(2, h.execute("DELETE FROM entries WHERE parent = INODE_OF('/data') AND name LIKE 'new%'"));
            throw new IllegalStateException("not now");
        }));
        assertEquals(5L, jdbi.<Long, RuntimeException>withHandle(h -> h.select(SIZE, "new1").mapTo(Long.class).one()));
        List<Long> keys = jdbi.withHandle(h -> h
                .createUpdate("INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 'new3')")
                .executeAndReturnGeneratedKeys("inode").mapTo(Long.class).list());
        assertEquals(keys, jdbi.withHandle(h -> h.select("SELECT INODE_OF('/data/new3')").mapTo(Long.class).list()));
        assertThrows(UnableToExecuteStatementException.class, () -> jdbi
                .useHandle(h -> h.execute("INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 'new1')")));
    }
}
