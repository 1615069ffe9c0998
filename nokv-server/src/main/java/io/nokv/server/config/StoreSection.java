package io.nokv.server.config;

import io.nokv.base.error.NokvException;
import io.nokv.kv.postgres.PostgresAddress;
import java.net.InetSocketAddress;

/**
 * A PostgreSQL database that has the namespace, in place of the data directory.
 *
 * @param url The database, as {@code postgresql://USER@HOST:PORT/DATABASE}. Not for a cluster node. If it is empty, the data directory has
 *     the namespace.
 * @param passwordFile A file whose first line is the password.
 * @param active Whether several servers serve at once, instead of waiting as standbys.
 * @param peerAddress The {@code HOST:PORT} for the other active servers. By default, the listen address and a free port.
 */
public record StoreSection(String url, String passwordFile, Boolean active, String peerAddress) {
    public StoreSection {
        url = url == null ? "" : url;
        passwordFile = passwordFile == null ? "" : LocalPath.field("store.passwordFile", passwordFile);
        if (url.isEmpty() && !passwordFile.isEmpty()) {
            throw ConfigException.ofField("store.passwordFile", "needs \"store.url\"");
        }
        active = active != null && active;
        peerAddress = peerAddress == null ? "" : peerAddress;
        if (url.isEmpty() && active) {
            throw ConfigException.ofField("store.active", "needs \"store.url\"");
        }
        if (!peerAddress.isEmpty()) {
            if (!active) {
                throw ConfigException.ofField("store.peerAddress", "needs \"store.active\"");
            }
            parsePeer(peerAddress);
        }
        if (!url.isEmpty()) {
            try {
                PostgresAddress.parse(url);
            } catch (NokvException e) {
                throw ConfigException.ofField("store.url", "cannot be used: " + e.getMessage());
            }
        }
    }

    /** Creates the section of a server that has the database alone. */
    public StoreSection(String url, String passwordFile) {
        this(url, passwordFile, null, null);
    }

    private static InetSocketAddress parsePeer(String address) {
        return address.matches(".+:0")
                ? InetSocketAddress.createUnresolved(address.replaceAll("^\\[|\\]?:0$", ""), 0)
                : ClusterSection.parse("store.peerAddress", address);
    }

    /** Returns where a server that listens at {@code listen} is reached by the other active servers. Port 0 stands for any free one. */
    public InetSocketAddress peerAddress(String listen) {
        return peerAddress.isEmpty() ? InetSocketAddress.createUnresolved(listen, 0) : parsePeer(peerAddress);
    }

    /** Whether the namespace is in another database. */
    public boolean isElsewhere() {
        return !url.isEmpty();
    }

    public PostgresAddress address() {
        return PostgresAddress.parse(url);
    }
}
