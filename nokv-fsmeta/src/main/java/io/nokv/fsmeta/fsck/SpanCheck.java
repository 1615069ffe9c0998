package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.record.history.DraftRecord;
import io.nokv.fsmeta.record.history.OverlayRecord;
import io.nokv.fsmeta.record.history.PatchRecord;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.history.SnapshotScheduleRecord;
import io.nokv.fsmeta.record.inode.PathRecord;
import io.nokv.fsmeta.record.journal.JournalRows;
import io.nokv.fsmeta.record.session.JobLeaseRecord;
import io.nokv.fsmeta.record.session.RequestRecord;
import io.nokv.fsmeta.record.session.SessionRecord;
import io.nokv.fsmeta.record.settings.MountRestoreRecord;
import io.nokv.fsmeta.record.table.ViewRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.record.usage.SnapshotTotalsRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the first rows in a span of one mount's keys or settings. In a cluster it runs where the rows are. Used once. */
final class SpanCheck {
    /** The rows of one call. It bounds the call's time and memory. */
    static final int MAX_ROWS = 50_000;

    /**
     * The outcome of a call.
     *
     * @param resume the first key that was not checked; null if all were
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Checked(SpanResult result, byte @Nullable [] resume) {}

    private final CheckContext context;
    private final DirectoryCheck directories;
    private final IndexCheck indexes;
    private final ColumnIndexCheck columnIndexes;
    private final OpenFileCheck openFiles;
    private final List<GroupTotals> groups = new ArrayList<>();
    private @Nullable GroupCheck group;

    SpanCheck(View view, CheckedMount mount) {
        this.context = new CheckContext(view, mount);
        this.directories = new DirectoryCheck(context);
        this.indexes = new IndexCheck(context);
        this.columnIndexes = new ColumnIndexCheck(context);
        this.openFiles = new OpenFileCheck(context);
    }

    Checked run(byte[] from, byte[] to, int maxRows) {
        long mount = context.mount.number();
        byte[] firstDirectory = Keys.groupPrefix(mount, Inodes.ROOT_GROUP);
        byte[] resume = null;
        try (View.Rows rows = context.view.scan(from, to, false)) {
            for (int count = 0; resume == null && rows.next(); count++) {
                byte[] key = rows.key();
                if (count == maxRows) {
                    resume = key;
                } else {
                    row(key, rows.value(), Bytes.ORDER.compare(key, firstDirectory) < 0);
                    context.flushIfFull();
                }
            }
        }
        groups.removeIf(totals -> !totals.isUsed);
        for (GroupTotals totals : groups) {
            byte[] prefix = Keys.groupPrefix(mount, totals.group);
            if (Bytes.ORDER.compare(from, prefix) <= 0
                    && Bytes.ORDER.compare(Bytes.prefixEnd(prefix), resume == null ? to : resume) <= 0) {
                directories.add(totals);
            } else {
                context.result.partialGroups.add(totals);
            }
        }
        directories.finish();
        return new Checked(context.result, resume);
    }

    private void row(byte[] key, byte[] value, boolean isOfMount) {
        try {
            RowKey parsed = RowKey.parse(key);
            if (parsed instanceof ContentKey content) {
                new ContentCheck(context).row(content, value);
            } else if (isOfMount) {
                mountRow(parsed, key, value);
            } else if (!openFiles.row(parsed, key, value)) {
                groupOf(RowKey.group(key)).row(parsed, key, value);
                columnIndexes.sourceRow(parsed, value);
            }
        } catch (NokvException e) {
            context.damaged(key, e);
        }
    }

    private GroupCheck groupOf(long number) {
        GroupCheck current = group;
        if (current == null || current.totals.group != number) {
            current = new GroupCheck(context, directories, indexes, number);
            groups.add(current.totals);
            group = current;
        }
        return current;
    }

    /** Checks a row of the mount's settings, or of its group 0. */
    private void mountRow(RowKey parsed, byte[] key, byte[] value) {
        if (context.mount.converted() && RowKey.group(key) == Keys.MOUNT_GROUP && isMovedByConversion(parsed)) {
            stray(key, " was left behind by the conversion of the mount");
            return;
        }
        switch (parsed) {
            case RowKey.Quota _ -> QuotaRecord.decode(value);
            case RowKey.Request _ -> RequestRecord.decode(value);
            case RowKey.Snapshot _ -> SnapshotRecord.decode(value);
            case RowKey.SnapshotSchedule s when s.version() != 0 ->
                NumberRecord.decode(value, RowKind.SNAPSHOT_SCHEDULE);
            case RowKey.SnapshotSchedule _ -> SnapshotScheduleRecord.decode(value);
            case RowKey.RecordedPath _ -> PathRecord.decode(value);
            case RowKey.Draft _ -> DraftRecord.decode(value);
            case RowKey.Restore r when r.mount() == Keys.SYSTEM_MOUNT -> MountRestoreRecord.decode(value);
            case RowKey.View v -> ViewRecord.decode(v.name(), value);
            case RowKey.Session _ -> SessionRecord.decode(value);
            case RowKey.Openings _,RowKey.Locks _,RowKey.OpenFile _,RowKey.SessionFile _,RowKey.Anchor _ ->
                openFiles.row(parsed, key, value);
            case RowKey.SnapshotTotals _ -> SnapshotTotalsRecord.decode(value);
            case RowKey.Totals t -> TotalsCheck.row(t, value);
            case RowKey.SourceRow s -> SourceRecord.verify(s, value);
            case RowKey.Journal j -> JournalRows.verify(j, value);
            case RowKey.PatchPart p when p.part() == 0 -> PatchRecord.decode(value);
            case RowKey.PatchPart _ -> PatchRecord.decodeEdits(value);
            case RowKey.Overlay o when o.page() == OverlayRecord.INDEX -> OverlayRecord.decodeIndex(value);
            case RowKey.Overlay _ -> OverlayRecord.decodePage(value);
            case RowKey.RetiredLabel _ -> MarkerRecord.verify(value, RowKind.RETIRED_LABEL);
            case RowKey.Mark _ -> NumberRecord.decode(value, RowKind.HISTORY_MARK);
            case RowKey.ClosedVersions _ -> NumberRecord.decode(value, RowKind.CLOSED_VERSIONS);
            case RowKey.JobLease _ -> JobLeaseRecord.decode(value);
            case RowKey.IndexBuild b -> indexes.build(b, value);
            case RowKey.IndexEntry e -> indexes.entry(e, value);
            case RowKey.ColumnIndexRow r -> columnIndexes.indexRow(r, key, value);
            // TableCheck reads the rows of tables.
            case RowKey.MountState _,RowKey.Fence _,RowKey.Table _ -> {}
            case RowKey.Counter _,RowKey.CounterList _,RowKey.Reservation _ ->
                context.result.counters.add(new SpanResult.Row(key, value));
            case RowKey.Usage u -> requireOwner(u.scope(), key);
            case RowKey.Grant g -> requireOwner(g.scope(), key);
            case RowKey.Registry _,RowKey.Restore _,RowKey.ExactSnapshots _,RowKey.PostgresMode _,RowKey.MountDefaults _,RowKey.Migration _,RowKey.LeaseFlag _,RowKey.Lease _,RowKey.User _,RowKey.Dentry _,RowKey.Inode _,RowKey.LinkName _,RowKey.Xattr _,RowKey.Directory _,RowKey.Reserved _,ContentKey _ ->
                stray(key, " does not belong to group 0");
        }
    }

    private static boolean isMovedByConversion(RowKey key) {
        return key instanceof RowKey.MountState || key instanceof RowKey.Quota || key instanceof RowKey.Snapshot
                || key instanceof RowKey.OpenFile || key instanceof RowKey.Locks || key instanceof RowKey.Openings;
    }

    private void requireOwner(long scope, byte[] key) {
        if (!QuotaScope.isOwner(scope)) {
            stray(key, " does not belong to group 0");
        }
    }

    private void stray(byte[] key, String why) {
        context.finding(Kind.STRAY_ROW, 0, null, Bytes.show(key) + why);
    }
}
