package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.Mirror;
import io.nokv.load.follow.Problems;
import io.nokv.load.input.InputException;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.labels.MovedLabels;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TreeEdits;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors a local tree. A path is deleted only if it is still absent at a second look, with the events up to then applied. So an entry that was renamed
 * just before the first look is renamed in the namespace too, and keeps its labels.
 */
public final class LocalMirror implements Mirror {
    private static final int PATHS_PER_STEP = 5_000;
    /** Events wait for the running slice of a comparison. */
    private static final int MAX_BATCHES_PER_SLICE = 4;

    /** The host of a checkpoint while the recorded mounts may come from several hosts. */
    private static final String SEVERAL_HOSTS = "/";
    private static final long CHECK_MILLIS = 1_000;

    private static final String UNREFRESHED = "unrefreshed";

    /** The ways to learn of changes from the kernel. */
    public enum Watching {
        NONE, INOTIFY
    }

    /**
     * The machine on which the source is read.
     *
     * @param opener opens the calls for one thread
     * @param hangMillis the duration from which a call counts as hung
     */
    public record Host(String name, Supplier<Posix> opener, long hangMillis) {}

    /**
     * A path that was absent at the time {@code seen}.
     *
     * @param since the time of the hint that led to it, or {@link Hints#NEVER} if only a comparison found it
     * @param finder that comparison
     */
    private record Absence(long seen, long since, @Nullable Comparison finder) {}

    private final ImportOptions source;
    private final Context context;
    private final TemporarySpace scratch;
    private final Problems problems;
    private final Hints hints;
    private final LoadOptions options;
    private final LoadCounters counters;
    private final SourceCalls calls;
    private final DirectoryLister lister;
    private final String host;
    private final Checkpoint inherited;
    private final LocalEntries entries;
    private final MountPoints mounts;
    private final Callbacks callbacks = new Callbacks();
    private final MountTable mountTable = new MountTable();
    private final PathReader reader;
    private final MirrorWriter writer;
    private final TreeEdits edits;
    private final IdentityMap identities;
    private final LostNames lostNames;
    private final DirectoryMoves moves;
    private final Renames renames;
    private final RecentMoves recent;

    private final Set<MovedLabels> unsettled = ConcurrentHashMap.newKeySet();
    private final @Nullable WatchTree watches;
    private final Arrivals arrivals;
    private final AttachedDirectories attached;
    private final DeferredPaths deferred;
    private final SourceMonitor monitor;
    /** The running comparisons by their roots. */
    private final Map<String, Comparison> comparisons = new ConcurrentSkipListMap<>();
    /** The last finished comparison of the whole source. */
    private @Nullable Comparison finished;
    private final Map<String, Absence> absences = new LinkedHashMap<>();

    private long polled;
    /** Whether the last finished comparison has read the source from its top. */
    private boolean hasCoverage;
    /** No hint that is being applied is older. */
    private volatile long oldestHint;

    public LocalMirror(ImportOptions source, Watching watching, Context context, TemporarySpace scratch, Host host) {
        context.target().scan().setExclusions(RecordedExclusions.of(source));
        LoadOptions given = context.options();
        SourceScans scans = context.scans();
        this.host = host.name();
        this.inherited = Checkpoint.decode(scans.progress().checkpoint());
        this.source = source;
        this.context = context;
        this.scratch = scratch;
        this.problems = context.problems();
        this.hints = context.hints();
        this.oldestHint = hints.now();
        // No directory is pruned, but an entry replaces one of another type.
        this.options = new LoadOptions(true, true, false, given.batch(), given.inFlight()).withToken(given.token());
        this.entries = new LocalEntries(source, (path, cause) -> unreadable(BytePaths.of(path), cause, true));
        this.calls = new SourceCalls(entries, mountTable, host.opener(), host.hangMillis(), hints::now);

        this.mounts = new MountPoints(context.memo(), source.forgottenMounts());
        this.reader = new PathReader(source, entries, calls, mounts, callbacks, this::storedPaths);
        this.monitor = new SourceMonitor(calls, entries, mountTable, mounts, context);
        this.writer = new MirrorWriter(source, context, options, entries, calls, mounts, reader, comparisons, unsettled,
                callbacks);
        writer.isOtherHost = !inherited.host().isEmpty() && !inherited.host().equals(host.name());
        this.counters = writer.counters;
        this.edits = writer.edits;
        this.identities = writer.identities;
        this.lostNames = new LostNames(identities, reader, edits);
        this.renames = new Renames(edits, entries, calls::status, watching == Watching.NONE);
        DirectoryMover mover = new DirectoryMover(edits, entries, calls::status);
        this.moves = new DirectoryMoves(identities, reader, edits, mover, writer::hasStableInodes,
                found -> renames.apply(found, problems, this::setAside));
        this.recent = new RecentMoves(
                () -> new MovedLabels(edits, versionAt(oldestHint), scratch, unsettled, identities),
                hints::now);
        this.arrivals = new Arrivals(newSweep(), hints);
        this.attached = new AttachedDirectories(edits, entries, calls, mountTable, () -> {
            monitor.check();
            return AttachedDirectories.newMounts(edits, mountTable);
        });
        this.deferred = new DeferredPaths(attached, mover, arrivals, callbacks, context);
        this.watches = watching == Watching.NONE ? null : new WatchTree(hints);
        this.lister = new DirectoryLister(calls, entries, watches, callbacks, monitor::watchFailed);
    }

    private Sweep newSweep() {
        return new Sweep(edits, this::names, Math.clamp(options.inFlight(), 2, MAX_BATCHES_PER_SLICE) * options.batch(),
                hints::now);
    }

    /** Returns a version of the database from about a time of {@link Hints#now}. */
    private long versionAt(long time) {
        return context.namespace().readVersion()
                - (TimeUnit.NANOSECONDS.toMillis(hints.now() - time) << Identifiers.VERSION_LOGICAL_BITS);
    }

    private final class Callbacks implements MirrorWriter.Owner {
        @Override
        public void unreadable(String path, PosixException cause) {
            String tree = Objects.requireNonNullElse(calls.hungTree(path), path);
            boolean isMountPoint = !tree.isEmpty() && mountTable.mountPointOf(tree).equals(tree);
            if (isMountPoint && source.oneFileSystem()) {
                problems.skipped(BytePaths.shown(tree), String.valueOf(cause.getMessage()));
                return;
            }
            if (!cause.isDenied()) {
                comparisons.values().forEach(each -> each.isPartial = true);
            }
            LocalMirror.this.unreadable(tree, String.valueOf(cause.getMessage()), cause.isDenied());
        }

        @Override
        public void unmounted(String path) {
            comparisons.values().forEach(each -> each.lacksMounts = true);
            LocalMirror.this.unreadable(path, MissingMounts.message(entries.shown(BytePaths.bytes(path))), false);
        }

        @Override
        public void conflict(String path, String cause) {
            LocalMirror.this.unreadable(path, cause, true);
        }

        @Override
        public MovedLabels labelsFor(long since) {
            return recent.labelsFor(since);
        }

        @Override
        public boolean hasArrivals() {
            return arrivals.mayHideMoves();
        }
    }

    private void unreadable(String path, String cause, boolean isDenied) {
        for (Comparison each : comparisons.values()) {
            each.hasFailed = true;
            if (!isDenied && BytePaths.isWithin(path, each.scan.root())) {
                each.unfinished.add(path);
            }
        }
        if (isDenied) {
            problems.skipped(BytePaths.shown(path), cause);
        } else {
            problems.unread(path, true, cause);
        }
    }

    private Set<String> storedPaths(Set<String> paths) {
        return edits.find(paths).keySet();
    }

    @Override
    public void poll() {
        // An entry that went into an arrival left before that was swept, so its hint was taken by the last poll at the latest.
        oldestHint = Math.min(polled == 0 ? oldestHint : polled, pendingSince());
        polled = hints.now();
        arrivals.polled(polled, oldestHint, unlistedSince() == Hints.NEVER);
        if (watches != null) {
            watches.poll();
        }
    }

    @Override
    public void checkSource() {
        monitor.check();
    }

    @Override
    public long checkIntervalMillis() {
        return CHECK_MILLIS;
    }

    @Override
    public boolean receivesEvents() {
        return watches == null || monitor.isFullyWatched();
    }

    /** The hints for both paths of the move remain, and delete the entry at the old one. */
    private void setAside(Hints.Move move, String cause) {
        problems.rejected(move.to(), "cannot rename " + entries.shown(BytePaths.bytes(move.from())) + " to "
                + entries.shown(BytePaths.bytes(move.to())) + ": " + cause);
    }

    @Override
    public void apply(Hints.Batch batch) {
        writer.startBatch(batch.since());
        List.copyOf(batch.paths().keySet()).stream().gather(Gatherers.windowFixed(PATHS_PER_STEP))
                .flatMap(paths -> lostNames.remainingNames(paths).stream())
                .forEach(name -> batch.paths().putIfAbsent(name, false));
        renames.apply(batch.moves(), problems, this::setAside);
        batch.paths().keySet().stream().sorted().gather(Gatherers.windowFixed(PATHS_PER_STEP)).forEach(paths -> {
            State state = reader.read(paths);
            List<String> directories = paths.stream().filter(state.directories()::containsKey).toList();
            Map<String, Entry> stored = edits
                    .find(directories.stream().filter(path -> !batch.paths().getOrDefault(path, true)).toList());
            for (String path : directories) {
                Entry old = stored.get(path);
                if (problems.forgetSkipped(path) || batch.paths().getOrDefault(path, true)
                        || edits.directory(stored, path) == 0
                        || (old != null && old.attributes().facts().scanState() != SourceFacts.ScanState.READ)) {

                    arrivals.add(path, true, batch.since());
                }
            }
            write(state, batch.since(), null, true);
        });
    }

    /** Calls {@link MirrorWriter#write}, and notes the absent entries for a second read. */
    private void write(State state, long since, @Nullable Comparison comparison, boolean hasFewNames) {
        writer.write(state, since, comparison, hasFewNames, moves, deferred);
        boolean isSubtree = comparison != null && !comparison.scan.root().isEmpty();
        state.absent().forEach(problems::forget);

        Absence absence = new Absence(hints.now(), since, comparison);
        state.absent().forEach(path -> absences.merge(path, absence,
                (old, _) -> new Absence(old.seen, Math.min(old.since, since),
                        isSubtree || old.finder == null ? comparison : old.finder)));
    }

    /** Deletes the paths that are absent again. Returns false if none is due. */
    private boolean confirmAbsences() {
        List<String> due = absences.entrySet().stream()
                .filter(absence -> absence.getValue().seen + 2 * WatchTree.PAIRING_NANOS < polled).limit(PATHS_PER_STEP)
                .map(Map.Entry::getKey).toList();
        if (due.isEmpty()) {
            return false;
        }
        State state = reader.read(due);
        long since = Hints.NEVER;
        Map<String, Entry> gone = new HashMap<>();
        Map<Comparison, Map<String, Entry>> unexplained = new HashMap<>();
        Map<String, Entry> stored = writer.storedOf(state, due);
        Comparison anyFinder = null;
        for (String path : due) {
            Absence absence = requireNonNull(absences.get(path));
            since = Math.min(since, absence.since);
            anyFinder = finderOf(absence) == null ? anyFinder : finderOf(absence);
        }
        Comparison whole = comparisons.get("");
        Map<String, Entry> parts = edits.deletable(stored);
        parts.forEach((path, entry) -> {
            Absence absence = absenceOf(path);
            Comparison finder = finderOf(absence);
            // The identity map cannot bring the directories of a plain import back from the trash.
            if (entry.attributes().facts().isMapped()
                    || deferred.defer(Map.of(path, entry), true, absence.since, finder).isEmpty()) {
                // If the rename of a directory was lost, later events still have its old path.
                if (finder == null && whole != null && isOpen(whole) && whole.followsLoss
                        && absence.seen <= whole.listed && entry.attributes().isDirectory()) {
                    finder = whole;
                }
                (finder == null ? gone : unexplained.computeIfAbsent(finder, _ -> new HashMap<>())).put(path, entry);
            }
        });
        // A protected entry is absent in each comparison, and is no repair.
        stored.keySet().stream().filter(path -> !parts.containsKey(path)).map(path -> absenceOf(path).finder)
                .filter(Objects::nonNull)
                .forEach(finder -> finder.repaired--);
        Map<String, Entry> deletable = recent.unlabelled(gone, path -> absenceOf(path).since, arrivals.mayHideMoves());
        unexplained.forEach((finder, found) -> {
            deletable.putAll(finder.labels.unlabelled(found));
            found.keySet().stream().filter(path -> !deletable.containsKey(path)).forEach(finder.unfinished::add);
        });
        remove(state, deletable, due, since, since == Hints.NEVER ? anyFinder : null);
        due.forEach(absences::remove);
        return true;
    }

    /** Returns the absence of a path, or of its nearest absent ancestor. */
    private Absence absenceOf(String path) {
        Absence absence = absences.get(path);
        return absence != null || path.isEmpty() ? requireNonNull(absence) : absenceOf(BytePaths.parent(path));
    }

    private static @Nullable Comparison finderOf(Absence absence) {
        return absence.since == Hints.NEVER && isOpen(absence.finder) ? absence.finder : null;
    }

    private static boolean isOpen(@Nullable Comparison comparison) {
        return comparison != null && comparison.labels.acceptsDepartures();
    }

    private void removeAbsent(List<String> paths) {
        State state = reader.read(paths);
        // A path can be below an absent directory that stays for its protected entries.
        Set<String> absent = Set.copyOf(state.absent());
        Set<String> given = Set.copyOf(paths);
        paths.stream()
                .filter(path -> Stream.iterate(BytePaths.parent(path), above -> !above.isEmpty(), BytePaths::parent)
                        .anyMatch(above -> absent.contains(above) && !given.contains(above)))
                .forEach(state.absent()::add);
        remove(state, edits.deletable(writer.storedOf(state, paths)), paths, hints.now(), null);
    }

    /** Deletes entries, and then gives their directories the times of the source. */
    private void remove(State state, Map<String, Entry> gone, Collection<String> looked, long since,
            @Nullable Comparison comparison) {
        FileStatus top = state.found().getFirst().status();
        if (!gone.isEmpty() && mounts.isOtherTop(top)) {
            requireEntries();
        }
        lostNames.beforeRemoval(gone);
        edits.removeDeletable(gone);
        gone.keySet().forEach(mounts::forget);
        Set<String> seen = new HashSet<>(looked);
        Set<String> parents = new HashSet<>();
        Stream.concat(gone.keySet().stream(), state.found().stream().map(Found::path).filter(seen::contains))
                .forEach(path -> BytePaths.addWithAncestors(path, parents));
        state.absent().removeAll(seen);
        state.found().removeIf(found -> !found.path().isEmpty() && !parents.contains(found.path()));
        write(state, since, comparison, true);
        reader.forgetAncestors();
    }

    /** An empty directory that has not been seen with entries may be a mount point. */
    private void requireEntries() {
        Map.Entry<FileStatus, Boolean> current = calls.call(call -> {
            try (Posix.Directory directory = call.open("")) {
                return Map.entry(directory.status(), directory.names(0) != null);
            }
        });
        if (mounts.isOtherTop(current.getKey()) && current.getValue() && !edits.isEmpty(context.target().inode())) {
            throw new InputException(
                    "nothing is deleted, because " + entries.shown(new byte[0]) + " is empty and may not be mounted");
        }
        mounts.setTop(current.getKey());
    }

    private List<Optional<List<byte[]>>> names(List<String> paths) {
        if (paths.contains("")) {
            reader.read(List.of());
            requireEntries();
        }
        return lister.names(paths);
    }

    @Override
    public boolean comparesSubtrees() {
        return true;
    }

    private Comparison newComparison(Scan scan, long version) {
        checkSource();
        reader.forgetAncestors();
        return new Comparison(scan, version, newSweep(),
                MovedLabels.ofComparison(edits, version, scratch, unsettled, identities), hints);
    }

    @Override
    public List<Scan> resume() {
        comparisons.values().forEach(failed -> failed.labels.close());
        comparisons.clear();
        for (Checkpoint.Saved saved : inherited.comparisons()) {
            long ageMillis = Math.max(1,
                    (context.namespace().readVersion() - saved.version()) >> Identifiers.VERSION_LOGICAL_BITS);
            long start = Math.max(1, context.leaseStart() - TimeUnit.MILLISECONDS.toNanos(ageMillis));
            Comparison comparison = newComparison(new Scan(saved.root(), start, saved.request()), saved.version());
            comparisons.put(saved.root(), comparison);
            comparison.resume(saved);
            monitor.comparisonStarted(false);
        }
        return comparisons.values().stream().map(each -> each.scan).toList();
    }

    @Override
    public long startComparison(Scan scan, boolean followsLoss, long notBefore) {
        Comparison last = scan.root().isEmpty() ? finished : null;
        Comparison comparison;
        if (last != null && last.resumedTrees != null && last.begun >= notBefore) {
            // Only the part that the previous follower has read lacks events and watches.
            comparison = newComparison(new Scan("", last.begun, last.scan.request()), versionAt(last.begun));
            comparison.skipped = last.resumedTrees;
            comparison.hasFailed = last.hasFailed;
            comparison.lacksMounts = last.lacksMounts;
            comparison.lacksEntries = last.lacksEntries;
            comparison.isPartial = !problems.setAside().isEmpty();
        } else {
            // The hints that are still being applied may have stored the new path of a file whose old path the comparison reaches first.
            comparison = newComparison(scan, versionAt(Math.min(polled, pendingSince())));
        }
        comparison.followsLoss = followsLoss;
        comparison.add(scan.root());
        comparisons.put(scan.root(), comparison);
        if (scan.root().isEmpty()) {
            counters.unrefreshed.reset();
            attached.forgetGone();
            monitor.comparisonStarted(comparison.skipped.isEmpty());
        }
        return comparison.scan.start();
    }

    @Override
    public boolean work() {
        boolean isBusy = confirmAbsences();
        isBusy |= sweep(arrivals.sweep, null);
        isBusy |= deferred.work();
        recent.settle(polled, unlistedSince(), absentSince(), this::protect, this::removeAbsent);
        for (Comparison each : comparisons.values()) {
            if (sweep(each.sweep, each)) {
                isBusy = true;
            } else if (!deferred.delays(each)) {
                tryFinish(each);
            }
        }
        return isBusy;
    }

    /** Records that labels were moved to an inode, so that an older departure does not take them away. */
    private void protect(long inode, List<Xattr> labels) {
        unsettled.forEach(each -> each.protect(inode, labels));
    }

    private void tryFinish(Comparison comparison) {
        MovedLabels moved = comparison.labels;
        if (comparison.listed == Hints.NEVER) {
            comparison.afterListing.raise();
            comparison.listed = comparison.afterListing.time();
        }
        // A labelled file may have moved behind the comparison, into a directory that only its event leads to.
        if (absences.values().stream()
                .anyMatch(absence -> absence.seen <= comparison.listed || comparison.equals(absence.finder))
                || (moved.hasDepartures() && !comparison.afterListing.isPassed(polled, unlistedSince()))) {
            return;
        }
        moved.moveLabels(this::protect);
        boolean hasSeenAllMoves = !comparison.isPartial && !comparison.mayHaveMissedMove;
        if (hasSeenAllMoves) {
            moved.removeLog(true);
        }
        moved.removeKept(this::removeAbsent);
        // A rejected entry may be the new name of a labelled one.
        moved.releaseRows(hasSeenAllMoves && !comparison.hasFailed && !comparison.lacksEntries);
        moved.close();
        comparisons.remove(comparison.scan.root());
        if (comparison.scan.root().isEmpty()) {
            finished = comparison;
            writer.isOtherHost &= comparison.lacksMounts || comparison.isPartial;
            problems.setCondition(UNREFRESHED, "", counters.refreshWarning(), false);
            if (!comparison.isPartial) {
                calls.resetUnusedTimeouts();
            }
            monitor.comparisonEnded();
            hasCoverage = comparison.resumedTrees == null && comparison.skipped.isEmpty();
        }
    }

    /** Works on one slice of a comparison, or of the arrivals. Returns false if there is none. */
    private boolean sweep(Sweep sweep, @Nullable Comparison comparison) {
        Sweep.Slice slice = sweep.slice();
        if (slice == null) {
            return false;
        }
        State state = reader.descend(List.copyOf(slice.directories().keySet()), slice.children());
        for (Found found : state.found()) {
            Boolean isRead = slice.directories().get(found.path());
            if (isRead != null && found.entry().isDirectory()) {
                found.entry().scanState = isRead ? SourceFacts.ScanState.READ : SourceFacts.ScanState.UNREAD;
            }
        }
        long before = counters.changes();
        write(state, comparison == null ? slice.since() : Hints.NEVER, comparison, slice.directories().isEmpty());
        sweep.done(slice, slice.children().stream().filter(state.directories()::containsKey)
                .filter(path -> comparison == null || slice.directories().isEmpty()
                        || !comparison.skipped.contains(path))
                .toList());
        if (comparison != null) {
            comparison.repaired += counters.changes() - before + state.absent().size();
            if (!receivesEvents() || (watches == null && hints.lastEventAtMillis() == 0)) {
                comparison.mayHaveMissedMove |= state.found().stream().anyMatch(
                        found -> found.entry().isDirectory() && found.status().ctimeNs() > comparison.begunWallNs);
            }
            comparison.entries += slice.directories().isEmpty() ? 0 : slice.children().size();
            comparison.save(absences.entrySet().stream().filter(absence -> absence.getValue().finder != null)
                    .map(Map.Entry::getKey));
        }
        return true;
    }

    @Override
    public boolean isComparing(String root) {
        return comparisons.containsKey(root);
    }

    @Override
    public boolean comparedEverything() {
        return finished != null && !finished.hasFailed;
    }

    @Override
    public SourceScans.Progress progress() {
        Collection<Comparison> all = comparisons.values();
        List<Checkpoint.Saved> saved = all.stream().map(Comparison::saved).toList();
        return new SourceScans.Progress(
                all.stream().mapToLong(each -> Math.max(1, each.version >> Identifiers.VERSION_LOGICAL_BITS)).min()
                        .orElse(0),
                all.stream().mapToLong(each -> each.entries).sum(),
                all.stream().mapToLong(each -> each.sweep.queued()).sum(),
                new Checkpoint(writer.isOtherHost ? SEVERAL_HOSTS : host, saved).encode());
    }

    @Override
    public long pendingSince() {
        return Math.min(Math.min(unlistedSince(), absentSince()), recent.since());
    }

    private long absentSince() {
        return absences.values().stream().mapToLong(Absence::since).min().orElse(Hints.NEVER);
    }

    /** Returns the time of the oldest hint whose directory is not listed completely. */
    private long unlistedSince() {
        return Math.min(arrivals.sweep.since(), deferred.since());
    }

    @Override
    public SourceHealth.AccessTimes accessTimes() {
        return monitor.accessTimes();
    }

    @Override
    public Sources.Identity top() {
        monitor.check();
        return monitor.top();
    }

    @Override
    public void recordCoverage(ScanRecord scan) {
        if (finished != null && hasCoverage) {
            scan.finish(finished.entries, monitor.space(), monitor.accessTimes());
        }
    }

    @Override
    public long repairedEntries() {
        return finished == null ? 0 : finished.repaired;
    }

    @Override
    public String memo() {
        return mounts.memo();
    }

    @Override
    public void close() {
        if (watches != null) {
            watches.close();
        }
        comparisons.values().forEach(each -> each.labels.close());
        calls.close();
        recent.close();
    }
}
