package io.nokv.benchmark.scale;

import static io.nokv.benchmark.scale.ExpectedTree.TOP;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** The reports of a {@link SizeRun} over its whole tree. */
enum TreeReport {
    OWNERS("Space by owner",
            "SELECT uid, count(*), sum(size) FROM files WHERE path LIKE '" + TOP + "/%' GROUP BY uid ORDER BY uid"),
    LARGEST("The ten largest files",
            "SELECT path, size FROM files WHERE path LIKE '" + TOP + "/%' ORDER BY size DESC LIMIT "
                    + ExpectedTree.LARGEST),
    SEARCH("A search by name", "SELECT path FROM files WHERE path LIKE '" + TOP + "/%' AND name LIKE '"
            + ExpectedTree.SEARCHED + "%' ORDER BY path"),
    DU("`DU` of the tree", "SELECT files + directories - 1, bytes FROM DU('" + TOP + "')");

    final String label;
    private final String sql;

    TreeReport(String label, String sql) {
        this.label = label;
        this.sql = sql;
    }

    /** Runs the report, and fails if its result is wrong. */
    void check(Connection connection, ExpectedTree tree) throws SQLException {
        ExpectedTree.require(sql, switch (this) {
            case OWNERS -> tree.owners();
            case LARGEST -> tree.largest();
            case SEARCH -> tree.found();
            case DU -> List.of(tree.totals().row());
        }, rows(connection, sql));
    }

    /** Runs a query, and returns each row as its values with spaces between them. */
    static List<String> rows(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<String> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    StringJoiner row = new StringJoiner(" ");
                    for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                        row.add(result.getString(column));
                    }
                    rows.add(row.toString());
                }
            }
            return rows;
        }
    }
}
