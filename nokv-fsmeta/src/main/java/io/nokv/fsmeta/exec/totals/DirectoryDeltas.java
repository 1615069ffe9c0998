package io.nokv.fsmeta.exec.totals;

import java.util.HashMap;
import java.util.Map;

/** The net change of the directories of one mount over a sequence of mutations: counters add up, and the last parent wins. Not thread-safe. */
final class DirectoryDeltas {
    /** The parent in a delta that does not move its directory. */
    static final long SAME_PARENT = -1;
    /** The directory in a record that stands for other deltas; see {@link PendingDeltas}. */
    static final long NOT_INLINE = 0;

    /** The change of one directory's own counters. */
    static final class Delta {
        /** 0 if the directory was removed. */
        long parent = SAME_PARENT;
        long entries;
        long directories;
        long inodes;
        long bytes;
        long allocated;
    }

    final Map<Long, Delta> byDirectory = new HashMap<>();

    void add(long directory, long parent, long entries, long directories, long inodes, long bytes, long allocated) {
        Delta delta = byDirectory.computeIfAbsent(directory, _ -> new Delta());
        delta.parent = parent == SAME_PARENT ? delta.parent : parent;
        delta.entries += entries;
        delta.directories += directories;
        delta.inodes += inodes;
        delta.bytes += bytes;
        delta.allocated += allocated;
    }
}
