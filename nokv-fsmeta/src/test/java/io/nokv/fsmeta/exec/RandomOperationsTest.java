package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The namespace and {@link ModelFs} get the same operations and must give the same answers, to changes, to reads at the
 * latest version and to reads of snapshots; the check of all rows finds nothing.
 */
@Tag(Tier.INTEGRATION)
class RandomOperationsTest {
    private static final int OPERATIONS = 50_000;
    private static final int NODES = 3;
    private static final int RECENT = 40;
    /** Of so many comparisons of a tree one is of the counters, too. */
    private static final int TREES_PER_COUNT = 8;
    /** They have quotas that are never met, in the order in which these are listed. */
    private static final List<Long> OWNERS = List.of(QuotaScope.ofGroup(2), QuotaScope.ofUser(1));
    private static final Set<Reason> REFUSALS = EnumSet.of(Reason.NOT_FOUND, Reason.ALREADY_EXISTS,
            Reason.NOT_A_DIRECTORY, Reason.IS_A_DIRECTORY, Reason.NOT_EMPTY, Reason.INTO_ITSELF, Reason.QUOTA_EXCEEDED,
            Reason.INVALID_ARGUMENT, Reason.XATTR_NOT_FOUND, Reason.SESSION_NOT_FOUND);
    private static final int MOST_QUOTAS = 5;
    private static final int MOST_SESSIONS = 3;
    private static final int LARGE_TRANSACTION = 200;

    @ParameterizedTest
    @EnumSource(TestStore.class)
    @Tag(Tier.SYSTEM_CASES)
    void theNamespaceDoesWhatAPlainFileSystemDoes(TestStore store) throws Exception {
        Replay.run(getClass(), "theNamespaceDoesWhatAPlainFileSystemDoes", entropy -> {
            // About half of the transactions spill and commit in stages.
            try (NamespaceUnderTest fs = store == TestStore.KV
                    ? NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 3))
                    : store.namespace()) {
                new Run(store, fs, entropy).operations(store == TestStore.KV
                        ? Tier.size(OPERATIONS / 20, OPERATIONS / 2)
                        : Tier.size(OPERATIONS / 20, OPERATIONS / 5));
            }
        });
    }

    @Test
    void severalExecutorsDoTheSameWhileRegionsAndLeadersChange() throws Exception {
        Replay.run(getClass(), "severalExecutorsDoTheSameWhileRegionsAndLeadersChange", entropy -> {
            try (NamespaceUnderTest fs = NamespaceUnderTest.spread(TestStore.KV::open, NODES)) {
                new Run(TestStore.KV, fs, entropy).operations(Tier.size(OPERATIONS / 20, OPERATIONS / 2));
            }
        });
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    @Tag("slow")
    void theNamespaceDoesWhatAPlainFileSystemDoesForLong(TestStore store) throws Exception {
        Replay.run(getClass(), "theNamespaceDoesWhatAPlainFileSystemDoesForLong", entropy -> {
            for (int i = 0; i < Tier.soak(1, 20); i++) {
                try (NamespaceUnderTest fs = store.namespace()) {
                    new Run(store, fs, entropy).operations(OPERATIONS);
                }
            }
        });
    }

    /** One run; {@link #operations} is the story. */
    private static final class Run {
        private final TestStore store;
        private final NamespaceUnderTest fs;
        private final SeededEntropy entropy;
        private final RandomMutations mutations;
        private final Map<SnapshotInfo, ModelFs> snapshots = new LinkedHashMap<>();
        private final List<String> recent = new ArrayList<>();
        private final ModelFs model;
        private final Set<Reason> refusals = EnumSet.noneOf(Reason.class);
        private long requests;
        private final List<Long> sessions = new ArrayList<>();

        Run(TestStore store, NamespaceUnderTest fs, SeededEntropy entropy) {
            this.store = store;
            this.fs = fs;
            this.entropy = entropy;
            this.mutations = new RandomMutations(entropy, MOUNT).removingTrees();
            this.model = ModelFs.of(fs.clock.wallNanos());
        }

        private void onAllNodes(Consumer<NamespaceExecutor> action) {
            IntStream.range(0, NODES).mapToObj(fs::node).forEach(action);
        }

        void operations(int count) {
            OWNERS.forEach(owner -> fs.namespace().setQuota(MOUNT, owner, 1L << 60, 0));
            ColumnIndexModel.createAll(fs.namespace());
            // The end of a build changes the mount's settings, which would fail an open transaction.
            onAllNodes(NamespaceExecutor::awaitIndexes);
            try {
                for (int i = 0; i < count; i++) {
                    if (i == count / 2) {
                        meetRareRefusals();
                    }
                    if (fs.spread != null && i % 25 == 0) {
                        fs.spread.shuffle(entropy);
                    }
                    step();
                    if (i % 2_500 == 2_499) {
                        compareEverything();
                    }
                }
                compareEverything();
                // Only some runs try to change an entry of the trash.
                refusals.remove(Reason.NOT_PERMITTED);
                assertEquals(REFUSALS, refusals, "which refusals the run met");
            } catch (RuntimeException | Error e) {
                recent.forEach(System.err::println);
                throw e;
            }
        }

        private void step() {
            if (entropy.nextInt(3) > 0) {
                fs.clock.passNanos(entropy.nextInt(2_000_000));
            }
            int roll = entropy.nextInt(1_000);
            if (roll < 700) {
                change(mutations.next(model.size()));
            } else if (roll < 760) {
                transaction();
            } else if (roll < 940) {
                compareSome();
            } else if (roll < 955) {
                quota();
            } else if (roll < 965) {
                snapshot();
            } else if (roll < 968) {
                emptyTrash();
            } else if (roll < 971) {
                session();
            } else if (roll < 973) {
                index();
            } else if (roll < 999) {
                compareQuotas();
            } else {
                fs.reopen();
                note("reopen");
            }
        }

        /** What chance need not bring in a short run: a directory is moved below itself, and a symlink is to get another size. */
        private void meetRareRefusals() {
            setQuota(ROOT, 0, 0);
            FileName name = FileName.of("rare");
            change(new Mutation.Create(MOUNT, ROOT, name, NewInode.directory(0755)));
            long directory = fs.namespace().lookup(MOUNT, ROOT, name, 0).inode();
            change(new Mutation.Rename(MOUNT, ROOT, name, MOUNT, directory, name, Mutation.RenameMode.REPLACE));
            change(new Mutation.Create(MOUNT, directory, name, NewInode.symlink(new byte[]{'t'})));
            long link = fs.namespace().lookup(MOUNT, directory, name, 0).inode();
            change(new Mutation.SetAttr(MOUNT, link, null, null, null, 2L, null, null, null));
        }

        private void note(String what) {
            recent.add(what);
            if (recent.size() > RECENT) {
                recent.remove(0);
            }
        }

        private void change(Mutation mutation) {
            note(mutation.toString());
            RequestId id = entropy.nextInt(5) == 0 ? new RequestId(entropy.nextLong(), ++requests) : null;
            MutationResult result = null;
            Reason refused = null;
            try {
                result = fs.namespace().apply(mutation, id);
            } catch (NamespaceException e) {
                refused = e.reason();
            }
            long made = result == null ? 0 : madeBy(mutation, result, model);
            ModelFs.Outcome expected = model.apply(mutation, fs.clock.wallNanos(), () -> made);
            assertEquals(expected.refused(), refused, () -> "refusal of " + mutation);
            if (refused != null) {
                refusals.add(refused);
            }
            if (result != null) {
                assertEquals(Shape.of(expected.result()), Shape.of(result), () -> "answer to " + mutation);
                if (mutation instanceof Mutation.RemoveSubtree) {
                    reclaimed();
                }
                learn(mutation, made);
                if (id != null) {
                    MutationResult again = fs.namespace().apply(mutation, id);
                    assertEquals(Shape.of(result), Shape.of(again), "a retry gets the first answer");
                    assertEquals(result.version(), again.version());
                }
            }
        }

        private void learn(Mutation mutation, long made) {
            if (mutation instanceof Mutation.Create create) {
                mutations.made(made, create.inode().type() == FileType.DIRECTORY);
            } else if (mutation instanceof Mutation.RemoveSubtree && made != 0) {
                mutations.made(made, true);
            }
        }

        private long madeBy(Mutation mutation, MutationResult result, ModelFs before) {
            if (!(mutation instanceof Mutation.RemoveSubtree)) {
                return result.entry().inode();
            }
            try (NamespaceView view = fs.namespace().view(0)) {
                return madeInTrash(view, before);
            }
        }

        /** The directory that the trash has got; 0 when it is gone again. */
        private static long madeInTrash(NamespaceView view, ModelFs before) {
            return Stream.of(Inodes.TRASH, Inodes.RECLAIMED)
                    .flatMap(root -> all(view.scanEntries(MOUNT, EntryRange.of(root), false)).stream())
                    .map(Entry::inode)
                    .filter(inode -> before.attributes(inode) == null).findFirst().orElse(0L);
        }

        /** What is removed for good is gone before anything else happens. */
        private void reclaimed() {
            onAllNodes(NamespaceExecutor::awaitReclaimed);
            model.reclaim(fs.clock.wallNanos());
        }

        /** One begins, or the oldest ends. */
        private void session() {
            if (sessions.size() < MOST_SESSIONS) {
                long session = fs.namespace().createSession(MOUNT, "", Session.MAX_TTL_MILLIS).id();
                model.beginSession(session, fs.clock.wallNanos());
                sessions.add(session);
                mutations.session(session, true);
                note("began session " + session);
                return;
            }
            long session = sessions.removeFirst();
            fs.namespace().destroySession(MOUNT, session);
            onAllNodes(NamespaceExecutor::awaitSessionsEnded);
            model.endSession(session);
            mutations.session(session, false);
            note("ended session " + session);
        }

        /** Makes an index over one of the attributes, or takes one away. */
        private void index() {
            XattrName attribute = XattrName.of("user." + entropy.nextInt(2));
            boolean exists = fs.namespace().indexes(MOUNT).stream().anyMatch(i -> i.attribute().equals(attribute));
            note((exists ? "drop" : "create") + " index " + attribute);
            if (exists) {
                fs.namespace().dropIndex(MOUNT, attribute.toString());
            } else {
                fs.namespace().createIndex(MOUNT, attribute.toString(), attribute);
            }
            ColumnIndexModel.toggle(fs.namespace(), (int) requests);
            onAllNodes(NamespaceExecutor::awaitIndexes);
        }

        private void emptyTrash() {
            try (NamespaceView view = fs.namespace().view(0)) {
                for (Entry entry : all(view.scanEntries(MOUNT, EntryRange.of(Namespace.TRASH_INODE), false))) {
                    change(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, entry.name()));
                }
            }
        }

        /** Several changes in a transaction of the caller's, some of them undone, committed or not. */
        private void transaction() {
            ModelFs draft = model.copy();
            long now = fs.clock.wallNanos();
            List<Runnable> learned = new ArrayList<>();
            boolean commit = entropy.nextInt(4) > 0;
            try (NamespaceTxn txn = fs.namespace().begin()) {
                int steps = entropy.nextInt(100) == 0 ? LARGE_TRANSACTION : 1 + entropy.nextInt(6);
                int mark = txn.mark();
                ModelFs marked = draft.copy();
                for (int i = 0; i < steps; i++) {
                    Mutation mutation = mutations.next(draft.size());
                    note("in transaction: " + mutation);
                    MutationResult[] result = new MutationResult[1];
                    Reason refused = NamespaceUnderTest.refusal(() -> result[0] = txn.apply(mutation));
                    long made = result[0] == null
                            ? 0
                            : mutation instanceof Mutation.RemoveSubtree
                                    ? madeInTrash(txn, draft)
                                    : result[0].entry().inode();
                    ModelFs.Outcome expected = draft.apply(mutation, now, () -> made);
                    assertEquals(expected.refused(), refused, () -> "refusal in a transaction of " + mutation);
                    if (result[0] != null) {
                        assertEquals(Shape.of(expected.result()), Shape.of(result[0]));
                        learned.add(() -> learn(mutation, made));
                    }
                    if (entropy.nextInt(steps) == 0) {
                        note("in transaction: rollback to mark");
                        txn.rollbackTo(mark);
                        draft.become(marked.copy());
                        learned.clear();
                    }
                }
                compareTree(draft, txn);
                if (commit) {
                    txn.commit();
                }
            }
            if (commit) {
                model.become(draft);
                learned.forEach(Runnable::run);
                reclaimed();
            }
            note(commit ? "commit" : "dropped");
        }

        private void quota() {
            boolean many = model.quotas().size() >= MOST_QUOTAS;
            long scope = many ? model.quotas().firstKey() : mutations.directory();
            long bytes = many || entropy.nextInt(3) == 0 ? 0 : entropy.nextInt(8_000);
            long inodes = many || entropy.nextInt(3) == 0 ? 0 : entropy.nextInt(30);
            setQuota(scope, bytes, inodes);
        }

        private void setQuota(long scope, long bytes, long inodes) {
            note("quota of " + scope + " " + bytes + " " + inodes);
            Quota[] set = new Quota[1];
            Reason refused = NamespaceUnderTest
                    .refusal(() -> set[0] = fs.namespace().setQuota(MOUNT, scope, bytes, inodes));
            assertEquals(model.setQuota(scope, bytes, inodes), refused);
            if (refused == null) {
                assertEquals(quotaOf(model, scope, new ModelFs.Limit(bytes, inodes)), set[0]);
            }
        }

        private static Quota quotaOf(ModelFs model, long scope, ModelFs.Limit limit) {
            ModelFs.Used used = model.used(scope);
            return new Quota(MOUNT, scope, limit.bytes(), limit.inodes(), used.bytes(), used.inodes());
        }

        private static Quota ownedIn(ModelFs model, long owner) {
            List<Attributes> owned = model.everyInode().stream().filter(inode -> !Inodes.isRoot(inode))
                    .map(model::attributes)
                    .filter(a -> QuotaScope.isUser(owner)
                            ? QuotaScope.ofUser(a.uid()) == owner
                            : QuotaScope.ofGroup(a.gid()) == owner)
                    .toList();
            return new Quota(MOUNT, owner, 1L << 60, 0, owned.stream().mapToLong(Attributes::size).sum(), owned.size());
        }

        private void compareQuotas() {
            List<Quota> expected = new ArrayList<>();
            OWNERS.forEach(owner -> expected.add(ownedIn(model, owner)));
            model.quotas().forEach((scope, limit) -> expected.add(quotaOf(model, scope, limit)));
            assertEquals(expected, fs.namespace().quotas(MOUNT));
            ModelFs.Used all = model.used(ROOT);
            Quota root = fs.namespace().quota(MOUNT, ROOT);
            assertEquals(all, new ModelFs.Used(root.usedBytes(), root.usedInodes()));
        }

        private void snapshot() {
            if (snapshots.size() < 5) {
                long version = fs.namespace().readVersion();
                SnapshotInfo info = fs.namespace().snapshotSubtree(MOUNT, ROOT, "s" + requests);
                assertEquals(true, info.readVersion() >= version);
                snapshots.put(info, model.copy());
                note("snapshot " + info.readVersion());
                return;
            }
            SnapshotInfo oldest = snapshots.keySet().iterator().next();
            try (NamespaceView view = fs.namespace().view(oldest.readVersion())) {
                compareTree(snapshots.remove(oldest), view);
            }
            fs.namespace().retireSnapshot(MOUNT, oldest.rootInode(), oldest.readVersion());
            store.collect(fs);
            note("retired " + oldest.readVersion());
        }

        /** A few reads, of what is there and what is not. */
        private void compareSome() {
            long inode = mutations.anyInode();
            Attributes[] attributes = new Attributes[1];
            Reason refused = NamespaceUnderTest.refusal(() -> attributes[0] = fs.stat(inode));
            assertEquals(Shape.of(model.attributes(inode)), Shape.of(attributes[0]));
            assertEquals(attributes[0] == null ? Reason.NOT_FOUND : null, refused);
            FileName name = mutations.name();
            Entry[] entry = new Entry[1];
            assertEquals(model.lookupRefusal(inode, name),
                    NamespaceUnderTest.refusal(() -> entry[0] = fs.namespace().lookup(MOUNT, inode, name, 0)));
            Reason notListed = model.directoryRefusal(inode);
            List<Entry> listed = new ArrayList<>();
            assertEquals(notListed, NamespaceUnderTest.refusal(
                    () -> listed.addAll(fs.namespace().readDirPlus(MOUNT, inode, null, 1_000, 0).entries())));
            if (notListed == null) {
                assertEquals(Shape.of(model.list(inode)), Shape.of(listed));
            }
            if (entry[0] != null) {
                assertEquals(true, Shape.of(listed).contains(Shape.of(entry[0])));
            }
        }

        private static <T> List<T> all(Rows<T> rows) {
            List<T> out = new ArrayList<>();
            try (rows) {
                for (T row = rows.next(); row != null; row = rows.next()) {
                    out.add(row);
                }
            }
            return out;
        }

        private static void compareTree(ModelFs expected, NamespaceView view) {
            List<Entry> walked = all(view.walk(MOUNT, ROOT, 0)).stream().map(TreeEntry::entry).toList();
            assertEquals(Shape.of(expected.walk(ROOT)), Shape.of(walked));
            assertEquals(expected.xattrs(), all(view.scanXattrs(MOUNT, 0, 0)));
            compareTables(expected, view);
            ColumnIndexModel.compare(view.withoutTrash(), walked);
            for (XattrIndex index : view.indexes(MOUNT)) {
                List<InodeXattr> sorted = expected.xattrs().stream()
                        .filter(x -> x.xattr().name().equals(index.attribute()))
                        .sorted(Comparator.comparing((InodeXattr x) -> x.xattr().value(), Arrays::compareUnsigned)
                                .thenComparing(InodeXattr::inode))
                        .toList();
                assertEquals(sorted, all(view.findXattrs(MOUNT, index.attribute(), XattrValues.ALL)));
                assertEquals(sorted,
                        all(view.withoutTrash().findXattrs(MOUNT, index.attribute(), XattrValues.ALL)));
            }
            if (walked.size() % TREES_PER_COUNT == 0) {
                compareCounts(expected.entries(), all(view.countEntries(MOUNT, 0, 0)));
                compareCounts(expected.walk(ROOT), all(view.countBelow(MOUNT, ROOT, 0)));
                compareUsage(expected, view, ROOT);
                walked.stream().filter(e -> e.attributes().isDirectory()).skip(walked.size() / TREES_PER_COUNT % 16)
                        .limit(3).forEach(e -> compareUsage(expected, view, e.inode()));
            }
        }

        /** What is in the trash is in no table, however narrow the question. */
        private static void compareTables(ModelFs expected, NamespaceView view) {
            NamespaceView tables = view.withoutTrash();
            List<Long> every = expected.everyInode();
            Set<Long> shown = Set.copyOf(expected.inodes());
            assertEquals(every.stream().map(i -> Shape.of(shown.contains(i) ? expected.attributes(i) : null)).toList(),
                    tables.batchGetAttr(MOUNT, every).stream().map(Shape::of).toList());
            long some = every.get(every.size() / 2);
            assertEquals(expected.xattrs().stream().filter(x -> x.inode() == some).toList(),
                    all(tables.scanXattrs(MOUNT, some, some + 1)));
            assertEquals(shown.contains(some) ? 1 : 0, all(tables.scanInodes(MOUNT, some, some + 1)).size());
            for (long directory : every.stream().filter(i -> expected.list(i) != null).toList()) {
                List<Entry> listed = expected.list(directory);
                String hidden = Shape.of((Entry) null);
                assertEquals(
                        shown.contains(directory) ? Shape.of(listed) : Collections.nCopies(listed.size(), hidden),
                        Shape.of(tables.batchLookup(MOUNT,
                                listed.stream().map(e -> new EntryKey(directory, e.name())).toList())));
                int count = shown.contains(directory) ? listed.size() : 0;
                assertEquals(count, all(tables.scanEntries(MOUNT, EntryRange.of(directory), false)).size());
                assertEquals(count, all(tables.countEntries(MOUNT, directory, directory + 1)).stream()
                        .mapToLong(DirectoryCount::entries).sum());
            }
        }

        private static void compareUsage(ModelFs expected, NamespaceView view, long directory) {
            Map<Long, Attributes> below = new TreeMap<>(Map.of(directory, expected.attributes(directory)));
            expected.walk(directory).forEach(entry -> below.put(entry.inode(), entry.attributes()));
            long directories = below.values().stream().filter(Attributes::isDirectory).count();
            long bytes = below.values().stream().mapToLong(Attributes::size).sum();
            assertEquals(new DiskUsage(below.size() - directories, directories, bytes),
                    view.du(MOUNT, directory, () -> {}), () -> "usage of " + directory);
        }

        private static boolean hasLinks(List<Entry> entries, long directory) {
            return entries.stream().anyMatch(e -> e.parent() == directory && !e.attributes().isDirectory()
                    && e.attributes().linkCount() > 1);
        }

        private static void compareCounts(List<Entry> entries, List<DirectoryCount> counts) {
            Map<Long, DirectoryCount> byParent = new TreeMap<>();
            for (Entry entry : entries) {
                byParent.merge(entry.parent(), new DirectoryCount(entry.parent(), 1, entry.attributes().size()),
                        (a, b) -> new DirectoryCount(a.directory(), a.entries() + 1, a.bytes() + b.bytes()));
            }
            Map<Long, DirectoryCount> found = new TreeMap<>();
            for (DirectoryCount count : counts) {
                boolean known = count.bytes() != DirectoryCount.UNKNOWN;
                assertEquals(true, known || hasLinks(entries, count.directory()),
                        () -> "without hard links the bytes are known: " + count);
                found.put(count.directory(), known
                        ? count
                        : new DirectoryCount(count.directory(), count.entries(),
                                byParent.get(count.directory()).bytes()));
            }
            assertEquals(byParent, found);
            assertEquals(counts.size(), found.size());
        }

        /** The same entries side by side, with all fields and with each alone. */
        private static void compareBlocks(List<Entry> entries, NamespaceView view) {
            List<Set<Field>> choices = new ArrayList<>(List.of(EnumSet.allOf(Field.class)));
            for (Field field : Field.values()) {
                choices.add(EnumSet.of(field));
            }
            for (Set<Field> fields : choices) {
                int at = 0;
                try (Rows<EntryBlock> blocks = view.scanBlocks(MOUNT, EntryRange.ALL, fields)) {
                    for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                        for (int i = 0; i < block.count(); i++, at++) {
                            Entry entry = entries.get(at);
                            assertEquals(entry.name(), FileName.of(
                                    Arrays.copyOfRange(block.names(), block.nameFrom(i), block.nameTo(i))));
                            for (Field field : fields) {
                                assertEquals(number(field, entry), block.numbers(field)[i],
                                        () -> field + " of " + entry);
                            }
                        }
                    }
                }
                assertEquals(entries.size(), at);
            }
        }

        private static long number(Field field, Entry entry) {
            Attributes a = entry.attributes();
            return switch (field) {
                case PARENT -> entry.parent();
                case INODE -> a.inode();
                case TYPE -> a.type().code();
                case SIZE -> a.size();
                case MODE -> a.mode();
                case UID -> Integer.toUnsignedLong(a.uid());
                case GID -> Integer.toUnsignedLong(a.gid());
                case LINK_COUNT -> a.linkCount();
                case ATIME -> a.atimeNs();
                case MTIME -> a.mtimeNs();
                case CTIME -> a.ctimeNs();
                case CREATED -> a.createdNs();
                case VERSION -> a.version();
                // These operations store no source facts.
                case ALLOCATED_BYTES -> -1;
                case OWNER_NAME, GROUP_NAME, SOURCE_INODE, SOURCE_BIRTH, SOURCE_CTIME, MOUNT_POINT, UNREAD, EXCLUDED ->
                    0;
            };
        }

        private void compareEverything() {
            try (NamespaceView view = fs.namespace().view(0)) {
                compareTree(model, view);
                List<Entry> entries = all(view.scanEntries(MOUNT, EntryRange.ALL, true));
                assertEquals(Shape.of(model.entries()), Shape.of(entries));
                compareBlocks(entries, view);
                List<Attributes> inodes = all(view.scanInodes(MOUNT, 0, 0));
                assertEquals(model.inodes().stream().map(i -> Shape.of(model.attributes(i))).toList(),
                        inodes.stream().map(Shape::of).toList());
                for (TreeEntry at : all(view.walk(MOUNT, ROOT, 0))) {
                    byte[] path = new byte[at.path().length + 1];
                    path[0] = '/';
                    System.arraycopy(at.path(), 0, path, 1, at.path().length);
                    assertEquals(Shape.of(at.entry()), Shape.of(view.lookupPath(MOUNT, path, false)));
                    Entry byPath = view.lookupPath(MOUNT, view.pathOf(MOUNT, at.entry().inode()), false);
                    assertEquals(at.entry().inode(), byPath.inode());
                }
            }
            compareQuotas();
            assertEquals(Collections.emptyList(), Fsck.findings(fs.runner.latest(), 10));
            for (Map.Entry<SnapshotInfo, ModelFs> snapshot : snapshots.entrySet()) {
                try (NamespaceView view = fs.namespace().view(snapshot.getKey().readVersion())) {
                    compareTree(snapshot.getValue(), view);
                }
            }
            assertNull(NamespaceUnderTest.refusal(() -> fs.namespace().mounts()));
        }
    }
}
