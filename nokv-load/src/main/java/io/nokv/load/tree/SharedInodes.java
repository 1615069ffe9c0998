package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/**
 * The stored inodes that have several names. Such an inode can stand for only one file of the source, although the source may have
 * separated or regrouped its names. It keeps two bits for each of them. Thread-safe.
 */
final class SharedInodes {
    private final boolean restoresCtime;
    /** The claimed inodes, as one word of bits for each 64 consecutive numbers. */
    private final Map<Long, Long> claimed = new HashMap<>();
    /** The ctimes of those whose stored facts lack one. */
    private final Map<Long, Long> ctimes = new HashMap<>();
    private final Map<Long, Long> unlinked = new TreeMap<>();

    SharedInodes(boolean restoresCtime) {
        this.restoresCtime = restoresCtime;
    }

    /** Assigns a stored inode to a file of the source. Returns false if another file has that inode already. */
    synchronized boolean claim(Attributes stored, PathEntry file) {
        long inode = stored.inode();
        long word = claimed.getOrDefault(inode / Long.SIZE, 0L);
        long bit = 1L << (inode % Long.SIZE);
        if ((word & bit) != 0) {
            return false;
        }
        claimed.put(inode / Long.SIZE, word | bit);
        if (restoresCtime && file.has(EntryField.CTIME) && stored.facts().ctimeNs() == 0) {
            ctimes.put(inode, file.get(EntryField.CTIME, 0));
        }
        return true;
    }

    /** Records that a stored file loses a name, which changes its ctime. */
    void unlinked(Attributes stored) {
        if (restoresCtime && stored.linkCount() > 1) {
            synchronized (this) {
                unlinked.merge(stored.inode() / Long.SIZE, 1L << (stored.inode() % Long.SIZE), (a, b) -> a | b);
            }
        }
    }

    /** Restores the ctime of the claimed inodes that have lost a name. Call it after all other writes. */
    synchronized void restoreCtimes(WriteContext context) {
        EntryPlanner planner = context.newPlanner();
        unlinked.entrySet().stream()
                .flatMap(word -> BitSet.valueOf(new long[]{word.getValue() & claimed.getOrDefault(word.getKey(), 0L)})
                        .stream()
                        .mapToObj(bit -> word.getKey() * Long.SIZE + bit))
                .gather(Gatherers.windowFixed(context.options().batch()))
                .flatMap(inodes -> context.namespace().batchGetAttr(context.mount(), inodes, 0).stream())
                .filter(Objects::nonNull).forEach(file -> {
                    planner.setCtime(file.inode(), ctimes.getOrDefault(file.inode(), file.facts().ctimeNs()), null);
                    planner.batch.endEntry();
                });
        planner.batch.commit();
    }
}
