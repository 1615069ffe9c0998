package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The message of a conflict names the file's path, but only to a user who may see it. */
@ParameterizedClass
@EnumSource(value = TestStore.class, names = {"KV", "REFERENCE"})
final class ConflictPathsTest {
    private static final String UPDATE = "UPDATE files SET size = 1 WHERE path = '/open/a'";

    @Parameter
    private TestStore store;
    private SqlUnderTest sql;

    @BeforeEach
    void open() {
        sql = SqlUnderTest.open(store);
        sql.update("INSERT INTO files (path) VALUES ('/open/a'), ('/secret/b')");
    }

    @AfterEach
    void close() {
        sql.close();
    }

    /** Returns the message with which a transaction fails if other statements commit before it. */
    private String conflict(SqlSession loser, String change, String... concurrent) {
        sql.update(loser, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        sql.update(loser, change);
        List.of(concurrent).forEach(sql::update);
        SqlFailure failure = sql.failure(loser, "COMMIT");
        assertEquals("40001", failure.sqlState(), failure.getMessage());
        return failure.getMessage();
    }

    private SqlSession bob() {
        List.of("CREATE USER root SUPERUSER", "CREATE USER bob", "GRANT ALL ON DIRECTORY '/open' TO bob")
                .forEach(sql::update);
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "bob", "bob", ZoneOffset.UTC));
    }

    @Test
    void changedCreatedAndRemovedFilesAreNamed() {
        try (SqlSession loser = sql.openSession()) {
            assertEquals("conflict with a concurrent change of /open/a", conflict(loser, UPDATE, UPDATE));
            String insert = "INSERT INTO files (path) VALUES ('/new')";
            assertEquals("/new", conflict(loser, insert, insert).replaceFirst("conflict with .* of ", ""));
            assertEquals("/open/a", conflict(loser, UPDATE, "DELETE FROM files WHERE path = '/open/a'")
                    .replaceFirst("conflict with .* of ", ""));
        }
    }

    @Test
    void aFileOfAnotherMountIsNamedWithIt() {
        sql.update("INSERT INTO mounts (mount) VALUES ('other')");
        sql.update("INSERT INTO files (mount, path) VALUES ('other', '/x')");
        String update = "UPDATE files SET size = 1 WHERE mount = 'other' AND path = '/x'";
        try (SqlSession loser = sql.openSession()) {
            assertEquals("conflict with a concurrent change of other:/x", conflict(loser, update, update));
        }
    }

    @Test
    void aUserWithOneDirectoryLearnsOnlyItsPaths() {
        try (SqlSession bob = bob()) {
            assertEquals("conflict with a concurrent change of /open/a", conflict(bob, UPDATE, UPDATE));
            String moved = conflict(bob, UPDATE, "UPDATE files SET path = '/secret/hidden' WHERE path = '/open/a'");
            assertFalse(moved.contains("secret") || moved.contains("hidden"), moved);
        }
    }

    @Test
    void aConflictAtAHiddenHardLinkNamesNoHiddenPath() {
        sql.update(
                "INSERT INTO dentries (parent, name, inode) VALUES (INODE_OF('/open'), 'link', INODE_OF('/secret/b'))");
        try (SqlSession bob = bob()) {
            String message = conflict(bob, "UPDATE files SET size = 2 WHERE path = '/open/link'",
                    "UPDATE files SET size = 3 WHERE path = '/secret/b'");
            assertEquals("conflict with a concurrent change of /open/link", message);
        }
    }
}
