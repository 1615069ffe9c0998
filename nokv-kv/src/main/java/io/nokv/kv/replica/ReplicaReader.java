package io.nokv.kv.replica;

import io.nokv.base.codec.KeyValues;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.VersionReader;
import io.nokv.kv.mvcc.VersionScan;
import io.nokv.kv.store.KvStore.ReadAnswer;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The rows of a replica at a version of which it has everything. */
final class ReplicaReader implements RowReader {
    /** What is learned of deleted rows must hear of every write; the leader alone does that. */
    private static final DeadRows UNKNOWN = new DeadRows(Integer.MAX_VALUE, _ -> {});

    private final Engine engine;
    private final VersionReader versions;
    private final Timestamp at;
    private final Supplier<SafePoints> safePoints;

    /** @param safePoints asked after each read: they are written before anything is dropped by them */
    ReplicaReader(Engine engine, Timestamp at, Supplier<SafePoints> safePoints) {
        this.engine = engine;
        this.versions = new VersionReader(engine);
        this.at = at;
        this.safePoints = safePoints;
    }

    @Override
    public Timestamp at() {
        return at;
    }

    @Override
    public ReadAnswer.Row get(byte[] key) {
        ReadAnswer.Row row = read(key);
        safePoints.get().check(at, key);
        return row;
    }

    @Override
    public List<ReadAnswer.Row> multiGet(List<byte[]> sortedKeys) {
        List<ReadAnswer.Row> rows = new ArrayList<>(sortedKeys.size());
        for (byte[] key : sortedKeys) {
            rows.add(read(key));
        }
        safePoints.get().check(at, sortedKeys);
        return rows;
    }

    private ReadAnswer.Row read(byte[] key) {
        WriteRecord record = versions.versionAt(key, at);
        if (record == null || !record.isPresentAt(at.millis())) {
            return null;
        }
        return new ReadAnswer.Row(orTooOld(() -> key, () -> versions.valueOf(key, record)), record.commitTs());
    }

    private interface Value {
        byte[] read();
    }

    private byte[] orTooOld(Value key, Value value) {
        try {
            return value.read();
        } catch (NokvException missing) {
            // Collected while this read was on its way, if the safe point has passed it; else it is damage.
            safePoints.get().check(at, key.read());
            throw missing;
        }
    }

    @Override
    public Rows scan(byte[] from, byte[] to, boolean reverse) {
        byte[] end = new KeyRange(from, to).isEmpty() ? from : to;
        VersionScan scan = new VersionScan(engine, UNKNOWN, from, end, at, at.millis(), reverse);
        try {
            safePoints.get().check(at, new KeyRange(from, end));
        } catch (RuntimeException e) {
            scan.close();
            throw e;
        }
        return new ScannedRows(scan);
    }

    private final class ScannedRows implements Rows {
        private final VersionScan scan;

        ScannedRows(VersionScan scan) {
            this.scan = scan;
        }

        @Override
        public boolean next() {
            return scan.next();
        }

        @Override
        public byte[] key() {
            return scan.key();
        }

        @Override
        public byte[] value() {
            return orTooOld(scan::key, scan::value);
        }

        @Override
        public void take(byte[] prefix, KeyValues into) {
            scan.take(prefix, into);
        }

        @Override
        public Timestamp commitTs() {
            return scan.commitTs();
        }

        @Override
        public void close() {
            scan.close();
        }
    }
}
