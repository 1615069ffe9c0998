package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.UsageCounter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one transaction changes in the usage of scopes, with marks to go back to. Not thread-safe. */
public final class UsageChanges {
    /** A quota scope, or the root of a mount, which is always counted. */
    record Scope(long mount, long directory) {}

    /**
     * The change of one scope.
     *
     * @param mostBytes the most that this transaction had added when something grew that a limit can refuse;
     *        {@link #NO_GROWTH} when nothing did
     * @param mostInodes the same of inodes
     * @param exemptInodes of a transaction that defers its checks, the inodes that no limit rejects: the directories that hold removed entries
     * @param reserved the change of a {@link UsageReservation}
     */
    public record Change(long bytes, long inodes, long mostBytes, long mostInodes, long exemptInodes, Usage reserved) {
        public static final long NO_GROWTH = Long.MIN_VALUE;
        static final Change NONE = new Change(0, 0, NO_GROWTH, NO_GROWTH, 0, Usage.NONE);

        /** Returns the net change of usage and reservations together. */
        public Usage taken() {
            return reserved.plus(bytes, inodes);
        }

        /** Returns the net change that limits apply to. */
        public Usage limited() {
            return taken().plus(0, -Math.max(0, exemptInodes));
        }

        /** Returns the room that the transaction needs at its commit; never negative. */
        Usage peak() {
            return new Usage(Math.max(0, Math.max(bytes + reserved.bytes(), mostBytes)),
                    Math.max(0, Math.max(inodes + reserved.inodes(), mostInodes)));
        }
    }

    private record Undo(Scope scope, Change before) {}

    private final Map<Scope, Change> changes = LinkedHashMap.newLinkedHashMap(1);
    private final List<Undo> undo = new ArrayList<>();

    /** By mount, a directory in the region that the transaction is expected to commit in. */
    private final Map<Long, Long> homes = HashMap.newHashMap(1);
    /** Rows and sums that were read at the transaction's version. */
    private final Map<RowKey.Counter, Optional<UsageCounter>> counters = new HashMap<>();
    private final Map<Scope, Usage> committed = new HashMap<>();
    private boolean interactive;
    private boolean committing;
    /** The scope whose limit has rejected the last commit, or 0. */
    private long exceededScope;

    /** Declares that a client runs this transaction, so that a conflict is visible to it. */
    public void setInteractive() {
        interactive = true;
    }

    public boolean isInteractive() {
        return interactive;
    }

    /** Returns false if the changes were added to the transaction already. */
    boolean beginCommit() {
        boolean first = !committing;
        committing = true;
        return first;
    }

    /** Drops the cached rows and the state of the last commit, after the transaction has moved to a later version. */
    public void advanced() {
        counters.clear();
        committed.clear();
        committing = false;
        exceededScope = 0;
    }

    void exceeded(long scope) {
        exceededScope = scope;
    }

    /** Returns the scope whose limit has rejected the last commit, or 0. Other failures on a counter only mean that its allowance was outdated. */
    public long exceededScope() {
        return exceededScope;
    }

    /** Lowers the peak of each scope by the inodes that it has lost since {@code before}, because the commit will never have created them. */
    public void lowerPeaks(long mount, Map<Long, Change> before) {
        before.forEach((scope, earlier) -> {
            Change now = of(mount, scope);
            long lost = earlier.inodes - now.inodes;
            if (lost > 0 && now.mostInodes > now.inodes) {
                enforce(mount, scope, now.mostBytes, Math.max(now.mostInodes - lost, now.inodes));
            }
        });
    }

    /** Notes that the transaction changes {@code directory}. The first one outside the trash decides which counters are used. */
    public void touch(long mount, long directory) {
        homes.merge(mount, directory, (first, next) -> Inodes.isTrash(first) ? next : first);
    }

    /** Returns 0 if no directory was {@linkplain #touch touched}. */
    long home(long mount) {
        return homes.getOrDefault(mount, 0L);
    }

    @Nullable
    UsageCounter counter(RowKey.Counter id, Supplier<@Nullable UsageCounter> read) {
        return counters.computeIfAbsent(id, _ -> Optional.ofNullable(read.get())).orElse(null);
    }

    /** Replaces the cached row of a counter whose allowance was raised after the transaction's version. */
    void refilled(RowKey.Counter id, UsageCounter counter) {
        counters.put(id, Optional.of(counter));
    }

    /** Returns whether the transaction has read all counters of the scope. */
    boolean hasSummed(long mount, long scope) {
        return committed.containsKey(new Scope(mount, scope));
    }

    Usage committed(long mount, long scope, Supplier<Usage> read) {
        return committed.computeIfAbsent(new Scope(mount, scope), _ -> read.get());
    }

    static NamespaceException overflow(long scope) {
        return new NamespaceException(Reason.QUOTA_EXCEEDED,
                "the usage " + QuotaScope.describe(scope) + " would exceed " + Long.MAX_VALUE + " bytes, "
                        + "the largest total file size that NoKV can count");
    }

    private static long sum(long scope, long bytes, long more) {
        long sum = bytes + more;
        if (more > 0 && sum < bytes) {
            throw overflow(scope);
        }
        return sum;
    }

    public Change of(long mount, long directory) {
        return changes.getOrDefault(new Scope(mount, directory), Change.NONE);
    }

    /** @param limitedBytes whether a limit can refuse that these bytes come */
    public void add(long mount, long directory, long bytes, long inodes, boolean limitedBytes, boolean limitedInodes) {
        Change c = of(mount, directory);
        long b = sum(directory, c.bytes, bytes);
        long i = c.inodes + inodes;
        put(mount, directory, new Change(b, i, limitedBytes ? Math.max(c.mostBytes, b) : c.mostBytes,
                limitedInodes ? Math.max(c.mostInodes, i) : c.mostInodes, c.exemptInodes, c.reserved));
    }

    /** Records a change that is not checked against a limit until {@link #enforce}. */
    public void addDeferred(long mount, long directory, long bytes, long inodes, long exemptInodes) {
        Change c = of(mount, directory);
        put(mount, directory, new Change(sum(directory, c.bytes, bytes), c.inodes + inodes, c.mostBytes, c.mostInodes,
                c.exemptInodes + exemptInodes, c.reserved));
    }

    /** Records that a reservation grows or shrinks. Like {@link #addDeferred}, this is not checked until {@link #enforce}. */
    public void reserve(long mount, long directory, Usage more) {
        Change c = of(mount, directory);
        put(mount, directory, new Change(c.bytes, c.inodes, c.mostBytes, c.mostInodes, c.exemptInodes,
                c.reserved.plus(more.bytes(), more.inodes())));
    }

    /** Sets the growth that the commit checks against the limits of the scope. */
    public void enforce(long mount, long directory, long mostBytes, long mostInodes) {
        Change c = of(mount, directory);
        put(mount, directory, new Change(c.bytes, c.inodes, mostBytes, mostInodes, c.exemptInodes, c.reserved));
    }

    private void put(long mount, long directory, Change change) {
        Scope scope = new Scope(mount, directory);
        undo.add(new Undo(scope, changes.put(scope, change)));
    }

    /** Returns a copy of the changes so far, without marks. */
    public UsageChanges copy() {
        UsageChanges copy = new UsageChanges();
        copy.changes.putAll(changes);
        return copy;
    }

    /** Invalidates all marks. */
    public void releaseMarks() {
        undo.clear();
    }

    /** Invalidates the marks after {@code mark}. */
    public void releaseMarksAfter(int mark) {
        Set<Scope> seen = new HashSet<>();
        List<Undo> later = undo.subList(mark, undo.size());
        List<Undo> firsts = later.stream().filter(record -> seen.add(record.scope)).toList();
        later.clear();
        undo.addAll(firsts);
    }

    public boolean isChanged(long mount) {
        for (Scope scope : changes.keySet()) {
            if (scope.mount == mount) {
                return true;
            }
        }
        return false;
    }

    /** The changes of one mount by scope. */
    public Map<Long, Change> in(long mount) {
        Map<Long, Change> found = LinkedHashMap.newLinkedHashMap(1);
        changes.forEach((scope, change) -> {
            if (scope.mount == mount) {
                found.put(scope.directory, change);
            }
        });
        return found;
    }

    public int mark() {
        return undo.size();
    }

    public void rollbackTo(int mark) {
        while (undo.size() > mark) {
            Undo last = undo.removeLast();
            if (last.before == null) {
                changes.remove(last.scope);
            } else {
                changes.put(last.scope, last.before);
            }
        }
    }
}
