package io.nokv.fsmeta.merge;

import io.nokv.fsmeta.api.FileType;
import org.jspecify.annotations.Nullable;

/**
 * The state of one path. Its type, size, executable bit, digest and target are versioned. Trees share the items of unchanged paths.
 *
 * @param digest of a file; null while it is not known
 * @param target of a symlink
 * @param identity identifies a local entry across renames; 0 if it is not known
 * @param stamp identifies the bytes of a file without reading them
 * @param isSettled false if the file could still change without getting another stamp
 */
public record Item(FileType type, long size, @Nullable Digest digest, String target, int mode, long mtimeNs,
        long identity,
        long stamp, boolean isSettled, Storage storage) {
    public static final Item DIRECTORY = of(FileType.DIRECTORY, 0, "", 0755, 0);
    /** A stored entry that no command transfers. */
    public static final Item SPECIAL = of(FileType.FIFO, 0, "", 0, 0);

    /** The ways in which a mount has the bytes of a file. */
    public enum Storage {
        /** As a push stores them. Every local entry has this value too. */
        PUSHED,
        /** With a checksum that another client has supplied. */
        OTHER_CHECKSUM, NO_CHECKSUM,
        /** The mount has only an address, which a snapshot cannot protect, or the bytes are damaged. */
        UNAVAILABLE
    }

    public static Item of(FileType type, long size, String target, int mode, long mtimeNs) {
        return new Item(type, size, null, target, mode, mtimeNs, 0, 0, false, Storage.PUSHED);
    }

    /** Returns a stored symlink. Java drops repeated and trailing slashes when it creates one, so targets are compared without them. */
    public static Item ofSymlink(String target, int mode) {
        return of(FileType.SYMLINK, 0, target.replaceAll("/+", "/").replaceFirst("(?<=.)/$", ""), mode, 0);
    }

    /** Returns whether both are missing, or are known to have the same versioned state. */
    public static boolean areSame(@Nullable Item a, @Nullable Item b) {
        return a == null
                ? b == null
                : b != null && a.type == b.type && a.target.equals(b.target)
                        && (!a.isFile() || (a.hasBytesOf(b) && a.isExecutable() == b.isExecutable()));
    }

    public static boolean isDirectory(@Nullable Item item) {
        return item != null && item.type == FileType.DIRECTORY;
    }

    public boolean isFile() {
        return type == FileType.FILE;
    }

    public boolean isExecutable() {
        return (mode & 0100) != 0;
    }

    public boolean lacksDigest() {
        return isFile() && digest == null;
    }

    public boolean hasSizeOf(@Nullable Item other) {
        return other != null && other.isFile() && size == other.size;
    }

    public boolean hasBytesOf(Item other) {
        return digest != null && size == other.size && digest.equals(other.digest);
    }

    /** Returns whether a push writes this stored file even if it is unchanged. */
    public boolean needsRewrite() {
        return storage == Storage.NO_CHECKSUM || storage == Storage.UNAVAILABLE;
    }

    /** Returns whether an earlier listing's item describes the same bytes. */
    public boolean isCachedBy(@Nullable Item earlier) {
        return earlier != null && earlier.isSettled && earlier.stamp == stamp && earlier.type == type
                && earlier.size == size;
    }

    public Item withDigest(@Nullable Digest found) {
        return new Item(type, size, found, target, mode, mtimeNs, identity, stamp, isSettled, storage);
    }

    public Item withAttributes(int newMode, long newMtimeNs) {
        return new Item(type, size, digest, target, newMode, newMtimeNs, identity, stamp, isSettled, storage);
    }

    public Item withStamp(long newIdentity, long newStamp, boolean settled) {
        return new Item(type, size, digest, target, mode, mtimeNs, newIdentity, newStamp, settled, storage);
    }

    public Item withStorage(Storage found) {
        return found == storage
                ? this
                : new Item(type, size, digest, target, mode, mtimeNs, identity, stamp, isSettled, found);
    }

    /** Returns a mode with this file's executable bit. */
    public int applyTo(int other) {
        if (isExecutable() == ((other & 0100) != 0)) {
            return other;
        }
        return isExecutable() ? other | 0100 | ((other & 0044) >> 2) : other & ~0111;
    }
}
