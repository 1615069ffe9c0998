package io.nokv.load.tree;

import static io.nokv.load.tree.EntryField.ATIME;
import static io.nokv.load.tree.EntryField.CTIME;
import static io.nokv.load.tree.EntryField.GID;
import static io.nokv.load.tree.EntryField.MODE;
import static io.nokv.load.tree.EntryField.MTIME;
import static io.nokv.load.tree.EntryField.RDEV;
import static io.nokv.load.tree.EntryField.SIZE;
import static io.nokv.load.tree.EntryField.UID;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** One path of a source, with the fields that the source gives for it. A field that is not given keeps its default or its stored value. */
public final class PathEntry {
    private static final List<EntryField> NUMBERS = List.of(EntryField.values());
    /** The facts of an entry about which the source has shown nothing. */
    static final SourceFacts NO_FACTS = SourceFacts.NONE.withLacksAtime(true);

    /** The path without a leading slash. It is empty for the top directory. */
    public byte[] path = new byte[0];
    /** Null if the source gives no type. Such an entry is a file unless it has entries below it. */
    public @Nullable FileType type;
    public byte @Nullable [] target;
    /** The names of the owner and of the group; empty if the source gives none. */
    public String ownerName = "";
    /** The creator that a restored entry keeps. An imported entry has none. */
    public Creator creator = Creator.NONE;
    public String groupName = "";
    public List<Xattr> xattrs = List.of();
    /** Whether {@link #xattrs} is complete, so that the writer removes all other extended attributes. */
    public boolean hasAllXattrs;
    /** Whether {@link #xattrs} has its {@linkplain ImportedXattrs list}, so that the writer removes the attributes that are no longer listed. */
    public boolean listsXattrs;
    /** Whether {@link #xattrs} has the access ACL of the file, if there is one, and says nothing about other attributes. */
    public boolean hasOnlyAcl;
    /** Whether the source omits entries of this directory, so that the writer deletes none of its stored entries. */
    public boolean isPartial;
    /** Null keeps the stored state of a directory. */
    public SourceFacts.@Nullable ScanState scanState;
    /** Whether a skipped directory is from a former address of its source. */
    boolean losesConfirmation;
    /** The content references and checksum, if the entry turns out to be a regular file. Its size does not count. */
    public @Nullable Content content;
    /** The path of an earlier entry of which this one is a hard link, or null. A path outside the target has the form "/INODE/PATH", below a stored directory. */
    public byte @Nullable [] linkTo;
    /** The index of the mount, in a source with several mounts. */
    public int mount;
    /** The index of the input file, in a source with several files. */
    public int source;
    /** The line or row in the input file, or 0. */
    public long line;

    /** Starts the reads of the ACL and the file handle if the source has postponed them, and is otherwise null. */
    public @Nullable Supplier<Future<?>> postponedReads;
    /** The entries of a directory, if a digest can show that they are stored as they are. */
    public @Nullable Digest digest;
    /** The scan that writes the entry, and so decides which source owns it. */
    ScanRecord scan = ScanRecord.NONE;
    private final long[] numbers = new long[NUMBERS.size()];
    private int given;

    @SuppressWarnings("EnumOrdinal") // Only an index into an array in memory.
    private static int indexOf(EntryField field) {
        return field.ordinal();
    }

    /** The number of a directory's entries, and the sum of their {@link EntryDigest}s. */
    public record Digest(long entries, long sum) {}

    public boolean has(EntryField field) {
        return (given & (1 << indexOf(field))) != 0;
    }

    public long get(EntryField field, long defaultValue) {
        int index = indexOf(field);
        return (given & (1 << index)) != 0 ? numbers[index] : defaultValue;
    }

    public void set(EntryField field, long value) {
        int index = indexOf(field);
        numbers[index] = value;
        given |= 1 << index;
    }

    public void clear(EntryField field) {
        int index = indexOf(field);
        numbers[index] = 0;
        given &= ~(1 << index);
    }

    /** Gives the entry those of the facts that are known, and removes an access time that the facts mark as unknown. */
    public void setFacts(SourceFacts facts) {
        ownerName = facts.ownerName();
        groupName = facts.groupName();
        if (facts.allocatedBytes() != SourceFacts.UNKNOWN) {
            set(EntryField.ALLOCATED_BYTES, facts.allocatedBytes());
        }
        scanState = facts.scanState();
        set(EntryField.SOURCE_LINK_COUNT, facts.linkCount());
        if (facts.lacksAtime()) {
            clear(ATIME);
        }
        if (facts.ctimeNs() != 0) {
            set(EntryField.SOURCE_CTIME, facts.ctimeNs());
        }
        if (facts.isMountPoint()) {
            set(EntryField.MOUNT_POINT, 1);
        }
        if (facts.inode() != 0) {
            set(EntryField.SOURCE_INODE, facts.inode());
            set(EntryField.SOURCE_BIRTH, facts.birthNs());
        }
    }

    public boolean isDirectory() {
        return type == FileType.DIRECTORY;
    }

    /** Returns the path as SQL shows it. */
    public String shownPath() {
        return "/" + NameEscapes.escape(path);
    }

    /** Returns the size of a file that is created for this entry. */
    long initialSize() {
        return get(SIZE, get(EntryField.ROUNDED_SIZE, 0));
    }

    /**
     * Runs the postponed reads of some entries together, except where the stored entry makes them needless. Every change of an ACL changes the ctime.
     *
     * @param stored the stored entry at the path of each, or null
     */
    static void readPostponed(List<@Nullable PathEntry> entries, List<@Nullable Entry> stored) {
        IdentityHashMap<PathEntry, Future<?>> running = new IdentityHashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            PathEntry entry = entries.get(i);
            if (entry != null && entry.postponedReads != null && !entry.isUnchangedSince(stored.get(i))) {
                running.put(entry, entry.postponedReads.get());
            }
        }
        running.forEach(PathEntry::awaitReads);
    }

    /** Runs the postponed reads, because the entry gets a new inode. */
    void readPostponed() {
        if (postponedReads != null) {
            awaitReads(postponedReads.get());
        }
    }

    private void awaitReads(Future<?> reads) {
        Tasks.await(reads);
        postponedReads = null;
        EntryAcls.correct(this);
    }

    /** An entry without a source may be from a release that stored no ACLs. */
    private boolean isUnchangedSince(@Nullable Entry stored) {
        if (stored == null) {
            return false;
        }
        Attributes known = stored.attributes();
        SourceFacts facts = known.facts();
        return facts.source() != 0 && known.type() == type && !hasOtherIdentityThan(known)
                && facts.ctimeNs() == get(EntryField.SOURCE_CTIME, 0) && known.ctimeNs() == facts.ctimeNs()
                && !EntryPlanner.differs(this, known);
    }

    /** Returns the inode to create for this entry. */
    public NewInode newInode(long nowNs) {
        readPostponed();
        FileType actual = type == null ? FileType.FILE : type;
        int mode = actual == FileType.DIRECTORY ? 0755 : actual == FileType.SYMLINK ? 0777 : 0644;
        NewInode.Times times = has(ATIME) || has(MTIME) || has(CTIME)
                ? new NewInode.Times(get(ATIME, nowNs), get(MTIME, nowNs), get(CTIME, nowNs))
                : null;
        return new NewInode(actual, (int) get(MODE, mode), (int) get(UID, 0), (int) get(GID, 0),
                target == null ? initialSize() : target.length, get(RDEV, 0), times, target, false,
                factsOver(NO_FACTS), get(EntryField.KEPT_INODE, 0)).withCreator(creator);
    }

    /** Returns the facts that the entry gives, completed with the stored ones that remain true. */
    SourceFacts factsOver(Attributes stored) {
        long uid = Integer.toUnsignedLong(stored.uid());
        long gid = Integer.toUnsignedLong(stored.gid());
        return factsOver(stored.facts().after(get(SIZE, stored.size()) != stored.size(), get(UID, uid) != uid,
                get(GID, gid) != gid));
    }

    private SourceFacts factsOver(SourceFacts old) {
        SourceFacts facts = scan.claim(new SourceFacts(get(EntryField.ALLOCATED_BYTES, old.allocatedBytes()),
                ownerName.isEmpty() ? old.ownerName() : ownerName, groupName.isEmpty() ? old.groupName() : groupName,
                get(EntryField.SOURCE_INODE, old.inode()),
                get(EntryField.SOURCE_BIRTH,
                        get(EntryField.SOURCE_INODE, old.inode()) == old.inode() ? old.birthNs() : 0),
                get(EntryField.MOUNT_POINT, old.isMountPoint() ? 1 : 0) != 0,
                get(EntryField.SOURCE_CTIME, old.ctimeNs()),
                scanState == null ? old.scanState() : scanState,
                get(EntryField.SOURCE_HANDLE,
                        get(EntryField.SOURCE_INODE, old.inode()) == old.inode() ? old.handle() : 0),
                has(EntryField.MAPPED) || old.isMapped(), old.source(), old.isShared(), List.of(),
                old.isUnconfirmed() || losesConfirmation, linkCountOver(old), old.lacksAtime() && !has(ATIME)),
                isDirectory());
        return facts.isShared() ? facts.withMerged(scan.mergedAfter(old, has(EntryField.SOURCE_INODE))) : facts;
    }

    /** Returns the link count to store. A directory has none, because NoKV counts its subdirectories itself. */
    private long linkCountOver(SourceFacts old) {
        long count = get(EntryField.SOURCE_LINK_COUNT,
                get(EntryField.SOURCE_INODE, old.inode()) == old.inode() ? old.linkCount() : 0);
        return isDirectory() || count == 1 ? 0 : count;
    }

    /** Returns whether the entry gives all of these facts. */
    boolean hasFacts(SourceFacts facts) {
        return get(EntryField.ALLOCATED_BYTES, SourceFacts.UNKNOWN) == facts.allocatedBytes()
                && get(EntryField.SOURCE_INODE, 0) == facts.inode()
                && get(EntryField.SOURCE_BIRTH, 0) == facts.birthNs()
                && (get(EntryField.MOUNT_POINT, 0) != 0) == facts.isMountPoint()
                && get(EntryField.SOURCE_CTIME, 0) == facts.ctimeNs() && linkCountOver(facts) == facts.linkCount()
                && (scanState == null || scanState == facts.scanState())
                && get(EntryField.SOURCE_HANDLE, facts.handle()) == facts.handle()
                && (facts.isMapped() || !has(EntryField.MAPPED))
                && ownerName.equals(facts.ownerName())
                && groupName.equals(facts.groupName()) && scan.claim(facts, isDirectory()).equals(facts);
    }

    /** Returns whether the entry has the inode number and the birth time that are stored. */
    public boolean isSameFileAs(Attributes stored) {
        SourceFacts known = stored.facts();
        return known.birthNs() != 0 && get(EntryField.SOURCE_BIRTH, 0) == known.birthNs()
                && get(EntryField.SOURCE_INODE, 0) == known.inode();
    }

    /** Returns whether the entry has another inode number or birth time than the stored one. */
    public boolean hasOtherIdentityThan(Attributes stored) {
        SourceFacts known = stored.facts();
        long birthNs = get(EntryField.SOURCE_BIRTH, 0);
        return known.inode() != 0 && (get(EntryField.SOURCE_INODE, known.inode()) != known.inode()
                || (birthNs != 0 && known.birthNs() != 0 && birthNs != known.birthNs()));
    }

    /** Returns whether the entry gives references or a checksum that a stored file does not have. */
    public boolean differsFrom(Content stored) {
        return content != null && (!content.checksum().equals(stored.checksum()) || (content.kind() != Content.Kind.NONE
                && (content.kind() != stored.kind() || !content.location().equals(stored.location())
                        || !content.versionId().equals(stored.versionId()) || !content.etag().equals(stored.etag())
                        || !Arrays.equals(content.data(), stored.data())
                        || !content.extents().equals(stored.extents()))));
    }

    /** Keeps the pin of a stored location if the entry describes the same object and gives no version. */
    void keepPin(Content stored) {
        if (content != null && content.kind() == Content.Kind.LOCATION && content.versionId().isEmpty()
                && !(has(MTIME) && stored.isPinnedToOtherMtime(get(MTIME, 0))) && stored.isPinned()
                && content.location().equals(stored.location())
                && get(SIZE, stored.size()) == stored.size() && content.checksum().equals(stored.checksum())
                && (content.etag().isEmpty() || content.etag().equals(stored.etag()))) {
            content = content.withPin(stored.versionId(), stored.etag());
        }
    }

    /** Returns the changes that give a file the entry's content. A checksum alone keeps the file's references, unless the size changes. */
    public List<ContentChange> contentChanges(long storedSize) {
        if (content == null || (type != null && type != FileType.FILE)) {
            return new ArrayList<>();
        }
        long size = get(SIZE, storedSize);
        List<ContentChange> changes = new ArrayList<>();
        if (content.kind() == Content.Kind.NONE) {
            if (size != storedSize) {
                changes.add(size == 0 ? new ContentChange.Truncate(0) : new ContentChange.Replace(Content.none(size)));
            }
            changes.add(new ContentChange.SetChecksum(content.checksum()));
            return changes;
        }
        List<List<Extent>> pages = content.extents().stream().gather(Gatherers.windowFixed(Content.MAX_EXTENTS))
                .toList();
        changes.add(new ContentChange.Replace(
                new Content(content.kind(), size, pages.isEmpty() ? List.of() : pages.getFirst(),
                        content.location(), content.data(), content.checksum(), content.versionId(),
                        content.etag())));
        pages.stream().skip(1).forEach(page -> changes.add(new ContentChange.Write(page)));
        if (pages.size() > 1) {
            changes.add(new ContentChange.SetChecksum(content.checksum()));
        }
        return changes;
    }

    /** Returns the entry's mtime, or null if it has none. */
    public @Nullable Long mtimeNs() {
        return has(MTIME) ? get(MTIME, 0) : null;
    }

    public boolean hasSameFields(PathEntry other) {
        return type == other.type && given == other.given && Arrays.equals(numbers, other.numbers)
                && Arrays.equals(target, other.target) && Arrays.equals(linkTo, other.linkTo)
                && Objects.equals(content, other.content) && ownerName.equals(other.ownerName)
                && groupName.equals(other.groupName)
                && Set.copyOf(xattrs).equals(Set.copyOf(other.xattrs));
    }

    /**
     * Takes the fields that only {@code other} gives, and returns whether the fields that both give agree. The access and change times and the
     * allocated bytes may differ, because they move while a program lists a live file system.
     */
    public boolean absorb(PathEntry other) {
        boolean agrees = (type == null || other.type == null || type == other.type)
                && (target == null || other.target == null || Arrays.equals(target, other.target))
                && (xattrs.isEmpty() || other.xattrs.isEmpty() || Set.copyOf(xattrs).equals(Set.copyOf(other.xattrs)));
        type = type == null ? other.type : type;
        // The names of a hard-linked file may imply different locations; any of them will do.
        content = content == null ? other.content : content;
        target = target == null ? other.target : target;
        creator = creator.equals(Creator.NONE) ? other.creator : creator;
        ownerName = ownerName.isEmpty() ? other.ownerName : ownerName;
        groupName = groupName.isEmpty() ? other.groupName : groupName;
        xattrs = xattrs.isEmpty() ? other.xattrs : xattrs;
        for (EntryField field : NUMBERS) {
            if (other.has(field) && !has(field)) {
                set(field, other.get(field, 0));
            } else if (other.has(field) && field != ATIME && field != CTIME && field != EntryField.SOURCE_CTIME
                    && field != EntryField.ALLOCATED_BYTES) {
                agrees &= get(field, 0) == other.get(field, 0);
            }
        }
        return agrees;
    }
}
