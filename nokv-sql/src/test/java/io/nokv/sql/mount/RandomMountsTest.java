package io.nokv.sql.mount;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.SqlUnderTest;
import io.nokv.sql.mount.MountModel.Entry;
import io.nokv.sql.mount.RandomExpressions.Binding;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random statements over three mounts whose inode numbers collide, compared with a model whose numbers are globally
 * unique. A step is one execution. Each statement is planned once and then executed in sessions of all mounts, with
 * different parameters and at several versions of the database. {@code -Dnokv.steps=N} sets the length.
 */
final class RandomMountsTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", Tier.size(600, 4_000));
    private static final int MAX_STEPS_PER_STATEMENT = 27;
    private static final int STATEMENTS_PER_DATABASE = 100;
    private static final int ROUNDS = 4;
    /** Two statements in seven are about several mounts at once, and many of those are ambiguous. */
    private static final double MAX_REJECTED_SHARE = 0.25;
    private static final double MIN_NONEMPTY_SHARE = 0.3;
    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final Pattern QUALIFY = Pattern
            .compile("column \"?mount|is in mount|prefix the path|reads only one snapshot");

    private int statements;
    private int steps;
    private int rejected;
    private int nonEmpty;

    @Test
    void statementsGiveTheAnswerOfTheModelOrAskForAQualification() {
        TestSeed.check(RandomMountsTest.class, random -> {
            while (steps < STEPS) {
                try (SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE);
                        MountModel model = new MountModel(sql, random)) {
                    List<RandomStatement> batch = Stream.generate(() -> new RandomStatement(random))
                            .limit(STATEMENTS_PER_DATABASE).toList();
                    statements += batch.size();
                    for (int round = 0; round < ROUNDS; round++) {
                        batch.forEach(statement -> run(sql, model, statement, random));
                        model.advance(random);
                    }
                }
                System.out.println(counts());
            }
            assertTrue(rejected <= MAX_REJECTED_SHARE * steps && nonEmpty >= MIN_NONEMPTY_SHARE * steps, counts());
        });
    }

    private String counts() {
        return steps + " steps of " + statements + " statements, " + rejected + " rejected, " + nonEmpty + " with rows";
    }

    private void run(SqlUnderTest sql, MountModel model, RandomStatement statement, Random random) {
        List<Binding> bindings = bindings(model, statement.sql(), random);
        for (Binding binding : bindings) {
            SqlSession session = model.session(binding.session());
            if (statement.isChange()) {
                sql.update(session, "BEGIN");
            }
            try {
                step(sql, statement, binding);
                if (binding.equals(bindings.getFirst())) {
                    withNull(sql, statement, binding);
                }
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "step " + steps + " in a session of " + binding.session() + ": " + statement.sql()
                                + " with " + parameters(statement, binding, ""),
                        e);
            } finally {
                if (statement.isChange()) {
                    sql.update(session, "ROLLBACK");
                }
            }
            steps++;
        }
    }

    /** Returns different combinations of a session and values for the parameters that the statement has. */
    private static List<Binding> bindings(MountModel model, String sql, Random random) {
        boolean past = Stream.of("{time}", "{version}", "{label}").anyMatch(sql::contains);
        List<Binding> all = new ArrayList<>();
        for (String session : MountModel.MOUNTS) {
            for (String mount : MountModel.MOUNTS.subList(0, sql.contains("{mount}") ? 3 : 1)) {
                for (String directory : MountModel.DIRECTORIES.subList(0, sql.contains("{path}") ? 3 : 1)) {
                    for (int version = model.latest() - (past ? 2 : 1); version < model.latest(); version++) {
                        all.add(new Binding(model, session, mount, version, "/" + directory));
                    }
                }
            }
        }
        Collections.shuffle(all, random);
        return all.subList(0, Math.min(all.size(), MAX_STEPS_PER_STATEMENT));
    }

    private void step(SqlUnderTest sql, RandomStatement statement, Binding binding) {
        SqlSession session = binding.model().session(binding.session());
        List<Entry> entries = binding.model().entries(MountModel.MOUNTS, binding.model().latest());
        try {
            List<String> rows = execute(sql, statement, binding, "");
            RandomStatement.Outcome expected = statement.outcome(binding);
            assertEquals(expected.rows().stream().sorted().toList(), rows);
            entries = expected.entries();
            nonEmpty += rows.isEmpty() ? 0 : 1;
        } catch (SqlFailure failure) {
            if (statement.isInferable() || !asksForQualification(failure)) {
                throw failure;
            }
            rejected++;
        }
        if (statement.isChange()) {
            assertEquals(tree(entries), tree(binding.model().read(session, binding.model().latest())));
        }
    }

    /** A NULL mount or version must not select the session's mount or the latest version. */
    private static void withNull(SqlUnderTest sql, RandomStatement statement, Binding binding) {
        // Elsewhere a NULL is an ordinary operand, or its table may not be read at all.
        boolean ofMount = statement.sql().matches("INSERT [^{]*SELECT \\{mount}.*WHERE t0.mount = \\{mount} .*");
        boolean ofVersion = statement.sql()
                .matches("SELECT [^{]*FROM [^{]*(\\{mount}[^{]*)?\\{(time|version)}\\)? t0 .*");
        if (!ofMount && !ofVersion) {
            return;
        }
        try {
            assertEquals(List.of(), execute(sql, statement, binding, ofMount ? "mount" : "past"), "with NULL");
        } catch (SqlFailure failure) {
            if (!Set.of("22004", "23502").contains(failure.sqlState()) && !asksForQualification(failure)) {
                throw failure;
            }
        }
    }

    private static boolean asksForQualification(SqlFailure failure) {
        return Set.of("0A000", "NSXDV").contains(failure.sqlState()) && QUALIFY.matcher(failure.getMessage()).find();
    }

    private static List<String> execute(SqlUnderTest sql, RandomStatement statement, Binding binding, String absent) {
        String text = PARAMETER.matcher(statement.sql().replace("{mount}", "CAST(? AS VARCHAR)")).replaceAll("?");
        return sql
                .rows(binding.model().session(binding.session()), text,
                        parameters(statement, binding, absent).toArray())
                .stream().map(SqlUnderTest::line).sorted().toList();
    }

    /** Returns the parameters. {@code absent} makes the first mount, or every time and version, NULL. */
    private static List<Object> parameters(RandomStatement statement, Binding binding, String absent) {
        MountModel.Snapshot snapshot = binding.model().snapshot(binding.past());
        List<Object> values = new ArrayList<>();
        for (Matcher found = PARAMETER.matcher(statement.sql()); found.find();) {
            values.add(switch (found.group(1)) {
                case "mount" -> absent.equals("mount") && values.isEmpty() ? null : binding.mount();
                case "path" -> binding.directory();
                case "label" -> snapshot.label();
                case "time" -> absent.equals("past") ? null : snapshot.millis();
                default -> absent.equals("past") ? null : snapshot.version();
            });
        }
        return values;
    }

    private static List<String> tree(List<Entry> entries) {
        return entries.stream().map(entry -> entry.parent() + "/" + entry.name() + " " + entry.size()).sorted()
                .toList();
    }
}
