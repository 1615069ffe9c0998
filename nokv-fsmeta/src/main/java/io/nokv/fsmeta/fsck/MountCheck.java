package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.usage.GrantRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks one mount: it has its spans checked, adds up their results, and compares the sums with the counters. Used once. */
final class MountCheck {
    /** Runs {@link SpanCheck}s over all keys from {@code from} to {@code to}, and passes their results on in key order. */
    interface Spans {
        void check(CheckedMount mount, byte[] from, byte[] to, Consumer<SpanResult> results);
    }

    private final Fsck fsck;
    private final Map<Long, QuotaRecord> quotas = new TreeMap<>();
    private final CheckContext context;
    private final CounterCheck counters;
    private final SpanResult totals = new SpanResult();
    /** The groups that several spans share, joined. */
    private final List<GroupTotals> sharedGroups = new ArrayList<>();

    MountCheck(Fsck fsck, View view, String name, long mount, MountRecord record, long groupFence) {
        this.fsck = fsck;
        boolean converted = view.get(Keys.mount(mount)) != null;
        readQuotas(view, Keys.settings(mount, RowKind.QUOTA), quotas);
        if (!converted) {
            readQuotas(view, Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.QUOTA), quotas);
        }
        this.context = new CheckContext(view,
                new CheckedMount(name, mount, record, groupFence, converted, quotas.keySet()));
        this.counters = new CounterCheck(context);
    }

    private static void readQuotas(View view, byte[] prefix, Map<Long, QuotaRecord> into) {
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                try {
                    if (RowKey.parse(rows.key()) instanceof RowKey.Quota quota) {
                        into.put(quota.scope(), QuotaRecord.decode(rows.value()));
                    }
                } catch (NokvException _) {
                    // The check of the row's span reports it.
                }
            }
        }
    }

    /**
     * Runs the check.
     *
     * @param runner null to skip the comparison of the subtree totals
     * @param tables null to skip the checks of tables that need their encoding
     */
    void run(Spans spans, @Nullable TxnRunner runner, @Nullable TableCodec tables) {
        long mount = context.mount.number();
        byte[] settings = Keys.groupPrefix(Keys.SYSTEM_MOUNT, mount);
        spans.check(context.mount, settings, Bytes.prefixEnd(settings), this::add);
        spans.check(context.mount, Keys.mountPrefix(mount), TableKeys.dataPrefix(mount), this::add);
        spans.check(context.mount, Bytes.prefixEnd(TableKeys.dataPrefix(mount)),
                Bytes.prefixEnd(Keys.mountPrefix(mount)), this::add);
        new TableCheck(context, tables, fsck::reportProgress).run();
        DirectoryCheck directories = new DirectoryCheck(context);
        sharedGroups.forEach(directories::add);
        directories.finish();
        totals.addSums(context.result);
        DirectoryCheck.checkCharges(context, totals);
        checkUsage();
        if (runner != null) {
            TotalsCheck.compare(context, runner, totals.checksum);
        }
        new IndexCheck(context).compare(totals.indexes);
        new ContentCheck(context).compare(totals.blobs);
        context.lookUp(Keys.inode(mount, Namespace.ROOT_INODE), row -> {
            if (row == null) {
                context.finding(Kind.INODE_WITHOUT_DENTRY, Namespace.ROOT_INODE, null, "the root has no inode row");
            }
        });
        context.flush();
        fsck.add(context.result);
    }

    private void add(SpanResult span) {
        totals.addSums(span);
        for (SpanResult.Row row : span.counters) {
            try {
                counters.row(RowKey.parse(row.key()), row.value());
            } catch (NokvException e) {
                context.damaged(row.key(), e);
            }
        }
        for (GroupTotals part : span.partialGroups) {
            if (!sharedGroups.isEmpty() && sharedGroups.getLast().group == part.group) {
                sharedGroups.getLast().add(part);
            } else {
                sharedGroups.add(part);
            }
        }
        fsck.add(span);
    }

    private void checkUsage() {
        long mount = context.mount.number();
        long below = quotas.keySet().stream().filter(scope -> scope != Namespace.ROOT_INODE).count();
        if (below != context.mount.record().scopes()) {
            context.finding(Kind.QUOTA, 0, null, "there are " + below
                    + " quotas below the root, but the mount record says " + context.mount.record().scopes());
        }
        counters.checkLists();
        Set<Long> scopes = new TreeSet<>(quotas.keySet());
        scopes.add(Namespace.ROOT_INODE);
        for (long scope : scopes) {
            if (!QuotaScope.isOwner(scope)) {
                context.lookUp(Keys.directory(mount, scope), row -> {
                    if (row == null) {
                        context.finding(Kind.QUOTA, scope, null,
                                "the quota is set on an inode that is not a directory");
                    }
                });
            }
            Usage counted = new Usage(totals.usage.get(scope).first(), totals.usage.get(scope).second());
            counters.checkScope(scope, quotas.get(scope), counted);
            context.lookUp(Keys.usage(mount, scope), row -> checkUsageRow(scope, row, counted));
            context.lookUp(Keys.grant(mount, scope), row -> checkGrantRow(scope, row, counted));
        }
    }

    /** Checks the usage row of an earlier release. The server does not use an outdated one. */
    private void checkUsageRow(long scope, byte @Nullable [] row, Usage counted) {
        if (row != null && !Usage.decode(row).equals(counted) && Usage.isCurrent(scope, row)) {
            wrongUsage(scope, "the recorded usage is ", Usage.decode(row), counted);
        }
    }

    /** Checks the grant of an earlier release, which must not be below the usage. */
    private void checkGrantRow(long scope, byte @Nullable [] row, Usage counted) {
        if (row != null) {
            Usage most = GrantRecord.decode(row).most();
            if ((most.bytes() < counted.bytes() || most.inodes() < counted.inodes())
                    && GrantRecord.isCurrent(scope, row)) {
                wrongUsage(scope, "the recorded quota allowance is ", most, counted);
            }
        }
    }

    private void wrongUsage(long scope, String what, Usage stored, Usage counted) {
        context.finding(Kind.USAGE, scope, null, what + stored.bytes() + " bytes and " + stored.inodes()
                + " inodes, but the actual value is " + counted.bytes() + " bytes and " + counted.inodes() + " inodes");
    }
}
