package io.nokv.base.tree;

import io.nokv.base.codec.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An interval of paths relative to a directory, ordered by their unsigned bytes. The ends need not be valid paths.
 *
 * @param from inclusive; empty for no bound
 * @param to exclusive; null for no bound
 */
@SuppressWarnings("ArrayRecordComponent") // Bounds are never compared for equality.
public record PathBounds(byte[] from, byte @Nullable [] to) {
    public static final PathBounds ALL = new PathBounds(Bytes.EMPTY, null);
    private static final int MAX_NAME_BYTES = 255;

    /** Returns the name in a range of an array with a slash appended. All paths below a directory start with this key. */
    public static byte[] key(byte[] names, int from, int to) {
        byte[] key = Arrays.copyOfRange(names, from, to + 1);
        key[key.length - 1] = '/';
        return key;
    }

    /** Returns the part of the interval that starts with {@code prefix}, without that prefix. Returns null if that part is empty. */
    public @Nullable PathBounds below(byte[] prefix) {
        if (from.length == 0 && to == null) {
            return this;
        }
        boolean startsInside = Bytes.startsWith(from, prefix);
        if ((to != null && Arrays.compareUnsigned(to, prefix) <= 0)
                || (!startsInside && Arrays.compareUnsigned(from, prefix) > 0)) {
            return null;
        }
        return new PathBounds(startsInside ? Arrays.copyOfRange(from, prefix.length, from.length) : Bytes.EMPTY,
                to != null && Bytes.startsWith(to, prefix) ? Arrays.copyOfRange(to, prefix.length, to.length) : null);
    }

    /**
     * Returns the valid names that sort before the interval although paths below them may be in it, in ascending order. For example, {@code a/x} is
     * after {@code a.txt}, but {@code a} is before it.
     */
    public List<byte[]> earlierNames() {
        List<byte[]> names = new ArrayList<>(0);
        for (int end = 1; end < from.length && end <= MAX_NAME_BYTES; end++) {
            if (from[end - 1] == '/' || from[end - 1] == 0) {
                break;
            }
            boolean isDots = end <= 2 && from[0] == '.' && from[end - 1] == '.';
            if (Byte.toUnsignedInt(from[end]) <= '/' && !isDots && below(key(from, 0, end)) != null) {
                names.add(Arrays.copyOf(from, end));
            }
        }
        return names;
    }
}
