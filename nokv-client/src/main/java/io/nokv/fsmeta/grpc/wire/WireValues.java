package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.proto.fsmeta.v1.CreatorSpec;
import io.nokv.proto.fsmeta.v1.DirectoryEvent;
import io.nokv.proto.fsmeta.v1.DuResponse;
import io.nokv.proto.fsmeta.v1.EntryInfo;
import io.nokv.proto.fsmeta.v1.InodeInfo;
import io.nokv.proto.fsmeta.v1.InodeType;
import io.nokv.proto.fsmeta.v1.MountInfo;
import io.nokv.proto.fsmeta.v1.MutationResponse;
import io.nokv.proto.fsmeta.v1.NameInfo;
import io.nokv.proto.fsmeta.v1.QuotaInfo;
import io.nokv.proto.fsmeta.v1.SessionInfo;
import io.nokv.proto.fsmeta.v1.SnapshotDetails;
import io.nokv.proto.fsmeta.v1.SnapshotScheduleInfo;
import io.nokv.proto.fsmeta.v1.SourceFactsInfo;
import io.nokv.proto.fsmeta.v1.VersionLineage;
import java.util.List;
import java.util.stream.Collectors;

/** Answers of the namespace as messages, and back. */
public final class WireValues {
    private static final FileType[] FILE_TYPES = FileType.values();
    private static final InodeType[] INODE_TYPES = new InodeType[FILE_TYPES.length];

    static {
        for (FileType type : FILE_TYPES) {
            INODE_TYPES[type.ordinal()] = InodeType.forNumber(type.code());
        }
    }

    private WireValues() {}

    // ---- bytes and names --------------------------------------------------------------------------------------

    /** Shares {@code bytes}, which must not change afterwards. */
    public static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Empty for null. */
    public static ByteString name(FileName name) {
        return name == null ? ByteString.EMPTY : wrap(name.bytes());
    }

    /** Null for empty; INVALID_NAME or NAME_TOO_LONG for what is no name. */
    public static FileName nameOrNull(ByteString bytes) {
        return bytes.isEmpty() ? null : FileName.of(bytes.toByteArray());
    }

    // ---- types ------------------------------------------------------------------------------------------------

    public static InodeType type(FileType type) {
        return INODE_TYPES[type.ordinal()];
    }

    /** From a server; UNSUPPORTED for a type that this client does not know. */
    public static FileType fileType(int number) {
        FileType type = FileType.ofCode(number);
        if (type == null) {
            throw new NamespaceException(Reason.UNSUPPORTED,
                    "inode type " + number + " is unknown to this client; upgrade the client");
        }
        return type;
    }

    // ---- attributes and entries -------------------------------------------------------------------------------

    public static InodeInfo inode(Attributes a) {
        InodeInfo.Builder out = InodeInfo.newBuilder().setInode(a.inode()).setType(type(a.type())).setMode(a.mode())
                .setUid(a.uid()).setGid(a.gid()).setLinkCount(a.linkCount()).setSize(a.size()).setRdev(a.rdev())
                .setAtimeNs(a.atimeNs()).setMtimeNs(a.mtimeNs()).setCtimeNs(a.ctimeNs()).setCreatedNs(a.createdNs())
                .setVersion(a.version());
        if (a.target() != null) {
            out.setTarget(wrap(a.target()));
        }
        if (!a.facts().isEmpty()) {
            out.setFacts(facts(a.facts()));
        }
        if (a.creator().id() != Principals.NO_ID) {
            out.setCreator(creator(a.creator()));
        }
        return out.build();
    }

    public static Attributes attributes(InodeInfo i) {
        return new Attributes(i.getInode(), fileType(i.getTypeValue()), i.getMode(), i.getUid(), i.getGid(),
                i.getLinkCount(), i.getSize(), i.getRdev(), i.getAtimeNs(), i.getMtimeNs(), i.getCtimeNs(),
                i.getCreatedNs(), i.getVersion(), i.hasTarget() ? i.getTarget().toByteArray() : null,
                i.hasFacts() ? facts(i.getFacts()) : SourceFacts.NONE,
                i.hasCreator() ? creator(i.getCreator()) : Creator.NONE);
    }

    static CreatorSpec creator(Creator creator) {
        return CreatorSpec.newBuilder().setUserId(creator.id()).setName(creator.name()).setShared(creator.isShared())
                .build();
    }

    static Creator creator(CreatorSpec spec) {
        return new Creator(spec.getUserId(), spec.getName(), spec.getShared());
    }

    static SourceFactsInfo facts(SourceFacts facts) {
        SourceFactsInfo.Builder out = SourceFactsInfo.newBuilder().setOwnerName(facts.ownerName())
                .setGroupName(facts.groupName()).setInode(facts.inode()).setBirthNs(facts.birthNs())
                .setMountPoint(facts.isMountPoint()).setCtimeNs(facts.ctimeNs()).setHandle(facts.handle())
                .setSource(facts.source()).setShared(facts.isShared()).setUnconfirmed(facts.isUnconfirmed())
                .setMapped(facts.isMapped()).setLinkCount(facts.linkCount()).setLacksAtime(facts.lacksAtime())
                .setUnread(facts.scanState() == SourceFacts.ScanState.UNREAD)
                .setExcluded(facts.scanState() == SourceFacts.ScanState.EXCLUDED);
        if (facts.allocatedBytes() != SourceFacts.UNKNOWN) {
            out.setAllocatedBytes(facts.allocatedBytes());
        }
        for (SourceFacts.MergedDirectory each : facts.merged()) {
            out.addMergedBuilder().setSource(each.source()).setInode(each.inode()).setBirthNs(each.birthNs())
                    .setHandle(each.handle());
        }
        return out.build();
    }

    static SourceFacts facts(SourceFactsInfo info) {
        return new SourceFacts(info.hasAllocatedBytes() ? info.getAllocatedBytes() : SourceFacts.UNKNOWN,
                info.getOwnerName(), info.getGroupName(), info.getInode(), info.getBirthNs(), info.getMountPoint(),
                info.getCtimeNs(),
                info.getUnread()
                        ? SourceFacts.ScanState.UNREAD
                        : info.getExcluded() ? SourceFacts.ScanState.EXCLUDED : SourceFacts.ScanState.READ,
                info.getHandle(), info.getMapped(), info.getSource(), info.getShared(),
                info.getMergedList().stream().map(each -> new SourceFacts.MergedDirectory(each.getSource(),
                        each.getInode(), each.getBirthNs(), each.getHandle())).toList(),
                info.getUnconfirmed(), info.getLinkCount(), info.getLacksAtime());
    }

    public static EntryInfo entry(Entry e) {
        EntryInfo.Builder out = EntryInfo.newBuilder().setParent(e.parent()).setInode(inode(e.attributes()));
        if (e.name() != null) {
            out.setName(name(e.name()));
        }
        return out.build();
    }

    /** As {@link #entry(Entry)} without the parent, which a page of one directory need not repeat. */
    public static EntryInfo pageEntry(Entry e) {
        return EntryInfo.newBuilder().setName(name(e.name())).setInode(inode(e.attributes())).build();
    }

    public static Entry entry(EntryInfo e) {
        return new Entry(e.getParent(), nameOrNull(e.getName()), attributes(e.getInode()));
    }

    public static Entry pageEntry(long directory, EntryInfo e) {
        return new Entry(directory, nameOrNull(e.getName()), attributes(e.getInode()));
    }

    public static NameInfo item(NamePage.Item item) {
        return NameInfo.newBuilder().setName(name(item.name())).setInode(item.inode()).setType(type(item.type()))
                .build();
    }

    public static NamePage.Item item(NameInfo item) {
        return new NamePage.Item(nameOrNull(item.getName()), item.getInode(), fileType(item.getTypeValue()));
    }

    public static MutationResponse result(MutationResult r) {
        MutationResponse.Builder out = MutationResponse.newBuilder().setVersion(r.version())
                .setInodeRemoved(r.inodeRemoved());
        if (r.entry() != null) {
            out.setEntry(entry(r.entry()));
        }
        if (r.replaced() != null) {
            out.setReplaced(entry(r.replaced()));
        }
        if (r.refusal() != null) {
            out.setError(WireErrors.error(r.refusal().reason(), r.refusal().message()));
        }
        return out.build();
    }

    public static MutationResult result(MutationResponse r) {
        return new MutationResult(r.getVersion(), r.hasEntry() ? entry(r.getEntry()) : null,
                r.hasReplaced() ? entry(r.getReplaced()) : null, r.getInodeRemoved(),
                r.hasError() ? WireErrors.refusal(r.getError()) : null);
    }

    public static io.nokv.proto.fsmeta.v1.Xattr xattr(Xattr x) {
        return io.nokv.proto.fsmeta.v1.Xattr.newBuilder().setName(wrap(x.name().bytes())).setValue(wrap(x.value()))
                .build();
    }

    public static Xattr xattr(io.nokv.proto.fsmeta.v1.Xattr x) {
        return new Xattr(XattrName.of(x.getName().toByteArray()), x.getValue().toByteArray());
    }

    // ---- mounts, quotas, snapshots ----------------------------------------------------------------------------

    public static MountInfo mount(Mount m) {
        MountInfo.State state = switch (m.state()) {
            case ACTIVE -> MountInfo.State.STATE_ACTIVE;
            case RETIRED -> MountInfo.State.STATE_RETIRED;
        };
        MountInfo.Builder out = MountInfo.newBuilder().setName(m.name()).setRootInode(m.rootInode())
                .setSchemaVersion(m.schemaVersion())
                .setState(state).setRegisteredAtMs(m.registeredAtMillis()).setRetiredAtMs(m.retiredAtMillis());
        m.options().forEach(option -> out.addOptions(WireContents.option(option)));
        return (m.storage().equals(MountStorage.NONE) ? out : out.setStorage(WireContents.storage(m.storage())))
                .build();
    }

    public static Mount mount(MountInfo m) {
        Mount.State state = switch (m.getState()) {
            case STATE_ACTIVE -> Mount.State.ACTIVE;
            case STATE_RETIRED -> Mount.State.RETIRED;
            case STATE_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "mount state " + m.getStateValue() + " is unknown to this client; upgrade the client");
        };
        return new Mount(m.getName(), m.getRootInode(), m.getSchemaVersion(), state, m.getRegisteredAtMs(),
                m.getRetiredAtMs(), WireContents.storage(m.getStorage()), m.getOptionsList().stream()
                        .flatMap(option -> WireContents.option(option).stream()).collect(Collectors.toSet()));
    }

    public static QuotaInfo quota(Quota q) {
        return QuotaInfo.newBuilder().setMount(q.mount()).setScope(q.scope()).setLimitBytes(q.limitBytes())
                .setLimitInodes(q.limitInodes()).setUsedBytes(q.usedBytes()).setUsedInodes(q.usedInodes()).build();
    }

    public static Quota quota(QuotaInfo q) {
        return new Quota(q.getMount(), q.getScope(), q.getLimitBytes(), q.getLimitInodes(), q.getUsedBytes(),
                q.getUsedInodes());
    }

    public static DuResponse usage(DiskUsage u) {
        return DuResponse.newBuilder().setFiles(u.files()).setDirectories(u.directories()).setBytes(u.bytes())
                .setAllocatedBytes(u.allocatedBytes()).build();
    }

    public static DiskUsage usage(DuResponse u) {
        return new DiskUsage(u.getFiles(), u.getDirectories(), u.getBytes(), u.getAllocatedBytes());
    }

    public static SnapshotDetails snapshot(SnapshotInfo s) {
        SnapshotDetails.Builder out = SnapshotDetails.newBuilder().setMount(s.mount()).setRootInode(s.rootInode())
                .setReadVersion(s.readVersion()).setLabel(s.label()).setExpiresAtMs(s.expiresAtMillis())
                .setCreatedAtMs(s.createdAtMillis()).setExact(!s.keepsHistory());
        SnapshotInfo.Fixed fixed = s.fixed();
        if (fixed != null) {
            out.setFixed(true).setPath(ByteString.copyFrom(fixed.path().bytes())).setMessage(fixed.message())
                    .setAuthor(fixed.author());
            out.setShownAt(fixed.shownAt());
            if (fixed.parents() != null) {
                out.setLineage(VersionLineage.newBuilder().addAllParents(fixed.parents()));
            }
        }
        return out.build();
    }

    public static SnapshotInfo snapshot(SnapshotDetails s) {
        return new SnapshotInfo(s.getMount(), s.getRootInode(), s.getReadVersion(), s.getLabel(), s.getCreatedAtMs(),
                Principals.NO_ID, s.getExpiresAtMs(), !s.getExact(),
                s.getFixed() ? fixed(s) : null);
    }

    private static SnapshotInfo.Fixed fixed(SnapshotDetails s) {
        EntryPath path = EntryPath.of(s.getPath().toByteArray());
        return new SnapshotInfo.Fixed(path, s.getMessage(), s.getAuthor(),
                s.hasLineage()
                        ? List.copyOf(s.getLineage().getParentsList())
                        : new SnapshotInfo.Fixed(path, s.getMessage(), s.getAuthor()).parents(),
                s.getShownAt());
    }

    // ---- sessions ---------------------------------------------------------------------------------------------

    public static SessionInfo session(Session s) {
        return SessionInfo.newBuilder().setMount(s.mount()).setSession(s.id()).setClient(s.client())
                .setCreatedAtMs(s.createdAtMillis()).setTtlMs(s.ttlMillis()).setRestoreId(s.restoreId()).build();
    }

    public static Session session(SessionInfo s) {
        return new Session(s.getMount(), s.getSession(), s.getClient(), s.getCreatedAtMs(), s.getTtlMs(),
                Principals.NO_ID, s.getRestoreId());
    }

    public static SnapshotScheduleInfo schedule(SnapshotSchedule s) {
        SnapshotScheduleInfo.Builder out = SnapshotScheduleInfo.newBuilder().setMount(s.mount())
                .setRootInode(s.rootInode()).setHourly(s.hourly())
                .setDaily(s.daily()).setWeekly(s.weekly()).setLastTakenAtMs(s.lastTakenAtMillis())
                .setProblem(s.problem());
        return (s.retiring() == SnapshotSchedule.NOT_COUNTED ? out : out.setRetiring(s.retiring())).build();
    }

    public static SnapshotSchedule schedule(SnapshotScheduleInfo s) {
        return new SnapshotSchedule(s.getMount(), s.getRootInode(), s.getHourly(), s.getDaily(), s.getWeekly(),
                s.getLastTakenAtMs(), s.getProblem(), Principals.NO_ID,
                s.hasRetiring() ? s.getRetiring() : SnapshotSchedule.NOT_COUNTED);
    }

    // ---- watch ------------------------------------------------------------------------------------------------

    public static DirectoryEvent event(WatchEvent e) {
        return DirectoryEvent.newBuilder().setCursor(e.cursor()).setVersion(e.version()).setKind(kind(e.kind()))
                .setParent(e.parent()).setName(name(e.name())).setInode(e.inode()).setOtherParent(e.otherParent())
                .setOtherName(name(e.otherName())).build();
    }

    private static DirectoryEvent.Kind kind(WatchEvent.Kind kind) {
        return switch (kind) {
            case CREATED -> DirectoryEvent.Kind.KIND_CREATED;
            case REMOVED -> DirectoryEvent.Kind.KIND_REMOVED;
            case LINKED -> DirectoryEvent.Kind.KIND_LINKED;
            case CHANGED -> DirectoryEvent.Kind.KIND_CHANGED;
            case RENAMED_FROM -> DirectoryEvent.Kind.KIND_RENAMED_FROM;
            case RENAMED_TO -> DirectoryEvent.Kind.KIND_RENAMED_TO;
            case LABELED -> DirectoryEvent.Kind.KIND_LABELED;
        };
    }

    /** @param mount of the watched directory: an event does not repeat it */
    public static WatchEvent event(String mount, DirectoryEvent e) {
        WatchEvent.Kind kind = switch (e.getKind()) {
            case KIND_CREATED -> WatchEvent.Kind.CREATED;
            case KIND_REMOVED -> WatchEvent.Kind.REMOVED;
            case KIND_LINKED -> WatchEvent.Kind.LINKED;
            case KIND_CHANGED -> WatchEvent.Kind.CHANGED;
            case KIND_RENAMED_FROM -> WatchEvent.Kind.RENAMED_FROM;
            case KIND_RENAMED_TO -> WatchEvent.Kind.RENAMED_TO;
            case KIND_LABELED -> WatchEvent.Kind.LABELED;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "event kind " + e.getKindValue() + " is unknown to this client; upgrade the client");
        };
        return new WatchEvent(e.getCursor(), e.getVersion(), kind, mount, e.getParent(), nameOrNull(e.getName()),
                e.getInode(), e.getOtherParent(), nameOrNull(e.getOtherName()));
    }
}
