package io.nokv.server.ways;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.record.Inodes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;

/** Translates between the inode numbers of a single server, which scripts contain, and those of a cluster that has the same paths. */
final class InodeTranslation {
    private static final Pattern NUMBER = Pattern.compile("\\b[1-9]\\d{7,15}\\b");

    private final Map<Long, Long> toCluster = new HashMap<>(Map.of(Namespace.ROOT_INODE, Namespace.ROOT_INODE));
    private final Map<Long, Long> toSingle = new HashMap<>(toCluster);

    /** Pairs the inodes that have the same path on both sides. Where mounts share a number, the first pair counts. */
    void learn(Connection single, Connection cluster) throws SQLException {
        Map<String, Long> others = inodes(cluster);
        inodes(single).forEach((path, inode) -> {
            if (others.containsKey(path)) {
                toCluster.putIfAbsent(inode, others.get(path));
                toSingle.putIfAbsent(others.get(path), inode);
            }
        });
    }

    private static Map<String, Long> inodes(Connection connection) throws SQLException {
        Map<String, Long> inodes = new LinkedHashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT mount, PATH_OF(mount, parent), name, inode FROM ALL_MOUNTS.dentries")) {
            while (rows.next()) {
                inodes.put(rows.getString(1) + ":" + rows.getString(2) + "/" + rows.getString(3), rows.getLong(4));
            }
        }
        return inodes;
    }

    /** Returns a statement for the cluster. A number that is no inode but lies in a directory's group, such as a bound, moves with that directory. */
    String toCluster(String sql) {
        return replace(sql, number -> {
            Long directory = toCluster.get(Inodes.directory(Inodes.group(number)));
            long translated = toCluster.getOrDefault(number,
                    directory == null ? number : directory + Inodes.seq(number));
            toSingle.putIfAbsent(translated, number);
            return translated;
        });
    }

    /** Returns a result of the cluster with the numbers of the single server. */
    String toSingle(String result) {
        return replace(result, number -> toSingle.getOrDefault(number, number));
    }

    private static String replace(String text, LongUnaryOperator translation) {
        return NUMBER.matcher(text)
                .replaceAll(match -> Long.toString(translation.applyAsLong(Long.parseLong(match.group()))));
    }
}
