package io.nokv.fsmeta.exec.quota;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.RecordedPaths;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sets, reads and lists quotas. The usage of a mount is always counted. Any other quota begins in steps, so that counting blocks nobody and misses
 * nothing:
 *
 * <pre>
 * 1. put the mount row, Q (counting) and a counter      every later change adds to the scope's counters
 * 2. count the scope at a later version                 the count and the counters differ by a constant
 * 3. add the difference; put Q and the mount row        the limits hold from this version on
 * </pre>
 *
 * Any executor may run steps 2 and 3, also several at once; the leader of the mount does in the background. Thread-safe.
 */
public final class Quotas {
    /** The result of step 1: whether it stored the limits, and the usage unless the scope has to be counted. */
    private record Begun(boolean stored, Optional<Usage> used) {}

    private final TxnRunner runner;
    private final ExecutorOptions options;
    private final ExecutorCounters counters;
    private final Attempts attempts;
    private final Mounts mounts;
    private final UsageReads usage;
    private final UsageConversion conversion;
    private final Allowances allowances;
    private final MountWorker worker;
    /** The number of {@link #set} calls in flight on this executor, by mount. They count their scopes themselves. */
    private final ConcurrentHashMap<Long, Integer> setting = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, QuotaConfig> newest = new ConcurrentHashMap<>();

    public Quotas(TxnRunner runner, ExecutorOptions options, ExecutorCounters counters, Attempts attempts,
            Mounts mounts, LedMounts led, UsageReads usage, UsageConversion conversion, Allowances allowances) {
        this.runner = runner;
        this.options = options;
        this.counters = counters;
        this.attempts = attempts;
        this.mounts = mounts;
        this.usage = usage;
        this.conversion = conversion;
        this.allowances = allowances;
        this.worker = led.worker("quotas", this::maintain, Topic.SETTINGS);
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

    public Quota set(String name, long scope, long limitBytes, long limitInodes) {
        return Objects.requireNonNull(set(name, scope, limitBytes, limitInodes, null));
    }

    /** Sets the limits of a quota if it still has those of {@code expected}, and returns whether it has. Two limits of 0 mean no quota. */
    public boolean compareAndSet(Quota expected, long limitBytes, long limitInodes) {
        return set(expected.mount(), expected.scope(), limitBytes, limitInodes, expected) != null;
    }

    private @Nullable Quota set(String name, long scope, long limitBytes, long limitInodes, @Nullable Quota expected) {
        if (limitBytes < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the byte limit of a quota must not be negative, but is " + limitBytes);
        }
        if (limitInodes < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the inode limit of a quota must not be negative, but is " + limitInodes);
        }
        counters.fenceUpdates.increment();
        QuotaRecord wanted = new QuotaRecord(limitBytes, limitInodes, false);
        long mount = mounts.number(runner.latest(), name);
        setting.merge(mount, 1, Integer::sum);
        try {
            return store(mount, name, scope, wanted, expected);
        } finally {
            setting.computeIfPresent(mount, (_, calls) -> calls == 1 ? null : calls - 1);
            // After a failure the quota may be stored but not counted, and so not enforced.
            worker.wake(new Mounts.Registered(name, mount));
        }
    }

    /** Returns null if the quota does not have the expected limits. */
    private @Nullable Quota store(long mount, String name, long scope, QuotaRecord wanted, @Nullable Quota expected) {
        conversion.convert(mount, name);
        Begun begun = mounts.change(name, txn -> expected == null || hasLimits(txn, mount, expected)
                ? new Begun(true, begin(txn, name, scope, wanted))
                : new Begun(false, Optional.empty())).value();
        if (!begun.stored) {
            return null;
        }
        Usage used = begun.used.orElseGet(() -> finish(mount, name, scope));
        redistribute(mount, scope);
        return quota(name, scope, wanted, used);
    }

    /** The limits hold even if this fails. The next write then does the same. */
    private void redistribute(long mount, long scope) {
        try {
            allowances.redistribute(mount, scope);
        } catch (NokvException e) {
            requireRetryable(NamespaceException.of(e));
        } catch (NamespaceException e) {
            requireRetryable(e);
        }
    }

    private static boolean hasLimits(View view, long mount, Quota expected) {
        QuotaRecord stored = Objects.requireNonNullElse(QuotaConfig.read(view, mount, expected.scope()),
                new QuotaRecord(0, 0, false));
        return stored.limitBytes() == expected.limitBytes() && stored.limitInodes() == expected.limitInodes();
    }

    /** Returns the usage, or nothing if the scope has to be counted before its limits hold. */
    private Optional<Usage> begin(Txn txn, String name, long scope, QuotaRecord wanted) {
        NamespaceReads reads = mounts.reads(txn, name);
        long mount = reads.mount;
        Mounts.State state = mounts.admit(txn, mount, name);
        requireScope(reads, scope);
        if (!QuotaScope.isOwner(scope)) {
            // A removal that commits meanwhile knows of no quota, and would leave this one behind.
            txn.check(Keys.inode(mount, scope));
        }
        QuotaRecord before = QuotaConfig.read(txn, mount, scope);
        ScopeCounters existing = ScopeCounters.read(txn, mount, scope);
        boolean isMount = scope == Namespace.ROOT_INODE;
        Optional<Usage> known = existing != null && (isMount || before != null && !before.counting())
                ? Optional.of(existing.used())
                : Optional.empty();
        boolean clear = wanted.limitBytes() == 0 && wanted.limitInodes() == 0;
        if (clear && known.isEmpty()) {
            known = Optional.of(usage.count(txn, mount, name, List.of(scope)).get(scope));
        }
        if (clear && before == null) {
            return known;
        }
        if (clear) {
            // Deleting the counters here would conflict with every concurrent change. They are swept later.
            txn.delete(Keys.quota(mount, scope));
            RecordedPaths.delete(txn, mount, OwnedKind.QUOTA, scope, "");
        } else {
            RecordedPaths paths = new RecordedPaths(reads, OwnedKind.QUOTA);
            paths.prune(txn, scope);
            paths.attach(txn, scope, "");
            txn.put(Keys.quota(mount, scope),
                    new QuotaRecord(wanted.limitBytes(), wanted.limitInodes(), known.isEmpty()).encode());
        }
        if (existing == null) {
            ScopeCounters.create(txn, mount, scope, Usage.NONE);
        } else {
            existing.revoke(txn);
        }
        putMount(txn, mount, state.record(), isMount ? 0 : clear ? -1 : before == null ? 1 : 0);
        return known;
    }

    /** Counts the scope and returns its usage. Limits that another call has set meanwhile stay, because that call is the later one. */
    private Usage finish(long mount, String name, long scope) {
        for (int attempt = 0; attempt <= options.attempts(); attempt++) {
            View view = runner.latest();
            QuotaRecord quota = QuotaConfig.read(view, mount, scope);
            if (quota == null) {
                requireScope(mounts.reads(view, name), scope);
                return Objects.requireNonNull(usage.count(view, mount, name, List.of(scope)).get(scope));
            }
            if (!quota.counting()) {
                return requireCounters(ScopeCounters.read(view, mount, scope), name, scope).used();
            }
            count(view, mount, name, List.of(scope));
        }
        throw new NamespaceException(Reason.CONFLICT,
                "the quota " + QuotaScope.describe(scope) + " is being changed concurrently; try again");
    }

    /** Completes the counters of scopes that are being counted in {@code view}, unless their quota has changed since. */
    private void count(View view, long mount, String name, List<Long> scopes) {
        Map<Long, ScopeCounters> partial = ScopeCounters.read(view, mount, scopes);
        Map<Long, Usage> counted = usage.count(view, mount, name, scopes);
        for (long scope : scopes) {
            Usage missing = counted.get(scope).minus(requireCounters(partial.get(scope), name, scope).used());
            byte[] key = Keys.quota(mount, scope);
            mounts.change(name, txn -> {
                QuotaRecord quota = QuotaConfig.read(txn, mount, scope);
                if (quota != null && txn.versionOf(key) <= view.version()) {
                    requireCounters(ScopeCounters.read(txn, mount, scope), name, scope).correct(txn, missing);
                    txn.put(key, new QuotaRecord(quota.limitBytes(), quota.limitInodes(), false).encode());
                    putMount(txn, mount, Mounts.state(txn, mount, name).record(), 0);
                }
                return null;
            });
        }
    }

    private static ScopeCounters requireCounters(@Nullable ScopeCounters found, String name, long scope) {
        if (found == null) {
            throw new NamespaceException(Reason.CORRUPTION, "the quota " + QuotaScope.describe(scope) + " of mount "
                    + name + " is damaged: it has no usage counters; remove it and set it again");
        }
        return found;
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

    /** NOT_FOUND for a scope without a quota; the root always has a usage. */
    public Quota get(NamespaceReads reads, long scope) {
        QuotaRecord record = QuotaConfig.read(reads.view, reads.mount, scope);
        if (record == null && scope != Namespace.ROOT_INODE) {
            requireScope(reads, scope);
            throw new NamespaceException(Reason.NOT_FOUND,
                    "mount " + reads.mountName + " has no quota " + QuotaScope.describe(scope));
        }
        QuotaRecord limits = record == null ? new QuotaRecord(0, 0, false) : record;
        return quota(reads.mountName, scope, limits,
                usage.of(reads.view, reads.mount, reads.mountName, QuotaConfig.of(scope, limits), scope));
    }

    /** By scope. */
    public List<Quota> list(NamespaceReads reads) {
        QuotaConfig config = QuotaConfig.load(reads.view, reads.mount, 0);
        Map<Long, Usage> used = usage.of(reads.view, reads.mount, reads.mountName, config, config.quotas.keySet());
        return config.quotas.entrySet().stream()
                .map(e -> quota(reads.mountName, e.getKey(), e.getValue(), used.get(e.getKey()))).toList();
    }

    /** Converts the usage rows of earlier releases, and leaves interrupted counts to the leader of each mount. */
    public void convertAll() {
        resume(mount -> conversion.convert(mount.mount(), mount.name()));
    }

    /** Converts the usage rows of earlier releases, and finishes interrupted counts. */
    public void maintainAll() {
        resume(this::maintain);
    }

    private void resume(Consumer<Mounts.Registered> work) {
        try {
            mounts.own(runner.latest()).forEach(work);
        } catch (NokvException e) {
            requireRetryable(NamespaceException.of(e));
        } catch (NamespaceException e) {
            requireRetryable(e);
        }
    }

    /** Throws {@code failure} unless it can pass, as when the store is full or unavailable. */
    static void requireRetryable(NamespaceException failure) {
        if (!failure.reason().retryable()) {
            throw failure;
        }
    }

    /** Converts the usage rows of earlier releases, finishes interrupted counts, and deletes the rows of removed quotas and finished jobs. */
    private long maintain(Mounts.Registered registered) {
        long mount = registered.mount();
        String name = registered.name();
        View view = runner.latest();
        if (!UsageConversion.isConverted(view, mount)) {
            conversion.convert(mount, name);
            view = runner.latest();
        }
        QuotaConfig config = QuotaConfig.load(view, mount, 0);
        sweep(view, mount, config);
        List<Long> counting = config.quotas.keySet().stream().filter(config::isCounting).toList();
        if (!counting.isEmpty() && !setting.containsKey(mount)
                && Mounts.state(view, mount, name).record().state() != Mount.State.RETIRED) {
            // A call of set that has just returned has completed its count since the view was taken.
            view = runner.latest();
            count(view, mount, name, counting.stream().filter(QuotaConfig.load(view, mount, 0)::isCounting).toList());
        }
        return BackgroundRounds.NEVER;
    }

    private void sweep(View view, long mount, QuotaConfig config) {
        List<Long> removed = new ArrayList<>();
        byte[] prefix = Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.COUNTER_LIST);
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                long scope = ((RowKey.CounterList) RowKey.parse(rows.key())).scope();
                if (scope != Namespace.ROOT_INODE && !config.quotas.containsKey(scope)) {
                    removed.add(scope);
                }
            }
        }
        for (long scope : removed) {
            attempts.run(txn -> {
                // A transaction that sets the quota again writes the counters, and so conflicts with this one.
                ScopeCounters unused = ScopeCounters.read(txn, mount, scope);
                if (unused != null && QuotaConfig.read(txn, mount, scope) == null) {
                    unused.delete(txn);
                }
                return null;
            });
        }
        for (UsageReservation reservation : UsageReservation.all(view, mount).keySet()) {
            if (!reservation.hasJob(view)) {
                attempts.run(txn -> {
                    reservation.release(txn);
                    return null;
                });
            }
        }
    }
}
