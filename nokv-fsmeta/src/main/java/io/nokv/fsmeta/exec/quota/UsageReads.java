package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.TreeUsage;
import io.nokv.fsmeta.exec.totals.SubtreeTotals;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the usage of scopes at the version of a view, without the changes of the view's own transaction. Thread-safe. */
public final class UsageReads {
    private final TxnRunner runner;
    private final SubtreeTotals totals;

    public UsageReads(TxnRunner runner, SubtreeTotals totals) {
        this.runner = runner;
        this.totals = totals;
    }

    public Usage of(View view, long mount, String name, QuotaConfig config, long scope) {
        return Objects.requireNonNull(of(view, mount, name, config, List.of(scope)).get(scope));
    }

    /** Sums the counters. A scope whose counters are missing or incomplete is counted instead. */
    public Map<Long, Usage> of(View view, long mount, String name, QuotaConfig config, Collection<Long> scopes) {
        List<Long> complete = scopes.stream().filter(scope -> !config.isCounting(scope)).toList();
        Map<Long, ScopeCounters> counters = ScopeCounters.read(view, mount, complete);
        Map<Long, Usage> found = new HashMap<>();
        for (long scope : complete) {
            ScopeCounters ofScope = counters.get(scope);
            Usage known = ofScope != null ? ofScope.used() : ofEarlierRelease(view, mount, scope);
            if (known != null) {
                found.put(scope, known);
            }
        }
        found.putAll(count(view, mount, name, scopes.stream().filter(scope -> !found.containsKey(scope)).toList()));
        return found;
    }

    /** Earlier releases stored the exact usage at a clean shutdown, and deleted it before the next change. */
    private static @Nullable Usage ofEarlierRelease(View view, long mount, long scope) {
        byte[] key = Keys.usage(mount, scope);
        byte[] row = view.get(key);
        return row != null && NamespaceReads.decoded(key, row, value -> Usage.isCurrent(scope, value))
                ? NamespaceReads.decoded(key, row, Usage::decode)
                : null;
    }

    /** Counts without the usage counters: directory scopes from their subtree totals, and all owners in one pass over the inodes. */
    public Map<Long, Usage> count(View view, long mount, String name, Collection<Long> scopes) {
        return count(view, mount, name, scopes, true);
    }

    /** Works like {@link #count}, but reads the state row of every directory instead of trusting the subtree totals. */
    public Map<Long, Usage> recount(View view, long mount, String name, Collection<Long> scopes) {
        return count(view, mount, name, scopes, false);
    }

    private Map<Long, Usage> count(View view, long mount, String name, Collection<Long> scopes, boolean byTotals) {
        if (scopes.isEmpty()) {
            return Map.of();
        }
        if (runner.isReadOnly()) {
            return countAll(view, mount, name, scopes, byTotals);
        }
        try (History.Retention _ = runner.history().retain(view.version(), "usage of " + name)) {
            return countAll(runner.viewAt(view.version()), mount, name, scopes, byTotals);
        }
    }

    private Map<Long, Usage> countAll(View view, long mount, String name, Collection<Long> scopes, boolean byTotals) {
        List<Long> owners = scopes.stream().filter(QuotaScope::isOwner).toList();
        Map<Long, Usage> counted = new HashMap<>(owners.isEmpty() ? Map.of() : OwnerUsage.of(view, mount, owners));
        for (long scope : scopes) {
            if (scope == Namespace.ROOT_INODE) {
                counted.put(scope, countMount(view, mount));
            } else if (!QuotaScope.isOwner(scope)) {
                NamespaceReads reads = new NamespaceReads(view, mount, name);
                counted.put(scope,
                        TreeUsage.below(reads, scope, byTotals ? totals.read(reads, scope, null, () -> {}) : null));
            }
        }
        return counted;
    }

    private static Usage countMount(View view, long mount) {
        Usage sum = Usage.NONE;
        try (MountScan rows = new MountScan(view, mount, RowKind.DIRECTORY,
                Keys.directory(mount, Namespace.ROOT_INODE), null)) {
            while (rows.next()) {
                DirectoryState state = NamespaceReads.decoded(rows.key(), rows.value(), DirectoryState::decode);
                sum = sum.plus(state.bytes(), state.inodes());
            }
        }
        return sum;
    }
}
