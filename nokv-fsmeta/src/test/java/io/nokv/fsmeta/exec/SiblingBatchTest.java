package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consecutive changes in one directory are applied together, with the same outcome as one by one. */
class SiblingBatchTest {
    private static Mutation create(long parent, String name, long size, int uid) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(FileType.FILE, 0644, uid, 0, size, 0, null, null));
    }

    private static List<Mutation> creates(long parent, long size, String... names) {
        return Arrays.stream(names).map(name -> create(parent, name, size, 0)).toList();
    }

    @Test
    void aCallerCanOmitTheEntriesOfFilesFromTheResults() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 200))) {
            List<Mutation> steps = new ArrayList<>(creates(ROOT, 1, "a", "b"));
            steps.add(new Mutation.Create(MOUNT, ROOT, FileName.of("c"), NewInode.directory(0755)));
            steps.add(create(Mutation.resultOf(2), "d", 1, 0));
            List<MutationResult> results = CallContext.current().omittingFileEntries()
                    .call(() -> fs.namespace().transact(steps, null));
            assertEquals(List.of(true, false, true, false),
                    results.stream().map(result -> result.entry() != null).toList());
            assertEquals(3, list(fs, ROOT).size());
            assertEquals(1, list(fs, results.get(2).entry().inode()).size());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void randomChangesHaveTheSameOutcomeTogetherAsOneByOne() {
        TestSeed.check(getClass(), random -> {
            for (int round = Tier.size(6, 100); round > 0; round--) {
                long seed = random.nextLong();
                assertEquals(history(seed, false), history(seed, true));
            }
        });
    }

    /** Returns the results, errors and events of random transactions, and the final state. Inode numbers are left out, because they may differ. */
    private static List<Object> history(long seed, boolean together) {
        Random random = new Random(seed);
        List<Object> history = new ArrayList<>();
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 200));
                Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, 0)) {
            long[] directories = {fs.mkdir(ROOT, "a"), fs.mkdir(ROOT, "b")};
            fs.namespace().setQuota(MOUNT, directories[1], 5_000, 0);
            fs.namespace().createIndex(MOUNT, "first", XattrName.of("user.0"));
            Await.until("the index is ready", () -> fs.namespace().indexes(MOUNT).getFirst().ready());
            for (int step = 0; step < 30; step++) {
                long directory = directories[random.nextInt(2)];
                List<Entry> files = list(fs, directory);
                if (step % 5 == 4 && files.size() > 1) {
                    fs.link(files.get(random.nextInt(files.size() / 2)).inode(), directories[0], "link" + step);
                    fs.rename(directory, files.getLast().name().toString(), directories[0], "f" + step + "moved");
                    continue;
                }
                try (NamespaceTxn txn = fs.namespace().begin()) {
                    for (int batch = 0; batch < 2; batch++) {
                        List<Mutation> mutations = files.isEmpty() || random.nextInt(3) == 0
                                ? randomCreates(random, directory)
                                : switch (random.nextInt(4)) {
                                    case 0 -> randomUpdates(random, files);
                                    case 1 -> randomUnlinks(random, files);
                                    default -> randomTags(random, files);
                                };
                        history.add(apply(txn, mutations, together));
                    }
                    txn.commit();
                }
            }
            for (WatchEvent event = watch.next(0); event != null; event = watch.next(0)) {
                history.add(event.kind() + " " + event.name());
            }
            for (long directory : directories) {
                list(fs, directory).forEach(file -> history
                        .add(List.of(file.name(), show(file), fs.namespace().listXattrs(MOUNT, file.inode(), 0))));
                history.add(fs.namespace().du(MOUNT, directory, 0).files());
            }
            history.add(fs.namespace().quota(MOUNT, directories[1]).usedBytes());
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        }
        return history;
    }

    private static List<Entry> list(NamespaceUnderTest fs, long directory) {
        return fs.namespace().readDirPlus(MOUNT, directory, null, Namespace.MAX_PAGE, 0).entries();
    }

    private static List<Mutation> randomCreates(Random random, long directory) {
        return IntStream.range(0, 1 + random.nextInt(40))
                .mapToObj(_ -> create(directory, "f" + random.nextInt(5_000), random.nextInt(100), random.nextInt(2)))
                .toList();
    }

    /** Tags consecutive, sparse or repeated files. A few changes require that the attribute is absent or present. */
    private static List<Mutation> randomTags(Random random, List<Entry> files) {
        List<Mutation> tags = new ArrayList<>();
        int stride = List.of(2, 3, 40, files.size()).get(random.nextInt(4));
        for (int left = 1 + random.nextInt(60), at = random.nextInt(files.size()); left > 0; left--) {
            at = (at + random.nextInt(stride)) % files.size();
            Mutation.XattrMode mode = switch (random.nextInt(80)) {
                case 0 -> Mutation.XattrMode.CREATE;
                case 1 -> Mutation.XattrMode.REPLACE;
                default -> Mutation.XattrMode.ANY;
            };
            tags.add(new Mutation.SetXattr(MOUNT, files.get(at).inode(), XattrName.of("user." + random.nextInt(3)),
                    new byte[]{(byte) random.nextInt()}, mode));
        }
        return tags;
    }

    /** Resizes consecutive or repeated files, or removes an extended attribute that they may lack. */
    private static List<Mutation> randomUpdates(Random random, List<Entry> files) {
        List<Mutation> updates = new ArrayList<>();
        boolean removes = random.nextInt(4) == 0;
        for (int left = 1 + random.nextInt(30), at = random.nextInt(files.size()); left > 0; left--) {
            at = Math.min(at + (removes ? 1 : random.nextInt(3)), files.size() - 1);
            long inode = files.get(at).inode();
            updates.add(removes
                    ? new Mutation.RemoveXattr(MOUNT, inode, XattrName.of("user.0"))
                    : new Mutation.SetAttr(MOUNT, inode, 0600, random.nextInt(2), null, (long) random.nextInt(100),
                            null,
                            null, null));
        }
        return updates;
    }

    /** Unlinks consecutive or sparse files, and rarely one twice. */
    private static List<Mutation> randomUnlinks(Random random, List<Entry> files) {
        List<Mutation> unlinks = new ArrayList<>();
        int stride = 1 + random.nextInt(4);
        for (int at = random.nextInt(files.size()); at < files.size()
                && unlinks.size() < 20; at += random.nextInt(30) == 0
                        ? 0
                        : stride) {
            unlinks.add(new Mutation.Unlink(MOUNT, files.get(at).parent(), files.get(at).name()));
        }
        return unlinks;
    }

    private static Object apply(NamespaceTxn txn, List<Mutation> mutations, boolean together) {
        try {
            List<MutationResult> results = together
                    ? txn.applyAll(mutations)
                    : mutations.stream().map(txn::apply).toList();
            return results.stream().map(result -> show(result.entry())).toList();
        } catch (NamespaceException e) {
            return e.reason();
        }
    }

    private static String show(Entry entry) {
        Attributes a = entry.attributes();
        return (a.linkCount() == 1 ? entry.name() : a.linkCount()) + " " + a.size() + " " + a.uid();
    }

    @Test
    void anErrorNamesTheStepThatCausedIt() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            long d = fs.mkdir(ROOT, "d");
            fs.namespace().setQuota(MOUNT, d, 35, 0);
            assertFails(fs, creates(d, 0, "a", "b", "c", "b", "e"), Reason.ALREADY_EXISTS, 3);
            assertFails(fs, creates(d, 10, "a", "b", "c", "d", "e"), Reason.QUOTA_EXCEEDED, 3);
            assertFails(fs, creates(d, -1, "a", "b", "c"), Reason.INVALID_ARGUMENT, 0);
            assertFails(fs, creates(ROOT, Long.MAX_VALUE, "a", "b", "c"), Reason.QUOTA_EXCEEDED, 1);
            assertEquals(List.of(), list(fs, d));
        }
    }

    @Test
    void aUsedNameWithinASortedBatchIsFound() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            String[] names = IntStream.range(100, 150).mapToObj(i -> "f" + i).toArray(String[]::new);
            for (int used : List.of(0, 20, names.length - 1)) {
                long d = fs.mkdir(ROOT, "d" + used);
                fs.apply(create(d, names[used], 0, 0));
                assertFails(fs, creates(d, 0, names), Reason.ALREADY_EXISTS, used);
                try (NamespaceTxn txn = fs.namespace().begin()) {
                    assertEquals(Reason.ALREADY_EXISTS, apply(txn, creates(d, 0, names), true));
                }
            }
        }
    }

    private static void assertFails(NamespaceUnderTest fs, List<Mutation> steps, Reason reason, int step) {
        NamespaceException e = assertThrows(NamespaceException.class, () -> fs.namespace().transact(steps, null));
        assertEquals(reason, e.reason());
        assertTrue(e.getMessage().startsWith("step " + step + ": "), e.getMessage());
    }

    @Test
    void theTrashAndAuthoritiesRejectABatch() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            long removed = fs.mkdir(fs.mkdir(ROOT, "removed"), "below");
            fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("removed")));
            assertFails(fs, creates(removed, 0, "a", "b", "c"), Reason.NOT_FOUND, 0);

            long owned = fs.mkdir(ROOT, "owned");
            List<Mutation> tags = fs.namespace().transact(creates(owned, 0, "a", "b", "c"), null).stream()
                    .<Mutation>map(result -> new Mutation.SetXattr(MOUNT, result.entry().inode(),
                            XattrName.of("user.a"), new byte[0], Mutation.XattrMode.ANY))
                    .toList();
            fs.namespace().changeAuthority(MOUNT, owned, SubtreeAuthority.Action.ACQUIRE, "owner", 0);
            assertFails(fs, creates(owned, 0, "d", "e", "f"), Reason.FENCED, 0);
            assertEquals(Reason.FENCED, refusal(() -> fs.namespace().transact(tags, null)));
            assertFails(fs,
                    Stream.of("a", "b", "c").<Mutation>map(name -> new Mutation.Unlink(MOUNT, owned, FileName.of(name)))
                            .toList(),
                    Reason.FENCED, 0);
        }
    }

    @Test
    void aUserWithAGrantCreatesInBatchesAndOnlyThere() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            long home = fs.mkdir(ROOT, "home");
            long other = fs.mkdir(ROOT, "other");
            fs.namespace().users().create("root", null, true);
            fs.namespace().users().create("ada", null, false);
            fs.namespace().users().grant("ada", MOUNT, home, Privilege.WRITE);
            fs.namespace().users().grant("ada", MOUNT, other, Privilege.READ);
            Namespace ada = new AccessControl(fs.namespace(), false).as("ada");
            assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.transact(
                    Stream.concat(creates(home, 0, "a", "b", "c", "d").stream(),
                            creates(other, 0, "a", "b", "c", "d").stream()).toList(),
                    null)));
            assertEquals(List.of(), list(fs, home));
            allocatedByCreates(ada, home, "warm");
            long restricted = allocatedByCreates(ada, home, "a");
            long unrestricted = allocatedByCreates(fs.namespace(), home, "b");
            assertTrue(restricted < 1.3 * unrestricted, restricted + " and " + unrestricted + " bytes");
        }
    }

    private static long allocatedByCreates(Namespace namespace, long directory, String prefix) {
        List<Mutation> steps = creates(directory, 0,
                IntStream.range(100, 900).mapToObj(i -> prefix + i).toArray(String[]::new));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        namespace.transact(steps, null);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
