package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.GrantRecord;
import io.nokv.fsmeta.record.InodeBody;
import io.nokv.fsmeta.record.InodeRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.JobLeaseRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MountRecord;
import io.nokv.fsmeta.record.QuotaRecord;
import io.nokv.fsmeta.record.RequestRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SessionRecord;
import io.nokv.fsmeta.record.SnapshotRecord;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.txn.View;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks one mount: its own rows here, each group by a {@link GroupCheck}. */
final class MountCheck {
    /** A recount. */
    static final class Sum {
        long bytes;
        long inodes;

        void add(long moreBytes, long moreInodes) {
            bytes += moreBytes;
            inodes += moreInodes;
        }
    }

    final Fsck fsck;
    final View view;
    final String name;
    final long mount;
    final Ancestry ancestry;
    private final MountRecord record;
    private final long groupFence;
    final IndexCheck indexes;
    final CounterCheck counters = new CounterCheck(this);
    private final OpenFileCheck openFiles = new OpenFileCheck(this);
    private final TreeMap<Long, QuotaRecord> quotas = new TreeMap<>();
    private final TreeMap<Long, Sum> scopes = new TreeMap<>();
    /** What hard-linked inodes charge in their homes. */
    private final TreeMap<Long, Sum> linkedHomes = new TreeMap<>();

    MountCheck(Fsck fsck, View view, String name, long mount, MountRecord record, long groupFence) {
        this.fsck = fsck;
        this.view = view;
        this.name = name;
        this.mount = mount;
        this.record = record;
        this.groupFence = groupFence;
        this.ancestry = new Ancestry(view, mount);
        this.indexes = new IndexCheck(this, record.indexes());
    }

    void finding(Kind kind, long inode, FileName entry, String detail) {
        fsck.report(new Finding(kind, name, inode, entry, detail));
    }

    void damaged(byte[] key, NokvException e) {
        fsck.damaged(name, key, e);
    }

    void run() {
        checkMountRows();
        gatherLinkedHomes();
        byte[] end = Bytes.prefixEnd(Keys.mountPrefix(mount));
        byte[] from = Keys.groupPrefix(mount, 1);
        GroupCheck group = null;
        try (View.Rows rows = view.scan(from, end, false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                RowKey parsed = parse(key);
                if (parsed == null || openFiles.row(parsed, key, rows.value())) {
                    continue;
                }
                long number = groupOf(parsed);
                if (group == null || group.group != number) {
                    if (group != null) {
                        group.finish();
                    }
                    group = new GroupCheck(this, number);
                    if (number >= groupFence && !Inodes.isTrash(Inodes.directory(number))) {
                        finding(Kind.NUMBER_ABOVE_FENCE, Inodes.directory(number), null,
                                "group " + number + " is not below the fence " + groupFence);
                    }
                }
                group.row(parsed, key, rows.value());
            }
        }
        if (group != null) {
            group.finish();
        }
        if (view.get(Keys.inode(mount, Namespace.ROOT_INODE)) == null) {
            finding(Kind.INODE_WITHOUT_DENTRY, Namespace.ROOT_INODE, null, "the root has no inode row");
        }
        for (Map.Entry<Long, Sum> left : linkedHomes.entrySet()) {
            finding(Kind.HOME_WITHOUT_NAME, left.getKey(), null, "hard-linked inodes are charged in directory "
                    + left.getKey() + ", which is not there");
        }
        checkUsage();
        indexes.finish();
    }

    private RowKey parse(byte[] key) {
        try {
            return RowKey.parse(key);
        } catch (NokvException e) {
            damaged(key, e);
            return null;
        }
    }

    private static long groupOf(RowKey key) {
        return switch (key) {
            case RowKey.Dentry d -> Inodes.group(d.parent());
            case RowKey.Inode i -> Inodes.group(i.inode());
            case RowKey.LinkName l -> Inodes.group(l.inode());
            case RowKey.Xattr x -> Inodes.group(x.inode());
            case RowKey.Directory d -> Inodes.group(d.directory());
            case RowKey.Usage u -> Inodes.group(u.scope());
            case RowKey.Grant g -> Inodes.group(g.scope());
            case RowKey.Counter c -> c.group();
            case RowKey.CounterList _,RowKey.Reservation _ -> Keys.MOUNT_GROUP;
            case RowKey.Reserved r -> r.group();
            case RowKey.Request r -> r.group();
            case RowKey.Registry _,RowKey.User _,RowKey.MountState _,RowKey.Fence _,RowKey.Quota _,RowKey.Snapshot _,RowKey.Session _,RowKey.OpenFile _,RowKey.Locks _,RowKey.Openings _,RowKey.SessionFile _,RowKey.Anchor _,RowKey.JobLease _,RowKey.IndexBuild _,RowKey.IndexEntry _ ->
                Keys.MOUNT_GROUP;
        };
    }

    private void checkMountRows() {
        checkMountRows(Keys.groupPrefix(Keys.SYSTEM_MOUNT, mount));
        checkMountRows(Keys.groupPrefix(mount, Keys.MOUNT_GROUP));
        long below = quotas.keySet().stream().filter(scope -> scope != Namespace.ROOT_INODE).count();
        if (below != record.scopes()) {
            finding(Kind.QUOTA, 0, null,
                    "there are " + below + " quotas below the root, the mount's row says " + record.scopes());
        }
        quotas.keySet().forEach(scope -> scopes.put(scope, new Sum()));
        scopes.put(Namespace.ROOT_INODE, new Sum());
    }

    private void checkMountRows(byte[] prefix) {
        boolean converted = view.get(Keys.mount(mount)) != null;
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                RowKey parsed = parse(key);
                if (converted && RowKey.group(key) == Keys.MOUNT_GROUP && isMovedByConversion(parsed)) {
                    finding(Kind.STRAY_ROW, 0, null,
                            Bytes.show(key) + " was left behind by the conversion of the mount");
                    continue;
                }
                try {
                    switch (parsed) {
                        case null -> {}
                        case RowKey.Quota q -> quotas.put(q.scope(), QuotaRecord.decode(rows.value()));
                        case RowKey.Request _ -> RequestRecord.decode(rows.value());
                        case RowKey.Snapshot _ -> SnapshotRecord.decode(rows.value());
                        case RowKey.Session _ -> SessionRecord.decode(rows.value());
                        case RowKey.Openings _,RowKey.Locks _,RowKey.OpenFile _,RowKey.SessionFile _,RowKey.Anchor _ ->
                            openFiles.row(parsed, key, rows.value());
                        case RowKey.JobLease _ -> JobLeaseRecord.decode(rows.value());
                        case RowKey.IndexBuild b -> indexes.build(b, rows.value());
                        case RowKey.IndexEntry e -> indexes.entry(e, rows.value());
                        case RowKey.MountState _,RowKey.Fence _ -> {}
                        case RowKey.Counter c -> counters.counter(c, rows.value());
                        case RowKey.CounterList l -> counters.list(l, rows.value());
                        case RowKey.Reservation _ -> counters.reservation(rows.value());
                        case RowKey.Usage u -> checkOwner(u.scope(), key);
                        case RowKey.Grant g -> checkOwner(g.scope(), key);
                        case RowKey.Registry _,RowKey.User _,RowKey.Dentry _,RowKey.Inode _,RowKey.LinkName _,RowKey.Xattr _,RowKey.Directory _,RowKey.Reserved _ ->
                            finding(Kind.STRAY_ROW, 0, null, Bytes.show(key) + " does not belong to group 0");
                    }
                } catch (NokvException e) {
                    damaged(key, e);
                }
            }
        }
    }

    private static boolean isMovedByConversion(RowKey key) {
        return key instanceof RowKey.MountState || key instanceof RowKey.Quota || key instanceof RowKey.Snapshot
                || key instanceof RowKey.OpenFile || key instanceof RowKey.Locks || key instanceof RowKey.Openings;
    }

    /** Quotas come before the rows of their usage. */
    private void checkOwner(long scope, byte[] key) {
        if (!QuotaScope.isOwner(scope)) {
            finding(Kind.STRAY_ROW, 0, null, Bytes.show(key) + " does not belong to group 0");
        }
    }

    /** Counts an inode for its owners. */
    void owned(InodeBody body) {
        for (long owner : List.of(QuotaScope.ofUser(body.uid()), QuotaScope.ofGroup(body.gid()))) {
            Sum sum = scopes.get(owner);
            if (sum != null) {
                sum.add(body.size(), 1);
            }
        }
    }

    private void gatherLinkedHomes() {
        byte[] end = Bytes.prefixEnd(Keys.mountPrefix(mount));
        byte[] from = Keys.kindPrefix(mount, 1, RowKind.INODE);
        try (View.Rows rows = view.scan(from, end, false)) {
            while (rows.next()) {
                try {
                    if (RowKey.parse(rows.key()) instanceof RowKey.Inode at
                            && InodeRecord.decode(rows.value()) instanceof InodeRecord.Whole whole
                            && whole.home() != 0) {
                        linkedHomes.computeIfAbsent(whole.home(), _ -> new Sum()).add(whole.body().size(), 1);
                        owned(whole.body());
                        chargeOtherScopes(at.inode(), whole);
                    }
                } catch (NokvException e) {
                    // Reported by the pass over the groups.
                    continue;
                }
            }
        }
    }

    /** Counts a hard-linked inode in the scopes that contain one of its names but not its accounting directory. */
    private void chargeOtherScopes(long inode, InodeRecord.Whole whole) {
        if (quotas.isEmpty() || !ancestry.reachesRoot(whole.home())) {
            return;
        }
        Set<Long> counted = new HashSet<>(ancestry.enclosing(quotas.keySet(), whole.home()));
        byte[] prefix = Keys.linkNames(mount, inode);
        try (View.Rows names = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (names.next()) {
                if (RowKey.parse(names.key()) instanceof RowKey.LinkName link && ancestry.reachesRoot(link.parent())) {
                    ancestry.enclosing(quotas.keySet(), link.parent()).stream().filter(counted::add)
                            .forEach(scope -> scopes.get(scope).add(whole.body().size(), 1));
                }
            }
        }
    }

    /** What hard-linked inodes charge in {@code directory}; to be asked once. */
    Sum takeLinkedHome(long directory) {
        Sum sum = linkedHomes.remove(directory);
        return sum == null ? new Sum() : sum;
    }

    boolean hasQuota(long directory) {
        return quotas.containsKey(directory);
    }

    boolean isScope(long directory) {
        return scopes.containsKey(directory);
    }

    /** Counts what is charged in {@code directory} for the scopes around it. */
    void charged(long directory, long bytes, long inodes) {
        scopes.get(Namespace.ROOT_INODE).add(bytes, inodes);
        if (!quotas.isEmpty() && ancestry.reachesRoot(directory)) {
            for (long scope : ancestry.enclosing(quotas.keySet(), directory)) {
                scopes.get(scope).add(bytes, inodes);
            }
        }
    }

    private void checkUsage() {
        counters.checkLists();
        for (Map.Entry<Long, Sum> e : scopes.entrySet()) {
            long scope = e.getKey();
            if (!QuotaScope.isOwner(scope) && view.get(Keys.directory(mount, scope)) == null) {
                finding(Kind.QUOTA, scope, null, "the scope is no directory");
            }
            counters.checkScope(scope, quotas.get(scope), new Usage(e.getValue().bytes, e.getValue().inodes));
            checkRow(scope, Keys.usage(mount, scope), e.getValue(), true);
            checkRow(scope, Keys.grant(mount, scope), e.getValue(), false);
        }
    }

    /** @param exact whether the row must say what was counted; else no less */
    private void checkRow(long scope, byte[] key, Sum counted, boolean exact) {
        byte[] row = view.get(key);
        if (row == null) {
            return;
        }
        try {
            Usage usage = exact ? Usage.decode(row) : GrantRecord.decode(row).most();
            boolean fits = exact
                    ? usage.bytes() == counted.bytes && usage.inodes() == counted.inodes
                    : usage.bytes() >= counted.bytes && usage.inodes() >= counted.inodes;
            // The server does not use an outdated row.
            if (!fits && (exact ? Usage.isCurrent(scope, row) : GrantRecord.isCurrent(scope, row))) {
                finding(Kind.USAGE, scope, null, (exact ? "usage is " : "the grant is ") + usage.bytes() + " bytes, "
                        + usage.inodes() + " inodes; counted " + counted.bytes + ", " + counted.inodes);
            }
        } catch (NokvException damage) {
            damaged(key, damage);
        }
    }
}
