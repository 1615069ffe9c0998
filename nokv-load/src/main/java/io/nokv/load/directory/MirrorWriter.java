package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.Mirror;
import io.nokv.load.follow.Problems;
import io.nokv.load.input.InputException;
import io.nokv.load.labels.DisplacedEntries;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.labels.MovedLabels;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The writer that stores the entries that a {@link LocalMirror} has read, with its rules for the {@link TreeWriter}. */
final class MirrorWriter implements TreeSource {
    /** A few new directories are created at once, so that a wait can name them. */
    private static final int MIN_POSTPONED = 8;
    private static final System.Logger LOG = System.getLogger(MirrorWriter.class.getName());

    /** The callbacks into the mirror. */
    interface Owner extends PathReader.Failures {
        void conflict(String path, String cause);

        /** Returns the collector of departures for a hint of this time. */
        MovedLabels labelsFor(long since);

        /** Returns whether an entry whose event is being applied may have moved into a new directory. */
        boolean hasArrivals();
    }

    final LoadCounters counters = new LoadCounters();
    final TreeEdits edits;
    final IdentityMap identities;
    /** Whether another host has recorded the mounts, and no comparison has found them all on this one yet. */
    boolean isOtherHost;

    private final ImportOptions source;
    private final Mirror.Context context;
    private final LoadOptions options;
    private final LocalEntries entries;
    private final SourceCalls calls;
    private final MountPoints mounts;
    private final PathReader reader;
    private final Map<String, Comparison> comparisons;
    private final Set<MovedLabels> unsettled;
    private final Owner owner;
    private final Problems problems;
    private final MissingMounts missingMounts;
    private final ClampedTimes clamped;
    /** The directories without their file systems that the current write has met. */
    private final Set<String> unmounted = new HashSet<>();
    /** The comparison that makes the current write, and the entries of that write. */
    private volatile @Nullable Comparison writer;
    private volatile List<Found> writing = List.of();
    /** The time of the hint that has led to the current write, or {@link Hints#NEVER} for a write of the comparison. */
    private volatile long writeCause;
    private volatile boolean isSparse = true;

    MirrorWriter(ImportOptions source, Mirror.Context context, LoadOptions options, LocalEntries entries,
            SourceCalls calls, MountPoints mounts, PathReader reader, Map<String, Comparison> comparisons,
            Set<MovedLabels> unsettled, Owner owner) {
        this.source = source;
        this.context = context;
        this.options = options;
        this.entries = entries;
        this.calls = calls;
        this.mounts = mounts;
        this.reader = reader;
        this.comparisons = comparisons;
        this.unsettled = unsettled;
        this.owner = owner;
        this.problems = context.problems();
        this.clamped = new ClampedTimes(entries, warning -> LOG.log(System.Logger.Level.WARNING, warning));
        this.missingMounts = new MissingMounts(context.namespace(), entries,
                entry -> calls.call(call -> MissingMounts.isEmpty(call.at(BytePaths.of(entry.path)), entries, entry)));
        this.edits = new TreeEdits(context.namespace(), context.target(), options, this, counters);
        this.identities = new IdentityMap(edits, context.namespace().sources());
    }

    /** Attributes the following changes to a hint of this time. */
    void startBatch(long since) {
        writeCause = since;
        writer = null;
    }

    /**
     * Writes the found entries.
     *
     * @param since the time of the hint that has led to the write, or {@link Hints#NEVER} for a write of {@code comparison}
     * @param hasFewNames see {@link #isSparse}
     */
    void write(State state, long since, @Nullable Comparison comparison, boolean hasFewNames, DirectoryMoves moves,
            DeferredPaths deferred) {
        writeCause = since;
        writer = comparison;
        writing = state.found();
        unmounted.clear();
        Consumer<String> rescan = comparison != null
                ? comparison::add
                : path -> context.hints().add(path, true, Math.min(since, context.hints().now()));
        boolean isSubtree = comparison != null && !comparison.scan.root().isEmpty();
        Map<String, Entry> stored = moves.apply(state, state.found().stream()
                .filter(found -> isSubtree || found.entry().isDirectory() || LinkedNames.isLinked(found))
                .map(Found::path).toList(), rescan, displaced -> deferred.defer(displaced, false, since, comparison));
        Set<String> related = new LinkedNames(identities, reader).join(state, stored);
        if (isSubtree) {
            // A new file may have come from outside the subtree, where its labels are.
            identities.find(
                    state.found().stream()
                            .filter(found -> !found.entry().isDirectory() && (!stored.containsKey(found.path())
                                    || found.entry().hasOtherIdentityThan(stored.get(found.path()).attributes())))
                            .map(found -> IdentityMap.identityOf(found.status())).toList(),
                    (_, match) -> related.add(match.path()));
        }
        if (comparison != null && !hasFewNames) {
            postponeNewLeaves(state, stored);
        }
        state.found().forEach(found -> prepare(found, state));
        isSparse = hasFewNames;
        try {
            if (new FoundWrites(state, edits, problems,
                    () -> new TreeWriter(context.namespace(), context.target(), options, this, counters)).run()) {
                if (unmounted.isEmpty()) {
                    related.forEach(rescan);
                }
            } else {
                for (Comparison each : comparisons.values()) {
                    each.lacksEntries = true;
                    problems.setAside().keySet().stream().filter(path -> BytePaths.isWithin(path, each.scan.root()))
                            .forEach(each.unfinished::add);
                }
            }
        } finally {
            isSparse = true;
        }
        if (isOtherHost) {
            keepAbsentMounts(state);
        }
        for (String point : unmounted) {
            state.unscanned().put(point, SourceFacts.ScanState.UNREAD);
            state.absent().removeIf(path -> BytePaths.isWithin(path, point));
            state.directories().keySet().removeIf(path -> BytePaths.isWithin(path, point));
        }
        state.found().stream()
                .filter(found -> found.entry().isDirectory() && !found.isMountPoint()
                        && state.directories().containsKey(found.path()))
                .forEach(found -> mounts.recordPlain(found.path()));
        edits.removeExcluded(edits.setScanStates(state.unscanned()),
                state.found().stream().filter(found -> found.entry().scanState == SourceFacts.ScanState.EXCLUDED)
                        .map(Found::path).toList());
    }

    /** Leaves new directories without subdirectories to the slices that list them. One transaction then creates each with its files, and reads nothing for it. */
    private static void postponeNewLeaves(State state, Map<String, Entry> stored) {
        Set<String> leaves = new HashSet<>();
        for (Found found : state.found()) {
            if (found.entry().isDirectory() && !found.path().isEmpty()) {
                leaves.remove(BytePaths.parent(found.path()));
                boolean isUnlisted = found.entry().scanState == null && state.directories().containsKey(found.path());
                if (isUnlisted && found.status().linkCount() <= 2 && !found.isMountPoint()
                        && !stored.containsKey(found.path())) {
                    leaves.add(found.path());
                }
            }
        }
        if (leaves.size() >= MIN_POSTPONED) {
            state.found().removeIf(found -> leaves.contains(found.path()));
        }
    }

    private void prepare(Found found, State state) {
        PathEntry entry = found.entry();
        clamped.check(entry);
        identities.add(entry);
        if (entry.isDirectory() && state.unscanned().containsKey(found.path())) {
            entry.scanState = state.unscanned().remove(found.path());
        }
        if (entry.hasAllXattrs) {
            entry.hasAllXattrs = false;
            entry.listsXattrs = true;
            entry.xattrs = ImportedXattrs.withList(entry.xattrs);
        }
    }

    /** A host that lacks a mount may also lack its mount point, and the directories above that. */
    private void keepAbsentMounts(State state) {
        storedOf(state, state.absent()).forEach((path, stored) -> {
            BiConsumer<String, Entry> check = (point, entry) -> {
                if (entry.attributes().facts().isMountPoint() && !mounts.wasSeenHere(point)
                        && !source.forgottenMounts().contains(point)
                        && !edits.isEmpty(entry.inode())) {
                    owner.unmounted(point);
                    unmounted.add(path);
                }
            };
            check.accept(path, stored);
            if (stored.attributes().isDirectory()) {
                edits.scanDirectories(path, (point, entry) -> {
                    check.accept(point, entry);
                    return !unmounted.contains(path);
                });
            }
        });
    }

    /** Returns the stored entries of those paths that are absent in the source. */
    Map<String, Entry> storedOf(State state, Collection<String> paths) {
        List<String> absent = new ArrayList<>(state.absent());
        absent.retainAll(new HashSet<>(paths));
        Map<String, Entry> stored = edits.find(absent);
        Map<String, Entry> wanted = new HashMap<>();
        absent.stream().filter(stored::containsKey).forEach(path -> wanted.put(path, stored.get(path)));
        wanted.entrySet().removeIf(entry -> DisplacedEntries.isDirectory(entry.getKey(), entry.getValue()));
        // A file system may have been unmounted since these paths were first found absent.
        for (Found found : state.found()) {
            Entry above = stored.get(found.path());
            if (above != null && above.attributes().isDirectory() && isMissing(found.entry(), above.attributes())) {
                wanted.keySet().removeIf(path -> BytePaths.isWithin(path, found.path()));
                owner.unmounted(found.path());
            }
        }
        return wanted;
    }

    private boolean isMissing(PathEntry entry, Attributes stored) {
        return missingMounts.isMissing(entry, stored, mounts.wasMountPoint(BytePaths.of(entry.path), stored.facts()));
    }

    @Override
    public void conflict(PathEntry entry, String cause) {
        owner.conflict(BytePaths.of(entry.path), cause);
    }

    @Override
    public void displaces(String path, Entry stored, List<Xattr> storedLabels, Displacement how, long heir) {
        Comparison comparison = writer;
        if (comparison != null && comparison.labels.acceptsDepartures()) {
            comparison.labels.displace(path, stored, storedLabels, how, heir, true);
        } else {
            owner.labelsFor(writeCause).displace(path, stored, storedLabels, how, heir,
                    owner.hasArrivals() || hasOtherName(stored));
        }
    }

    /** Returns whether the file of an entry is stored, or being stored, at another path that is no editor's backup. */
    private boolean hasOtherName(Entry stored) {
        SourceFacts facts = stored.attributes().facts();
        List<String> paths = new ArrayList<>(
                writing.stream().filter(found -> found.status().inode() == facts.inode()).map(Found::path).toList());
        identities.find(List.of(new Sources.Identity(facts.inode(), facts.birthNs())), (_, match) -> {
            if (match.entry().inode() != stored.inode()) {
                paths.add(match.path());
            }
        });
        return facts.inode() == 0 || paths.stream().anyMatch(path -> FileIdentity.originalOf(path).isEmpty());
    }

    @Override
    public boolean isUnmounted(PathEntry entry, Attributes stored, boolean hasSameParent) {
        if (!isMissing(entry, stored) && !(isOtherHost && missingMounts.wasCovered(entry, stored))) {
            return false;
        }
        String message = MissingMounts.message(entries.shown(entry.path));
        if (entry.path.length == 0) {
            throw new InputException(message);
        }
        unmounted.add(BytePaths.of(entry.path));
        owner.unmounted(BytePaths.of(entry.path));
        return true;
    }

    @Override
    public void received(long inode, List<Xattr> labels) {
        unsettled.forEach(each -> each.protect(inode, labels));
    }

    @Override
    public void beforeCommit() {
        unsettled.forEach(MovedLabels::flush);
    }

    @Override
    public boolean isParentOfTop(Attributes stored) {
        return calls.call(call -> entries.isParentOfTop(call.at(""), stored));
    }

    @Override
    public boolean hasStableInodes(PathEntry entry) {
        return calls.test(BytePaths.of(entry.path), _ -> entries.hasStableInodes(entry));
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
}
