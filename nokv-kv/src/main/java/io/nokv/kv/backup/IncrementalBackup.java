package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
import io.nokv.control.time.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes a backup from an export, starting from the slices of an earlier or an interrupted one. It refreshes several slices at a time. Not thread-safe. */
public final class IncrementalBackup {
    /** The uncompressed size of a new slice. */
    public static final int SLICE_BYTES = 2 << 20;

    private final ExportHeader header;
    private final UnaryOperator<byte[]> export;
    private final LayerStore store;
    private final int sliceBytes;
    private final SliceIndex start;
    private final NavigableMap<byte[], Slice> slices = new TreeMap<>(Bytes.ORDER);
    private final List<SliceRefresh> running = new ArrayList<>();
    private int started;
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
        this.start = earlier != null
                ? earlier
                : new SliceIndex(header, Timestamp.ZERO,
                        Stream.concat(Stream.of(Bytes.EMPTY, Row.firstVersionKey()), header.boundaries().stream())
                                .map(Slice::unread).toList());
        start.slices().forEach(slice -> slices.put(slice.from(), slice));
    }

    /** Sends one request and stores what it completes. Returns false once the backup is complete. */
    public boolean step() {
        for (; running.size() < PageRequest.MAX_PAGES && started < start.slices().size(); started++) {
            running.add(new SliceRefresh(start.slices().get(started), start.rangeOf(started), header, store, sliceBytes,
                    slice -> slices.put(slice.from(), slice)));
        }
        if (running.isEmpty()) {
            return false;
        }
        ByteWriter request = new ByteWriter();
        PageRequest.CODEC.list().write(request, running.stream().map(SliceRefresh::request).toList());
        List<Page> pages = Page.CODEC.list().read(new ByteReader(export.apply(request.toBytes())));
        for (int i = running.size() - 1; i >= 0; i--) {
            changesFloor = Timestamp.max(changesFloor, pages.get(i).changesFloor());
            if (running.get(i).accept(pages.get(i))) {
                running.remove(i);
            }
        }
        return true;
    }

    /** Returns the slices as they are now, from which a later backup can continue. */
    public SliceIndex progress() {
        return new SliceIndex(header, changesFloor, List.copyOf(slices.values()));
    }

    /** Returns the index of the complete backup. An empty slice leaves its range to the one before it. */
    public SliceIndex result() {
        Invariant.check(running.isEmpty() && started == start.slices().size() && progress().isComplete(),
                "a backup is one version of all slices");
        return new SliceIndex(header, changesFloor, slices.values().stream()
                .filter(slice -> !slice.layers().isEmpty() || slice.from().length == 0).toList());
    }
}
