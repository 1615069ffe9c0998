package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.system.clients.Login;
import io.nokv.system.expressions.TableStatements.Generated;
import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random histories of DDL, changes, queries, transactions and savepoints on permanent tables give PostgreSQL's rows, command tags, SQLSTATEs and
 * catalogs. {@code -Dnokv.histories=N} runs that many, {@code -Dnokv.seconds=N} runs for that long, and {@code -Dnokv.history=SEED} only one.
 * {@code -Dnokv.plans=N} sets the rounds of {@link PlanQueries}.
 */
@Tag(Tier.SYSTEM)
final class RandomTablesTest {
    /** A source of statements. */
    interface Generator {
        List<String> tableNames();

        /** Sets the objects that exist now. */
        void define(Map<String, List<String>> tables, List<String> indexes,
                List<TableStatements.Constraint> constraints);

        Generated next(boolean inBlock);
    }

    private static final int STEPS = 120;
    private static final String OURS = " IN (SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND relname NOT IN (%s))";
    private static final String COLUMNS = "SELECT table_name, column_name, data_type, character_maximum_length, numeric_scale, is_nullable,"
            + " column_default IS NULL FROM information_schema.columns WHERE table_schema = 'public' AND table_name"
            + OURS
            + " ORDER BY table_name, ordinal_position";
    private static final String INDEXES = "SELECT indexname, tablename, indexdef FROM pg_indexes WHERE tablename" + OURS
            + " ORDER BY 1";
    /** PostgreSQL rewrites the text of a check, so only its columns are compared. */
    private static final String CONSTRAINTS = "SELECT relname, conname, contype, CASE WHEN contype <> 'c' THEN pg_get_constraintdef(k.oid) END,"
            + " attname FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid"
            + " JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) WHERE contype <> 'n' AND relname"
            + OURS
            + " ORDER BY 1, 2, 5";

    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<String> log = new ArrayList<>();
    private WireClient postgres;
    private WireClient nokv;
    /** The names of NoKV's built-in tables, as a list of literals. */
    private String builtIn;
    private RandomNames names;

    @Test
    void historiesMeanWhatTheyMeanInPostgres(@TempDir Path directory)
            throws IOException, SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        RandomExpressionsTest.QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
        try (LocalServer server = LocalServer.start(directory);
                PostgresServer reference = PostgresServer.start(
                        SourceTree.resolve("testing/system/target/postgres-tables-" + ProcessHandle.current().pid()),
                        Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off", "log_min_messages", "fatal"))) {
            Login.createAll(server);
            Login login = Login.draw(new SplittableRandom(RunSeed.get()));
            System.out.println("as " + login);
            try (WireClient first = new WireClient(reference.port(), Map.of("user", "postgres"))) {
                first.run("CREATE DATABASE tables TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'", false);
            }
            try (WireClient theirs = new WireClient(reference.port(),
                    Map.of("user", "postgres", "database", "tables", "TimeZone", "UTC"));
                    WireClient ours = new WireClient(RandomExpressionsTest.port(server.postgresAddress()),
                            Map.of("user", login.user(), "TimeZone", "UTC"))) {
                postgres = theirs;
                nokv = ours;
                postgres.run("CREATE SCHEMA nokv", false);
                TestSeed.check(RandomTablesTest.class, this::compareHistories);
            }
        }
    }

    private void compareHistories(Random random) {
        Long only = Long.getLong("nokv.history");
        List<String> differences = new ArrayList<>();
        int histories = only != null ? 1 : Integer.getInteger("nokv.histories", Tier.size(7, 100));
        long seconds = only != null ? 0 : Long.getLong("nokv.seconds", 0);
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        builtIn = String.join(", ",
                words(nokv, "SELECT quote_literal(relname) FROM pg_class WHERE relnamespace = 'nokv'::regnamespace"));
        List<String> keywords = words(postgres,
                "SELECT word FROM pg_get_keywords() WHERE word NOT IN (" + builtIn + ")");
        Set<String> restricted = Set.copyOf(words(postgres, "SELECT word FROM pg_get_keywords() WHERE catcode <> 'U'"));
        // PostgreSQL shortens the name of a constraint that it derives from long names.
        List<String> functions = words(nokv, "SELECT DISTINCT proname FROM pg_proc WHERE length(proname) < 25"
                + " AND proname NOT IN (SELECT relname FROM pg_class)");
        // NoKV quotes names as PostgreSQL 15 does, and the reference has more keywords.
        Set<String> newer = new HashSet<>(restricted);
        words(nokv, "SELECT word FROM pg_get_keywords()").forEach(newer::remove);
        keywords.removeAll(newer);
        functions.removeAll(newer);
        for (int i = 0; seconds > 0 ? System.nanoTime() - end < 0 : i < histories; i++) {
            // An odd seed means a history with foreign keys.
            long seed = only != null ? only : (random.nextLong() & ~1L) | (i % 2);
            Random ofHistory = new Random(seed);
            names = new RandomNames(ofHistory, keywords, restricted, functions);
            Generator statements = seed % 2 == 0
                    ? new TableStatements(ofHistory, names)
                    : new ReferenceStatements(ofHistory);
            try {
                compareHistory(ofHistory, statements);
            } catch (AssertionError e) {
                System.out.println("the statements of history " + seed + ":\n" + String.join(";\n", log));
                differences.add(e.getMessage() + "\n  run only this history with -Dnokv.history=" + seed);
            }
            compare("ROLLBACK");
            compare("DROP TABLE IF EXISTS " + String.join(", ", statements.tableNames()));
        }
        if (only == null) {
            comparePlans(random);
        }
        System.out.println(counts);
        assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
        assertTrue(only != null || counts.keySet().containsAll(
                List.of("ALTER", "CREATE", "DELETE", "DROP", "INSERT", "MERGE", "UPDATE", "23502", "23503", "23505",
                        "23514")),
                counts::toString);
    }

    /** Compares queries over tables that are large enough for an execution to change its index or its join method. */
    private void comparePlans(Random random) {
        for (int round = Integer.getInteger("nokv.plans", Tier.size(2, 40)); round > 0; round--) {
            PlanQueries queries = new PlanQueries(random);
            List<String> tables = queries.create();
            System.out.println(String.join(";\n", tables));
            tables.forEach(this::compare);
            compare("ANALYZE plan_small, plan_medium, plan_large");
            for (int step = 0; step < STEPS; step++) {
                Result result = compare(new Generated(queries.next(), true, true));
                assertTrue(!result.failed(), () -> log.getLast() + " fails in both: " + result);
            }
            compare(queries.drop());
        }
    }

    private static List<String> words(WireClient client, String query) {
        try {
            client.send(query, List.of(), false);
            Result result = client.receive();
            assertTrue(!result.failed(), result::toString);
            return result.rows().stream().map(List::getFirst).sorted().collect(Collectors.toCollection(ArrayList::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compareHistory(Random random, Generator statements) {
        log.clear();
        boolean inBlock = false;
        for (int step = 0; step < STEPS; step++) {
            int choice = random.nextInt(40);
            if (!inBlock && choice < 5) {
                inBlock = true;
                compare("BEGIN");
                compare("SAVEPOINT earlier");
            } else if (inBlock && choice < 5) {
                inBlock = choice >= 3;
                compare(List.of("COMMIT", "COMMIT", "ROLLBACK", "SAVEPOINT earlier", "ROLLBACK TO earlier")
                        .get(choice));
                compareEverything(statements);
            } else {
                run(statements, inBlock);
            }
        }
        compare("COMMIT");
        compareEverything(statements);
    }

    private void run(Generator statements, boolean inBlock) {
        Generated statement = statements.next(inBlock);
        if (inBlock) {
            compare("SAVEPOINT last");
        }
        Result result = compare(statement);
        String verb = statement.sql().substring(0, statement.sql().indexOf(' '));
        counts.merge(result.failed() ? result.state() : verb, 1, Integer::sum);
        if (inBlock) {
            compare(result.failed() ? "ROLLBACK TO last" : "RELEASE last");
        }
        if (!result.failed() && List.of("CREATE", "ALTER", "DROP").contains(verb)) {
            compareEverything(statements);
        }
    }

    /** Compares the catalogs and all rows, and passes the definitions to the generator. */
    private void compareEverything(Generator statements) {
        Map<String, List<String>> tables = catalog(COLUMNS).stream()
                .collect(Collectors.groupingBy(row -> names.spelled(row.getFirst()),
                        TreeMap::new, Collectors.mapping(row -> names.spelled(row.get(1)), Collectors.toList())));
        statements.define(tables, catalog(INDEXES).stream().map(List::getFirst).map(names::spelled).toList(),
                catalog(CONSTRAINTS).stream().map(
                        row -> new TableStatements.Constraint(names.spelled(row.getFirst()), names.spelled(row.get(1))))
                        .distinct().toList());
        tables.keySet().forEach(table -> compare("TABLE " + table));
    }

    private List<List<String>> catalog(String query) {
        List<List<String>> rows = compare(
                new Generated(query.formatted(builtIn), true, true)).rows();
        log.removeLast();
        return rows;
    }

    private void compare(String sql) {
        Result result = compare(new Generated(sql, false, true));
        assertTrue(!result.failed() || (sql.equals("COMMIT") && result.state().equals("23503")),
                () -> sql + " fails in both: " + result);
    }

    private Result compare(Generated statement) {
        log.add(statement.sql());
        try {
            postgres.send(statement.sql(), List.of(), false);
            nokv.send(statement.sql(), List.of(), false);
            Result expected = postgres.receive();
            Result actual = nokv.receive();
            if (!Objects.equals(state(expected, statement), state(actual, statement))
                    || !lines(expected, statement).equals(lines(actual, statement))
                    || (!expected.failed() && !postgres.tag().equals(nokv.tag()))) {
                throw new AssertionError(statement.sql() + "\n  PostgreSQL: " + describe(postgres, expected, statement)
                        + "\n  NoKV: " + describe(nokv, actual, statement));
            }
            return expected;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String describe(WireClient client, Result result, Generated statement) {
        return result.failed() ? result.toString() : client.tag() + " " + lines(result, statement);
    }

    private static String state(Result result, Generated statement) {
        // Allowed: unevaluated-errors
        return result.failed() && !statement.hasOneError() && result.state().startsWith("23") ? "23" : result.state();
    }

    private static List<String> lines(Result result, Generated statement) {
        Stream<String> lines = result.rows().stream().map(List::toString);
        return (statement.isOrdered() ? lines : lines.sorted()).toList();
    }
}
