package io.nokv.kv.cluster;

import io.nokv.base.port.ReadMeter;
import io.nokv.base.port.StatementScope;
import io.nokv.control.route.Router;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.store.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A short statement that reads at its node's last known version while its request for a timestamp is in flight. Each leader reports whether the requested
 * rows have changed since that version, and the timestamp's response shows whether any cached data has. If nothing has, the statement has read the state of
 * the moment of its arrival. Thread-safe.
 */
final class ReadSpeculation implements StatementScope.Speculation {
    private final Regions regions;
    private final TimestampClient timestamps;
    private final RegionReads reads;
    private final Timestamp at;
    private final Supplier<Timestamp> latest;
    private final ReceivedRows received = new ReceivedRows();
    private volatile boolean isStale;
    private volatile boolean isBypassed;

    /** Sends the request for the timestamp. */
    ReadSpeculation(Regions regions, TimestampClient timestamps, RegionReads reads, Timestamp at) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.reads = reads;
        this.at = at;
        this.latest = timestamps.requestNow(regions.clientPatience());
    }

    @Override
    public long version() {
        return at.value();
    }

    @Override
    public void bypass() {
        isBypassed = true;
    }

    @Override
    public long awaitLatest() {
        return latest.get().value();
    }

    @Override
    public Outcome outcome() {
        if (isBypassed) {
            return Outcome.UNCHECKED;
        }
        return isStale || timestamps.marks().last(Topics.ANY).isAfter(at) ? Outcome.STALE : Outcome.CURRENT;
    }

    /** Returns the reader of the statement. */
    RowReader reader() {
        return new RowReader() {
            @Override
            public Timestamp at() {
                return at;
            }

            @Override
            public @Nullable StoredRow get(byte[] key) {
                return multiGet(List.of(key)).getFirst();
            }

            @Override
            public List<StoredRow> multiGet(List<byte[]> sortedKeys) {
                return sortedKeys.isEmpty() ? List.of() : read(sortedKeys);
            }

            @Override
            public Rows scan(byte[] from, byte @Nullable [] to, boolean reverse) {
                bypass();
                return new ClusterReader(regions, reads, at).scan(from, to, reverse);
            }
        };
    }

    private List<StoredRow> read(List<byte[]> sortedKeys) {
        List<StoredRow> known = received.get(sortedKeys);
        if (known != null) {
            return known;
        }
        ReadMeter.Listener meter = ReadMeter.current();
        List<StoredRow> rows = new ArrayList<>(sortedKeys.size());
        regions.forEach(sortedKeys, key -> key, regions.clientPatience(), Router::isTransient,
                (group, patience) -> reads.getChecked(group.route(), group.items(), at, () -> isStale = true, patience,
                        meter))
                .forEach(rows::addAll);
        received.put(sortedKeys, rows);
        return rows;
    }
}
