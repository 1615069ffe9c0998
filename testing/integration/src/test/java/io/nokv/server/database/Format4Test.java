package io.nokv.server.database;

import static io.nokv.server.database.Format4Recipe.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Each kind of store that release 0.4.0 wrote with {@link Format4Recipe} opens with the same rows and rights. */
@Tag(Tier.SYSTEM)
class Format4Test extends ReleasedStores {
    private static final List<String> CHANGES = List.of("CREATE /pub", "CREATE /hidden", "CREATE /hidden/draft",
            "CREATE /hidden/secret", "UPDATE /hidden/draft", "UPDATE /hidden/draft", "RENAME /pub/final");

    Format4Test() {
        super("features-4");
    }

    @Override
    void check(Namespace root, Namespace ada, String jdbcAddress) throws IOException {
        assertSettings(root);
        assertJournal(root, ada);
        // The schedule adds snapshots, whose labels depend on the date.
        assertEquals(StoredRights.recorded("features-4"), StoredRights.of(root, Map.of("ada", ada)).stream()
                .filter(line -> !line.contains("@auto-")).toList());
    }

    private static long inode(Namespace namespace, String path) {
        return namespace.lookupPath(MOUNT, path.getBytes(UTF_8), false, 0).inode();
    }

    private static void assertSettings(Namespace root) {
        long pub = inode(root, "/pub");
        assertEquals(new MountStorage("s3://bucket/blobs", List.of("s3://bucket/pub/"), "", "us-east-1"),
                root.mount(MOUNT).storage());
        assertEquals(List.of(pub + " 0 0 52"), root.snapshotSchedules(MOUNT).stream()
                .map(each -> each.rootInode() + " " + each.hourly() + " " + each.daily() + " " + each.weekly())
                .toList());
        assertEquals(List.of(pub + " s3://bucket/pub/"), root.sources().list(MOUNT, 0).stream()
                .map(each -> each.directory() + " " + each.address()).toList());
        assertEquals("memo", root.sources()
                .change(MOUNT, pub, new SourceChange.Claim("s3://bucket/pub/", "none", "next", 60_000)).lease().memo());
        assertTrue(root.contents().holds().stream()
                .anyMatch(hold -> hold.destination().equals("/backups") && hold.backup().equals("first")));
        assertEquals(1, root.contents().read(MOUNT, inode(root, "/pub/final"), 0, 9, 10, 0).content().extents().size());
    }

    private static List<String> describe(List<JournalEntry> changes) {
        return changes.stream().filter(change -> change.kind().isOfFiles())
                .map(change -> change.kind() + " " + new String(change.path(), UTF_8)).toList();
    }

    private static void assertJournal(Namespace root, Namespace ada) {
        assertEquals(CHANGES, describe(root.journals().read(MOUNT, JournalQuery.ALL, 100)));
        assertEquals(CHANGES.subList(2, CHANGES.size()),
                describe(root.journals().claim(MOUNT, "indexer", ChangeClaim.of(100)).changes()));
        List<String> visible = describe(ada.journals().read(MOUNT, JournalQuery.ALL, 100));
        assertTrue(visible.contains("CREATE /pub"), visible::toString);
        assertFalse(visible.toString().contains("/hidden"), visible::toString);

        root.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("new"), NewInode.file(0644)), null);
        Await.until("the journal to continue",
                () -> describe(root.journals().read(MOUNT, JournalQuery.ALL, 100)).contains("CREATE /new"));
        root.apply(new Mutation.Unlink(MOUNT, Namespace.ROOT_INODE, FileName.of("new")), null);
    }
}
