package io.nokv.server.database;

import static io.nokv.server.database.Format9Recipe.MOUNT;
import static io.nokv.server.database.Format9Recipe.PRIVATE;
import static io.nokv.server.database.Format9Recipe.SHARED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.server.cli.UserShell;
import io.nokv.server.releases.ReleasedDefinitions;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each kind of store that release 0.9.0 wrote with {@link Format9Recipe} opens with the same rows and rights, with and
 * without PostgreSQL mode. The finalization keeps the rows, and gives nobody a further right.
 */
@Tag(Tier.SYSTEM)
@ParameterizedClass
@ValueSource(strings = {"features-9", "features-9-plain"})
class Format9Test extends ReleasedStores {
    private final String fixture;

    Format9Test(String fixture) {
        super(fixture);
        this.fixture = fixture;
    }

    @Override
    void check(Namespace root, Namespace ada, String jdbcAddress) throws IOException, SQLException {
        String url = "jdbc:nokv://" + jdbcAddress + "/";
        List<String> recorded = StoredRights.recorded(fixture);
        assertEquals(9, root.storageFormat().active());
        assertEquals(recorded, StoredRights.of(root, Map.of("ada", ada)));
        assertEquals(Set.of(MountOption.PRIVATE_FILES), root.mount(PRIVATE).options());
        assertEquals(Set.of(), root.mount(SHARED).options());
        checkRows(root, url);

        assertEquals(StorageFormat.NEWEST, root.finalizeUpgrade().active());
        checkRows(root, url);
        List<String> finalized = StoredRights.of(root, Map.of("ada", ada));
        assertEquals(recorded.size(), finalized.size());
        for (int i = 0; i < recorded.size(); i++) {
            String before = recorded.get(i);
            String now = finalized.get(i);
            // Only the entries of another login in the shared mount can become private.
            assertTrue(before.startsWith(SHARED + ":/ben") ? isNoWider(before, now) : before.equals(now),
                    before + " has become " + now);
        }
    }

    @Test
    void aRestoredMountKeepsItsOptionsAndReportsItsOmissions(@TempDir Path scratch) throws IOException, SQLException {
        UserShell shell = UserShell.at(scratch);
        DataDirectoryRecipe.unpack(fixture + "-backup", shell.cd("backup").directory());
        String restore = "restore ./backup --mount " + SHARED + " --to-mount " + MOUNT + " --data ";
        shell.fails(1, "nothing was restored", restore + "rejected");
        assertEquals(List.of("0"), count(shell.file("rejected")));
        // That the target lacks the users shows only during the copy.
        shell.fails(1, "has copied everything else", restore + "incomplete --with-grants");
        assertEquals(List.of("8"), count(shell.file("incomplete")));
        shell.ok(restore + "partial --allow-omitted-objects");
        assertEquals(List.of("8"), count(shell.file("partial")));
        try (Database database = Database.open(shell.file("partial"), DatabaseOptions.defaults())) {
            assertEquals(Set.of(), database.namespace().mount(MOUNT).options());
        }
    }

    private static List<String> count(Path data) throws SQLException {
        return ReleasedDefinitions.run("jdbc:nokv:file:" + data, List.of("SELECT count(*) FROM files"));
    }

    private static boolean isNoWider(String before, String now) {
        return now.matches(before.replaceAll("[rwx](?=[-rwx]*( |$))", "[$0-]"));
    }

    private static void checkRows(Namespace root, String server) throws SQLException {
        String url = server + MOUNT;
        assertEquals("120", value(url, "root", "SELECT n FROM frame"));
        assertEquals("23505", assertThrows(SQLException.class,
                () -> value(url, "root", "INSERT INTO queue VALUES (4, 'queued') RETURNING id")).getSQLState());
        assertEquals("2", value(url, "root", "SELECT count(*) FROM queue WHERE state = 'done'"));
        for (String mount : List.of(PRIVATE, SHARED)) {
            assertEquals("ben", value(server + mount, "root", "SELECT creator FROM files WHERE path = '/ben/notes'"));
        }

        SnapshotInfo v1 = root.resolveVersion(MOUNT, "v1", null).snapshot();
        SnapshotInfo v2 = root.resolveVersion(MOUNT, "v2", null).snapshot();
        assertEquals(List.of(v1.readVersion()), v2.fixed().parents());
        assertEquals("second", v2.fixed().message());
        Attributes file = root.stat(MOUNT, EntryPath.of("/ds/a"), v2.readVersion()).entry().attributes();
        assertEquals(List.of(7, 8), List.of(file.uid(), file.gid()));
        assertEquals(Format9Recipe.TAG, new Xattr(Format9Recipe.TAG.name(),
                root.getXattr(MOUNT, file.inode(), Format9Recipe.TAG.name(), v2.readVersion())));
        assertEquals(1, root.drafts().list(MOUNT).size());
        assertTrue(root.stat(MOUNT, EntryPath.of("/tree/moved"), 0).entry().attributes().facts().isUnconfirmed());
    }
}
