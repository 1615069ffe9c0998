package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.sql.function.Aggregates;
import io.nokv.sql.function.Builtins;
import io.nokv.sql.type.Dialect;
import io.nokv.system.clients.Login;
import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random expressions have PostgreSQL's values and types, with literals and with parameters, over both protocols.
 * {@code -Dnokv.statements=1000000} compares that many. {@code -Dnokv.show=REJECTED,UNCHECKED} also prints the statements with these verdicts.
 */
@Tag(Tier.INTEGRATION)
final class RandomExpressionsTest {
    private static final long STATEMENTS = Long.getLong("nokv.statements", Tier.size(600, Tier.soak(15_000, 50_000)));
    private static final long SEED = RunSeed.get();
    private static final long FIRST = Long.getLong("nokv.first", 0);
    private static final int THREADS = Integer.getInteger("nokv.threads", 2);
    private static final int MAX_DIFFERENCES = Integer.getInteger("nokv.differences", 5);
    private static final String SHOWN = System.getProperty("nokv.show", "") + ",WRONG,INTERNAL";
    private static final int PROGRESS = 20_000;
    private static final List<String> ZONES = List.of("UTC", "America/New_York", "Australia/Lord_Howe");
    static final String ROWS = """
            INSERT INTO entries (parent, name, type, size, mode, uid, mtime) VALUES
                (16777216, 'a', 'FILE', 0, 420, 1, '2026-03-08 07:00:00Z'), (16777216, 'abc', 'FILE', 7, 1, 1, '2026-11-01 05:30:00.5Z'),
                (16777216, 'B.log', 'FIFO', 0, 0, 2, '2025-01-31 00:00:00Z'), (16777216, '日本', 'FILE', 5000000000, 3, 2, '2024-02-29 12:00:00Z')""";
    /** Strong references, because a logger that is garbage-collected loses its level. */
    static final List<Logger> QUIET = Stream.of("org.apache.calcite", "io.zonky.test", "Iterator")
            .map(Logger::getLogger).toList();

    private final AtomicLong next = new AtomicLong(FIRST);
    private final Map<Sessions.Verdict, Long> withLiterals = new ConcurrentSkipListMap<>();
    private final Map<Sessions.Verdict, Long> withParameters = new ConcurrentSkipListMap<>();
    private final Collection<String> differences = new ConcurrentLinkedQueue<>();

    @Test
    void everyFunctionAndOperatorIsGenerated() {
        Map<Dialect, ExpressionGrammar> grammars = Map.of(Dialect.NOKV, new ExpressionGrammar(Dialect.NOKV),
                Dialect.POSTGRESQL, new ExpressionGrammar(Dialect.POSTGRESQL));
        String vocabulary = (grammars.get(Dialect.NOKV).vocabulary() + " "
                + grammars.get(Dialect.POSTGRESQL).vocabulary()).toUpperCase(Locale.ROOT);
        Set<String> missing = new TreeSet<>();
        grammars.keySet().forEach(dialect -> missing.addAll(Builtins.of(dialect).names()));
        Aggregates.all().forEach(aggregate -> missing.add(aggregate.getName()));
        // Internal names have a syntax of their own, and the version is not PostgreSQL's.
        missing.removeIf(name -> name.startsWith("NOKV_") || name.startsWith("_PG_") || name.equals("VERSION")
                || Pattern
                        .compile(
                                "(?<=^|[ (])" + Pattern.quote(name.replaceFirst(" (ASYMMETRIC|SET|KEY|VALUE|N|X)$", ""))
                                        + "(?=[ (]|$)")
                        .matcher(vocabulary).find());
        assertEquals(Set.of(), missing, "add forms for these to src/test/resources/expressions");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void expressionsHavePostgresValuesAndTypes(@TempDir Path directory) throws Exception {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
        try (LocalServer nokv = LocalServer.start(directory);
                PostgresServer postgres = PostgresServer.start(
                        SourceTree
                                .resolve("testing/system/target/postgres-expressions-" + ProcessHandle.current().pid()),
                        Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off", "log_min_messages", "fatal"));
                ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            Sessions.Ports ports = new Sessions.Ports(port(nokv.jdbcAddress()), port(nokv.postgresAddress()),
                    postgres.port());
            insertRows(ports);
            Login.createAll(nokv);
            ExpressionGrammar grammar = new ExpressionGrammar(Dialect.POSTGRESQL);
            for (Future<Void> thread : threads
                    .invokeAll(Collections.<Callable<Void>>nCopies(THREADS, () -> compareAll(ports, grammar)))) {
                thread.get();
            }
        }
        System.out.println(summary());
        assertTrue(differences.isEmpty(),
                () -> differences.size() + " differences; the first is\n" + differences.iterator().next());
    }

    static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private static void insertRows(Sessions.Ports ports) throws IOException {
        try (WireClient postgres = new WireClient(ports.postgres(), Map.of("user", "postgres"))) {
            postgres.run(
                    "CREATE DATABASE expressions TEMPLATE template0 ENCODING 'UTF8' LOCALE_PROVIDER builtin LOCALE 'C' BUILTIN_LOCALE 'C.UTF-8'",
                    false);
        }
        try (WireClient postgres = new WireClient(ports.postgres(),
                Map.of("user", "postgres", "database", "expressions"));
                WireClient nokv = new WireClient(ports.wire(), Map.of("user", "test"))) {
            postgres.run(
                    "CREATE TABLE entries (parent int8, name varchar, name_bytes bytea, type varchar, size int8, mode int4, uid int8,"
                            + " mtime timestamptz)",
                    false);
            postgres.run(ROWS, false);
            postgres.run("UPDATE entries SET name_bytes = convert_to(name, 'UTF8')", false);
            nokv.run(ROWS, false);
        }
    }

    private Void compareAll(Sessions.Ports ports, ExpressionGrammar grammar) throws IOException, SQLException {
        Map<String, Sessions> sessions = new HashMap<>();
        try {
            for (long index; (index = next.getAndIncrement()) < FIRST + STATEMENTS
                    && differences.size() < MAX_DIFFERENCES;) {
                SplittableRandom random = new SplittableRandom(SEED * 1_000_000_007L + index);
                String zone = ZONES.get(random.nextInt(ZONES.size()));
                Login login = Login.draw(new SplittableRandom(SEED + index));
                String key = zone + ", " + login;
                if (!sessions.containsKey(key)) {
                    sessions.put(key, new Sessions(ports, zone, login));
                }
                compare(sessions.get(key), grammar, random, key, index);
            }
        } finally {
            for (Sessions open : sessions.values()) {
                open.close();
            }
        }
        return null;
    }

    private void compare(Sessions sessions, ExpressionGrammar grammar, SplittableRandom random, String setting,
            long index) throws IOException {
        boolean overJdbc = random.nextInt(4) == 0;
        boolean binary = !overJdbc && random.nextInt(3) == 0;
        Node.Call statement = new StatementGenerator(grammar, random, random.nextBoolean(), overJdbc).statement();
        Sessions.Outcome outcome = sessions.compare(statement, overJdbc, binary);
        (outcome.sql().parameters().isEmpty() ? withLiterals : withParameters).merge(outcome.verdict(), 1L, Long::sum);
        if (SHOWN.contains(outcome.verdict().name())) {
            String report = sessions.simplify(grammar, outcome, overJdbc, binary) + "\n  " + setting
                    + (overJdbc ? ", JDBC" : binary ? ", binary" : "")
                    + "; replay: ./nokv test RandomExpressionsTest --seed " + SEED + " -Dnokv.first=" + index
                    + " -Dnokv.statements=1";
            System.out.println(report);
            if (outcome.verdict() == Sessions.Verdict.WRONG || outcome.verdict() == Sessions.Verdict.INTERNAL) {
                differences.add(report);
            }
        }
        if (index % PROGRESS == PROGRESS - 1) {
            System.out.println(summary());
        }
    }

    private String summary() {
        long total = Stream.of(withLiterals, withParameters).flatMap(counts -> counts.values().stream())
                .mapToLong(Long::longValue).sum();
        return "seed " + SEED + ": " + total + " statements; with literals " + withLiterals + ", with parameters "
                + withParameters;
    }
}
