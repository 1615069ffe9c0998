package io.nokv.fsmeta.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a file that only its source knows, such as the file system from which it was imported. A change of the size, the uid or the gid
 * that gives no new facts makes the allocated bytes or the respective name unknown.
 *
 * @param allocatedBytes the space that the file occupies in the source, or {@link #UNKNOWN}
 * @param ownerName empty if unknown
 * @param groupName empty if unknown
 * @param inode the file's number in the source, or 0 if unknown
 * @param birthNs the time at which the source created the file, or 0 if unknown
 * @param isMountPoint whether a file system is mounted on the directory in the source
 * @param ctimeNs the file's ctime in the source, which no label changes; 0 if unknown
 * @param scanState whether the entries of a directory were read
 * @param handle a hash of a directory's file handle, or 0 if unknown
 * @param isMapped whether the mount's identity map leads from the source's inode to this entry
 * @param source the {@linkplain Import#number number} of the source that owns the entry, or 0
 * @param isShared whether a directory may contain the entries of other sources, or a file has had names in several sources
 * @param merged the directories that other sources last had at this entry; empty unless it is shared
 * @param isUnconfirmed whether the entry was renamed, linked or restored in NoKV since a scan last found it at its path, or is a
 *        directory that no scan has read at the current address of its source
 * @param linkCount the number of a file's hard links in the source; 0 if that number is 1 or unknown
 * @param lacksAtime whether the source has not shown the access time, so that the inode's atime is a substitute. Only
 *        a create stores this mark, and any change of the atime clears it
 */
public record SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs,
        boolean isMountPoint, long ctimeNs, ScanState scanState, long handle, boolean isMapped, long source,
        boolean isShared, List<MergedDirectory> merged, boolean isUnconfirmed,
        long linkCount, boolean lacksAtime) {
    public static final long UNKNOWN = -1;
    public static final SourceFacts NONE = new SourceFacts(UNKNOWN, "", "", 0, 0);
    public static final long MAX_ALLOCATED_BYTES = 1L << 53;
    public static final int MAX_NAME_BYTES = 255;
    public static final int MAX_MERGED_DIRECTORIES = 15;

    private static final int BLOCK_BYTES = 512;
    // The bits that mark the present fields of the encoding.
    private static final int BLOCKS = 1;
    private static final int BYTES = 2;
    private static final int OWNER = 4;
    private static final int GROUP = 8;
    private static final int GROUP_IS_OWNER = 16;
    private static final int INODE = 32;
    private static final int BIRTH = 64;
    private static final int MOUNT_POINT = 128;
    /** Marks a prefix with the fields of format 6. The bits below belong to its first byte. */
    private static final int EXTENSION = BLOCKS | BYTES;
    private static final int CTIME = 4;
    private static final int HANDLE = 8;
    private static final int MAPPED = 16;
    private static final int IS_UNREAD = 32;
    private static final int IS_EXCLUDED = 64;
    /** Marks the fields of format 8. */
    private static final int SOURCE = 128;
    /** Announces the merged directories, which the source then follows. No source has this code, which would be a shared 0. */
    private static final long MERGED = 1;
    /** The bit that an unconfirmed entry adds to the code of its source. */
    private static final long UNCONFIRMED = 1L << 53;
    private static final long MAX_SOURCE = (1L << 52) - 1;

    /** The outcome of the last attempt to read the entries of a directory. */
    public enum ScanState {
        /** No failure is known. Every file has this state. */
        READ,
        /** The directory is unreadable, hung or unmounted, so the entries below it may be stale or missing. */
        UNREAD,
        /** An option of the import leaves the entries below the directory out. */
        EXCLUDED
    }

    /** The identity of the directory that one source has at a shared entry. */
    public record MergedDirectory(long source, long inode, long birthNs, long handle) {}

    /** @throws NamespaceException INVALID_ARGUMENT if a value is out of range */
    public SourceFacts {
        if (allocatedBytes < UNKNOWN || allocatedBytes > MAX_ALLOCATED_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the allocated bytes must be between 0 and " + MAX_ALLOCATED_BYTES + ", not " + allocatedBytes);
        }
        if (source < 0 || source > MAX_SOURCE || ((isShared || isUnconfirmed) && source == 0)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "invalid number of a source: " + source);
        }
        if (linkCount < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the link count must not be negative: " + linkCount);
        }
        linkCount = linkCount == 1 ? 0 : linkCount;
        merged = List.copyOf(merged);
        if (!merged.isEmpty() && (!isShared || merged.size() > MAX_MERGED_DIRECTORIES
                || merged.stream().anyMatch(each -> each.source < 1 || each.source > MAX_SOURCE))) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "only a shared entry can have merged directories, at most "
                            + MAX_MERGED_DIRECTORIES + ", and each needs the number of a source");
        }
        if (!isValidName(ownerName) || !isValidName(groupName)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the name of an owner or group must have at most " + MAX_NAME_BYTES + " bytes and no NUL");
        }
    }

    /** Creates facts without the fields of data format 10. */
    public SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs,
            boolean isMountPoint, long ctimeNs, ScanState scanState, long handle, boolean isMapped, long source,
            boolean isShared, List<MergedDirectory> merged, boolean isUnconfirmed) {
        this(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs, scanState, handle, isMapped,
                source, isShared, merged, isUnconfirmed, 0, false);
    }

    /** Creates the facts of a confirmed entry. */
    public SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs,
            boolean isMountPoint, long ctimeNs, ScanState scanState, long handle, boolean isMapped, long source,
            boolean isShared, List<MergedDirectory> merged) {
        this(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs, scanState, handle, isMapped,
                source, isShared, merged, false);
    }

    /** Creates facts without merged directories. */
    public SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs,
            boolean isMountPoint, long ctimeNs, ScanState scanState, long handle, boolean isMapped, long source,
            boolean isShared) {
        this(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs, scanState, handle, isMapped,
                source, isShared, List.of());
    }

    /** Creates facts without the fields of data format 8. */
    public SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs,
            boolean isMountPoint, long ctimeNs, ScanState scanState, long handle, boolean isMapped) {
        this(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs, scanState, handle, isMapped,
                0, false);
    }

    /** Creates facts without the fields of data format 6. */
    public SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs) {
        this(allocatedBytes, ownerName, groupName, inode, birthNs, false, 0, ScanState.READ, 0, false);
    }

    /** Returns the facts that data format 5 and the clients of release 0.5.0 can read. */
    public SourceFacts inFormat5() {
        return hasExtension() || isMountPoint || needsFormat10()
                ? new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs)
                : this;
    }

    public SourceFacts withScanState(ScanState state) {
        return new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs, state,
                handle, isMapped, source, isShared, merged, isUnconfirmed, linkCount, lacksAtime);
    }

    public SourceFacts withLinkCount(long count) {
        return with(count, lacksAtime);
    }

    public SourceFacts withLacksAtime(boolean value) {
        return with(linkCount, value);
    }

    /** Returns the facts that data format 9 and the clients of release 0.9.0 can read. */
    public SourceFacts inFormat9() {
        return with(0, false);
    }

    /** Returns whether {@link #inFormat9} omits a fact. */
    public boolean needsFormat10() {
        return linkCount != 0 || lacksAtime;
    }

    private SourceFacts with(long count, boolean lacks) {
        return count == linkCount && lacks == lacksAtime
                ? this
                : new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs,
                        scanState, handle, isMapped, source, isShared, merged, isUnconfirmed, count, lacks);
    }

    public SourceFacts withMerged(List<MergedDirectory> directories) {
        return directories.equals(merged)
                ? this
                : new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs,
                        scanState, handle, isMapped, source, isShared, directories, isUnconfirmed, linkCount,
                        lacksAtime);
    }

    /** Returns the facts with another value of {@link #isUnconfirmed}. An entry without a source is never unconfirmed. */
    public SourceFacts withUnconfirmed(boolean value) {
        return value == isUnconfirmed || source == 0
                ? this
                : new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs,
                        scanState, handle, isMapped, source, isShared, merged, value, linkCount, lacksAtime);
    }

    /** Returns the facts with another owner. Any change drops the merged directories. */
    public SourceFacts withSource(long number, boolean shared) {
        return number == source && shared == isShared
                ? this
                : new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs,
                        scanState, handle, isMapped, number, shared, List.of(), isUnconfirmed && number != 0,
                        linkCount, lacksAtime);
    }

    /** Returns the facts that data format 7 and the clients of release 0.7.0 can read. */
    public SourceFacts inFormat7() {
        return withSource(0, false).inFormat9();
    }

    /** Returns the facts for a copy of the entry, which no source owns and the identity map must not lead to. */
    public SourceFacts unmapped() {
        return isMapped || source != 0
                ? new SourceFacts(allocatedBytes, ownerName, groupName, inode, birthNs, isMountPoint, ctimeNs,
                        scanState, handle, false, 0, false, List.of(), false, linkCount, lacksAtime)
                : this;
    }

    private boolean hasExtension() {
        return ctimeNs != 0 || scanState != ScanState.READ || handle != 0 || isMapped || source != 0;
    }

    public static boolean isValidName(String name) {
        return name.indexOf(0) < 0
                && (name.length() <= MAX_NAME_BYTES / 3 || name.getBytes(UTF_8).length <= MAX_NAME_BYTES);
    }

    public boolean isEmpty() {
        return allocatedBytes == UNKNOWN && inode == 0 && birthNs == 0 && ownerName.isEmpty() && groupName.isEmpty()
                && !isMountPoint && !hasExtension() && !needsFormat10();
    }

    /** Returns the allocated bytes as totals count them, which is 0 if they are unknown. */
    public long countedBytes() {
        return Math.max(0, allocatedBytes);
    }

    /** Returns the allocated bytes, or null if they are unknown. */
    public @Nullable Long knownAllocatedBytes() {
        return allocatedBytes == UNKNOWN ? null : allocatedBytes;
    }

    /** Returns the facts that remain true after a change of the inode. */
    public SourceFacts after(boolean sizeChanges, boolean uidChanges, boolean gidChanges) {
        return isEmpty() || !(sizeChanges || uidChanges || gidChanges)
                ? this
                : new SourceFacts(sizeChanges ? UNKNOWN : allocatedBytes, uidChanges ? "" : ownerName,
                        gidChanges ? "" : groupName, inode, birthNs, isMountPoint, ctimeNs, scanState, handle, isMapped,
                        source, isShared, merged, isUnconfirmed, linkCount, lacksAtime);
    }

    /**
     * Writes the form that rows and packed listings use.
     *
     * @param baseNs a time near the birth time, which the reader has too
     */
    public void write(ByteWriter out, long baseNs) {
        FactsPrefix.write(out, linkCount, lacksAtime);
        if (hasExtension()) {
            out.u8(EXTENSION | (ctimeNs == 0 ? 0 : CTIME) | (handle == 0 ? 0 : HANDLE) | (isMapped ? MAPPED : 0)
                    | (scanState == ScanState.UNREAD ? IS_UNREAD : 0)
                    | (scanState == ScanState.EXCLUDED ? IS_EXCLUDED : 0) | (source == 0 ? 0 : SOURCE));
            if (ctimeNs != 0) {
                out.signedVarint(ctimeNs - baseNs);
            }
            if (handle != 0) {
                out.u64(handle);
            }
            if (!merged.isEmpty()) {
                out.varint(MERGED);
                out.varint(merged.size());
                for (MergedDirectory each : merged) {
                    out.varint(each.source);
                    out.varint(each.inode);
                    out.u64(each.birthNs);
                    out.u64(each.handle);
                }
            }
            if (source != 0) {
                out.varint(2 * source + (isShared ? 1 : 0) + (isUnconfirmed ? UNCONFIRMED : 0));
            }
        }
        int present = (allocatedBytes == UNKNOWN ? 0 : allocatedBytes % BLOCK_BYTES == 0 ? BLOCKS : BYTES)
                | (ownerName.isEmpty() ? 0 : OWNER)
                | (groupName.isEmpty() ? 0 : groupName.equals(ownerName) ? GROUP_IS_OWNER : GROUP)
                | (inode == 0 ? 0 : INODE) | (birthNs == 0 ? 0 : BIRTH) | (isMountPoint ? MOUNT_POINT : 0);
        out.u8(present);
        if (allocatedBytes != UNKNOWN) {
            out.varint((present & BLOCKS) == 0 ? allocatedBytes : allocatedBytes / BLOCK_BYTES);
        }
        if ((present & OWNER) != 0) {
            out.bytes(ownerName.getBytes(UTF_8));
        }
        if ((present & GROUP) != 0) {
            out.bytes(groupName.getBytes(UTF_8));
        }
        if (inode != 0) {
            out.varint(inode);
        }
        if (birthNs != 0) {
            out.signedVarint(birthNs - baseNs);
        }
    }

    /** Reads the result of {@link #write}. */
    public static SourceFacts read(ByteReader in, long baseNs) {
        int prefix = in.u8();
        long linkCount = FactsPrefix.hasLinkCount(prefix) ? in.varint() : 0;
        int first = FactsPrefix.startsWith(prefix) ? in.u8() : prefix;
        int extension = (first & EXTENSION) == EXTENSION ? first : 0;
        long ctimeNs = (extension & CTIME) == 0 ? 0 : baseNs + in.signedVarint();
        long handle = (extension & HANDLE) == 0 ? 0 : in.u64();
        long source = (extension & SOURCE) == 0 ? 0 : in.varint();
        List<MergedDirectory> merged = List.of();
        if (source == MERGED) {
            merged = readMerged(in);
            source = in.varint();
        }
        ScanState state = (extension & IS_UNREAD) != 0
                ? ScanState.UNREAD
                : (extension & IS_EXCLUDED) != 0 ? ScanState.EXCLUDED : ScanState.READ;
        int present = extension == 0 ? first : in.u8();
        long allocated = (present & BLOCKS) != 0
                ? in.varint() * BLOCK_BYTES
                : (present & BYTES) != 0 ? in.varint() : UNKNOWN;
        String owner = (present & OWNER) == 0 ? "" : readName(in);
        String group = (present & GROUP) != 0 ? readName(in) : (present & GROUP_IS_OWNER) != 0 ? owner : "";
        long inode = (present & INODE) == 0 ? 0 : in.varint();
        long birthNs = (present & BIRTH) == 0 ? 0 : baseNs + in.signedVarint();
        try {
            return new SourceFacts(allocated, owner, group, inode, birthNs, (present & MOUNT_POINT) != 0, ctimeNs,
                    state, handle, (extension & MAPPED) != 0, (source & ~UNCONFIRMED) >>> 1, (source & 1) != 0,
                    merged, (source & UNCONFIRMED) != 0, linkCount, FactsPrefix.lacksAtime(prefix));
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION, "stored metadata is damaged: " + e.getMessage(), e);
        }
    }

    private static List<MergedDirectory> readMerged(ByteReader in) {
        List<MergedDirectory> merged = new ArrayList<>();
        for (int left = in.varint(MAX_MERGED_DIRECTORIES); left > 0; left--) {
            merged.add(new MergedDirectory(in.varint(), in.varint(), in.u64(), in.u64()));
        }
        return merged;
    }

    private static String readName(ByteReader in) {
        return new String(in.raw(in.varint(MAX_NAME_BYTES)), UTF_8);
    }
}
