package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.ReadMeter;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.Position;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.store.StoredRow;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads one region at a version: here if this node leads it or its replica has the version, else at the leader. Thread-safe. */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
final class RegionReads {
    /** How long a scan waits for the local replica before it has the leader send the rows. */
    private static final long REPLICA_NANOS = 1_000_000_000L;
    private static final int PAGE_KEYS = 4_096;

    /** The next step of the caller of a {@link Get}.  */
    private enum Sequel {
        NONE(0),
        /** It reads on from its replica, which then needs the commit index. */
        READS_REPLICA(1),
        /** It needs to know whether the rows have changed since their version. Release 0.9.0 does not report that. */
        CHECKS_ROWS(2);

        /** The optional last byte of the request. */
        private final int code;

        Sequel(int code) {
            this.code = code;
        }

        static Sequel read(ByteReader in) {
            int code = in.remaining() == 0 ? 0 : in.u8();
            return code == 0 ? NONE : code == CHECKS_ROWS.code ? CHECKS_ROWS : READS_REPLICA;
        }
    }

    private record Get(List<byte[]> keys, Timestamp at, Sequel sequel) {}

    /** @param areUnchanged false unless the request has the sequel {@link Sequel#CHECKS_ROWS} */
    private record Got(List<StoredRow> rows, Position position, boolean areUnchanged) {}

    /**
     * @param maxBytes the page ends with the row that reaches this size; with 0 it is empty
     * @param hasReplica whether the caller would read the rest from its replica
     * @param awaitsCommit as {@link Sequel#READS_REPLICA}
     */
    private record Scan(KeyRange range, boolean reverse, Timestamp at, int maxBytes, boolean hasReplica,
            boolean awaitsCommit) {}

    record KeyedRow(byte[] key, StoredRow row) {
        long bytes() {
            return (long) key.length + row.value().length;
        }
    }

    /** @param isComplete whether a replica that has applied the index of {@code position} has the scanned range up to the scan's version */
    record Page(List<KeyedRow> rows, boolean more, boolean isComplete, Position position) {}

    private record Changed(KeyRange range, Timestamp after, Timestamp last) {}

    static final Codec<List<KeyedRow>> KEYED_ROWS = new Codec<KeyedRow>(
            (out, one) -> Wire.ROW.write(out.bytes(one.key), one.row),
            in -> new KeyedRow(in.bytes(), Wire.ROW.read(in))).list();
    private static final Call<Get, Got> GET = new Call<>(20, "get",
            new Codec<>((out, get) -> {
                Wire.KEYS.write(out.u64(get.at.value()), get.keys);
                if (get.sequel != Sequel.NONE) {
                    out.u8(get.sequel.code);
                }
            }, in -> {
                Timestamp at = Wire.TIMESTAMP.read(in);
                return new Get(Wire.KEYS.read(in), at, Sequel.read(in));
            }), new Codec<>(RegionReads::write, RegionReads::readGot));
    private static final Call<Scan, Page> SCAN = new Call<>(21, "scan", new Codec<>((out, scan) -> {
        Wire.RANGE.write(out, scan.range);
        out.u8(scan.reverse ? 1 : 0).u64(scan.at.value()).varint(scan.maxBytes).u8(scan.hasReplica ? 1 : 0);
        writeOptional(out, scan.awaitsCommit);
    }, in -> new Scan(Wire.RANGE.read(in), in.u8() != 0, Wire.TIMESTAMP.read(in), in.varint(Integer.MAX_VALUE),
            in.u8() != 0, readOptional(in))),
            new Codec<>((out, page) -> {
                KEYED_ROWS.write(out, page.rows);
                Wire.POSITION.write(out.u8(page.more ? 1 : 0).u8(page.isComplete ? 1 : 0), page.position);
            }, in -> new Page(KEYED_ROWS.read(in), in.u8() != 0, in.u8() != 0, Wire.POSITION.read(in))));
    private static final Call<Changed, List<byte[]>> CHANGED = new Call<>(22, "changed keys",
            new Codec<>((out, asked) -> {
                Wire.RANGE.write(out, asked.range);
                out.u64(asked.after.value()).u64(asked.last.value());
            }, in -> new Changed(Wire.RANGE.read(in), Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in))), Wire.KEYS);
    /** The leader answers a point read with at most about this many bytes; the caller asks again for the rest. */
    private static final int MAX_GET_BYTES = 8 << 20;

    private final Regions regions;
    private final LockResolver resolver;
    private final Replicas replicas;
    private final ReplicaCatchUp catchUp;
    private final KvCounters counters;
    private final ReplicaPositions positions;
    private final Router.Endpoint<Get, Got> get;
    private final Router.Endpoint<Scan, Page> scan;
    private final Router.Endpoint<Changed, List<byte[]>> changed;

    RegionReads(Regions regions, LockResolver resolver, Replicas replicas, ReplicaCatchUp catchUp,
            KvCounters counters) {
        this.regions = regions;
        this.positions = new ReplicaPositions(regions, resolver, replicas, counters);
        this.resolver = resolver;
        this.replicas = replicas;
        this.catchUp = catchUp;
        this.counters = counters;
        this.get = regions.endpoint(GET, this::serve);
        this.scan = regions.endpoint(SCAN, this::serve);
        this.changed = regions.endpoint(CHANGED, this::serve);
    }

    /** Writes the last field of a message, which earlier releases lack. */
    private static void writeOptional(ByteWriter out, boolean flag) {
        if (flag) {
            out.u8(1);
        }
    }

    private static boolean readOptional(ByteReader in) {
        return in.remaining() > 0 && in.u8() != 0;
    }

    private static void write(ByteWriter out, Got got) {
        out.varint(got.rows.size());
        got.rows.forEach(row -> Wire.ROW.writeNullable(out, row));
        Wire.POSITION.write(out, got.position);
        writeOptional(out, got.areUnchanged);
    }

    private static Got readGot(ByteReader in) {
        List<StoredRow> rows = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            rows.add(Wire.ROW.readNullable(in));
        }
        return new Got(rows, Wire.POSITION.read(in), readOptional(in));
    }

    private Got serve(LedRegion region, Get request) {
        List<StoredRow> rows = region.get(request.keys, request.at, MAX_GET_BYTES,
                resolver.forReader(region, request.at));
        Position position = region.position();
        if (request.sequel == Sequel.READS_REPLICA) {
            replicas.tellCommit(region.region().id(), position);
        }
        return new Got(rows, position,
                request.sequel == Sequel.CHECKS_ROWS && region.areUnchangedSince(request.keys, request.at));
    }

    private Page serve(LedRegion region, Scan request) {
        LedRegion.LockHandler locks = resolver.forReader(region, request.at);
        RowReader reader = request.maxBytes == 0
                ? region.complete(request.range, request.at, locks)
                : region.reader(request.range, request.at, locks);
        Position position = region.position();
        List<KeyedRow> page = new ArrayList<>();
        boolean more = true;
        if (request.maxBytes > 0) {
            region.countRead(List.of(request.range.from()));
            try (RowReader.Rows rows = reader.scan(request.range.from(), request.range.to(), request.reverse)) {
                long bytes = 0;
                for (more = rows.next(); more && bytes < request.maxBytes; more = rows.next()) {
                    KeyedRow row = new KeyedRow(rows.key(), new StoredRow(rows.value(), rows.commitTs()));
                    page.add(row);
                    bytes += row.bytes();
                }
            }
        }
        if (more && request.hasReplica) {
            replicas.tellCommit(region.region().id());
        } else if (request.awaitsCommit) {
            replicas.tellCommit(region.region().id(), position);
        }
        return new Page(page, more, reader instanceof SnapshotReader, position);
    }

    private List<byte[]> serve(LedRegion region, Changed request) {
        return firstPage(region.changedKeys(request.range, request.after, request.last,
                resolver.forReader(region, request.last)));
    }

    /** Returns the first keys of a cursor, and closes it. */
    private static List<byte[]> firstPage(KeyCursor keys) {
        List<byte[]> page = new ArrayList<>();
        try (keys) {
            for (byte[] key = keys.next(); key != null; key = page.size() < PAGE_KEYS ? keys.next() : null) {
                page.add(key);
            }
        }
        return page;
    }

    /** Returns a reader of the local replica that needs no leader, or null. */
    @Nullable
    SnapshotReader resolvedReader(@Nullable Route route, Timestamp at) {
        SnapshotReader reader = route == null ? null : replicaReader(route, at);
        if (reader != null) {
            counters.replicaReads.increment();
        }
        return reader;
    }

    private @Nullable SnapshotReader replicaReader(Route route, Timestamp at) {
        SnapshotReader reader = replicas.resolvedReader(route.region(), at);
        return reader != null ? reader : catchUp.reader(route.region(), at);
    }

    void countRemoteRead() {
        counters.remoteReads.increment();
    }

    /** Returns whether this node has a replica of the region. */
    boolean hasReplica(Route route) {
        return replicas.has(route.region());
    }

    /** Works like {@link #prepareReplicas(List, Timestamp)} for the first regions of a range, by the cached routes. */
    void prepareReplicas(KeyRange range, Timestamp at) {
        List<Route> routes = new ArrayList<>();
        byte[] from = range.from();
        while (from != null && range.contains(from) && routes.size() < ReplicaPositions.MAX_REGIONS) {
            Route route = regions.router().routes().get(Regions.place(from));
            if (route == null) {
                break;
            }
            routes.add(route);
            from = VersionedKey.userRange(route.region().range()).to();
        }
        prepareReplicas(routes, at);
    }

    /** Makes this node's replicas of some regions readable at {@code at} in one round, if that saves a round trip. */
    void prepareReplicas(List<Route> routes, Timestamp at) {
        List<Route> behind = routes.size() < 2
                ? List.of()
                : routes.stream().filter(route -> route.leader() != 0 && !regions.router().isLocal(route)
                        && hasReplica(route) && replicaReader(route, at) == null
                        && !replicas.isReported(route.region(), at)).toList();
        if (behind.size() > 1) {
            positions.fetch(behind, at);
        }
    }

    /** Waits until a statement can read the local replica at {@code at}, unless a call to the leader is probably faster. */
    void awaitReplica(Route route, Timestamp at) {
        replicas.awaitReported(route.region(), at);
    }

    /** Returns whether a scan of the local replica would walk through many deleted rows. */
    boolean hasDeletedRun(KeyRange range) {
        return replicas.deletedRuns().startsIn(range);
    }

    /**
     * Reads keys of one region; null where there is no row.
     *
     * @param received null unless a statement reads, whose further reads the local replica should serve
     */
    List<StoredRow> get(Route route, List<byte[]> keys, Timestamp at, @Nullable ReceivedRows received,
            Patience patience, ReadMeter.Listener meter) {
        if (received != null && !regions.router().isLocal(route)) {
            List<StoredRow> known = received.get(keys);
            if (known != null) {
                return known;
            }
            awaitReplica(route, at);
        }
        SnapshotReader replica = resolvedReader(route, at);
        meter.read(route.region().id(), 0, false);
        if (replica != null) {
            return replica.multiGet(keys);
        }
        if (regions.router().isLocal(route)) {
            LedRegion region = regions.led(route);
            return region.get(keys, at, Long.MAX_VALUE, resolver.forReader(region, at));
        }
        List<StoredRow> rows = new ArrayList<>(keys.size());
        while (rows.size() < keys.size()) {
            long sentNanos = nanos();
            boolean awaitsCommit = received != null && hasReplica(route);
            Got got = get.once(route, new Get(firstKeys(keys.subList(rows.size(), keys.size())), at,
                    awaitsCommit ? Sequel.READS_REPLICA : Sequel.NONE), patience);
            counters.remoteReads.increment();
            replicas.learn(route.region(), got.position, awaitsCommit ? nanos() - sentNanos : 0);
            rows.addAll(got.rows);
            got.rows.forEach(row -> meter.read(route.region().id(), row == null ? 0 : row.value().length, false));
        }
        if (received != null) {
            received.put(keys, rows);
        }
        return rows;
    }

    /** Reads keys of one region at its leader, and runs {@code onChange} unless they are unchanged since {@code at}. */
    List<StoredRow> getChecked(Route route, List<byte[]> keys, Timestamp at, Runnable onChange, Patience patience,
            ReadMeter.Listener meter) {
        boolean isLocal = regions.router().isLocal(route);
        List<StoredRow> rows = new ArrayList<>(keys.size());
        while (rows.size() < keys.size()) {
            Got got = get.once(route,
                    new Get(firstKeys(keys.subList(rows.size(), keys.size())), at, Sequel.CHECKS_ROWS), patience);
            counters.remoteReads.add(isLocal ? 0 : 1);
            rows.addAll(got.rows);
            meter.read(route.region().id(),
                    isLocal ? 0 : got.rows.stream().filter(Objects::nonNull).mapToLong(row -> row.value().length).sum(),
                    false);
            if (!got.areUnchanged) {
                onChange.run();
            }
        }
        return rows;
    }

    private long nanos() {
        return regions.ports().clock().monotonicNanos();
    }

    /** Returns the keys for one request. */
    private static List<byte[]> firstKeys(List<byte[]> keys) {
        long bytes = 0;
        int count = 0;
        while (count < keys.size() && bytes < MAX_GET_BYTES) {
            bytes += keys.get(count++).length;
        }
        return keys.subList(0, count);
    }

    /** Returns a reader of this node's rows for {@code range}, or null if the leader must be asked. */
    @Nullable
    RowReader localReader(Route route, KeyRange range, Timestamp at) {
        SnapshotReader replica = resolvedReader(route, at);
        if (replica != null || !regions.router().isLocal(route)) {
            return replica;
        }
        return leaderReader(regions.led(route), range, at);
    }

    /** Returns a reader for {@code range} of a region that this node leads. Waits for the commits up to {@code at}. */
    RowReader leaderReader(LedRegion region, KeyRange range, Timestamp at) {
        region.countRead(List.of(range.from()));
        return region.reader(range, at, resolver.forReader(region, at));
    }

    /** Has the leader read the first rows of {@code range}. */
    Page page(Route route, KeyRange range, boolean reverse, Timestamp at, int maxBytes, boolean ofStatement,
            Patience patience) {
        long sentNanos = nanos();
        boolean hasReplica = hasReplica(route);
        boolean awaitsCommit = ofStatement && hasReplica;
        Page page = scan.once(route, new Scan(range, reverse, at, maxBytes, hasReplica, awaitsCommit), patience);
        counters.remoteReads.increment();
        replicas.learn(route.region(), page.position, awaitsCommit ? nanos() - sentNanos : 0);
        return page;
    }

    /** Returns a reader of the local replica for the rest of the range that {@code page} begins, or null if there is none that keeps up. */
    @Nullable
    SnapshotReader replicaAfter(Route route, Page page, Timestamp at) {
        return replicas.awaitReader(route.region(), page.position.index(), at, REPLICA_NANOS);
    }

    /** Waits until the local replica of a region has everything up to {@code at}. OVERLOADED if it stays behind, or is not here. */
    void catchUp(Route route, Timestamp at, Patience patience) {
        RegionDescriptor region = route.region();
        long index = page(route, VersionedKey.userRange(region.range()), false, at, 0, false, patience).position
                .index();
        if (replicas.awaitReader(region, index, at, Math.min(REPLICA_NANOS, patience.leftNanos())) == null) {
            throw new NokvException(FailureCode.OVERLOADED, "cannot read yet: "
                    + "the replicas of this node have not caught up with version "
                    + at.value() + "; try again, or use another node");
        }
        replicas.learn(region, new Position(at, index));
    }

    /** Returns the first keys of {@code range} that changed; all of them if {@link #isLast} says so. */
    List<byte[]> changedKeys(Route route, KeyRange range, Timestamp after, Timestamp last, Patience patience) {
        SnapshotReader replica = resolvedReader(route, last);
        return replica != null
                ? firstPage(replica.changedKeys(range, after))
                : changed.once(route, new Changed(range, after, last), patience);
    }

    static boolean isLast(List<byte[]> changedKeys) {
        return changedKeys.size() < PAGE_KEYS;
    }
}
