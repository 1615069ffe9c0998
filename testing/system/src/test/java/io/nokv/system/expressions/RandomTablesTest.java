package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.system.expressions.TableStatements.Generated;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random histories of DDL, changes, queries, transactions and savepoints on permanent tables give PostgreSQL's rows, command tags, SQLSTATEs and
 * catalogs. {@code -Dnokv.histories=N} runs that many, and {@code -Dnokv.history=SEED} only one.
 */
@Tag(Tier.SYSTEM)
final class RandomTablesTest {
    private static final int STEPS = 120;
    private static final String OURS = " IN ('" + String.join("', '", TableStatements.TABLES) + "')";
    private static final String COLUMNS = "SELECT table_name, column_name, data_type, character_maximum_length, numeric_scale, is_nullable,"
            + " column_default IS NULL FROM information_schema.columns WHERE table_name" + OURS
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

    @Test
    void historiesMeanWhatTheyMeanInPostgres(@TempDir Path directory) throws IOException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        RandomExpressionsTest.QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
        try (LocalServer server = LocalServer.start(directory);
                PostgresServer reference = PostgresServer.start(
                        SourceTree.resolve("testing/system/target/postgres-tables-" + ProcessHandle.current().pid()),
                        Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off", "log_min_messages", "fatal"))) {
            try (WireClient first = new WireClient(reference.port(), Map.of("user", "postgres"))) {
                first.run("CREATE DATABASE tables TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'", false);
            }
            try (WireClient theirs = new WireClient(reference.port(),
                    Map.of("user", "postgres", "database", "tables", "TimeZone", "UTC", "search_path", "nokv"));
                    WireClient ours = new WireClient(RandomExpressionsTest.port(server.postgresAddress()),
                            Map.of("user", "test", "nokv.dialect", "postgresql", "TimeZone", "UTC"))) {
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
        int histories = only != null ? 1 : Integer.getInteger("nokv.histories", Tier.size(8, 100));
        for (int i = 0; i < histories; i++) {
            long seed = only != null ? only : random.nextLong();
            try {
                compareHistory(new Random(seed));
            } catch (AssertionError e) {
                System.out.println("the statements of history " + seed + ":\n" + String.join(";\n", log));
                differences.add(e.getMessage() + "\n  run only this history with -Dnokv.history=" + seed);
            }
        }
        System.out.println(counts);
        assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
        assertTrue(only != null || counts.keySet().containsAll(
                List.of("ALTER", "CREATE", "DELETE", "DROP", "INSERT", "MERGE", "UPDATE", "23502", "23505", "23514")),
                counts::toString);
    }

    private void compareHistory(Random random) {
        compare("ROLLBACK");
        compare("DROP TABLE IF EXISTS " + String.join(", ", TableStatements.TABLES));
        log.clear();
        TableStatements statements = new TableStatements(random);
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

    private void run(TableStatements statements, boolean inBlock) {
        Generated statement = statements.next();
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
    private void compareEverything(TableStatements statements) {
        Map<String, List<String>> tables = catalog(COLUMNS).stream().collect(Collectors.groupingBy(List::getFirst,
                TreeMap::new, Collectors.mapping(row -> row.get(1), Collectors.toList())));
        statements.define(tables, catalog(INDEXES).stream().map(List::getFirst).toList(),
                catalog(CONSTRAINTS).stream().map(row -> row.getFirst() + " " + row.get(1)).distinct().toList());
        tables.keySet().forEach(table -> compare("TABLE " + table));
    }

    private List<List<String>> catalog(String query) {
        List<List<String>> rows = compare(new Generated(query, true, true)).rows();
        log.removeLast();
        return rows;
    }

    private void compare(String sql) {
        Result result = compare(new Generated(sql, false, true));
        assertTrue(!result.failed(), () -> sql + " fails in both: " + result);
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
