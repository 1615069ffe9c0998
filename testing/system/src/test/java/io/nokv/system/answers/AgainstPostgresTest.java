package io.nokv.system.answers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.sql.engine.NokvSqlEngine;
import io.nokv.system.clients.Clients;
import io.nokv.system.clients.Login;
import io.nokv.system.clients.Port;
import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random statements give the rows that PostgreSQL gives, for any user on either port. {@code -Dnokv.statements=1000000} compares that many, in as
 * many threads as there are processors.
 */
@Tag(Tier.SYSTEM)
final class AgainstPostgresTest {
    private static final long STATEMENTS = Long.getLong("nokv.statements", Tier.size(250, 2000));
    private static final long SEED = RunSeed.get();
    private static final long FIRST = Long.getLong("nokv.first", 0);
    /** Statements over the same rows. */
    private static final int BLOCK = 1000;
    /** Of each so many statements the first is answered without rewriting, which is slower, and the second by two threads. */
    private static final int OTHERS = 10;
    /** Blocks between two lines about a long run. */
    private static final int PROGRESS = 10;
    private static final int MOST_DIFFERENCES = Integer.getInteger("nokv.differences", 5);

    /** Kept, for a logger that nothing refers to forgets its level. */
    private static final List<Logger> QUIET = Stream.of("org.apache.calcite", "io.zonky.test", "java.util.Iterator")
            .map(Logger::getLogger).toList();

    private static final TimeZone ZONE = TimeZone.getDefault();

    private static PostgresServer server;

    private final ConcurrentLinkedQueue<String> differences = new ConcurrentLinkedQueue<>();
    private final LongAdder compared = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder late = new LongAdder();

    @BeforeAll
    static void start() throws SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        // PostgreSQL's TIMESTAMP has no zone, so that the two agree where clocks show UTC.
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
        server = PostgresServer.start(SourceTree.resolve("testing/system/target/postgres-answers"),
                Map.of("fsync", "off", "shared_buffers",
                        "16MB", "max_connections", "40", "jit", "off", "timezone", "UTC"));
        warmUp();
    }

    /** The first statements load the planner, on a busy machine for longer than it may take for one of them. */
    private static void warmUp() throws SQLException {
        try (Connection nokv = DriverManager.getConnection("jdbc:nokv:mem:answers_" + Long.toUnsignedString(SEED))) {
            for (Dice dice = new Dice(SEED); dice.below(50) > 0;) {
                Answer.of(nokv, new Queries(dice).statement());
            }
        }
    }

    @AfterAll
    static void stop() {
        TimeZone.setDefault(ZONE);
        if (server != null) {
            server.close();
        }
    }

    @Test
    void sameRows(@TempDir Path directory) {
        LongStream.rangeClosed(FIRST / BLOCK, (FIRST + STATEMENTS - 1) / BLOCK).parallel()
                .forEach(block -> block(block, directory));
        System.out.println(summary());
        assertTrue(differences.isEmpty(), () -> differences.size() + " differences" + String.join("\n", differences));
        assertTrue(failed.sum() * 10 <= compared.sum(), () -> failed + " of " + compared + " statements fail on both");
        assertTrue(late.sum() * 2 <= compared.sum() || compared.sum() == 1,
                () -> late + " of " + compared + " statements were not compared");
    }

    /** The texts have every length up to 40 bytes and more, because the hash of PostgreSQL treats each remainder of 12 separately. */
    @Test
    void sameHashesAndRandomNumbers() throws SQLException {
        Random random = new Random(SEED);
        String hashes = "SELECT hashtext(t), hashtextextended(t, s), %s FROM (VALUES (?::text, ?::bigint)) v (t, s)";
        String byMd5 = "('x' || left(md5(t), 15))::bit(60)::bigint, ('x' || left(md5(s || ':' || t), 15))::bit(60)::bigint";
        try (Connection nokv = DriverManager.getConnection("jdbc:nokv:mem:hashes");
                Connection postgres = server.connect(Map.of())) {
            for (int i = 0; i < 200; i++) {
                String text = random.ints(i % 50, 1, i < 100 ? 0x80 : 0x2000).mapToObj(Character::toString)
                        .collect(Collectors.joining());
                long seed = i % 5 == 0 ? 0 : random.nextLong() >> random.nextInt(64);
                assertEquals(row(postgres, hashes.formatted(byMd5), text, seed),
                        row(nokv, hashes.formatted("stable_hash(t), stable_hash(t, s)"), text, seed), "seed " + SEED);
            }
            for (double seed : new double[]{-1, 0, 1, random.nextDouble()}) {
                row(postgres, "SELECT setseed(?)", seed);
                row(nokv, "SELECT setseed(?)", seed);
                assertEquals(row(postgres, "SELECT random(), random()"), row(nokv, "SELECT random(), random()"));
            }
        }
    }

    private static List<Object> row(Connection connection, String query, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            ResultSet result = statement.executeQuery();
            assertTrue(result.next());
            List<Object> values = new ArrayList<>();
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                values.add(result.getObject(i));
            }
            return values;
        }
    }

    private String summary() {
        return "seed " + SEED + ": compared " + compared + ", failed on both " + failed + ", too long " + late
                + ", differences " + differences.size();
    }

    private void block(long block, Path directory) {
        String name = "answers_" + Long.toUnsignedString(SEED) + "_" + block;
        try (LocalServer nokv = LocalServer.start(directory.resolve(name));
                Clients clients = new Clients(nokv);
                OtherEngine plainEngine = new OtherEngine(nokv.database(), NokvSqlEngine::openPlain);
                OtherEngine dividingEngine = new OtherEngine(nokv.database(), NokvSqlEngine::openDividing);
                Connection owner = Login.ADMINISTRATOR.connect(nokv, Port.JDBC);
                Statement grants = owner.createStatement();
                Connection postgres = server.connect(Map.of());
                Statement schema = postgres.createStatement()) {
            schema.execute("CREATE SCHEMA " + name);
            schema.execute("SET search_path TO " + name);
            Rows.plant(owner, new Dice(SEED + block));
            Rows.copy(owner, postgres);
            grants.execute("GRANT ALL ON saved TO PUBLIC");
            plainEngine.createTemporaryTables();
            dividingEngine.createTemporaryTables();
            Function<Tree, Answer> reference = statement -> Answer.of(postgres, statement.forPostgres());
            Comparison plain = new Comparison("NoKV without rewriting", plainEngine::answer, reference);
            Comparison divided = new Comparison("NoKV with divided scans", dividingEngine::answer, reference);
            long end = Math.min((block + 1) * BLOCK, FIRST + STATEMENTS);
            for (long i = Math.max(block * BLOCK, FIRST); i < end && differences.size() < MOST_DIFFERENCES; i++) {
                Tree tree = new Queries(new Dice(SEED * 0x9E3779B97F4A7C15L + i)).statement();
                SplittableRandom random = new SplittableRandom(SEED + i);
                Login login = Login.draw(random);
                // A uid sees all files, but owns none.
                boolean writes = tree.kind().equals(Changes.CHANGE) || tree.sql().contains(" FOR ");
                Clients.Client client = clients.of(writes && login == Login.WITH_UID ? Login.GRANTEE : login,
                        Port.draw(random), Rows.TEMPORARY);
                try (Statement settings = client.connection().createStatement()) {
                    settings.execute(
                            "SET plan_cache_mode = " + (i % 2 == 0 ? "force_generic_plan" : "force_custom_plan"));
                }
                Comparison comparison = new Comparison("NoKV " + client.name(),
                        statement -> Answer.of(client.connection(), statement), reference);
                compare(i % OTHERS == 0 ? plain : i % OTHERS == 1 ? divided : comparison, tree, i);
            }
            schema.execute("DROP SCHEMA " + name + " CASCADE");
            if (block % PROGRESS == PROGRESS - 1) {
                System.out.println(summary());
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void compare(Comparison comparison, Tree statement, long index) {
        Comparison.Difference answers = comparison.ask(statement);
        compared.increment();
        if (answers.late()) {
            late.increment();
        } else if (answers.nokv().failed() && answers.postgres().failed()) {
            failed.increment();
        }
        if (Comparison.differs(answers)) {
            String difference = "\nstatement " + index + " of seed " + SEED
                    + "; replay: ./nokv test AgainstPostgresTest --seed " + SEED
                    + " -Dnokv.first=" + index + " -Dnokv.statements=1\n"
                    + comparison.describe(comparison.smallest(answers));
            System.out.println(difference);
            differences.add(difference);
        }
    }
}
