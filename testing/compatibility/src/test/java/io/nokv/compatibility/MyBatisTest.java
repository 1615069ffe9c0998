package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import org.apache.ibatis.annotations.Delete;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.apache.ibatis.exceptions.PersistenceException;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag(Tier.SYSTEM)
class MyBatisTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    /** One column for each type. */
    public record Values(String text, Integer number, Long big, Double fraction, BigDecimal exact, Boolean truth,
            LocalDate date, LocalTime time, LocalDateTime local, Instant instant, byte[] bytes, String nothing) {}

    /** What is inserted and gets its key. */
    public static final class Made {
        public String name = "made";
        public long inode;
    }

    /** What an application maps. */
    interface Entries {
        @Select("SELECT name FROM entries WHERE parent = INODE_OF(#{path}) AND size > #{size} ORDER BY name")
        List<String> largerThan(@Param("path") String path, @Param("size") long size, RowBounds bounds);

        @Select("SELECT INODE_OF(#{path})")
        long inode(String path);

        @Insert("INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/data'), #{name}, #{size})")
        int add(@Param("name") String name, @Param("size") long size);

        @Insert("INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), #{name})")
        @Options(useGeneratedKeys = true, keyProperty = "inode", keyColumn = "inode")
        int make(Made made);

        @Delete("DELETE FROM entries WHERE parent = INODE_OF('/data') AND name = #{name}")
        int remove(String name);

        @Select("""
                SELECT CAST(#{text} AS VARCHAR), CAST(#{number} AS INTEGER), CAST(#{big} AS BIGINT),
                    CAST(#{fraction} AS DOUBLE), CAST(#{exact} AS DECIMAL(10, 2)), CAST(#{truth} AS BOOLEAN),
                    CAST(#{date} AS DATE), CAST(#{time} AS TIME), CAST(#{local} AS TIMESTAMP(3)),
                    CAST(#{instant} AS TIMESTAMP(3)), CAST(#{bytes} AS VARBINARY), CAST(#{nothing} AS VARCHAR)
                """)
        Values echo(Values values);
    }

    private PooledDataSource pool;
    private SqlSessionFactory factory;

    @BeforeEach
    void open() {
        pool = new PooledDataSource("io.nokv.jdbc.NokvDriver", SERVER.url(), null, null);
        pool.setPoolPingEnabled(true);
        pool.setPoolPingQuery("SELECT 1");
        Configuration configuration = new Configuration(new Environment("test", new JdbcTransactionFactory(), pool));
        configuration.setArgNameBasedConstructorAutoMapping(false);
        configuration.addMapper(Entries.class);
        factory = new SqlSessionFactoryBuilder().build(configuration);
    }

    @AfterEach
    void close() {
        pool.forceCloseAll();
    }

    @Test
    void queriesWithParametersOfAllTypes() {
        LocalDateTime time = LocalDateTime.of(2026, 2, 2, 12, 30, 0, 125_000_000);
        Values values = new Values("ä", 42, 1L << 40, 0.5, new BigDecimal("12.34"), true, time.toLocalDate(),
                LocalTime.of(12, 30), time, Instant.parse("2026-02-02T12:30:00.125Z"), new byte[]{0, -1}, null);
        try (SqlSession session = factory.openSession()) {
            Entries entries = session.getMapper(Entries.class);
            assertEquals(List.of("c"), entries.largerThan("/data", 0, new RowBounds(2, 1)));
            Values echoed = entries.echo(values);
            assertArrayEquals(values.bytes(), echoed.bytes());
            assertEquals(values.toString().replaceFirst("bytes=[^,]*", ""),
                    echoed.toString().replaceFirst("bytes=[^,]*", ""));
            assertNull(echoed.nothing());
        }
    }

    @Test
    void changesCommitAndRollBack() {
        try (SqlSession session = factory.openSession()) {
            assertEquals(1, session.getMapper(Entries.class).add("new1", 1_000));
            session.commit();
            assertEquals(1, session.getMapper(Entries.class).remove("new1"));
            session.rollback();
        }
        try (SqlSession session = factory.openSession(ExecutorType.BATCH)) {
            Entries entries = session.getMapper(Entries.class);
            entries.add("new2", 2_000);
            entries.add("new3", 3_000);
            assertArrayEquals(new int[]{1, 1}, session.flushStatements().getFirst().getUpdateCounts());
            session.commit();
        }
        try (SqlSession session = factory.openSession(true)) {
            Entries entries = session.getMapper(Entries.class);
            assertEquals(List.of("new1", "new2", "new3"), entries.largerThan("/data", 999, RowBounds.DEFAULT));
            Made made = new Made();
            assertEquals(1, entries.make(made));
            assertEquals(entries.inode("/data/made"), made.inode);
            assertThrows(PersistenceException.class, () -> entries.add("new1", 1));
        }
    }
}
