package io.nokv.jdbc;

import java.sql.SQLException;
import java.sql.Savepoint;
import org.jspecify.annotations.Nullable;

/** A savepoint of a connection. The server knows it by a name that is unique within the connection, because JDBC's names may repeat. */
final class NokvSavepoint implements Savepoint {
    private final NokvConnection connection;
    private final int id;
    private final @Nullable String name;

    NokvSavepoint(NokvConnection connection, int id, @Nullable String name) {
        this.connection = connection;
        this.id = id;
        this.name = name;
    }

    /** Returns the name in SQL of a savepoint. Fails with 3B001 unless {@code owner} has set it. */
    static String sqlName(@Nullable Savepoint savepoint, NokvConnection owner) throws SQLException {
        if (savepoint instanceof NokvSavepoint own && own.connection.equals(owner)) {
            return "jdbc_savepoint_" + own.id;
        }
        throw new SQLException("the savepoint was not set on this connection", "3B001");
    }

    @Override
    public int getSavepointId() throws SQLException {
        if (name != null) {
            throw new SQLException("savepoint " + name + " has a name instead of an id", "42809");
        }
        return id;
    }

    @Override
    public String getSavepointName() throws SQLException {
        if (name == null) {
            throw new SQLException("savepoint " + id + " has an id instead of a name", "42809");
        }
        return name;
    }
}
