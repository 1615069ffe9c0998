package io.nokv.fsmeta.runtime;

import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.Span;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.kv.cluster.CommitRelay;
import io.nokv.kv.cluster.LeaderCalls;
import io.nokv.kv.leader.LedRegion;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The {@link RegionCalls} of a cluster node. */
record ClusterRegionCalls(ClusterKv kv, LeaderCalls calls) implements RegionCalls {
    /** Sorts after every key of the namespace, and stands for the end of the last region. */
    private static final byte[] END = {(byte) 0xFF};

    private record Led(LedRegion region) implements Region {
        @Override
        public Span keys() {
            return span(region.keys());
        }

        @Override
        public boolean isClosed() {
            return region.isClosed();
        }

        @Override
        public void requireLease() {
            region.requireLease();
        }
    }

    private record Issuer(LeaderCalls.RootTimestamps timestamps) implements Timestamps {
        @Override
        public long beganNanos() {
            return timestamps.beganNanos();
        }

        @Override
        public void checkFootprintsWith(CommitGate.FootprintCheck check) {
            timestamps.service()
                    .checkFootprintsWith((footprint, commitTs) -> check.admits(footprint, commitTs.value()));
        }
    }

    private record Endpoint(LeaderCalls calls, LeaderCalls.Service service) implements Service {
        @Override
        public void serve(BiFunction<Region, byte[], byte[]> handler) {
            calls.serve(service, (region, request) -> handler.apply(new Led(region), request));
        }

        @Override
        public <T> void forEach(List<T> items, Function<T, byte[]> keyOf,
                BiConsumer<List<T>, UnaryOperator<byte[]>> call) {
            calls.forEach(service, items, keyOf, call);
        }

        @Override
        public <T> void forEachAvailable(List<T> items, Function<T, byte[]> keyOf,
                BiConsumer<List<T>, UnaryOperator<byte[]>> call) {
            calls.forEachAvailable(service, items, keyOf, call);
        }
    }

    /** A relay as the store sees it. */
    record StoreRelay(Relay relay) implements CommitRelay {
        @Override
        public List<byte[]> keys() {
            return relay.keys();
        }

        @Override
        public boolean isRequired() {
            return relay.isRequired();
        }

        @Override
        public byte[] request() {
            return relay.request();
        }

        @Override
        public void rejected() {
            relay.rejected();
        }

        @Override
        public void committed(KeyRange region) {
            relay.committed(span(region));
        }
    }

    ClusterRegionCalls(ClusterKv kv) {
        this(kv, kv.leaderCalls());
    }

    private static Span span(KeyRange keys) {
        byte[] to = keys.to();
        return new Span(keys.from(), to == null ? END : to);
    }

    @Override
    public Service rowLocks() {
        return new Endpoint(calls, LeaderCalls.Service.ROW_LOCKS);
    }

    @Override
    public Service reclaiming() {
        return new Endpoint(calls, LeaderCalls.Service.RECLAIMING);
    }

    @Override
    public Service directoryLeases() {
        return new Endpoint(calls, LeaderCalls.Service.DIRECTORY_LEASES);
    }

    @Override
    public Timestamps timestampsOf(Region root) {
        return new Issuer(calls.timestampsOf(((Led) root).region));
    }

    @Override
    public void serveHeldLocks(UnaryOperator<byte[]> handler) {
        calls.serveHeldLocks(handler);
    }

    @Override
    public List<byte[]> collectLocks(byte[] request, long timeoutNanos) {
        return calls.collectLocks(request, timeoutNanos);
    }

    @Override
    public List<Span> writtenSince(long version) {
        return calls.writtenRanges(new Timestamp(version)).stream().map(ClusterRegionCalls::span).toList();
    }

    @Override
    public List<LastChange> lastChanges(List<byte[]> keys, long atLeast) {
        return calls.lastChanges(keys, new Timestamp(atLeast)).stream()
                .map(change -> new LastChange(change.version().value(), change.exists())).toList();
    }

    @Override
    public void serveRelays(RelayHandler handler) {
        calls.serveRelays((region, request, commit) -> handler.around(new Led(region), request, commit));
    }
}
