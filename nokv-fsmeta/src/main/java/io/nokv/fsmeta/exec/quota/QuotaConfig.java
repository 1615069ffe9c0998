package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.QuotaRecord;
import io.nokv.fsmeta.txn.View;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The quotas of a mount as they stand at one version of its mount row, and the scopes that enclose directories, as far
 * as they were asked for. Every change of a quota, and every move of a directory between scopes, puts the mount row; so
 * both stay right for as long as the row has this version. Thread-safe.
 */
public final class QuotaConfig {
    private static final int MOST_KNOWN_DIRECTORIES = 100_000;

    public final long mountRowVersion;
    public final SortedMap<Long, QuotaRecord> quotas;
    private final ConcurrentHashMap<Long, long[]> enclosing = new ConcurrentHashMap<>();

    private QuotaConfig(long mountRowVersion, SortedMap<Long, QuotaRecord> quotas) {
        this.mountRowVersion = mountRowVersion;
        this.quotas = quotas;
    }

    public static QuotaConfig load(View view, long mount, long mountRowVersion) {
        return new QuotaConfig(mountRowVersion, SettingsRows.quotas(view, mount));
    }

    /** Null when the scopes around {@code directory} are not known yet. */
    public long[] knownScopes(long directory) {
        return enclosing.get(directory);
    }

    public void learnScopes(long directory, long[] scopes) {
        if (enclosing.size() >= MOST_KNOWN_DIRECTORIES) {
            enclosing.clear();
        }
        enclosing.put(directory, scopes);
    }

    /** Whether what is below the scope is being counted, so that its limits do not hold yet. */
    boolean isCounting(long scope) {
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
}
