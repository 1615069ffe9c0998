package io.nokv.system.answers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * SQLite's sqllogictest against temporary and permanent tables, which have different join planners. A result is right if the file or PostgreSQL has it. An error must have PostgreSQL's SQLSTATE.
 * {@code -Dnokv.queries} is the number of queries that are drawn from each file, and {@code -Dnokv.files} the size of the sample of files.
 */
@Tag(Tier.SYSTEM)
final class SqlLogicTest {
    private static final int QUERIES = Integer.getInteger("nokv.queries", Tier.size(8, 500));
    private static final int FILES = Integer.getInteger("nokv.files", Tier.size(2, 12));
    private static final long SEED = RunSeed.get();
    private static final int SECONDS = 30;

    private static PostgresServer server;

    private final Random random = new Random(SEED);
    private final List<String> wrong = new ArrayList<>();
    /** The number of queries that both systems reject, by error. */
    private final Map<String, Integer> rejected = new TreeMap<>();
    private int asked;
    private int answered;

    @BeforeAll
    static void start() throws SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        server = PostgresServer.start(SourceTree.resolve("testing/system/target/postgres-logic"),
                Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off"));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void select1To5(boolean isPermanent) throws IOException, SQLException {
        for (int number = 1; number <= 5; number++) {
            run(LogicScript.read("test/select" + number + ".test"), isPermanent);
        }
        assertEquals(List.of(), wrong, "seed " + SEED);
        assertEquals(Map.of(), rejected, "seed " + SEED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSampleOfTheOtherFiles(boolean isPermanent) throws IOException, SQLException {
        // The evidence files are about SQLite's own statements, and the files of many rows take long to load.
        List<String> names = new ArrayList<>(LogicScript.names().stream()
                .filter(name -> name.matches("test/(random/.*|index/\\w+/10{0," + Tier.size(1, 3) + "}/.*)")).toList());
        Collections.shuffle(names, random);
        for (String name : names.subList(0, FILES)) {
            run(LogicScript.read(name), isPermanent);
        }
        assertEquals(List.of(), wrong, "seed " + SEED);
    }

    private void run(LogicScript script, boolean isPermanent) throws SQLException {
        long left = script.steps().stream().filter(LogicScript.Step::isQuery).count();
        int wanted = QUERIES;
        // PostgreSQL runs the statements only when it is needed to judge an answer.
        List<LogicScript.Step> pending = new ArrayList<>();
        try (Connection nokv = DriverManager.getConnection("jdbc:nokv:mem:logic");
                Connection postgres = server.connect(Map.of())) {
            setPlanMode(nokv, "force_generic_plan");
            for (int i = 0; i < script.steps().size() && wanted > 0 && left > 0; i++) {
                LogicScript.Step step = script.steps().get(i);
                if (!step.isQuery() && step.sql().startsWith("DROP VIEW")) {
                    // SQLite drops a view under another view. The files drop the dependent views next.
                    step = new LogicScript.Step(
                            step.sql().strip().replaceFirst("^DROP VIEW (IF EXISTS )?", "DROP VIEW IF EXISTS ")
                                    + " CASCADE",
                            "", "", step.expected());
                }
                if (!step.isQuery()) {
                    String sql = step.sql();
                    LogicScript.Step temporary = new LogicScript.Step(
                            step.sql().replaceFirst("^CREATE (TABLE|VIEW)", "CREATE TEMP $1"), "", "", step.expected());
                    pending.add(temporary);
                    assertEquals(step.expected(), execute(nokv, isPermanent ? step : temporary),
                            () -> script.name() + ": " + sql);
                } else if (random.nextLong(left--) < wanted) {
                    wanted--;
                    check(step, nokv, postgres, pending);
                }
            }
        }
        System.out.println(script.name() + ": so far " + answered + " of " + asked + " right, " + wrong.size()
                + " wrong; rejected: " + rejected);
    }

    private void check(LogicScript.Step query, Connection nokv, Connection postgres, List<LogicScript.Step> pending)
            throws SQLException {
        asked++;
        setPlanMode(nokv, "force_custom_plan");
        List<String> ours = execute(nokv, query);
        setPlanMode(nokv, "force_generic_plan");
        List<String> shared = execute(nokv, query);
        if (!shared.equals(ours)) {
            wrong.add("\n" + query.sql() + "\ngives " + ours + ", but with a shared plan " + shared);
        }
        if (ours.equals(query.expected())) {
            answered++;
            return;
        }
        pending.forEach(statement -> execute(postgres, statement));
        pending.clear();
        List<String> theirs = execute(postgres, query);
        if (isFailure(ours) && isFailure(theirs) && isSameError(sqlState(ours), sqlState(theirs))) {
            rejected.merge(ours.getLast(), 1, Integer::sum);
        } else if (!isFailure(ours) && ours.equals(theirs)) {
            answered++;
        } else {
            wrong.add("\n" + query.sql() + "\ngives " + ours + ", PostgreSQL " + theirs + ", the file "
                    + query.expected());
        }
    }

    private static void setPlanMode(Connection nokv, String mode) throws SQLException {
        try (Statement statement = nokv.createStatement()) {
            statement.execute("SET plan_cache_mode = " + mode);
        }
    }

    private static boolean isFailure(List<String> answer) {
        return answer.size() == 2 && answer.getFirst().equals("error");
    }

    private static boolean isSameError(String ours, String theirs) {
        // Allowed: rejected-statements
        // SQLite's unary plus takes text. PostgreSQL has no such operator, and NoKV fails to convert the text.
        return (ours.equals(theirs) && !ours.startsWith("XX")) || (ours.equals("22P02") && theirs.equals("42883"));
    }

    private static String sqlState(List<String> failure) {
        return failure.getLast().substring(0, failure.getLast().indexOf(' '));
    }

    private static List<String> execute(Connection connection, LogicScript.Step step) {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(SECONDS);
            return statement.execute(step.sql()) ? step.answer(statement.getResultSet()) : List.of("ok");
        } catch (SQLException e) {
            return step.isQuery()
                    ? List.of("error",
                            e.getSQLState() + " "
                                    + e.getMessage().lines().findFirst().orElse("").replaceAll(" \\(line.*", ""))
                    : List.of("error");
        }
    }
}
