package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.standalone.PostgresDeployment;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server takes backups by itself, and reports the age of the last good one. */
@Tag(Tier.INTEGRATION)
public final class BackupScheduleTest {
    private static final String AGE = "nokv_backup_age_seconds";

    @TempDir
    private Path directory;

    /** Returns a sample without labels from a server's HTTP port. */
    public static double metric(String address, String name) throws IOException {
        try (InputStream in = URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length()).replace("Inf", "Infinity")))
                    .findFirst().orElseThrow();
        }
    }

    private LocalServer start(String interval) {
        NokvConfig config = new ConfigLayers().environment(Map.of("NOKV_BACKUP_DESTINATION", backups().toString(),
                "NOKV_BACKUP_INTERVAL_MILLIS", interval, "NOKV_BACKUP_KEEP", "1")).config();
        return LocalServer.start(directory.resolve("data"), config.withPorts(null, 0, 0, 0).withPostgresPort(0));
    }

    private Path backups() {
        return directory.resolve("backups");
    }

    private List<String> names() {
        try (BackupDirectory backups = BackupDirectory.open(backups())) {
            return backups.names();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void itOutlastsFailuresAndRestarts() throws IOException {
        Files.writeString(backups(), "not a directory");
        try (LocalServer server = start("1s")) {
            Await.until("a failure", () -> metric(server.httpAddress(), "nokv_backup_failures_total") > 0);
            assertEquals(Double.POSITIVE_INFINITY, metric(server.httpAddress(), AGE));
            Files.delete(backups());
            Await.until("a backup", () -> Double.isFinite(metric(server.httpAddress(), AGE)));
            String first = names().getFirst();
            Await.until("the next one to replace it", () -> !names().contains(first));
        }
        List<String> before = names();
        Path away = Files.move(backups(), directory.resolve("away"));
        try (LocalServer server = start("1h")) {
            Await.until("the age of the last backup", () -> Double.isFinite(metric(server.httpAddress(), AGE)));
            assertEquals(3_600, metric(server.httpAddress(), "nokv_backup_interval_seconds"));
            assertTrue(Files.notExists(backups()), "no backup is due");
            Files.move(away, backups());
            CapturedRun.of("hold", "drop", before.getLast(), "--addr", server.grpcAddress()).expect(0);
            Await.until("a backup in place of the one without a hold", () -> !names().contains(before.getLast()));
            assertNotEquals(List.of(), names());
        }
        CapturedRun.of("restore", backups().toString(), "--data", directory.resolve("restored").toString()).expect(0);
    }

    private ServerSupervisor startActive(String name, PostgresAddress database) {
        NokvConfig config = new ConfigLayers().environment(Map.of("NOKV_BACKUP_DESTINATION", backups().toString(),
                "NOKV_BACKUP_INTERVAL_MILLIS", "1s", "NOKV_STORE_URL", database.toString(), "NOKV_STORE_ACTIVE",
                "true"))
                .config();
        return PostgresDeployment.start(directory.resolve(name), config.withPorts(null, 0, 0, 0).withPostgresPort(0));
    }

    @Test
    @Tag(Tier.SLOW)
    void anotherServerOfAPostgresStoreTakesOver() throws IOException {
        PostgresAddress database = InstalledPostgres.shared().database();
        ServerSupervisor first = startActive("first", database);
        try (Closer servers = new Closer()) {
            servers.register(first);
            ServerSupervisor second = startActive("second", database);
            servers.register(second);
            LocalNamespace namespace = second.database().served().namespace();
            Await.until("a backup", () -> Double.isFinite(metric(second.httpAddress(), AGE)));
            assertEquals(0, metric(second.httpAddress(), "nokv_backup_failures_total"));
            first.close();
            Mutation create = new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("f"), NewInode.file(0));
            long millis = new Timestamp(namespace.apply(create, null).version()).millis();
            List<String> state = WholeNamespace.at(namespace, 0);
            Await.until("the next millisecond", () -> System.currentTimeMillis() > millis + 1);
            long removed = namespace.apply(new Mutation.Unlink("default", Namespace.ROOT_INODE, FileName.of("f")), null)
                    .version();
            BackupHold later = Await.value("a backup by the second server", namespace.contents()::holds,
                    holds -> holds.getLast().isFinished() && holds.getLast().toVersion() > removed).getLast();
            Path target = directory.resolve("restored");
            CapturedRun.of("restore", backups().toString(), "--backup", later.backup(), "--as-of",
                    Instant.ofEpochMilli(millis).toString(), "--data", target.toString()).expect(0);
            try (Database restored = Database.open(target, DatabaseOptions.defaults())) {
                assertEquals(0, restored.check(_ -> {}).findings());
                assertEquals(state, WholeNamespace.at(restored.namespace(), 0));
            }
        }
    }

    @Test
    void badSettingsAreRejected() {
        Map.of("backup.destination", "gs://bucket/x", "backup.endpoint", "minio:9000", "backup.holdMillis", "30min",
                "backup.keep", "0").forEach(
                        (field, value) -> assertTrue(assertThrows(ConfigException.class,
                                () -> new ConfigLayers().flag("--test", field, value).config()).getMessage()
                                .contains(field)));
        assertTrue(assertThrows(ConfigException.class, () -> new ConfigLayers()
                .environment(Map.of("NOKV_BACKUP_INTERVAL_MILLIS", "1d", "NOKV_BACKUP_HOLD_MILLIS", "1d")).config())
                .getMessage().contains("at least twice"));
    }
}
