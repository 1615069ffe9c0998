package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.kv.KvOptions;
import io.nokv.kv.backup.FormatStamp;
import io.nokv.kv.gc.SafePoints;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A copy of a single server's files that the backup commands of earlier releases accept. It adds a small table with a {@link FormatStamp}, a manifest that
 * lists that table, and a file CURRENT that names that manifest. Later releases use {@link #REAL_CURRENT} instead. Not thread-safe.
 */
final class StampedCopy implements DatabaseCopy {
    /** The newest layout that release 0.4.0 accepts. Earlier releases accept any. */
    private static final String LAYOUT = "nokv 4";
    private static final String CURRENT = "CURRENT";

    private final DatabaseCopy plain;
    /** The listed form of each file of the plain copy. */
    private final Map<File, File> originals = new LinkedHashMap<>();
    private final Map<File, byte[]> added = new LinkedHashMap<>();

    /** @param scratch has the files of {@code plain} in {@link DataDirectory#ENGINE}, and discards what is written */
    StampedCopy(DatabaseCopy plain, int format, List<KeyRange> ranges, Ports scratch) {
        this.plain = plain;
        Map<String, File> byName = new LinkedHashMap<>();
        plain.files().forEach(file -> byName.put(file.name(), file));
        File current = Objects.requireNonNull(byName.remove(CURRENT));
        byName.values().forEach(file -> originals.put(file, file));
        originals.put(new File(REAL_CURRENT + format, current.bytes(), current.checksum()), current);
        separateFromOriginal(scratch);
        try (Engine engine = Engine.open(DataDirectory.ENGINE, DatabaseOptions.toLook(EngineOptions.defaults()),
                scratch)) {
            SafePoints stored = SafePoints.load(fence -> engine.get(Family.LOCAL, fence.key(), null));
            WriteBatch batch = new WriteBatch();
            FormatStamp.add(stored, ranges, format).store(stored,
                    (fence, value) -> batch.put(Family.LOCAL, fence.key(), value));
            engine.write(batch, Durability.BUFFERED);
            String directory = engine.checkpoint("stamped").directory();
            for (String name : scratch.vfs().list(directory)) {
                if (!byName.containsKey(name)) {
                    add(name, VfsIo.readAll(scratch.vfs(), directory + "/" + name));
                }
            }
        }
    }

    /** Shows a copied database as a restored one. Releases before 0.7.0 ignore the id of a copy, and would prune the backups of its original. */
    private static void separateFromOriginal(Ports scratch) {
        try (KvTxnRunner store = KvTxnRunner.open(DataDirectory.ENGINE,
                DatabaseOptions.toLook(EngineOptions.defaults()), KvOptions.defaults(), scratch);
                Txn txn = store.begin()) {
            RestoreRecord last = Restores.last(txn);
            if (last.copyId() != 0) {
                txn.put(Keys.restore(), new RestoreRecord(last.copyId(), last.count(), last.atMillis(), last.skip(),
                        last.total(), null).encode());
                if (!(txn.commit() instanceof CommitOutcome.Committed)) {
                    throw new NokvException(FailureCode.IO_ERROR, "cannot record the id of the copy in its backup");
                }
            }
        }
    }

    private void add(String name, byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        added.put(new File(name, content.length, (int) checksum.getValue()), content);
    }

    @Override
    public String layout() {
        return LAYOUT;
    }

    @Override
    public long version() {
        return plain.version();
    }

    @Override
    public List<File> files() {
        return Stream.concat(originals.keySet().stream(), added.keySet().stream()).toList();
    }

    @Override
    public void read(File file, Consumer<ByteBuffer> next) {
        byte[] content = added.get(file);
        if (content == null) {
            plain.read(Objects.requireNonNull(originals.get(file)), next);
        } else {
            next.accept(ByteBuffer.wrap(content));
        }
    }

    @Override
    public void close() {
        plain.close();
    }
}
