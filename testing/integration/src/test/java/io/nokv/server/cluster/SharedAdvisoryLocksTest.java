package io.nokv.server.cluster;

import static io.nokv.server.supervisor.Servers.databaseOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.PostgresDeployment;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Advisory locks on the servers of one database, in real time. {@code AdvisoryLockFailOverTest} is the short form. */
@Tag(Tier.SLOW)
final class SharedAdvisoryLocksTest {
    @TempDir
    private Path directory;

    private static SqlSession open(SqlEngine engine) {
        return engine.open(new SqlEngine.SessionOptions("default", "tester"));
    }

    private static Object value(SqlSession session, String sql) {
        try (SqlResult result = session.execute(session.prepare(sql), List.of(), 1, 0, 0)) {
            return result.next()[0];
        }
    }

    /** The session of the first server is never closed, so only its lease can release its lock. */
    private static void check(SqlEngine stopped, Runnable stop, SqlEngine second, SqlEngine third) {
        SqlSession dying = open(stopped);
        try (SqlSession holder = open(second); SqlSession rival = open(third)) {
            value(dying, "SELECT pg_advisory_lock(1)");
            value(holder, "SELECT pg_advisory_lock_shared(2, 3)");
            assertEquals(false, value(rival, "SELECT pg_try_advisory_lock_shared(1)"));
            assertEquals(false, value(rival, "SELECT pg_try_advisory_lock(2, 3)"));
            assertEquals(true, value(rival, "SELECT pg_try_advisory_xact_lock_shared(2, 3)"));
            stop.run();
            value(rival, "SELECT pg_advisory_lock(1)");
            assertEquals(false, value(rival, "SELECT pg_try_advisory_lock(2, 3)"));
            assertEquals(true, value(holder, "SELECT pg_advisory_unlock_shared(2, 3)"));
            assertEquals(true, value(rival, "SELECT pg_try_advisory_lock(2, 3)"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag(Tier.CLUSTER)
    void inACluster(boolean stopsLeader) {
        try (TestCluster cluster = new TestCluster(directory)) {
            int leader = cluster.leader();
            int stopped = stopsLeader ? leader : leader % 3 + 1;
            check(cluster.node(stopped).sql(), () -> cluster.stop(stopped), cluster.node(stopped % 3 + 1).sql(),
                    cluster.node((stopped + 1) % 3 + 1).sql());
        }
    }

    @Test
    void onServersThatShareAPostgresStore() throws IOException {
        String json = "{\"store\": {\"url\": \"" + InstalledPostgres.shared().database() + "\", \"active\": true}}";
        NokvConfig config = ConfigFile.find(Files.writeString(directory.resolve("nokv.json"), json), directory)
                .withPorts(null, 0, 0, 0).withPostgresPort(0);
        try (ServerSupervisor leader = start("one", config);
                ServerSupervisor second = start("two", config);
                ServerSupervisor third = start("three", config)) {
            check(databaseOf(leader).sql(), leader::close, databaseOf(second).sql(), databaseOf(third).sql());
        }
    }

    private ServerSupervisor start(String name, NokvConfig config) throws IOException {
        return PostgresDeployment.start(Files.createDirectory(directory.resolve(name)), config);
    }
}
