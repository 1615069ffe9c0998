package io.nokv.server.folders;

import io.nokv.fsmeta.api.FileType;
import org.jspecify.annotations.Nullable;

/**
 * The versioned state of one path.
 *
 * @param digest the SHA-256 of a file in hexadecimal, or empty if it is not known yet; the target of a symlink
 */
record Item(FileType type, long size, boolean isExecutable, String digest) {
    static final Item DIRECTORY = new Item(FileType.DIRECTORY, 0, false, "");

    static Item file(long size, int mode, String digest) {
        return new Item(FileType.FILE, size, (mode & 0100) != 0, digest);
    }

    static Item symlink(String target) {
        return new Item(FileType.SYMLINK, 0, false, target);
    }

    /** Returns whether both are missing, or are known to be equal. */
    static boolean areSame(@Nullable Item a, @Nullable Item b) {
        return a == null ? b == null : a.equals(b) && !a.lacksDigest();
    }

    static boolean isDirectory(@Nullable Item item) {
        return DIRECTORY.equals(item);
    }

    boolean isFile() {
        return type == FileType.FILE;
    }

    boolean lacksDigest() {
        return isFile() && digest.isEmpty();
    }

    boolean hasSizeOf(@Nullable Item other) {
        return other != null && other.isFile() && size == other.size;
    }

    Item withDigest(String found) {
        return new Item(type, size, isExecutable, found);
    }

    /** Returns a mode with this file's executable bit. */
    int applyTo(int mode) {
        if (isExecutable == ((mode & 0100) != 0)) {
            return mode;
        }
        return isExecutable ? mode | 0100 | ((mode & 0044) >> 2) : mode & ~0111;
    }
}
