package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.AdmissionControl;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.backup.Page;
import io.nokv.kv.backup.PageRequest;
import io.nokv.kv.backup.RetainedVersions;
import io.nokv.kv.backup.Row;
import io.nokv.kv.backup.RowLists;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.layout.ChangeKey;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.replica.RegionFences;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.Snapshot;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** The calls with which a {@link ClusterExport} reads one region at its leader. They keep no state there. Thread-safe. */
final class RegionExports {
    /** Precedes the versions that a request wants the region to verify. No timestamp is negative. */
    private static final long VERIFIED = -2;

    /**
     * @param isVerified whether the region checks that it has the wanted versions. A node of release 0.8.0 checks that
     *        itself until it has learned the active format
     */
    record Versions(PageRequest page, SafePoints wanted, boolean isVerified, Timestamp version) {
        private void write(ByteWriter out) {
            PageRequest.CODEC.write(out, page);
            (isVerified ? out.u64(VERIFIED).bytes(wanted.encode()) : out.u64(wanted.least().value()))
                    .u64(version.value());
        }

        private static Versions read(ByteReader in) {
            PageRequest page = PageRequest.CODEC.read(in);
            long head = in.u64();
            return new Versions(page, head == VERIFIED
                    ? SafePoints.decode(in.bytes())
                    : new SafePoints(ReadableVersions.from(new Timestamp(head)), List.of()), head == VERIFIED,
                    Wire.TIMESTAMP.read(in));
        }
    }

    /** @param safePoint the region's safe point after the read */
    record VersionPage(Page page, Timestamp safePoint) {}

    private record Changes(Timestamp first, Timestamp last, int maxBytes) {}

    /**
     * @param next the version of the first change that did not fit; {@link Timestamp#MAX} if all did
     * @param floor the region's log is complete only above this version
     */
    record ChangePage(List<Row> rows, Timestamp next, Timestamp floor) {}

    private static final Call<Boolean, SafePoints> SAFE_POINTS = new Call<>(56, "export safe points", Codec.BOOLEAN,
            new Codec<>((out, points) -> out.bytes(points.encode()), in -> SafePoints.decode(in.bytes())));
    private static final Call<Versions, VersionPage> VERSIONS = new Call<>(57, "export versions",
            new Codec<>((out, request) -> request.write(out), Versions::read),
            new Codec<>((out, response) -> {
                Page.CODEC.write(out, response.page);
                out.u64(response.safePoint.value());
            }, in -> new VersionPage(Page.CODEC.read(in), Wire.TIMESTAMP.read(in))));
    private static final Call<Changes, ChangePage> CHANGES = new Call<>(58, "export changes",
            new Codec<>((out, request) -> out.u64(request.first.value()).u64(request.last.value())
                    .varint(request.maxBytes),
                    in -> new Changes(Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in),
                            in.varint(PageRequest.MAX_BYTES))),
            new Codec<>((out, page) -> {
                RowLists.CODEC.write(out, page.rows);
                out.u64(page.next.value()).u64(page.floor.value());
            }, in -> new ChangePage(RowLists.CODEC.read(in), Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in))));

    private final AdmissionControl admission;
    private final LockResolver resolver;
    private final Router.Endpoint<Boolean, SafePoints> safePoints;
    private final Router.Endpoint<Versions, VersionPage> versions;
    private final Router.Endpoint<Changes, ChangePage> changes;

    RegionExports(Regions regions, LockResolver resolver) {
        this.admission = regions.ports().admission();
        this.resolver = resolver;
        this.safePoints = regions.endpoint(SAFE_POINTS, (region, _) -> fences(region).safePoints());
        this.versions = regions.endpoint(VERSIONS, this::serve);
        this.changes = regions.endpoint(CHANGES, this::serve);
    }

    SafePoints safePoints(Route route, Patience patience) {
        return safePoints.once(route, true, patience);
    }

    /** Reads the first retained versions of a range that starts in the region of {@code route}. */
    VersionPage versions(Route route, Versions request, Patience patience) {
        return versions.once(route, request, patience);
    }

    /** Reads a region's change log from {@code first} to {@code last}, both inclusive. */
    ChangePage changes(Route route, Timestamp first, Timestamp last, int maxBytes, Patience patience) {
        return changes.once(route, new Changes(first, last, maxBytes), patience);
    }

    /** Returns the region's fences. OVERLOADED if the replica has lost its rows, which also invalidates what was read before. */
    private static RegionFences fences(LedRegion region) {
        RegionFences fences = RegionFences.of(region.engine().engine, region.engine().layout);
        region.engine().requireRows(region.term());
        return fences;
    }

    private VersionPage serve(LedRegion region, Versions request) {
        region.complete(region.keys(), request.version, resolver.forReader(region, request.version));
        return admission.run(Priority.BACKGROUND, request.page.maxBytes(), null, () -> read(region, request));
    }

    private static VersionPage read(LedRegion region, Versions request) {
        KeyRange range = request.page.range().intersect(region.region().range());
        Engine engine = region.engine().applied();
        RetainedVersions retained = new RetainedVersions(request.wanted.readable(), request.version);
        List<Row> rows = new ArrayList<>();
        byte[] end = range.to();
        // Garbage collection may remove an expired row meanwhile, so records and long values come from one state.
        try (Snapshot state = engine.snapshot("backup");
                Cursor cursor = engine.cursor(Family.WRITE, new Range(region.region().range().from(), end), state)) {
            seek(cursor, range.from(), request.wanted.least(), retained);
            for (long bytes = 0; cursor.isValid(); cursor.next()) {
                byte[] key = cursor.key();
                if (bytes > request.page.maxBytes()) {
                    end = key;
                    break;
                }
                byte[] value = cursor.value();
                WriteRecord record = WriteRecord.decode(VersionedKey.timestampValue(key), value);
                bytes += key.length + value.length;
                if (retained.accepts(key, record)) {
                    byte[] longValue = record.isLong() ? longValue(region, request, key, value, state) : null;
                    rows.add(new Row(key, value, longValue));
                    bytes += longValue == null ? 0 : longValue.length;
                }
            }
        }
        SafePoints own = fences(region).safePoints();
        if (request.isVerified) {
            requireWanted(own, request, range);
        }
        return new VersionPage(request.page.respond(retained.trim(rows, end), end, Timestamp.ZERO), own.least());
    }

    private static void requireWanted(SafePoints own, Versions request, KeyRange range) {
        if (!own.readableIn(range).containsAll(request.wanted.readableIn(range).upTo(request.version))) {
            throw collectedMeanwhile(own.least());
        }
    }

    private static NokvException collectedMeanwhile(Timestamp safePoint) {
        return new NokvException(FailureCode.VERSION_TOO_OLD, "the backup failed: versions before " + safePoint.value()
                + " were garbage-collected while this node was disconnected; repeat the backup");
    }

    /** Moves to {@code from}. If that is among the old versions of a row, {@code retained} first sees the next newer one. */
    private static void seek(Cursor cursor, byte[] from, Timestamp safePoint, RetainedVersions retained) {
        cursor.seek(from);
        if (!cursor.isValid() || VersionedKey.timestampOf(cursor.key()).isAfter(safePoint)) {
            return;
        }
        byte[] first = cursor.key();
        for (cursor.prev(); cursor.isValid() && VersionedKey.sameUserKey(first, cursor.key()); cursor.prev()) {
            WriteRecord record = WriteRecord.decode(VersionedKey.timestampValue(cursor.key()), cursor.value());
            if (record.isVersion()) {
                retained.accepts(cursor.key(), record);
                break;
            }
        }
        cursor.seek(from);
    }

    private static byte[] longValue(LedRegion region, Versions request, byte[] key, byte[] record, Snapshot state) {
        byte[] value = region.engine().applied().get(Family.DEFAULT, Row.longValueKey(key, record), state);
        if (value == null) {
            requireWanted(fences(region).safePoints(), request, new KeyRange(key, Bytes.successor(key)));
            throw new NokvException(FailureCode.CORRUPTION,
                    "cannot back up damaged data: region " + region.region().id() + " is missing the value of "
                            + Bytes.show(key));
        }
        return value;
    }

    private ChangePage serve(LedRegion region, Changes request) {
        region.complete(region.keys(), request.last, resolver.forReader(region, request.last));
        region.engine().changeLog().await();
        List<Row> rows = new ArrayList<>();
        Timestamp next = Timestamp.MAX;
        Range range = new Range(ChangeKey.of(request.first), ChangeKey.of(request.last.next()));
        try (Cursor cursor = region.engine().applied().cursor(Family.DEFAULT, range, null)) {
            long bytes = 0;
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                Timestamp commitTs = ChangeKey.commitTsOf(cursor.key());
                if (bytes > request.maxBytes && commitTs.isAfter(rows.getLast().commitTs())) {
                    next = commitTs;
                    break;
                }
                rows.add(Row.ofChange(commitTs, cursor.value()));
                bytes += rows.getLast().bytes();
            }
        }
        return new ChangePage(rows, next, fences(region).changes());
    }
}
