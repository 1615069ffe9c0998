package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** What users and groups own in a mount, by a look at every inode: also what is in the trash and what is open, but for the roots. */
final class OwnerUsage {
    private final Map<Long, long[]> sums = new HashMap<>();

    private OwnerUsage(Collection<Long> owners) {
        owners.forEach(owner -> sums.put(owner, new long[2]));
    }

    /** All of {@code owners} in one pass. */
    static Map<Long, Usage> of(View view, long mount, Collection<Long> owners) {
        OwnerUsage usage = new OwnerUsage(owners);
        try (MountScan rows = scan(view, mount, RowKind.DENTRY)) {
            while (rows.next()) {
                long parent = Inodes.directory(rows.group());
                if (NamespaceReads.decoded(rows.key(), rows.value(),
                        value -> DentryRecord.decode(value, parent)) instanceof DentryRecord.Embedded e) {
                    usage.add(e.body());
                }
            }
        }
        // Those that have or had several names.
        try (MountScan rows = scan(view, mount, RowKind.INODE)) {
            while (rows.next()) {
                if (NamespaceReads.decoded(rows.key(), rows.value(),
                        InodeRecord::decode) instanceof InodeRecord.Whole whole && whole.home() != 0) {
                    usage.add(whole.body());
                }
            }
        }
        Map<Long, Usage> counted = new HashMap<>();
        usage.sums.forEach((owner, sum) -> counted.put(owner, new Usage(sum[0], sum[1])));
        return counted;
    }

    private static MountScan scan(View view, long mount, RowKind kind) {
        return new MountScan(view, mount, kind, Keys.kindPrefix(mount, Inodes.ROOT_GROUP, kind), null);
    }

    private void add(InodeBody body) {
        add(QuotaScope.ofUser(body.uid()), body.size());
        add(QuotaScope.ofGroup(body.gid()), body.size());
    }

    private void add(long owner, long bytes) {
        long[] sum = sums.get(owner);
        if (sum != null) {
            sum[0] += bytes;
            sum[1]++;
        }
    }
}
