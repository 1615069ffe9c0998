package io.nokv.kv.cluster;

import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.StoredRow;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads single rows of a region that has lost its majority from a replica that is left. The rows may be outdated. Thread-safe. */
final class SurvivingReplicas {
    private static final long CALL_NANOS = 500_000_000L;
    /** The response is empty if the replica lacks the row. */
    private static final Call<byte[], List<byte[]>> READ = new Call<>(70, "read a surviving replica", Codec.BYTES,
            Codec.BYTES.list());

    private final Rpc rpc;
    private final KvNode.Host host;
    private final KvStore store;

    SurvivingReplicas(Rpc rpc, Engine engine, KvNode.Host host) {
        this.rpc = rpc;
        this.host = host;
        this.store = new KvStore(engine, engine, new DeadRows(Integer.MAX_VALUE, _ -> {}), () -> SafePoints.NONE,
                () -> 0);
        rpc.serve(READ, this::readOwn);
    }

    private List<byte[]> readOwn(byte[] key) {
        StoredRow row = store.get(key, Timestamp.MAX.previous());
        return row == null ? List.of() : List.of(row.value());
    }

    /** Returns the newest value of {@code key} on the first reachable replica that has one, or null. Waits. */
    byte @Nullable [] read(RegionDescriptor region, byte[] key) {
        for (Peer peer : region.peers()) {
            long node = peer.storeId();
            if (node == host.id() || !host.isUnreachable(node)) {
                List<byte[]> found = node == host.id() ? readOwn(key) : rpc.send(node, READ, key, CALL_NANOS).await();
                if (!found.isEmpty()) {
                    return found.getFirst();
                }
            }
        }
        return null;
    }
}
