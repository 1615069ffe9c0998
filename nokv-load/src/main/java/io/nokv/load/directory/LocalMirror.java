package io.nokv.load.directory;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.Mirror;
import io.nokv.load.follow.Problems;
import io.nokv.load.input.InputException;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.Displacement;
import io.nokv.load.tree.ImportedXattrs;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreeSource;
import io.nokv.load.tree.TreeWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors a local tree. A path is deleted only if it is still absent at a second look, with the events up to then applied. So an entry that was renamed
 * just before the first look is renamed in the namespace too, and keeps its labels.
 */
public final class LocalMirror implements Mirror, TreeSource {
    private static final int PATHS_PER_STEP = 5_000;
    /** More new directories than this are left to a comparison. */
    private static final int MAX_PENDING_DIRECTORIES = 100_000;
    private static final int ENOSPC = 28;
    private static final long CHECK_MILLIS = 1_000;
    private static final String UNWATCHED = "unwatched";
    private static final String UNREFRESHED = "unrefreshed";
    private static final String KEPT = "kept ";

    /** The ways to learn of changes from the kernel. */
    public enum Watching {
        NONE, INOTIFY
    }

    /**
     * A path that was absent at the time {@code seen}.
     *
     * @param since the time of the hint that led to it, or {@link Hints#NEVER} if the comparison found it
     */
    private record Absence(long seen, long since) {}

    /** A directory that arrived at the time {@code since}. Its sweep had ended at the time {@code swept}, which is {@link Hints#NEVER} until then. */
    private record Arrival(long since, long swept) {}

    /** The names of a directory, or null if it cannot be listed or is too large. */
    private record Listing(@Nullable List<byte[]> names, boolean isTooLarge) {}

    private static final Absence UNEXPLAINED = new Absence(0, Hints.NEVER);

    private final ImportOptions source;
    private final Context context;
    private final TemporarySpace scratch;
    private final Problems problems;
    private final LoadOptions options;
    private final LoadCounters counters = new LoadCounters();
    private final Posix posix;
    private final ScanThreads threads;
    private final LocalEntries entries;
    private final MountPoints mounts;
    /** The directories without their file systems that the current write has met. */
    private final Set<String> unmounted = new HashSet<>();
    private final MountTable mountTable = new MountTable();
    private final PathReader reader;
    private final TreeEdits edits;
    private final SharedNames links;
    private final Renames renames;
    private final RecentMoves recent;
    private final Set<MovedLabels> unsettled = ConcurrentHashMap.newKeySet();
    private final @Nullable WatchTree watches;
    /** The new and the moved directories, which may have got entries before they were watched. */
    private final Sweep arrivals;
    /** The tops of the recent arrivals. */
    private final Map<String, Arrival> arrived = new HashMap<>();
    private final Sweep comparison;
    private final Map<String, Absence> absences = new LinkedHashMap<>();

    /** The absent paths that keep their labels, because the database has rejected their new names. The empty path stands for those of a comparison. */
    private final Set<String> kept = new HashSet<>();
    /** The paths that were kept until the next comparison, or the running one, deletes them. */
    private final Set<String> released = new HashSet<>();
    private long releasedAt;

    /** Not null during a comparison. */
    private volatile @Nullable MovedLabels labels;
    /** The time of the hint that has led to the current write, or {@link Hints#NEVER} for a write of the comparison. */
    private volatile long writeCause;
    private volatile boolean lacksAccessTimes;
    private volatile boolean isShared;
    private boolean followsLoss;
    /** Whether a write has exceeded a limit since the start of the last comparison. */
    private boolean lacksEntries;
    /** The time at which the comparison had listed everything, or {@link Hints#NEVER}. */
    private long listed;
    private final EventBarrier afterListing = new EventBarrier();
    private long polled;
    private volatile boolean isSparse = true;
    /** Whether a read has failed since the start of the last comparison. */
    private volatile boolean hasFailed;
    /** Whether the limit of watches was reached since the start of the last comparison, and since the start of the one before. */
    private volatile boolean lacksWatches;
    private boolean lackedWatches;
    /** The top directory at the last check, and the time of that check. */
    private @Nullable FileId top;
    private long checked;
    private long comparisonStart;
    private long repaired;

    public LocalMirror(ImportOptions source, Watching watching, Context context, TemporarySpace scratch) {
        this(source, watching, context, scratch, Posix::open);
    }

    /** Creates a mirror whose threads each read the source through a result of {@code opener}. */
    public LocalMirror(ImportOptions source, Watching watching, Context context, TemporarySpace scratch,
            Supplier<Posix> opener) {
        LoadOptions given = context.options();
        this.posix = opener.get();
        this.source = source;
        this.context = context;
        this.scratch = scratch;
        this.problems = context.problems();
        // No directory is pruned, but an entry replaces one of another type.
        this.options = new LoadOptions(true, true, false, given.batch(), given.inFlight()).withToken(given.token());
        this.entries = new LocalEntries(source, (path, cause) -> unreadable(BytePaths.of(path), cause, true));
        this.threads = new ScanThreads(source.scanThreads(), opener);
        this.mounts = new MountPoints(context.memo(), source.forgottenMounts());
        this.reader = new PathReader(source, entries, posix, threads, mounts, this::unreadable);
        this.edits = new TreeEdits(context.namespace(), context.target(), options, this, counters);
        this.links = new SharedNames(edits, this::status);
        this.renames = new Renames(edits, entries, this::status, watching == Watching.NONE);
        this.recent = new RecentMoves(edits, scratch, unsettled);
        this.arrivals = new Sweep(edits, this::names);
        this.comparison = new Sweep(edits, this::names);
        this.watches = watching == Watching.NONE ? null : new WatchTree(context.hints());
    }

    private void unreadable(String path, String cause, boolean isDenied) {
        hasFailed = true;
        if (isDenied) {
            problems.skipped(BytePaths.shown(path), cause);
        } else {
            problems.unread(path, true, cause);
        }
    }

    private @Nullable FileStatus status(String path) {
        try {
            return posix.status(entries.localPath(BytePaths.bytes(path)), path.isEmpty());
        } catch (PosixException _) {
            return null;
        }
    }

    @Override
    public void poll() {
        // An entry that went into an arrival left before that was swept, so its hint was taken by the last poll at the latest.
        long needed = Math.min(polled, pendingSince());
        arrived.values().removeIf(arrival -> arrival.swept < needed);
        recent.expire(needed);
        links.expire(needed);
        polled = Hints.now();
        arrived.replaceAll((_, arrival) -> arrival.swept == Hints.NEVER && arrival.since < arrivals.since()
                ? new Arrival(arrival.since, polled)
                : arrival);
        if (watches != null) {
            watches.poll();
        }
        if (!kept.isEmpty() && !problems.hasRejections()) {
            released.addAll(kept);
            releasedAt = Hints.now();
            kept.clear();
            context.hints().lose();
        }
    }

    /** The kernel sends no event when the top directory is replaced, or when a file system is mounted below it. */
    @Override
    public void checkSource() {
        long start = Hints.now();
        try (Posix.Directory directory = posix.openDirectory(source.source(), true)) {
            FileId current = FileId.of(directory.status());
            if (top != null && !current.equals(top)) {
                context.hints().lose();
            }
            Set<String> changed = mountTable.changes(BytePaths.of(directory.realPath()));
            // The first comparison covers the mounts that exist at the start.
            if (top != null) {
                changed.forEach(path -> context.hints().add(path, true, checked));
            }
            top = current;
            checked = start;
        }
    }

    @Override
    public long checkIntervalMillis() {
        return CHECK_MILLIS;
    }

    @Override
    public boolean receivesEvents() {
        return !lacksWatches && !lackedWatches && !(isShared && watches != null);
    }

    /** The hints for both paths of the move remain, and would delete the entry at the old one with its labels. */
    private void setAside(Hints.Move move, String cause) {
        problems.rejected(move.to(), "cannot rename " + entries.shown(BytePaths.bytes(move.from())) + " to "
                + entries.shown(BytePaths.bytes(move.to())) + ": " + cause);
        Entry stored = edits.find(List.of(move.from())).get(move.from());
        if (stored != null && renames.hasLabels(stored)) {
            keep(move.from());
        }
    }

    private void keep(String path) {
        kept.add(path);
        problems.setCondition(KEPT + path, path, "labelled entries that " + entries.shown(BytePaths.bytes(path))
                + " no longer has are kept until the rejected entries fit, because those may be their new names", true);
    }

    @Override
    public void apply(Hints.Batch batch) {
        writeCause = batch.since();
        renames.apply(batch.moves(), problems, this::setAside);
        batch.paths().keySet().stream().sorted().gather(Gatherers.windowFixed(PATHS_PER_STEP)).forEach(paths -> {
            State state = reader.read(paths);
            List<String> directories = paths.stream().filter(state.directories()::containsKey).toList();
            Map<String, Entry> stored = edits
                    .find(directories.stream().filter(path -> !batch.paths().getOrDefault(path, true)).toList());
            for (String path : directories) {
                if (arrived.size() >= MAX_PENDING_DIRECTORIES) {
                    context.hints().lose();
                } else if (problems.forgetSkipped(path) || batch.paths().getOrDefault(path, true)
                        || edits.directory(stored, path) == 0) {
                    arrivals.add(path, batch.since());
                    arrived.put(path, new Arrival(batch.since(), Hints.NEVER));
                }
            }
            recent.addHinted(state.found());
            write(state, batch.since());
        });
    }

    /** Writes the found entries, and notes the absent ones for a second look. */
    private void write(State state, long since) {
        writeCause = since;
        unmounted.clear();
        links.startBatch();
        for (Found found : state.found()) {
            PathEntry entry = found.entry();
            if (entry.hasAllXattrs) {
                entry.hasAllXattrs = false;
                entry.listsXattrs = true;
                entry.xattrs = ImportedXattrs.withList(entry.xattrs);
            }
            if (!entry.isDirectory() && found.status().linkCount() > 1) {
                String first = links.firstName(found.path(), found.status(),
                        path -> context.hints().add(path, false, Math.min(since, Hints.now())));
                entry.linkTo = first == null ? null : BytePaths.bytes(first);
            }
        }
        if (links.endBatch(since != Hints.NEVER)) {
            context.hints().lose();
        }
        lacksEntries |= !new FoundWrites(state, edits, problems,
                () -> new TreeWriter(context.namespace(), context.target(), options, this, counters)).run();
        for (String point : unmounted) {
            state.absent().removeIf(path -> path.startsWith(point + "/"));
            state.directories().keySet().removeIf(path -> path.equals(point) || path.startsWith(point + "/"));
        }
        state.absent().forEach(problems::forget);
        state.absent().removeIf(path -> since != Hints.NEVER && (kept.contains(path) || released.contains(path)));
        Absence absence = new Absence(Hints.now(), since);
        state.absent().forEach(path -> absences.merge(path, absence,
                (old, _) -> new Absence(old.seen, Math.min(old.since, since))));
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
        Map<String, Entry> unexplained = new HashMap<>();
        Map<String, Entry> stored = storedOf(state, due);
        for (String path : due) {
            long cause = absences.getOrDefault(path, UNEXPLAINED).since;
            since = Math.min(since, cause);
            if (stored.containsKey(path)) {
                // If the rename of a directory was lost, later events still have its old path.
                boolean mayHaveMoved = labels != null && followsLoss
                        && absences.getOrDefault(path, UNEXPLAINED).seen <= listed
                        && stored.get(path).attributes().isDirectory();
                (cause == Hints.NEVER || mayHaveMoved ? unexplained : gone).put(path, stored.get(path));
            }
        }
        Map<String, Entry> deletable = recent.unlabelled(gone, path -> absences.getOrDefault(path, UNEXPLAINED).since,
                !arrived.isEmpty());
        deletable.putAll(labels != null && labels.acceptsDepartures() ? labels.unlabelled(unexplained) : unexplained);
        remove(state, deletable, due, since);
        due.forEach(absences::remove);
        return true;
    }

    private void removeAbsent(List<String> paths) {
        State state = reader.read(paths);
        remove(state, storedOf(state, paths), paths, Hints.now());
    }

    /** Returns the stored entries of those paths that are absent in the source. */
    private Map<String, Entry> storedOf(State state, Collection<String> paths) {
        List<String> absent = new ArrayList<>(state.absent());
        absent.retainAll(new HashSet<>(paths));
        Map<String, Entry> stored = edits.find(absent);
        Map<String, Entry> wanted = new HashMap<>();
        absent.stream().filter(stored::containsKey).forEach(path -> wanted.put(path, stored.get(path)));
        wanted.entrySet().removeIf(entry -> DisplacedEntries.isDirectory(entry.getKey(), entry.getValue()));
        return wanted;
    }

    /** Deletes entries, and then gives their directories the times of the source. */
    private void remove(State state, Map<String, Entry> gone, Collection<String> looked, long since) {
        FileStatus top = state.found().getFirst().status();
        if (!gone.isEmpty() && mounts.isOtherTop(top)) {
            requireEntries();
        }
        edits.remove(gone);
        gone.keySet().forEach(mounts::forget);
        Set<String> seen = new HashSet<>(looked);
        Set<String> parents = new HashSet<>();
        Stream.concat(gone.keySet().stream(), state.found().stream().map(Found::path).filter(seen::contains))
                .forEach(path -> BytePaths.addWithAncestors(path, parents));
        state.absent().removeAll(seen);
        state.found().removeIf(found -> !found.path().isEmpty() && !parents.contains(found.path()));
        write(state, since);
    }

    /** An empty directory that has not been seen with entries may be a mount point. */
    private void requireEntries() {
        try (Posix.Directory top = posix.openDirectory(source.source(), true)) {
            FileStatus status = top.status();
            if (mounts.isOtherTop(status) && top.names().isEmpty() && !edits.isEmpty(context.target().inode())) {
                throw new InputException("nothing is deleted, because " + entries.shown(new byte[0])
                        + " is empty and may not be mounted");
            }
            mounts.setTop(status);
        }
    }

    /** Implements {@link Sweep.Lister}. The results end before the first further directory that is too large to be listed beside the others. */
    private List<Optional<List<byte[]>>> names(List<String> paths) {
        if (paths.contains("")) {
            reader.read(List.of());
            requireEntries();
        }
        List<Listing> listings = threads.map(IntStream.range(0, paths.size()).boxed().toList(), posix,
                (calls, i) -> list(calls, paths.get(i), i == 0 ? Long.MAX_VALUE : TreeScan.MAX_NAME_BYTES_AHEAD));
        return listings.stream().takeWhile(listing -> !listing.isTooLarge)
                .map(listing -> Optional.ofNullable(listing.names)).toList();
    }

    /** Watches and lists a directory. Any thread may call it. */
    private Listing list(Posix calls, String path, long maxBytes) {
        byte[] local = entries.localPath(BytePaths.bytes(path));
        try {
            watch(path, local);
            try (Posix.Directory directory = calls.openDirectory(local, path.isEmpty())) {
                List<byte[]> names = directory.names(maxBytes);
                return new Listing(names, names == null);
            }
        } catch (PosixException e) {
            if (path.isEmpty()) {
                throw e;
            }
            if (!e.vanished()) {
                unreadable(path, String.valueOf(e.getMessage()), e.isDenied());
            }
            return new Listing(null, false);
        }
    }

    private void watch(String path, byte[] local) {
        try {
            if (watches != null) {
                watches.watch(path, local);
            }
        } catch (PosixException e) {
            if (e.errno() != ENOSPC) {
                throw e;
            }
            lacksWatches = true;
            problems.setCondition(UNWATCHED, "", "only comparisons find the changes in some directories, because the"
                    + " limit of watches is reached; raise fs.inotify.max_user_watches", false);
        }
    }

    @Override
    public void startComparison(boolean followsLoss) {
        this.followsLoss = followsLoss;
        lacksEntries = false;
        listed = Hints.NEVER;
        // The hints that are still being applied may have stored the new path of a file whose old path the comparison reaches first.
        long earlierMillis = TimeUnit.NANOSECONDS.toMillis(Hints.now() - Math.min(polled, pendingSince()));
        labels = MovedLabels.ofComparison(edits,
                context.namespace().readVersion() - (earlierMillis << Identifiers.VERSION_LOGICAL_BITS), scratch,
                unsettled);
        hasFailed = false;
        counters.refreshesUnsupported = false;
        counters.unrefreshed.reset();
        lackedWatches = lacksWatches;
        lacksWatches = false;
        repaired = 0;
        comparisonStart = Hints.now();
        comparison.add("", comparisonStart);
        checkFileSystems();
    }

    @Override
    public boolean work() {
        boolean isBusy = confirmAbsences();
        isBusy |= sweep(arrivals, true);
        recent.settle(polled, arrivals.since(), absentSince(), arrived.keySet(),
                labels, this::removeAbsent);
        MovedLabels moved = labels;
        if (moved != null && sweep(comparison, false)) {
            return true;
        }
        if (listed == Hints.NEVER) {
            afterListing.raise();
            listed = afterListing.time();
        }
        // A labelled file may have moved behind the comparison, into a directory that only its event leads to.
        if (moved != null && absences.values().stream().allMatch(absence -> absence.seen > listed)
                && (!moved.hasDepartures() || afterListing.isPassed(polled, arrivals.since()))) {
            // A rejected entry may be the new name of a labelled one, which then stays for the next comparison.
            moved.moveLabels(List.of(""), Map.of(), recent::protect);
            moved.removeLog(!lacksEntries);
            if (!lacksEntries) {
                moved.removeKept(this::removeAbsent);
            } else if (moved.keepsAny()) {
                keep("");
            }
            moved.close();
            labels = null;
            clearConditions();
            checkFileSystems();
        }
        return isBusy;
    }

    /** Clears the conditions that a comparison has not met again. */
    private void clearConditions() {
        problems.setCondition(UNREFRESHED, "", counters.refreshWarning(), false);
        lackedWatches = false;
        if (!lacksWatches) {
            problems.setCondition(UNWATCHED, "", "", false);
        }
        if (releasedAt < comparisonStart) {
            released.stream().filter(path -> !kept.contains(path))
                    .forEach(path -> problems.setCondition(KEPT + path, path, "", true));
            released.clear();
        }
    }

    private boolean sweep(Sweep sweep, boolean followsEvents) {
        Sweep.Slice slice = sweep.slice();
        if (slice == null) {
            return false;
        }
        State state = reader.read(Stream.concat(slice.directories().stream(), slice.children().stream()).toList());
        isSparse = false;
        long before = counters.changes();
        try {
            write(state, followsEvents ? slice.since() : Hints.NEVER);
        } finally {
            isSparse = true;
        }
        repaired += followsEvents ? 0 : counters.changes() - before + state.absent().size();
        sweep.done(slice, slice.children().stream().filter(state.directories()::containsKey).toList());
        return true;
    }

    @Override
    public boolean isComparing() {
        return labels != null;
    }

    @Override
    public boolean comparedEverything() {
        return !hasFailed;
    }

    @Override
    public long pendingSince() {
        return Math.min(Math.min(arrivals.since(), absentSince()), recent.since());
    }

    private long absentSince() {
        return absences.values().stream().mapToLong(Absence::since).min().orElse(Hints.NEVER);
    }

    private void checkFileSystems() {
        List<byte[]> roots = Stream.concat(Stream.of(""), mounts.paths().stream())
                .map(path -> entries.localPath(BytePaths.bytes(path))).toList();
        lacksAccessTimes = roots.stream().anyMatch(FileSystems::lacksAccessTimes);
        isShared = roots.stream().anyMatch(FileSystems::isShared);
    }

    @Override
    public SourceHealth.AccessTimes accessTimes() {
        return lacksAccessTimes ? SourceHealth.AccessTimes.NOT_MAINTAINED : SourceHealth.AccessTimes.MAINTAINED;
    }

    @Override
    public long repairedEntries() {
        return repaired;
    }

    @Override
    public String memo() {
        return mounts.memo();
    }

    @Override
    public void conflict(PathEntry entry, String cause) {
        unreadable(BytePaths.of(entry.path), cause, true);
    }

    @Override
    public void displaces(String path, Entry stored, List<Xattr> storedLabels, Displacement how, long heir) {
        MovedLabels moved = labels;
        if (writeCause == Hints.NEVER && moved != null && moved.acceptsDepartures()) {
            moved.displace(path, stored, storedLabels, how, heir, true);
        } else {
            recent.labelsFor(writeCause).displace(path, stored, storedLabels, how, heir,
                    !arrived.isEmpty() || recent.isHinted(stored));
        }
    }

    @Override
    public boolean isUnmounted(PathEntry entry, Attributes stored, boolean hasSameParent) {
        if (!new MissingMounts(context.namespace(), entries, posix).isMissing(entry, stored)) {
            return false;
        }
        String message = MissingMounts.message(entries.shown(entry.path));
        if (entry.path.length == 0) {
            throw new InputException(message);
        }
        unmounted.add(BytePaths.of(entry.path));
        unreadable(BytePaths.of(entry.path), message, false);
        return true;
    }

    @Override
    public void beforeCommit() {
        unsettled.forEach(MovedLabels::flush);
    }

    @Override
    public boolean hasStableInodes(PathEntry entry) {
        return entries.hasStableInodes(entry);
    }

    @Override
    public boolean isSparse() {
        return isSparse;
    }

    @Override
    public boolean comparesCtime() {
        return true;
    }

    /** A label gives the stored entry a later ctime. To reset it would be a change, which a worker that sets labels would then get again. */
    @Override
    public boolean isOtherCtime(long ofSourceNs, long storedNs) {
        return ofSourceNs > storedNs;
    }

    @Override
    public boolean replacesFilesByDirectories() {
        return true;
    }

    @Override
    public boolean keepsLabels() {
        return true;
    }

    @Override
    public void adjustContent(PathEntry entry, Content stored) {
        entries.adjustContent(entry, stored);
    }

    @Override
    public boolean pinsMtimes() {
        return true;
    }

    /** A directory goes in one step, so a large one does not delay other changes. */
    @Override
    public Deletion deletion() {
        return Deletion.TRASH_DIRECTORIES;
    }

    @Override
    public void close() {
        if (watches != null) {
            watches.close();
        }
        if (labels != null) {
            labels.close();
        }
        threads.close();
        recent.close();
        posix.close();
    }
}
