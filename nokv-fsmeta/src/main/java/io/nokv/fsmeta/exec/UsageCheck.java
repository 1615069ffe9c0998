package io.nokv.fsmeta.exec;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.UsageReport.Difference;
import io.nokv.fsmeta.exec.change.Effects;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.QuotaScopes;
import io.nokv.fsmeta.exec.quota.ScopeCounters;
import io.nokv.fsmeta.exec.quota.UsageReads;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.totals.SubtreeTotals;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.History.Retention;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Counts every directory of a mount at one version, and compares the result with the directory's state row and with the usage counters. Both change
 * only by deltas, so an error found at that version is still the same later, and a repair adds it. Each correction advances a number in the mount's
 * first counter, so that two repairs on any nodes never add the same difference. Thread-safe.
 */
final class UsageCheck {
    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final UsageReads usage;
    private final SubtreeTotals totals;
    private final Transactions transactions;

    UsageCheck(TxnRunner runner, Ports ports, Mounts mounts, UsageReads usage, SubtreeTotals totals,
            Transactions transactions) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.usage = usage;
        this.totals = totals;
        this.transactions = transactions;
    }

    /** @param progress is told all along how many directories were counted; what it throws ends the check */
    UsageReport run(String mount, boolean repair, LongConsumer progress) {
        View view = runner.latest();
        try (Retention _ = runner.history().retain(view.version(), "check of the usage of " + mount)) {
            return check(mount, runner.viewAt(view.version()), repair, progress);
        }
    }

    /**
     * @param kept the sum of the counters of a scope
     * @param summed what its directories say, or of an owner the inodes
     */
    private record Sums(Usage kept, Usage summed) {}

    private UsageReport check(String mount, View view, boolean repair, LongConsumer progress) {
        NamespaceReads reads = mounts.reads(view, mount);
        QuotaConfig quotas = QuotaConfig.load(view, reads.mount, 0);
        Set<Long> scopes = new TreeSet<>(quotas.quotas.keySet());
        scopes.add(Namespace.ROOT_INODE);
        Map<Long, Usage> kept = usage.of(view, reads.mount, mount, quotas, scopes);
        Map<Long, Sums> sums = new TreeMap<>();
        usage.recount(view, reads.mount, mount, scopes)
                .forEach((scope, summed) -> sums.put(scope, new Sums(kept.get(scope), summed)));
        List<Difference> ofDirectories = new ArrayList<>();
        Map<Long, Long> unallocated = new TreeMap<>();
        long directories = directories(reads, ofDirectories, unallocated, progress);
        Map<Long, Usage> wrong = new HashMap<>();
        for (Difference difference : ofDirectories) {
            long[] around = QuotaScopes.around(reads, quotas, difference.scope());
            LongStream.concat(LongStream.of(Namespace.ROOT_INODE), LongStream.of(around)).forEach(
                    scope -> wrong.merge(scope, more(difference), (x, y) -> x.plus(y.bytes(), y.inodes())));
        }
        List<Difference> found = new ArrayList<>();
        sums.forEach((scope, sum) -> {
            Usage by = wrong.getOrDefault(scope, Usage.NONE);
            Usage counted = sum.summed.plus(by.bytes(), by.inodes());
            if (!counted.equals(sum.kept)) {
                found.add(new Difference(scope, false, sum.kept.bytes(), sum.kept.inodes(), counted.bytes(),
                        counted.inodes()));
            }
        });
        found.addAll(ofDirectories);
        if (repair) {
            List<Consumer<MountChanges>> corrections = new ArrayList<>();
            sums.forEach((scope, sum) -> {
                if (!sum.summed.equals(sum.kept)) {
                    corrections.add(m -> correctScope(m, scope, sum.summed.minus(sum.kept), view.version()));
                }
            });
            // Each of these corrects the scopes around its directory, too.
            ofDirectories.forEach(difference -> corrections.add(m -> correctDirectory(m, difference)));
            unallocated.forEach((directory, bytes) -> corrections.add(m -> correctAllocated(m, directory, bytes)));
            commit(reads, corrections);
            totals.rebuild(reads.mount);
        }
        return new UsageReport(directories, found.size(),
                List.copyOf(found.subList(0, Math.min(found.size(), UsageReport.MOST))));
    }

    /** What is missing in the counters of a directory. */
    private static Usage more(Difference difference) {
        return new Usage(difference.countedBytes() - difference.keptBytes(),
                difference.countedInodes() - difference.keptInodes());
    }

    /**
     * Counts each directory by itself.
     *
     * @param unallocated receives the allocated bytes that a directory's counter lacks
     */
    private long directories(NamespaceReads reads, List<Difference> differences, Map<Long, Long> unallocated,
            LongConsumer progress) {
        Map<Long, long[]> linked = linkedHomes(reads);
        long directories = 0;
        try (MountScan states = scan(reads, RowKind.DIRECTORY); MountScan entries = scan(reads, RowKind.DENTRY)) {
            boolean more = entries.next();
            while (states.next()) {
                progress.accept(++directories);
                ports.scheduler().makeWay();
                long directory = Inodes.directory(states.group());
                DirectoryState state = NamespaceReads.decoded(states.key(), states.value(), DirectoryState::decode);
                long[] sum = linked.getOrDefault(directory, new long[3]);
                while (more && entries.group() <= states.group()) {
                    if (entries.group() == states.group()
                            && NamespaceReads.decoded(entries.key(), entries.value(),
                                    value -> DentryRecord.decode(value,
                                            directory)) instanceof DentryRecord.Embedded e) {
                        sum[0] += e.body().size();
                        sum[2] += e.body().facts().countedBytes();
                        sum[1]++;
                    }
                    more = entries.next();
                }
                if (state.allocatedBytes() != sum[2]) {
                    unallocated.put(directory, sum[2] - state.allocatedBytes());
                }
                if (state.bytes() != sum[0] || state.inodes() != sum[1]) {
                    differences.add(new Difference(directory, true, state.bytes(), state.inodes(), sum[0], sum[1]));
                }
            }
        }
        return directories;
    }

    private static MountScan scan(NamespaceReads reads, RowKind kind) {
        return new MountScan(reads.view, reads.mount, kind, Keys.kindPrefix(reads.mount, Inodes.ROOT_GROUP, kind),
                null);
    }

    /** What inodes with several names charge, by directory. */
    private static Map<Long, long[]> linkedHomes(NamespaceReads reads) {
        Map<Long, long[]> homes = new HashMap<>();
        try (MountScan rows = scan(reads, RowKind.INODE)) {
            while (rows.next()) {
                if (NamespaceReads.decoded(rows.key(), rows.value(),
                        InodeRecord::decode) instanceof InodeRecord.Whole whole && whole.home() != 0) {
                    long[] sum = homes.computeIfAbsent(whole.home(), _ -> new long[3]);
                    sum[0] += whole.body().size();
                    sum[2] += whole.body().facts().countedBytes();
                    sum[1]++;
                }
            }
        }
        return homes;
    }

    private void commit(NamespaceReads checked, List<Consumer<MountChanges>> corrections) {
        byte[] key = Keys.usageCounter(checked.mount, Keys.MOUNT_GROUP, Namespace.ROOT_INODE);
        long seen = repairs(checked.view, key);
        for (Consumer<MountChanges> correction : corrections) {
            long expected = seen++;
            transactions.run(changes -> {
                MountChanges m = changes.on(checked.mountName);
                if (repairs(m.txn, key) != expected) {
                    throw new NamespaceException(Reason.OVERLOADED,
                            "another call is repairing the usage of mount " + checked.mountName + "; try again later");
                }
                correction.accept(m);
                m.txn.add(key, List.of(Delta.addBounded(UsageCounter.REPAIRS, 1, expected + 1, expected + 1)));
                return null;
            });
        }
    }

    private static long repairs(View view, byte[] key) {
        byte[] row = view.get(key);
        return row == null ? 0 : NamespaceReads.decoded(key, row, UsageCounter::decode).repairs();
    }

    private static void correctScope(MountChanges m, long scope, Usage by, long checkedAt) {
        ScopeCounters counters = ScopeCounters.read(m.txn, m.mount, scope);
        boolean isMount = scope == Namespace.ROOT_INODE;
        // A quota that was removed and set again has been counted anew.
        if (!isMount && m.txn.versionOf(Keys.quota(m.mount, scope)) > checkedAt) {
            throw new NamespaceException(Reason.CONFLICT, "the quota " + QuotaScope.describe(scope)
                    + " was changed during the repair; run the repair again");
        }
        if (counters != null && (isMount || m.quotas().quotas.containsKey(scope))) {
            counters.correct(m.txn, by);
        }
    }

    private static void correctAllocated(MountChanges m, long directory, long bytes) {
        if (m.reads.directory(directory) != null) {
            new Effects(m).allocate(directory, bytes).write();
        }
    }

    private static void correctDirectory(MountChanges m, Difference difference) {
        if (m.reads.directory(difference.scope()) != null) {
            Usage more = more(difference);
            new Effects(m).correct(difference.scope(), more.bytes(), more.inodes()).write();
        }
    }
}
