package io.nokv.fsmeta.exec.quota;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MountRecord;
import io.nokv.fsmeta.record.QuotaRecord;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Quotas: setting, reading, listing. What is used in a mount is always known, at its root. A quota on another directory
 * begins in two steps, so that counting what is there holds nobody up and misses nothing:
 *
 * <pre>
 * 1. put the mount row and Q (counting)            from this version on every change counts for the scope
 * 2. count in a view at a later version            what changed since that version is known beside it
 * 3. put Q (no longer counting) and the mount row  from this version on the limits hold
 * </pre>
 *
 * A crash between them leaves a scope that counts; {@link #finishCounting} counts again from the start. Thread-safe.
 */
public final class Quotas {
    private final TxnRunner runner;
    private final ExecutorOptions options;
    private final ExecutorCounters counters;
    private final Mounts mounts;
    private final UsageLedger usage;
    private final ConcurrentHashMap<Long, QuotaConfig> newest = new ConcurrentHashMap<>();

    public Quotas(TxnRunner runner, ExecutorOptions options, ExecutorCounters counters, Mounts mounts,
            UsageLedger usage) {
        this.runner = runner;
        this.options = options;
        this.counters = counters;
        this.mounts = mounts;
        this.usage = usage;
    }

    /** The quotas of a mount as the view sees them, given its row of the mount. */
    public QuotaConfig config(View view, long mount, Mounts.State state) {
        QuotaConfig known = newest.get(mount);
        if (known != null && state.version() != 0 && known.mountRowVersion == state.version()) {
            counters.quotaCacheHits.increment();
            return known;
        }
        counters.quotaCacheMisses.increment();
        QuotaConfig loaded = QuotaConfig.load(view, mount, state.version());
        if (state.version() != 0) {
            newest.merge(mount, loaded, (a, b) -> a.mountRowVersion > b.mountRowVersion ? a : b);
        }
        return loaded;
    }

    /** How one transaction of {@link #set} left the scope. */
    private sealed interface Step {
        record Finished(Quota quota) implements Step {}

        /** What is there is to be counted at the version of this step. */
        record Counting() implements Step {}
    }

    public Quota set(String name, long scope, long limitBytes, long limitInodes) {
        if (limitBytes < 0 || limitInodes < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "limits are not negative: " + limitBytes + " bytes, " + limitInodes + " inodes");
        }
        return set(name, scope, new QuotaRecord(limitBytes, limitInodes, false), _ -> true);
    }

    /** Sets a quota if {@code isWanted} accepts the transaction that would begin it. Returns null otherwise. */
    private Quota set(String name, long scope, QuotaRecord wanted, Predicate<Txn> isWanted) {
        counters.fenceUpdates.increment();
        for (int attempt = 1; attempt <= options.attempts(); attempt++) {
            Attempts.Done<Step> begun = mounts.change(name,
                    txn -> isWanted.test(txn) ? begin(txn, name, scope, wanted) : new Step.Finished(null));
            switch (begun.value()) {
                case Step.Finished finished -> {
                    return finished.quota;
                }
                case Step.Counting _ -> {
                    Quota quota = finish(name, scope, wanted, begun.version());
                    if (quota != null) {
                        return quota;
                    }
                }
            }
        }
        throw new NamespaceException(Reason.CONFLICT, "the quota of " + scope + " is being set by others");
    }

    private Step begin(Txn txn, String name, long scope, QuotaRecord wanted) {
        NamespaceReads reads = mounts.reads(txn, name);
        Mounts.State state = mounts.admit(txn, reads.mount, name);
        requireScope(reads, scope);
        if (!QuotaScope.isOwner(scope)) {
            // A removal that commits meanwhile knows of no quota, and would leave this one behind.
            txn.check(Keys.inode(reads.mount, scope));
        }
        byte[] quotaKey = Keys.quota(reads.mount, scope);
        byte[] stored = txn.get(quotaKey);
        QuotaRecord before = stored == null ? null : NamespaceReads.decoded(quotaKey, stored, QuotaRecord::decode);
        boolean clear = wanted.limitBytes() == 0 && wanted.limitInodes() == 0;
        int scopes = scope == Namespace.ROOT_INODE ? 0 : 1;
        if (clear) {
            Quota last = quota(name, scope, wanted, usage(reads, scope));
            if (before != null) {
                txn.delete(quotaKey);
                txn.delete(Keys.grant(reads.mount, scope));
                if (scope != Namespace.ROOT_INODE) {
                    txn.delete(Keys.usage(reads.mount, scope));
                }
                putMount(txn, reads.mount, state.record(), -scopes);
            }
            return new Step.Finished(last);
        }
        boolean known = scope == Namespace.ROOT_INODE || before != null && !before.counting();
        txn.put(quotaKey, new QuotaRecord(wanted.limitBytes(), wanted.limitInodes(), !known).encode());
        // The next change that a limit can refuse gets a new one.
        txn.delete(Keys.grant(reads.mount, scope));
        if (!known) {
            txn.delete(Keys.usage(reads.mount, scope));
        }
        putMount(txn, reads.mount, state.record(), before == null ? scopes : 0);
        return known ? new Step.Finished(quota(name, scope, wanted, usage(reads, scope))) : new Step.Counting();
    }

    /** Counts what is there since {@code begun} and finishes; null when somebody else began after that. */
    private Quota finish(String name, long scope, QuotaRecord wanted, long begun) {
        usage.of(mounts.number(runner.latest(), name), name).exact(scope, begun);
        return mounts.change(name, txn -> {
            NamespaceReads reads = mounts.reads(txn, name);
            byte[] quotaKey = Keys.quota(reads.mount, scope);
            if (txn.versionOf(quotaKey) != begun) {
                return null;
            }
            Mounts.State state = Mounts.state(txn, reads.mount, name);
            txn.put(quotaKey, wanted.encode());
            putMount(txn, reads.mount, state.record(), 0);
            return quota(name, scope, wanted, usage(reads, scope));
        }).value();
    }

    private static void requireScope(NamespaceReads reads, long scope) {
        if (!QuotaScope.isOwner(scope)) {
            reads.requireDirectory(scope);
        }
    }

    /** To be called when the quotas are as they will be. */
    private static void putMount(Txn txn, long mount, MountRecord record, int scopesDelta) {
        txn.put(Keys.mount(mount), record.withScopes(record.scopes() + scopesDelta)
                .withOwners(QuotaConfig.load(txn, mount, 0).hasOwners()).encode());
    }

    private static Quota quota(String mount, long scope, QuotaRecord limits, Usage used) {
        return new Quota(mount, scope, limits.limitBytes(), limits.limitInodes(), used.bytes(), used.inodes());
    }

    private Usage usage(NamespaceReads reads, long scope) {
        return usage.of(reads.mount, reads.mountName).at(scope, reads.view);
    }

    /** NOT_FOUND for a scope without a quota; the root always has a usage. */
    public Quota get(NamespaceReads reads, long scope) {
        QuotaRecord stored = SettingsRows.quota(reads.view, reads.mount, scope);
        if (stored == null && scope != Namespace.ROOT_INODE) {
            requireScope(reads, scope);
            throw new NamespaceException(Reason.NOT_FOUND,
                    "mount " + reads.mountName + " has no quota " + QuotaScope.describe(scope));
        }
        QuotaRecord record = stored == null
                ? new QuotaRecord(0, 0, false)
                : stored;
        return describe(reads, scope, record);
    }

    private Quota describe(NamespaceReads reads, long scope, QuotaRecord record) {
        return quota(reads.mountName, scope, record, usage(reads, scope));
    }

    /** By scope. */
    public List<Quota> list(NamespaceReads reads) {
        List<Quota> quotas = new ArrayList<>();
        QuotaConfig config = QuotaConfig.load(reads.view, reads.mount, 0);
        for (Map.Entry<Long, QuotaRecord> e : config.quotas.entrySet()) {
            quotas.add(describe(reads, e.getKey(), e.getValue()));
        }
        return quotas;
    }

    /** Finishes what a crash or a failure of the store interrupted. */
    public void finishCounting() {
        View view = runner.latest();
        for (Mounts.Registered mount : mounts.own(view)) {
            if (Mounts.state(view, mount.mount(), mount.name()).record().state() == Mount.State.RETIRED) {
                continue;
            }
            QuotaConfig config = QuotaConfig.load(view, mount.mount(), 0);
            for (Map.Entry<Long, QuotaRecord> e : config.quotas.entrySet()) {
                if (e.getValue().counting()) {
                    // A client may set other limits meanwhile, which must stay.
                    byte[] key = Keys.quota(mount.mount(), e.getKey());
                    byte[] interrupted = view.get(key);
                    set(mount.name(), e.getKey(),
                            new QuotaRecord(e.getValue().limitBytes(), e.getValue().limitInodes(), false),
                            txn -> Arrays.equals(txn.get(key), interrupted));
                }
            }
        }
    }
}
