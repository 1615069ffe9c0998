package io.nokv.control.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.control.root.RootRows;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's settings, stored in the root. Immutable. The constructor throws INVALID_ARGUMENT for values out of range.
 *
 * @param paused whether optional operators are held back
 * @param splitAbove the {@linkplain RegionView#load() load} above which a region may be split; 0: never
 * @param cancelled ids of optional operators that are held back
 * @param replicas voters per region, or {@link #EVERY_NODE}
 * @param splitBytes size above which a region is split between directories; 0: never
 * @param mergeBytes size up to which two neighbours together are merged; 0: never
 * @param mergeAfterMillis how long both must have been unchanged and cool
 * @param maxMoves replicas that one store sends, and receives, at a time
 * @param restoreAfterMillis silence after which the replicas of a store are restored on others
 * @param splitNeedsIdleCpu whether a region with a replica on every store is split by load only if another store has idle CPU
 */
public record Scheduling(boolean paused, int splitAbove, Set<String> cancelled, int replicas, long splitBytes,
        long mergeBytes, long mergeAfterMillis, int maxMoves, long restoreAfterMillis, boolean splitNeedsIdleCpu) {
    /** In place of a replication factor: every node holds every region. */
    public static final int EVERY_NODE = 0;
    /** The settings of a new cluster. */
    public static final Scheduling DEFAULT = new Scheduling(false, 500, Set.of(), 3, 256L << 20, 32L << 20, 600_000, 4,
            300_000, true);

    private static final byte[] KEY = {'o'};
    private static final int MIN_REPLICAS = 3;
    private static final int MAX_REPLICAS = 7;
    private static final long MIN_SPLIT_BYTES = 64 << 10;
    private static final long MAX_SPLIT_BYTES = 1L << 40;
    private static final int MAX_MOVES = 64;
    private static final long MIN_MILLIS = 1_000;
    private static final long MAX_MILLIS = 365 * 86_400_000L;
    private static final int DIRECTORY_SPLIT_FACTOR = 4;
    private static final int MIN_REGIONS_PER_DISK = 32;
    private static final long MIN_FITTED_BYTES = 16 << 20;

    public Scheduling {
        cancelled = Collections.unmodifiableSet(new TreeSet<>(cancelled));
        require(splitAbove >= 0,
                "the split threshold must be between 0 and " + Integer.MAX_VALUE + " commits per second");
        require(replicas == EVERY_NODE || (replicas >= MIN_REPLICAS && replicas <= MAX_REPLICAS),
                "the replication factor must be between " + MIN_REPLICAS + " and " + MAX_REPLICAS + ", or all, not "
                        + replicas);
        require(splitBytes == 0 || (splitBytes >= MIN_SPLIT_BYTES && splitBytes <= MAX_SPLIT_BYTES),
                "the split size must be between 64 KiB and 1 TiB, or 0 to disable splits by size, not " + splitBytes
                        + " bytes");
        require(mergeBytes >= 0 && (splitBytes == 0 || mergeBytes <= splitBytes / 2), "the merge size of " + mergeBytes
                + " bytes must be between 0 and half the split size of " + splitBytes + " bytes");
        require(maxMoves >= 1 && maxMoves <= MAX_MOVES,
                "the number of concurrent moves per node must be between 1 and " + MAX_MOVES + ", not " + maxMoves);
        requireDelay("merge", mergeAfterMillis);
        requireDelay("restore", restoreAfterMillis);
    }

    private static void requireDelay(String name, long millis) {
        require(millis >= MIN_MILLIS && millis <= MAX_MILLIS,
                "the " + name + " delay must be between 1 second and 365 days, not " + millis + " ms");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw NokvException.invalid(message);
        }
    }

    /**
     * Returns the replicas of a cluster that starts with {@code founders} members. Five to seven are listed to survive more than one failure, so they get
     * the largest odd number. Any other number is chosen for capacity.
     */
    public static int replicasFor(int founders) {
        return founders > MAX_REPLICAS ? MIN_REPLICAS : Math.max(MIN_REPLICAS, founders - (founders + 1) % 2);
    }

    /** Returns the size above which a region is split inside a directory: 1 GiB with the default split size. */
    public long directorySplitBytes() {
        return DIRECTORY_SPLIT_FACTOR * splitBytes;
    }

    /**
     * Returns these settings with regions small enough to be levelled over disks of {@code diskBytes}.
     *
     * @param diskBytes 0 if unknown
     */
    public Scheduling fittedTo(long diskBytes) {
        long fitted = Math.max(MIN_FITTED_BYTES, diskBytes / MIN_REGIONS_PER_DISK);
        return diskBytes == 0 || splitBytes <= fitted ? this : with(settings -> settings.regionBytes(fitted));
    }

    /** Returns whether {@code operator} is paused or cancelled. */
    public boolean holdsBack(Operator operator) {
        return operator.kind().isOptional() && (paused || cancelled.contains(operator.id()));
    }

    /** Returns these settings with the changes that {@code edit} makes. */
    public Scheduling with(Consumer<Editor> edit) {
        Editor editor = new Editor(this);
        edit.accept(editor);
        return new Scheduling(editor.paused, editor.splitAbove, editor.cancelled, editor.replicas, editor.splitBytes,
                editor.mergeBytes, editor.mergeAfterMillis, editor.maxMoves, editor.restoreAfterMillis,
                editor.splitNeedsIdleCpu);
    }

    /** A mutable copy of the settings, which are validated together afterwards. */
    public static final class Editor {
        public boolean paused;
        public int splitAbove;
        public final Set<String> cancelled;
        public int replicas;
        public long splitBytes;
        public long mergeBytes;
        public long mergeAfterMillis;
        public int maxMoves;
        public long restoreAfterMillis;
        public boolean splitNeedsIdleCpu;

        private Editor(Scheduling from) {
            paused = from.paused;
            splitAbove = from.splitAbove;
            cancelled = new TreeSet<>(from.cancelled);
            replicas = from.replicas;
            splitBytes = from.splitBytes;
            mergeBytes = from.mergeBytes;
            mergeAfterMillis = from.mergeAfterMillis;
            maxMoves = from.maxMoves;
            restoreAfterMillis = from.restoreAfterMillis;
            splitNeedsIdleCpu = from.splitNeedsIdleCpu;
        }

        /** Sets the split size, and the merge size to an eighth of it. */
        public void regionBytes(long bytes) {
            splitBytes = bytes;
            mergeBytes = bytes / 8;
        }
    }

    /** Returns the stored settings, or null if there are none. */
    public static @Nullable Scheduling read(RootRows rows) {
        byte[] stored = rows.get(KEY);
        return stored == null ? null : decode(stored);
    }

    /** Returns the settings of an existing cluster. A cluster of release 0.2.0 keeps one replica for each of its {@code voters}. */
    public static Scheduling read(RootRows rows, int voters) {
        int replicas = Math.clamp(voters, MIN_REPLICAS, MAX_REPLICAS);
        byte[] stored = rows.get(KEY);
        if (stored != null) {
            return decode(stored, replicas);
        }
        // A recovered cluster has one voter and no settings, and starts as a new one does.
        return voters <= 1 ? DEFAULT : DEFAULT.with(settings -> {
            settings.replicas = replicas;
            settings.splitAbove = 0;
        });
    }

    /** Passes the key and value of the row to {@code put}. */
    public void write(BiConsumer<byte[], byte[]> put) {
        put.accept(KEY, encode());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(paused ? 1 : 0).varint(splitAbove).varint(cancelled.size());
        cancelled.forEach(id -> out.bytes(id.getBytes(UTF_8)));
        return out.varint(replicas).varint(splitBytes).varint(mergeBytes).varint(mergeAfterMillis).varint(maxMoves)
                .varint(restoreAfterMillis).u8(splitNeedsIdleCpu ? 1 : 0).toBytes();
    }

    public static Scheduling decode(byte[] stored) {
        return decode(stored, EVERY_NODE);
    }

    private static Scheduling decode(byte[] stored, int olderReplicas) {
        ByteReader in = new ByteReader(stored);
        return DEFAULT.with(settings -> {
            settings.paused = in.u8() == 1;
            settings.splitAbove = in.varint(Integer.MAX_VALUE);
            for (int left = in.varint(in.remaining()); left > 0; left--) {
                settings.cancelled.add(new String(in.bytes(), UTF_8));
            }
            // A row of release 0.2.0 ends here.
            settings.replicas = olderReplicas;
            if (in.remaining() > 0) {
                settings.replicas = in.varint(MAX_REPLICAS);
                settings.splitBytes = in.varint();
                settings.mergeBytes = in.varint();
                settings.mergeAfterMillis = in.varint();
                settings.maxMoves = in.varint(MAX_MOVES);
                settings.restoreAfterMillis = in.varint();
            }
            // Release 0.3.0 neither writes nor reads this byte. It checked for idle CPU only at its default threshold.
            settings.splitNeedsIdleCpu = in.remaining() > 0
                    ? in.u8() == 1
                    : settings.splitAbove == 0 || settings.splitAbove == DEFAULT.splitAbove;
        });
    }
}
