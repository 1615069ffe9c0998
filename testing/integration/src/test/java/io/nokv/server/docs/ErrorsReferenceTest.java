package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.avatica.Failures;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.avatica.remote.AvaticaRuntimeException;
import org.junit.jupiter.api.Test;

/** {@code docs/reference/errors.md} against what SQL and gRPC answer. */
class ErrorsReferenceTest {
    private final Page page = Page.of("docs/reference/errors.md");

    /** Whatever call meets a failure of the store, of a statement or of the connection, it shows with one SQLSTATE. */
    @Test
    void everyFailureOfTheStoreHasOneSqlState() {
        for (FailureCode code : FailureCode.values()) {
            NokvException failure = new NokvException(code, "what happened");
            SqlFailure ofStatement = SqlErrors.of(failure);
            AvaticaRuntimeException ofFront = Failures.translate(failure);
            assertEquals(ofStatement.sqlState(), ofFront.getSqlState(), code.name());
            String message = ofFront.getErrorMessage()
                    .replaceFirst("; for details, search the server log for incident [0-9]+", "");
            assertEquals("what happened [" + ofStatement.reason() + "]", message, code.name());
            assertEquals(SqlState.valueOf(ofStatement.reason()).code(), ofStatement.sqlState(), code.name());
        }
        for (Reason reason : Reason.values()) {
            AvaticaRuntimeException ofFront = Failures.translate(new NamespaceException(reason, "no"));
            assertEquals(SqlState.of(reason).code(), ofFront.getSqlState(), reason.name());
        }
    }

    @Test
    void everySqlStateOfTheFrontIsListed() throws IOException {
        assertEquals(refusals("(?:Failures\\.)?of", "avatica", "http"),
                reasonsIn("JDBC server errors"));
    }

    @Test
    void everySqlStateForClientsOfPostgresIsListed() throws IOException {
        Map<String, String> expected = refusals("(?:SqlFailure|broken)", "postgres");
        expected.entrySet().removeAll(reasonsIn("JDBC server errors").entrySet());
        // Nobody is left to hear it.
        expected.remove("CLIENT_GONE");
        assertEquals(expected, reasonsIn("PostgreSQL protocol errors"));
    }

    @Test
    void everySqlStateOfTheSessionIsListed() throws IOException {
        Map<String, String> expected = refusals("SqlFailure", "session", "setting", "engine");
        expected.entrySet().removeAll(reasonsIn("JDBC server errors").entrySet());
        assertEquals(expected, reasonsIn("Session errors"));
    }

    private Map<String, String> reasonsIn(String section) {
        return page.section(section).map(1, 0, "SQLSTATE", "reason", "when");
    }

    /** SQLSTATEs by reason that these packages give and that the engine does not have. */
    private static Map<String, String> refusals(String call, String... parts) throws IOException {
        Map<String, String> given = new TreeMap<>();
        Pattern refusal = Pattern.compile("\\b" + call + "\\(\"([0-9A-Z]{5})\",\\s*\"([A-Z_]+)\"");
        Path front = SourceTree.resolve("nokv-sql/src/main/java/io/nokv/sql");
        for (String part : parts) {
            try (Stream<Path> files = Files.walk(front.resolve(part))) {
                for (Path file : (Iterable<Path>) files.filter(f -> f.toString().endsWith(".java"))::iterator) {
                    Matcher matcher = refusal.matcher(Files.readString(file));
                    while (matcher.find()) {
                        if (!isEngines(matcher.group(2), matcher.group(1))) {
                            given.put(matcher.group(2), matcher.group(1));
                        }
                    }
                }
            }
        }
        assertFalse(given.isEmpty(), "nothing is refused?");
        return given;
    }

    private static boolean isEngines(String reason, String code) {
        return Stream.of(SqlState.values()).anyMatch(s -> s.name().equals(reason) && s.code().equals(code));
    }
}
