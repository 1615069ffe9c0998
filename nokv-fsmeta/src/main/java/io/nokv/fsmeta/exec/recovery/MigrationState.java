package io.nokv.fsmeta.exec.recovery;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.MigrationRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The reader and writer of a database's {@link MigrationRecord}. At most one of its two rows exists, because every write
 * deletes the row of format 8. Thread-safe.
 */
public final class MigrationState {
    private final TxnRunner runner;
    private final Attempts attempts;
    /** Whether a missing row stands for a migration that could not be recorded yet. */
    private volatile boolean isMigrated;

    public MigrationState(TxnRunner runner, Attempts attempts) {
        this.runner = runner;
        this.attempts = attempts;
    }

    public MigrationRecord read(View view) {
        MigrationRecord stored = stored(view);
        return stored != null ? stored : isMigrated ? MigrationRecord.MIGRATED : MigrationRecord.NONE;
    }

    private static @Nullable MigrationRecord stored(View view) {
        List<byte[]> rows = view.multiGet(List.of(Keys.migration(), MigrationRecord.keyInFormat8()));
        if (rows.getFirst() != null) {
            return MigrationRecord.decode(rows.getFirst());
        }
        return rows.getLast() == null ? null : MigrationRecord.decodeFormat8(rows.getLast());
    }

    /** Records that the database comes from format 6 or earlier. It keeps an administrator's choice, so each opening can repeat it. */
    public void recordMigration() {
        isMigrated = true;
        if (!runner.isReadOnly() && stored(runner.latest()) == null) {
            rewriteIfWritable();
        }
    }

    /** Converts the row of format 8. Idempotent; each opening repeats it. */
    public void convert() {
        if (!runner.isReadOnly() && runner.latest().get(MigrationRecord.keyInFormat8()) != null) {
            rewriteIfWritable();
        }
    }

    private void rewriteIfWritable() {
        try {
            update(UnaryOperator.identity());
        } catch (NokvException e) {
            // A server must start on a full disk.
            if (e.code() != FailureCode.NO_SPACE && e.code() != FailureCode.READ_ONLY) {
                throw e;
            }
        }
    }

    public MigrationRecord setUsesRe2(boolean usesRe2) {
        return update(_ -> new MigrationRecord(usesRe2));
    }

    private MigrationRecord update(UnaryOperator<MigrationRecord> change) {
        return attempts.runContended(txn -> {
            MigrationRecord record = change.apply(read(txn));
            txn.put(Keys.migration(), record.encode());
            txn.delete(MigrationRecord.keyInFormat8());
            return record;
        }).value();
    }
}
