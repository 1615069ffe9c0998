package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.JSONB;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.util.PGobject;
import org.quartz.DisallowConcurrentExecution;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.JobKey;
import org.quartz.PersistJobDataAfterExecution;
import org.quartz.SimpleScheduleBuilder;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;
import org.quartz.utils.ConnectionProvider;
import org.quartz.utils.DBConnectionManager;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** JDBI, Spring, jOOQ, Quartz and db-scheduler give the same results through pgJDBC and through NoKV's driver. */
@Tag(Tier.SYSTEM)
final class BothDriversTest {
    private static final ClassPathResource QUARTZ_SCHEMA = new ClassPathResource(
            "org/quartz/impl/jdbcjobstore/tables_postgres.sql");
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00.000001Z");

    private interface Steps {
        void run(DataSource source, Consumer<Object> results) throws Exception;
    }

    @TempDir
    private Path directory;

    /** Runs the steps through each driver on a new database, and compares both lists of results with the expected lines. */
    private void check(String expected, Steps steps) throws Exception {
        for (String driver : List.of("pgJDBC", "NoKV")) {
            try (LocalServer server = LocalServer.start(directory.resolve(driver));
                    HikariDataSource pool = new HikariDataSource()) {
                pool.setMaximumPoolSize(4);
                pool.setJdbcUrl(driver.equals("NoKV")
                        ? "jdbc:nokv://" + server.jdbcAddress() + "/default"
                        : "jdbc:postgresql://" + server.postgresAddress() + "/default?user=test");
                StringBuilder results = new StringBuilder();
                assertDoesNotThrow(() -> steps.run(pool, result -> results.append(result).append('\n')), driver);
                assertEquals(expected, results.toString(), driver);
            }
        }
    }

    @Test
    void aCallRunsToItsEndOrItsLimit() throws Exception {
        check("""
                6
                12
                18
                [1, 2, 3, 4, 5, 6]
                27
                57014
                0
                """, (source, results) -> {
            JdbcTemplate sql = new JdbcTemplate(source);
            sql.setFetchSize(2);
            String calls = "SELECT i FROM generate_series(1, 6) g (i), LATERAL SNAPSHOT_SUBTREE('/', label => 'n' || i)";
            String count = "SELECT count(*) FROM snapshots";
            sql.execute("PREPARE calls AS " + calls);
            for (String unread : List.of(calls, "EXECUTE calls",
                    "WITH c AS MATERIALIZED (" + calls + ") SELECT * FROM c")) {
                sql.execute(unread);
                results.accept(sql.queryForObject(count, Long.class));
            }
            results.accept(sql.queryForList(calls, Integer.class));
            sql.setMaxRows(3);
            sql.execute(calls);
            results.accept(sql.queryForObject(count, Long.class));

            sql.execute("CREATE TABLE t (id int)");
            try (Connection connection = source.getConnection(); Statement statement = connection.createStatement()) {
                // Each statement is far shorter than the limit.
                String script = "INSERT INTO t VALUES (0);" + "SELECT pg_sleep(0.1);".repeat(30);
                statement.setQueryTimeout(1);
                results.accept(assertThrows(SQLException.class, () -> statement.execute(script)).getSQLState());
            }
            results.accept(sql.queryForObject("SELECT count(*) FROM t", Long.class));
        });
    }

    @Test
    void callsOfFunctions() throws Exception {
        check("public\nAB\n2\ntrue\n", (source, results) -> {
            try (Connection connection = source.getConnection();
                    CallableStatement plain = connection.prepareCall("select current_schema()");
                    CallableStatement scalar = connection.prepareCall("{? = call upper(?)}");
                    CallableStatement inode = connection.prepareCall("{? = call inode_of(?)}");
                    CallableStatement table = connection.prepareCall("{call generate_series(?, 2)}")) {
                ResultSet schema = plain.executeQuery();
                schema.next();
                results.accept(schema.getString(1));
                scalar.registerOutParameter(1, Types.VARCHAR);
                scalar.setString(2, "ab");
                scalar.execute();
                results.accept(scalar.getString(1));
                table.setInt(1, 2);
                ResultSet rows = table.executeQuery();
                rows.next();
                results.accept(rows.getInt(1));
                inode.registerOutParameter(1, Types.BIGINT);
                inode.setString(2, "/");
                inode.execute();
                results.accept(inode.getLong(1) == Namespace.ROOT_INODE);
            }
        });
    }

    @Test
    void jdbi() throws Exception {
        check("""
                [{id=1, name=a, loss=0.1}, {id=2, name=b, loss=0.2}]
                1
                true
                [a, b, c, d]
                [c, d]
                0
                """, (source, results) -> {
            try (Handle h = Jdbi.create(source).open()) {
                h.execute("CREATE TABLE runs (id serial PRIMARY KEY, name text UNIQUE, loss real);"
                        + "CREATE TABLE jobs (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n int)");
                results.accept(h.prepareBatch("INSERT INTO runs (name, loss) VALUES (?, ?)").add("a", 0.1f)
                        .add("b", 0.2f).executePreparedBatch().mapToMap().list());
                Object loss = h.select("SELECT loss FROM runs WHERE id = 1").mapToMap().one().get("loss");
                results.accept(h.select("SELECT count(*) FROM runs WHERE loss = ?", loss).mapTo(long.class).one());
                UUID key = h.createUpdate("INSERT INTO jobs (n) VALUES (1)").executeAndReturnGeneratedKeys()
                        .mapTo(UUID.class).one();
                results.accept(h.select("SELECT id = ? FROM jobs", key).mapTo(boolean.class).one());
                String two = "INSERT INTO runs (name) VALUES (?); INSERT INTO runs (name) VALUES (?)";
                h.execute(two, "c", "d");
                assertThrows(RuntimeException.class, () -> h.execute(two, "e", "a"));
                results.accept(h.select("SELECT name FROM runs ORDER BY 1").mapTo(String.class).list());
                results.accept(h.select("SELECT name FROM runs WHERE id = ANY (:ids) ORDER BY 1")
                        .bindArray("ids", Integer.class, 3, 4).mapTo(String.class).list());
                h.createScript(QUARTZ_SCHEMA.getContentAsString(StandardCharsets.UTF_8)).execute();
                results.accept(h.select("SELECT count(*) FROM qrtz_locks").mapTo(int.class).one());
            }
        });
    }

    @Test
    void spring() throws Exception {
        check("""
                1
                [{id=2}, {id=3}]
                {at=2026-03-01 21:00:00.000001, tags={"a": 1}}
                DuplicateKeyException
                25P02
                [a, b, c, kept]
                """, (source, results) -> {
            JdbcTemplate sql = new JdbcTemplate(source);
            sql.execute("CREATE TABLE runs (id bigserial PRIMARY KEY, name text UNIQUE, at timestamp, tags jsonb)");
            results.accept(new SimpleJdbcInsert(source).withTableName("runs").usingGeneratedKeyColumns("id")
                    .executeAndReturnKey(Map.of("name", "a")));
            GeneratedKeyHolder keys = new GeneratedKeyHolder();
            new NamedParameterJdbcTemplate(sql).batchUpdate("INSERT INTO runs (name) VALUES (:name)",
                    Stream.of("b", "c").map(name -> new MapSqlParameterSource("name", name))
                            .toArray(MapSqlParameterSource[]::new),
                    keys, new String[]{"id"});
            results.accept(keys.getKeyList());
            PGobject tags = new PGobject();
            tags.setType("jsonb");
            tags.setValue("{\"a\":1}");
            sql.update("UPDATE runs SET at = ?, tags = ?", update -> {
                update.setTimestamp(1, Timestamp.from(NOON), Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")));
                update.setObject(2, tags);
            });
            results.accept(sql.queryForMap("SELECT at, tags FROM runs WHERE id = 1"));
            TransactionTemplate nested = new TransactionTemplate(new DataSourceTransactionManager(source));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            String insert = "INSERT INTO runs (name) VALUES (?)";
            nested.executeWithoutResult(_ -> {
                results.accept(assertThrows(DataAccessException.class,
                        () -> nested.execute(_ -> sql.update(insert, "a"))).getClass().getSimpleName());
                sql.update(insert, "kept");
            });
            Throwable aborted = assertThrows(DataAccessException.class, () -> nested.executeWithoutResult(_ -> {
                assertThrows(DataAccessException.class, () -> sql.update(insert, "a"));
                sql.update("DELETE FROM runs");
            })).getCause();
            results.accept(((SQLException) aborted).getSQLState());
            results.accept(sql.queryForList("SELECT name FROM runs ORDER BY 1", String.class));
        });
    }

    @Test
    void jooq() throws Exception {
        check("""
                1
                2026-03-01T12:00:00.000001Z [a b, null] {"n": 1}
                [1, 1]
                [2, 3]
                [Short, Float, Boolean, OffsetDateTime, Timestamp, String, Integer[]]
                """, (source, results) -> {
            DSLContext sql = DSL.using(source, SQLDialect.POSTGRES);
            Field<Integer> id = DSL.field("id", Integer.class);
            Field<OffsetDateTime> at = DSL.field("at", OffsetDateTime.class);
            Field<String[]> tags = DSL.field("tags", String[].class);
            Field<JSONB> config = DSL.field("config", JSONB.class);
            sql.execute("CREATE TABLE runs (id serial PRIMARY KEY, at timestamptz, tags text[], config jsonb)");
            results.accept(sql.insertInto(DSL.table("runs"), at, tags, config)
                    .values(NOON.atOffset(ZoneOffset.ofHours(2)), new String[]{"a b", null}, JSONB.valueOf("{\"n\":1}"))
                    .returningResult(id).fetchSingle().value1());
            sql.transaction(inner -> {
                var row = inner.dsl().select(at, tags, config).from("runs").forUpdate().skipLocked().fetchSingle();
                results.accept(
                        row.value1().toInstant() + " " + Arrays.toString(row.value2()) + " " + row.value3().data());
            });
            results.accept(
                    Arrays.toString(sql.batch("INSERT INTO runs (id) VALUES (?)").bind(2).bind(3).execute()));
            results.accept(sql.fetchMany("SELECT ?::int; SELECT count(*) FROM runs", 2).stream()
                    .map(rows -> rows.getValue(0, 0)).toList());
            results.accept(sql
                    .fetchSingle("SELECT 1::int2, 1::real, true, now(), localtimestamp, gen_random_uuid(), ARRAY[1]")
                    .intoStream().map(value -> value.getClass().getSimpleName()).toList());
        });
    }

    /** A job that counts its runs in its stored data. */
    @PersistJobDataAfterExecution
    @DisallowConcurrentExecution
    public static final class CountingJob implements Job {
        @Override
        public void execute(JobExecutionContext context) {
            context.getJobDetail().getJobDataMap().merge("runs", 1, (runs, _) -> (Integer) runs + 1);
        }
    }

    private record PoolProvider(DataSource source) implements ConnectionProvider {
        @Override
        public Connection getConnection() throws SQLException {
            return source.getConnection();
        }

        @Override
        public void initialize() {}

        @Override
        public void shutdown() {}
    }

    @Test
    void quartz() throws Exception {
        check("3\ntrue\n", (source, results) -> {
            new ResourceDatabasePopulator(QUARTZ_SCHEMA).execute(source);
            DBConnectionManager.getInstance().addConnectionProvider("pool", new PoolProvider(source));
            Properties config = new Properties();
            Map.of("threadPool.threadCount", "1", "jobStore.class", "org.quartz.impl.jdbcjobstore.JobStoreTX",
                    "jobStore.driverDelegateClass", "org.quartz.impl.jdbcjobstore.PostgreSQLDelegate",
                    "jobStore.dataSource", "pool", "jobStore.isClustered", "true")
                    .forEach((name, value) -> config.put("org.quartz." + name, value));
            org.quartz.Scheduler scheduler = new StdSchedulerFactory(config).getScheduler();
            try {
                JobKey job = new JobKey("count");
                scheduler.scheduleJob(JobBuilder.newJob(CountingJob.class).withIdentity(job).storeDurably().build(),
                        TriggerBuilder.newTrigger().withSchedule(
                                SimpleScheduleBuilder.simpleSchedule().withIntervalInMilliseconds(1).withRepeatCount(2))
                                .build());
                scheduler.start();
                Await.until("the trigger has completed", () -> scheduler.getTriggersOfJob(job).isEmpty());
                results.accept(scheduler.getJobDetail(job).getJobDataMap().get("runs"));
                results.accept(scheduler.deleteJob(job));
            } finally {
                scheduler.shutdown(true);
            }
        });
    }

    @Test
    void dbScheduler() throws Exception {
        check("true\nfalse\n2026-03-01T12:00:00.000001Z\n[payload]\n", (source, results) -> {
            JdbcTemplate sql = new JdbcTemplate(source);
            sql.execute(
                    """
                            CREATE TABLE scheduled_tasks (task_name text, task_instance text, task_data bytea,
                              execution_time timestamptz NOT NULL, picked boolean NOT NULL, picked_by text, last_success timestamptz,
                              last_failure timestamptz, consecutive_failures int, last_heartbeat timestamptz, version bigint NOT NULL,
                              priority smallint, PRIMARY KEY (task_name, task_instance));
                            CREATE INDEX ON scheduled_tasks (execution_time)""");
            BlockingQueue<String> executed = new LinkedBlockingQueue<>();
            OneTimeTask<String> task = Tasks.oneTime("once", String.class)
                    .execute((instance, _) -> executed.add(instance.getData()));
            Scheduler scheduler = Scheduler.create(source, task).threads(2).pollUsingLockAndFetch(0.5, 1).build();
            results.accept(scheduler.scheduleIfNotExists(task.instance("1", "payload"), NOON));
            results.accept(scheduler.scheduleIfNotExists(task.instance("1", "again"), NOON));
            results.accept(scheduler.getScheduledExecution(task.instanceId("1")).orElseThrow().getExecutionTime());
            scheduler.reschedule(task.instanceId("1"), Instant.EPOCH);
            scheduler.start();
            try {
                Await.until("the task has run", () -> sql.queryForList("SELECT 1 FROM scheduled_tasks").isEmpty());
            } finally {
                scheduler.stop();
            }
            results.accept(executed);
        });
    }
}
