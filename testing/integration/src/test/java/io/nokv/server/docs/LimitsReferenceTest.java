package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.http.EndpointOptions;
import io.nokv.sql.parse.syntax.StatementParser;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Every number that the pages give for a limit is the constant that refuses. */
class LimitsReferenceTest {
    @Test
    void theReadme() {
        String limits = String.join(" ", Page.of("README.md").section("Limits").lines()).replaceAll("\\s+", " ");
        assertTrue(limits.contains("files of up to " + (Content.MAX_INLINE_BYTES >> 10) + " KiB"), limits);
        assertEquals(3_600_000, KvOptions.defaults().retentionMillis());
        assertTrue(limits.contains("the retention (an hour)"), limits);
        String example = String.join(" ", Page.of("docs/reference/configuration.md").lines());
        for (String field : List.of("\"memtableBytes\": " + EngineOptions.defaults().memtableBytes(),
                "\"blockCacheBytes\": " + EngineOptions.defaults().blockCacheBytes())) {
            assertTrue(example.contains(field),
                    "the example of docs/reference/configuration.md does not have the default " + field);
        }
    }

    @Test
    void theLimitsOfSql() {
        MetaOptions sessions = MetaOptions.defaults();
        EndpointOptions endpoint = EndpointOptions.defaults();
        Map<String, String> expected = new TreeMap<>();
        expected.put("Statement text", mib(StatementParser.MAX_BYTES) + " of UTF-8");
        expected.put("Writes per transaction", (Txn.MAX_SPILLED_BYTES >> 30) + " GiB of temporary files");
        expected.put("Memory per statement for sorting, grouping and joining", mib(MemoryBudget.DEFAULT_BYTES));
        expected.put("Request size", "jdbc.maxRequestBytes, " + mib(endpoint.maxRequestBytes()) + " by default");
        expected.put("Connections per server",
                "jdbc.maxConnections, " + count(sessions.maxConnections()) + " by default");
        expected.put("Open statements per connection", count(sessions.maxStatementsPerConnection()));
        expected.put("Open results per connection", count(sessions.maxCursorsPerConnection()));
        expected.put("In-flight requests per server", count(endpoint.maxInFlight()));
        expected.put("Idle time of a connection",
                "jdbc.idleTimeoutMillis, " + sessions.idleNanos() / 60_000_000_000L + " minutes by default");
        Map<String, String> described = limitsIn("SQL");
        described.keySet().retainAll(expected.keySet());
        assertEquals(expected, described);
    }

    @Test
    void theLimitsOfTheNamespace() {
        Map<String, String> expected = new TreeMap<>();
        expected.put("Name", "1 to " + count(FileName.MAX_BYTES) + " bytes without / or NUL; not . or ..");
        expected.put("Path", count(NamespaceLimits.MAX_PATH_BYTES) + " bytes, " + NamespaceLimits.MAX_PATH_COMPONENTS
                + " components, " + NamespaceLimits.MAX_SYMLINKS + " symlinks followed");
        expected.put("Symlink target", count(NamespaceLimits.MAX_TARGET_BYTES) + " bytes");
        expected.put("Hard links per file", count(NamespaceLimits.MAX_LINKS));
        expected.put("Extended attribute", "Name of 1 to " + XattrName.MAX_BYTES + " bytes without NUL; value of "
                + count(NamespaceLimits.MAX_XATTR_BYTES) + " bytes");
        expected.put("Extended attributes per inode", count(NamespaceLimits.MAX_XATTRS) + ", with "
                + mib(NamespaceLimits.MAX_XATTRS_BYTES) + " of names and values");
        expected.put("Indexes per mount",
                XattrIndex.MOST + ", with names of 1 to " + XattrIndex.MAX_NAME_BYTES + " bytes");
        expected.put("Consumers per mount", count(JournalConsumer.MAX_CONSUMERS));
        expected.put("Locks per file", count(NamespaceLimits.MAX_LOCKS));
        expected.put("Steps per Transact call", count(NamespaceLimits.MAX_STEPS));
        expected.put("Conditions per change", count(Change.MAX_CONDITIONS));
        expected.put("Retention period of old versions", "One hour by default");
        expected.put("Session lifetime without a renewal",
                "1 second to 24 hours, chosen by the client; 60 seconds by default");
        assertEquals(List.of(1_000L, 24 * 3_600_000L, 60_000L),
                List.of(Session.MIN_TTL_MILLIS, Session.MAX_TTL_MILLIS, Session.DEFAULT_TTL_MILLIS));
        assertEquals(expected, limitsIn("Namespace"));
        assertEquals(3_600_000, KvOptions.defaults().retentionMillis());
    }

    @Test
    void theBoundsOfTheNamespaceStandBesideTheirReasons() {
        Map<Reason, String> bounds = Map.of(Reason.NAME_TOO_LONG, "more than " + FileName.MAX_BYTES + " bytes",
                Reason.PATH_TOO_LONG,
                "more than " + count(NamespaceLimits.MAX_PATH_BYTES) + " bytes or "
                        + NamespaceLimits.MAX_PATH_COMPONENTS
                        + " components",
                Reason.TOO_MANY_LINKS, "more than " + count(NamespaceLimits.MAX_LINKS) + " names",
                Reason.TOO_MANY_SYMLINKS, "more than " + NamespaceLimits.MAX_SYMLINKS + " ");
        Map<String, String> described = Page.of("docs/reference/errors.md").map(1, 4, "SQLSTATE", "reason",
                "gRPC status",
                "retryable", "when");
        bounds.forEach((reason, bound) -> assertTrue(described.get(reason.name()).contains(bound), reason.name()));
    }

    private static Map<String, String> limitsIn(String section) {
        return Page.of("docs/reference/limits.md").section(section).map(0, 1, "item", "limit", "error");
    }

    private static String count(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static String mib(long bytes) {
        assertEquals(0, bytes % (1 << 20), "not a whole number of MiB");
        return (bytes >> 20) + " MiB";
    }
}
