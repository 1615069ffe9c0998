package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.totals.SubtreeTotals;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The background work of the journals whose mounts this node leads: it resolves commits, advances consumers, enforces the retention, and deletes what
 * was dropped. Thread-safe.
 */
public final class JournalWorker {
    private static final System.Logger LOG = System.getLogger(JournalWorker.class.getName());
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** The pause after a round with commits. A longer one gives fuller pages. A reader on this node ends it. */
    private static final long BUSY_NANOS = 50 * NANOS_PER_MILLI;
    private static final long IDLE_NANOS = 200 * NANOS_PER_MILLI;
    private static final long UPKEEP_NANOS = 500 * NANOS_PER_MILLI;
    private static final long SWEEP_NANOS = 10_000 * NANOS_PER_MILLI;
    private static final int DELETES_PER_TRANSACTION = 2_000;

    /** The state of one journal between two rounds. */
    private final class Followed {
        final Mounts.Registered mount;
        final LogFollower follower;
        JournalSettings settings;
        long upkeepAt = ports.clock().monotonicNanos();
        long sweepAt = upkeepAt;

        Followed(Mounts.Registered mount, StoredJournal journal) {
            this.mount = mount;
            this.settings = journal.settings();
            this.follower = new LogFollower(runner, mount, journal, totals, () -> {
                if (worker.shouldStop(mount)) {
                    throw new NamespaceException(Reason.CANCELLED, "this node no longer writes the journal");
                }
                upkeep(this);
            });
        }
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final ExpiryClock expiry;
    private final Attempts attempts;
    private final Mounts mounts;
    private final JournaledMounts journaled;
    private final SizeLedger.Totals totals;
    private final MountWorker worker;
    private final Map<Long, Followed> followed = new ConcurrentHashMap<>();
    /** The mounts whose damage has been logged. */
    private final Set<Long> damaged = ConcurrentHashMap.newKeySet();

    public JournalWorker(TxnRunner runner, Ports ports, ExpiryClock expiry, Attempts attempts, Mounts mounts,
            JournaledMounts journaled, LedMounts led, SubtreeTotals totals) {
        this.totals = (reads, directory, tick) -> totals.read(reads, directory, null, tick);
        this.runner = runner;
        this.ports = ports;
        this.expiry = expiry;
        this.attempts = attempts;
        this.mounts = mounts;
        this.journaled = journaled;
        this.worker = led.worker("journal", this::round, Topic.JOURNALS, Topic.SETTINGS);
        led.whenLost(followed::remove);
    }

    /** Ends the pause before the next round, if this node leads the mount. */
    void wake(Mounts.Registered mount) {
        worker.wake(mount);
    }

    /** Returns the version above which some journal has not resolved the commits yet, or {@link Long#MAX_VALUE} if there is no journal. */
    public long oldestVersion(View view) {
        long oldest = Long.MAX_VALUE;
        for (Map.Entry<Long, JournalSettings> journal : journaled.at(view).entrySet()) {
            JournalKeys keys = new JournalKeys(journal.getKey(), journal.getValue().generation());
            oldest = Math.min(oldest, StoredJournal.head(view, keys).version());
        }
        return oldest;
    }

    private long round(Mounts.Registered mount) {
        Followed state = followed.remove(mount.mount());
        try {
            View view = runner.latest();
            JournalSettings settings = journaled.at(view).get(mount.mount());
            if (settings == null) {
                deleteRows(mount, Span.ofPrefix(JournalKeys.all(mount.mount())), view);
                return BackgroundRounds.NEVER;
            }
            if (mounts.cachedState(view, mount.mount(), mount.name()).record().purged()) {
                attempts.run(txn -> {
                    JournaledMounts.write(txn, mount.mount(), null);
                    return mount;
                });
                return 0;
            }
            if (state == null || state.settings.generation() != settings.generation()) {
                state = new Followed(mount, StoredJournal.read(view, mount.mount(), mount.name(), settings));
            }
            state.settings = settings;
            long pause = follow(state, view.version());
            followed.put(mount.mount(), state);
            return pause;
        } catch (NokvException e) {
            if (e.code() == FailureCode.CORRUPTION && damaged.add(mount.mount())) {
                LOG.log(System.Logger.Level.ERROR, "cannot continue the journal of mount " + mount.name()
                        + ", which holds back garbage collection until it is dropped: " + e.getMessage());
            }
            throw e;
        }
    }

    private long follow(Followed state, long last) {
        boolean isBusy = state.follower.advance(last);
        upkeep(state);
        return !state.follower.hasReached(last) ? 0 : isBusy ? BUSY_NANOS : IDLE_NANOS;
    }

    private void upkeep(Followed state) {
        long now = ports.clock().monotonicNanos();
        JournalWriter writer = state.follower.writer;
        JournalSettings settings = state.settings;
        if (now - state.upkeepAt < 0 && writer.head().bytes() <= settings.maxBytes()) {
            return;
        }
        state.upkeepAt = now + UPKEEP_NANOS;
        StoredJournal journal = new StoredJournal(runner.latest(), state.mount.name(), settings, writer.keys,
                writer.head());
        // First, so that a consumer does not expire over changes that it has finished or does not receive.
        Map<String, ConsumerRecord> consumers = journal.consumers();
        for (String name : consumers.keySet()) {
            boolean hasMore = true;
            while (hasMore) {
                hasMore = attempts.run(txn -> ConsumerProgress
                        .advance(txn, new StoredJournal(txn, journal.mountName(), settings, writer.keys, writer.head()),
                                name))
                        .value();
            }
        }
        // A journal is trimmed only from its start, so its later changes wait for the grace period too.
        long expired = expiry.graceLeftMillis(journal.view(),
                writer.head().completeAfter() >>> TxnRunner.LOGICAL_BITS) > 0
                        ? 0
                        : expiry.nowMillis(journal.view(), settings.retentionMillis()) - settings.retentionMillis();
        while (writer.trim(settings.maxBytes(), expired) && !worker.shouldStop(state.mount)) {
            ports.scheduler().makeWay();
        }
        if (now - state.sweepAt >= 0) {
            state.sweepAt = now + SWEEP_NANOS;
            sweep(state.mount, journal, consumers.values());
        }
    }

    /** Deletes the earlier generations of a journal, and the rows of dropped consumers. */
    private void sweep(Mounts.Registered mount, StoredJournal journal, Collection<ConsumerRecord> consumers) {
        JournalKeys keys = journal.keys();
        deleteRows(mount, new Span(JournalKeys.all(mount.mount()), keys.prefix()), journal.view());
        List<Long> ids = consumers.stream().map(ConsumerRecord::id).sorted().toList();
        for (byte[] prefix : keys.rowsOfConsumers()) {
            byte[] from = prefix;
            for (long id : ids) {
                byte[] own = new ByteWriter(prefix.length + Long.BYTES).raw(prefix).u64(id).toBytes();
                deleteRows(mount, new Span(from, own), journal.view());
                from = Bytes.prefixEnd(own);
            }
            deleteRows(mount, new Span(from, Bytes.prefixEnd(prefix)), journal.view());
        }
    }

    /** Deletes the rows that {@code view} has in a span. Rows that are written later can belong to a new journal or consumer. */
    private void deleteRows(Mounts.Registered mount, Span span, View view) {
        for (byte[] from = span.from(); !worker.shouldStop(mount);) {
            List<byte[]> keys = new ArrayList<>();
            try (View.Rows rows = view.scan(from, span.to(), false)) {
                while (keys.size() < DELETES_PER_TRANSACTION && rows.next()) {
                    keys.add(rows.key());
                }
            }
            if (keys.isEmpty()) {
                return;
            }
            attempts.run(txn -> {
                keys.forEach(txn::delete);
                return mount;
            });
            from = Bytes.successor(keys.getLast());
        }
    }
}
