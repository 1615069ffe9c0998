package io.nokv.server.supervisor;

import io.nokv.server.database.Database;

/** Shortcuts for tests of supervised servers. */
public final class Servers {
    private Servers() {}

    /** Waits until {@code server} has left its standby, and returns it. */
    public static ServerSupervisor serving(ServerSupervisor server) {
        server.serving().join();
        return server;
    }

    /** Returns the database that a server without Raft has open now. */
    public static Database databaseOf(ServerSupervisor server) {
        return (Database) serving(server).database().served();
    }
}
