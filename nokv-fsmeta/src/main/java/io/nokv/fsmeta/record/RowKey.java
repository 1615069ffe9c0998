package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** What a key says. */
public sealed interface RowKey permits ContentKey, RowKey.Registry, RowKey.User, RowKey.MountState, RowKey.Fence,
        RowKey.Quota, RowKey.Request, RowKey.Snapshot, RowKey.SnapshotSchedule, RowKey.SnapshotTotals,
        RowKey.ExactSnapshots, RowKey.PostgresMode, RowKey.MountDefaults, RowKey.Migration, RowKey.LeaseFlag,
        RowKey.Restore, RowKey.Lease, RowKey.Draft, RowKey.RecordedPath, RowKey.View,
        RowKey.Dentry, RowKey.Inode, RowKey.LinkName,
        RowKey.Directory, RowKey.Usage, RowKey.Grant, RowKey.Counter, RowKey.CounterList, RowKey.Reservation,
        RowKey.Totals, RowKey.Journal,
        RowKey.Xattr, RowKey.Session, RowKey.OpenFile, RowKey.Locks, RowKey.Openings, RowKey.SessionFile, RowKey.Anchor,
        RowKey.JobLease, RowKey.SourceRow, RowKey.IndexBuild, RowKey.IndexEntry, RowKey.ColumnIndexRow,
        RowKey.Table, RowKey.PatchPart, RowKey.Mark, RowKey.ClosedVersions, RowKey.Overlay, RowKey.RetiredLabel,
        RowKey.Reserved {
    /** What is said of a key that cannot be read. */
    String UNKNOWN = "a row";

    long mount();

    /** The registry's row of a mount's name; {@link #mount} is the registry's number. */
    record Registry(long mount, String name) implements RowKey {}

    /** A user of the database; {@link #mount} is the registry's number. */
    record User(long mount, String name) implements RowKey {}

    record MountState(long mount) implements RowKey {}

    /** The next mount number (in the registry) or the next group of a mount. */
    record Fence(long mount) implements RowKey {}

    record Quota(long mount, long scope) implements RowKey {}

    /** @param part 0 for the first row of the answer */
    record Request(long mount, long group, RequestId id, long part) implements RowKey {}

    record Snapshot(long mount, long root, long version) implements RowKey {}

    /** @param version of a snapshot that the schedule has taken; 0 for the schedule itself */
    record SnapshotSchedule(long mount, long root, long version) implements RowKey {}

    record SnapshotTotals(long mount, long version, long root, long part) implements RowKey {}

    record Draft(long mount, long directory) implements RowKey {}

    /** A lease on a version. All are rows of the registry. */
    record Lease(long mount, long id) implements RowKey {}

    /** @param name the grantee of a grant, and otherwise empty */
    record RecordedPath(long mount, String kind, long directory, String name) implements RowKey {}

    record ExactSnapshots(long mount) implements RowKey {}

    record PostgresMode(long mount) implements RowKey {}

    record MountDefaults(long mount) implements RowKey {}

    record Migration(long mount) implements RowKey {}

    record LeaseFlag(long mount) implements RowKey {}

    /** The last restore of the database, or the marker of a new one. */
    record Restore(long mount) implements RowKey {}

    record View(long mount, String name) implements RowKey {}

    record Dentry(long mount, long parent, FileName name) implements RowKey {}

    record Inode(long mount, long inode) implements RowKey {}

    record LinkName(long mount, long inode, long parent, FileName name) implements RowKey {}

    record Directory(long mount, long directory) implements RowKey {}

    record Usage(long mount, long scope) implements RowKey {}

    record Grant(long mount, long scope) implements RowKey {}

    /** One of the usage counters of a scope. */
    record Counter(long mount, long group, long scope) implements RowKey {}

    record CounterList(long mount, long scope) implements RowKey {}

    /** A page of subtree totals; page 0 is their header. */
    record Totals(long mount, long page) implements RowKey {}

    /** A row of a journal; see {@link JournalKeys}. The part is 0 for its settings. */
    record Journal(long mount, int part) implements RowKey {}

    record Reservation(long mount, XattrName job) implements RowKey {}

    record Xattr(long mount, long inode, XattrName name) implements RowKey {}

    record Session(long mount, long session) implements RowKey {}

    record OpenFile(long mount, long inode, long session) implements RowKey {}

    /** All locks of a file. */
    record Locks(long mount, long inode) implements RowKey {}

    /** The counter of a file's openings. The inode is 0 for the shared counters of earlier formats. */
    record Openings(long mount, long inode) implements RowKey {}

    /** An entry of the index of open files by session, stored in the group {@code anchor}. */
    record SessionFile(long mount, long anchor, long session, long inode) implements RowKey {}

    /** A group that may have {@link SessionFile} rows. */
    record Anchor(long mount, long group) implements RowKey {}

    /** @param part 0 for the head of a patch, and from 1 for its batches */
    record PatchPart(long mount, long user, long part, long id) implements RowKey {}

    /** The newest history mark of one run of a server. */
    record Mark(long mount, long writer) implements RowKey {}

    record JobLease(long mount, String job) implements RowKey {}

    /** One of the rows that {@link io.nokv.fsmeta.record.history.OverlayRecord} describes. */
    record Overlay(long mount, long version, long page) implements RowKey {}

    /** The marker of a retired fixed snapshot, by a hash of its path and label. */
    record RetiredLabel(long mount, long hash) implements RowKey {}

    /** The login that has made a shared file private. The row outlives the file. */
    record ClosedVersions(long mount, long inode) implements RowKey {}

    /** One of the rows that {@link SourceRecord} describes. The number is an inode, a token or 0. */
    record SourceRow(long mount, int part, long number) implements RowKey {}

    /** How far an unfinished index has got. */
    record IndexBuild(long mount, long index) implements RowKey {}

    /**
     * That an inode has an attribute with a value.
     *
     * @param value its first {@link IndexedValue#MAX_BYTES}
     */
    record IndexEntry(long mount, long index, byte[] value, long inode) implements RowKey {
        @Override
        public boolean equals(Object other) {
            return other instanceof IndexEntry that && mount == that.mount && index == that.index
                    && Arrays.equals(value, that.value) && inode == that.inode;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(inode);
        }
    }

    /** A row of an index on columns. {@link io.nokv.fsmeta.record.table.ColumnIndexRows} decodes the rest of its key. */
    record ColumnIndexRow(long mount, long index) implements RowKey {}

    /** A row of the permanent tables. {@link TableKeys} names the parts, and the id is 0 for a part without one. */
    record Table(long mount, int part, long id) implements RowKey {}

    /** A row of a kind that this version reserves and does not write. */
    record Reserved(long mount, long group, RowKind kind) implements RowKey {}

    /** CORRUPTION, showing the key, when it is none of ours; UNSUPPORTED_VERSION when its layout is newer. */
    static RowKey parse(byte[] key) {
        try {
            return read(key);
        } catch (NamespaceException e) {
            throw damaged(key, e.getMessage());
        } catch (NokvException e) {
            throw e.code() == FailureCode.CORRUPTION ? damaged(key, e.getMessage()) : e;
        }
    }

    /** The group of a row of ours, whatever else its key says. */
    static long group(byte[] key) {
        ByteReader in = new ByteReader(key, Keys.MAGIC.length + 1, key.length - Keys.MAGIC.length - 1);
        in.orderedUnsigned();
        return in.orderedUnsigned();
    }

    /** For messages to clients: numbers, but no names, which not everybody may read. */
    static String describe(byte[] key) {
        try {
            return switch (parse(key)) {
                case Registry _ -> "the registry of mounts";
                case User _ -> "a user";
                case MountState _,Fence _ -> "the state of the mount";
                case Quota q -> "a quota " + QuotaScope.describe(q.scope);
                case Usage u -> "the usage " + QuotaScope.describe(u.scope);
                case Grant g -> "the usage " + QuotaScope.describe(g.scope);
                case Counter c -> "the usage " + QuotaScope.describe(c.scope);
                case CounterList l -> "the usage " + QuotaScope.describe(l.scope);
                case Totals _ -> "the subtree totals";
                case Journal _ -> "the state of a journal or of its consumer";
                case Reservation _ -> "the quota reserved for a restore";
                case Request _ -> "the stored result of a request";
                case Snapshot s -> "a snapshot of directory " + s.root;
                case SnapshotSchedule s -> "the snapshot schedule of directory " + s.root;
                case SnapshotTotals t -> "the subtree totals of the snapshot at version " + t.version;
                case Lease l -> "the lease " + l.id;
                case Draft d -> "the draft " + d.directory;
                case RecordedPath a -> "the recorded path of directory " + a.directory;
                case ExactSnapshots _ -> "the setting for new snapshots";
                case MountDefaults _ -> "the storage settings of new mounts";
                case Migration _ -> "the record of a migration";
                case LeaseFlag _ -> "the flag of directory leases";
                case PostgresMode _ -> "the marker of PostgreSQL mode";
                case Restore _ -> "the record of a restore";
                case View _ -> "a stored view";
                case Table t -> switch (t.part) {
                    case TableKeys.DATA -> "a row of a table";
                    case TableKeys.SIZE -> "a table or its definition";
                    case TableKeys.USAGE -> "the bytes of the mount's tables";
                    default -> "the definition of a table";
                };
                case Dentry d -> "an entry of directory " + d.parent;
                case LinkName l -> "a name of inode " + l.inode;
                case Inode i -> "inode " + i.inode;
                case Xattr x -> "an extended attribute of inode " + x.inode;
                case Directory d -> "directory " + d.directory;
                case Session s -> "session " + s.session;
                case OpenFile o -> "the open file " + o.inode;
                case Locks l -> "the locks of inode " + l.inode;
                case Openings _,SessionFile _,Anchor _ -> "the list of open files";
                case SourceRow _ -> "the source of a directory";
                case PatchPart _ -> "a staged patch";
                case Mark _ -> "a history mark";
                case Overlay _ -> "the files of a branch";
                case RetiredLabel _ -> "the record of a retired label";
                case ClosedVersions c -> "the privacy of inode " + c.inode;
                case JobLease _ -> "the lease of a restore or clone";
                case IndexEntry _ -> "an index of extended attributes";
                case IndexBuild _,ColumnIndexRow _ -> "an index";
                case ContentKey.Head h -> "the content of inode " + h.inode();
                case ContentKey.ListedExtent e -> "the content of inode " + e.inode();
                case ContentKey.Hold _,ContentKey.HeldPins _ -> "the hold of a backup";
                case ContentKey _ -> "the references to a blob";
                case Reserved r -> "a row of directory " + Inodes.directory(r.group);
            };
        } catch (NokvException e) {
            return UNKNOWN;
        }
    }

    /** A directory by the numbers of both. */
    record Place(long mount, long directory) {}

    /** The directory whose rows begin so; null when these are of a whole mount, or none of ours. */
    static Place place(byte[] beginning) {
        if (!Bytes.startsWith(beginning, Keys.MAGIC)) {
            return null;
        }
        try {
            ByteReader in = new ByteReader(beginning, Keys.MAGIC.length, beginning.length - Keys.MAGIC.length);
            in.u8();
            long mount = in.orderedUnsigned();
            long group = in.orderedUnsigned();
            return mount == Keys.SYSTEM_MOUNT || group == Keys.MOUNT_GROUP
                    ? null
                    : new Place(mount, Inodes.directory(group));
        } catch (NokvException e) {
            return null;
        }
    }

    /** For operators: the number of the mount and what the row is about, without names. A beginning of a key is enough. */
    static String locate(byte[] beginning) {
        if (!Bytes.startsWith(beginning, Keys.MAGIC)) {
            return UNKNOWN;
        }
        try {
            ByteReader in = new ByteReader(beginning, Keys.MAGIC.length, beginning.length - Keys.MAGIC.length);
            in.u8();
            long mount = in.orderedUnsigned();
            long group = in.orderedUnsigned();
            if (mount == Keys.SYSTEM_MOUNT) {
                return "the registry of mounts";
            }
            String row = describe(beginning);
            if (row.equals(UNKNOWN)) {
                row = group == Keys.MOUNT_GROUP
                        ? "rows of the whole mount"
                        : "rows of directory "
                                + Inodes.directory(group);
            }
            return "mount " + mount + ": " + row;
        } catch (NokvException e) {
            return UNKNOWN;
        }
    }

    private static NokvException damaged(byte[] key, String what) {
        return new NokvException(FailureCode.CORRUPTION, "key " + Bytes.show(key) + ": " + what);
    }

    private static RowKey read(byte[] key) {
        if (!Bytes.startsWith(key, Keys.MAGIC)) {
            throw damaged(key, "not a namespace key");
        }
        ByteReader in = new ByteReader(key, Keys.MAGIC.length, key.length - Keys.MAGIC.length);
        int version = in.u8();
        if (version != Keys.VERSION) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "stored key " + Bytes.show(key) + " has layout version " + version
                            + ", but this release supports version "
                            + Keys.VERSION);
        }
        long mount = in.orderedUnsigned();
        long group = in.orderedUnsigned();
        int letter = in.u8();
        RowKind kind = RowKind.ofLetter(letter);
        if (kind == null) {
            throw damaged(key, "unknown row kind " + letter);
        }
        long ofSettings = mount == Keys.SYSTEM_MOUNT ? group : mount;
        RowKey parsed = switch (kind) {
            case MOUNT -> ofSettings == Keys.SYSTEM_MOUNT ? registry(in) : new MountState(ofSettings);
            case USER -> new User(mount, new String(in.rest(), StandardCharsets.UTF_8));
            case FENCE -> new Fence(ofSettings);
            case QUOTA -> new Quota(ofSettings, in.orderedUnsigned());
            case REQUEST -> new Request(mount, group, new RequestId(in.u64(), in.u64()),
                    in.remaining() == 0 ? 0 : in.orderedUnsigned());
            case SNAPSHOT -> new Snapshot(ofSettings, in.orderedUnsigned(), in.orderedUnsigned());
            case SNAPSHOT_SCHEDULE ->
                new SnapshotSchedule(ofSettings, in.orderedUnsigned(), in.remaining() == 0 ? 0 : in.orderedUnsigned());
            case SNAPSHOT_TOTALS ->
                new SnapshotTotals(mount, in.orderedUnsigned(), in.orderedUnsigned(), in.orderedUnsigned());
            case VERSION_LEASE -> new Lease(mount, in.orderedUnsigned());
            case DRAFT -> new Draft(ofSettings, in.orderedUnsigned());
            case RECORDED_PATH -> new RecordedPath(ofSettings, in.utf8(), in.orderedUnsigned(), in.utf8());
            case EXACT_SNAPSHOTS -> new ExactSnapshots(mount);
            case MOUNT_DEFAULTS -> new MountDefaults(mount);
            case MIGRATION -> new Migration(mount);
            case LEASE_FLAG -> new LeaseFlag(mount);
            case POSTGRES_MODE -> new PostgresMode(mount);
            case RESTORE -> {
                in.rest();
                yield new Restore(mount);
            }
            case VIEW -> new View(ofSettings, new String(in.rest(), StandardCharsets.UTF_8));
            case DENTRY -> new Dentry(mount, Inodes.directory(group), FileName.of(in.rest()));
            case INODE -> new Inode(mount, Inodes.of(group, seq(in)));
            case LINK_NAME -> new LinkName(mount, Inodes.of(group, seq(in)), in.orderedUnsigned(),
                    FileName.of(in.rest()));
            case DIRECTORY -> new Directory(mount, Inodes.directory(group));
            case USAGE -> new Usage(mount, scope(group, in));
            case GRANT -> new Grant(mount, scope(group, in));
            case USAGE_COUNTER -> new Counter(mount, group, in.orderedUnsigned());
            case COUNTER_LIST -> new CounterList(mount, in.orderedUnsigned());
            case TOTALS -> new Totals(mount, in.orderedUnsigned());
            case JOURNAL -> {
                long mountOrGeneration = in.orderedUnsigned();
                Journal row = mount == Keys.SYSTEM_MOUNT
                        ? new Journal(mountOrGeneration, 0)
                        : new Journal(mount, in.u8());
                in.rest();
                yield row;
            }
            case RESERVATION -> new Reservation(mount, XattrName.of(in.rest()));
            case XATTR -> new Xattr(mount, Inodes.of(group, seq(in)), XattrName.of(in.rest()));
            case OPEN_FILE -> new OpenFile(mount, inode(group, in), in.orderedUnsigned());
            case LOCKS -> new Locks(mount, inode(group, in));
            case OPENINGS -> {
                long inode = inode(group, in);
                yield new Openings(mount, group == Keys.MOUNT_GROUP ? 0 : inode);
            }
            case SESSION_FILE -> new SessionFile(mount, group, in.orderedUnsigned(), in.orderedUnsigned());
            case ANCHOR -> new Anchor(ofSettings, in.orderedUnsigned());
            case SOURCE -> SourceRecord.parseKey(mount, in);
            case PATCH -> new PatchPart(mount, in.u64(), in.orderedUnsigned(), in.u64());
            case HISTORY_MARK -> new Mark(mount, in.u64());
            case OVERLAY -> new Overlay(mount, in.orderedUnsigned(), in.orderedUnsigned());
            case RETIRED_LABEL -> new RetiredLabel(mount, in.u64());
            case CLOSED_VERSIONS -> new ClosedVersions(mount, in.orderedUnsigned());
            case JOB_LEASE -> new JobLease(mount, new String(in.rest(), StandardCharsets.UTF_8));
            case INDEX_BUILD -> new IndexBuild(mount, in.orderedUnsigned());
            case INDEX_ENTRY -> new IndexEntry(mount, in.orderedUnsigned(), IndexedValue.read(in),
                    in.orderedUnsigned());
            case COLUMN_INDEX -> {
                long index = in.orderedUnsigned();
                in.rest();
                yield new ColumnIndexRow(mount, index);
            }
            case TABLE, TABLE_DATA -> TableKeys.read(mount, kind, in);
            case CONTENT, EXTENT, BLOB, UPLOAD, DROP, PINNED_BLOB, RELEASED_BLOB, HOLD, HORIZON, BLOB_OWNER ->
                ContentKey.read(mount, group, kind, in);
            case SESSION -> {
                if (group == Keys.MOUNT_GROUP) {
                    yield new Session(mount, in.orderedUnsigned());
                }
                in.rest();
                yield new Reserved(mount, group, kind);
            }
        };
        in.end();
        return parsed;
    }

    private static long scope(long group, ByteReader in) {
        return group == Keys.MOUNT_GROUP && in.remaining() > 0 ? in.orderedUnsigned() : Inodes.directory(group);
    }

    /** Reads an inode number. {@link LegacyKeys} have the whole number in group 0. */
    private static long inode(long group, ByteReader in) {
        return group == Keys.MOUNT_GROUP ? in.orderedUnsigned() : Inodes.of(group, seq(in));
    }

    private static Registry registry(ByteReader in) {
        return new Registry(Keys.SYSTEM_MOUNT, new String(in.rest(), StandardCharsets.UTF_8));
    }

    private static long seq(ByteReader in) {
        long seq = in.orderedUnsigned();
        if ((seq & ~Inodes.SEQ_MASK) != 0) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "a stored key is damaged: its sequence number " + seq + " is out of range");
        }
        return seq;
    }
}
