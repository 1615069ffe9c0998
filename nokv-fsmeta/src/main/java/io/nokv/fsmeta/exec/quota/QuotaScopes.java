package io.nokv.fsmeta.exec.quota;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** Which quota scopes enclose a directory. */
public final class QuotaScopes {
    public static final long[] NONE = {};

    private QuotaScopes() {}

    /** The scopes below the root that contain what is in {@code directory}, sorted: itself and those above. */
    public static long[] around(NamespaceReads reads, QuotaConfig config, long directory) {
        return around(reads, config, directory, Memo.none());
    }

    /** Works like {@link #around(NamespaceReads, QuotaConfig, long)}, with the results of earlier walks. The caller must not change the array. */
    public static long[] around(NamespaceReads reads, QuotaConfig config, long directory, Memo<long[]> memo) {
        return around(reads, config.quotas::containsKey, directory, memo);
    }

    /** Returns the directories at or above {@code directory} and below the root that {@code isScope} accepts, sorted. */
    public static long[] around(NamespaceReads reads, LongPredicate isScope, long directory, Memo<long[]> memo) {
        return reads.ancestors().inherited(directory, at -> Inodes.isRoot(at) ? NONE : null, NONE,
                (above, at) -> isScope.test(at)
                        ? LongStream.concat(Arrays.stream(above), LongStream.of(at)).sorted().toArray()
                        : above,
                memo);
    }
}
