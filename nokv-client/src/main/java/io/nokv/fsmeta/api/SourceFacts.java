package io.nokv.fsmeta.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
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
 */
public record SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs,
        boolean isMountPoint) {
    public static final long UNKNOWN = -1;
    public static final SourceFacts NONE = new SourceFacts(UNKNOWN, "", "", 0, 0);
    public static final long MAX_ALLOCATED_BYTES = 1L << 53;
    public static final int MAX_NAME_BYTES = 255;

    private static final int BLOCK_BYTES = 512;
    // The bits that mark the present fields of the encoding.
    private static final int BLOCKS = 1;
    private static final int BYTES = 2;
    private static final int OWNER = 4;
    private static final int GROUP = 8;
    private static final int GROUP_IS_OWNER = 16;
    private static final int INODE = 32;
    private static final int BIRTH = 64;
    /** It has no payload, so a client of release 0.5.0 can read a packed listing that has it. */
    private static final int MOUNT_POINT = 128;

    /** @throws NamespaceException INVALID_ARGUMENT if a value is out of range */
    public SourceFacts {
        if (allocatedBytes < UNKNOWN || allocatedBytes > MAX_ALLOCATED_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the allocated bytes must be between 0 and " + MAX_ALLOCATED_BYTES + ", not " + allocatedBytes);
        }
        if (!isValidName(ownerName) || !isValidName(groupName)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the name of an owner or group must have at most " + MAX_NAME_BYTES + " bytes and no NUL");
        }
    }

    /** Creates the facts of a file that is no mount point. */
    public SourceFacts(long allocatedBytes, String ownerName, String groupName, long inode, long birthNs) {
        this(allocatedBytes, ownerName, groupName, inode, birthNs, false);
    }

    public static boolean isValidName(String name) {
        return name.indexOf(0) < 0
                && (name.length() <= MAX_NAME_BYTES / 3 || name.getBytes(UTF_8).length <= MAX_NAME_BYTES);
    }

    public boolean isEmpty() {
        return allocatedBytes == UNKNOWN && inode == 0 && birthNs == 0 && ownerName.isEmpty() && groupName.isEmpty()
                && !isMountPoint;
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
                        gidChanges ? "" : groupName, inode, birthNs, isMountPoint);
    }

    /**
     * Writes the form that rows and packed listings use.
     *
     * @param baseNs a time near the birth time, which the reader has too
     */
    public void write(ByteWriter out, long baseNs) {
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
        int present = in.u8();
        long allocated = (present & BLOCKS) != 0
                ? in.varint() * BLOCK_BYTES
                : (present & BYTES) != 0 ? in.varint() : UNKNOWN;
        String owner = (present & OWNER) == 0 ? "" : readName(in);
        String group = (present & GROUP) != 0 ? readName(in) : (present & GROUP_IS_OWNER) != 0 ? owner : "";
        long inode = (present & INODE) == 0 ? 0 : in.varint();
        long birthNs = (present & BIRTH) == 0 ? 0 : baseNs + in.signedVarint();
        try {
            return new SourceFacts(allocated, owner, group, inode, birthNs, (present & MOUNT_POINT) != 0);
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION, "stored metadata is damaged: " + e.getMessage(), e);
        }
    }

    private static String readName(ByteReader in) {
        return new String(in.raw(in.varint(MAX_NAME_BYTES)), UTF_8);
    }
}
