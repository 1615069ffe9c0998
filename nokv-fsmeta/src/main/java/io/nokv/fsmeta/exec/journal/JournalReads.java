package io.nokv.fsmeta.exec.journal;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.record.journal.JournalHead;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.JournalMark;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the journals at the latest version. A journal trails the commits, so a reader at one version needs the pages that were written after it.
 * Thread-safe.
 */
public final class JournalReads {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long MAX_POLL_NANOS = 20 * NANOS_PER_MILLI;
    /** The longest wait of a query for the journal, and of a call that has a use for an earlier state. */
    private static final long QUERY_WAIT_NANOS = 300_000 * NANOS_PER_MILLI;
    static final long SHORT_WAIT_NANOS = 1_000 * NANOS_PER_MILLI;
    /** A journal that trails by this time counts as stalled. */
    private static final long STALLED_MILLIS = 10_000;

    /** The result of {@link #lastUnresolved} while the change log does not reach back to the head. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final TxnRunner runner;
    private final Ports ports;
    private final ExecutorCounters counters;
    private final Mounts mounts;
    private final JournaledMounts journaled;
    private final JournalWorker worker;

    public JournalReads(TxnRunner runner, Ports ports, ExecutorCounters counters, Mounts mounts,
            JournaledMounts journaled, JournalWorker worker) {
        this.runner = runner;
        this.ports = ports;
        this.counters = counters;
        this.mounts = mounts;
        this.journaled = journaled;
        this.worker = worker;
    }

    @Nullable
    StoredJournal find(View view, String mount) {
        long number = mounts.number(view, mount);
        JournalSettings settings = journaled.at(view).get(number);
        return settings == null ? null : StoredJournal.read(view, number, mount, settings);
    }

    StoredJournal require(View view, String mount) {
        StoredJournal journal = find(view, mount);
        if (journal == null) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "mount " + mount
                            + " has no journal; an administrator can start one with INSERT INTO nokv.journals");
        }
        return journal;
    }

    /** Returns the journal once it has all commits up to {@code version}, or null if that takes longer than {@code nanos}. */
    @Nullable
    StoredJournal await(String mount, long version, long nanos, Runnable tick) {
        long start = ports.clock().monotonicNanos();
        StoredJournal journal = require(runner.latest(), mount);
        long last = Math.min(version, journal.view().version());
        long needed = lastUnresolved(journal, last);
        if (journal.head().version() < needed) {
            worker.wake(new Mounts.Registered(mount, journal.keys().mount()));
        }
        for (long pause = NANOS_PER_MILLI; journal.head().version() < needed; pause = Math.min(2 * pause,
                MAX_POLL_NANOS)) {
            if (ports.clock().monotonicNanos() - start >= nanos) {
                return null;
            }
            tick.run();
            ports.scheduler().pause(pause);
            journal = require(runner.latest(), mount);
            needed = needed == UNKNOWN ? lastUnresolved(journal, last) : needed;
        }
        return journal;
    }

    /** Returns a version up to {@code last} that the head must reach, or 0 if no commit after the head concerns the journal. */
    private long lastUnresolved(StoredJournal journal, long last) {
        if (journal.head().version() >= last) {
            return 0;
        }
        long needed = 0;
        try (CommitLog.Changes log = runner.commitLog().changes(LogFollower.filter(journal.keys().mount()),
                journal.head().version(), last)) {
            while (log.next()) {
                if (concerns(log, journal)) {
                    needed = log.version();
                }
            }
            return needed;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return UNKNOWN;
        }
    }

    /** Returns the journals for a view at {@code version}. */
    public JournalView at(long version) {
        return new JournalView() {
            @Override
            public @Nullable JournalInfo info(String mount) {
                return translated(() -> {
                    StoredJournal journal = recent(mount, version);
                    return journal == null ? null : journal.info();
                });
            }

            @Override
            public Rows<JournalEntry> scan(String mount, JournalQuery query, Runnable tick) {
                return translated(() -> JournalReads.this.scan(mount, query, version, tick));
            }

            @Override
            public List<JournalConsumer> consumers(String mount) {
                return translated(() -> {
                    StoredJournal journal = recent(mount, version);
                    return journal == null ? List.of() : describeAll(journal, version);
                });
            }

            @Override
            public @Nullable JournalConsumer definition(String mount, String consumer) {
                return translated(() -> {
                    StoredJournal journal = find(runner.latest(), mount);
                    ConsumerRecord record = journal == null ? null : journal.consumer(consumer);
                    return record == null
                            ? null
                            : described(mount, consumer, record, 0, 0, false, false, FailedAttempts.NONE);
                });
            }

            @Override
            public Rows<SetAsideChange> setAside(String mount, String consumer) {
                return translated(() -> {
                    StoredJournal journal = find(runner.latest(), mount);
                    ConsumerRecord record = journal == null ? null : journal.consumer(consumer);
                    return journal == null || record == null
                            ? noRows()
                            : retaining(journal,
                                    () -> SetAsideChanges.scan(new OpenConsumer(journal, consumer, record)));
                });
            }
        };
    }

    /** Returns the journal after a short wait for the commits up to {@code version}, or null if the mount has none. */
    private @Nullable StoredJournal recent(String mount, long version) {
        StoredJournal journal = find(runner.latest(), mount);
        return journal == null
                ? null
                : Objects.requireNonNullElse(await(mount, version, SHORT_WAIT_NANOS, () -> {}), journal);
    }

    private Rows<JournalEntry> scan(String mount, JournalQuery query, long version, Runnable tick) {
        long last = Math.min(version, query.lastVersion());
        StoredJournal journal = await(mount, last, QUERY_WAIT_NANOS, tick);
        if (journal == null) {
            throw new NamespaceException(Reason.TIMEOUT,
                    "the journal of mount " + mount + " has not reached version " + last + " in time; try again");
        }
        JournalHead head = journal.head();
        // A reader that pages by id has seen the change with that id, and every earlier one.
        boolean isComplete = query.afterVersion() >= head.completeAfter()
                || query.afterId() >= Math.max(head.trimmedId(), head.completeAfter());
        if (query.requiresComplete() && !isComplete) {
            throw incomplete(journal, query.afterVersion());
        }
        return retaining(journal, () -> new JournalScan(journal, new JournalQuery(query.afterId(), query.lastId(),
                query.afterVersion(), Math.min(last, head.version()), query.pathPrefix(), query.user(), false), tick,
                counters.journalRowsRead::add));
    }

    private static <T> Rows<T> noRows() {
        return new Rows<>() {
            @Override
            public @Nullable T next() {
                return null;
            }

            @Override
            public void close() {}
        };
    }

    /** Opens a scan, and keeps the journal's version readable until it is closed. */
    private <T> Rows<T> retaining(StoredJournal journal, Supplier<Rows<T>> open) {
        History.Retention hold = runner.history().retain(journal.view().version(), "journal query");
        try {
            Rows<T> scan = open.get();
            return new Rows<>() {
                @Override
                public @Nullable T next() {
                    return translated(scan::next);
                }

                @Override
                public void close() {
                    scan.close();
                    hold.close();
                }
            };
        } catch (RuntimeException | Error e) {
            hold.close();
            throw e;
        }
    }

    static NamespaceException incomplete(StoredJournal journal, long version) {
        return new NamespaceException(Reason.WATCH_EXPIRED,
                "the journal of mount " + journal.mountName() + " lacks changes after version " + version
                        + "; it is complete after version " + journal.head().completeAfter()
                        + ". List the files again, and continue from the version of that listing");
    }

    private List<JournalConsumer> describeAll(StoredJournal journal, long version) {
        long stalled = stalledMillis(journal, Math.min(version, journal.view().version()));
        return journal.consumers().entrySet().stream()
                .map(each -> describe(journal, each.getKey(), each.getValue(), stalled)).toList();
    }

    /** Returns the age of the oldest commit up to {@code last} that a stalled journal lacks, or 0. Any consumer may be waiting for that commit. */
    private long stalledMillis(StoredJournal journal, long last) {
        long now = ports.clock().wallMillis();
        long end = Math.min(last, (now - STALLED_MILLIS) << TxnRunner.LOGICAL_BITS);
        if (journal.head().version() >= end) {
            return 0;
        }
        try (CommitLog.Changes log = runner.commitLog().changes(LogFollower.filter(journal.keys().mount()),
                journal.head().version(), last)) {
            while (log.next() && log.version() <= end) {
                if (concerns(log, journal)) {
                    return now - (log.version() >>> TxnRunner.LOGICAL_BITS);
                }
            }
            return 0;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return now - (journal.head().version() >>> TxnRunner.LOGICAL_BITS);
        }
    }

    private static boolean concerns(CommitLog.Changes log, StoredJournal journal) {
        JournalMark mark = JournalMark.of(log.annotation());
        return mark != null && mark.mounts().contains(journal.keys().mount());
    }

    /** @param minLagMillis the lag of the journal itself */
    JournalConsumer describe(StoredJournal journal, String name, ConsumerRecord consumer, long minLagMillis) {
        long position = consumer.lowestUnfinished();
        long since = position;
        boolean expired = journal.hasOvertaken(consumer);
        FailedAttempts failures = FailedAttempts.NONE;
        if (!expired) {
            try (ConsumerProgress progress = new ConsumerProgress(journal, consumer)) {
                ConsumerProgress.Item requeued = progress.nextRequeued(_ -> false);
                ConsumerProgress.Item first = progress.next(ClaimRecord::isFinished);
                position = first == null ? 0 : first.change().id();
                since = first == null ? 0 : first.change().version();
                expired = first != null && first.change().kind() == JournalEntry.Kind.GAP;
                failures = Stream.of(requeued, first).filter(Objects::nonNull).map(item -> item.state().failures())
                        .filter(each -> !each.error().isEmpty()).findFirst().orElse(failures);
            }
        }
        long lag = since == 0 ? 0 : ports.clock().wallMillis() - (since >>> TxnRunner.LOGICAL_BITS);
        return described(journal.mountName(), name, consumer, position, Math.max(lag, minLagMillis), expired,
                isDirectoryGone(journal.reads(), consumer), failures);
    }

    private static boolean isDirectoryGone(NamespaceReads reads, ConsumerRecord consumer) {
        long directory = consumer.directory();
        if (directory != Namespace.ROOT_INODE
                && (reads.inode(directory) == null || reads.rootOf(directory) != Namespace.ROOT_INODE)) {
            return true;
        }
        byte[] path = consumer.path();
        for (int start = 0, end = 0; start < path.length; start = ++end) {
            while (end < path.length && path[end] != '/') {
                end++;
            }
            NamespaceReads.Found entry = reads.dentry(directory, FileName.ofRange(path, start, end));
            if (entry == null || !entry.isDirectory()) {
                return true;
            }
            directory = entry.inode();
        }
        return false;
    }

    private static JournalConsumer described(String mount, String name, ConsumerRecord consumer, long position,
            long lagMillis, boolean expired, boolean directoryGone, FailedAttempts failures) {
        return new JournalConsumer(mount, name, consumer.directory(), consumer.afterVersion(), consumer.audit(),
                position, lagMillis, expired, NameEscapes.escape(consumer.path()), consumer.options(), directoryGone,
                consumer.setAside().changes(), failures);
    }

    private static <T extends @Nullable Object> T translated(Supplier<T> action) {
        try {
            return action.get();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }
}
