package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a mount that spans several regions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterJournalTest {
    private static final String MOUNT = "default";

    private final List<String> expected = new ArrayList<>();

    @TempDir
    private Path directory;

    private static List<String> shown(List<JournalEntry> changes) {
        return changes.stream().map(e -> e.kind() + (e.path() == null ? "" : " " + NameEscapes.escape(e.path())))
                .toList();
    }

    private static List<String> journal(Namespace namespace) {
        return shown(namespace.journals().read(MOUNT, JournalQuery.ALL, 1_000));
    }

    private static long create(Namespace namespace, long parent, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    /** Creates a file in one region and moves it to another. */
    private void createAndMove(Namespace namespace, long a, long b, String name) {
        create(namespace, a, name, NewInode.file(0644));
        namespace.apply(
                new Mutation.Rename(MOUNT, a, FileName.of(name), MOUNT, b, FileName.of(name), RenameMode.NO_REPLACE),
                null);
        expected.addAll(List.of("CREATE /a/" + name, "RENAME /b/" + name));
    }

    @Test
    void theJournalSurvivesAFailoverAndARestore() {
        String backups = directory.resolve("backups").toString();
        try (TestCluster cluster = new TestCluster(directory);
                NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 8090)) {
            cluster.awaitReady();
            long a = create(client, Namespace.ROOT_INODE, "a", NewInode.directory(0755));
            long b = create(client, Namespace.ROOT_INODE, "b", NewInode.directory(0755));
            cluster.split(MOUNT, "/a");
            cluster.split(MOUNT, "/b");
            client.journals().set(MOUNT, 0, 0);
            client.journals().createConsumer(MOUNT, "c", Namespace.ROOT_INODE, 0, false);
            for (int i = 0; i < 10; i++) {
                createAndMove(client, a, b, "f" + i);
            }
            ClaimedChanges claimed = client.journals().claim(MOUNT, "c", new ChangeClaim(3, 60_000, 5_000, "reader"));
            client.transact(List.of(new FinishChanges(MOUNT, "c", claimed.ids())), null);
            client.journals().createConsumer(MOUNT, "picky", a, 0, false, "", new ConsumerOptions(1, 0, 0));
            CallContext.current().withOnBehalfOf("zoë").call(() -> create(client, a, "bad", NewInode.file(0644)));
            expected.add("CREATE /a/bad");
            List<Long> bad = Await.value("the change can be claimed",
                    () -> client.journals().claim(MOUNT, "picky", ChangeClaim.of(1)).ids(), ids -> !ids.isEmpty());
            client.journals().fail(MOUNT, "picky", new ChangeFailure(bad, "", "failed", ChangeFailure.Effect.COUNT));
            createAndMove(client, a, b, "before");
            cluster.stop(cluster.leader());
            createAndMove(client, a, b, "after");
            assertEquals(expected, journal(client));
            assertEquals(1, client.journals().consumers(MOUNT).getLast().setAside());
            assertEquals(expected.subList(claimed.ids().size(), expected.size()),
                    shown(client.journals().claim(MOUNT, "c", new ChangeClaim(100, 60_000, 0, "reader")).changes()));
            createAndMove(client, a, b, "last");
            CapturedRun.of("backup", backups, "--addr", cluster.follower().grpcAddress()).expect(0);
        }
        Path restored = directory.resolve("restored");
        CapturedRun.of("restore", backups, "--data", restored.toString()).expect(0);
        try (Database database = Database.open(restored, DatabaseOptions.defaults())) {
            create(database.namespace(), Namespace.ROOT_INODE, "restored", NewInode.file(0644));
            List<String> found = journal(database.namespace());
            // A backup lacks the change log, so what the journal had not yet written is a gap.
            int kept = found.contains("GAP") ? found.indexOf("GAP") : expected.size();
            List<String> right = new ArrayList<>(expected.subList(0, kept));
            right.addAll(kept < expected.size() ? List.of("GAP", "CREATE /restored") : List.of("CREATE /restored"));
            assertEquals(right, found);
            assertEquals(kept < expected.size(), database.namespace().journals().consumers(MOUNT).getFirst().expired());
            try (NamespaceView view = database.namespace().view(0);
                    Rows<SetAsideChange> copies = view.journals().setAside(MOUNT, "picky")) {
                JournalEntry copy = copies.next().change();
                assertEquals(List.of("zoë", 0L), List.of(copy.principal(), copy.sizeDelta()));
            }
            assertTrue(database.check(finding -> fail(finding.toString())).clean());
        }
    }
}
