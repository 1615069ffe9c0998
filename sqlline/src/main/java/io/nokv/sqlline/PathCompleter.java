package io.nokv.sqlline;

import io.nokv.jdbc.SessionStatus;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jline.reader.Candidate;

/** The completion of a path in a string, from the entries of its directory. Its query neither aborts a transaction nor leaves one open. */
final class PathCompleter {
    private static final int MAX_ENTRIES = 500;
    private static final String ENTRIES = "SELECT name, type = 'DIRECTORY' FROM nokv.dentries"
            + " WHERE parent = INODE_OF(?) AND name >= ? AND starts_with(name, ?) ORDER BY name LIMIT "
            + (MAX_ENTRIES + 1);

    private PathCompleter() {}

    /** @param written the content of the string up to the cursor, with doubled quotes */
    static void complete(Connection connection, String written, List<Candidate> candidates) throws SQLException {
        SessionStatus status = SessionStatus.of(connection);
        if (status == null) {
            return;
        }
        if (status.inTransaction()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SAVEPOINT nokv_completion");
                try {
                    addEntries(connection, written, candidates);
                } finally {
                    statement.execute("ROLLBACK TO SAVEPOINT nokv_completion");
                    statement.execute("RELEASE SAVEPOINT nokv_completion");
                }
            }
            return;
        }
        try {
            addEntries(connection, written, candidates);
        } finally {
            if (!status.autoCommit()) {
                connection.rollback();
            }
        }
    }

    private static void addEntries(Connection connection, String written, List<Candidate> candidates)
            throws SQLException {
        String directory = written.substring(0, written.lastIndexOf('/') + 1);
        String prefix = written.substring(directory.length()).replace("''", "'");
        try (PreparedStatement query = connection.prepareStatement(ENTRIES)) {
            query.setString(1, directory.replace("''", "'"));
            query.setString(2, prefix);
            query.setString(3, prefix);
            try (ResultSet entries = query.executeQuery()) {
                for (int count = 1; entries.next(); count++) {
                    String name = entries.getString(1) + (entries.getBoolean(2) ? "/" : "");
                    if (count > MAX_ENTRIES) {
                        // The listed names may share a longer prefix than all names do, which Tab must not insert.
                        candidates.add(new Candidate(written, "(more)", null, null, null, null, false));
                    } else if (ControlCharacters.escape(name).equals(name)) {
                        candidates.add(new Candidate(directory + name.replace("'", "''"), name, null, null, null, null,
                                false));
                    }
                }
            }
        }
    }
}
