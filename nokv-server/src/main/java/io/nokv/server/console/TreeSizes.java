package io.nokv.server.console;

import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sizes of directories with everything below them. They count only the entries that the user sees. */
final class TreeSizes {
    private static final int MAX_DIRECTORIES = 200;
    /** After this time, a response starts no further sum. */
    private static final long PAGE_NANOS = 400_000_000L;
    private static final long MAX_SUM_NANOS = 20_000_000_000L;

    private TreeSizes() {}

    /**
     * Returns the sizes of the first directories of a list, and at least one. The caller requests the others again.
     *
     * @param inodes numbers, separated by commas
     * @return null for a directory that the user may not list, or that takes too long
     */
    static List<@Nullable DiskUsage> of(NamespaceView view, String mount, String inodes, Runnable checkpoint) {
        String[] numbers = inodes.split(",", -1);
        if (numbers.length > MAX_DIRECTORIES || !Stream.of(numbers).allMatch(one -> one.matches("[1-9]\\d{0,17}"))) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "parameter \"inodes\" must have 1 to " + MAX_DIRECTORIES + " inode numbers, separated by commas");
        }
        long start = System.nanoTime();
        List<@Nullable DiskUsage> sizes = new ArrayList<>();
        do {
            sizes.add(sum(view, mount, Long.parseLong(numbers[sizes.size()]), () -> {
                checkpoint.run();
                if (System.nanoTime() - start > MAX_SUM_NANOS) {
                    throw new Space.TooLong();
                }
            }));
        } while (sizes.size() < numbers.length && System.nanoTime() - start < PAGE_NANOS);
        return sizes;
    }

    /** Returns the size of a tree. Returns null if the user may not list it, or if {@code tick} throws {@link Space.TooLong}. */
    static @Nullable DiskUsage sum(NamespaceView view, String mount, long directory, Runnable tick) {
        try {
            return view.du(mount, directory, tick);
        } catch (Space.TooLong _) {
            return null;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.PERMISSION_DENIED && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
