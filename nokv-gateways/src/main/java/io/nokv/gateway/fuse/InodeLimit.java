package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The bound on the inodes that the kernel knows. Each uses memory here, and the kernel would keep them until the whole machine runs short. Not thread-safe. */
final class InodeLimit<T> {
    private final Map<Long, T> known;
    private final Function<T, @Nullable Entry> evictable;
    private final long maxInodes;
    /** Continues between the rounds, so that inodes which the kernel cannot forget do not hide the others. */
    private Iterator<T> hand = Collections.emptyIterator();

    /**
     * Limits the inodes to a quarter of the heap.
     *
     * @param evictable returns the latest entry of an inode, or null if it is known to be in use
     */
    InodeLimit(Map<Long, T> known, int bytesPerInode, Function<T, @Nullable Entry> evictable) {
        this.known = known;
        this.evictable = evictable;
        this.maxInodes = Runtime.getRuntime().maxMemory() / 4 / bytesPerInode;
    }

    void enforce(KernelMount kernel) {
        if (known.size() <= maxInodes) {
            return;
        }
        for (long excess = known.size() - maxInodes * 9 / 10; excess > 0; excess--) {
            hand = hand.hasNext() ? hand : known.values().iterator();
            Entry entry = hand.hasNext() ? evictable.apply(hand.next()) : null;
            // Evicting a directory by its name would make getcwd(3) fail in it.
            if (entry != null && !kernel.prune(entry.inode()) && !entry.attributes().isDirectory()
                    && entry.name() != null) {
                kernel.forgetName(entry.parent(), entry.name().bytes(), true);
            }
        }
    }
}
