package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.SafePoint;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.releases.AllowedDifferences;
import io.nokv.server.releases.Differences;
import io.nokv.server.releases.Release;
import io.nokv.server.releases.SampleTree;
import io.nokv.server.testing.LocalServer;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.NokvSqlEngine;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The SQL scripts of the previous release, unchanged from its commit, have their written results. */
@Tag(Tier.SYSTEM)
final class ReleasedScriptsTest {
    private static final String DRIVER_SCRIPT = "testing/integration/src/test/resources/ways/same.iq";
    private static final Pattern VERSION = Pattern
            .compile("\\b" + (ManualClock.START_MILLIS << 18) / 100_000_000 + "\\d{8}\\b");

    private final Release release = Release.previous();

    /** These scripts need a clock that stands still, so they run without a socket. {@code ReleasedClientsTest} sends their statements to a server. */
    @Test
    void theScriptsOfTheEngine() throws Exception {
        Differences differences = new Differences(AllowedDifferences.Kind.SCRIPT);
        List<String> files = release.files("nokv-sql/.*\\.iq");
        assertFalse(files.isEmpty());
        for (String file : files) {
            runScript(file, differences);
        }
        differences.assertExact();
    }

    private void runScript(String file, Differences differences) throws Exception {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            MountStorage storage = MountStorage.NONE.withInlineBytes(Content.MAX_INLINE_BYTES);
            fs.namespace().enablePostgresMode();
            fs.namespace().setMountDefaults(new MountDefaultsRecord(storage));
            fs.namespace().contents().setStorage(NamespaceUnderTest.MOUNT, storage);
            try (NokvSqlEngine engine = NokvSqlEngine.open(fs.namespace(),
                    new Ports(fs.ports.clock(), fs.ports.entropy(), fs.ports.scheduler(), new MemVfs()));
                    SqlSession session = engine
                            .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "tester"))) {
                SampleTree.plantForScripts(fs.namespace());
                List<Script.Part> parts = Script.parse(release.source(file)).parts();
                for (int i = 0; i < parts.size(); i++) {
                    Script.Part part = parts.get(i);
                    if (part.isStatement()) {
                        differences.compare(file, part.sql(), part.answer(), execute(session, part.text(), i + 1L));
                        if (beginsOnlyToday(part)) {
                            execute(session, "ROLLBACK", parts.size() + i + 1L);
                        }
                    }
                }
            }
        }
    }

    @Test
    @Tag(Tier.CLUSTER)
    void theScriptOfTheDrivers(@TempDir Path directory) throws Exception {
        Differences differences = new Differences(AllowedDifferences.Kind.DRIVER);
        LocalServer server = LocalServer.start(directory.resolve("data"));
        LocalKv kv = ((KvTxnRunner) server.database().store()).kv();
        // The script reads version 5, which the first round of garbage collection would discard, whatever the retention period is.
        try (OpenWay open = OpenWay.planted("jdbc:nokv://" + server.jdbcAddress() + "/default",
                server.database().namespace(), server::close);
                SafePoint.Hold _ = kv.holdCurrent("the script");
                Connection connection = open.connect()) {
            kv.advanceSafePoint();
            Answers answers = new Answers(Way.OURS, connection, 0);
            for (Script.Part part : Script.parse(release.source(DRIVER_SCRIPT)).statements()) {
                differences.compare(DRIVER_SCRIPT, part.sql(), Answers.withoutSizes(part.answer()),
                        Answers.withoutSizes(answers.of(part.sql())));
                if (beginsOnlyToday(part)) {
                    answers.of("ROLLBACK");
                }
            }
        }
        differences.assertExact();
    }

    /** Returns whether the release has rejected a transaction's level, so that the rest of the script expects no transaction. */
    private static boolean beginsOnlyToday(Script.Part part) {
        return part.sql().contains("ISOLATION LEVEL SERIALIZABLE");
    }

    /** Returns the result of a statement in the notation of the scripts. */
    private static String execute(SqlSession session, String sql, long id) {
        try (SqlResult result = session.execute(session.prepare(sql), List.of(), id, 0, 0)) {
            if (result.updateCount() >= 0) {
                return "= " + result.updateCount() + "\n";
            }
            StringBuilder rows = new StringBuilder();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                rows.append(Stream.of(row).map(ReleasedScriptsTest::text).collect(Collectors.joining("|", "> ", "\n")));
            }
            return VERSION.matcher(rows).replaceAll("VERSION");
        } catch (SqlFailure failure) {
            return "! " + failure.sqlState() + " " + failure.getMessage();
        }
    }

    private static String text(Object value) {
        return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : Objects.toString(value, "NULL");
    }
}
