package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.backup.SliceTasks.Task;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a backup from an export, starting from the slices of an earlier or an interrupted one. It refreshes several slices at a time, or
 * {@linkplain #delegate has the leaders do that}. Not thread-safe.
 */
public final class IncrementalBackup {
    /** The uncompressed size of a new slice. */
    public static final int SLICE_BYTES = 2 << 20;

    private final ExportHeader header;
    private final UnaryOperator<byte[]> export;
    private final LayerStore store;
    private final int sliceBytes;
    private final NavigableMap<byte[], Slice> slices = new TreeMap<>(Bytes.ORDER);
    private final List<SliceRefresh> running = new ArrayList<>();
    /** The slices for which this process fetches the rows, and those that are offered to the leaders. */
    private final Deque<Task> own = new ArrayDeque<>();
    private final Deque<Task> offered = new ArrayDeque<>();
    /** The slices of the change log that wait for their turn. They run one at a time, because a cluster reads its log cheaply only in order. */
    private final Deque<Task> ofChangeLog = new ArrayDeque<>();
    /** Null while no leader writes. */
    private @Nullable String token;
    private boolean hasDelegated;
    private SliceTasks.Written written = SliceTasks.Written.NONE;
    private Timestamp changesFloor = Timestamp.ZERO;

    /**
     * @param export sends an encoded request to the cluster and returns the response
     * @param earlier any earlier index in {@code store}, even one of another database
     */
    public IncrementalBackup(ExportHeader header, UnaryOperator<byte[]> export, LayerStore store,
            @Nullable SliceIndex earlier, int sliceBytes) {
        this.header = header;
        this.export = export;
        this.store = store;
        this.sliceBytes = sliceBytes;
        SliceIndex start = earlier != null
                ? earlier
                : new SliceIndex(header, Timestamp.ZERO,
                        Stream.concat(Stream.of(Bytes.EMPTY, Row.firstVersionKey()), header.boundaries().stream())
                                .map(Slice::unread).toList());
        for (int i = 0; i < start.slices().size(); i++) {
            slices.put(start.slices().get(i).from(), start.slices().get(i));
            own.add(new Task(start.slices().get(i), start.rangeOf(i)));
        }
    }

    /** Starts a new slice at {@code key}, unless the rows around it are already stored. Call it before {@link #delegate} and the first step. */
    public void splitUnreadAt(byte[] key) {
        for (Task task : List.copyOf(own)) {
            if (task.old().layers().isEmpty() && task.range().contains(key) && !slices.containsKey(key)) {
                slices.put(key, Slice.unread(key));
                own.remove(task);
                own.add(new Task(task.old(), new KeyRange(task.range().from(), key)));
                own.add(new Task(Slice.unread(key), new KeyRange(key, task.range().to())));
            }
        }
    }

    /**
     * Offers the slices to their leaders. Call it before the first step, and only if the export {@linkplain ExportHeader#acceptsTasks accepts tasks}.
     *
     * @param sharedToken the random token that the caller has stored in the location; see {@link SharedDestination}
     */
    public void delegate(String sharedToken) {
        token = sharedToken;
        List<Task> tasks = own.stream().filter(SliceTasks::hasOnlyVersions).toList();
        own.removeIf(SliceTasks::hasOnlyVersions);
        // Adjacent slices have the same leader, so each request takes its tasks from all over the keys.
        int stride = Math.ceilDiv(tasks.size(), SliceTasks.MAX_TASKS);
        for (int first = 0; first < stride; first++) {
            for (int i = first; i < tasks.size(); i += stride) {
                offered.add(tasks.get(i));
            }
        }
    }

    /** Returns the new layers that the leaders have written so far. */
    public SliceTasks.Written written() {
        return written;
    }

    /** Returns whether a leader has stored a slice. */
    public boolean hasDelegated() {
        return hasDelegated;
    }

    private void offer(String sharedToken) {
        List<Task> tasks = new ArrayList<>();
        while (!offered.isEmpty() && tasks.size() < SliceTasks.MAX_TASKS) {
            tasks.add(offered.remove());
        }
        SliceTasks.Response response = SliceTasks.RESPONSE
                .read(new ByteReader(export.apply(new SliceTasks(sharedToken, sliceBytes, tasks).encode())));
        written = written.plus(response.written());
        for (int i = 0; i < tasks.size(); i++) {
            SliceTasks.Outcome outcome = response.outcomes().get(i);
            switch (outcome.state()) {
                case WRITTEN -> adopt(tasks.get(i), outcome.slices());
                case POSTPONED -> offered.add(tasks.get(i));
                case DECLINED -> own.add(tasks.get(i));
            }
        }
        if (!hasDelegated && response.outcomes().stream().allMatch(SliceTasks.Outcome.DECLINED::equals)) {
            token = null;
            own.addAll(offered);
            offered.clear();
        }
    }

    private void adopt(Task task, List<Slice> replacement) {
        hasDelegated = true;
        replacement.forEach(slice -> slices.put(slice.from(), slice));
        Slice last = replacement.getLast();
        if (last.version().equals(Timestamp.ZERO)) {
            offered.add(new Task(last, new KeyRange(last.from(), task.range().to())));
        }
    }

    /** Sends the next requests and stores what they complete. Returns false once the backup is complete. */
    public boolean step() {
        boolean offers = !offered.isEmpty() && own.size() < SliceTasks.MAX_TASKS;
        if (token != null && offers) {
            offer(token);
        }
        while (running.size() < PageRequest.MAX_PAGES) {
            Task task = nextOwn();
            if (task == null) {
                break;
            }
            running.add(new SliceRefresh(task.old(), task.range(), header, store, sliceBytes,
                    slice -> slices.put(slice.from(), slice)));
        }
        if (running.isEmpty()) {
            return offers;
        }
        ByteWriter request = new ByteWriter();
        PageRequest.CODEC.list().write(request, running.stream().map(SliceRefresh::request).toList());
        List<Page> pages = Page.CODEC.list().read(new ByteReader(export.apply(request.toBytes())));
        for (int i = running.size() - 1; i >= 0; i--) {
            changesFloor = Timestamp.max(changesFloor, pages.get(i).changesFloor());
            if (running.get(i).accept(pages.get(i)) || handsOver(running.get(i))) {
                running.remove(i);
            }
        }
        return true;
    }

    /** Returns the next slice that this process can start to fetch, or null. */
    private @Nullable Task nextOwn() {
        while (!own.isEmpty() && !SliceTasks.hasOnlyVersions(own.element())) {
            ofChangeLog.add(own.remove());
        }
        return ofChangeLog.isEmpty() || running.stream().anyMatch(IncrementalBackup::readsChangeLog)
                ? own.poll()
                : ofChangeLog.remove();
    }

    private static boolean readsChangeLog(SliceRefresh refresh) {
        return Bytes.ORDER.compare(refresh.request().range().from(), Row.firstVersionKey()) < 0;
    }

    /** Offers the rest of a long slice again, because it may reach into the regions of other leaders. Returns whether it has. */
    private boolean handsOver(SliceRefresh refresh) {
        Task rest = token != null && refresh.splits() >= SliceTasks.SLICES_PER_CALL && !readsChangeLog(refresh)
                ? refresh.stopEarly()
                : null;
        return rest != null && offered.add(rest);
    }

    /** Returns the slices as they are now, from which a later backup can continue. */
    public SliceIndex progress() {
        return new SliceIndex(header, changesFloor, List.copyOf(slices.values()));
    }

    /** Returns the index of the complete backup. An empty slice leaves its range to the one before it. */
    public SliceIndex result() {
        Invariant.check(
                running.isEmpty() && own.isEmpty() && ofChangeLog.isEmpty() && offered.isEmpty()
                        && progress().isComplete(),
                "a backup is one version of all slices");
        return new SliceIndex(header, changesFloor, slices.values().stream()
                .filter(slice -> !slice.layers().isEmpty() || slice.from().length == 0).toList());
    }
}
