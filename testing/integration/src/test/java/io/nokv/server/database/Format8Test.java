package io.nokv.server.database;

import static io.nokv.server.database.Format8Recipe.MOUNT;
import static io.nokv.server.database.Format8Recipe.SERVED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/**
 * Each kind of store that release 0.8.0 wrote with {@link Format8Recipe} opens with the same rows and rights, and keeps
 * them when its upgrade is finalized.
 */
@Tag(Tier.SYSTEM)
class Format8Test extends ReleasedStores {
    Format8Test() {
        super("features-8");
    }

    @Override
    void check(Namespace root, Namespace ada, String jdbcAddress) throws IOException, SQLException {
        String url = "jdbc:nokv://" + jdbcAddress + "/" + MOUNT;
        assertEquals(StorageFormat.OLDEST, root.storageFormat().active());
        assertEquals(Set.of(MountOption.POSIX_DEFAULTS), root.mount(MOUNT).options());
        assertEquals(Set.of(MountOption.SERVE_BLOBS), root.mount(SERVED).options());
        checkRows(root, ada, url);
        assertEquals(StorageFormat.NEWEST, root.finalizeUpgrade().active());
        checkRows(root, ada, url);
        assertEquals("1", value(url, "root", "SELECT resume_grants('/tree/old')"));
        assertEquals(List.of(), ada.readDir(MOUNT, Format8Recipe.inode(root, "/tree/old"), null, 1, 0).items());
    }

    @Override
    int formatAfterCheck() {
        return StorageFormat.NEWEST;
    }

    /** The kept attributes expire, so only the final check of the database reads them. */
    private static void checkRows(Namespace root, Namespace ada, String url) throws IOException, SQLException {
        assertEquals(StoredRights.recorded("features-8"), StoredRights.of(root, Map.of("ada", ada)));
        Import source = root.sources().imports(MOUNT, 0).getFirst();
        assertEquals("file:///tree", source.address());
        assertEquals(List.of("locked"), source.coverage().unreadPaths());
        assertEquals(source.number(),
                root.stat(MOUNT, EntryPath.of("/tree/pub/a"), 0).entry().attributes().facts().source());
        BlobMove move = root.contents().moveBlobs(SERVED, BlobMove.Phase.NONE, 0, BlobMove.Store.NONE);
        // A restored database neither owns the blobs nor continues their move.
        boolean isRestored = !root.contents().ownership(SERVED).confirmed();
        assertEquals(isRestored ? BlobMove.Phase.NONE : BlobMove.Phase.COPYING, move.phase());
        assertEquals(isRestored ? BlobMove.Store.NONE : Format8Recipe.MOVE_TARGET, move.target());
        assertEquals(1, root.contents().listBlobs(SERVED, "").referenced().size());
        assertEquals("true", value(url, "root", "SELECT omits_link_changes::text FROM nokv.journals"));
        assertEquals("on", value(url, "root", "SHOW nokv.postgres_mode"));
    }
}
