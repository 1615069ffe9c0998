package io.nokv.sql.exec;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The locks that keep the definitions of sequences unchanged while an execution draws values. */
public interface SequenceLocks {
    static SequenceLocks of(Execution execution) {
        return (SequenceLocks) Objects.requireNonNull(execution.memos().stateIfPresent(SequenceLocks.class));
    }

    /** Returns the tables in the transaction that has the locks. */
    TableWriter tables();

    /** Waits for a concurrent change of a definition, and holds off further ones. Returns the latest definition, or null if it was dropped. */
    @Nullable
    StoredTable lock(StoredTable holder);
}
