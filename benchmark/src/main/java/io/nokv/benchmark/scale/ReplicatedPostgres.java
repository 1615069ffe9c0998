package io.nokv.benchmark.scale;

import io.nokv.base.error.Closer;
import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.process.DelayedNetwork;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A PostgreSQL primary whose commits wait for one of two standbys. */
final class ReplicatedPostgres {
    private static final List<String> STANDBYS = List.of("first", "second");
    private static final Map<String, String> SETTINGS = Map.of("fsync", "on", "synchronous_commit", "on",
            "shared_buffers", "512MB", "work_mem", "256MB", "random_page_cost", "1.1", "max_wal_size", "4GB", "jit",
            "off");
    private static final int MAX_POLLS = 600;

    private ReplicatedPostgres() {}

    /** Starts the servers, which {@code owner} stops, and returns the primary. */
    static PostgresServer start(Path directory, DelayedNetwork network, Closer owner) throws IOException, SQLException {
        Path data = directory.resolve("primary");
        // The binaries have no pg_basebackup, so the standbys are copies of the stopped primary.
        PostgresServer.open(data, Map.of()).close();
        for (String name : STANDBYS) {
            try (Stream<Path> files = Files.walk(data)) {
                for (Path file : files.filter(each -> !each.endsWith("epg-lock")).toList()) {
                    Files.copy(file, directory.resolve(name).resolve(data.relativize(file).toString()),
                            StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        PostgresServer primary = PostgresServer.open(data, SETTINGS);
        owner.register(primary);
        for (String name : STANDBYS) {
            Path standby = directory.resolve(name);
            Files.createFile(standby.resolve("standby.signal"));
            Files.writeString(standby.resolve("postgresql.auto.conf"),
                    "primary_conninfo = 'host=127.0.0.1 user=postgres port=" + network.proxy(primary.port()) + "'\n");
            PostgresServer started = PostgresServer.open(standby, SETTINGS);
            owner.register(started);
        }
        try (Connection connection = primary.connect(Map.of()); Statement statement = connection.createStatement()) {
            statement.execute("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'");
            statement.execute("SELECT pg_reload_conf()");
            for (int poll = 0; poll < MAX_POLLS; poll++) {
                try (ResultSet count = statement
                        .executeQuery("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")) {
                    if (count.next() && count.getInt(1) == STANDBYS.size()) {
                        return primary;
                    }
                }
                Pause.millis(100);
            }
        }
        throw new IOException("the standbys of PostgreSQL did not become synchronous");
    }
}
