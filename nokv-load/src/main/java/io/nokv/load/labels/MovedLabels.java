package io.nokv.load.labels;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.labels.Candidate.Role;
import io.nokv.load.labels.LabelChanges.Kind;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.Displacement;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.tree.KeptLabels;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries labels across the moves that are not repeated as renames. It collects <em>departures</em>: the labelled entries whose paths are absent in the
 * source, or hold another file. At the end it finds the <em>arrivals</em>, which are the entries with the same {@link FileIdentity}, and moves the labels
 * there. Without an arrival, a path that still exists keeps its labels. An absent entry is kept until the end, and the other departures are
 * logged in {@link KeptLabels}, so a crash loses no label. Thread-safe, but the threads of a follower must add departures to one instance at a time.
 */
public final class MovedLabels implements AutoCloseable {
    private static final int SORT_BYTES = 8 << 20;
    private static final int BATCH = 1_000;
    private static final int FILTER_BITS = 1 << 22;
    private static final FileIdentity[] IDENTITIES = FileIdentity.values();

    private final TreeEdits edits;
    private final long startMillis;
    private final ComparisonStart start;
    /** The candidates with a source inode, and those that have only their attributes. */
    private final ExternalSorter identified;
    private final ExternalSorter unidentified;
    private final ExternalSorter kept;
    /** The identities of the departures, for the search in {@link #map}. */
    private final ExternalSorter wanted;
    private final @Nullable IdentityMap map;
    private boolean ignoresIdentities;
    private final LabelChanges changes;
    private final InheritedLabels inherited = new InheritedLabels();
    private final MoveMatcher matcher;
    private final DisplacedEntries displaced;
    private final Set<MovedLabels> unsettled;
    /** The kinds of identity that departures have, and a hash filter of their source inodes. */
    private final Set<FileIdentity> identities = EnumSet.noneOf(FileIdentity.class);
    private final BitSet sourceInodes = new BitSet();
    /** No entry that was created before this time can be the arrival of an unidentified departure. */
    private long earliestMillis = Long.MAX_VALUE;

    private boolean keepsAny;
    /** Whether some labels are only in the log. */
    private boolean hasDeleted;
    /** Whether the search for arrivals has started, is complete, and has been turned into changes. */
    private boolean isEnding;
    private boolean hasScanned;
    private boolean hasMatched;

    /**
     * @param version a version from before the first write
     * @param map null if the arrivals must be found by a scan of the stored tree
     * @param unsettled the open instances for the same tree, which include this one until it is closed
     */
    public MovedLabels(TreeEdits edits, long version, TemporarySpace scratch, Set<MovedLabels> unsettled,
            @Nullable IdentityMap map) {
        this.map = map;
        this.wanted = new ExternalSorter(scratch, SORT_BYTES);
        this.edits = edits;
        this.displaced = new DisplacedEntries(edits);
        this.unsettled = unsettled;
        this.identified = new ExternalSorter(scratch, SORT_BYTES);
        this.unidentified = new ExternalSorter(scratch, SORT_BYTES);
        this.kept = new ExternalSorter(scratch, SORT_BYTES);
        this.changes = new LabelChanges(edits, scratch);
        this.matcher = new MoveMatcher(edits, identified, unidentified, inherited, changes);
        this.startMillis = Candidate.millisOf(version);
        this.start = new ComparisonStart(edits, version);
        unsettled.add(this);
    }

    /** Returns an instance for a listing, whose new entries have no identities. */
    public static MovedLabels ofListing(TreeEdits edits, long version, TemporarySpace scratch) {
        MovedLabels labels = new MovedLabels(edits, version, scratch, new HashSet<>(), null);
        labels.ignoresIdentities = true;
        if (edits.canScan()) {
            labels.start.resume(true);
        }
        return labels;
    }

    /** Returns an instance for a comparison. It takes over the logs that earlier ones have left. */
    public static MovedLabels ofComparison(TreeEdits edits, long version, TemporarySpace scratch,
            Set<MovedLabels> unsettled, @Nullable IdentityMap map) {
        MovedLabels labels = new MovedLabels(edits, version, scratch, unsettled, map);
        try {
            labels.resume();
            return labels;
        } catch (RuntimeException e) {
            labels.close();
            throw e;
        }
    }

    private synchronized void resume() {
        if (edits.canScan()) {
            // A follower has its checkpoint instead. Once the top directory has an identity, all entries have one.
            Attributes top = edits.attributes(List.of(edits.directory(Map.of(), ""))).getFirst();
            start.resume(map == null && top != null && top.facts().inode() == 0);
            displaced.resume(
                    unsettled.stream().flatMap(open -> open.displaced.ids().stream()).collect(Collectors.toSet()),
                    this::replay);
            edits.scan().kept().forEachPending(row -> {
                if (unsettled.stream()
                        .noneMatch(open -> !open.equals(this) && open.wants(row.entry().facts().inode()))) {
                    replay(row);
                }
            });
        }
    }

    private synchronized boolean wants(long sourceInode) {
        return sourceInodes.get(filterBit(sourceInode));
    }

    private void replay(KeptAttributes row) {
        Attributes of = row.entry();
        replay(logRecord(Candidate.keyOf(FileIdentity.of(of), of, Role.DEPARTURE, row.relativePath()).toBytes(),
                Candidate.of(of, Role.DEPARTURE, Displacement.of(row.fate()), row.notBeforeMillis(), row.heir(),
                        row.relativePath(), KeptLabels.labelsOf(row))));
    }

    /** Writes a departure to the log. */
    private void log(String path, Attributes of, List<Xattr> labels, @Nullable Displacement how, long heir) {
        edits.scan().requireCanKeep(path);
        // An entry below a replaced directory gets its row when it is removed.
        if (how != null) {
            edits.scan().kept().add(new ScanStep.Departure(path, of.inode(), how.fate(),
                    labels.stream().map(Xattr::name).toList(), heir, earliestArrival(of, how)));
        }
    }

    @SuppressWarnings("EnumOrdinal") // The documentation of the enum fixes its order.
    private static byte[] logRecord(byte[] key, Candidate departure) {
        FileIdentity identity = FileIdentity.ofKey(key);
        ByteReader numbers = new ByteReader(key, FileIdentity.INODE_OFFSET, 2 * Long.BYTES);
        ByteWriter out = new ByteWriter().u8(identity.ordinal()).u64(numbers.u64())
                .u64(identity == FileIdentity.BIRTH ? numbers.u64() : 0).bytes(key);
        Candidate.write(departure, out);
        return out.toBytes();
    }

    /** Records a departure from the log of an interrupted instance. */
    private void replay(byte[] record) {
        ByteReader in = new ByteReader(record);
        FileIdentity identity = IDENTITIES[in.u8()];
        long sourceInode = in.u64();
        long birthNs = in.u64();
        Candidate logged = Candidate.decode(in.bytes(), in);
        long heir = logged.heir();
        if (heir == 0) {
            Entry successor = edits.find(List.of(logged.path())).get(logged.path());
            heir = successor == null ? logged.inode() : successor.inode();
        }
        add(identity, new ByteWriter().raw(logged.key()), new Candidate(logged.key(), logged.role(), logged.how(),
                logged.millis(), logged.storedMillis(), logged.inode(), heir, logged.type(), logged.ctimeNs(),
                logged.path(),
                logged.labels()));
        identities.add(identity);
        hasDeleted |= logged.how() == null || logged.how() == Displacement.DELETED;
        if (identity == FileIdentity.ATTRIBUTES) {
            earliestMillis = Math.min(earliestMillis, logged.millis());
        } else {
            want(sourceInode, birthNs);
            if (logged.role() == Role.SECOND_DEPARTURE) {
                inherited.contest(logged.inode());
            } else if (logged.how() == Displacement.INHERITED) {
                inherited.add(heir, sourceInode, birthNs, logged.labels());
            }
        }
    }

    /** Stores the start of the comparison. Call it before each transaction that may overwrite or delete a displaced entry. */
    public void flush() {
        start.store();
    }

    /** Records absent entries, and returns those that have no label on or below them. The others are kept for {@link #removeKept}. */
    public synchronized Map<String, Entry> unlabelled(Map<String, Entry> absent) {
        if (absent.isEmpty() || !edits.canScan()) {
            return absent;
        }
        Map<String, Entry> deletable = new LinkedHashMap<>();
        List<List<Xattr>> labels = edits.labels(List.copyOf(absent.values()));
        int index = 0;
        for (Map.Entry<String, Entry> root : absent.entrySet()) {
            List<Xattr> own = labels.get(index++);
            if (DisplacedEntries.isDirectory(root.getKey(), root.getValue())) {
                continue;
            }
            boolean isLabelled = addDeparture(root.getKey(), root.getValue().attributes(), own, null,
                    root.getValue().inode(), false);
            isLabelled |= addBelow(root.getKey(), root.getValue(), false);
            if (isLabelled) {
                keep(root.getKey());
            } else {
                deletable.put(root.getKey(), root.getValue());
            }
        }
        return deletable;
    }

    private void keep(String path) {
        keepsAny = true;
        kept.add(BytePaths.bytes(path), path.length(), path.length());
    }

    /**
     * Records an entry whose path another file takes; see {@link io.nokv.load.tree.TreeSource#displaces}.
     *
     * @param mayHaveMoved false if labels that stay at the path need no record in the log
     */
    public synchronized void displace(String path, Entry stored, List<Xattr> labels, Displacement how, long heir,
            boolean mayHaveMoved) {
        if (!edits.canScan()) {
            return;
        }
        if (how == Displacement.DELETED) {
            addDeparture(path, stored.attributes(), labels, how, stored.inode(), true);
            addBelow(path, stored, true);
        } else if (how == Displacement.SEPARATED) {
            addDeparture(path, stored.attributes(), labels, how, stored.inode(), mayHaveMoved);
        } else if (heir != 0) {
            // The departure for a new inode was logged before that was created.
            addDeparture(path, stored.attributes(), labels, how, heir, mayHaveMoved && heir == stored.inode());
        } else if (mayHaveMoved) {
            log(path, stored.attributes(), labels, how, 0);
        }
    }

    /** Records that another instance has moved labels to an inode. */
    public synchronized void protect(long inode, List<Xattr> labels) {
        if (!hasMatched && !identities.isEmpty()) {
            changes.add(inode, Kind.PROTECT, labels);
        }
    }

    /** Returns false once {@link #moveLabels} has been called. */
    public synchronized boolean acceptsDepartures() {
        return !isEnding;
    }

    private static String pathOf(String root, TreePage.Item item) {
        String key = BytePaths.of(item.key());
        return BytePaths.join(root, BytePaths.bytes(key.endsWith("/") ? key.substring(0, key.length() - 1) : key));
    }

    /** Records everything below a directory as absent, and returns whether it has a label. */
    private boolean addBelow(String path, Entry stored, boolean logs) {
        boolean[] isLabelled = {false};
        if (stored.attributes().isDirectory()) {
            edits.scan(stored.inode(), page -> {
                List<List<Xattr>> labels = edits.labels(page.stream().map(TreePage.Item::entry).toList());
                for (int i = 0; i < page.size(); i++) {
                    Attributes of = page.get(i).entry().attributes();
                    isLabelled[0] |= addDeparture(pathOf(path, page.get(i)), of, labels.get(i), null, of.inode(), logs);
                }
            });
        }
        return isLabelled[0];
    }

    private FileIdentity identityOf(Attributes stored) {
        return ignoresIdentities ? FileIdentity.ATTRIBUTES : FileIdentity.of(stored);
    }

    /** Returns the earliest time at which an arrival of a departing entry may have been stored. */
    private long earliestArrival(Attributes of, @Nullable Displacement how) {
        long stored = Candidate.millisOf(of.version());
        if (identityOf(of) == FileIdentity.ATTRIBUTES) {
            return start.millis();
        }
        // A snapshot of the file system has the same identities, and must not take the labels of a file that is saved.
        return how == null ? 0 : how == Displacement.DELETED ? Math.min(startMillis, stored) : startMillis;
    }

    /** Returns whether the entry has labels of its own. One without them matters only as a rival of an unidentified departure. */
    private boolean addDeparture(String path, Attributes of, List<Xattr> stored, @Nullable Displacement how,
            long heir, boolean logs) {
        List<Xattr> labels = new ArrayList<>(stored);
        if (!labels.isEmpty()) {
            unsettled.forEach(instance -> labels.removeAll(instance.takeInherited(path, of, stored, how, heir)));
        }
        FileIdentity identity = identityOf(of);
        if (identity == FileIdentity.ATTRIBUTES) {
            long millis = earliestArrival(of, how);
            add(identity, of, Role.DEPARTURE, how, millis, heir, path, labels);
            earliestMillis = labels.isEmpty() ? earliestMillis : Math.min(earliestMillis, millis);
        } else if (!labels.isEmpty()) {
            add(identity, of, Role.DEPARTURE, how, earliestArrival(of, how), heir, path, labels);
            want(of.facts().inode(), of.facts().birthNs());
            if (how == Displacement.INHERITED) {
                inherited.add(heir, of.facts().inode(), of.facts().birthNs(), labels);
            }
        }
        if (!labels.isEmpty()) {
            identities.add(identity);
            if (logs) {
                log(path, of, labels, how, heir);
            }
        }
        return !labels.isEmpty();
    }

    /**
     * Returns those labels of a departing entry that it has inherited in this instance. Only this instance will know whether their own file is gone,
     * so it records their departure.
     */
    private synchronized List<Xattr> takeInherited(String path, Attributes of, List<Xattr> stored,
            @Nullable Displacement how, long heir) {
        List<Xattr> labels = inherited.of(of, stored);
        FileIdentity identity = FileIdentity.of(of);
        if (!labels.isEmpty() && !isEnding && identity != FileIdentity.ATTRIBUTES && inherited.contest(of.inode())) {
            add(identity, of, Role.SECOND_DEPARTURE, how, how == null ? 0 : startMillis, heir, path, labels);
            want(of.facts().inode(), of.facts().birthNs());
            identities.add(identity);
        }
        return labels;
    }

    private void want(long sourceInode, long birthNs) {
        sourceInodes.set(filterBit(sourceInode));
        wanted.add(new ByteWriter().u64(sourceInode).u64(birthNs).toBytes(), 2 * Long.BYTES, 2 * Long.BYTES);
    }

    private static int filterBit(long sourceInode) {
        return Long.hashCode(sourceInode) & (FILTER_BITS - 1);
    }

    private void addArrival(String path, Attributes of) {
        if (of.facts().inode() == 0 && (path + "/").startsWith(DisplacedEntries.PATH + "/")) {
            return;
        }
        long changed = Candidate.millisOf(of.version());
        long created = TimeUnit.NANOSECONDS.toMillis(of.createdNs());
        for (FileIdentity identity : identities) {
            if (identity != FileIdentity.ATTRIBUTES) {
                if (of.facts().inode() != 0 && sourceInodes.get(filterBit(of.facts().inode()))) {
                    addArrival(identity, of, changed, path);
                }
            } else if (created >= earliestMillis && (start.precedes(of) || earliestMillis < start.millis())) {
                addArrival(identity, of, created, path);
            }
        }
    }

    private void addArrival(FileIdentity identity, Attributes of, long millis, String path) {
        add(identity, of, Role.ARRIVAL, null, millis, of.inode(), path, List.of());
    }

    private void add(FileIdentity identity, Attributes of, Role role, @Nullable Displacement how, long millis,
            long heir, String path, List<Xattr> labels) {
        add(identity, Candidate.keyOf(identity, of, role, path),
                Candidate.of(of, role, how, millis, heir, path, labels));
    }

    private void add(FileIdentity identity, ByteWriter key, Candidate candidate) {
        int keyLength = key.size();
        Candidate.write(candidate, key);
        (identity == FileIdentity.ATTRIBUTES ? unidentified : identified).add(key.array(), keyLength, key.size());
    }

    /** Returns whether an absent entry is kept for its labels. */
    public synchronized boolean keepsAny() {
        return keepsAny;
    }

    /** Returns whether a labelled entry has departed. */
    public synchronized boolean hasDepartures() {
        return !identities.isEmpty();
    }

    /**
     * Moves the labels of all departures. After a failure it can be called again.
     *
     * @param received is called with each inode that has received labels
     */
    public synchronized void moveLabels(
            @Nullable BiConsumer<Long, List<Xattr>> received) {
        isEnding = true;
        if (identities.isEmpty()) {
            return;
        }
        if (!hasScanned) {
            findArrivals();
            hasScanned = true;
        }
        if (!hasMatched) {
            matcher.match();
            hasMatched = true;
        }
        changes.commit(received == null ? (_, _) -> {} : received);
    }

    private void findArrivals() {
        IdentityMap known = map;
        if (known == null || identities.contains(FileIdentity.ATTRIBUTES)) {
            edits.scan(edits.directory(Map.of(), ""),
                    page -> page.forEach(item -> addArrival(pathOf("", item), item.entry().attributes())));
            return;
        }
        ExternalSorter.Cursor cursor = wanted.cursor();
        Stream.generate(() -> cursor).takeWhile(ExternalSorter.Cursor::next).map(at -> new ByteReader(at.key()))
                .map(in -> new Sources.Identity(in.u64(), in.u64())).gather(Gatherers.windowFixed(BATCH))
                .forEach(some -> known.find(some, (_, match) -> {
                    if (!match.isTrashed()) {
                        addArrival(match.path(), match.entry().attributes());
                    }
                }));
    }

    /** Passes the paths of the kept entries to {@code remove}, in batches. Call it after {@link #moveLabels}. It holds no lock meanwhile. */
    public void removeKept(Consumer<List<String>> remove) {
        List<String> paths = new ArrayList<>();
        for (ExternalSorter.Cursor cursor = kept.cursor(); cursor.next();) {
            paths.add(BytePaths.of(cursor.key()));
            if (paths.size() == BATCH) {
                remove.accept(List.copyOf(paths));
                paths.clear();
            }
        }
        if (!paths.isEmpty()) {
            remove.accept(paths);
        }
    }

    /**
     * Deletes the rows of the departures whose labels have a place. Call it after {@link #removeKept}.
     *
     * @param isComplete false if arrivals may be missing; labels that have stayed at their paths then keep their rows for the next comparison
     */
    public synchronized void releaseRows(boolean isComplete) {
        if (!edits.scan().isRecorded() || identities.isEmpty()) {
            return;
        }
        List<KeptLabels.Settled> settled = new ArrayList<>();
        List<KeptAttributes.Id> decided = new ArrayList<>();
        BiConsumer<Candidate, Boolean> release = (departure, isSettled) -> {
            // The departures of one file are adjacent, and must be released together.
            if (settled.size() + decided.size() >= BATCH
                    && (settled.isEmpty() || settled.getLast().id().match() != departure.id().match())) {
                edits.scan().kept().release(settled, decided);
                settled.clear();
                decided.clear();
            }
            if (isSettled) {
                settled.add(new KeptLabels.Settled(departure.id(), departure.storedMillis(), departure.labels()));
            } else if (departure.how() == Displacement.DELETED || (departure.how() != null && isComplete)) {
                decided.add(departure.id());
            }
        };
        matcher.forEachDeparture(
                (departure, arrivals) -> release.accept(departure, matcher.isSettled(departure, arrivals)));
        for (ExternalSorter.Cursor cursor = unidentified.cursor(); cursor.next();) {
            release.accept(Candidate.decode(cursor), false);
        }
        edits.scan().kept().release(settled, decided);
    }

    /**
     * Deletes the start of the comparison and the recovered {@link DisplacedEntries}. Call it after {@link #moveLabels}.
     *
     * @param isComplete false if arrivals may be missing; a log with the labels of deleted entries then stays for the next comparison
     */
    public synchronized void removeLog(boolean isComplete) {
        if (isComplete) {
            start.complete();
        }
        if (isComplete || !hasDeleted) {
            displaced.remove();
        }
    }

    @Override
    public synchronized void close() {
        unsettled.remove(this);
        isEnding = true;
        hasMatched = true;
        identified.close();
        unidentified.close();
        kept.close();
        wanted.close();
        changes.close();
    }
}
