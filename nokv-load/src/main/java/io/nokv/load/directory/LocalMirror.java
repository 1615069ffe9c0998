package io.nokv.load.directory;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.Mirror;
import io.nokv.load.input.InputException;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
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
import java.util.Set;
import java.util.stream.Gatherers;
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

    /** The ways to learn of changes from the kernel. */
    public enum Watching {
        NONE,
        /** The kernel does not see the changes that other machines make, as on NFS. */
        SOME_CHANGES,
        ALL_CHANGES
    }

    /**
     * A path that was absent at the time {@code seen}.
     *
     * @param since the time of the hint that led to it, or {@link Hints#NEVER} if the comparison found it
     */
    private record Absence(long seen, long since) {}

    /** A directory that arrived at the time {@code since}. Its sweep had ended at the time {@code swept}, which is {@link Hints#NEVER} until then. */
    private record Arrival(long since, long swept) {}

    private static final Absence UNEXPLAINED = new Absence(0, Hints.NEVER);

    private final ImportOptions source;
    private final Context context;
    private final TemporarySpace scratch;
    private final Watching watching;
    private final LoadOptions options;
    private final LoadCounters counters = new LoadCounters();
    private final Posix posix = Posix.open();
    private final LocalEntries entries;
    private final MountPoints mounts;
    private final PathReader reader;
    private final TreeEdits edits;
    private final SharedNames links;
    private final Renames renames;
    private final @Nullable WatchTree watches;
    /** The new and the moved directories, which may have got entries before they were watched. */
    private final Sweep arrivals;
    /** The tops of the recent arrivals. */
    private final Map<String, Arrival> arrived = new HashMap<>();
    private final Sweep comparison;
    private final Map<String, Absence> absences = new LinkedHashMap<>();

    /** Not null during a comparison. */
    private volatile @Nullable MovedLabels labels;
    private boolean followsLoss;
    /** Whether a write has exceeded a limit since the start of the last comparison. */
    private boolean lacksEntries;
    /** The time at which the comparison had listed everything, or {@link Hints#NEVER}. */
    private long listed;
    private long polled;
    private volatile boolean isSparse = true;
    /** The failures since the start of the last comparison, and the latest one. */
    private volatile boolean hasFailed;
    private volatile String problem = "";
    private String unwatched = "";

    public LocalMirror(ImportOptions source, Watching watching, Context context, TemporarySpace scratch) {
        LoadOptions given = context.options();
        this.source = source;
        this.context = context;
        this.scratch = scratch;
        this.watching = watching;
        // No directory is pruned, but an entry replaces one of another type.
        this.options = new LoadOptions(true, true, false, given.batch(), given.inFlight()).withToken(given.token());
        this.entries = new LocalEntries(source, this::failed);
        this.mounts = new MountPoints(context.memo());
        this.reader = new PathReader(source, entries, posix, mounts, this::failed);
        this.edits = new TreeEdits(context.namespace(), context.target(), options, this, counters);
        this.links = new SharedNames(edits, (path, file) -> {
            FileStatus status = status(path);
            return status != null && FileId.of(status).equals(file);
        });
        this.renames = new Renames(edits, this::status, watching == Watching.NONE);
        this.arrivals = new Sweep(edits, this::names);
        this.comparison = new Sweep(edits, this::names);
        this.watches = watching == Watching.NONE ? null : new WatchTree(context.hints());
    }

    private void failed(String cause) {
        problem = cause;
        hasFailed = true;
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
        polled = Hints.now();
        arrived.replaceAll((_, arrival) -> arrival.swept == Hints.NEVER && arrival.since < arrivals.since()
                ? new Arrival(arrival.since, polled)
                : arrival);
        if (watches != null) {
            watches.poll();
        }
    }

    @Override
    public boolean reportsEverything() {
        return watching == Watching.ALL_CHANGES && unwatched.isEmpty() && problem.isEmpty();
    }

    @Override
    public void apply(Hints.Batch batch) {
        renames.apply(batch.moves());
        batch.paths().keySet().stream().sorted().gather(Gatherers.windowFixed(PATHS_PER_STEP)).forEach(paths -> {
            State state = reader.read(paths);
            List<String> directories = paths.stream().filter(state.directories()::containsKey).toList();
            Map<String, Entry> stored = edits
                    .find(directories.stream().filter(path -> !batch.paths().getOrDefault(path, true)).toList());
            for (String path : directories) {
                if (arrived.size() >= MAX_PENDING_DIRECTORIES) {
                    context.hints().lose();
                } else if (batch.paths().getOrDefault(path, true) || edits.directory(stored, path) == 0) {
                    arrivals.add(path, batch.since());
                    arrived.put(path, new Arrival(batch.since(), Hints.NEVER));
                }
            }
            write(state, batch.since());
        });
    }

    /** Writes the found entries, and notes the absent ones for a second look. */
    private void write(State state, long since) {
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
        try (TreeWriter writer = new TreeWriter(context.namespace(), context.target(), options, this, counters)) {
            state.found().forEach(found -> writer.accept(found.entry()));
            writer.finish();
        } catch (NamespaceException e) {
            context.hints().defer(e);
            failed(String.valueOf(e.getMessage()));
            lacksEntries = true;
        }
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
                boolean mayHaveMoved = labels != null && followsLoss && stored.get(path).attributes().isDirectory();
                (cause == Hints.NEVER || mayHaveMoved ? unexplained : gone).put(path, stored.get(path));
            }
        }
        // The kernel reports only half of a rename into a directory that is too new to be watched.
        try (MovedLabels recent = new MovedLabels(edits, arrived.isEmpty() ? 0 : context.namespace().readVersion(),
                scratch)) {
            Map<String, Entry> deletable = new HashMap<>(arrived.isEmpty() ? gone : recent.unlabelled(gone));
            deletable.putAll(labels == null ? unexplained : labels.unlabelled(unexplained));
            remove(state, deletable, due, since);
            long latest = due.stream().mapToLong(path -> absences.getOrDefault(path, UNEXPLAINED).seen).max().orElse(0);
            boolean mustWait = recent.keepsAny() && arrivals.since() <= latest;
            if (!mustWait) {
                recent.finish(arrived.keySet(), this::removeAbsent);
            }
            due.stream().filter(path -> !mustWait || !gone.containsKey(path) || deletable.containsKey(path))
                    .forEach(absences::remove);
        }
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

    /** Watches and lists a directory. Returns null if it cannot be listed. */
    private @Nullable List<byte[]> names(String path) {
        byte[] local = entries.localPath(BytePaths.bytes(path));
        if (path.isEmpty()) {
            reader.read(List.of());
            requireEntries();
        }
        try {
            watch(path, local);
            try (Posix.Directory directory = posix.openDirectory(local, path.isEmpty())) {
                return directory.names();
            }
        } catch (PosixException e) {
            if (path.isEmpty()) {
                throw e;
            }
            if (!e.vanished()) {
                failed(String.valueOf(e.getMessage()));
            }
            return null;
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
            unwatched = "only comparisons find the changes in some directories, because the limit of watches is"
                    + " reached; raise fs.inotify.max_user_watches";
        }
    }

    @Override
    public void startComparison(boolean followsLoss) {
        this.followsLoss = followsLoss;
        lacksEntries = false;
        listed = Hints.NEVER;
        labels = new MovedLabels(edits, context.namespace().readVersion(), scratch);
        hasFailed = false;
        unwatched = "";
        comparison.add("", Hints.now());
    }

    @Override
    public boolean work() {
        boolean isBusy = confirmAbsences();
        isBusy |= sweep(arrivals, true);
        MovedLabels moved = labels;
        if (moved != null && sweep(comparison, false)) {
            return true;
        }
        listed = Math.min(listed, Hints.now());
        if (moved != null && absences.values().stream().allMatch(absence -> absence.seen > listed)) {
            // A rejected entry may be the new name of a labelled one, which then stays for the next comparison.
            if (!lacksEntries) {
                moved.finish(List.of(""), this::removeAbsent);
            }
            moved.close();
            labels = null;
            problem = hasFailed ? problem : "";
        }
        return isBusy;
    }

    private boolean sweep(Sweep sweep, boolean followsEvents) {
        Sweep.Slice slice = sweep.slice();
        if (slice == null) {
            return false;
        }
        State state = reader.read(Stream.concat(slice.directories().stream(), slice.children().stream()).toList());
        isSparse = false;
        try {
            write(state, followsEvents ? slice.since() : Hints.NEVER);
        } finally {
            isSparse = true;
        }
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
        return Math.min(arrivals.since(),
                absences.values().stream().mapToLong(Absence::since).min().orElse(Hints.NEVER));
    }

    @Override
    public String problem() {
        return problem.isEmpty() ? unwatched : problem;
    }

    @Override
    public String memo() {
        return mounts.memo();
    }

    @Override
    public void conflict(PathEntry entry, String cause) {
        failed(cause);
    }

    @Override
    public void overwrites(PathEntry entry) {
        MovedLabels moved = labels;
        if (moved != null) {
            moved.overwritten(entry.path);
        }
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
        posix.close();
    }
}
