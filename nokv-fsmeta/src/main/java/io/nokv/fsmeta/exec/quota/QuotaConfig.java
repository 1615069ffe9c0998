package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The quotas of a mount at one version of its mount row. Every change of a quota writes that row. Thread-safe. */
public final class QuotaConfig {
    private static final int MAX_AMPLE_COUNTERS = 65_536;

    public final long mountRowVersion;
    public final SortedMap<Long, QuotaRecord> quotas;
    /** Counters of scopes without limits that need not be read before a commit, each with a version at which it existed. */
    final ConcurrentHashMap<RowKey.Counter, Long> ampleCounters = new ConcurrentHashMap<>();

    private QuotaConfig(long mountRowVersion, SortedMap<Long, QuotaRecord> quotas) {
        this.mountRowVersion = mountRowVersion;
        this.quotas = quotas;
    }

    public static QuotaConfig load(View view, long mount, long mountRowVersion) {
        return new QuotaConfig(mountRowVersion, SettingsRows.quotas(view, mount));
    }

    static QuotaConfig of(long scope, QuotaRecord quota) {
        return new QuotaConfig(0, new TreeMap<>(Map.of(scope, quota)));
    }

    /** Reads the quota of one scope. */
    static @Nullable QuotaRecord read(View view, long mount, long scope) {
        return SettingsRows.quota(view, mount, scope);
    }

    /** Returns the limits that a quota enforces, with {@link Long#MAX_VALUE} for none. */
    public static Usage enforced(@Nullable QuotaRecord quota) {
        return quota == null || quota.counting()
                ? Usage.UNLIMITED
                : new Usage(quota.limitBytes() == 0 ? Long.MAX_VALUE : quota.limitBytes(),
                        quota.limitInodes() == 0 ? Long.MAX_VALUE : quota.limitInodes());
    }

    public Usage limits(long scope) {
        return enforced(quotas.get(scope));
    }

    /** Whether what is below the scope is being counted, so that its limits do not hold yet. */
    public boolean isCounting(long scope) {
        QuotaRecord quota = quotas.get(scope);
        return quota != null && quota.counting();
    }

    /** Whether the usage of an owner is counted. */
    public boolean hasOwners() {
        return !quotas.isEmpty() && quotas.firstKey() < 0;
    }

    public boolean hasScopesBelowRoot() {
        return !quotas.isEmpty() && quotas.lastKey() > Inodes.directory(Inodes.ROOT_GROUP);
    }

    /** Nothing reports that a counter is gone, so the cache is emptied when it is full. */
    void noteAmple(RowKey.Counter counter, long version) {
        if (ampleCounters.size() >= MAX_AMPLE_COUNTERS) {
            ampleCounters.clear();
        }
        ampleCounters.putIfAbsent(counter, version);
    }
}
