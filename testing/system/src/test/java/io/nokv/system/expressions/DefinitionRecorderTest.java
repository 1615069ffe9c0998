package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sql.type.Dialect;
import io.nokv.system.expressions.DefinitionCorpus.Entry;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.ReadyLine;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Records each {@link DefinitionCorpus} with a built checkout of release 0.9.0:
 * {@code ./nokv test --all DefinitionRecorderTest -Dnokv.checkout=DIR}. {@code -Dnokv.statements} is the number of views.
 */
@Tag(Tier.SLOW)
@EnabledIfSystemProperty(named = "nokv.checkout", matches = ".+")
final class DefinitionRecorderTest {
    static final String ZONE = "America/New_York";

    private static final int VIEWS = Integer.getInteger("nokv.statements", 300);
    /** The expressions whose values depend on the time or on chance. */
    private static final Pattern UNSTABLE = Pattern.compile(
            "(?i)\\b(now|today|tomorrow|yesterday|random|age|current_\\w+|localtime\\w*|\\w+_timestamp|gen_random_uuid)\\b");
    private static final Pattern MICROSECONDS = Pattern.compile("(?i)\\.\\d{4}|micro|interval");

    private static final String NOT_SUPPORTED = "0A000";
    private static final Map<Dialect, ExpressionGrammar> GRAMMARS = new HashMap<>();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void records(DefinitionCorpus corpus) throws Exception {
        Path recorded = Files.createDirectory(directory.resolve("recorded"));
        Path data = recorded.resolve("data");
        SplittableRandom random = new SplittableRandom(
                RunSeed.get() * 31 + List.of(DefinitionCorpus.values()).indexOf(corpus));
        System.out.println("seed " + RunSeed.get());
        List<Entry> entries = new ArrayList<>();
        try (ChildProcess server = start(data)) {
            int port = port(server);
            try (WireClient client = connect(port, "")) {
                client.run(RandomExpressionsTest.ROWS, false);
                if (corpus != DefinitionCorpus.PLAIN) {
                    client.run("ALTER SYSTEM SET nokv.postgres_mode = on", false);
                }
                if (corpus == DefinitionCorpus.RE2) {
                    client.run("ALTER SYSTEM SET nokv.regex_rules = re2", false);
                }
            }
            // Without a chosen dialect, this port has nokv_with_like_escapes, or postgresql in PostgreSQL mode.
            try (WireClient chosen = connect(port, "nokv"); WireClient unset = connect(port, "")) {
                for (int views = 0; views < VIEWS;) {
                    boolean isChosen = corpus == DefinitionCorpus.MODE || random.nextBoolean();
                    Dialect dialect = isChosen
                            ? Dialect.NOKV
                            : corpus == DefinitionCorpus.PLAIN ? Dialect.NOKV_WITH_LIKE_ESCAPES : Dialect.POSTGRESQL;
                    String query = query(dialect, random, corpus == DefinitionCorpus.RE2);
                    views += define(isChosen ? chosen : unset, views, dialect + ": " + query, query, entries) ? 1 : 0;
                }
            }
        }
        Files.write(recorded.resolve(DefinitionCorpus.RESULTS),
                (corpus == DefinitionCorpus.PLAIN ? afterMigration(data, entries) : entries).stream().map(Entry::line)
                        .toList());
        corpus.pack(recorded);
    }

    private static String query(Dialect dialect, SplittableRandom random, boolean needsRegex) {
        ExpressionGrammar grammar = GRAMMARS.computeIfAbsent(dialect.base(), ExpressionGrammar::new);
        while (true) {
            String query = Node.Sql.of(new StatementGenerator(grammar, random, false, false).statement()).nokv();
            if (!UNSTABLE.matcher(query).find() && (!needsRegex || Dialect.mayUseRegex(query))) {
                return query;
            }
        }
    }

    /** Creates the objects of a query, and adds their results. Returns false if the release rejects the view. */
    private static boolean define(WireClient client, int number, String source, String query, List<Entry> entries)
            throws IOException {
        if (!succeeds(client, "CREATE VIEW v" + number + " AS " + query)) {
            return false;
        }
        List<String> statements = new ArrayList<>(List.of("TABLE v" + number));
        String text = "CAST((" + query.replaceFirst("^SELECT ", "") + ") AS text)";
        String table = "t" + number;
        // Most queries with further clauses are no valid expression.
        if (succeeds(client, "CREATE TABLE " + table + " (s text DEFAULT " + text + " CHECK (s IS NOT DISTINCT FROM "
                + text + "))")) {
            statements.add("INSERT INTO " + table + " DEFAULT VALUES RETURNING s::text");
            statements.add("INSERT INTO " + table + " VALUES ('another value')");
        }
        for (String statement : statements) {
            String result = DefinitionCorpus.result(client, statement);
            // The release rejects a ROW in a default only if the writer has the default's dialect.
            if (!result.equals(NOT_SUPPORTED)) {
                entries.add(new Entry(source, statement, result));
            }
        }
        return true;
    }

    /**
     * Returns the entries with the results that the release has after it has enabled PostgreSQL mode in a copy. Only
     * times may differ, because a session without the mode cuts times to milliseconds.
     */
    private List<Entry> afterMigration(Path data, List<Entry> entries) throws Exception {
        Path copy = directory.resolve("copy");
        try (var files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(data.relativize(file)));
            }
        }
        List<Entry> migrated = new ArrayList<>();
        try (ChildProcess server = start(copy)) {
            int port = port(server);
            try (WireClient client = connect(port, "nokv")) {
                client.run("ALTER SYSTEM SET nokv.postgres_mode = on", false);
            }
            try (WireClient client = connect(port, "nokv")) {
                for (Entry entry : entries) {
                    String result = DefinitionCorpus.result(client, entry.statement());
                    if (!result.equals(entry.result())) {
                        System.out.println(entry + " becomes " + result);
                        assertTrue(MICROSECONDS.matcher(entry.source() + result).find(), entry::toString);
                    }
                    migrated.add(new Entry(entry.source(), entry.statement(), result));
                }
            }
        }
        return migrated;
    }

    private static boolean succeeds(WireClient client, String statement) throws IOException {
        client.send(statement, List.of(), false);
        return !client.receive().failed();
    }

    private ChildProcess start(Path data) throws IOException {
        Path config = Files.writeString(directory.resolve("server.json"), """
                {"jdbc": {"port": 0}, "grpc": {"port": 0}, "http": {"port": 0}, "postgres": {"port": 0}}""");
        ProcessBuilder server = new ProcessBuilder(Path.of(System.getProperty("nokv.checkout"), "nokv").toString(),
                "server", "--data", data.toString(), "--config", config.toString());
        server.environment().putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "NOKV_BUILD", "off",
                "NOKV_JAVA_OPTS", "-Xmx1g -XX:TieredStopAtLevel=1"));
        return new ChildProcess(server, directory.resolve("server.log"));
    }

    private static int port(ChildProcess server) throws Exception {
        return RandomExpressionsTest.port(new ReadyLine(server.readyLine()).address("postgres"));
    }

    private static WireClient connect(int port, String dialect) throws IOException {
        return new WireClient(port, dialect.isEmpty()
                ? Map.of("user", "test", "TimeZone", ZONE)
                : Map.of("user", "test", "TimeZone", ZONE, Dialect.SETTING, dialect));
    }
}
