package io.nokv.fsmeta.record;

import static io.nokv.base.codec.ByteWriter.orderedUnsignedBytes;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import java.nio.charset.StandardCharsets;

/** Builds the keys of the package's drawing; {@link RowKey#parse} reads them back. */
public final class Keys {
    static final byte[] MAGIC = {'f', 's', 'm', 0};
    static final int VERSION = 1;

    /** The mount number under which the registry of mounts lives. */
    public static final long SYSTEM_MOUNT = 0;

    /** The group that holds what concerns a whole mount. */
    public static final long MOUNT_GROUP = 0;

    private Keys() {}

    /** Returns whether {@link RowKey} can describe a key. The store also has other rows, such as the pages of events. */
    public static boolean isNamespaceKey(byte[] key) {
        return Bytes.startsWith(key, MAGIC);
    }

    private static ByteWriter start(long mount) {
        return new ByteWriter(48).raw(MAGIC).u8(VERSION).orderedUnsigned(mount);
    }

    private static ByteWriter start(long mount, long group) {
        return start(mount).orderedUnsigned(group);
    }

    public static ByteWriter start(long mount, long group, RowKind kind) {
        return start(mount, group).u8(kind.letter());
    }

    /** Starts a key whose rest has {@code restBytes}, so that {@link ByteWriter#finish} need not copy it. */
    private static ByteWriter start(long mount, long group, RowKind kind, int restBytes) {
        int prefixBytes = MAGIC.length + 2 + orderedUnsignedBytes(mount) + orderedUnsignedBytes(group);
        return new ByteWriter(prefixBytes + restBytes).raw(MAGIC).u8(VERSION).orderedUnsigned(mount)
                .orderedUnsigned(group).u8(kind.letter());
    }

    private static byte[] numbered(long mount, long group, RowKind kind, long number) {
        return start(mount, group, kind, orderedUnsignedBytes(number)).orderedUnsigned(number).finish();
    }

    /** Every row of a mount begins with this. */
    public static byte[] mountPrefix(long mount) {
        return start(mount).toBytes();
    }

    /** Returns the first group of a mount whose keys are all at or above {@code key}. */
    public static long firstGroupFrom(long mount, byte[] key) {
        return Inodes.firstGroup(group -> Bytes.ORDER.compare(groupPrefix(mount, group), key) >= 0);
    }

    /** Returns the first group of a mount that can have a key at or above {@code key}. */
    public static long firstGroupReaching(long mount, byte[] key) {
        return Inodes.firstGroup(group -> Bytes.ORDER.compare(groupPrefix(mount, group + 1), key) > 0);
    }

    /** Returns the prefix of the rows of all mounts. */
    public static byte[] namespacePrefix() {
        return MAGIC.clone();
    }

    /** Returns the number of the mount whose {@link #mountPrefix} a key has. */
    public static long mountOf(byte[] key) {
        return new ByteReader(key, MAGIC.length + 1, key.length - MAGIC.length - 1).orderedUnsigned();
    }

    /** Returns the number of the mount if a key leads from a name or an id to a table or a view, and otherwise 0. */
    public static long mountOfDefinition(byte[] key) {
        int mountAt = MAGIC.length + 1;
        int groupAt = key.length > mountAt && isNamespaceKey(key) ? endOfNumber(key, mountAt) : key.length;
        int kindAt = groupAt < key.length ? endOfNumber(key, groupAt) : key.length;
        if (kindAt + 1 >= key.length) {
            return 0;
        }
        if (key[kindAt] == RowKind.VIEW.letter()) {
            return new ByteReader(key, groupAt, key.length - groupAt).orderedUnsigned();
        }
        return key[kindAt] == RowKind.TABLE.letter()
                && (key[kindAt + 1] == TableKeys.NAME || key[kindAt + 1] == TableKeys.BY_ID) ? mountOf(key) : 0;
    }

    private static int endOfNumber(byte[] key, int start) {
        return start + 1 + (key[start] & 0xFF);
    }

    /** Every row of a group begins with this. */
    public static byte[] groupPrefix(long mount, long group) {
        return start(mount, group).toBytes();
    }

    /** Every row of one kind in a group begins with this. */
    public static byte[] kindPrefix(long mount, long group, RowKind kind) {
        return start(mount, group, kind, 0).finish();
    }

    /** The first key after every row of {@code kindPrefix}. */
    public static byte[] kindEnd(long mount, long group, RowKind kind) {
        return Bytes.prefixEnd(kindPrefix(mount, group, kind));
    }

    public static byte[] registryPrefix() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.MOUNT);
    }

    public static byte[] registry(byte[] name) {
        return start(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.MOUNT).raw(name).toBytes();
    }

    public static byte[] userPrefix() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.USER);
    }

    public static byte[] user(String name) {
        return start(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.USER).raw(name.getBytes(StandardCharsets.UTF_8)).toBytes();
    }

    public static byte[] mountFence() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.FENCE);
    }

    /** Returns the prefix of a mount's settings rows of one kind. They are stored in mount 0, with the mount's number as their group. */
    public static byte[] settings(long mount, RowKind kind) {
        return kindPrefix(SYSTEM_MOUNT, mount, kind);
    }

    public static byte[] mount(long mount) {
        return settings(mount, RowKind.MOUNT);
    }

    public static byte[] groupFence(long mount) {
        return kindPrefix(mount, MOUNT_GROUP, RowKind.FENCE);
    }

    /** Returns the key of {@link #groupFence} after a cluster has moved the row to the root region. */
    public static byte[] movedGroupFence(long mount) {
        return settings(mount, RowKind.FENCE);
    }

    public static byte[] quota(long mount, long scope) {
        return start(SYSTEM_MOUNT, mount, RowKind.QUOTA).orderedUnsigned(scope).toBytes();
    }

    /** @param group of the directory that the request begins with */
    public static byte[] request(long mount, long group, RequestId id) {
        return start(mount, group, RowKind.REQUEST, 2 * Long.BYTES).u64(id.high()).u64(id.low()).finish();
    }

    /** The {@code part}-th row of an answer that does not fit into {@link #request} alone; from 1. */
    public static byte[] requestPart(long mount, long group, RequestId id, long part) {
        return start(mount, group, RowKind.REQUEST).u64(id.high()).u64(id.low()).orderedUnsigned(part).toBytes();
    }

    public static byte[] snapshot(long mount, long root, long version) {
        return start(SYSTEM_MOUNT, mount, RowKind.SNAPSHOT).orderedUnsigned(root).orderedUnsigned(version).toBytes();
    }

    public static byte[] draft(long mount, long directory) {
        return start(SYSTEM_MOUNT, mount, RowKind.DRAFT).orderedUnsigned(directory).toBytes();
    }

    /** Returns the prefix of one part of all patches of a user. */
    public static byte[] patchParts(long mount, long user, long part) {
        return start(mount, MOUNT_GROUP, RowKind.PATCH).u64(user).orderedUnsigned(part).toBytes();
    }

    public static byte[] patchPart(long mount, long user, long part, long id) {
        return new ByteWriter().raw(patchParts(mount, user, part)).u64(id).toBytes();
    }

    public static byte[] historyMark(long mount, long writer) {
        return start(mount, MOUNT_GROUP, RowKind.HISTORY_MARK).u64(writer).toBytes();
    }

    /** Returns the prefix of the heads of all overlays. */
    public static byte[] overlayHeads() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.OVERLAY);
    }

    /** Returns the key of a page of an overlay. Its head is page 0 of {@link #SYSTEM_MOUNT}. */
    public static byte[] overlay(long mount, long version, long page) {
        return start(mount, MOUNT_GROUP, RowKind.OVERLAY).orderedUnsigned(version).orderedUnsigned(page).toBytes();
    }

    public static byte[] retiredLabel(long mount, long hash) {
        return start(mount, MOUNT_GROUP, RowKind.RETIRED_LABEL).u64(hash).toBytes();
    }

    /** Returns the kind of a namespace key, or null if it is unknown. */
    public static RowKind kindOf(byte[] key) {
        return RowKind.ofLetter(key[endOfNumber(key, endOfNumber(key, MAGIC.length + 1))]);
    }

    public static byte[] closedVersions(long mount) {
        return start(mount, MOUNT_GROUP, RowKind.CLOSED_VERSIONS).toBytes();
    }

    public static byte[] closedVersions(long mount, long inode) {
        return start(mount, MOUNT_GROUP, RowKind.CLOSED_VERSIONS).orderedUnsigned(inode).toBytes();
    }

    public static byte[] snapshotSchedule(long mount, long root) {
        return start(SYSTEM_MOUNT, mount, RowKind.SNAPSHOT_SCHEDULE).orderedUnsigned(root).toBytes();
    }

    /** Returns the key of one version in a list whose keys start with {@code prefix}. */
    public static byte[] withVersion(byte[] prefix, long version) {
        return new ByteWriter().raw(prefix).orderedUnsigned(version).toBytes();
    }

    /** Returns the prefix of the {@link io.nokv.fsmeta.record.usage.SnapshotTotalsRecord}s of all snapshots at one version. */
    public static byte[] snapshotTotals(long mount, long version) {
        return start(mount, MOUNT_GROUP, RowKind.SNAPSHOT_TOTALS).orderedUnsigned(version).toBytes();
    }

    public static byte[] snapshotTotals(long mount, long version, long root, long part) {
        return new ByteWriter().raw(snapshotTotals(mount, version)).orderedUnsigned(root).orderedUnsigned(part)
                .toBytes();
    }

    /** Returns the key of the marker that makes new snapshots keep only their own version. A database of an earlier release lacks it. */
    public static byte[] exactSnapshots() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.EXACT_SNAPSHOTS);
    }

    /** Returns the key of the marker that a database has once it is in PostgreSQL mode. */
    public static byte[] postgresMode() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.POSTGRES_MODE);
    }

    public static byte[] migration() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.MIGRATION);
    }

    /** Returns the key of the row that a cluster has while a directory lease may be valid. */
    public static byte[] leaseFlag() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.LEASE_FLAG);
    }

    public static byte[] mountDefaults() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.MOUNT_DEFAULTS);
    }

    public static byte[] versionLeases() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.VERSION_LEASE);
    }

    public static byte[] versionLease(long id) {
        return start(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.VERSION_LEASE).orderedUnsigned(id).toBytes();
    }

    /** Returns the key of the {@link io.nokv.fsmeta.record.settings.RestoreRecord}. */
    public static byte[] restore() {
        return kindPrefix(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.RESTORE);
    }

    /** Returns the key of the row that makes the next start of the namespace complete a restore. */
    public static byte[] restoreMarker() {
        return start(SYSTEM_MOUNT, MOUNT_GROUP, RowKind.RESTORE).u8(1).toBytes();
    }

    public static byte[] view(long mount, String name) {
        return start(SYSTEM_MOUNT, mount, RowKind.VIEW).raw(name.getBytes(StandardCharsets.UTF_8)).toBytes();
    }

    /** Every session of the mount begins with this. */
    public static byte[] sessions(long mount) {
        return kindPrefix(mount, MOUNT_GROUP, RowKind.SESSION);
    }

    public static byte[] session(long mount, long session) {
        return start(mount, MOUNT_GROUP, RowKind.SESSION).orderedUnsigned(session).toBytes();
    }

    private static ByteWriter ofInode(long mount, long inode, RowKind kind) {
        return start(mount, Inodes.group(inode), kind).orderedUnsigned(Inodes.seq(inode));
    }

    /** Every session that has {@code inode} open begins with this. */
    public static byte[] openFiles(long mount, long inode) {
        return ofInode(mount, inode, RowKind.OPEN_FILE).toBytes();
    }

    public static byte[] openFile(long mount, long inode, long session) {
        return ofInode(mount, inode, RowKind.OPEN_FILE).orderedUnsigned(session).toBytes();
    }

    public static byte[] locks(long mount, long inode) {
        return ofInode(mount, inode, RowKind.LOCKS).toBytes();
    }

    /** Returns the key of the counter that each opening of {@code inode} increments. */
    public static byte[] openings(long mount, long inode) {
        return ofInode(mount, inode, RowKind.OPENINGS).toBytes();
    }

    /** Returns the key that indexes an open file by its session, in the group {@code anchor}. */
    public static byte[] sessionFile(long mount, long anchor, long session, long inode) {
        return start(mount, anchor, RowKind.SESSION_FILE).orderedUnsigned(session).orderedUnsigned(inode).toBytes();
    }

    /** Returns the key that lists {@code group} as one that may have {@link #sessionFile} rows. */
    public static byte[] anchor(long mount, long group) {
        return start(mount, MOUNT_GROUP, RowKind.ANCHOR).orderedUnsigned(group).toBytes();
    }

    /** Returns the key that replaces {@link #anchor} in data format 4. It is in the root region. */
    public static byte[] rootAnchor(long mount, long group) {
        return start(SYSTEM_MOUNT, mount, RowKind.ANCHOR).orderedUnsigned(group).toBytes();
    }

    public static byte[] jobLease(long mount, String job) {
        return start(mount, MOUNT_GROUP, RowKind.JOB_LEASE).raw(job.getBytes(StandardCharsets.UTF_8)).toBytes();
    }

    public static byte[] dentry(long mount, long parent, FileName name) {
        return name.writeTo(start(mount, Inodes.group(parent), RowKind.DENTRY, name.length())).finish();
    }

    /** The name in the key of a dentry whose kind prefix has {@code prefixBytes}. CORRUPTION when it is none. */
    public static FileName nameOfDentry(byte[] key, int prefixBytes) {
        try {
            return FileName.ofRange(key, prefixBytes, key.length);
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION, "key " + Bytes.show(key) + ": " + e.getMessage());
        }
    }

    public static byte[] inode(long mount, long inode) {
        return numbered(mount, Inodes.group(inode), RowKind.INODE, Inodes.seq(inode));
    }

    public static byte[] directory(long mount, long directory) {
        return kindPrefix(mount, Inodes.group(directory), RowKind.DIRECTORY);
    }

    public static byte[] totalsHeader(long mount) {
        return totalsPage(mount, 0);
    }

    public static byte[] totalsPage(long mount, long page) {
        return start(mount, MOUNT_GROUP, RowKind.TOTALS).orderedUnsigned(page).toBytes();
    }

    public static byte[] usageCounter(long mount, long group, long scope) {
        return numbered(mount, group, RowKind.USAGE_COUNTER, scope);
    }

    public static byte[] counterList(long mount, long scope) {
        return start(mount, MOUNT_GROUP, RowKind.COUNTER_LIST).orderedUnsigned(scope).toBytes();
    }

    public static byte[] reservation(long mount, XattrName job) {
        return start(mount, MOUNT_GROUP, RowKind.RESERVATION).raw(job.bytes()).toBytes();
    }

    /** Only earlier releases write this row and that of {@link #grant}. */
    public static byte[] usage(long mount, long scope) {
        return ofScope(mount, scope, RowKind.USAGE);
    }

    public static byte[] grant(long mount, long scope) {
        return ofScope(mount, scope, RowKind.GRANT);
    }

    /** With the directory, or, of an owner, with the mount. */
    private static byte[] ofScope(long mount, long scope, RowKind kind) {
        return QuotaScope.isOwner(scope)
                ? start(mount, MOUNT_GROUP, kind).orderedUnsigned(scope).toBytes()
                : kindPrefix(mount, Inodes.group(scope), kind);
    }

    /** Every name of the hard-linked {@code inode} begins with this. */
    public static byte[] linkNames(long mount, long inode) {
        return start(mount, Inodes.group(inode), RowKind.LINK_NAME).orderedUnsigned(Inodes.seq(inode)).toBytes();
    }

    /** Every name of the hard-linked {@code inode} in {@code parent} begins with this. */
    public static byte[] linkNamesIn(long mount, long inode, long parent) {
        return start(mount, Inodes.group(inode), RowKind.LINK_NAME).orderedUnsigned(Inodes.seq(inode))
                .orderedUnsigned(parent).toBytes();
    }

    /** Every extended attribute of {@code inode} begins with this. */
    public static byte[] xattrs(long mount, long inode) {
        return start(mount, Inodes.group(inode), RowKind.XATTR).orderedUnsigned(Inodes.seq(inode)).toBytes();
    }

    public static byte[] xattr(long mount, long inode, XattrName name) {
        return start(mount, Inodes.group(inode), RowKind.XATTR).orderedUnsigned(Inodes.seq(inode)).raw(name.bytes())
                .toBytes();
    }

    /** All entries of an index begin with this. */
    public static byte[] index(long mount, long index) {
        return start(mount, MOUNT_GROUP, RowKind.INDEX_ENTRY).orderedUnsigned(index).toBytes();
    }

    /** The entries of an index for all values that begin so begin with this. */
    public static byte[] indexedValues(long mount, long index, byte[] beginning) {
        return IndexedValue.write(start(mount, MOUNT_GROUP, RowKind.INDEX_ENTRY).orderedUnsigned(index), beginning)
                .toBytes();
    }

    /** That {@code inode} has an attribute with {@code value}. */
    public static byte[] indexEntry(long mount, long index, byte[] value, long inode) {
        return IndexedValue.end(IndexedValue.write(
                start(mount, MOUNT_GROUP, RowKind.INDEX_ENTRY).orderedUnsigned(index), value))
                .orderedUnsigned(inode).toBytes();
    }

    /** Returns the part of an {@link #indexEntry} behind the prefix of its index, which is the cursor of a page. */
    public static byte[] indexCursor(byte[] value, long inode) {
        return IndexedValue.end(IndexedValue.write(new ByteWriter(), value)).orderedUnsigned(inode).toBytes();
    }

    public static byte[] indexBuild(long mount, long index) {
        return start(mount, MOUNT_GROUP, RowKind.INDEX_BUILD).orderedUnsigned(index).toBytes();
    }

    public static byte[] linkName(long mount, long inode, long parent, FileName name) {
        return start(mount, Inodes.group(inode), RowKind.LINK_NAME).orderedUnsigned(Inodes.seq(inode))
                .orderedUnsigned(parent).raw(name.bytes()).toBytes();
    }
}
