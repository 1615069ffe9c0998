package io.nokv.sql.parse.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.engine.SqlUnderTest;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged statements fail with an ordinary error. {@code -Dnokv.steps} sets the number of statements. */
class ParserFuzzTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", Tier.size(4_000, 300_000));
    private static final int MAX_EDITS = 3;
    private static final List<String> FRAGMENTS = List.of("'", "\"", "$$", "/*", "E'\\", "U&'\\", "X'", "$", "$1", "?",
            "0x",
            "1e999", "1e-999", "99999999999999999999", ".", "{", "}", "\0", "\uD800", "::", "[", "]", "(", ")", ";",
            "*");

    /** The tokens of the statements in the SQL scripts, and of some session commands. */
    private static final List<List<String>> CORPUS = new ArrayList<>();

    @BeforeAll
    static void readCorpus() throws IOException {
        List<String> statements = new ArrayList<>(List.of(
                "COPY t (a, b) FROM STDIN WITH (FORMAT csv, HEADER, NULL 'x')",
                "COPY (SELECT 1) TO STDOUT CSV FORCE QUOTE a", "DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT 1",
                "FETCH FORWARD 5 FROM c", "SET LOCAL TIME ZONE INTERVAL '1' HOUR", "PREPARE p (int, text) AS SELECT $1",
                "EXECUTE p (1, 'a')", "CREATE USER a PASSWORD 'b' UID 1 GID 2 GROUPS (3)",
                "GRANT ALL ON MOUNT m TO a", "START TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY"));
        try (Stream<Path> scripts = Files.list(SourceTree.resolve("nokv-sql/src/test/resources/sql"))) {
            for (Path script : scripts.sorted().toList()) {
                Files.readAllLines(script).stream().filter(line -> line.matches("[A-Z(].*;")).forEach(statements::add);
            }
        }
        for (String statement : statements) {
            List<String> tokens = new ArrayList<>();
            SqlLexer lexer = new SqlLexer(statement);
            while (lexer.next() != SqlLexer.Kind.END && !lexer.is(';')) {
                tokens.add(lexer.text());
            }
            CORPUS.add(tokens);
        }
    }

    private static <T> T pick(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }

    private static List<String> slice(List<String> tokens, Random random) {
        int from = random.nextInt(tokens.size());
        return tokens.subList(from, Math.min(tokens.size(), from + 1 + random.nextInt(random.nextBoolean() ? 2 : 12)));
    }

    private static String damaged(Random random) {
        List<String> tokens = new ArrayList<>(pick(CORPUS, random));
        for (int edits = 1 + random.nextInt(MAX_EDITS); edits > 0 && !tokens.isEmpty(); edits--) {
            int at = random.nextInt(tokens.size());
            switch (random.nextInt(5)) {
                case 0 -> slice(tokens, random).clear();
                case 1 -> tokens.addAll(at, slice(pick(CORPUS, random), random));
                case 2 -> tokens.set(at, pick(pick(CORPUS, random), random));
                case 3 -> tokens.add(at, pick(FRAGMENTS, random));
                default -> Collections.swap(tokens, at, random.nextInt(tokens.size()));
            }
        }
        return String.join("", tokens);
    }

    private static void parse(String sql) {
        try {
            StatementParser.parse(sql);
        } catch (SqlFailure failure) {
            assertNotEquals("XX000", failure.sqlState(), sql);
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            throw new AssertionError(sql.substring(0, Math.min(sql.length(), 500)), e);
        }
    }

    @Test
    void damagedStatementsParseOrFailCleanly() {
        TestSeed.check(ParserFuzzTest.class, random -> {
            for (int i = 0; i < STEPS; i++) {
                parse(damaged(random));
            }
        });
    }

    @Test
    void longRepetitionsParseOrFailCleanly() {
        TestSeed.check(ParserFuzzTest.class, random -> {
            for (int i = 0; i < STEPS / 100; i++) {
                List<String> tokens = pick(CORPUS, random);
                int from = random.nextInt(tokens.size());
                int to = Math.min(tokens.size(), from + 1 + random.nextInt(8));
                parse(String.join("", tokens.subList(0, from)) + String.join("", tokens.subList(from, to)).repeat(1_000)
                        + String.join("", tokens.subList(to, tokens.size())));
            }
        });
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void whatParsesIsPlannedWithoutAnInternalError() {
        TestSeed.check(ParserFuzzTest.class, random -> {
            List<String> internal = new ArrayList<>();
            try (SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE)) {
                for (int i = 0; i < STEPS / 4; i++) {
                    String statement = damaged(random);
                    try {
                        sql.session.prepare(statement);
                    } catch (SqlFailure failure) {
                        if (failure.sqlState().equals("XX000")) {
                            internal.add(statement + "\n    " + failure.getCause());
                        }
                    }
                }
            }
            assertEquals("", String.join("\n", internal));
        });
    }
}
