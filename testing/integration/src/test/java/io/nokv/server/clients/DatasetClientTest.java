package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** Temporary tables, pinned sessions and LISTEN, as pgJDBC uses them. */
@Tag(Tier.SYSTEM)
class DatasetClientTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    @Test
    void aManifestIsCopiedJoinedAndRolledBack() throws Exception {
        try (Connection ada = SERVER.connect("ada")) {
            execute(ada, "CREATE TEMP TABLE manifest (path text PRIMARY KEY, size bigint)");
            assertEquals(2, ada.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY manifest FROM STDIN (FORMAT csv)",
                    new StringReader("/out/x/a,1\n/out/x/b,2\n")));
            execute(ada, "BEGIN", "INSERT INTO files (path, size) SELECT * FROM manifest", "SAVEPOINT s",
                    "DELETE FROM files f USING manifest m WHERE m.path = f.path", "DROP TABLE manifest",
                    "ROLLBACK TO s", "COMMIT");
            assertEquals(List.of("/out/x/b|2"), rows(ada,
                    "SELECT path, f.size FROM manifest JOIN files f USING (path) WHERE path > ?", "/out/x/a"));
            execute(ada, "SELECT * FROM SNAPSHOT_SUBTREE('/out', label => 'copied')",
                    "DELETE FROM files WHERE starts_with(path, '/out/x')",
                    "SET nokv.snapshot = 'copied'");
            assertEquals(List.of("2"), rows(ada, "SELECT count(*) FROM files WHERE path LIKE ?", "/out/x/%"));
            execute(ada, "DISCARD ALL");
            assertEquals(List.of("0"), rows(ada, "SELECT count(*) FROM files WHERE path LIKE ?", "/out/x/%"));
            assertEquals("42P01",
                    assertThrows(SQLException.class, () -> rows(ada, "SELECT * FROM manifest")).getSQLState());
        }
    }

    @Test
    void aListenerGetsEveryChangeInOrderBetweenItsTransactions() throws Exception {
        try (Connection ada = SERVER.connect("ada"); Connection writer = SERVER.connect("ada")) {
            PGConnection listener = ada.unwrap(PGConnection.class);
            assertEquals("0A000", assertThrows(SQLException.class, () -> execute(ada, "LISTEN word")).getSQLState());
            assertEquals("NSENT",
                    assertThrows(SQLException.class, () -> execute(ada, "LISTEN \"/none\"")).getSQLState());
            execute(writer, "INSERT INTO files (path, type) VALUES ('/out/In/deep', 'DIRECTORY')");
            execute(ada, "BEGIN", "LISTEN \"/out\"", "ROLLBACK", "LISTEN \"/out/In\"", "BEGIN");
            execute(writer, "INSERT INTO files (path) VALUES ('/out/beside')",
                    "INSERT INTO files (path) SELECT '/out/In/deep/' || i FROM generate_series(1000, 1999) g(i)");
            execute(ada, "SELECT 1");
            assertEquals(0, listener.getNotifications().length);
            execute(ada, "COMMIT");
            List<String> created = new ArrayList<>();
            Await.until("all notifications", () -> {
                for (PGNotification notification : listener.getNotifications(100)) {
                    assertEquals("/out/In", notification.getName());
                    JsonNode event = new ObjectMapper().readTree(notification.getParameter());
                    if (event.get("event").asText().equals("CREATED")) {
                        created.add(event.get("name").asText());
                    }
                }
                return created.size() >= 1_000;
            });
            assertEquals(IntStream.range(1_000, 2_000).mapToObj(Integer::toString).toList(), created);
            execute(ada, "UNLISTEN *");
            listener.getNotifications();
            execute(writer, "DELETE FROM files WHERE starts_with(path, '/out/In')");
            assertEquals(0, listener.getNotifications(200).length);
        }
    }

    @Test
    void theJdbcPropertyPinsAConnectionUntilItsSnapshotHasExpired() throws Exception {
        String count = "SELECT count(*) FROM files WHERE path LIKE '/out/%'";
        try (Connection root = SERVER.connectNatively("root")) {
            execute(root, "INSERT INTO files (path) VALUES ('/out/before')");
            SERVER.command("snapshot", "create", "/out", "--label", "brief", "--ttl", "1s");
            rows(root, "SELECT * FROM SNAPSHOT_SUBTREE('/out', label => 'lasting', ttl => INTERVAL '1' DAY)");
            execute(root, "INSERT INTO files (path) VALUES ('/out/after')");
            try (Connection pinned = SERVER.connectNatively("ada", "?snapshot=lasting")) {
                assertEquals(List.of("1"), rows(pinned, count));
                assertEquals("25006", assertThrows(SQLException.class,
                        () -> execute(pinned, "DELETE FROM files WHERE path = '/out/before'")).getSQLState());
            }
            Await.until("the snapshot to expire", () -> rows(root,
                    "SELECT label FROM snapshots WHERE label IN ('brief', 'lasting')").equals(List.of("lasting")));
            assertEquals("NSSNF", assertThrows(SQLException.class, () -> {
                try (Connection expired = SERVER.connectNatively("ada", "?snapshot=brief")) {
                    rows(expired, count);
                }
            }).getSQLState());
            rows(root, "SELECT 1 FROM snapshots s, LATERAL RETIRE_SNAPSHOT(s.mount, s.root_inode, s.read_version) r"
                    + " WHERE s.label = 'lasting'");
        }
    }
}
