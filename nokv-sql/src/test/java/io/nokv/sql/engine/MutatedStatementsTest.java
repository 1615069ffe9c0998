package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlErrors;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.runtime.CalciteException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Valid statements with a few parts replaced never give XX000, and never show Calcite's wording. A part is replaced by one of its own kind, so most
 * statements get past the parser. {@code -Dnokv.steps} sets the number of statements.
 */
@Tag(Tier.INTEGRATION)
final class MutatedStatementsTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", Tier.size(400, 30_000));
    private static final Pattern FOREIGN = Pattern
            .compile(
                    "(?i:calcite)|EXPR\\$|\\$cor|\\$f\\d|RECORDTYPE|<[A-Z_]+[(>]|\\bjava\\.|Exception|\\bRe[lx][A-Z#]");
    /** Statements that wait, that a mutation can make endless, or whose effects a rollback does not undo. */
    private static final Pattern EXCLUDED = Pattern
            .compile("(?i).*(sleep|watch|snapshot|clone|restore|recursive|generate_series).*");
    private static final Set<String> STRUCTURE = Set.of("SELECT", "FROM", "WHERE", "BY", "GROUP", "ORDER", "AS", "ON",
            "JOIN",
            "WITH", "INTO", "SET", "INSERT", "UPDATE", "DELETE", "MERGE", "USING", "WHEN", "THEN", "CASE", "END",
            "VALUES", "IS");

    /** A run of tokens that another of the same kind can replace. */
    private record Part(String kind, int start, int end) {}

    private final List<String> corpus = new ArrayList<>();
    private final Map<String, List<String>> byKind = new TreeMap<>();

    private static List<Part> parts(String sql) {
        List<Part> parts = new ArrayList<>();
        Deque<Part> open = new ArrayDeque<>();
        SqlLexer lexer = new SqlLexer(sql);
        for (Part word = null; lexer.nextSignificant() != SqlLexer.Kind.END;) {
            boolean isName = !lexer.word().isEmpty() && !STRUCTURE.contains(lexer.word());
            boolean isCalled = sql.startsWith("(", lexer.end());
            if (lexer.is('(')) {
                open.push(word != null && word.end == lexer.start()
                        ? new Part("value", word.start, 0)
                        : new Part(sql.startsWith("SELECT", lexer.end()) ? "query" : "list", lexer.start(), 0));
            } else if (lexer.is(')') && !open.isEmpty()) {
                Part first = open.pop();
                parts.add(new Part(first.kind, first.start, lexer.end()));
            } else if (isName && !isCalled && !lexer.text().equals(lexer.word()) && lexer.text().length() > 2) {
                parts.add(new Part("value", lexer.start(), lexer.end()));
            } else if (isName) {
                parts.add(new Part(isCalled ? "function" : lexer.text().equals(lexer.word()) ? "keyword" : "alias",
                        lexer.start(), lexer.end()));
            } else if (lexer.kind().isString() || Character.isDigit(lexer.text().charAt(0))) {
                parts.add(new Part("value", lexer.start(), lexer.end()));
            }
            word = isName ? new Part("", lexer.start(), lexer.end()) : null;
        }
        return parts;
    }

    private void readCorpus() throws IOException {
        try (Stream<Path> scripts = Files.list(SourceTree.resolve("nokv-sql/src/test/resources/sql"))) {
            for (Path script : scripts.sorted().toList()) {
                List<String> lines = Files.readAllLines(script);
                for (int i = 0; i + 1 < lines.size(); i++) {
                    String line = lines.get(i);
                    if (line.matches("(SELECT|WITH|INSERT|UPDATE|DELETE|MERGE|VALUES) .{10,600};")
                            && !lines.get(i + 1).startsWith("!") && !EXCLUDED.matcher(line).matches()) {
                        corpus.add(line);
                    }
                }
            }
        }
        corpus.forEach(sql -> parts(sql).forEach(part -> byKind.computeIfAbsent(part.kind, _ -> new ArrayList<>())
                .add(sql.substring(part.start, part.end))));
        byKind.get("value").addAll(byKind.get("query"));
    }

    private static <T> T pick(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }

    private String mutated(Random random) {
        String sql = pick(corpus, random);
        for (int edits = 1 + random.nextInt(2); edits > 0 && !parts(sql).isEmpty(); edits--) {
            List<Part> parts = parts(sql);
            Part part = pick(parts, random);
            // A part of the same statement has names that are in scope.
            Part own = pick(parts.stream().filter(each -> each.kind.equals(part.kind)).toList(), random);
            sql = sql.substring(0, part.start)
                    + (random.nextBoolean() && !own.equals(part)
                            ? sql.substring(own.start, own.end)
                            : pick(byKind.get(part.kind), random))
                    + sql.substring(part.end);
        }
        return sql;
    }

    private static boolean isProper(SqlFailure failure, String sql) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause.getClass().getName().contains("calcite") && failure.getMessage().contains(cause.getMessage())) {
                return false;
            }
        }
        return !failure.sqlState().equals("XX000")
                && FOREIGN.matcher(failure.getMessage()).results().allMatch(found -> sql.contains(found.group()));
    }

    @Test
    void errorsAreOurOwn() throws IOException {
        readCorpus();
        TestSeed.check(getClass(), random -> {
            List<String> improper = new ArrayList<>();
            try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
                SqlScriptTest.plantTree(sql.fs);
                for (int i = 0; i < STEPS; i++) {
                    String statement = mutated(random);
                    sql.update("BEGIN");
                    try (SqlResult result = sql.session.execute(sql.session.prepare(statement), List.of(), i, 100, 0)) {
                        while (result.updateCount() < 0 && result.next() != null) {
                            // Some errors appear only when a row is computed.
                        }
                    } catch (SqlFailure failure) {
                        if (!isProper(failure, statement)) {
                            improper.add(statement + "\n  " + failure.sqlState() + " " + failure.getMessage());
                        }
                    }
                    sql.update("ROLLBACK");
                }
            }
            assertEquals("", String.join("\n", improper));
        });
    }

    @Test
    void whatCalciteReportsInAnUnknownWayStaysInTheLog() {
        for (SqlFailure failure : List.of(SqlErrors.of(new CalciteException("Novel complaint", null)),
                SqlErrors.ofPlanning(new AssertionError("Novel complaint")))) {
            assertEquals("0A000", failure.sqlState());
            assertTrue(failure.getMessage().contains("incident") && !failure.getMessage().contains("Novel"),
                    failure.getMessage());
        }
    }
}
