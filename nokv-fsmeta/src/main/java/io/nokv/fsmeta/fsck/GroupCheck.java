package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.LinkNameRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.record.session.RequestRecord;
import io.nokv.fsmeta.record.usage.GrantRecord;
import io.nokv.fsmeta.txn.View;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the rows of one group against the rows that they refer to, and recounts them. Rows come in key order. Not thread-safe. */
final class GroupCheck {
    final GroupTotals totals;
    private final CheckContext context;
    private final DirectoryCheck directories;
    private final IndexCheck indexes;
    private final long mount;
    private final long directory;
    /** The last inode that had an extended attribute. */
    private long withXattrs;

    GroupCheck(CheckContext context, DirectoryCheck directories, IndexCheck indexes, long group) {
        this.totals = new GroupTotals(group);
        this.context = context;
        this.directories = directories;
        this.indexes = indexes;
        this.mount = context.mount.number();
        this.directory = Inodes.directory(group);
    }

    /** Checks a row. Throws CORRUPTION if it cannot be decoded. */
    void row(RowKey key, byte[] raw, byte[] value) {
        totals.isUsed |= !(key instanceof RowKey.Counter || key instanceof RowKey.Request);
        switch (key) {
            case RowKey.Dentry d -> entry(d.name(), DentryRecord.decode(value, directory));
            case RowKey.Inode i -> inode(i.inode(), InodeRecord.decode(value));
            case RowKey.LinkName l -> {
                LinkNameRecord.verify(value);
                checkLinkName(l);
            }
            case RowKey.Directory _ -> {
                totals.state = DirectoryState.decode(value);
                context.result.addAllocated(directory, totals.state.allocatedBytes());
            }
            case RowKey.Counter _ -> context.result.counters.add(new SpanResult.Row(raw, value));
            case RowKey.Usage u -> {
                Usage.decode(value);
                if (u.scope() != Namespace.ROOT_INODE && !context.mount.quotas().contains(u.scope())) {
                    context.finding(Kind.QUOTA, u.scope(), null, "a usage row exists without a quota");
                }
            }
            case RowKey.Grant g -> {
                GrantRecord.decode(value);
                if (!context.mount.quotas().contains(g.scope())) {
                    context.finding(Kind.QUOTA, g.scope(), null, "a quota allowance exists without a quota");
                }
            }
            case RowKey.Xattr x -> {
                XattrRecord.decode(value);
                indexes.attribute(x.name());
                if (x.inode() != withXattrs) {
                    withXattrs = x.inode();
                    checkXattrs(x.inode());
                }
            }
            case RowKey.Reserved r ->
                context.finding(Kind.STRAY_ROW, directory, null, "found a row of the reserved kind " + r.kind());
            case RowKey.Totals _ ->
                context.finding(Kind.STRAY_ROW, directory, null, "subtree totals must be stored in inode group 0");
            case RowKey.Request _ -> RequestRecord.decode(value);
            case RowKey.CounterList _,RowKey.Reservation _,RowKey.Registry _,RowKey.User _,RowKey.MountState _,RowKey.Fence _,RowKey.Quota _,RowKey.Snapshot _,RowKey.SnapshotSchedule _,RowKey.SnapshotTotals _,RowKey.ExactSnapshots _,RowKey.PostgresMode _,RowKey.MountDefaults _,RowKey.Migration _,RowKey.LeaseFlag _,RowKey.Lease _,RowKey.Restore _,RowKey.Draft _,RowKey.RecordedPath _,RowKey.View _,RowKey.Journal _,RowKey.Session _,RowKey.OpenFile _,RowKey.Locks _,RowKey.Openings _,RowKey.SessionFile _,RowKey.Anchor _,RowKey.JobLease _,RowKey.PatchPart _,RowKey.Mark _,RowKey.Overlay _,RowKey.RetiredLabel _,RowKey.ClosedVersions _,RowKey.SourceRow _,RowKey.IndexBuild _,RowKey.IndexEntry _,RowKey.ColumnIndexRow _,RowKey.Table _,ContentKey _ ->
                context.finding(Kind.STRAY_ROW, directory, null,
                        "row " + Bytes.show(raw) + " must be stored in inode group 0");
        }
    }

    /** Counts an inode for the whole check and for the quotas of its owners. */
    private void count(InodeBody body, boolean isCharged) {
        context.result.inodes++;
        context.result.bytes += body.size();
        for (long owner : List.of(QuotaScope.ofUser(body.uid()), QuotaScope.ofGroup(body.gid()))) {
            if (isCharged && context.mount.quotas().contains(owner)) {
                context.result.usage.add(owner, body.size(), 1);
            }
        }
    }

    private void entry(FileName name, DentryRecord entry) {
        totals.entries++;
        context.result.entries++;
        long inode = entry.inode();
        if (entry instanceof DentryRecord.Embedded e) {
            count(e.body(), true);
            ContentCheck.inode(context, inode, e.body());
            totals.bytes += e.body().size();
            context.result.addAllocated(directory, -e.body().facts().countedBytes());
            totals.inodes++;
            totals.subdirectories += e.body().isDirectory() ? 1 : 0;
            if (e.body().isDirectory() != Inodes.mayBeDirectory(inode)) {
                context.finding(Kind.DENTRY_DISAGREES, inode, name,
                        "inode number " + inode + " is not valid for type " + e.type());
            }
        }
        lookUpInode(inode, record -> checkEntry(name, entry, record));
    }

    /** Passes null for an inode that is missing or damaged. The check of its own group reports the damage. */
    private void lookUpInode(long inode, Consumer<@Nullable InodeRecord> check) {
        context.lookUp(Keys.inode(mount, inode), row -> check.accept(Ancestry.decode(row)));
    }

    /** An entry's inode must exist and say where it is. */
    private void checkEntry(FileName name, DentryRecord entry, @Nullable InodeRecord record) {
        long inode = entry.inode();
        if (record == null) {
            context.finding(Kind.DENTRY_WITHOUT_INODE, inode, name,
                    "an entry of directory " + directory + " refers to an inode that does not exist");
            return;
        }
        switch (entry) {
            case DentryRecord.Embedded e -> {
                requireAgreement(record.equals(new InodeRecord.Located(directory, name))
                        || record.equals(InodeRecord.Located.of(directory, name, e.body())), name, inode, record);
                if (e.body().isDirectory()) {
                    context.lookUp(Keys.directory(mount, Inodes.directory(Inodes.group(inode))), state -> {
                        if (state == null) {
                            context.finding(Kind.DIRECTORY_WITHOUT_STATE, inode, name, "the directory has no counters");
                        }
                    });
                }
            }
            case DentryRecord.Remote r -> context.lookUp(Keys.linkName(mount, inode, directory, name),
                    link -> requireAgreement(
                            link != null && record instanceof InodeRecord.Whole whole
                                    && whole.body().type() == r.type(),
                            name, inode, record));
        }
    }

    private void requireAgreement(boolean agrees, FileName name, long inode, InodeRecord record) {
        if (!agrees) {
            context.finding(Kind.DENTRY_DISAGREES, inode, name,
                    "the entry in directory " + directory + " does not match its inode record: " + describe(record));
        }
    }

    private static String describe(InodeRecord record) {
        return switch (record) {
            case InodeRecord.Located at -> "the record has name " + at.name() + " in directory " + at.parent()
                    + (at.access() == null
                            ? ""
                            : ", with mode " + Integer.toOctalString(at.access().mode()) + ", owner "
                                    + at.access().uid()
                                    + " and group " + at.access().gid());
            case InodeRecord.Whole whole ->
                "the record is a " + whole.body().type() + " with " + whole.links() + " hard links";
        };
    }

    private void inode(long inode, InodeRecord record) {
        totals.highestNumber = Math.max(totals.highestNumber, inode);
        if (inode == directory) {
            totals.hasDirectoryInode = true;
            directories.ancestry.learn(directory, record);
        }
        switch (record) {
            case InodeRecord.Whole whole -> {
                if (!Inodes.isRoot(inode)) {
                    count(whole.body(), whole.home() != 0);
                    ContentCheck.inode(context, inode, whole.body());
                    checkLinks(inode, whole);
                }
            }
            case InodeRecord.Located at -> checkLocated(inode, at);
        }
    }

    /** An inode that says where it is must be there. */
    private void checkLocated(long inode, InodeRecord.Located at) {
        if (!Inodes.mayBeDirectory(at.parent())) {
            context.finding(Kind.INODE_WITHOUT_DENTRY, inode, at.name(),
                    "the parent " + at.parent() + " is not a valid directory inode number");
            return;
        }
        context.lookUp(Keys.dentry(mount, at.parent(), at.name()), row -> {
            if (row == null || !(DentryRecord.decode(row, at.parent()) instanceof DentryRecord.Embedded e)
                    || e.inode() != inode) {
                context.finding(Kind.INODE_WITHOUT_DENTRY, inode, at.name(),
                        "parent directory " + at.parent() + " has no matching entry for this inode");
            }
        });
    }

    /** An inode that says it has no extended attributes would leave them behind when it is deleted. */
    private void checkXattrs(long inode) {
        lookUpInode(inode, record -> {
            if (record instanceof InodeRecord.Located at && Inodes.mayBeDirectory(at.parent())) {
                context.lookUp(Keys.dentry(mount, at.parent(), at.name()), row -> requireXattrs(inode,
                        row != null && DentryRecord.decode(row, at.parent()) instanceof DentryRecord.Embedded e
                                ? e.body()
                                : null));
            } else {
                requireXattrs(inode, record instanceof InodeRecord.Whole whole ? whole.body() : null);
            }
        });
    }

    private void requireXattrs(long inode, @Nullable InodeBody body) {
        if (body == null || !body.hasXattrs()) {
            context.finding(Kind.XATTR, inode, null, body == null
                    ? "extended attributes exist for an inode that does not exist"
                    : "the inode has extended attributes, but its flags say that it has none");
        }
    }

    /** The names of a hard-linked inode are in its own group, so this scan stays on the node. */
    private void checkLinks(long inode, InodeRecord.Whole whole) {
        byte[] prefix = Keys.linkNames(mount, inode);
        long names = 0;
        Set<Long> parents = new HashSet<>();
        try (View.Rows rows = context.view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                names++;
                if (RowKey.parse(rows.key()) instanceof RowKey.LinkName link) {
                    parents.add(link.parent());
                }
            }
        }
        if (names != whole.links()) {
            context.finding(Kind.LINK_COUNT, inode, null,
                    "the link count is " + whole.links() + ", but " + names + " entries refer to the inode");
        }
        if (names == 0) {
            context.finding(Kind.INODE_WITHOUT_DENTRY, inode, null, "no directory entry refers to the inode");
        }
        if (!parents.contains(whole.home())) {
            context.finding(Kind.HOME_WITHOUT_NAME, inode, null,
                    "the inode is charged to directory " + whole.home() + ", which has no entry for it");
        }
        if (whole.home() != 0) {
            directories.addLinked(whole.home(), whole.body().size(), parents);
            context.result.addAllocated(whole.home(), -whole.body().facts().countedBytes());
        }
    }

    /** Every name that is stored for a hard-linked inode must be an entry. */
    private void checkLinkName(RowKey.LinkName link) {
        lookUpInode(link.inode(), record -> context.lookUp(Keys.dentry(mount, link.parent(), link.name()), row -> {
            if (row == null || !(DentryRecord.decode(row, link.parent()) instanceof DentryRecord.Remote r)
                    || r.inode() != link.inode() || !(record instanceof InodeRecord.Whole)) {
                context.finding(Kind.INODE_WITHOUT_DENTRY, link.inode(), link.name(),
                        "the inode records a hard link in directory " + link.parent()
                                + ", which has no matching entry");
            }
        }));
    }
}
