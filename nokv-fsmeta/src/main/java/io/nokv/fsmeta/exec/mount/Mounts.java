package io.nokv.fsmeta.exec.mount;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.FenceRecord;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.RegistryRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.record.usage.CounterListRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The mounts: names to numbers, registration, retirement. A registration never changes, so the number of a name is kept
 * in memory for ever; the state is in {@link MountSettings}. Thread-safe.
 */
public final class Mounts {
    /** A name that paths ("mount:/a"), URLs and files can carry. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}");

    private static final int ROOT_MODE = 0755;

    /** @param since the version of the registration: readers of older versions do not see the mount */
    private record Known(long mount, long since) {}

    /**
     * The row of a mount.
     *
     * @param version of the row; 0 when the reading transaction wrote it
     */
    public record State(MountRecord record, long version) {}

    private final TxnRunner runner;
    private final Ports ports;

    private final ExecutorCounters executorCounters;
    private final Attempts attempts;
    private final MountSettings settings;
    private final TopicCache<List<Registered>> registry;
    private final ExecutorCounters counters;
    private final ConcurrentHashMap<String, Known> known = new ConcurrentHashMap<>();
    private volatile BinaryOperator<String> blobStores = (_, _) -> "";
    private volatile MountDefaultsRecord configured = MountDefaultsRecord.NONE;

    public Mounts(TxnRunner runner, Ports ports, ExecutorCounters executorCounters, Attempts attempts,
            MountSettings settings) {
        this.runner = runner;
        this.ports = ports;

        this.executorCounters = executorCounters;
        this.attempts = attempts;
        this.settings = settings;
        this.registry = new TopicCache<>(runner, Topic.REGISTRY.of(Keys.SYSTEM_MOUNT));
        this.counters = executorCounters;
    }

    /** The reads of a mount at the view's version. MOUNT_NOT_FOUND. */
    public NamespaceReads reads(View view, String name) {
        return new NamespaceReads(view, number(view, name), name);
    }

    /** Returns the number of a mount. MOUNT_NOT_FOUND. */
    public long number(View view, String name) {
        Known cached = known.get(name);
        if (cached != null && cached.since <= view.version()) {
            counters.mountCacheHits.increment();
            return cached.mount;
        }
        counters.mountCacheMisses.increment();

        byte[] key = Keys.registry(name.getBytes(StandardCharsets.UTF_8));
        View.Versioned row = key.length > 1_024 ? null : registration(view, key);
        if (row == null) {
            counters.mountRejects.increment();
            throw new NamespaceException(Reason.MOUNT_NOT_FOUND, "there is no mount " + name);
        }
        long number = NamespaceReads.decoded(key, row.value(), RegistryRecord::decode).mount();
        if (row.version() != 0) {
            known.putIfAbsent(name, new Known(number, row.version()));
        }
        return number;
    }

    /** The history of the names may be gone where a snapshot has kept that of a mount in a region of its own. */
    private View.Versioned registration(View view, byte[] key) {
        try {
            return view.getVersioned(key);
        } catch (NokvException e) {
            View.Versioned row = e.code() == FailureCode.VERSION_TOO_OLD
                    ? runner.latest().getVersioned(key)
                    : null;
            if (row == null || row.version() > view.version()) {
                throw e;
            }
            return row;
        }
    }

    public static State state(View view, long mount, String name) {
        byte[] key = Keys.mount(mount);
        View.Versioned row = SettingsRows.mount(view, mount);
        if (row == null) {
            throw new NamespaceException(Reason.CORRUPTION, "mount " + name
                    + " is damaged: it is registered but has no state row; run nokv fsck");
        }
        return new State(NamespaceReads.decoded(key, row.value(), MountRecord::decode), row.version());
    }

    /** As {@link #state}, from the cache if possible. */
    public State cachedState(View view, long mount, String name) {
        return settings.state(view, mount, name);
    }

    /** Returns the number of a mount if it is cached, and otherwise 0. */
    public long cachedNumber(String name) {
        Known cached = known.get(name);
        return cached == null ? 0 : cached.mount;
    }

    /** The state of a mount that takes changes, for a transaction that changes its rows; it checks this one at its commit. */
    public State admit(Txn txn, long mount, String name) {
        State state = active(state(txn, mount, name), name);
        txn.check(Keys.mount(mount));
        return state;
    }

    /** The settings with which a transaction changes the namespace; they go to {@link MountSettings#prepareCommit} with it. */
    public State settings(Txn txn, long mount, String name, boolean reclaiming) {
        State state = settings.state(txn, mount, name);
        return reclaiming && state.record.purged() ? state : active(state, name);
    }

    /** Returns whether a mount has an option. It uses the cached settings, and so usually reads no row. */
    public boolean has(NamespaceReads reads, MountOption option) {
        return settings.state(reads.view, reads.mount, reads.mountName).record.has(option);
    }

    /** Implements {@link io.nokv.fsmeta.api.LocalNamespace#privateEntries}. A missing mount has none. */
    public PrivateEntries privateEntries(String name) {
        MountRecord record = newest(name);
        return record == null ? PrivateEntries.NONE : record.privateEntries();
    }

    /** Implements {@link io.nokv.fsmeta.api.LocalNamespace#sharesHistory}. */
    public boolean sharesHistory(String name) {
        MountRecord record = newest(name);
        return record != null && record.sharesHistory();
    }

    private MountRecord newest(String name) {
        try {
            long cached = cachedNumber(name);
            return settings.newest(cached != 0 ? cached : number(runner.latest(), name), name).record;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private State active(State state, String name) {
        if (state.record.state() == Mount.State.RETIRED) {
            counters.mountRejects.increment();
            throw retired(name);
        }
        return state;
    }

    /** Runs {@code body} in transactions, which may put the mount's row and quotas, until one commits. */
    public <T> Attempts.Done<T> change(String name, Function<Txn, T> body) {
        return attempts.run(body, txn -> {
            long number = number(txn, name);
            return settings.prepareCommit(txn, number, name)
                    ? txn.commit()
                    : new CommitOutcome.Conflict(Keys.mount(number));
        });
    }

    private static NamespaceException retired(String name) {
        return new NamespaceException(Reason.MOUNT_RETIRED, "mount " + name + " is retired");
    }

    public Mount mount(View view, String name) {
        return describe(name, cachedState(view, number(view, name), name).record);
    }

    private static Mount describe(String name, MountRecord r) {
        return new Mount(name, Namespace.ROOT_INODE, r.schemaVersion(), r.state(), r.registeredAtMillis(),
                r.retiredAtMillis(), r.storage(), r.options());
    }

    /** A registered name and its number. */
    public record Registered(String name, long mount) {}

    /** Returns all mounts in name order, from the cache if possible. */
    public List<Registered> own(View view) {
        return registry.get(view.version(), () -> List.copyOf(registered(view)));
    }

    /** Reads all mounts, in name order. */
    public static List<Registered> registered(View view) {
        byte[] prefix = Keys.registryPrefix();
        List<Registered> out = new ArrayList<>();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                String name = ((RowKey.Registry) RowKey.parse(key)).name();
                out.add(new Registered(name,
                        NamespaceReads.decoded(key, rows.value(), RegistryRecord::decode).mount()));
            }
        }
        return out;
    }

    /** In name order. */
    public List<Mount> list(View view) {
        List<Mount> mounts = new ArrayList<>();
        for (Registered registered : own(view)) {
            mounts.add(describe(registered.name, cachedState(view, registered.mount, registered.name).record));
        }
        return mounts;
    }

    public Mount register(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new NamespaceException(Reason.INVALID_NAME,
                    "invalid mount name " + Bytes.show(name.getBytes(StandardCharsets.UTF_8))
                            + "; use 1 to 128 characters from A-Z a-z 0-9 _ . -, not starting with . or -");
        }
        return attempts.run(txn -> register(txn, name)).value();
    }

    private Mount register(Txn txn, String name) {

        byte[] registryKey = Keys.registry(name.getBytes(StandardCharsets.UTF_8));
        byte[] registered = txn.get(registryKey);
        if (registered != null) {
            long number = NamespaceReads.decoded(registryKey, registered, RegistryRecord::decode).mount();

            MountRecord existing = state(txn, number, name).record;
            if (existing.state() == Mount.State.RETIRED) {
                throw retired(name);
            }
            return describe(name, existing);
        }
        byte[] fenceKey = Keys.mountFence();
        byte[] fence = txn.get(fenceKey);
        FenceRecord before = fence == null
                ? new FenceRecord(1)
                : NamespaceReads.decoded(fenceKey, fence, FenceRecord::decode);
        if (before.next() == 1) {
            // The first mount tells a new database from one that an earlier release has created.
            txn.put(Keys.exactSnapshots(), MarkerRecord.encode(RowKind.EXACT_SNAPSHOTS));
        }
        long number = before.next();
        txn.put(fenceKey, new FenceRecord(number + 1, before.rowLocksInUse()).encode());
        txn.insert(registryKey, new RegistryRecord(number).encode());
        return found(txn, number, name);
    }

    private Mount found(Txn txn, long number, String name) {
        long nowNs = ports.clock().wallNanos();
        MountRecord record = new MountRecord(Mount.State.ACTIVE, MountRecord.SCHEMA_VERSION,
                Math.floorDiv(nowNs, 1_000_000), 0, 0, false);
        MountDefaultsRecord defaults = completedDefaults(txn);
        MountStorage storage = defaults.storage();
        record = record.withOptions(defaults.options()).withStorage(
                storage.withBlobStore(blobStores.apply(storage.blobStore(), name + "-" + record.registeredAtMillis())));
        txn.insert(Keys.mount(number), record.encode());
        Topic.REGISTRY.announce(txn, Keys.SYSTEM_MOUNT);
        // The original of a restored database may have had a mount of this name.
        RestoreRecord.Skip skip = Restores.last(txn).total();
        txn.insert(Keys.groupFence(number), SkippedNumbers.ofNewMount(skip).encode());
        InodeBody root = new InodeBody(FileType.DIRECTORY, ROOT_MODE, defaults.rootUid(), defaults.rootGid(), 0, 0,
                nowNs, 0, 0, nowNs, null,
                false);
        txn.insert(Keys.inode(number, Namespace.ROOT_INODE), new InodeRecord.Whole(root, 0, 0).encode());
        txn.insert(Keys.directory(number, Namespace.ROOT_INODE),
                SkippedNumbers.after(DirectoryState.empty(Namespace.ROOT_INODE, nowNs, nowNs), skip).encode());
        txn.insert(Keys.counterList(number, Namespace.ROOT_INODE), CounterListRecord.FIRST.encode());
        txn.insert(Keys.usageCounter(number, Keys.MOUNT_GROUP, Namespace.ROOT_INODE),
                UsageCounter.ofNewMount().encode());
        return describe(name, record);
    }

    /** Returns the settings of new mounts. */
    public static MountDefaultsRecord defaults(View view) {
        byte[] key = Keys.mountDefaults();
        byte[] row = view.get(key);
        return row == null
                ? MountDefaultsRecord.NONE
                : NamespaceReads.decoded(key, row, MountDefaultsRecord::decode);
    }

    public MountDefaultsRecord setDefaults(MountDefaultsRecord defaults) {
        return attempts.run(txn -> {
            txn.put(Keys.mountDefaults(), defaults.encode());
            return defaults;
        }).value();
    }

    /** Returns the stored settings of new mounts, with the configured ones in place of those that an earlier release has left unset. */
    public MountDefaultsRecord completedDefaults(View view) {
        return defaults(view).completedBy(configured);
    }

    public void createWith(MountDefaultsRecord settings, BinaryOperator<String> factory) {
        configured = settings;
        blobStores = factory;
    }

    public Mount retire(String name) {
        return change(name, txn -> {
            long number = number(txn, name);
            MountRecord before = state(txn, number, name).record;
            if (before.state() == Mount.State.RETIRED) {
                return describe(name, before);
            }
            MountRecord after = before.retired(ports.clock().wallMillis());
            txn.put(Keys.mount(number), after.encode());
            return describe(name, after);
        }).value();
    }

    public Mount setStorage(String name, MountStorage storage) {
        storage.validate();
        return change(name, txn -> {
            long number = number(txn, name);
            MountRecord after = state(txn, number, name).record.withStorage(storage);
            txn.put(Keys.mount(number), after.encode());
            return describe(name, after);
        }).value();
    }

    public Mount setOption(String name, MountOption option, boolean enabled) {
        return change(name, txn -> {
            long number = number(txn, name);
            MountRecord before = state(txn, number, name).record;
            Set<MountOption> options = EnumSet.allOf(MountOption.class);
            options.removeIf(one -> !(one == option ? enabled : before.has(one)));
            MountRecord after = before.withOptions(options);
            if (option == MountOption.PRIVATE_FILES && enabled != before.has(option)) {
                // Changes without the option have not recorded which entries are private.
                after = after.withPrivateEntries(enabled ? PrivateEntries.DIRECTORIES : PrivateEntries.NONE)
                        .withSharedHistory(false);
            }
            txn.put(Keys.mount(number), after.encode());
            return describe(name, after);
        }).value();
    }

    public Mount purge(String name) {
        return change(name, txn -> {
            long number = number(txn, name);
            MountRecord before = state(txn, number, name).record;
            if (before.state() != Mount.State.RETIRED) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "cannot purge mount " + name + " while it is active; retire it first");
            }
            txn.put(Keys.mount(number), before.asPurged().encode());
            return describe(name, before);
        }).value();

    }
}
