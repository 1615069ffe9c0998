package io.nokv.fsmeta.exec.quota;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.CounterListRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All usage counters of one scope at one version.
 *
 * @param counters by group
 */
public record ScopeCounters(long mount, long scope, SortedMap<Long, UsageCounter> counters) {
    /** Returns null if the scope has no counters: it has no quota, or an earlier release wrote the mount. */
    public static @Nullable ScopeCounters read(View view, long mount, long scope) {
        return read(view, mount, List.of(scope)).get(scope);
    }

    /** Returns the groups that have a counter of the scope, without reading the counters. Returns null as {@link #read} does. */
    public static @Nullable List<Long> groups(View view, long mount, long scope) {
        byte[] key = Keys.counterList(mount, scope);
        byte[] row = view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, CounterListRecord::decode).groups();
    }

    /** Reads several scopes in two batches. Scopes without counters are absent from the result. */
    static Map<Long, ScopeCounters> read(View view, long mount, List<Long> scopes) {
        List<byte[]> listKeys = scopes.stream().map(scope -> Keys.counterList(mount, scope)).toList();
        List<byte[]> lists = view.multiGet(listKeys);
        Map<Long, List<Long>> groups = new LinkedHashMap<>();
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < scopes.size(); i++) {
            if (lists.get(i) != null) {
                long scope = scopes.get(i);
                List<Long> listed = NamespaceReads.decoded(listKeys.get(i), lists.get(i), CounterListRecord::decode)
                        .groups();
                groups.put(scope, listed);
                listed.forEach(group -> keys.add(Keys.usageCounter(mount, group, scope)));
            }
        }
        List<byte[]> rows = keys.isEmpty() ? List.of() : view.multiGet(keys);
        Map<Long, ScopeCounters> found = new HashMap<>();
        int at = 0;
        for (Map.Entry<Long, List<Long>> scope : groups.entrySet()) {
            SortedMap<Long, UsageCounter> counters = new TreeMap<>();
            for (long group : scope.getValue()) {
                if (rows.get(at) == null) {
                    throw new NamespaceException(Reason.CORRUPTION,
                            "stored quota data is damaged: usage counter " + group + " of the quota "
                                    + QuotaScope.describe(scope.getKey()) + " is missing; run nokv fsck");
                }
                counters.put(group, NamespaceReads.decoded(keys.get(at), rows.get(at), UsageCounter::decode));
                at++;
            }
            found.put(scope.getKey(), new ScopeCounters(mount, scope.getKey(), counters));
        }
        return found;
    }

    /** Writes the first counter of a scope. */
    static void create(Txn txn, long mount, long scope, Usage used) {
        txn.insert(Keys.counterList(mount, scope), CounterListRecord.FIRST.encode());
        txn.insert(Keys.usageCounter(mount, Keys.MOUNT_GROUP, scope), UsageCounter.revoked(used).encode());
    }

    /** Returns the counter in group 0, which exists as long as the scope does. */
    public UsageCounter first() {
        return Objects.requireNonNull(counters.get(Keys.MOUNT_GROUP));
    }

    byte[] key(long group) {
        return Keys.usageCounter(mount, group, scope);
    }

    public Usage used() {
        Usage sum = Usage.NONE;
        for (UsageCounter counter : counters.values()) {
            sum = sum.plus(counter.used().bytes(), counter.used().inodes());
        }
        return sum;
    }

    /** Returns the sum of the allowances that are not revoked. */
    public long allowed(int dimension) {
        long sum = 0;
        for (UsageCounter counter : counters.values()) {
            sum = Usage.saturatedSum(sum, Math.max(0, counter.allowance().get(dimension)));
        }
        return sum;
    }

    /** Adds to the usage without regard to limits, and revokes all allowances. */
    public void correct(Txn txn, Usage by) {
        txn.add(key(Keys.MOUNT_GROUP),
                List.of(Delta.add(Usage.BYTES, by.bytes()), Delta.add(Usage.INODES, by.inodes())));
        revoke(txn);
    }

    /** Revokes all allowances. Concurrent changes do not conflict with this, but a refill that has not seen it fails. */
    void revoke(Txn txn) {
        txn.check(Keys.counterList(mount, scope));
        for (long group : counters.keySet()) {
            txn.add(key(group), List.of(Delta.set(UsageCounter.ALLOWANCE + Usage.BYTES, UsageCounter.REVOKED),
                    Delta.set(UsageCounter.ALLOWANCE + Usage.INODES, UsageCounter.REVOKED)));
        }
        txn.add(key(Keys.MOUNT_GROUP), List.of(Delta.add(UsageCounter.GENERATION, 1)));
    }

    /** Makes the commit fail if allowances were granted or revoked after the scope had {@code generation}. */
    void advanceFrom(Txn txn, long generation) {
        txn.add(key(Keys.MOUNT_GROUP),
                List.of(Delta.addBounded(UsageCounter.GENERATION, 1, generation + 1, generation + 1)));
    }

    void delete(Txn txn) {
        txn.delete(Keys.counterList(mount, scope));
        counters.keySet().forEach(group -> txn.delete(key(group)));
    }
}
