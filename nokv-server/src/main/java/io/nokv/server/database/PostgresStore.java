package io.nokv.server.database;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.access.PasswordFile;
import io.nokv.server.config.StoreSection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The PostgreSQL database that has the rows, and the way in.
 *
 * @param password null when it asks for none
 */
public record PostgresStore(PostgresAddress address, String password) {
    private static final String PASSWORD = "NOKV_STORE_PASSWORD";

    /** What an engine counts that has never had a row. */
    static final EngineStats NO_FILES = noFiles();

    private static EngineStats noFiles() {
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Engine engine = Engine.open("none", EngineOptions.defaults(),
                        new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()))) {
            return engine.stats();
        }
    }

    /** With the password of the file that the configuration names, or else of the environment. INVALID_ARGUMENT when the file has none. */
    public static PostgresStore of(StoreSection section) {
        if (section.passwordFile().isEmpty()) {
            return new PostgresStore(section.address(), System.getenv(PASSWORD));
        }
        try {
            return new PostgresStore(section.address(), PasswordFile.read(Path.of(section.passwordFile())));
        } catch (IOException e) {
            throw NokvException.invalid("field \"store.passwordFile\" cannot be used: " + e.getMessage());
        }
    }

    PostgresKv open(DatabaseOptions options, Ports ports, Consumer<String> whenLost) {
        return PostgresKv.open(address, password, options.engine().rowCacheBytes(), here(), options.transactions(),
                ports, whenLost);
    }

    SharedPostgresKv join(String peerAddress, DatabaseOptions options, Ports ports, Consumer<String> whenLost) {
        return SharedPostgresKv.open(address, password, SharedOptions.of(here(), peerAddress), options.transactions(),
                ports, whenLost);
    }

    /** For people who look for the process that serves the database. */
    private static String here() {
        String process = "process " + ProcessHandle.current().pid();
        try {
            return process + " on " + InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return process;
        }
    }

    /** Without the password. */
    @Override
    public String toString() {
        return address.toString();
    }
}
