package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.ReadMeter;
import io.nokv.base.port.StatementScope;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RangePrefix;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.cluster.RegionReads.KeyedRow;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.store.StoredRow;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Reads the first rows of many small key ranges, with one call per region. Thread-safe. */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public final class RangeBatches {
    /** The byte budget that every region gets at least. */
    private static final int MIN_REGION_BYTES = 4 << 10;

    private record Request(List<KeyRange> ranges, Timestamp at, int maxBytes) {}

    /** @param isCut whether the last range has further rows */
    private record Response(List<List<KeyedRow>> ranges, boolean isCut) {}

    private record Numbered(int index, KeyRange range) {}

    private static final Call<Request, Response> READ = new Call<>(41, "read ranges", new Codec<>((out, request) -> {
        Wire.RANGE.list().write(out, request.ranges);
        out.u64(request.at.value()).varint(request.maxBytes);
    }, in -> new Request(Wire.RANGE.list().read(in), Wire.TIMESTAMP.read(in), in.varint(Integer.MAX_VALUE))),
            new Codec<>((out, response) -> {
                RegionReads.KEYED_ROWS.list().write(out, response.ranges);
                Codec.BOOLEAN.write(out, response.isCut);
            }, in -> new Response(RegionReads.KEYED_ROWS.list().read(in), Codec.BOOLEAN.read(in))));

    private final Regions regions;
    private final RegionReads reads;
    private final Router.Endpoint<Request, Response> read;

    RangeBatches(Regions regions, RegionReads reads) {
        this.regions = regions;
        this.reads = reads;
        this.read = regions.endpoint(READ,
                (region, request) -> read(request, range -> reads.leaderReader(region, range, request.at)));
    }

    private static Response read(Request request, Function<KeyRange, RowReader> readers) {
        List<List<KeyedRow>> found = new ArrayList<>();
        long bytes = 0;
        for (KeyRange range : request.ranges) {
            if (bytes >= request.maxBytes) {
                break;
            }
            List<KeyedRow> rows = new ArrayList<>();
            found.add(rows);
            try (RowReader.Rows scan = readers.apply(range).scan(range.from(), range.to(), false)) {
                while (scan.next()) {
                    if (bytes >= request.maxBytes) {
                        return new Response(found, true);
                    }
                    rows.add(new KeyedRow(scan.key(), new StoredRow(scan.value(), scan.commitTs())));
                    bytes += rows.getLast().bytes();
                }
            }
        }
        return new Response(found, false);
    }

    /**
     * Returns a prefix of each range, of about {@code maxBytes} together. Earlier ranges take precedence, and the first one always advances.
     *
     * @param ranges not empty, each with an end
     */
    public List<RangePrefix> read(List<KeyRange> ranges, Timestamp at, int maxBytes) {
        StatementScope.bypassSpeculation();
        List<Numbered> sorted = IntStream.range(0, ranges.size()).mapToObj(i -> new Numbered(i, ranges.get(i)))
                .sorted(Comparator.comparing(each -> each.range.from(), Bytes.ORDER)).toList();
        RangePrefix[] prefixes = new RangePrefix[ranges.size()];
        ReadMeter.Listener meter = ReadMeter.current();
        regions.forEach(sorted, each -> each.range.from(), regions.clientPatience(), Router::isTransient,
                (group, patience) -> {
                    KeyRange keys = VersionedKey.userRange(group.route().region().range());
                    List<Numbered> wanted = group.items().stream().sorted(Comparator.comparingInt(Numbered::index))
                            .toList();
                    long share = (long) maxBytes / 2 * wanted.size() / ranges.size()
                            + (wanted.getFirst().index == 0 ? maxBytes / 2 : 0);
                    Request request = new Request(wanted.stream().map(each -> each.range.intersect(keys)).toList(), at,
                            (int) Math.max(share, MIN_REGION_BYTES));
                    SnapshotReader replica = reads.resolvedReader(group.route(), at);
                    Response response = replica != null
                            ? read(request, _ -> replica)
                            : read.once(group.route(), request, patience);
                    boolean isLocal = replica != null || regions.router().isLocal(group.route());
                    if (!isLocal) {
                        reads.countRemoteRead();
                    }
                    meter.read(group.route().region().id(),
                            isLocal
                                    ? 0
                                    : response.ranges.stream().flatMap(List::stream).mapToLong(KeyedRow::bytes).sum(),
                            false);
                    for (int i = 0; i < wanted.size(); i++) {
                        prefixes[wanted.get(i).index] = prefix(request.ranges.get(i), response, i);
                    }
                    return true;
                });
        return List.of(prefixes);
    }

    private static RangePrefix prefix(KeyRange range, Response response, int index) {
        if (index >= response.ranges.size()) {
            return new RangePrefix(List.of(), List.of(), range.from());
        }
        List<KeyedRow> rows = response.ranges.get(index);
        boolean isCut = response.isCut && index == response.ranges.size() - 1;
        return new RangePrefix(rows.stream().map(KeyedRow::key).toList(), rows.stream().map(KeyedRow::row).toList(),
                isCut ? Bytes.successor(rows.getLast().key()) : range.to());
    }
}
