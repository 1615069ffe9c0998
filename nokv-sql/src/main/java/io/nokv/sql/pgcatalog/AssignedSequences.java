package io.nokv.sql.pgcatalog;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.temp.TempSequence;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The permanent sequences for which a query has called setval. They continue in memory, and the session stores them when the query ends. */
public final class AssignedSequences {
    private final Map<String, TempSequence> byName = new TreeMap<>();

    /** Allows an execution to call setval. The calls of an earlier attempt are discarded. */
    public void attachTo(Execution execution) {
        byName.clear();
        execution.memos().stateOf(AssignedSequences.class, () -> Optional.of(this));
    }

    static Optional<AssignedSequences> of(Execution execution) {
        return execution.memos().stateOf(AssignedSequences.class, Optional::empty);
    }

    public Map<String, TempSequence> byName() {
        return byName;
    }
}
