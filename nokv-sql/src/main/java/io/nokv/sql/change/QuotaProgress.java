package io.nokv.sql.change;

import io.nokv.fsmeta.api.Quota;
import java.util.HashMap;
import java.util.Map;

/** The quotas that a statement has changed so far. Each change commits by itself, so another attempt of the statement must skip them. */
public final class QuotaProgress {
    private record Key(String mount, long scope) {}

    /** The attempt that changed each quota. */
    private final Map<Key, Integer> changed = new HashMap<>();
    private int attempt;

    /** Returns the number of quotas that the earlier attempts have changed. */
    long beginAttempt() {
        attempt++;
        return changed.size();
    }

    void changed(Quota quota) {
        changed.put(new Key(quota.mount(), quota.scope()), attempt);
    }

    boolean wasChangedEarlier(Quota quota) {
        return changed.getOrDefault(new Key(quota.mount(), quota.scope()), attempt) < attempt;
    }
}
