package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.TreeImage.Node;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Random changes of a draft and its origin, and the checks of their merges and rollbacks. A check reads the versions just before and at the commit,
 * so other writers may run at any time. Every step can be repeated on another node after a failure. The steps of one merge or rollback run in order.
 */
public final class DraftModel {
    public static final String BLOBS_RULE = "the lifetime of blobs";
    private static final String MOUNT = "m";
    /** Its snapshots keep the rows that a check needs, but no blob of the other mount. */
    private static final String AUDIT_MOUNT = "audit";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final int MAX_ENTRIES = 25;
    private static final int MAX_SNAPSHOTS = 2;
    private static final Set<Reason> RACES = EnumSet.of(Reason.NOT_FOUND, Reason.ALREADY_EXISTS, Reason.NOT_EMPTY,
            Reason.IS_A_DIRECTORY, Reason.NOT_A_DIRECTORY, Reason.INTO_ITSELF, Reason.BLOB_NOT_FOUND,
            Reason.VERSION_TOO_OLD);

    /** An executor with its store. */
    public record Server(NamespaceExecutor namespace, TxnRunner runner) {
        private NamespaceReads at(long version) {
            return new NamespaceReads(runner.viewAt(version), 1, MOUNT);
        }
    }

    private final IntUnaryOperator random;
    private final BiConsumer<String, String> broken;
    private final Map<String, Integer> tally = new TreeMap<>();
    private final Set<BlobId> released = new TreeSet<>();
    private final List<Long> snapshots = new ArrayList<>();
    private long origin;
    private long draft;
    private long outside;
    private int counter;
    /** The origin after the last two merges, by the base version that each has set. */
    private final Map<Long, TreeImage> mergedOrigins = new TreeMap<>();

    // The merge or rollback in flight.
    private long startVersion;
    private long baseVersion;
    private MergeOptions options = MergeOptions.DEFAULT;
    private @Nullable MergeResult merged;
    private long rollbackVersion;
    private long rolledBackAt;

    /**
     * @param random returns a number below its argument
     * @param broken receives the name of a broken rule and the details, and throws
     */
    public DraftModel(IntUnaryOperator random, BiConsumer<String, String> broken) {
        this.random = random;
        this.broken = broken;
    }

    /** Returns a store in which the blob collector overlooks drafts. */
    public static TxnRunner withBasesIgnoredByTheCollector(TxnRunner store) {
        byte[] drafts = Keys.settings(1, RowKind.DRAFT);
        return new ForwardingTxnRunner(store) {
            @Override
            public Txn begin() {
                return new ForwardingTxn(store.begin()) {
                    @Override
                    public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
                        return txn.scan(Arrays.equals(from, drafts) ? Keys.draft(1, Long.MAX_VALUE) : from, to,
                                reverse);
                    }
                };
            }
        };
    }

    public Map<String, Integer> tally() {
        return tally;
    }

    public List<Long> directories() {
        return List.of(origin, draft, outside);
    }

    private void count(String what) {
        tally.merge(what, 1, Integer::sum);
    }

    private void rule(boolean holds, String name, Supplier<String> details) {
        if (!holds) {
            broken.accept(name, details.get());
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.applyAsInt(choices.size()));
    }

    private static long mkdir(Namespace namespace, String name) {
        return namespace.transact(
                List.of(new MayFail(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.directory(0755)))),
                null).getFirst().entry().inode();
    }

    public void createOrigin(Server server) {
        server.namespace.registerMount(MOUNT);
        server.namespace.registerMount(AUDIT_MOUNT);
        server.namespace.retention().setKeepsHistory(true);
        origin = mkdir(server.namespace, "origin");
        outside = mkdir(server.namespace, "outside");
    }

    public void createDraft(Server server) {
        Drafts drafts = server.namespace.drafts();
        draft = (drafts.list(MOUNT).isEmpty()
                ? drafts.create(MOUNT, origin, 0, ROOT, FileName.of("draft"), _ -> {})
                : drafts.list(MOUNT).getFirst()).inode();
    }

    /** Makes one random change, unless it turns out to be impossible. */
    public void change(Server server, boolean inDraft) {
        unless(RACES, () -> {
            TreeImage tree = TreeImage.read(server.at(server.runner.readVersion()), inDraft ? draft : origin);
            server.namespace.transact(steps(server.namespace, List.copyOf(tree.nodes().values())), null);
            count(inDraft ? "Changes of the draft" : "Changes of the origin");
        });
    }

    /** Moves, removes or replaces the entry at one path on both sides, each in a random way. Independent changes rarely meet like this. */
    public void changeBoth(Server server) {
        unless(RACES, () -> {
            NamespaceReads now = server.at(server.runner.readVersion());
            List<TreeImage> sides = List.of(TreeImage.read(now, draft), TreeImage.read(now, origin));
            List<String> shared = sides.getFirst().nodes().keySet().stream()
                    .filter(path -> !path.isEmpty() && sides.getLast().get(path) != null).toList();
            if (!shared.isEmpty()) {
                String path = any(shared);
                boolean removesParent = path.lastIndexOf('/') > 0 && random.applyAsInt(3) == 0;
                sides.forEach(
                        side -> server.namespace.transact(vacate(server.namespace, side, path, removesParent), null));
                count("Changes of both sides");
            }
        });
    }

    /** Replaces the entries of one directory on both sides by a new partition, as two jobs that rewrite a table do. */
    void rewriteBoth(Server server) {
        NamespaceReads now = server.at(server.runner.readVersion());
        List<TreeImage> sides = List.of(TreeImage.read(now, draft), TreeImage.read(now, origin));
        String table = any(sides.getFirst().nodes().keySet().stream()
                .filter(path -> sides.stream().allMatch(side -> side.isDirectory(path))).toList());
        for (TreeImage side : sides) {
            List<Mutation> steps = new ArrayList<>();
            side.nodes().values().stream().filter(node -> node.parent() == side.inode(table))
                    .forEach(node -> steps.add(new Mutation.RemoveSubtree(MOUNT, node.parent(), node.name())));
            steps.add(new Mutation.Create(MOUNT, side.inode(table), FileName.of("p" + random.applyAsInt(2)),
                    NewInode.directory(0755)));
            steps.add(new Mutation.Create(MOUNT, Mutation.resultOf(steps.size() - 1), FileName.of("f" + counter++),
                    NewInode.file(0644)));
            steps.add(write(server.namespace, Mutation.resultOf(steps.size() - 1)));
            server.namespace.transact(steps, null);
        }
        count("Rewrites by both sides");
    }

    private List<Mutation> vacate(Namespace namespace, TreeImage side, String path, boolean removesParent) {
        Node node = side.get(path);
        FileName name = FileName.of("n" + random.applyAsInt(6));
        List<Mutation> steps = new ArrayList<>();
        steps.add(random.applyAsInt(2) == 0
                ? new Mutation.RemoveSubtree(MOUNT, node.parent(), node.name())
                : new Mutation.Rename(MOUNT, node.parent(), node.name(), MOUNT, side.inode(""), name,
                        Mutation.RenameMode.REPLACE));
        if (removesParent) {
            Node parent = side.get(path.substring(0, path.lastIndexOf('/')));
            steps.add(new Mutation.RemoveSubtree(MOUNT, parent.parent(), parent.name()));
        } else if (node.isDirectory() && random.applyAsInt(3) > 0) {
            steps.add(new Mutation.Create(MOUNT, node.parent(), node.name(), NewInode.directory(0755)));
            steps.add(new Mutation.Create(MOUNT, Mutation.resultOf(1), name, NewInode.file(0644)));
            steps.add(write(namespace, Mutation.resultOf(2)));
        }
        return steps;
    }

    /** Runs a step that may fail for one of these reasons. */
    private static void unless(Set<Reason> reasons, Runnable step) {
        try {
            step.run();
        } catch (NamespaceException | NokvException e) {
            Reason reason = e instanceof NokvException below
                    ? Reason.of(below.code())
                    : ((NamespaceException) e).reason();
            if (!reasons.contains(reason)) {
                throw e;
            }
        }
    }

    /** An earlier attempt may still retire the snapshot. */
    private static void retire(Server server, SnapshotInfo snapshot) {
        unless(Set.of(Reason.SNAPSHOT_NOT_FOUND), () -> server.namespace.retireSnapshot(snapshot.mount(),
                snapshot.rootInode(), snapshot.readVersion(), true));
    }

    private List<Mutation> steps(Namespace namespace, List<Node> nodes) {
        long parent = any(nodes.stream().filter(Node::isDirectory).toList()).inode();
        FileName name = FileName.of(String.valueOf((char) ('a' + random.applyAsInt(5))));
        Node node = any(nodes);
        Node other = any(nodes);
        int dice = nodes.size() > MAX_ENTRIES ? 6 + random.applyAsInt(14) : random.applyAsInt(20);
        if (dice < 3 || (node.inode() == nodes.getFirst().inode() && dice > 7)) {
            return List.of(new Mutation.Create(MOUNT, parent, name, NewInode.file(0644)),
                    write(namespace, Mutation.resultOf(0)));
        }
        Mutation remove = new Mutation.RemoveSubtree(MOUNT, node.parent(), node.name());
        return switch (dice) {
            case 3, 4 -> List.of(new Mutation.Create(MOUNT, parent, name, NewInode.directory(0755)));
            case 5 -> List.of(new Mutation.Create(MOUNT, parent, name, NewInode.symlink(name.bytes())));
            case 6 -> List.of(new Mutation.SetXattr(MOUNT, node.inode(), XattrName.of("user.label"),
                    Integer.toString(counter++ % 3).getBytes(StandardCharsets.UTF_8), Mutation.XattrMode.ANY));
            case 7 -> List.of(new Mutation.SetAttr(MOUNT, node.inode(), 0700 + random.applyAsInt(3), null, null, null,
                    null, null, null));
            case 8, 9 -> List.of(node.attributes().type() == FileType.FILE ? write(namespace, node.inode()) : remove);
            case 10 -> List.of(new Mutation.Link(MOUNT, node.inode(), parent, name));
            case 11 -> List.of(new Mutation.Link(MOUNT, node.inode(), outside, name));
            case 12, 13, 14 -> List.of(new Mutation.Rename(MOUNT, node.parent(), node.name(), MOUNT, parent, name,
                    Mutation.RenameMode.REPLACE));
            case 15 -> List.of(other.inode() == nodes.getFirst().inode()
                    ? new Mutation.Unlink(MOUNT, outside, name)
                    : new Mutation.Rename(MOUNT, node.parent(), node.name(), MOUNT, other.parent(), other.name(),
                            Mutation.RenameMode.EXCHANGE));
            case 16 -> List.of(remove, new Mutation.Create(MOUNT, node.parent(), node.name(),
                    node.isDirectory() && random.applyAsInt(2) == 0 ? NewInode.file(0644) : NewInode.directory(0755)));
            case 17 -> List.of(new Mutation.Rename(MOUNT, node.parent(), node.name(), MOUNT, parent, name,
                    Mutation.RenameMode.NO_REPLACE),
                    new Mutation.Create(MOUNT, node.parent(), node.name(), NewInode.directory(0755)));
            default -> List.of(node.isDirectory() ? remove : new Mutation.Unlink(MOUNT, node.parent(), node.name()));
        };
    }

    /** Returns a write of a new blob. Some lists of extents are too long to be stored with the file's content row. */
    private Mutation write(Namespace namespace, long file) {
        BlobId blob = namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        List<Extent> extents = ContentFixture.sparse(0, random.applyAsInt(8) == 0 ? 40 : 1, blob);
        return new Mutation.WriteContent(MOUNT, file, new ContentChange.Replace(Content.ofExtents(100, extents)));
    }

    private void keepHistory(Server server) {
        startVersion = server.namespace.snapshotSubtree(AUDIT_MOUNT, ROOT, "").readVersion();
    }

    private static void releaseHistory(Server server) {
        server.namespace.snapshots(AUDIT_MOUNT).forEach(snapshot -> retire(server, snapshot));
    }

    /** Reviews the draft: chooses the version to merge, and checks its diff. */
    public void review(Server server) {
        keepHistory(server);
        DraftInfo info = server.namespace.drafts().get(MOUNT, draft);
        baseVersion = info.baseVersion();
        options = MergeOptions.DEFAULT.withVersion(startVersion)
                .withWinner(any(List.of(Winner.NONE, Winner.NONE, Winner.DRAFT, Winner.DRAFT, Winner.ORIGIN)));
        checkDiff(server, info.base(), info.at(startVersion));
        checkDiff(server, new TreeRef(MOUNT, origin, baseVersion), info.at(startVersion));
    }

    private void checkDiff(Server server, TreeRef from, TreeRef to) {
        TreeImage before = TreeImage.read(server.at(from.version()), from.directory());
        TreeImage after = TreeImage.read(server.at(to.version()), to.directory());
        Set<String> found = new TreeSet<>();
        try (Rows<Difference> rows = server.namespace.diffTrees(from, to, _ -> {})) {
            for (Difference row = rows.next(); row != null; row = rows.next()) {
                String path = PlainTree.text(row.pathAfter() == null ? row.pathBefore() : row.pathAfter());
                found.add(path.isEmpty() ? "" : "/" + path);
            }
        }
        Set<String> expected = TreeImage.paths(before, after);
        expected.removeIf(path -> Objects.equals(before.value(path), after.value(path)));
        rule(found.equals(expected), "the result of a diff", () -> found + " instead of " + expected);
    }

    public void merge(Server server, LongConsumer progress) {
        merged = null;
        try {
            merged = server.namespace.drafts().merge(MOUNT, draft, options, progress);
        } catch (NamespaceException e) {
            // Nothing keeps the blobs of the reviewed version, but the merge must then fail as a whole.
            boolean lostBlobs = e.reason() == Reason.VERSION_TOO_OLD && e.getMessage().contains("blobs");
            if (!lostBlobs) {
                throw e;
            }
            count("Merges of an expired version");
        }
    }

    public void checkMerge(Server server) {
        long now = server.runner.readVersion();
        long committed = server.runner.viewAt(now).versionOf(Keys.draft(1, draft));
        long base = DraftTable.list(server.runner.viewAt(now), new Mounts.Registered(MOUNT, 1)).getFirst()
                .baseVersion();
        boolean hasCommitted = base != baseVersion;
        long before = hasCommitted ? committed - 1 : now;
        TreeImage originAtBase = TreeImage.read(server.at(baseVersion), origin);
        MergeOracle oracle = new MergeOracle(TreeImage.read(server.at(baseVersion), draft),
                TreeImage.read(server.at(options.version()), draft), TreeImage.read(server.at(before), origin),
                originAtBase, mergedOrigins.getOrDefault(baseVersion, originAtBase));
        MergeResult result = merged;
        if (hasCommitted) {
            checkCommitted(server, oracle, committed);
        } else if (result != null) {
            rule(!result.merged() || baseVersion == options.version(), "the result of a merge", () -> "it is lost");
            if (TreeImage.read(server.at(startVersion), origin).isUntouchedIn(oracle.origin())) {
                String problem = oracle.checkConflicts(result.conflicts());
                rule(problem == null, "the conflicts of a merge", () -> problem + oracle);
                count("Rejected merges");
            }
        }
        rule(!hasCommitted || base == options.version(), "the base of a draft", () -> "it is " + base);
    }

    private void checkCommitted(Server server, MergeOracle oracle, long committed) {
        TreeImage after = TreeImage.read(server.at(committed), origin);
        MergeResult result = merged;
        boolean hasResult = result != null && result.commitVersion() == committed;
        List<MergeConflict> conflicts = hasResult ? result.conflicts() : List.of();
        String problem = hasResult || options.winner() == Winner.NONE
                ? Optional.ofNullable(oracle.checkConflicts(conflicts))
                        .orElseGet(() -> oracle.checkResult(after, conflicts, options.winner()))
                : oracle.checkDecided(after, options.winner());
        rule(problem == null, "the result of a merge", () -> problem + oracle + "\nresult:" + after);
        if (options.winner() == Winner.NONE
                || (hasResult && (conflicts.isEmpty() || options.winner() == Winner.ORIGIN))) {
            String lost = oracle.checkIdentities(after, conflicts);
            rule(lost == null, "the result of a merge",
                    () -> lost + " with " + conflicts + oracle + "\nresult:" + after);
        }
        mergedOrigins.keySet().retainAll(Set.of(baseVersion));
        mergedOrigins.put(options.version(), after);
        checkSurroundings(server, committed);
        count(conflicts.isEmpty() ? "Merges" : "Merges won by " + options.winner());
        if (!hasResult) {
            count("Merges with a lost response");
        }
    }

    /** Checks that a commit has deleted no inode of the origin, and has changed nothing outside it. */
    private void checkSurroundings(Server server, long committed) {
        NamespaceReads before = server.at(committed - 1);
        NamespaceReads after = server.at(committed);
        TreeImage.read(before, origin).nodes().forEach((path, node) -> rule(after.inode(node.inode()) != null,
                "the use of the trash", () -> path + " was deleted"));
        for (long top : List.of(outside, draft)) {
            TreeImage was = TreeImage.read(before, top);
            TreeImage is = TreeImage.read(after, top);
            rule(was.values("").equals(is.values("")) && was.nodes().keySet().stream().allMatch(
                    path -> was.get(path).attributes().linkCount() == is.get(path).attributes().linkCount()),
                    "the bounds of a merge", () -> was + "\nbecame" + is);
        }
    }

    /** Takes a fixed snapshot of the origin for later rollbacks, and retires the oldest. */
    public void snapshot(Server server) {
        snapshots
                .add(server.namespace.createFixedSnapshot(MOUNT, origin, "v" + counter++, "", "", false).readVersion());
        if (snapshots.size() > MAX_SNAPSHOTS) {
            snapshots.removeFirst();
        }
        for (SnapshotInfo snapshot : server.namespace.snapshots(MOUNT)) {
            if (!snapshots.contains(snapshot.readVersion())) {
                retire(server, snapshot);
            }
        }
    }

    /** Rolls the origin back to a snapshot, or makes it like the draft's base, whose inodes are all different. */
    public void rollBack(Server server, LongConsumer progress) {
        keepHistory(server);
        boolean toBase = snapshots.isEmpty() || random.applyAsInt(3) == 0;
        baseVersion = toBase ? server.namespace.drafts().get(MOUNT, draft).baseVersion() : 0;
        rollbackVersion = toBase ? baseVersion : any(snapshots);
        rolledBackAt = (toBase
                ? server.namespace.rollback(MOUNT, draft, rollbackVersion, origin, null, progress)
                : server.namespace.rollback(MOUNT, "/origin".getBytes(StandardCharsets.UTF_8), rollbackVersion,
                        progress))
                .commitVersion();
    }

    public void checkRollback(Server server) {
        TreeImage wanted = TreeImage.read(server.at(rollbackVersion), baseVersion == 0 ? origin : draft);
        TreeImage started = TreeImage.read(server.at(startVersion), origin);
        TreeImage before = TreeImage.read(server.at(Math.max(startVersion, rolledBackAt - 1)), origin);
        TreeImage after = TreeImage.read(server.at(rolledBackAt), origin);
        for (String path : TreeImage.paths(wanted, after)) {
            // A concurrent change of a path that the rollback has not read counts as later than the rollback.
            boolean isConcurrent = Stream.of(path, pathBefore(path, before, after))
                    .anyMatch(was -> Objects.equals(before.value(was), after.value(path))
                            && (!started.stamp(was).equals(before.stamp(was))
                                    || TreeImage.paths(started, before).stream()
                                            .anyMatch(above -> TreeImage.isAtOrBelow(was, above)
                                                    && started.inode(above) != before.inode(above))));
            rule(Objects.equals(wanted.value(path), after.value(path)) || isConcurrent,
                    "the result of a rollback",
                    () -> path + "\nwanted:" + wanted + "\nbefore:" + before + "\nafter:" + after);
        }
        checkSurroundings(server, rolledBackAt);
        count("Rollbacks");
    }

    /** Returns what a path was before a rollback, which may have renamed a directory above it. */
    private static String pathBefore(String path, TreeImage before, TreeImage after) {
        for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
            String above = path.substring(0, end);
            if (after.isDirectory(above) && !before.pathsOf(after.inode(above)).isEmpty()) {
                return before.pathsOf(after.inode(above)).getFirst() + path.substring(end);
            }
        }
        return path;
    }

    /** Ends a merge or a rollback. */
    public void finish(Server server) {
        releaseHistory(server);
    }

    /** Runs the collector, and deletes the blobs that it releases. */
    public void drain(Server server) {
        server.namespace.collectBlobs();
        List<BlobId> blobs = server.namespace.contents().released(MOUNT, null, Namespace.MAX_PAGE);
        blobs.stream().filter(released::add).forEach(_ -> count("Released blobs"));
        server.namespace.contents().acknowledge(MOUNT, blobs);
    }

    /** Checks that the two trees, the base and the snapshots have their blobs. No merge may be in flight. */
    public void checkBlobs(Server server) {
        Set<BlobId> gone = Set.copyOf(released);
        Consumer<TreeRef> check = tree -> TreeImage.read(server.at(tree.version()), tree.directory()).nodes()
                .forEach((path, node) -> rule(Collections.disjoint(node.blobs(), gone), BLOBS_RULE,
                        () -> path + " of " + tree + " has lost a blob of " + node.blobs()));
        List<DraftInfo> drafts = new ArrayList<>();
        // Nothing holds the latest version, and a fault can outlast the retention.
        unless(Set.of(Reason.VERSION_TOO_OLD), () -> {
            drafts.addAll(server.namespace.drafts().list(MOUNT));
            long now = server.runner.readVersion();
            Stream.of(draft, origin).forEach(top -> check.accept(new TreeRef(MOUNT, top, now)));
        });
        drafts.forEach(info -> check.accept(info.base()));
        snapshots.forEach(version -> check.accept(new TreeRef(MOUNT, origin, version)));
    }
}
