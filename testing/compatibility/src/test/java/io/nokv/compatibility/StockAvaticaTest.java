package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.TimeZone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The remote driver of Apache Avatica, for those who have no jar of ours. */
@Tag(Tier.SYSTEM)
class StockAvaticaTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    @ParameterizedTest
    @ValueSource(strings = {"json", "protobuf"})
    void ordinaryWork(String serialization) throws SQLException {
        try (Connection c = DriverManager.getConnection(SERVER.avaticaUrl(serialization))) {
            assertTrue(c.isValid(5));
            try (ResultSet r = c.getMetaData().getColumns(null, "NOKV", "entries", "size")) {
                assertTrue(r.next());
                assertEquals("BIGINT", r.getString("TYPE_NAME"));
                assertFalse(r.next());
            }
            c.setAutoCommit(false);
            try (PreparedStatement p = c
                    .prepareStatement(
                            "INSERT INTO entries (parent, name, size, mtime) VALUES (INODE_OF(?), ?, ?, ?)")) {
                for (int i = 0; i < 3; i++) {
                    p.setString(1, "/data");
                    p.setString(2, serialization + i);
                    p.setLong(3, i);
                    p.setTimestamp(4, new Timestamp(i * 1_000L), Calendar.getInstance(TimeZone.getTimeZone("UTC")));
                    p.addBatch();
                }
                assertArrayEquals(new int[]{1, 1, 1}, p.executeBatch());
            }
            c.commit();
            RunningServer.change(c, "DELETE FROM entries WHERE parent = INODE_OF('/data')");
            c.rollback();
            try (PreparedStatement p = c.prepareStatement(
                    "SELECT name, mtime FROM entries WHERE parent = INODE_OF('/data') AND mtime <= ? AND name LIKE ?")) {
                p.setTimestamp(1, new Timestamp(1_000), Calendar.getInstance(TimeZone.getTimeZone("UTC")));
                p.setString(2, serialization + "%");
                ResultSet r = p.executeQuery();
                assertTrue(r.next());
                assertEquals(serialization + 0, r.getString(1));
                assertTrue(r.next());
                assertEquals(1_000, r.getTimestamp(2).getTime());
                assertFalse(r.next());
            }
            assertEquals("23505", assertThrows(SQLException.class, () -> RunningServer.change(c, RunningServer.FILES))
                    .getSQLState());
            c.rollback();
        }
    }
}
