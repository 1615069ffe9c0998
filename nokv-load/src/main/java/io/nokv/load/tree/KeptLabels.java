package io.nokv.load.tree;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/**
 * A scan's use of the {@link KeptAttributes} in the database. Each entry is recorded before the transaction that removes it. Its labels return when any
 * later scan meets a file with the same {@link FileIdentity}. It does nothing unless the scan {@linkplain ScanRecord#isRecorded is recorded}. Thread-safe.
 */
public final class KeptLabels {
    private static final int BATCH = 1_000;
    private static final int FILTER_BITS = 1 << 24;

    /** A departure whose labels have reached their file. {@code versionMillis} is the time of its entry's last change when they were read. */
    public record Settled(KeptAttributes.Id id, long versionMillis, List<Xattr> labels) {}

    private final ScanRecord scan;
    /** Guarded by itself, which is also held until the queued rows are stored. */
    private final List<ScanStep.Departure> queue = new ArrayList<>();
    private volatile List<XattrName> imported = List.of();
    /** A hash filter of the ids of the removed entries, so that an entry without kept labels costs no call. Guarded by this. */
    private final BitSet filter = new BitSet(0);
    private volatile boolean hasRows;

    KeptLabels(ScanRecord scan) {
        this.scan = scan;
    }

    /** Declares the attributes that come from the source although no entry lists them. */
    public void setImported(Collection<XattrName> names) {
        imported = List.copyOf(names);
    }

    /** Returns whether a label of an entry has come from a user. */
    boolean isCustom(Xattr label) {
        return !PosixAcl.isAcl(label.name()) && !imported.contains(label.name());
    }

    synchronized void load() {
        filter.clear();
        hasRows = false;
        if (scan.isRecorded() && scan.keepsAttributes()) {
            scan.query(KeptAttributes.Selection.REMOVED_IDS, List.of(), row -> remember(row.id()));
        }
    }

    private synchronized void remember(KeptAttributes.Id id) {
        filter.set(bitOf(id.match(), id.birthNs()));
        hasRows = true;
    }

    private static int bitOf(long match, long birthNs) {
        return Long.hashCode(31 * match + birthNs) & (FILTER_BITS - 1);
    }

    /** Returns whether labels may wait for any file. */
    boolean hasRows() {
        return hasRows;
    }

    /** Returns whether labels may wait for the file of an entry. */
    boolean mayHave(PathEntry entry) {
        if (!hasRows || entry.path.length == 0) {
            return false;
        }
        long inode = entry.get(EntryField.SOURCE_INODE, 0);
        int ofPath = bitOf(KeptAttributes.Id.matchOf(0, BytePaths.of(entry.path)), 0);
        synchronized (this) {
            return filter.get(ofPath) || filter.get(bitOf(inode, 0))
                    || filter.get(bitOf(inode, entry.get(EntryField.SOURCE_BIRTH, 0)));
        }
    }

    /** Records an entry before its removal. {@code path} may be empty. */
    void remove(String path, Entry entry) {
        if (scan.keepsAttributes() || entry.attributes().isDirectory()) {
            add(new ScanStep.Departure(path, entry.inode(), KeptAttributes.Fate.REMOVED, List.of(), 0, 0));
        }
    }

    /** Records labels before others replace them. */
    public void discard(long inode, List<Xattr> labels) {
        if (!labels.isEmpty()) {
            add(new ScanStep.Departure("", inode, KeptAttributes.Fate.DISCARDED,
                    labels.stream().map(Xattr::name).toList(), 0, 0));
        }
    }

    /** Queues a row, which is stored before the next transaction of the scan. */
    public void add(ScanStep.Departure departure) {
        if (scan.isRecorded()) {
            synchronized (queue) {
                queue.add(departure);
                if (queue.size() >= BATCH) {
                    flush();
                }
            }
        }
    }

    public void flush() {
        synchronized (queue) {
            if (!queue.isEmpty()) {
                scan.send(new ScanStep.Keep(queue, imported, !scan.keepsAttributes())).kept().forEach(this::remember);
                queue.clear();
            }
        }
    }

    /** Passes the rows that an interrupted or a partial scan has left undecided to {@code visitor}. */
    public void forEachPending(Consumer<KeptAttributes> visitor) {
        if (scan.isRecorded()) {
            scan.query(KeptAttributes.Selection.PENDING, List.of(), visitor);
        }
    }

    /** Deletes the rows of departures. A removed entry keeps its row if a user has given it a further label after it departed. */
    public void release(List<Settled> settled, List<KeptAttributes.Id> decided) {
        flush();
        Map<KeptAttributes.Id, Settled> moved = new HashMap<>();
        settled.forEach(each -> moved.put(each.id, each));
        List<KeptAttributes.Id> undecided = new ArrayList<>(decided);
        // A tree from the trash can bring back a second entry of a file. If both are absent, each seems to have received the labels of the other.
        Map<List<Long>, List<KeptAttributes.Id>> byFile = new HashMap<>();
        moved.keySet().forEach(
                id -> byFile.computeIfAbsent(List.of(id.match(), id.birthNs()), _ -> new ArrayList<>()).add(id));
        byFile.values().stream().filter(ids -> ids.size() > 1).flatMap(List::stream).forEach(id -> {
            moved.remove(id);
            undecided.add(id);
        });
        if (hasRows && !moved.isEmpty()) {
            scan.query(KeptAttributes.Selection.MATCHES, settled.stream().map(each -> each.id.match()).toList(),
                    row -> {
                        Settled known = moved.get(row.id());
                        if (known != null
                                && (row.entry().version() >>> Identifiers.VERSION_LOGICAL_BITS) > known.versionMillis
                                && !known.labels.containsAll(labelsOf(row))) {
                            moved.remove(row.id());
                            undecided.add(row.id());
                        }
                    });
        }
        if (!moved.isEmpty() || !undecided.isEmpty()) {
            scan.send(new ScanStep.Release(List.copyOf(moved.keySet()), undecided));
        }
    }

    /** Returns the labels of a row. An ACL is none, because it would change who has access. */
    public static List<Xattr> labelsOf(KeptAttributes row) {
        return row.xattrs().stream().filter(xattr -> !PosixAcl.isAcl(xattr.name())).toList();
    }

    /** Gives the entries at these paths the labels that were kept for their files. */
    void restore(WriteContext context, long top, List<String> paths) {
        for (List<String> some : paths.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
            Map<String, Entry> stored = context.findAll(top, some);
            Map<Long, List<String>> byMatch = new HashMap<>();
            for (String path : some) {
                Entry entry = stored.get(path);
                LongStream.of(0, entry == null ? 0 : entry.attributes().facts().inode()).distinct().forEach(
                        inode -> byMatch.computeIfAbsent(KeptAttributes.Id.matchOf(inode, path), _ -> new ArrayList<>())
                                .add(path));
            }
            Restoration restoration = new Restoration(context);
            scan.query(KeptAttributes.Selection.MATCHES, List.copyOf(byMatch.keySet()),
                    row -> byMatch.getOrDefault(row.id().match(), List.of()).stream()
                            .filter(path -> stored.containsKey(path)
                                    && isSameFile(row, path, requireNonNull(stored.get(path)).attributes()))
                            .findFirst()
                            .ifPresent(path -> restoration.add(row, requireNonNull(stored.get(path)).attributes())));
            restoration.commit();
        }
    }

    /** Equal attributes alone count only at the same path, because the rivals of that time are no longer known. */
    private static boolean isSameFile(KeptAttributes row, String path, Attributes entry) {
        FileIdentity evidence = FileIdentity.of(row.entry());
        return (evidence != FileIdentity.ATTRIBUTES || row.relativePath().equals(path))
                && Arrays.equals(evidence.key(row.entry()).toBytes(), evidence.key(entry).toBytes());
    }

    /** The rows that return in one transaction. */
    private final class Restoration {
        private static final int MAX_BYTES = 1 << 20;

        private final WriteContext context;
        private final Map<Long, Map.Entry<KeptAttributes, Attributes>> byInode = new LinkedHashMap<>();
        private int labels;
        private long bytes;

        Restoration(WriteContext context) {
            this.context = context;
        }

        void add(KeptAttributes row, Attributes entry) {
            if (byInode.containsKey(entry.inode()) || labels >= BATCH || bytes >= MAX_BYTES) {
                commit();
            }
            byInode.put(entry.inode(), Map.entry(row, entry));
            labels += row.xattrs().size();
            bytes += row.xattrs().stream().mapToLong(xattr -> xattr.value().length).sum();
        }

        void commit() {
            if (byInode.isEmpty()) {
                return;
            }
            Map<Long, List<Xattr>> current = context.readXattrs(List.copyOf(byInode.keySet()));
            List<Operation> steps = new ArrayList<>();
            List<KeptAttributes.Id> rowOfStep = new ArrayList<>();
            Set<KeptAttributes.Id> returned = new HashSet<>();
            byInode.forEach((inode, match) -> {
                KeptAttributes row = match.getKey();
                // An entry that has come back from the trash, or has only lost one of its names, still has its labels.
                if (row.entry().inode() != inode) {
                    plan(labelsOf(row), match.getValue(), current.getOrDefault(inode, List.of()), steps);
                    rowOfStep.addAll(Collections.nCopies(steps.size() - rowOfStep.size(), row.id()));
                }
                returned.add(row.id());
            });
            List<MutationResult> results = steps.isEmpty() ? List.of() : context.transact(steps);
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).refusal() != null) {
                    returned.remove(rowOfStep.get(i));
                }
            }
            scan.send(new ScanStep.Release(List.copyOf(returned), List.of()));
            byInode.clear();
            labels = 0;
            bytes = 0;
        }

        /** The entry keeps its ctime, which is that of its file. A step fails if another client has removed it, or if it has no room. */
        private void plan(List<Xattr> kept, Attributes entry, List<Xattr> stored, List<Operation> steps) {
            List<Xattr> own = ImportedXattrs.labels(stored);
            List<Xattr> added = kept.stream()
                    .filter(label -> !stored.contains(label) && !imported.contains(label.name())).toList();
            discard(entry.inode(), own.stream()
                    .filter(old -> added.stream().anyMatch(label -> label.name().equals(old.name()))).toList());
            added.forEach(label -> steps.add(new MayFail(new Mutation.SetXattr(context.mount(), entry.inode(),
                    label.name(), label.value(), Mutation.XattrMode.ANY))));
            if (!added.isEmpty()) {
                steps.add(new MayFail(new Mutation.SetAttr(context.mount(), entry.inode(), null, null, null, null, null,
                        null, entry.ctimeNs())));
            }
            context.source().received(entry.inode(), kept);
        }
    }
}
