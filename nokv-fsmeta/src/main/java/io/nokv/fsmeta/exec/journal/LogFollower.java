package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import io.nokv.fsmeta.watch.JournalMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** Reads the change log from the head of one journal on, and appends the changes of its mount. After any failure it must be discarded. Not thread-safe. */
final class LogFollower {
    private static final System.Logger LOG = System.getLogger(LogFollower.class.getName());
    private static final int BATCH_EVENTS = 4_096;
    private static final int BATCH_COMMITS = 65_536;
    /** Readers check the log after the head, so the head moves after this many commits of other mounts. */
    private static final int MAX_FOREIGN_COMMITS = 1_000;
    /** The head holds back garbage collection, so it also moves at this interval. */
    private static final long HEAD_INTERVAL_MILLIS = 10_000;

    private final TxnRunner runner;
    private final Mounts.Registered mount;
    final JournalWriter writer;
    private HistoricalPaths paths;
    private final SizeLedger.Totals totals;
    private final Runnable afterFlush;
    /** The log has been read up to this version. */
    private long position;
    private int foreignCommits;
    /** The number of changes that the current commit has produced, and how many of them an earlier follower has stored. */
    private long produced;
    private long stored;

    /** @param afterFlush runs between the transactions of a long batch, and may throw to end it */
    LogFollower(TxnRunner runner, Mounts.Registered mount, StoredJournal journal, SizeLedger.Totals totals,
            Runnable afterFlush) {
        this.totals = totals;
        this.runner = runner;
        this.mount = mount;
        this.afterFlush = afterFlush;
        this.writer = new JournalWriter(runner, journal);
        this.paths = new HistoricalPaths(mount.name());
        this.position = journal.head().version();
        this.stored = journal.head().partial();
    }

    /** Returns the selection of the change log that the journal of a mount needs. */
    static LogFilter filter(long mount) {
        return new LogFilter(LogFilter.Kind.JOURNAL, List.of(Keys.mountPrefix(mount)));
    }

    /** Returns whether the journal has every commit up to {@code version}, as far as this follower knows. */
    boolean hasReached(long version) {
        return position >= version;
    }

    /** Resolves one batch of the commits up to {@code last}. Returns whether the mount had any. */
    boolean advance(long last) {
        if (position >= last) {
            return false;
        }
        try {
            return resolveBatch(last);
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD || !writer.isEmpty() || writer.head().version() > position
                    || canResumeAt(position, last)) {
                throw e;
            }
            skipLostCommits(last);
            return true;
        }
    }

    private boolean resolveBatch(long last) {
        List<LoggedCommit> commits = new ArrayList<>();
        List<FeedEvent> events = new ArrayList<>();
        long reached = last;
        try (CommitLog.Changes log = runner.commitLog().changes(filter(mount.mount()), position, last)) {
            for (int count = 1; reached == last && log.next(); count++) {
                byte[] annotation = log.annotation();
                JournalMark mark = JournalMark.of(annotation);
                boolean isOwn = mark != null && mark.mounts().contains(mount.mount());
                if (mark != null && isOwn) {
                    commits.add(new LoggedCommit(runner, mount, log.version(), mark, annotation));
                    events.addAll(commits.getLast().events);
                } else {
                    foreignCommits++;
                }
                if (events.size() >= BATCH_EVENTS || count >= BATCH_COMMITS || (isOwn && commits.getLast().isPaged())) {
                    reached = log.version();
                }
            }
        }
        if (!commits.isEmpty()) {
            resolve(commits, events);
        }
        position = reached;
        if (!commits.isEmpty() || foreignCommits >= MAX_FOREIGN_COMMITS
                || (position - writer.head().version()) >>> TxnRunner.LOGICAL_BITS >= HEAD_INTERVAL_MILLIS) {
            writer.flush(position, 0, 0);
            foreignCommits = 0;
        }
        return !commits.isEmpty();
    }

    private void resolve(List<LoggedCommit> commits, List<FeedEvent> events) {
        InodeStates states = prefetch(events, commits.getFirst(), commits.getLast());
        for (int i = 0; i < commits.size(); i++) {
            // The views of a commit can have caches, which must not outlive it.
            LoggedCommit commit = commits.set(i, null);
            SizeLedger sizes = new SizeLedger(commit, paths, totals, afterFlush);
            CommitResolver resolver = new CommitResolver(commit, paths,
                    change -> append(sizes.complete(change), commit.version));
            produced = 0;
            commit.forEachPage(
                    page -> resolver.resolve(page, commit.isPaged() ? prefetch(page, commit, commit) : states));
            resolver.finish();
            states.passed(commit.events);
            stored = 0;
        }
    }

    private InodeStates prefetch(List<FeedEvent> events, LoggedCommit first, LoggedCommit last) {
        paths.prefetch(events, last.after(), first.version - 1);
        return new InodeStates(events, first.before(), last.after());
    }

    private void append(JournalEntry change, long version) {
        if (++produced > stored) {
            writer.add(change);
            if (writer.isFull()) {
                writer.flush(version - 1, produced, 0);
                afterFlush.run();
            }
        }
    }

    private boolean canResumeAt(long version, long last) {
        try (CommitLog.Changes log = runner.commitLog().changes(filter(mount.mount()), version, last)) {
            log.next();
            runner.viewAt(version).get(Keys.mount(mount.mount()));
            return true;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return false;
        }
    }

    /** Continues where the change log begins. The backup of a cluster and a recovery keep the rows but not that log. */
    private void skipLostCommits(long last) {
        long kept = firstResumableVersion(last);
        boolean hasGap = writer.head().partial() > 0 || mayHaveChanged(position, kept);
        if (hasGap) {
            LOG.log(System.Logger.Level.WARNING, "the journal of mount " + mount.name()
                    + " lacks the changes between the versions " + position + " and " + kept
                    + ", which are not in the change log; its consumers must start again from a listing");
            writer.add(
                    new JournalEntry(0, kept, JournalEntry.Kind.GAP, JournalEntry.Cause.NONE, "", 0, null, null, null,
                            null, Map.of("after_version", Long.toString(position))));
        }
        writer.flush(kept, 0, hasGap ? kept : 0);
        position = kept;
        stored = 0;
        paths = new HistoricalPaths(mount.name());
    }

    /**
     * Each opening of a store invalidates a range of cursors, so a search up to {@code last} could end at any later opening, and skip commits that the
     * log has. The search therefore passes one invalid range at a time. Ranges overlap if a copy was marked as restored more than once.
     */
    private long firstResumableVersion(long last) {
        long from = position;
        long end = endOfInvalidRange(from, last);
        while (end < last && !canResumeAt(end, last)) {
            from = end;
            end = endOfInvalidRange(from, last);
        }
        return bisect(from, end, version -> canResumeAt(version, last));
    }

    /** Returns the opening that has invalidated {@code cursor}, or the beginning of the log if the cursor is older than that. */
    private long endOfInvalidRange(long cursor, long last) {
        return canResumeAt(cursor, cursor + 1)
                ? bisect(cursor, last, version -> !canResumeAt(cursor, version))
                : bisect(cursor, last, version -> canResumeAt(version, version + 1));
    }

    /** Returns the first version above {@code after} that satisfies {@code condition}, which is assumed to hold from there up to {@code last}. */
    private static long bisect(long after, long last, LongPredicate condition) {
        long low = after;
        long high = last;
        while (high - low > 1) {
            long middle = low + (high - low) / 2;
            if (condition.test(middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return high;
    }

    private boolean mayHaveChanged(long from, long to) {
        View now = runner.viewAt(to);
        try {
            View then = runner.viewAt(from);
            for (byte[] prefix : List.of(Keys.userPrefix(), Keys.settings(mount.mount(), RowKind.QUOTA),
                    Keys.settings(mount.mount(), RowKind.SNAPSHOT), Keys.settings(mount.mount(), RowKind.VIEW))) {
                if (!versions(then, prefix).equals(versions(now, prefix))) {
                    return true;
                }
            }
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return true;
        }
        // Every change, also a deletion, writes an entry, an inode or the state of a directory. The root of the unlinked open files does not count:
        // the first session creates it, and the journal omits sessions.
        byte[] orphans = Keys.groupPrefix(mount.mount(), Inodes.group(Inodes.ORPHANS));
        try (View.Rows rows = now.scan(Keys.groupPrefix(mount.mount(), Inodes.ROOT_GROUP),
                Bytes.prefixEnd(Keys.mountPrefix(mount.mount())), false)) {
            while (rows.next()) {
                boolean counts = rows.version() > from && !Bytes.startsWith(rows.key(), orphans);
                RowKey written = counts ? RowKey.parse(rows.key()) : null;
                if (written instanceof RowKey.Dentry || written instanceof RowKey.Inode
                        || written instanceof RowKey.Directory) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Long> versions(View view, byte[] prefix) {
        List<Long> versions = new ArrayList<>();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                versions.add(rows.version());
            }
        }
        return versions;
    }
}
