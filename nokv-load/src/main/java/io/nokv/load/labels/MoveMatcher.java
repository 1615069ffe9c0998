package io.nokv.load.labels;

import io.nokv.load.tree.FileIdentity;

import io.nokv.base.spill.ExternalSorter;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.load.labels.Candidate.Role;
import io.nokv.load.labels.LabelChanges.Kind;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The matching of departures with arrivals, which results in {@link LabelChanges}. The lock of its {@link MovedLabels} guards it. */
final class MoveMatcher {
    private static final int BATCH = 1_000;
    private static final int BATCH_BYTES = 1 << 20;

    /** A departure whose labels are adopted by the entry that is at a path in the end. */
    private record AtPath(String path, Candidate departure) {}

    private final TreeEdits edits;
    private final ExternalSorter identified;
    private final ExternalSorter unidentified;
    private final InheritedLabels inherited;
    private final LabelChanges changes;
    private final AttributeMatches byAttributes;
    private final List<AtPath> atPaths = new ArrayList<>();
    private long atPathBytes;

    MoveMatcher(TreeEdits edits, ExternalSorter identified, ExternalSorter unidentified, InheritedLabels inherited,
            LabelChanges changes) {
        this.edits = edits;
        this.identified = identified;
        this.unidentified = unidentified;
        this.inherited = inherited;
        this.changes = changes;
        this.byAttributes = new AttributeMatches(edits, changes);
    }

    void match() {
        matchIdentified();
        matchUnidentified();
        byAttributes.flush();
        resolvePaths();
    }

    boolean isSettled(Candidate departure, List<Candidate> arrivals) {
        return (departure.role() == Role.SECOND_DEPARTURE && inherited.isClaimed(departure.inode()))
                || arrivals.stream().anyMatch(arrival -> hasMovedTo(departure, arrival)
                        || (departure.how() != null && arrival.inode() == departure.heir()));
    }

    private void matchIdentified() {
        if (inherited.isAnyContested()) {
            forEachDeparture((departure, arrivals) -> {
                if (departure.role() == Role.DEPARTURE && arrivals.stream()
                        .anyMatch(arrival -> arrival.inode() == departure.heir() || hasMovedTo(departure, arrival))) {
                    inherited.claim(departure.heir());
                }
            });
        }
        forEachDeparture((departure, arrivals) -> {
            if (departure.role() == Role.DEPARTURE || !inherited.isClaimed(departure.inode())) {
                settle(departure, arrivals.stream().filter(arrival -> hasMovedTo(departure, arrival)).toList());
            } else if (departure.heir() != departure.inode()) {
                // The first departure releases the labels of its own heir, but not this copy.
                changes.add(departure.heir(), Kind.RELEASE, departure.labels());
            }
        });
    }

    /** Visits each identified departure, with the entries that have its identity. A file with several names can have several of both. */
    void forEachDeparture(BiConsumer<Candidate, List<Candidate>> visitor) {
        List<Candidate> arrivals = new ArrayList<>();
        for (ExternalSorter.Cursor cursor = identified.cursor(); cursor.next();) {
            Candidate next = Candidate.decode(cursor);
            if (!arrivals.isEmpty() && sharedNames(arrivals.getFirst().key(), next.key()) < 0) {
                arrivals.clear();
            }
            if (next.isArrival()) {
                arrivals.add(next);
            } else {
                visitor.accept(next, arrivals);
            }
        }
    }

    /** A file that an editor keeps as its backup has not moved. */
    private static boolean hasMovedTo(Candidate departure, Candidate arrival) {
        // An interrupted run may have stored the new path. A rename sets the ctime, whereas a snapshot keeps it.
        boolean wasRenamed = arrival.millis() >= departure.storedMillis() && arrival.ctimeNs() > departure.ctimeNs();
        return arrival.inode() != departure.heir() && (arrival.millis() >= departure.millis() || wasRenamed)
                && (departure.how() == null || departure.type() != FileType.FILE
                        || !FileIdentity.originalOf(arrival.path()).equals(departure.path()));
    }

    private void settle(Candidate departure, List<Candidate> arrivals) {
        // Inherited labels do not replace those that the file has brought along.
        Kind atNewPath = departure.role() == Role.DEPARTURE ? Kind.RECEIVE : Kind.ADOPT;
        arrivals.forEach(arrival -> changes.add(arrival.inode(), atNewPath, departure.labels()));
        switch (departure.how()) {
            case INHERITED ->
                changes.add(departure.heir(), arrivals.isEmpty() ? Kind.YIELD : Kind.RELEASE, departure.labels());
            case SEPARATED, DELETED -> {
                if (arrivals.isEmpty()) {
                    addAtPath(departure.path(), departure);
                }
            }
            case null -> {
                // The labels have followed a file to its backup if the editor was slow to create the new one.
                String original = FileIdentity.originalOf(departure.path());
                if (arrivals.isEmpty() && !original.isEmpty() && departure.type() == FileType.FILE) {
                    addAtPath(original, departure);
                }
            }
        }
    }

    private void addAtPath(String path, Candidate departure) {
        atPaths.add(new AtPath(path, departure));
        atPathBytes += departure.labels().stream().mapToLong(label -> label.value().length).sum();
        if (atPaths.size() >= BATCH || atPathBytes >= BATCH_BYTES) {
            resolvePaths();
        }
    }

    private void resolvePaths() {
        Map<String, Entry> stored = edits.find(atPaths.stream().map(AtPath::path).toList());
        for (AtPath change : atPaths) {
            Entry entry = stored.get(change.path);
            Candidate departure = change.departure;
            // The successor of a backup is written after the rename, which has set the backup's ctime.
            if (entry != null && entry.attributes().type() == departure.type()
                    && (departure.how() != null || entry.attributes().mtimeNs() >= departure.ctimeNs())) {
                changes.add(entry.inode(), Kind.ADOPT, departure.labels());
            }
        }
        atPaths.clear();
        atPathBytes = 0;
    }

    /**
     * Pairs the entries that have the same attributes. If there are more than two, a pair must have a longer common end of their paths than either has
     * with any other entry. In the order of the keys, the entry with the longest common end is a neighbour.
     */
    private void matchUnidentified() {
        Candidate first = null;
        Candidate second = null;
        int before = -1;
        int shared = -1;
        for (ExternalSorter.Cursor cursor = unidentified.cursor(); cursor.next();) {
            // The sort is stable, so of the records of one path, that of the departure comes first.
            if (second != null && Arrays.equals(second.key(), cursor.key())) {
                if (second.how() != null && !second.isArrival() && Candidate.decode(cursor).isArrival()) {
                    addAtPath(second.path(), second);
                }
                continue;
            }
            Candidate next = Candidate.decode(cursor);
            int after = second == null ? -1 : sharedNames(second.key(), next.key());
            if (first != null && second != null && shared > Math.max(before, after)) {
                pair(first, second);
            }
            first = second;
            second = next;
            before = shared;
            shared = after;
        }
        if (first != null && second != null && shared > before) {
            pair(first, second);
        }
    }

    private void pair(Candidate a, Candidate b) {
        Candidate departure = a.isArrival() ? b : a;
        Candidate arrival = a.isArrival() ? a : b;
        if (a.isArrival() != b.isArrival() && !departure.labels().isEmpty() && arrival.millis() >= departure.millis()) {
            byAttributes.add(departure, arrival);
        }
    }

    /** Returns the number of last names that two keys share, or -1 if their identities differ. */
    private static int sharedNames(byte[] a, byte[] b) {
        int common = Arrays.equals(a, b) ? a.length : Arrays.mismatch(a, b);
        int names = 0;
        for (int i = FileIdentity.KEY_BYTES; i < common; i++) {
            names += a[i] == 0 ? 1 : 0;
        }
        return common < FileIdentity.KEY_BYTES ? -1 : names;
    }
}
