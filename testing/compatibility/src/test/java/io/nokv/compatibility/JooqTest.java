package io.nokv.compatibility;

import static org.jooq.impl.DSL.cast;
import static org.jooq.impl.DSL.count;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.name;
import static org.jooq.impl.DSL.sum;
import static org.jooq.impl.DSL.table;
import static org.jooq.impl.DSL.val;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.Record;
import org.jooq.SQLDialect;
import org.jooq.Table;
import org.jooq.conf.Settings;
import org.jooq.exception.IntegrityConstraintViolationException;
import org.jooq.impl.DSL;
import org.jooq.impl.SQLDataType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Statements that jOOQ writes, in its PostgreSQL and in its general dialect. */
@Tag(Tier.SYSTEM)
class JooqTest {
    private static final Field<Long> PARENT = field(name("parent"), Long.class);
    private static final Field<String> NAME = field(name("name"), String.class);
    private static final Field<Long> SIZE = field(name("size"), Long.class);
    private static final Field<LocalDateTime> MTIME = field(name("mtime"), LocalDateTime.class);
    private static final Table<Record> ENTRIES = table(name("entries"));
    private static final Field<Long> DATA = field("INODE_OF({0})", Long.class, val("/data"));

    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static DSLContext jooq(Connection c, SQLDialect dialect) {
        return DSL.using(c, dialect, new Settings().withExecuteLogging(false));
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "DEFAULT"})
    void queries(SQLDialect dialect) throws SQLException {
        try (Connection c = SERVER.connect()) {
            DSLContext jooq = jooq(c, dialect);
            assertEquals(List.of("b", "c"), jooq.select(NAME).from(ENTRIES)
                    .where(PARENT.eq(DATA), SIZE.gt(1L), MTIME.between(LocalDateTime.of(2026, 1, 1, 0, 0))
                            .and(LocalDateTime.of(2027, 1, 1, 0, 0)), NAME.in("a", "b", "c"), NAME.notLike("%x"))
                    .orderBy(NAME.asc().nullsLast()).limit(2).offset(0).fetch(NAME));
            assertEquals(new BigDecimal(321), jooq.select(sum(SIZE), count()).from(ENTRIES).where(PARENT.eq(DATA))
                    .groupBy(PARENT).having(count().eq(3)).fetchOne(0));
            assertEquals(2, jooq.fetchCount(ENTRIES, PARENT.eq(DATA), SIZE.lt(100L)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "DEFAULT"})
    void valuesOfAllTypes(SQLDialect dialect) throws SQLException {
        LocalDateTime time = LocalDateTime.of(2026, 2, 2, 12, 30, 0, 125_000_000);
        try (Connection c = SERVER.connect()) {
            Record row = jooq(c, dialect).select(val("ä"), cast(42, SQLDataType.INTEGER),
                    cast(1L << 40, SQLDataType.BIGINT), cast(0.5, SQLDataType.DOUBLE),
                    cast(new BigDecimal("12.34"), SQLDataType.DECIMAL(10, 2)), cast(true, SQLDataType.BOOLEAN),
                    cast(time.toLocalDate(), SQLDataType.LOCALDATE), cast(LocalTime.of(12, 30), SQLDataType.LOCALTIME),
                    cast(time, SQLDataType.LOCALDATETIME(3)), cast(new byte[]{0, -1}, SQLDataType.VARBINARY),
                    val((String) null)).fetchOne();
            assertEquals(List.of("ä", 42, 1L << 40, 0.5, new BigDecimal("12.34"), true, LocalDate.of(2026, 2, 2),
                    LocalTime.of(12, 30), time), row.intoList().subList(0, 9));
            assertArrayEquals(new byte[]{0, -1}, (byte[]) row.get(9));
            assertEquals(null, row.get(10));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "DEFAULT"})
    void changesAndTransactions(SQLDialect dialect) throws SQLException {
        String name = "jooq-" + dialect;
        try (Connection c = SERVER.connect()) {
            DSLContext jooq = jooq(c, dialect);
            jooq.transaction(t -> {
                DSLContext inside = t.dsl();
                assertEquals(1,
                        inside.insertInto(ENTRIES, PARENT, NAME, SIZE).values(DATA, val(name), val(7L)).execute());
                assertEquals(1, inside.update(ENTRIES).set(SIZE, SIZE.plus(1)).where(PARENT.eq(DATA), NAME.eq(name))
                        .execute());
            });
            assertThrows(IllegalStateException.class, () -> jooq.transaction(t -> {
                assertEquals(1, t.dsl().deleteFrom(ENTRIES).where(PARENT.eq(DATA), NAME.eq(name)).execute());
                throw new IllegalStateException("not now");
            }));
            assertEquals(8, jooq.select(SIZE).from(ENTRIES).where(PARENT.eq(DATA), NAME.eq(name)).fetchOne(SIZE));
            assertThrows(IntegrityConstraintViolationException.class,
                    () -> jooq.insertInto(ENTRIES, PARENT, NAME).values(DATA, val(name)).execute());
            var insert = jooq.batch(jooq.insertInto(ENTRIES, PARENT, NAME, SIZE).values((Long) null, null, null));
            long data = jooq.select(DATA).fetchOne(DATA);
            assertArrayEquals(new int[]{1, 1}, insert.bind(data, name + "1", 1L).bind(data, name + "2", 2L).execute());
            assertEquals(3, jooq.deleteFrom(ENTRIES).where(PARENT.eq(DATA), NAME.like(name + "%")).execute());
        }
    }

    @Test
    void returnsWhatWasMade() throws SQLException {
        try (Connection c = SERVER.connect()) {
            DSLContext jooq = jooq(c, SQLDialect.POSTGRES);
            Field<Long> inode = field(name("inode"), Long.class);
            Long made = jooq.insertInto(ENTRIES, PARENT, NAME).values(DATA, val("made")).returningResult(inode)
                    .fetchOne(inode);
            assertEquals(jooq.select(inode).from(ENTRIES).where(NAME.eq("made")).fetchOne(inode), made);
            assertEquals(1, jooq.deleteFrom(ENTRIES).where(PARENT.eq(DATA), NAME.eq("made")).execute());
        }
    }

    @Test
    void tablesAndColumns() throws SQLException {
        try (Connection c = SERVER.connect()) {
            Table<?> entries = jooq(c, SQLDialect.POSTGRES).meta().getTables("entries").getFirst();
            assertEquals(Long.class, entries.field("size").getType());
            assertEquals(List.of("mount", "parent", "name"),
                    entries.getPrimaryKey().getFields().stream().map(Field::getName).toList());
        }
    }
}
