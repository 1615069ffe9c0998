package io.nokv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.trees.TreeReader;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cursor, a fetch or an export whose user loses the right to read ends in an error, not early. */
@Tag(Tier.INTEGRATION)
final class RevokedReadersTest {
    private static final String QUERY = "SELECT path FROM files";

    @Test
    @Tag(Tier.SYSTEM)
    void cursorsAndFetchesFail(@TempDir Path directory) throws SQLException {
        try (LocalServer server = LocalServer.start(directory)) {
            String postgres = "jdbc:postgresql://" + server.postgresAddress() + "/default";
            try (Connection first = DriverManager.getConnection(postgres, "root", "");
                    Statement setUp = first.createStatement()) {
                setUp.execute(
                        "INSERT INTO files (path) SELECT '/d' || n % 7 || '/' || n FROM generate_series(1, 600) n");
                setUp.execute("CREATE USER root SUPERUSER PASSWORD 'secret'");
            }
            try (Connection root = DriverManager.getConnection(postgres, "root", "secret");
                    Statement admin = root.createStatement()) {
                admin.execute("CREATE USER ann PASSWORD 'secret'");
                for (String way : new String[]{"cursor", "portal", "fetch"}) {
                    admin.execute("GRANT SELECT ON MOUNT \"default\" TO ann");
                    try (Connection ann = DriverManager.getConnection(
                            way.equals("fetch") ? "jdbc:nokv://" + server.jdbcAddress() + "/default" : postgres, "ann",
                            "secret"); Statement reader = ann.createStatement()) {
                        ann.setAutoCommit(false);
                        assertEquals("42501",
                                assertThrows(SQLException.class, () -> read(reader, way, admin), way).getSQLState(),
                                way);
                    }
                }
            }
        }
    }

    private static void read(Statement reader, String way, Statement admin) throws SQLException {
        String revoke = "REVOKE SELECT ON MOUNT \"default\" FROM ann";
        if (way.equals("cursor")) {
            reader.execute("DECLARE c CURSOR FOR " + QUERY);
            reader.execute("FETCH 1 FROM c");
            admin.execute(revoke);
            reader.execute("FETCH ALL FROM c");
            return;
        }
        reader.setFetchSize(2);
        try (ResultSet rows = reader.executeQuery(QUERY)) {
            for (int row = 0; rows.next(); row++) {
                if (row == 0) {
                    admin.execute(revoke);
                }
            }
        }
    }

    @Test
    void anExportDoesNotOmitContents() {
        String mount = NamespaceUnderTest.MOUNT;
        try (NamespaceUnderTest t = NamespaceUnderTest.open()) {
            long exported = t.mkdir(NamespaceUnderTest.ROOT, "exported");
            t.namespace().apply(new Mutation.WriteContent(mount, t.file(t.mkdir(exported, "a"), "f"),
                    new ContentChange.Replace(Content.inline(new byte[]{1}))), null);
            t.mkdir(exported, "0");
            Users users = t.namespace().users();
            users.create("root", null, true);
            users.create("ann", null, false);
            users.grant("ann", mount, t.mkdir(NamespaceUnderTest.ROOT, "other"), Privilege.READ);
            users.grant("ann", mount, exported, Privilege.READ);
            TreeReader reader = new TreeReader(new AccessControl(t.namespace(), false).as("ann"), mount,
                    t.namespace().readVersion());
            // The revocation comes after the last listing, and before the content is read.
            assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, () -> reader.read(exported, node -> {
                if (new String(node.path(), StandardCharsets.UTF_8).equals("/a")) {
                    users.grant("ann", mount, exported, null);
                }
            })).reason());
        }
    }
}
