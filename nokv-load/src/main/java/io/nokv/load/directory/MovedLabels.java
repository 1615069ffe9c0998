package io.nokv.load.directory;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.list.ExternalSorter;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries labels across the renames that a comparison sees as a deletion and a creation. An absent entry with labels is kept until the comparison ends.
 * Its labels then go to the new entry with the same type, size, mtime, mode and owner. If several entries share those, a pair must have a longer common
 * end of their paths than either has with any other entry. An entry also counts as new if the comparison has overwritten those attributes. Thread-safe.
 */
final class MovedLabels implements AutoCloseable {
    private static final int SORT_BYTES = 8 << 20;
    private static final int BATCH = 1_000;
    private static final int BATCH_BYTES = 1 << 20;
    /** The length of the attributes that start a sort key. The names of the path follow, the last one first, each ended by NUL. */
    private static final int IDENTITY_BYTES = 1 + 2 * Long.BYTES + 3 * Integer.BYTES;

    /**
     * An absent or a new entry.
     *
     * @param millis the time of its last change if it is absent, and otherwise that of its creation, or of the start of the comparison that has
     *            overwritten it
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Candidate(byte[] key, boolean isNew, long millis, long inode, long ctimeNs, List<Xattr> labels) {}

    private final TreeEdits edits;
    private final ExternalSorter candidates;
    private final ExternalSorter kept;
    /** The paths of the overwritten entries. It has its own lock, because {@link #finish} waits for writers that report such entries. */
    private final ExternalSorter overwritten;
    /** Guarded by {@link #overwritten}. */
    private boolean acceptsOverwritten = true;
    private final long startMillis;
    /** No entry that was created before this time can be the new name of a labelled one. */
    private long earliestMillis;
    private @Nullable Boolean canScan;
    private boolean keepsAny;
    private boolean hasScanned;

    /** @param version a version from before the comparison */
    MovedLabels(TreeEdits edits, long version, TemporarySpace scratch) {
        this.edits = edits;
        this.candidates = new ExternalSorter(scratch, SORT_BYTES);
        this.kept = new ExternalSorter(scratch, SORT_BYTES);
        this.overwritten = new ExternalSorter(scratch, SORT_BYTES);
        this.startMillis = millisOf(version);
        this.earliestMillis = startMillis;
    }

    private static long millisOf(long version) {
        return version >>> Identifiers.VERSION_LOGICAL_BITS;
    }

    /** Records absent entries, and returns those that have no label on or below them. The others are kept for {@link #finish}. */
    synchronized Map<String, Entry> unlabelled(Map<String, Entry> absent) {
        if (absent.isEmpty() || !canScan()) {
            return absent;
        }
        Map<String, Entry> deletable = new LinkedHashMap<>();
        List<List<Xattr>> labels = edits.labels(List.copyOf(absent.values()));
        int index = 0;
        for (Map.Entry<String, Entry> root : absent.entrySet()) {
            boolean[] isLabelled = {addAbsent(root.getKey(), root.getValue(), labels.get(index++))};
            if (root.getValue().attributes().isDirectory()) {
                edits.scan(root.getValue().inode(), page -> {
                    List<List<Xattr>> below = edits.labels(page.stream().map(TreePage.Item::entry).toList());
                    for (int i = 0; i < page.size(); i++) {
                        isLabelled[0] |= addAbsent(root.getKey() + "/" + pathOf(page.get(i)), page.get(i).entry(),
                                below.get(i));
                    }
                });
            }
            if (isLabelled[0]) {
                keepsAny = true;
                kept.add(BytePaths.bytes(root.getKey()), root.getKey().length(), root.getKey().length());
            } else {
                deletable.put(root.getKey(), root.getValue());
            }
        }
        return deletable;
    }

    /** Records an entry that was updated in place, because a labelled entry may have been moved over it. */
    void overwritten(byte[] path) {
        synchronized (overwritten) {
            if (acceptsOverwritten) {
                overwritten.add(path, path.length, path.length);
            }
        }
    }

    /** A user who is subject to POSIX permissions cannot list whole trees. */
    private boolean canScan() {
        if (canScan == null) {
            try {
                edits.keys(new TreeRange(new byte[0], new byte[0], new byte[]{1}, TreeRange.Directories.EMPTY));
                canScan = true;
            } catch (NamespaceException e) {
                if (e.reason() != Reason.UNSUPPORTED) {
                    throw e;
                }
                canScan = false;
            }
        }
        return canScan;
    }

    private static String pathOf(TreePage.Item item) {
        String key = BytePaths.of(item.key());
        return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
    }

    private boolean addAbsent(String path, Entry entry, List<Xattr> labels) {
        long millis = Math.min(startMillis, millisOf(entry.attributes().version()));
        add(path, entry.attributes(), false, millis, labels);
        if (!labels.isEmpty()) {
            earliestMillis = Math.min(earliestMillis, millis);
        }
        return !labels.isEmpty();
    }

    private void add(String path, Attributes of, boolean isNew, long millis, List<Xattr> labels) {
        ByteWriter out = new ByteWriter().u8(of.type().code()).u64(of.size()).u64(of.mtimeNs()).u32(of.mode())
                .u32(of.uid()).u32(of.gid());
        List.of(path.split("/", -1)).reversed().forEach(name -> out.raw(BytePaths.bytes(name)).u8(0));
        int keyLength = out.size();
        out.u8(isNew ? 1 : 0).u64(millis).u64(of.inode()).u64(of.ctimeNs());
        labels.forEach(label -> out.bytes(label.name().bytes()).bytes(label.value()));
        candidates.add(out.array(), keyLength, out.size());
    }

    private static Candidate decode(byte[] key, byte[] value) {
        ByteReader in = new ByteReader(value);
        Candidate candidate = new Candidate(key, in.u8() == 1, in.u64(), in.u64(), in.u64(), new ArrayList<>());
        while (in.remaining() > 0) {
            candidate.labels.add(new Xattr(XattrName.of(in.bytes()), in.bytes()));
        }
        return candidate;
    }

    synchronized boolean keepsAny() {
        return keepsAny;
    }

    /**
     * Copies the labels, and then passes the paths of the kept entries to {@code remove}, in batches. After a failure it can be called again.
     *
     * @param roots the directories below which the new entries are
     */
    synchronized void finish(Collection<String> roots, Consumer<List<String>> remove) {
        if (!keepsAny) {
            return;
        }
        if (!hasScanned) {
            synchronized (overwritten) {
                acceptsOverwritten = false;
            }
            inBatches(overwritten, this::addOverwritten);
            Map<String, Entry> stored = edits.find(roots);
            for (String root : roots) {
                if (edits.directory(stored, root) != 0) {
                    edits.scan(edits.directory(stored, root), page -> page.forEach(item -> addIfNew(root, item)));
                }
            }
            hasScanned = true;
        }
        copyLabels();
        inBatches(kept, remove);
    }

    private static void inBatches(ExternalSorter sorted, Consumer<List<String>> visitor) {
        List<String> paths = new ArrayList<>();
        for (ExternalSorter.Cursor cursor = sorted.cursor(); cursor.next();) {
            paths.add(BytePaths.of(cursor.key()));
            if (paths.size() == BATCH) {
                visitor.accept(List.copyOf(paths));
                paths.clear();
            }
        }
        visitor.accept(paths);
    }

    private void addOverwritten(List<String> paths) {
        Map<String, Entry> stored = edits.find(paths);
        for (String path : paths) {
            Entry entry = stored.get(path);
            if (entry != null) {
                add(path, entry.attributes(), true, startMillis, List.of());
            }
        }
    }

    private void addIfNew(String root, TreePage.Item item) {
        long created = TimeUnit.NANOSECONDS.toMillis(item.entry().attributes().createdNs());
        if (created >= earliestMillis) {
            add(BytePaths.join(root, BytePaths.bytes(pathOf(item))), item.entry().attributes(), true, created,
                    List.of());
        }
    }

    /** In the order of the keys, the entry with the longest common end is a neighbour. */
    private void copyLabels() {
        Copies copies = new Copies();
        Candidate first = null;
        Candidate second = null;
        int before = -1;
        int shared = -1;
        for (ExternalSorter.Cursor cursor = candidates.cursor(); cursor.next();) {
            // The sort is stable, so of the records of one path, that of the absent entry comes first.
            if (second != null && Arrays.equals(second.key, cursor.key())) {
                continue;
            }
            Candidate next = decode(cursor.key(), cursor.value());
            int after = second == null ? -1 : sharedNames(second.key, next.key);
            if (first != null && second != null && shared > Math.max(before, after)) {
                copies.add(first, second);
            }
            first = second;
            second = next;
            before = shared;
            shared = after;
        }
        if (first != null && second != null && shared > before) {
            copies.add(first, second);
        }
        copies.commit();
    }

    /** Returns the number of last names that two paths share, or -1 if the entries have different attributes. */
    private static int sharedNames(byte[] a, byte[] b) {
        int common = Arrays.mismatch(a, b);
        int names = 0;
        for (int i = IDENTITY_BYTES; i < common; i++) {
            names += a[i] == 0 ? 1 : 0;
        }
        return common < IDENTITY_BYTES ? -1 : names;
    }

    private final class Copies {
        private final List<Mutation> steps = new ArrayList<>();
        private long bytes;

        void add(Candidate a, Candidate b) {
            Candidate absent = a.isNew ? b : a;
            Candidate created = a.isNew ? a : b;
            if (a.isNew == b.isNew || absent.labels.isEmpty() || created.millis < absent.millis) {
                return;
            }
            for (Xattr label : absent.labels) {
                steps.add(new Mutation.SetXattr(edits.mount(), created.inode, label.name(), label.value(),
                        Mutation.XattrMode.ANY));
                bytes += label.name().length() + label.value().length;
            }
            steps.add(new Mutation.SetAttr(edits.mount(), created.inode, null, null, null, null, null, null,
                    created.ctimeNs));
            if (steps.size() >= BATCH || bytes >= BATCH_BYTES) {
                commit();
            }
        }

        /** Another client may have deleted a new entry, which must not cost the others their labels. */
        void commit() {
            edits.commitWhatExists(steps);
            steps.clear();
            bytes = 0;
        }
    }

    @Override
    public synchronized void close() {
        candidates.close();
        kept.close();
        synchronized (overwritten) {
            acceptsOverwritten = false;
            overwritten.close();
        }
    }
}
