package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.type.Dialect;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scripts in {@code src/test/resources/sql}: a statement that ends with ';', then what it answers: rows behind "> ", the
 * count of a change behind "= ", a failure behind "! ". EXPLAIN makes plans part of the scripts. Every script begins with
 * the tree of {@link #plantTree}. {@code -Drewrite=true} writes the present answers into the scripts; read the diff.
 * <p>
 * The queries of {@code legacy.iq} also run in the dialect of old stored definitions, whose answer follows in comments if it differs.
 */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(value = TestStore.class, mode = EnumSource.Mode.EXCLUDE, names = "KV") // REGIONS is the same store, with more of it
@Tag(Tier.INTEGRATION)
final class SqlScriptTest {
    @Parameter
    private TestStore store;

    private static final Path SCRIPTS = SourceTree.resolve("nokv-sql/src/test/resources/sql");

    private static final String IN_NOKV = "# in the dialect nokv: ";
    /** Versions count the milliseconds of the tests' clock, which stands, in their upper bits; the rest is the store's own. */
    private static final Pattern VERSION = Pattern
            .compile("\\b" + (ManualClock.START_MILLIS << 18) / 100_000_000 + "\\d{8}\\b");

    @ParameterizedTest
    @ValueSource(strings = {"access.iq", "queries.iq", "joins.iq", "expressions.iq", "functions.iq", "changes.iq",
            "errors.iq", "names.iq", "windows.iq", "postgres.iq", "words.iq", "subqueries.iq", "values.iq",
            "mounts.iq", "catalog.iq", "pg_catalog.iq", "returning.iq", "arrays.iq", "array-values.iq", "json.iq",
            "rows.iq",
            "clauses.iq", "recursive.iq", "xattrs.iq",
            "indexes.iq", "quotas.iq", "origins.iq", "grammar.iq", "calcite.iq", "files.iq", "temporary.iq",
            "table-rows.iq", "definitions.iq", "foreign-keys.iq", "upserts.iq", "samples.iq", "views.iq", "locks.iq",
            "partial-indexes.iq", "dbt.iq", "legacy.iq"})
    void answersAsWritten(String script) throws IOException {
        String wanted = Files.readString(SCRIPTS.resolve(script));
        StringBuilder actual = new StringBuilder();
        try (SqlUnderTest sql = SqlUnderTest.open(store);
                SqlSession plain = sql.openPlainSession()) {
            plantTree(sql.fs);
            StringBuilder statement = new StringBuilder();
            for (String line : wanted.lines().toList()) {
                if (line.startsWith("> ") || line.equals(">") || line.startsWith("! ") || line.startsWith("= ")
                        || line.startsWith(IN_NOKV)) {
                    continue;
                }
                actual.append(line).append('\n');
                if (line.isBlank() || line.startsWith("#")) {
                    continue;
                }
                statement.append(line).append('\n');
                if (line.stripTrailing().endsWith(";")) {
                    List<String> answered = answer(sql, sql.session, statement.toString());
                    answered.forEach(each -> actual.append(each).append('\n'));
                    if (script.equals("legacy.iq") && statement.toString().startsWith("SELECT")
                            && !statement.toString().contains("CLONE_SUBTREE")) {
                        List<String> stored = answer(
                                () -> sql.run(sql.session, sql.prepareIn(Dialect.NOKV, statement.toString())));
                        if (!stored.equals(answered)) {
                            stored.forEach(each -> actual.append(IN_NOKV).append(each).append('\n'));
                        }
                    }
                    // The other session does not have the temporary tables.
                    if (!script.equals("temporary.iq")) {
                        sameWithoutRewriting(sql, plain, statement.toString(), answered);
                    }
                    statement.setLength(0);
                }
            }
        }
        String answered = withoutVersions(actual);
        if (Boolean.getBoolean("rewrite")) {
            Files.writeString(SCRIPTS.resolve(script), answered);
        }
        assertEquals(wanted, answered, script + "; -Drewrite=true writes what it answers now");
    }

    private static String withoutVersions(CharSequence text) {
        return VERSION.matcher(text).replaceAll("VERSION");
    }

    private static List<String> answer(SqlUnderTest sql, SqlSession in, String statement) {
        return answer(() -> sql.run(in, statement));
    }

    private static List<String> answer(Supplier<SqlResult> execution) {
        try (SqlResult result = execution.get()) {
            if (result.updateCount() >= 0) {
                return List.of("= " + result.updateCount());
            }
            List<String> lines = new ArrayList<>();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                lines.add("> " + SqlUnderTest.line(java.util.Arrays.asList(row)));
            }
            return lines;
        } catch (SqlFailure failure) {
            return List.of("! " + failure.sqlState() + " " + failure.getMessage());
        }
    }

    /** What only reads gives the same rows when it runs as it is written; which rows a LIMIT takes may be open. */
    private static void sameWithoutRewriting(SqlUnderTest sql, SqlSession plain, String statement, List<String> rows) {
        boolean reads = Pattern.compile("^(SELECT|WITH|VALUES)").matcher(statement).find()
                && !Pattern.compile("SNAPSHOT\\(|SNAPSHOT_SUBTREE\\(|RETURNING").matcher(statement).find();
        if (reads && !sql.session.inTransaction()) {
            List<String> asWritten = answer(sql, plain, statement);
            // A plan may leave out what fails: LATERAL over rows that WHERE drops.
            // Allowed: unoptimized-errors
            if (asWritten.isEmpty() || !asWritten.getFirst().startsWith("! ")
                    || asWritten.getFirst().startsWith("! XX")) {
                assertEquals(asWritten.stream().sorted().toList(), rows.stream().sorted().toList(), statement);
            }
        }
    }

    /**
     * <pre>
     * /a/            33554432
     *   b/           50331648: deep0..deep4 of 0, 10, .. 40 bytes
     *   file0..4     of 0, 100, .. 400 bytes
     *   link         -> b
     * /empty/        67108864
     * /odd/          83886080: a name of bytes FF FE, "back\slash", "日本", "ÿ", "z"
     * /top           7 bytes, uid 5; its second name is /a/twin
     * </pre>
     */
    static void plantTree(NamespaceUnderTest fs) {
        long a = fs.mkdir(NamespaceUnderTest.ROOT, "a");
        long b = fs.mkdir(a, "b");
        fs.mkdir(NamespaceUnderTest.ROOT, "empty");
        long odd = fs.mkdir(NamespaceUnderTest.ROOT, "odd");
        for (int i = 0; i < 5; i++) {
            fs.file(a, "file" + i, 100 * i);
            fs.file(b, "deep" + i, 10 * i);
        }
        fs.symlink(a, "link", "b");
        long top = fs.file(NamespaceUnderTest.ROOT, "top", 7);
        fs.apply(new Mutation.SetAttr(NamespaceUnderTest.MOUNT, top, null, 5, null, null, null, null, null));
        fs.link(top, a, "twin");
        for (byte[] name : List.of(new byte[]{-1, -2}, "back\\slash".getBytes(StandardCharsets.UTF_8),
                "日本".getBytes(StandardCharsets.UTF_8), "ÿ".getBytes(StandardCharsets.UTF_8), new byte[]{'z'})) {
            fs.apply(new Mutation.Create(NamespaceUnderTest.MOUNT, odd, FileName.of(name), NewInode.file(0600)));
        }
    }
}
