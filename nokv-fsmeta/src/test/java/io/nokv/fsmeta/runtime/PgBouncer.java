package io.nokv.fsmeta.runtime;

import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A PgBouncer with transaction pooling, on a loopback port. */
public record PgBouncer(Process process, int port) implements AutoCloseable {
    private static final Path PGBOUNCER = Path.of("/usr/sbin/pgbouncer");

    /** Starts a pool of {@code sessions}, which all clients share. */
    public static PgBouncer start(InstalledPostgres postgres, Path directory, int sessions) throws IOException {
        Tools.require("PgBouncer", Files.isExecutable(PGBOUNCER));
        Path users = Files.writeString(directory.resolve("users"), "\"postgres\" \"\"\n");
        int port = HeldPorts.reserve();
        Path log = Files.writeString(directory.resolve("log"), "");
        Path config = Files.writeString(directory.resolve("pgbouncer.ini"), """
                [databases]
                * = host=127.0.0.1 port=%d
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = trust
                auth_file = %s
                logfile = %s
                pool_mode = transaction
                default_pool_size = %d
                """.formatted(postgres.port(), port, users, log, sessions));
        Process pooler = postgres.begin(PGBOUNCER.toString(), config.toString());
        Await.until("PgBouncer to start", () -> !pooler.isAlive() || Files.readString(log).contains("process up"));
        if (pooler.isAlive()) {
            return new PgBouncer(pooler, port);
        }
        throw new IOException("PgBouncer does not start: " + Files.readString(log));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
