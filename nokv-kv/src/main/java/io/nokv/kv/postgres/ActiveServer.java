package io.nokv.kv.postgres;

import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * A row of {@code nokv.servers}.
 *
 * @param id random, and new each time that the server opens the store
 * @param place identifies the process to operators
 * @param address HOST:PORT at which the other active servers reach it
 * @param isExpired whether its lease had expired when the row was read
 */
public record ActiveServer(String id, String place, String address, boolean isExpired) {
    /** The server that joined first comes first. It is the leader. */
    static final Query ALL = new Query("SELECT id, place, address, until < now() FROM nokv.servers ORDER BY joined");

    static ActiveServer parse(ResultSet row) throws SQLException {
        return new ActiveServer(row.getString(1), row.getString(2), row.getString(3), row.getBoolean(4));
    }

    public String host() {
        return address.substring(0, address.lastIndexOf(':'));
    }

    public int port() {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Omits the id, which authorizes calls between servers. */
    @Override
    public String toString() {
        return place + " at " + address;
    }
}
