package io.nokv.fsmeta.fsck;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** A set of group numbers, a bit each. Pages are small, because a cluster spreads its groups in short runs. */
final class GroupSet {
    private static final int PAGE_BITS = 10;

    private final Map<Long, BitSet> pages = new HashMap<>();

    boolean contains(long group) {
        BitSet page = pages.get(group >>> PAGE_BITS);
        return page != null && page.get(bit(group));
    }

    void add(long group) {
        pages.computeIfAbsent(group >>> PAGE_BITS, _ -> new BitSet()).set(bit(group));
    }

    private static int bit(long group) {
        return (int) (group & ((1 << PAGE_BITS) - 1));
    }
}
