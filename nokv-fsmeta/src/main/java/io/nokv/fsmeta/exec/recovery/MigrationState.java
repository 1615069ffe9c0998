package io.nokv.fsmeta.exec.recovery;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.settings.MigrationRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.function.UnaryOperator;

/** The reader and writer of a database's {@link MigrationRecord}. Thread-safe. */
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
        byte[] row = view.get(MigrationRecord.key());
        return row == null && isMigrated ? MigrationRecord.MIGRATED : MigrationRecord.decode(row);
    }

    /** Records that the database comes from format 6 or earlier. It keeps an administrator's choice, so each opening can repeat it. */
    public void recordMigration() {
        isMigrated = true;
        if (runner.isReadOnly() || runner.latest().get(MigrationRecord.key()) != null) {
            return;
        }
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
        return update(record -> new MigrationRecord(record.isMigrated(), usesRe2));
    }

    private MigrationRecord update(UnaryOperator<MigrationRecord> change) {
        return attempts.runContended(txn -> {
            MigrationRecord record = change.apply(read(txn));
            txn.put(MigrationRecord.key(), record.encode());
            return record;
        }).value();
    }
}
