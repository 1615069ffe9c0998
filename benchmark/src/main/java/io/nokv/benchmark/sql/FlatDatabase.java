package io.nokv.benchmark.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** A NoKV database of any release that holds the flat tree. The caller closes the connections. */
public interface FlatDatabase extends AutoCloseable {
    Connection connectEmbedded() throws SQLException;

    /** Starts a server in this process, and connects to it over the loopback interface. */
    Connection connectOverNetwork() throws SQLException;

    @Override
    void close();
}
