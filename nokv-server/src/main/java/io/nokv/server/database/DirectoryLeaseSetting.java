package io.nokv.server.database;

import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.server.config.NokvConfig;

/** The effect of {@code grpc.directoryLeases} on a single server and on a node. */
public final class DirectoryLeaseSetting {
    private static final int HEAP_DIVISOR = 32;

    private DirectoryLeaseSetting() {}

    /** Lets the clients of an executor lease directories, unless the configuration turns that off. */
    public static void apply(NokvConfig config, NamespaceExecutor executor) {
        if (config.grpc().directoryLeases()) {
            executor.grantDirectoryLeases(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
        }
    }
}
