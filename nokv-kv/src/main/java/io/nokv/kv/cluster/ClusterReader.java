package io.nokv.kv.cluster;

import io.nokv.base.port.ReadMeter;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.store.StoredRow;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads all regions at one version, which the root has issued. It outlives splits, merges and changes of leaders. Thread-safe. */
final class ClusterReader implements RowReader {
    private final Regions regions;
    private final RegionReads reads;
    private final Timestamp at;
    /** Null unless this is the reader of a statement. */
    private final @Nullable ReceivedRows received;

    ClusterReader(Regions regions, RegionReads reads, Timestamp at) {
        this(regions, reads, at, false);
    }

    /** @param ofStatement whether a SQL statement has just requested the version, so that its reads prefer the local replicas */
    ClusterReader(Regions regions, RegionReads reads, Timestamp at, boolean ofStatement) {
        this.received = ofStatement ? new ReceivedRows() : null;
        this.regions = regions;
        this.reads = reads;
        this.at = at;
    }

    @Override
    public Timestamp at() {
        return at;
    }

    @Override
    public @Nullable StoredRow get(byte[] key) {
        Patience patience = regions.clientPatience();
        return regions.router().retry(Regions.place(key), patience,
                route -> reads.get(route, List.of(key), at, received, patience, ReadMeter.current())).getFirst();
    }

    @Override
    public List<StoredRow> multiGet(List<byte[]> sortedKeys) {
        Patience patience = regions.clientPatience();
        List<StoredRow> rows = new ArrayList<>(sortedKeys.size());
        if (sortedKeys.size() > 1) {
            List<Regions.Group<byte[]>> groups = regions.group(sortedKeys, key -> key, patience);
            // A flow for each region pays only where there are several messages to wait for.
            if (groups.stream().filter(group -> !regions.router().isLocal(group.route())
                    && reads.resolvedReader(group.route(), at) == null).count() < 2) {
                groups.forEach(group -> read(group.items(), patience, rows));
                return rows;
            }
        }
        read(sortedKeys, patience, rows);
        return rows;
    }

    private void read(List<byte[]> keys, Patience patience, List<StoredRow> into) {
        ReadMeter.Listener meter = ReadMeter.current();
        regions.forEach(keys, key -> key, patience, Router::isTransient,
                (group, own) -> reads.get(group.route(), group.items(), at, received, own, meter))
                .forEach(into::addAll);
    }

    @Override
    public Rows scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        return new ClusterScan(regions, reads, new KeyRange(from, to), reverse, at, received);
    }
}
