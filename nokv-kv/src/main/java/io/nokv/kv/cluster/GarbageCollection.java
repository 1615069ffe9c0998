package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.FairMutex;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.layout.FenceKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The readable versions of the cluster. Nodes report their holds to the root's leader. It keeps the safe point below every transaction and every lock,
 * and keeps the versions of readers and snapshots below it. Each leader then drops the rest of the history of its regions. Thread-safe.
 */
final class GarbageCollection {
    /** A node that has not reported for so long holds nothing back any more. */
    static final long LEASE_NANOS = 10_000_000_000L;

    /** Precedes the digest in a report, and the safe point in a response that omits the kept versions. No timestamp is negative. */
    private static final long KNOWN = -2;

    /**
     * @param known the digest of the kept versions that the node has received last; null if there were none
     * @param held the node reads no other version, apart from snapshots
     */
    private record Report(long node, @Nullable Long known, ReadableVersions held) {
        void write(ByteWriter out) {
            out.u64(node);
            held.write(known == null ? out : out.u64(KNOWN).u64(known));
        }

        static Report read(ByteReader in) {
            long node = in.u64();
            long head = in.u64();
            return head == KNOWN
                    ? new Report(node, in.u64(), ReadableVersions.read(in))
                    : new Report(node, null, ReadableVersions.read(head, in));
        }
    }

    /** @param isKnown whether the kept versions are omitted, because they are those that the report names */
    private record Published(ReadableVersions readable, boolean isKnown) {
        void write(ByteWriter out) {
            readable.write(isKnown ? out.u64(KNOWN) : out);
        }

        static Published read(ByteReader in) {
            long head = in.u64();
            return new Published(head == KNOWN ? ReadableVersions.read(in) : ReadableVersions.read(head, in),
                    head == KNOWN);
        }
    }

    private record Lease(ReadableVersions held, long sinceNanos) {}

    private static final Call<Report, Published> REPORT = new Call<>(26, "report holds",
            new Codec<>((out, report) -> report.write(out), Report::read),
            new Codec<>((out, published) -> published.write(out), Published::read));
    private static final Call<Boolean, Timestamp> OLDEST_LOCK = new Call<>(27, "oldest lock", Codec.BOOLEAN,
            Wire.TIMESTAMP);

    /** A hold on this node that keeps all versions in {@code readable} for the whole cluster. */
    record Pin(SafePoint.Hold hold, ReadableVersions readable) {}

    private static final Call<Report, Published> PIN = new Call<>(59, "pin safe point", REPORT.request(),
            REPORT.answer());

    /** What the root's leader keeps. */
    private final class Tenure {
        final LedRegion root;
        final long sinceNanos = clock.monotonicNanos();
        final Map<Long, Lease> leases = new ConcurrentHashMap<>();
        volatile ReadableVersions published;

        Tenure(LedRegion root) {
            byte[] stored = root.engine().get(Family.LOCAL, FenceKey.CLUSTER_SAFE_POINT.key(), null);
            this.root = root;
            this.published = stored == null ? ReadableVersions.ALL : ReadableVersions.read(new ByteReader(stored));
        }
    }

    private final Regions regions;
    private final TimestampClient timestamps;
    private final KvOptions options;
    private final KvNode.Host host;
    private final Clock clock;
    private final SafePoint holds;
    private final Router.Endpoint<Report, Published> report;
    private final StoreQueries.Endpoint<Boolean, Timestamp> oldestLock;
    private final Router.Endpoint<Report, Published> pin;
    /** Held during a report, and during a round that moves the safe point. */
    private final FairMutex reporting;
    private final FairMutex advancing;
    private volatile @Nullable Tenure tenure;
    /** The newest timestamp at the time of the last report; a transaction may have got it and not have its hold yet. */
    private Timestamp reported = Timestamp.ZERO;
    /** The kept versions in the last response. Guarded by {@link #reporting}. */
    private VersionRanges received = VersionRanges.NONE;

    GarbageCollection(Regions regions, StoreQueries stores, TimestampClient timestamps, KvOptions options,
            KvNode.Host host) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.options = options;
        this.host = host;
        this.clock = regions.ports().clock();
        this.holds = SafePoint.inMemory(regions.ports().scheduler());
        this.report = regions.endpoint(REPORT, this::take);
        this.reporting = new FairMutex(regions.ports().scheduler());
        this.advancing = new FairMutex(regions.ports().scheduler());
        this.pin = regions.endpoint(PIN, (root, one) -> holding(advancing, () -> take(root, one)));
        this.oldestLock = stores.endpoint(OLDEST_LOCK,
                (active, _) -> active.stream().map(LedRegion::oldestLock).reduce(Timestamp.MAX, Timestamp::min));
    }

    /** Returns this node's holds, with the safe point as far as it knows it. */
    SafePoint holds() {
        return holds;
    }

    /** Computes the safe point until the returned action runs. */
    Runnable lead(LedRegion root) {
        tenure = new Tenure(root);
        return () -> tenure = null;
    }

    /** Stores the readable versions of the cluster in the root, durably. */
    static void save(LedRegion root, ReadableVersions readable) {
        root.engine().write(new WriteBatch().put(Family.LOCAL, FenceKey.CLUSTER_SAFE_POINT.key(), readable.encode()),
                Durability.FSYNC);
    }

    private Published take(LedRegion root, Report one) {
        Tenure now = tenure;
        if (now == null) {
            throw Router.notLeader(root.region().id());
        }
        now.leases.put(one.node, new Lease(one.held, clock.monotonicNanos()));
        ReadableVersions readable = now.published;
        return one.known != null && one.known == readable.kept().digest()
                ? new Published(ReadableVersions.from(readable.safePoint()), true)
                : new Published(readable, false);
    }

    /** Renews this node's lease and learns the readable versions. Of one flow; waits. */
    void report(Patience patience) {
        Timestamp before = reported;
        reported = timestamps.latest();
        holds.advance(send(report, before, patience));
    }

    private ReadableVersions send(Router.Endpoint<Report, Published> call, Timestamp ceiling, Patience patience) {
        return holding(reporting, () -> {
            Published response = call.call(Bytes.EMPTY, new Report(host.id(),
                    received.isEmpty() ? null : received.digest(),
                    holds.held().union(ReadableVersions.from(ceiling))), patience);
            received = response.isKnown ? received : response.readable.kept();
            return new ReadableVersions(response.readable.safePoint(), received);
        });
    }

    /** Keeps the cluster's readable versions, until the hold is closed or this node's lease expires. Waits for a round that is in flight. */
    Pin pin(String holder, Patience patience) {
        SafePoint.Hold hold = holds.holdCurrent(holder);
        try {
            return new Pin(hold, send(pin, hold.version(), patience).intersect(hold.versions()));
        } catch (RuntimeException | Error e) {
            hold.close();
            throw e;
        }
    }

    private static <T> T holding(FairMutex mutex, Supplier<T> work) {
        mutex.acquire();
        try {
            return work.get();
        } finally {
            mutex.release();
        }
    }

    Timestamp retained() {
        return Timestamp.min(timestamps.latest(),
                Timestamp.ofMillis(timestamps.lifetimeMillis() - options.retentionMillis()));
    }

    /** Moves the safe point if this node leads the root. Waits. */
    void advance() {
        advancing.acquire();
        try {
            advanceAlone();
        } finally {
            advancing.release();
        }
    }

    private void advanceAlone() {
        Tenure now = tenure;
        if (now == null) {
            return;
        }
        long nanos = clock.monotonicNanos();
        now.leases.values().removeIf(lease -> nanos - lease.sinceNanos > LEASE_NANOS);
        if (nanos - now.sinceNanos <= LEASE_NANOS && !(now.leases.keySet().containsAll(host.members())
                && now.leases.keySet().containsAll(host.gateways()))) {
            return;
        }
        Patience patience = regions.clientPatience();
        timestamps.now(patience);
        // In this order: a snapshot that is being taken has a hold until its row is there.
        ReadableVersions needed = now.leases.values().stream().map(Lease::held)
                .reduce(ReadableVersions.from(retained()), ReadableVersions::union);
        needed = needed.union(holds.durableHolds().versions().get());
        // A lock that is written after this belongs to a commit above the candidate, whose record therefore stays.
        for (Timestamp lock : oldestLock.ask(Timestamp.MAX, true, patience).byStore()) {
            needed = needed.union(ReadableVersions.from(lock.previous()));
        }
        ReadableVersions next = now.published.intersect(needed);
        if (!next.equals(now.published)) {
            save(now.root, next);
            now.published = next;
        }
    }

    /** Returns the action that drops the unreadable history of a region. Both may wait. A round shares one action, because this reads the root. */
    Consumer<LedRegion> collector() {
        ReadableVersions readable = holds.readable();
        // In this order: a journal that starts later needs no change up to this version.
        Timestamp retained = retained();
        Timestamp changesUpTo = Timestamp.min(retained, Timestamp.max(readable.safePoint(), changesNeededAfter()));
        return region -> region.collectGarbage(readable, changesUpTo);
    }

    private Timestamp changesNeededAfter() {
        try {
            return holds.durableHolds().changesNeededAfter().get();
        } catch (NokvException _) {
            // The log then stays down to the safe point, which the journals hold.
            return Timestamp.ZERO;
        }
    }
}
