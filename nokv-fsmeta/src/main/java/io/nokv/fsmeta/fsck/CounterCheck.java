package io.nokv.fsmeta.fsck;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.ScopeCounters;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.CounterListRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.record.usage.ReservationRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks the usage counters of one mount: they sum to the usage, and their allowances stay within the limits. */
final class CounterCheck {
    private final CheckContext context;
    private final Map<Long, List<Long>> lists = new TreeMap<>();
    private final Map<Long, SortedMap<Long, UsageCounter>> counters = new TreeMap<>();
    private final List<ReservationRecord> reservations = new ArrayList<>();

    CounterCheck(CheckContext context) {
        this.context = context;
    }

    /** Takes a counter, a list of counters or a reservation. Throws CORRUPTION if it cannot be decoded. */
    void row(RowKey key, byte[] value) {
        switch (key) {
            case RowKey.CounterList list -> lists.put(list.scope(), CounterListRecord.decode(value).groups());
            case RowKey.Counter counter -> counters.computeIfAbsent(counter.scope(), _ -> new TreeMap<>())
                    .put(counter.group(), UsageCounter.decode(value));
            default -> reservations.add(ReservationRecord.decode(value));
        }
    }

    /** Checks that the lists name exactly the counters that exist. Those of a removed quota may remain until the server deletes them. */
    void checkLists() {
        Set<Long> scopes = new TreeSet<>(lists.keySet());
        scopes.addAll(counters.keySet());
        for (long scope : scopes) {
            List<Long> listed = lists.getOrDefault(scope, List.of());
            List<Long> found = List.copyOf(counters.getOrDefault(scope, new TreeMap<>()).keySet());
            if (!listed.equals(found)) {
                context.finding(Kind.USAGE, scope, null,
                        "the quota lists usage counters in inode groups " + listed + ", but they are stored in groups "
                                + found);
            }
        }
    }

    void checkScope(long scope, @Nullable QuotaRecord quota, Usage counted) {
        SortedMap<Long, UsageCounter> found = counters.get(scope);
        if (found == null) {
            // The mount's own scope is the last to get counters after an upgrade.
            if (lists.containsKey(Namespace.ROOT_INODE) && !lists.containsKey(scope)) {
                context.finding(Kind.QUOTA, scope, null, "the quota has no usage counters");
            }
            return;
        }
        if (quota != null && quota.counting()) {
            return;
        }
        ScopeCounters all = new ScopeCounters(context.mount.number(), scope, found);
        Usage used = all.used();
        if (!used.equals(counted)) {
            context.finding(Kind.USAGE, scope, null,
                    "the usage counters sum to " + used.bytes() + " bytes and " + used.inodes()
                            + " inodes, but the actual usage is " + counted.bytes() + " bytes and " + counted.inodes()
                            + " inodes");
            return;
        }
        for (int dimension : Usage.DIMENSIONS) {
            long promised = Usage.saturatedSum(used.get(dimension), all.allowed(dimension));
            for (ReservationRecord reservation : reservations) {
                promised = Usage.saturatedSum(promised, reservation.of(scope).get(dimension));
            }
            long limit = QuotaConfig.enforced(quota).get(dimension);
            if (promised > limit && found.values().stream().anyMatch(c -> c.allowance().get(dimension) >= 0)) {
                context.finding(Kind.USAGE, scope, null, "usage, reservations and allowances add up to " + promised
                        + (dimension == Usage.BYTES ? " bytes" : " inodes") + ", above the limit of " + limit);
            }
        }
    }
}
