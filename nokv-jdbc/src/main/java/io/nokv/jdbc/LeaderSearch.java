package io.nokv.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The choice among the hosts of a URL. It prefers the node that leads the tables of the mount, where a short statement needs the fewest round trips. It
 * contacts only the listed hosts, and caches its choice for further connections. Thread-safe.
 */
final class LeaderSearch {
    /** A search opens a session at each host, and may wait for one that is down, so it is not repeated sooner. */
    private static final long CHOICE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A function that opens a connection, starting at one of the hosts. */
    interface Connector {
        NokvConnection connect(ServerAddress first) throws SQLException;
    }

    private record Target(List<ServerAddress> servers, @Nullable String mount) {}

    /** @param isLeader false if no host led the tables */
    private record Choice(ServerAddress server, boolean isLeader, long atNanos) {}

    private static final Map<Target, Choice> CHOICES = new ConcurrentHashMap<>();

    private LeaderSearch() {}

    static NokvConnection connect(ConnectionUrl url, Connector connector) throws SQLException {
        Target target = new Target(url.servers(), url.properties().get("mount"));
        long now = System.nanoTime();
        CHOICES.values().removeIf(choice -> now - choice.atNanos > CHOICE_NANOS);
        Choice cached = CHOICES.get(target);
        NokvConnection first = connector.connect(cached == null ? target.servers.get(0) : cached.server);
        if (!linkOf(first).hasRemoteTables() || (cached != null && !cached.isLeader)) {
            return first;
        }
        NokvConnection leader = search(target.servers, linkOf(first).server(), connector);
        CHOICES.put(target, new Choice(linkOf(leader == null ? first : leader).server(), leader != null, now));
        if (leader == null) {
            return first;
        }
        discard(first);
        return leader;
    }

    /** Returns a connection to the leader, or null if it is none of the hosts after {@code tried}. */
    private static @Nullable NokvConnection search(List<ServerAddress> servers, ServerAddress tried,
            Connector connector) {
        for (int i = servers.indexOf(tried) + 1, left = servers.size() - 1; left > 0; i++, left--) {
            ServerAddress next = servers.get(i % servers.size());
            try {
                NokvConnection connection = connector.connect(next);
                if (!linkOf(connection).hasRemoteTables()) {
                    return connection;
                }
                discard(connection);
            } catch (SQLException e) {
                // The first connection is open, and serves if no other does.
                return null;
            }
        }
        return null;
    }

    private static HttpLink linkOf(NokvConnection connection) {
        return (HttpLink) connection.link();
    }

    private static void discard(NokvConnection unused) {
        try {
            unused.close();
        } catch (SQLException e) {
            // The server ends an idle session by itself.
            unused.link().close();
        }
    }
}
