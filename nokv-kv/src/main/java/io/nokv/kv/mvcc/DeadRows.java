package io.nokv.kv.mvcc;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Runs of rows that scans found deleted, so that the next scan leaves each by one seek. The versions stay where they are, for readers of the
 * past, until the retention time is over. Kept in memory; what is forgotten is learned again by the next scan that passes it.
 *
 * <p>A run says of the keys between two bounds: at no version from {@code since} on is there a row, whatever has been written so far. It is cut
 * before a write to one of its keys becomes visible. A scan learns from a cursor that does not show what is written meanwhile, so it is told
 * of that by a {@link Lesson}, and leaves it out. Bounds and keys are escaped as in {@link VersionedKey#prefix}. Thread-safe.
 */
public final class DeadRows implements WriteObserver {
    private static final int MOST_RUNS = 1024;
    /** Keys written last, for scans that have not begun a lesson yet. */
    private static final int RECENT_KEYS = 1 << 12;
    /** After so many times {@link #leastRows} deletions somebody is asked to scan where they were, before a reader has to. */
    private static final int DELETIONS_PER_ROW = 128;
    /** Bounds the memory of a scan that stays open while others write, such as the cursor of an idle client. */
    private static final int MAX_MISSED_BYTES = 4 << 20;
    private static final int KEY_OVERHEAD_BYTES = 24;

    /**
     * @param rows how many were passed, roughly: what forgetting it would cost
     * @param earlier parts of it that hold from older versions on, newest first. The run at the head of a queue grows all the time, and a reader
     *        that is a moment behind would otherwise walk through all of it.
     */
    record Run(byte[] from, byte[] to, long since, long rows, List<Run> earlier) {
        Run(byte[] from, byte[] to, long since, long rows) {
            this(from, to, since, rows, List.of());
        }

        private Run between(byte[] lower, byte[] upper) {
            List<Run> parts = new ArrayList<>(earlier.size());
            for (Run part : earlier) {
                byte[] first = Bytes.ORDER.compare(part.from, lower) > 0 ? part.from : lower;
                byte[] end = Bytes.ORDER.compare(part.to, upper) < 0 ? part.to : upper;
                if (Bytes.ORDER.compare(first, end) < 0) {
                    parts.add(new Run(first, end, part.since, part.rows));
                }
            }
            return new Run(lower, upper, since, rows, parts);
        }

        /** Returns this run with the history of one that it replaces. The gaps between the parts grow with their age, so they stay few. */
        private Run after(Run replaced) {
            List<Run> parts = new ArrayList<>(replaced.earlier);
            parts.addFirst(replaced);
            parts.removeIf(part -> part.since >= since);
            for (int i = 1; i + 1 < parts.size(); i++) {
                if (parts.get(i - 1).since - parts.get(i + 1).since <= since - parts.get(i - 1).since) {
                    parts.remove(i);
                }
            }
            return new Run(from, to, since, rows, parts).between(from, to);
        }

        private boolean covers(byte[] stored, long timestamp) {
            return since <= timestamp && Bytes.ORDER.compare(stored, from) >= 0 && Bytes.ORDER.compare(stored, to) < 0;
        }
    }

    /**
     * Rows that were deleted since somebody was last asked to look.
     *
     * @param from the first, and {@code to} behind the last; user keys
     */
    public record Deleted(byte[] from, byte[] to, long rows) {}

    private final int leastRows;
    private final Consumer<Deleted> scanner;
    private final long reportedRows;
    private final Consumer<byte[]> longRuns;
    private final ConcurrentSkipListMap<byte[], Run> runs = new ConcurrentSkipListMap<>(Bytes.ORDER);

    /** Guards what follows, and all changes of {@link #runs}; memory only. */
    private final ReentrantLock guard = new ReentrantLock();
    private final List<WriteBatch> underWay = new ArrayList<>();
    /** Grows to {@link #RECENT_KEYS}, because a node has one for each region that it leads. */
    private byte[][] recent = new byte[1][];
    private final List<Lesson> lessons = new ArrayList<>();
    private volatile long written;
    private int ingestions;
    /** Of {@link #runs}, which does not know its size. */
    private int count;
    /** The deletions that the scanner has not received. */
    private final DeletionCount deletions = new DeletionCount();

    /**
     * @param leastRows shorter runs are not worth remembering
     * @param scanner is asked to scan where many rows were deleted, once they are so for readers; must not wait
     */
    public DeadRows(int leastRows, Consumer<Deleted> scanner) {
        this(leastRows, scanner, Long.MAX_VALUE, _ -> {});
    }

    private DeadRows(int leastRows, Consumer<Deleted> scanner, long reportedRows, Consumer<byte[]> longRuns) {
        this.reportedRows = reportedRows;
        this.longRuns = longRuns;
        this.leastRows = leastRows;
        this.scanner = scanner;
    }

    /**
     * Returns an instance that learns nothing, for rows whose writes it cannot observe.
     *
     * @param longRuns receives the first user key of each run of {@code rows} deleted rows that a scan walks through
     */
    public static DeadRows reporting(long rows, Consumer<byte[]> longRuns) {
        return new DeadRows(Integer.MAX_VALUE, _ -> {}, rows, longRuns);
    }

    /** Notes that a scan has walked through so many deleted rows from {@code first} on. */
    void walked(StoredKey first, long rows) {
        if (rows == reportedRows) {
            longRuns.accept(VersionedKey.userKeyOf(first.copy()));
        }
    }

    int leastRows() {
        return leastRows;
    }

    /** The run in which the versions under {@code stored} lie, for a reader at {@code timestamp}; null when none is known. */
    Run around(byte[] stored, long timestamp) {
        Map.Entry<byte[], Run> before = runs.floorEntry(stored);
        Run run = before == null ? null : before.getValue();
        if (run == null || run.covers(stored, timestamp)) {
            return run;
        }
        for (Run part : run.earlier) {
            if (part.covers(stored, timestamp)) {
                return part;
            }
        }
        return null;
    }

    // ---- learning ------------------------------------------------------------------------------------------------

    /** Where writes are now; to be asked before the cursor is opened that a lesson may rest on. */
    long position() {
        return written;
    }

    /** What is written while a scan learns. Guarded by {@link #guard}. */
    static final class Lesson {
        /** The written keys that the scan has not passed yet. */
        private PriorityQueue<byte[]> missed = new PriorityQueue<>(Bytes.ORDER);
        private long missedBytes;
        private boolean isAbandoned;

        private void miss(byte[] stored) {
            missedBytes += stored.length + KEY_OVERHEAD_BYTES;
            if (missedBytes > MAX_MISSED_BYTES) {
                abandon();
            } else if (!isAbandoned) {
                missed.add(stored);
            }
        }

        /** Removes the missed keys before {@code end}, and passes them to {@code action}. */
        private void drainBefore(byte[] end, Consumer<byte[]> action) {
            while (!missed.isEmpty() && Bytes.ORDER.compare(missed.element(), end) < 0) {
                missedBytes -= missed.element().length + KEY_OVERHEAD_BYTES;
                action.accept(missed.remove());
            }
        }

        /** Makes the scan teach nothing more, because the writes that it has missed are no longer known. */
        private void abandon() {
            if (!isAbandoned) {
                isAbandoned = true;
                missed = new PriorityQueue<>(Bytes.ORDER);
            }
        }
    }

    /** Null when too much was written since {@code position}. The caller ends it with {@link #end}. */
    Lesson begin(long position) {
        guard.lock();
        try {
            if (written - position > RECENT_KEYS) {
                return null;
            }
            Lesson lesson = new Lesson();
            for (long i = position; i < written; i++) {
                lesson.miss(recent[(int) (i % RECENT_KEYS)]);
            }
            lessons.add(lesson);
            return lesson;
        } finally {
            guard.unlock();
        }
    }

    void end(Lesson lesson) {
        guard.lock();
        try {
            lessons.remove(lesson);
        } finally {
            guard.unlock();
        }
    }

    /** Stores {@code run} without the written keys that the scan may have missed. The runs of one lesson must ascend. */
    void learned(Lesson lesson, Run run) {
        guard.lock();
        try {
            if (ingestions > 0 || lesson.isAbandoned) {
                return;
            }
            TreeSet<byte[]> holes = new TreeSet<>(Bytes.ORDER);
            lesson.drainBefore(run.to, key -> addIfWithin(run, key, holes));
            underWay.forEach(batch -> forEachRow(batch, key -> addIfWithin(run, key, holes)));
            Run longest = runs.subMap(run.from, run.to).values().stream().max(Comparator.comparingLong(Run::rows))
                    .orElse(null);
            // Runs never overlap: whoever cuts one has cut all.
            Map.Entry<byte[], Run> before = runs.lowerEntry(run.from);
            if (before != null && Bytes.ORDER.compare(before.getValue().to, run.from) > 0) {
                forget(before.getValue());
                remember(before.getValue().between(before.getKey(), run.from));
            }
            Map.Entry<byte[], Run> last = runs.lowerEntry(run.to);
            if (last != null && Bytes.ORDER.compare(last.getValue().to, run.to) > 0) {
                forget(last.getValue());
                remember(last.getValue().between(run.to, last.getValue().to));
            }
            List.copyOf(runs.subMap(run.from, run.to).values()).forEach(this::forget);
            rememberBeside(longest == null ? run : run.after(longest), holes);
        } finally {
            guard.unlock();
        }
    }

    private static void addIfWithin(Run run, byte[] stored, TreeSet<byte[]> keys) {
        if (Bytes.ORDER.compare(stored, run.from) >= 0 && Bytes.ORDER.compare(stored, run.to) < 0) {
            keys.add(VersionedKey.prefixOf(stored));
        }
    }

    /** Remembers what {@code holes}, which lie in {@code run}, leave of it. */
    private void rememberBeside(Run run, TreeSet<byte[]> holes) {
        Run share = new Run(run.from, run.to, run.since, run.rows / (holes.size() + 1), run.earlier);
        byte[] from = run.from;
        for (byte[] hole : holes) {
            remember(share.between(from, hole));
            from = Bytes.prefixEnd(hole);
        }
        remember(share.between(from, run.to));
    }

    private void remember(Run run) {
        if (run.rows < leastRows || Bytes.ORDER.compare(run.from, run.to) >= 0) {
            return;
        }
        if (count == MOST_RUNS) {
            long mean = runs.values().stream().mapToLong(Run::rows).sum() / count;
            List.copyOf(runs.values()).stream().filter(known -> known.rows <= mean).forEach(this::forget);
        }
        runs.put(run.from, run);
        count++;
    }

    private void forget(Run run) {
        runs.remove(run.from);
        count--;
    }

    // ---- what is written -----------------------------------------------------------------------------------------

    private static void forEachRow(WriteBatch writes, Consumer<byte[]> action) {
        for (WriteBatch.Op op : writes.ops()) {
            if (op instanceof WriteBatch.Op.Put && op.family() == Family.WRITE) {
                action.accept(op.key());
            }
        }
    }

    /** Runs {@code ingestion}, which adds rows to {@code range} without a batch. No scan that may have missed them teaches a run. */
    public void whileIngesting(Range range, Runnable ingestion) {
        guard.lock();
        try {
            ingestions++;
            List.copyOf(runs.headMap(range.to()).values()).stream()
                    .filter(run -> Bytes.ORDER.compare(run.to, range.from()) > 0).forEach(this::forget);
        } finally {
            guard.unlock();
        }
        try {
            ingestion.run();
        } finally {
            guard.lock();
            try {
                ingestions--;
                lessons.forEach(Lesson::abandon);
                // Too many for a scan that is already open to begin a lesson. The multiple keeps the next slot of the recent keys.
                written += 2 * RECENT_KEYS;
            } finally {
                guard.unlock();
            }
        }
    }

    /** Nobody passes over what is written, from before it can be seen. */
    @Override
    public void applying(WriteBatch writes) {
        guard.lock();
        try {
            underWay.add(writes);
            if (count > 0) {
                forEachRow(writes, this::cut);
            }
        } finally {
            guard.unlock();
        }
    }

    private void cut(byte[] stored) {
        Map.Entry<byte[], Run> before = runs.floorEntry(stored);
        if (before != null && Bytes.ORDER.compare(stored, before.getValue().to) < 0) {
            forget(before.getValue());
            TreeSet<byte[]> hole = new TreeSet<>(Bytes.ORDER);
            hole.add(VersionedKey.prefixOf(stored));
            rememberBeside(before.getValue(), hole);
        }
    }

    /** Scans whose cursors were opened before this do not see it. */
    @Override
    public void applied(WriteBatch writes) {
        Deleted many;
        guard.lock();
        try {
            deletions.add(writes.ops());
            many = deletions.take((long) leastRows * DELETIONS_PER_ROW);
            underWay.remove(writes);
            forEachRow(writes, key -> {
                int slot = (int) (written % RECENT_KEYS);
                if (slot == recent.length) {
                    recent = Arrays.copyOf(recent, 2 * slot);
                }
                recent[slot] = key;
                written++;
                for (int i = 0; i < lessons.size(); i++) {
                    lessons.get(i).miss(key);
                }
            });
        } finally {
            guard.unlock();
        }
        if (many != null) {
            scanner.accept(many);
        }
    }

    /** Passes the deletions of an ingestion to the scanner, if they are many. */
    void scanIfMany(DeletionCount ingested) {
        Deleted many = ingested.take((long) leastRows * DELETIONS_PER_ROW);
        if (many != null) {
            scanner.accept(many);
        }
    }

    @Override
    public void refused(WriteBatch writes) {
        guard.lock();
        try {
            underWay.remove(writes);
        } finally {
            guard.unlock();
        }
    }
}
