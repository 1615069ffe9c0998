package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A user sees a state in the journal only if the file was visible in that state. The user has a grant on {@code /pub}, and none on {@code /hid}. */
class JournalRightsTest {
    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private final long pub = fs.mkdir(ROOT, "pub");
    private final long hid = fs.mkdir(ROOT, "hid");
    private final LocalNamespace user;

    JournalRightsTest() {
        fs.namespace().journals().set(MOUNT, 0, 0);
        fs.namespace().users().create("root", null, true);
        fs.namespace().users().create("ann", null, false);
        fs.namespace().users().grant("ann", MOUNT, pub, Privilege.WRITE);
        user = new AccessControl(fs.namespace(), false).as("ann");
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private static Mutation label(long inode, String value) {
        return new Mutation.SetXattr(MOUNT, inode, XattrName.of("user.label"), value.getBytes(UTF_8),
                Mutation.XattrMode.ANY);
    }

    private static Mutation move(long from, String name, long to, String toName) {
        return new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(toName),
                Mutation.RenameMode.REPLACE);
    }

    private long labelled(long parent, String name, String value) {
        long file = fs.file(parent, name);
        fs.apply(label(file, value));
        return file;
    }

    private static String show(JournalEntry.State state) {
        return state == null
                ? "-"
                : state.xattrs().isEmpty() ? "none" : new String(state.xattrs().getFirst().value(), UTF_8);
    }

    private static List<String> show(List<JournalEntry> changes) {
        return changes.stream().map(e -> JournalTest.show(e) + " " + show(e.before()) + " " + show(e.after())).toList();
    }

    private void commit(List<Mutation> steps) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            steps.forEach(txn::apply);
            txn.commit();
        }
    }

    /** Commits the steps together, and compares what the user reads and claims. */
    private void expect(List<Mutation> steps, String... changes) {
        long version = fs.namespace().readVersion();
        user.journals().createConsumer(MOUNT, "c", pub, version, false);
        commit(steps);
        assertEquals(List.of(changes), show(JournalReplay.read(user, JournalQuery.afterVersion(version))));
        try (NamespaceTxn txn = user.begin()) {
            assertEquals(List.of(changes), show(txn.claimChanges(MOUNT, "c", 100)));
        }
        List<JournalEntry> oneByOne = new ArrayList<>();
        for (int i = 0; i < changes.length; i++) {
            oneByOne.addAll(user.journals().claim(MOUNT, "c", ChangeClaim.of(1)).changes());
        }
        assertEquals(List.of(changes), show(oneByOne));
        user.journals().dropConsumer(MOUNT, "c");
    }

    @Test
    void aFileThatCrossesTheGrantShowsOnlyItsVisibleState() {
        long a = labelled(hid, "a", "secret");
        expect(List.of(move(hid, "a", pub, "a"), label(a, "open")), "RENAME /pub/a - open", "UPDATE /pub/a - open");
        expect(List.of(label(a, "secret"), move(pub, "a", hid, "a")), "UPDATE /pub/a open -", "RENAME /pub/a open -");
        expect(List.of(label(a, "open"), move(hid, "a", pub, "a"), move(pub, "a", pub, "b")), "RENAME /pub/a - open",
                "RENAME /pub/a /pub/b - open");
        expect(List.of(move(pub, "b", pub, "c"), label(a, "new")), "RENAME /pub/b /pub/c open new",
                "UPDATE /pub/c open new");
    }

    @Test
    void aFileInADirectoryThatCrossesTheGrantShowsOnlyItsVisibleState() {
        long d = fs.mkdir(hid, "d");
        long f = labelled(d, "f", "secret");
        long g = labelled(pub, "g", "old");
        expect(List.of(move(hid, "d", pub, "d"), label(f, "open"), move(pub, "g", d, "g"), label(g, "new")),
                "RENAME /pub/d - none", "UPDATE /pub/d/f - open", "RENAME /pub/g /pub/d/g old new",
                "UPDATE /pub/d/g old new");
        expect(List.of(label(f, "secret"), move(pub, "d", hid, "d")), "UPDATE /pub/d/f open -", "RENAME /pub/d none -");
    }

    @Test
    void aShortLivedNameShowsNoState() {
        long a = labelled(hid, "a", "secret");
        expect(List.of(new Mutation.Link(MOUNT, a, pub, FileName.of("l")),
                new Mutation.Unlink(MOUNT, pub, FileName.of("l"))), "CREATE/LINK /pub/l - -", "DELETE /pub/l - -");
    }

    @Test
    void everyPageOfALargeCommitIsMasked() {
        long d = fs.mkdir(hid, "d");
        List<Mutation> steps = new ArrayList<>(List.of(move(hid, "d", pub, "d")));
        IntStream.range(0, 600).forEach(i -> steps.add(label(labelled(d, "f" + i, "secret"), "open")));
        long version = fs.namespace().readVersion();
        commit(steps);
        List<JournalEntry> changes = new ArrayList<>();
        while (changes.size() < steps.size()) {
            changes.addAll(user.journals().read(MOUNT,
                    JournalQuery.afterVersion(version).withAfterId(changes.isEmpty() ? 0 : changes.getLast().id()),
                    70));
        }
        assertTrue(show(changes.subList(1, changes.size())).stream().allMatch(row -> row.endsWith(" - open")));
    }

    @Test
    void aCommitWhoseStartWasTrimmedShowsNoEarlierStates() {
        long d = fs.mkdir(hid, "d");
        List<Mutation> steps = new ArrayList<>(List.of(move(hid, "d", pub, "d")));
        IntStream.range(0, 300).forEach(i -> steps.add(label(labelled(d, "f" + i, "secret"), "open")));
        // A read waits for a round of the journal's worker. So the commit starts a page, and the last round follows one that has trimmed.
        JournalReplay.read(fs.namespace(), JournalQuery.ALL);
        commit(steps);
        fs.namespace().journals().set(MOUNT, 0, 12_000);
        for (String name : List.of("x", "y", "z")) {
            fs.file(hid, name);
            JournalReplay.read(fs.namespace(), JournalQuery.ALL);
        }
        List<String> rows = show(JournalReplay.read(user, JournalQuery.ALL));
        assertFalse(rows.isEmpty() || rows.getFirst().startsWith("RENAME"), rows::toString);
        assertTrue(rows.stream().allMatch(row -> row.endsWith(" - open")), rows::toString);
    }

    @Test
    void randomTransactionsShowExactlyTheVisibleStates() throws Exception {
        Replay.run(JournalRightsTest.class, "randomTransactionsShowExactlyTheVisibleStates", entropy -> {
            Random random = new Random(entropy.nextLong());
            for (int step = 0; step < 300; step++) {
                long version = fs.namespace().readVersion();
                Set<Long> before = visible();
                boolean onlyRenames = step % 2 == 0;
                long committed = randomTransaction(random, onlyRenames);
                // The deletion of a tree that has left the trash changes its hard-linked files in a later commit.
                fs.awaitBackground();
                Set<Long> after = visible();
                List<JournalEntry> changes = JournalReplay.read(user, JournalQuery.afterVersion(version));
                for (JournalEntry e : changes) {
                    Set<Long> earlier = e.version() > committed ? after : before;
                    assertTrue(e.before() == null || earlier.contains(e.inode()), () -> show(changes).toString());
                    assertTrue(e.after() == null || after.contains(e.inode()), () -> show(changes).toString());
                    if (onlyRenames && e.kind() == JournalEntry.Kind.UPDATE && before.contains(e.inode())
                            && after.contains(e.inode()) && fs.stat(e.inode()).linkCount() == 1) {
                        assertNotNull(e.before(), () -> show(changes).toString());
                        assertNotNull(e.after(), () -> show(changes).toString());
                    }
                }
            }
        });
    }

    private Set<Long> visible() {
        try (NamespaceView view = fs.namespace().view(0)) {
            return entries(view, pub, 1).stream().map(Entry::inode).collect(Collectors.toSet());
        }
    }

    private static List<Entry> entries(NamespaceView view, long top, int minDepth) {
        List<Entry> all = new ArrayList<>();
        refusal(() -> {
            try (Rows<TreeEntry> rows = view.walk(MOUNT, top, 0)) {
                for (TreeEntry next = rows.next(); next != null; next = rows.next()) {
                    if (next.depth() >= minDepth) {
                        all.add(next.entry());
                    }
                }
            }
        });
        return all;
    }

    private long randomTransaction(Random random, boolean onlyRenames) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            for (int left = 2 + random.nextInt(8); left > 0; left--) {
                List<Entry> entries = entries(txn, ROOT, 2);
                List<Long> directories = new ArrayList<>(List.of(pub, hid));
                entries.stream().filter(e -> e.attributes().isDirectory()).forEach(e -> directories.add(e.inode()));
                if (!onlyRenames) {
                    entries(txn, Namespace.TRASH_INODE, 2).stream().limit(3).forEach(entries::add);
                }
                long directory = directories.get(random.nextInt(directories.size()));
                FileName name = FileName.of("n" + random.nextInt(4));
                Entry e = entries.isEmpty() ? null : entries.get(random.nextInt(entries.size()));
                Mutation mutation = switch (e == null || entries.size() < 8
                        ? random.nextInt(2)
                        : 2 + random.nextInt(onlyRenames ? 6 : 9)) {
                    case 0 -> new Mutation.Create(MOUNT, directory, name, NewInode.directory(0755));
                    case 1 -> new Mutation.Create(MOUNT, directory, name, NewInode.file(0644));
                    case 2, 3, 4 -> new Mutation.Rename(MOUNT, e.parent(), e.name(), MOUNT, directory, name,
                            random.nextInt(3) == 0
                                    ? Mutation.RenameMode.EXCHANGE
                                    : onlyRenames ? Mutation.RenameMode.NO_REPLACE : Mutation.RenameMode.REPLACE);
                    case 5, 6, 7 -> label(e.inode(), "v" + random.nextInt());
                    case 8 -> new Mutation.Link(MOUNT, e.inode(), directory, name);
                    case 9 -> new Mutation.Unlink(MOUNT, e.parent(), e.name());
                    default -> new Mutation.RemoveSubtree(MOUNT, e.parent(), e.name());
                };
                refusal(() -> txn.apply(mutation));
            }
            return txn.commit();
        }
    }

    @Test
    void aGrantDoesNotShowWhereItsDirectoryWasBefore() {
        long customer = fs.mkdir(hid, "customer");
        long report = fs.mkdir(customer, "report");
        fs.file(report, "a");
        fs.apply(move(customer, "report", ROOT, "report"));
        fs.namespace().users().grant("ann", MOUNT, report, Privilege.READ);
        assertEquals(List.of("/report"), visiblePaths());
        assertEquals(List.of(), JournalReplay.read(user, JournalQuery.ALL.withPathPrefix("/hid".getBytes(UTF_8))));

        fs.file(report, "b");
        fs.apply(move(ROOT, "report", ROOT, "final"));
        fs.namespace().users().grant("ann", MOUNT, report, Privilege.WRITE);
        assertEquals(List.of("/report/b", "/report", "/final"), visiblePaths());
    }

    private List<String> visiblePaths() {
        return JournalReplay.read(user, JournalQuery.ALL).stream()
                .flatMap(change -> Stream.of(change.oldPath(), change.path()))
                .filter(Objects::nonNull).map(path -> new String(path, UTF_8)).toList();
    }

    @Test
    void deletingAGrantedDirectoryDoesNotShowWhatItsModeHid() {
        long closed = fs.apply(new Mutation.Create(MOUNT, hid, FileName.of("closed"), NewInode.directory(0700))).entry()
                .inode();
        fs.namespace().users().grant("ann", MOUNT, closed, Privilege.READ);
        fs.namespace().users().setIdentity("ann", new Identity(4711, 4711, Set.of(), 0));
        fs.file(closed, "secret");
        fs.apply(new Mutation.Unlink(MOUNT, closed, FileName.of("secret")));
        fs.apply(new Mutation.RemoveDir(MOUNT, hid, FileName.of("closed")));
        assertEquals(List.of("/hid/closed"), visiblePaths());
    }

    @Test
    void aUserWithAUidKeepsTheChangesOfATreeThatHasLeftTheTrash() {
        fs.namespace().users().setIdentity("ann", new Identity(4711, 4711, Set.of(), 0));
        long tree = fs.mkdir(pub, "t");
        fs.file(fs.mkdir(tree, "open"), "f");
        fs.file(fs.apply(new Mutation.Create(MOUNT, tree, FileName.of("closed"), NewInode.directory(0700))).entry()
                .inode(), "secret");
        fs.apply(new Mutation.RemoveSubtree(MOUNT, pub, FileName.of("t")));
        FileName inTrash = fs.namespace().readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst().name();
        fs.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, inTrash));
        fs.awaitBackground();
        assertEquals(List.of("/pub/t", "/pub/t/open", "/pub/t/open/f", "/pub/t/closed", "/pub/t"), visiblePaths());
    }

    @Test
    void neitherAnotherRoleNorARepeatedGrantHidesFormerPaths() {
        Users users = fs.namespace().users();
        users.create("team", null, false);
        users.create("other", null, false);
        users.grant("team", MOUNT, hid, Privilege.READ);
        users.setMember("ann", "team", true);
        fs.file(hid, "a");
        users.grant("team", MOUNT, hid, null);
        fs.file(hid, "secret");
        users.grant("team", MOUNT, hid, Privilege.READ);
        fs.apply(move(ROOT, "hid", ROOT, "final"));
        users.setMember("ann", "other", true);
        assertEquals(List.of("/hid/a", "/hid", "/final"), visiblePaths());
    }
}
