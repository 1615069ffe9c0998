package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

final class BatchTransactionTest {
    @Test
    void aBatchAfterBeginBelongsToThatTransaction() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:mem:batch_transaction");
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.addBatch("INSERT INTO files (path) VALUES ('/a')");
            assertArrayEquals(new int[]{1}, statement.executeBatch());
            statement.execute("ROLLBACK");
            assertFalse(statement.executeQuery("SELECT 1 FROM files WHERE path = '/a'").next());
        }
    }
}
