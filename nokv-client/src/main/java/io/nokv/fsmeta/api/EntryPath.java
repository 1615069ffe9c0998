package io.nokv.fsmeta.api;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A path in a mount: absolute, or relative to an inode as in openat(2). Empty components are skipped, and a trailing slash requires a directory.
 * The components "." and ".." are valid only in the targets of symlinks.
 *
 * @param start the inode at which a relative path starts, or 0 for an absolute path. In a transaction it may be {@link Mutation#resultOf}
 * @param bytes the path; empty for {@code start} itself. The array must not be changed afterwards
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by content below.
public record EntryPath(long start, byte[] bytes, Symlinks symlinks) {
    /** The symlinks that a path follows. */
    public enum Symlinks {
        /** All except the last component, as lstat(2). */
        PARENTS,
        /** All, as stat(2). */
        ALL,
        /** None. A symlink before the last component is NOT_A_DIRECTORY, so the path cannot leave its start. */
        NONE
    }

    /** @throws NamespaceException INVALID_ARGUMENT, PATH_TOO_LONG, NAME_TOO_LONG or INVALID_NAME */
    public EntryPath {
        Objects.requireNonNull(symlinks, "symlinks");
        if (bytes.length > NamespaceLimits.MAX_PATH_BYTES) {
            throw new NamespaceException(Reason.PATH_TOO_LONG, "path of " + bytes.length
                    + " bytes exceeds the limit of " + NamespaceLimits.MAX_PATH_BYTES + " bytes");
        }
        if ((bytes.length > 0 && bytes[0] == '/') != (start == 0)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "path \"" + NameEscapes.escape(bytes)
                    + (start == 0
                            ? "\" must begin with '/' or have a start inode (the directory that it is relative to)"
                            : "\" has a start inode and must not begin with '/'"));
        }
        checkComponents(bytes);
    }

    private static void checkComponents(byte[] bytes) {
        int components = 0;
        int from = 0;
        boolean hasNul = false;
        for (int i = 0; i <= bytes.length; i++) {
            if (i < bytes.length && bytes[i] != '/') {
                hasNul |= bytes[i] == 0;
                continue;
            }
            if (i > from) {
                components++;
                if (hasNul || i - from > FileName.MAX_BYTES || bytes[from] == '.') {
                    FileName.of(Arrays.copyOfRange(bytes, from, i));
                }
            }
            from = i + 1;
        }
        if (components > NamespaceLimits.MAX_PATH_COMPONENTS) {
            throw new NamespaceException(Reason.PATH_TOO_LONG, "path of " + components
                    + " components exceeds the limit of " + NamespaceLimits.MAX_PATH_COMPONENTS);
        }
    }

    /** Returns an absolute path. */
    public static EntryPath of(String path) {
        return below(0, path);
    }

    /** Returns an absolute path. */
    public static EntryPath of(byte[] path) {
        return below(0, path);
    }

    /** Returns a path that is relative to a directory. */
    public static EntryPath below(long directory, String path) {
        return new EntryPath(directory, path.getBytes(StandardCharsets.UTF_8), Symlinks.PARENTS);
    }

    /** Returns a path that is relative to a directory. */
    public static EntryPath below(long directory, byte[] path) {
        return new EntryPath(directory, path.clone(), Symlinks.PARENTS);
    }

    /** Returns the empty path, which names an inode of any type. */
    public static EntryPath ofInode(long inode) {
        return new EntryPath(inode, new byte[0], Symlinks.PARENTS);
    }

    public EntryPath with(Symlinks followed) {
        return new EntryPath(start, bytes, followed);
    }

    /** Returns whether {@code top} has the same start, and its components are the first components of this path. Symlinks are not resolved. */
    public boolean startsWith(EntryPath top) {
        List<String> own = components();
        List<String> first = top.components();
        return start == top.start && own.size() >= first.size() && own.subList(0, first.size()).equals(first);
    }

    private List<String> components() {
        return Arrays.stream(new String(bytes, StandardCharsets.ISO_8859_1).split("/")).filter(name -> !name.isEmpty())
                .toList();
    }

    public boolean endsInSlash() {
        return bytes.length > 0 && bytes[bytes.length - 1] == '/';
    }

    /** Returns the last component, or null if the path has none. */
    public @Nullable FileName name() {
        int end = nameEnd();
        return end == 0 ? null : FileName.of(Arrays.copyOfRange(bytes, nameStart(), end));
    }

    /** Returns the path of the directory that holds the last component, or this path if it has no component. */
    public EntryPath parent() {
        return nameEnd() == 0 ? this : new EntryPath(start, Arrays.copyOf(bytes, nameStart()), symlinks);
    }

    public EntryPath withoutTrailingSlash() {
        int end = nameEnd();
        return end == 0 || end == bytes.length ? this : new EntryPath(start, Arrays.copyOf(bytes, end), symlinks);
    }

    /** Returns this path as opendir(3) resolves it: a symlink at the end is followed, unless the path follows none. */
    public EntryPath forListing() {
        return symlinks == Symlinks.PARENTS ? with(Symlinks.ALL) : this;
    }

    private int nameEnd() {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == '/') {
            end--;
        }
        return end;
    }

    private int nameStart() {
        int from = nameEnd();
        while (from > 0 && bytes[from - 1] != '/') {
            from--;
        }
        return from;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EntryPath that && start == that.start && symlinks == that.symlinks
                && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return (Long.hashCode(start) * 31 + Arrays.hashCode(bytes)) * 31 + symlinks.name().hashCode();
    }

    @Override
    public String toString() {
        String text = NameEscapes.escape(bytes);
        return start == 0 ? text : (text.isEmpty() ? "" : text + " below ") + "inode " + start;
    }
}
