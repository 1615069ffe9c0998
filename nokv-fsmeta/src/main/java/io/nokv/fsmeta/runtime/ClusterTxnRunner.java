package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.regions.Boundary;
import io.nokv.control.route.Route;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.LocalStamp;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.RowErasure;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.cluster.ChangeWaiter;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The store of a cluster, as one of its nodes uses it. Closing it leaves the node's store open. Thread-safe. */
public final class ClusterTxnRunner extends KvTxnRunner implements Peers {
    /** The kind of fragment that only notifies a leader of a load. */
    private static final int WARMING_KIND = 17;

    private final ClusterKv kv;
    private final boolean readOnly;
    private final CatalogCache catalog;
    private final List<Consumer<KeyRange>> leadershipListeners = new CopyOnWriteArrayList<>();
    private final @Nullable Engine engine;

    /** @param readOnly whether every change is READ_ONLY, as on the ports for reads */
    public ClusterTxnRunner(ClusterKv kv, boolean readOnly) {
        this(kv, readOnly, null);
    }

    /** @param engine stores the node's replicas; null unless the runner's executor owns the node's column cache */
    public ClusterTxnRunner(ClusterKv kv, boolean readOnly, @Nullable Engine engine) {
        super(kv);
        this.engine = engine;
        this.kv = kv;
        this.readOnly = readOnly;
        this.catalog = new CatalogCache(kv);
        kv.useChangeFormat(new AnnotationFormat());
        ClusterView.serve(kv, Fsck.FRAGMENT_KIND, Fsck::checkFragment);
        kv.nameRegionsWith(new RegionNames(kv)::forError);
    }

    @Override
    View view(RowReader reader) {
        return new ClusterView(kv, reader, catalog);
    }

    /** Makes {@code handler} run the fragments that arrive at a node. */
    public static void serveFragments(ClusterKv kv, FragmentHandler handler) {
        ClusterView.serve(kv, handler);
    }

    @Override
    public @Nullable LocalStamp localStamp() {
        return engine == null ? null : new EngineStamp(engine);
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public Txn begin() {
        return readOnly ? new ReadOnlyTxn(super.begin()) : super.begin();
    }

    @Override
    public Txn beginOrdered() {
        return begin();
    }

    @Override
    public Txn begin(long version) {
        return readOnly ? new ReadOnlyTxn(super.begin(version)) : super.begin(version);
    }

    @Override
    public @Nullable Txn beginSpeculative() {
        RowReader reader = readOnly ? null : kv.speculativeReader();
        if (reader == null) {
            return null;
        }
        try {
            // The view has no batched reads, because those would bypass the reader.
            Txn txn = new KvTxn(kv, super.view(reader), kv.hold(reader.at(), "transaction"), gate());
            txn.requireUnchanged(Topics.ANY, txn.version());
            return txn;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return null;
        }
    }

    @Override
    public long speculativeVersion() {
        return kv.speculativeVersion();
    }

    @Override
    public @Nullable RowErasure rowErasure() {
        return readOnly ? null : new KvRowErasure(kv.versions(), kv::erase);
    }

    @Override
    public View recent(long maxStalenessMillis) {
        return view(kv.readerAtReadVersion(kv.recentVersion(maxStalenessMillis * 1_000_000L)));
    }

    @Override
    public void finalizeUpgrade() {
        if (readOnly) {
            throw new NokvException(FailureCode.READ_ONLY,
                    "cannot finalize the upgrade through a port for reads; use the node's main gRPC port");
        }
        super.finalizeUpgrade();
    }

    @Override
    public Peers peers() {
        return this;
    }

    @Override
    public @Nullable RegionCalls regionCalls() {
        return readOnly ? null : new ClusterRegionCalls(kv);
    }

    @Override
    public boolean leads(byte[] key) {
        return !readOnly && kv.leads(key);
    }

    @Override
    public boolean isAvailable(byte[] key) {
        return kv.isAvailable(key);
    }

    @Override
    public void whenLeading(LeadershipListener listener) {
        addLeadershipListener(range -> {
            KeyPosition position = KeyPosition.of(new Boundary(range.from()));
            if (position.mount() > Keys.SYSTEM_MOUNT && position.group() > Keys.MOUNT_GROUP) {
                listener.leads(position.mount(), VersionedKey.beginningOf(range.from()));
            }
        });
    }

    @Override
    public void whenWarmingIsDue(Consumer<Span> listener) {
        addLeadershipListener(range -> listener.accept(ClusterView.spanOfRegion(range)));
        ClusterView.serve(kv, WARMING_KIND, (_, spans, _) -> {
            spans.forEach(listener);
            return new FragmentHandler.Output(Bytes.EMPTY, null);
        });
    }

    @Override
    public void requestWarming(Span span) {
        RemoteReads.Fragments regions = Objects.requireNonNull(latest().regions());
        try (RemoteReads.Results results = regions.fragments(WARMING_KIND, span, Bytes.EMPTY)) {
            RemoteReads.Result result = results.next(kv::requireOpen);
            while (result != null) {
                result = results.next(kv::requireOpen);
            }
        }
    }

    private void addLeadershipListener(Consumer<KeyRange> listener) {
        if (!readOnly) {
            leadershipListeners.add(listener);
            kv.whenLeading(range -> leadershipListeners.forEach(each -> each.accept(range)));
        }
    }

    @Override
    public byte[] regionStart(byte[] key) {
        return kv.regionStart(key);
    }

    @Override
    public long claim(byte[] key, long floor, int count) {
        return kv.claim(key, floor, count);
    }

    @Override
    public List<Long> claimAll(List<Peers.Claim> claims) {
        return kv.claimAll(
                claims.stream().map(one -> new io.nokv.kv.cluster.Claim(one.key(), one.floor(), one.count())).toList());
    }

    @Override
    public long leaderOf(byte[] key) {
        Route route = kv.route(key);
        return route == null ? 0 : route.leader();
    }

    @Override
    public Waiter waiter(@Nullable LogFilter filter) {
        ChangeWaiter waiter = kv.changeWaiter(AnnotationFormat.query(Objects.requireNonNull(filter)));
        return new Waiter() {
            @Override
            public void await(long after, long timeoutNanos) {
                kv.requireOpen();
                waiter.await(new Timestamp(after), timeoutNanos);
            }

            @Override
            public void wake() {
                waiter.wake();
            }
        };
    }

    @Override
    public void close() {}
}
