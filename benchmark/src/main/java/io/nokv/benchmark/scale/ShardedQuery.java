package io.nokv.benchmark.scale;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The queries of {@link ShardedQueries}. The same text runs in NoKV and in PostgreSQL. */
enum ShardedQuery {
    OWNERS("Space by owner",
            "SELECT uid, sum(size) FROM files WHERE path LIKE '/data/%' AND type = 'FILE' GROUP BY uid ORDER BY uid"),
    LARGEST("The ten largest files",
            "SELECT path, size FROM files WHERE path LIKE '/data/%' ORDER BY size DESC LIMIT 10"),
    SEARCH("A search by name",
            "SELECT path FROM files WHERE path LIKE '/data/%' AND name LIKE '%-177__.jpg' ORDER BY path"),
    FILE("A file by path", "SELECT size FROM files WHERE path = ?"),
    JOIN("100 rows joined with their files by path", "SELECT b.id, f.size FROM boxes b JOIN files f ON f.path = b.path"
            + " WHERE b.id BETWEEN ? AND ? ORDER BY b.id"),
    TABLE_SUM("A grouped sum over a table", "SELECT class, sum(area) FROM boxes GROUP BY class ORDER BY class");

    /** The number of different parameters, which a warm-up therefore covers. */
    static final int VARIANTS = 16;

    final String label;
    private final String sql;

    ShardedQuery(String label, String sql) {
        this.label = label;
        this.sql = sql;
    }

    /** Runs one variant of the query, and returns its rows as text. */
    List<String> run(Connection connection, ShardedData data, int variant) throws SQLException {
        long number = (data.files() - 100L) * variant / VARIANTS;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            if (this == FILE) {
                statement.setString(1, data.path(number));
            } else if (this == JOIN) {
                statement.setLong(1, number);
                statement.setLong(2, number + 99);
            }
            List<String> values = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                int columns = rows.getMetaData().getColumnCount();
                while (rows.next()) {
                    for (int column = 1; column <= columns; column++) {
                        values.add(rows.getString(column));
                    }
                }
            }
            return values;
        }
    }

    boolean hasParameters() {
        return this == FILE || this == JOIN;
    }
}
