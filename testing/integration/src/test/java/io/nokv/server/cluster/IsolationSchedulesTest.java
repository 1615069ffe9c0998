package io.nokv.server.cluster;

import static io.nokv.server.supervisor.Servers.databaseOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.isolation.Schedules;
import io.nokv.server.isolation.Schedules.Kind;
import io.nokv.server.standalone.PostgresDeployment;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.testing.LocalServer;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.engine.NokvSqlEngine;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random schedules of SQL sessions on each kind of deployment. With {@code -Dnokv.seconds=N}, all tests share N seconds. */
@Tag(Tier.SYSTEM)
final class IsolationSchedulesTest {
    private static final int DEPLOYMENTS = 4;

    @TempDir
    private Path directory;

    private static void check(Kind kind, String deployment, List<SqlEngine> engines, String mount, int schedules) {
        TestSeed.check(IsolationSchedulesTest.class, random -> {
            Map<String, Integer> counts = Schedules.run(kind, engines, mount, random,
                    kind == Kind.FILES ? schedules : schedules / (kind == Kind.REFERENCES ? 6 : 2),
                    Math.ceilDiv(Long.getLong("nokv.seconds", 0), DEPLOYMENTS * Kind.values().length));
            System.out.println(deployment + ", " + kind + ": " + counts);
            assertTrue(Long.getLong("nokv.schedule") != null
                    || counts.keySet().containsAll(List.of("commits", "required conflicts", "waits")),
                    counts::toString);
        });
    }

    @ParameterizedTest
    @EnumSource
    void onASingleServer(Kind kind) {
        try (LocalServer server = LocalServer.start(directory)) {
            check(kind, "single server", List.of(server.database().sql()), "default", Tier.size(80, 500));
        }
    }

    /** The store is on disk, because the simulated file system would keep every temporary file of a long run in memory. */
    private KvTxnRunner openStaging(Ports ports) {
        return KvTxnRunner.open("data", EngineOptions.defaults(), KvOptions.defaults().withBufferedWrites(1),
                new Ports(ports.clock(), ports.entropy(), ports.scheduler(), new RealVfs(directory)));
    }

    /** The schedules with DDL need lock timeouts, which the manual clock of this namespace never reaches. */
    @ParameterizedTest
    @EnumSource(names = {"FILES", "ROWS"})
    void whenEveryTransactionIsStaged(Kind kind) {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(this::openStaging);
                NokvSqlEngine engine = NokvSqlEngine.open(fs.namespace(),
                        new Ports(fs.ports.clock(), fs.ports.entropy(), fs.ports.scheduler(), new MemVfs()))) {
            check(kind, "staged", List.of(engine), NamespaceUnderTest.MOUNT, Tier.size(20, 500));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SLOW)
    @Tag(Tier.CLUSTER)
    void inACluster(Kind kind) {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.leader();
            MountCuts.spread(cluster, "default", 3);
            check(kind, "cluster", cluster.running().stream().map(ClusterNode::sql).toList(), "default", 50);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SLOW)
    void onServersThatShareAPostgresStore(Kind kind) throws IOException {
        String json = "{\"store\": {\"url\": \"" + InstalledPostgres.shared().database() + "\", \"active\": true}}";
        NokvConfig config = ConfigFile.find(Files.writeString(directory.resolve("nokv.json"), json), directory)
                .withPorts(null, 0, 0, 0).withPostgresPort(0);
        try (ServerSupervisor one = PostgresDeployment.start(Files.createDirectory(directory.resolve("one")), config);
                ServerSupervisor two = PostgresDeployment.start(Files.createDirectory(directory.resolve("two")),
                        config)) {
            check(kind, "PostgreSQL store",
                    List.of(databaseOf(one).sql(), databaseOf(two).sql()), "default",
                    50);
        }
    }
}
