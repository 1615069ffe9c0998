package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** Whether directories are below certain roots, found by the way up from each and remembered for those that were passed. */
public final class WaysUp {
    private static final int MOST_PLACES = 100_000;

    private final NamespaceReads reads;
    private final LongPredicate isRoot;
    private final Map<Long, Boolean> places;

    public WaysUp(NamespaceReads reads, LongPredicate isRoot) {
        this(reads, isRoot, new HashMap<>());
    }

    /** @param places what is known already, and where what is found out goes */
    public WaysUp(NamespaceReads reads, LongPredicate isRoot, Map<Long, Boolean> places) {
        this.reads = reads;
        this.isRoot = isRoot;
        this.places = places;
    }

    /** Whether {@code directory}, which exists, is a root or below one. */
    public boolean isBelow(long directory) {
        Boolean below = places.get(directory);
        if (below != null) {
            return below;
        }
        List<Long> way = new ArrayList<>();
        long at = directory;
        while (below == null) {
            below = isRoot.test(at) ? Boolean.TRUE : Inodes.isRoot(at) ? Boolean.FALSE : places.get(at);
            if (below == null) {
                way.add(at);
                at = reads.parentOf(at);
            }
            if (way.size() > Limits.MAX_DEPTH) {
                throw reads.damaged("directory " + directory + " is part of a cycle of parent directories");
            }
        }
        if (places.size() > MOST_PLACES) {
            places.clear();
        }
        for (long passed : way) {
            places.put(passed, below);
        }
        return below;
    }
}
