package io.nokv.benchmark.cluster;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Over JDBC, with a URL that names all nodes: connects again when a connection is gone, as applications do. */
final class JdbcFileMaker extends FileMaker {
    private final String url;
    private Connection connection;
    private PreparedStatement insert;

    JdbcFileMaker(String mount, String directory, List<String> nodes) {
        super(directory);
        this.url = "jdbc:nokv://" + String.join(",", nodes) + "/" + mount;
        try (Connection c = DriverManager.getConnection(url);
                PreparedStatement make = c.prepareStatement(
                        "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), ?, 'DIRECTORY')")) {
            make.setString(1, directory);
            make.executeUpdate();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    boolean make(String name) {
        try {
            if (connection == null) {
                connection = DriverManager.getConnection(url);
                insert = connection
                        .prepareStatement(
                                "INSERT INTO entries (parent, name) VALUES (INODE_OF('/" + directory() + "'), ?)");
            }
            insert.setString(1, name);
            insert.executeUpdate();
            return true;
        } catch (SQLException e) {
            close();
            return false;
        }
    }

    private void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException e) {
            // It is gone in any case.
            connection = null;
        }
        connection = null;
    }

    @Override
    Set<String> list() {
        Set<String> names = new HashSet<>();
        try (Connection c = DriverManager.getConnection(url);
                PreparedStatement select = c
                        .prepareStatement("SELECT name FROM entries WHERE parent = INODE_OF('/" + directory() + "')")) {
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    names.add(rows.getString(1));
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return names;
    }
}
