package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;
import java.util.Arrays;

/** Which quota scopes enclose a directory. */
public final class QuotaScopes {
    public static final long[] NONE = {};

    private QuotaScopes() {}

    /** The scopes below the root that contain what is in {@code directory}, sorted: itself and those above. */
    public static long[] around(NamespaceReads reads, QuotaConfig config, long directory) {
        long[] found = NONE;
        int depth = 0;
        for (long at = directory; !Inodes.isRoot(at); at = reads.parentOf(at)) {
            if (config.quotas.containsKey(at)) {
                found = Arrays.copyOf(found, found.length + 1);
                found[found.length - 1] = at;
            }
            if (++depth > Limits.MAX_DEPTH) {
                throw reads.damaged("directory " + directory + " is part of a cycle of parent directories");
            }
        }
        Arrays.sort(found);
        return found;
    }
}
