package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SnapshotInfo;
import org.junit.jupiter.api.Test;

/** The recorded path of a fixed snapshot reveals no hidden name. */
class SnapshotPathRightsTest extends DefinitionFixture {
    @Test
    void aDirectoryFromAHiddenPlaceShowsItsPresentPath() {
        execute("INSERT INTO files (path) VALUES ('/secret/a/f'), ('/secret/b/f'), ('/open/old/c/f')",
                "CREATE USER root SUPERUSER", "CREATE USER ann", "GRANT ALL ON DIRECTORY '/open' TO ann");
        check("3", "SELECT count(*) FROM files f, LATERAL SNAPSHOT_SUBTREE(f.path, label => f.name, fixed => true) s"
                + " WHERE f.name IN ('a', 'b', 'c')");
        execute("UPDATE files SET path = '/open/a' WHERE path = '/secret/a'",
                "UPDATE files SET path = '/b' WHERE path = '/secret/b'", "GRANT ALL ON DIRECTORY '/b' TO ann",
                "UPDATE files SET path = '/open/new' WHERE path = '/open/old'");
        check("/open/old/c /secret/a /secret/b", "SELECT path FROM nokv.snapshots");

        login("ann");
        check("/b /open/a /open/old/c", "SELECT path FROM nokv.snapshots");
        Namespace ann = new AccessControl(sql.fs.namespace(), false).as("ann");
        SnapshotInfo found = ann.resolveVersion("m", "a", null).snapshot();
        assertEquals("/open/a", found.fixed().path().toString());
        String message = assertThrows(NamespaceException.class, () -> ann.resolvePath("m", "a", EntryPath.of("/b")))
                .getMessage();
        assertTrue(message.endsWith("has the path /open/a"), message);
        assertEquals(found, ann.retireSnapshot("m", found.rootInode(), found.readVersion(), true));
    }
}
