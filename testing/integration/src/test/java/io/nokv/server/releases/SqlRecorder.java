package io.nokv.server.releases;

import io.nokv.server.releases.SqlScript.Mode;
import io.nokv.server.releases.SqlScript.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Runs the statements of a release on that release, and selects the results that later releases must reproduce. */
final class SqlRecorder {
    static final String FILE = "sql.txt";
    private static final int TIMEOUT_SECONDS = 5;
    private static final int MAX_ANSWER_CHARACTERS = 600;
    // Allowed: released-variable-values
    /** Results that depend on the clock, on chance, on the plan or on the release itself. */
    private static final Pattern VARIABLE = Pattern
            .compile("(?i)^EXPLAIN|\\b[acm]time\\b|_at\\b|\\bnow\\b|\\bage\\(|random"
                    + "|current_(date|time)|localtime|_timestamp\\(\\)|\\bversion\\(\\)|server_version|pg_backend_pid|'(today|tomorrow|yesterday)'");
    /** Errors that programs handle: those of the namespace, and unique violations. Any other error is no promise. */
    private static final Pattern PROMISED_ERROR = Pattern.compile("! (NS...|23505)");
    private static final Pattern READ = Pattern.compile("(?is)\\(*(SELECT|WITH|VALUES|TABLE|EXPLAIN|DESCRIBE)\\b"
            + "(?!.*(\\b(INSERT|UPDATE|DELETE)\\b|(SNAPSHOT|_SUBTREE)\\w*\\()).*");
    private static final Pattern LITERAL = Pattern.compile("'[^']*'|\\b\\d+\\b");

    private final Release release;
    private final Path directory;
    /** The {@link #key}s of the statements that are already recorded. */
    private final Set<String> recorded = new HashSet<>();

    private SqlRecorder(Release release, Path directory) {
        this.release = release;
        this.directory = directory;
    }

    /** Returns the lines of the record. */
    static List<String> record(Release release, Path directory) throws IOException, InterruptedException {
        SqlRecorder recorder = new SqlRecorder(release, directory);
        List<String> lines = new ArrayList<>();
        try (ReleasedDriver driver = new ReleasedDriver(release, directory, TIMEOUT_SECONDS)) {
            for (SqlScript script : StatementSources.of(release)) {
                lines.addAll(recorder.record(driver, script));
            }
        }
        return lines;
    }

    private List<String> record(ReleasedDriver driver, SqlScript script)
            throws IOException, InterruptedException {
        boolean independent = script.mode() != Mode.SESSION;
        List<Step> first = new ArrayList<>();
        boolean isNew = false;
        for (Step step : run(driver, independent ? script.with(script.steps().stream().distinct().toList()) : script)) {
            if (step.answer().startsWith("!") && !PROMISED_ERROR.matcher(step.answer()).matches()) {
                continue;
            }
            boolean unseen = recorded.add(key(script, step));
            isNew |= unseen;
            if (unseen || !(independent || READ.matcher(step.sql()).matches())) {
                first.add(step);
            }
        }
        if (!isNew) {
            return List.of();
        }
        // Without a dropped statement, the later ones can have other results.
        for (List<Step> steps = first;;) {
            List<Step> stable = stableSteps(steps, run(driver, script.with(steps)));
            if (stable.size() == steps.size() || independent) {
                return script.with(stable).lines();
            }
            steps = run(driver, script.with(stable));
        }
    }

    /** Returns the steps with equal results in two runs, and the success of those with other results. */
    private static List<Step> stableSteps(List<Step> first, List<Step> second) {
        List<Step> stable = new ArrayList<>();
        for (int i = 0; i < first.size(); i++) {
            Step step = second.get(i);
            boolean isError = step.answer().startsWith("!");
            if (step.equals(first.get(i)) && (!isError || PROMISED_ERROR.matcher(step.answer()).matches())) {
                stable.add(step);
            } else if (!isError) {
                stable.add(new Step(step.sql(), SqlAnswers.SUCCESS));
            }
        }
        return stable;
    }

    /**
     * Returns a text that is equal for duplicates. Tests repeat a statement with other constants, so the string literals of tests count as duplicates
     * if they differ only in those and have the same kind of result.
     */
    private static String key(SqlScript script, Step step) {
        if (script.name().startsWith("tests")) {
            return script.name() + LITERAL.matcher(step.sql()).replaceAll("?").toLowerCase(Locale.ROOT)
                    + step.answer().startsWith("!");
        }
        return script.name() + step.line();
    }

    private List<Step> run(ReleasedDriver driver, SqlScript script)
            throws IOException, InterruptedException {
        SqlScript answered;
        if (script.mode() == Mode.POSTGRES) {
            try (ReleasedServer server = new ReleasedServer(release, directory)) {
                answered = driver.run(server.endpoints().planted().postgresUrl(), script);
            }
        } else {
            answered = driver.run(SqlRunner.EMBEDDED, script);
        }
        return answered.steps().stream().map(step -> new Step(step.sql(), shortened(step))).toList();
    }

    private static String shortened(Step step) {
        if (step.answer().startsWith("!")) {
            return step.answer().substring(0, step.answer().indexOf(' ', 2));
        }
        return step.answer().length() > MAX_ANSWER_CHARACTERS
                || (VARIABLE.matcher(step.sql()).find() && !step.answer().startsWith("?"))
                        ? SqlAnswers.SUCCESS
                        : step.answer();
    }
}
