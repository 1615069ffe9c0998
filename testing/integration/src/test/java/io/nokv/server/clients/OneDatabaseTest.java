package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.clients.WayToStart.Started;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Calendar;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An answer or a right never depends on how the database was created, or on the URL that reaches it. */
@Tag(Tier.SYSTEM)
@Tag(Tier.CLUSTER)
final class OneDatabaseTest {
    @ParameterizedTest
    @EnumSource
    void hasTheSameSettingsAndAnswers(WayToStart way, @TempDir Path directory) throws Exception {
        try (Started started = way.start(directory);
                Connection connection = DriverManager.getConnection(started.url())) {
            assertSettings(started.namespace().mount("default"), way, directory);
            assertSettings(started.namespace().registerMount("later"), way, directory);
            assertPostgresSql(connection);
            assertAFailedStatementAbortsItsTransaction(connection);
            assertTheDriverActsLikePgJdbc(connection);
            for (String separator : List.of("?", ";")) {
                try (Connection again = DriverManager
                        .getConnection(started.url() + separator + "compatibility=postgresql")) {
                    assertEquals(List.of("1"), rows(again, "SELECT count(*) FROM sessions"));
                }
            }
            assertAFileWithMode600IsPrivate(started.namespace());
        }
    }

    private static void assertSettings(Mount mount, WayToStart way, Path directory) throws IOException {
        assertEquals(Set.of(MountOption.values()), mount.options());
        assertEquals(4096, mount.storage().inlineBytes());
        String store = mount.storage().blobStore();
        assertEquals(way.hasOwnDirectory(), !store.isEmpty(), store);
        if (way.hasOwnDirectory()) {
            assertTrue(Path.of(store).startsWith(directory.toRealPath()), store);
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(store))));
        }
    }

    private static void assertFails(String state, Connection connection, String statement) {
        assertEquals(state, assertThrows(SQLException.class, () -> execute(connection, statement)).getSQLState());
    }

    private static void assertPostgresSql(Connection connection) throws SQLException {
        execute(connection, "CREATE TABLE sessions (at timestamptz, n smallint)",
                "INSERT INTO sessions VALUES ('2026-01-01 00:00:00.123456Z', 1)",
                "INSERT INTO files (path) VALUES ('/img_1'), ('/imgX1')");
        assertEquals(List.of("123456"), rows(connection, "SELECT to_char(at, 'US') FROM sessions"));
        assertFails("22003", connection, "INSERT INTO sessions (n) VALUES (70000)");
        assertEquals(List.of("/img_1"), rows(connection, "SELECT path FROM files WHERE path LIKE '/img\\_%'"));
        execute(connection, "BEGIN");
        assertEquals(List.of("read committed"), rows(connection, "SHOW transaction_isolation"));
        execute(connection, "COMMIT");
    }

    private static void assertAFailedStatementAbortsItsTransaction(Connection connection) throws SQLException {
        execute(connection, "CREATE TABLE hot (n int)", "CREATE TABLE cold (n int CHECK (n < 2))",
                "INSERT INTO hot VALUES (1), (2)");
        connection.setAutoCommit(false);
        assertFails("23514", connection, "INSERT INTO cold SELECT * FROM hot");
        assertFails("25P02", connection, "DELETE FROM hot");
        execute(connection, "COMMIT");
        connection.setAutoCommit(true);
        assertEquals(List.of("2"), rows(connection, "SELECT count(*) FROM hot"));
    }

    private static void assertTheDriverActsLikePgJdbc(Connection connection) throws SQLException {
        assertEquals("PostgreSQL", connection.getMetaData().getDatabaseProductName());
        execute(connection, "CREATE TABLE local_times (at timestamp)");
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO local_times VALUES (?)")) {
            for (String zone : List.of("UTC", "Europe/Berlin")) {
                insert.setTimestamp(1, Timestamp.from(Instant.parse("2026-07-01T12:00:00Z")),
                        Calendar.getInstance(TimeZone.getTimeZone(zone)));
                assertFalse(insert.execute());
            }
        }
        assertEquals(List.of("2026-07-01 12:00:00", "2026-07-01 14:00:00"),
                rows(connection, "SELECT at::text FROM local_times ORDER BY at"));
    }

    private static void assertAFileWithMode600IsPrivate(LocalNamespace namespace) {
        for (String user : List.of("root", "ada", "ben")) {
            namespace.users().create(user, null, user.equals("root"));
            namespace.users().grant(user, "default", Namespace.ROOT_INODE, Privilege.WRITE);
        }
        AccessControl access = new AccessControl(namespace, false);
        long file = access.as("ada").apply(Change.create("default", EntryPath.of("/diary"), NewInode.file(0600)), null)
                .entry().inode();
        assertEquals(Reason.PERMISSION_DENIED, assertThrows(NamespaceException.class,
                () -> access.as("ben").contents().read("default", file, 0, 0, 1, 0)).reason());
        assertEquals(Reason.PERMISSION_DENIED, assertThrows(NamespaceException.class, () -> access.as("ben")
                .apply(new Mutation.SetAttr("default", file, null, null, null, 0L, null, null, null), null)).reason());
    }
}
