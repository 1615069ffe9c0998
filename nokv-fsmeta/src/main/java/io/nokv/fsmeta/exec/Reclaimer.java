package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.NamespaceReads.Found;
import io.nokv.fsmeta.record.DentryRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.MountRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Gives back the space of removed trees and purged mounts in the background. What was long enough in the trash leaves it whole, in one step; then its entries
 * go, those below a directory before it, in small transactions with pauses between them. Where it is stands in the rows alone: whoever opens
 * the namespace next goes on. Thread-safe.
 */
final class Reclaimer {
    private static final int STEPS = 64;
    /** Pauses are so much longer than the work between them. */
    private static final int REST = 3;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MOST_MILLIS = 3_600_000;
    /** So long an unfinished copy can be gone on with, whatever the trash keeps. */
    private static final long COPY_MILLIS = 24 * 3_600_000L;

    /** A directory whose entries go. */
    private static final class Level {
        /** Null for the root. */
        final Found directory;
        final long inode;
        private final Deque<Found> page = new ArrayDeque<>();
        private FileName after;
        private boolean more = true;

        Level(Found directory, long inode) {
            this.directory = directory;
            this.inode = inode;
        }

        /** Null at the end. */
        Found next(Supplier<NamespaceReads> latest) {
            if (page.isEmpty() && more) {
                DirectoryListing.Page read = DirectoryListing.read(latest.get(), inode, after, Limits.BATCH);
                page.addAll(read.dentries());
                more = read.more();
                after = page.isEmpty() ? null : page.peekLast().name();
            }
            return page.poll();
        }
    }

    private final Core core;
    private final BackgroundRounds rounds;

    Reclaimer(Core core) {
        this.core = core;
        this.rounds = new BackgroundRounds(core.ports.scheduler(), "trash", this::pass);
    }

    /** Something was removed, or may have been before the namespace was opened. */
    void wake() {
        if (core.options.trashMillis() != Long.MAX_VALUE) {
            rounds.wake();
        }
    }

    /** Waits until all that is due is gone. */
    void await() {
        rounds.await();
    }

    /** Waits for the transaction under way. */
    void close() {
        rounds.close();
    }

    /** Does what is due in all mounts. Answers in how many nanoseconds more will be. */
    private long pass() {
        long due = NEVER;
        try {
            View view = core.runner.latest();
            for (Mounts.Registered mount : core.mounts.own(view)) {
                NamespaceReads reads = new NamespaceReads(view, mount.mount(), mount.name());
                boolean used = reads.directory(Inodes.TRASH) != null || reads.directory(Inodes.RECLAIMED) != null;
                MountRecord settings = Mounts.state(view, mount.mount(), mount.name()).record();
                if (settings.purged()) {
                    List.of(Namespace.ROOT_INODE, Inodes.TRASH, Inodes.RECLAIMED).forEach(root -> reclaim(mount, root));
                } else if (used && settings.state() == Mount.State.ACTIVE) {
                    due = Math.min(due, expire(mount));
                    reclaim(mount, Inodes.RECLAIMED);
                }
            }
            return due == NEVER ? BackgroundRounds.NEVER : Math.min(due, MOST_MILLIS) * NANOS_PER_MILLI;
        } catch (NokvException | NamespaceException e) {
            // Others changed the same, or the store takes no writes now.
            return BackgroundRounds.RETRY_NANOS;
        }
    }

    private NamespaceReads latest(Mounts.Registered mount) {
        return new NamespaceReads(core.runner.latest(), mount.mount(), mount.name());
    }

    /** What is in the trash is sorted by the time of its removal. */
    private long expire(Mounts.Registered mount) {
        if (latest(mount).directory(Inodes.TRASH) == null) {
            return NEVER;
        }
        long due = NEVER;
        Level trash = new Level(null, Inodes.TRASH);
        for (Found next = trash.next(() -> latest(mount)); next != null
                && !rounds.isClosed(); next = trash.next(() -> latest(mount))) {
            long removedAt = ((DentryRecord.Embedded) next.record()).body().createdNs() / NANOS_PER_MILLI;
            boolean isCopy = next.name().toString().contains(SubtreeClone.MARK);
            long kept = isCopy ? Math.max(core.options.trashMillis(), COPY_MILLIS) : core.options.trashMillis();
            long left = removedAt + kept - core.ports.clock().wallMillis();
            if (left > 0 && !isCopy) {
                return Math.min(due, left);
            }
            if (left > 0) {
                due = Math.min(due, left);
                continue;
            }
            apply(List.of(new Mutation.RemoveSubtree(mount.name(), Inodes.TRASH, next.name())));
        }
        return due;
    }

    private void reclaim(Mounts.Registered mount, long root) {
        if (latest(mount).directory(root) == null) {
            return;
        }
        List<Mutation> steps = new ArrayList<>();
        Deque<Level> levels = new ArrayDeque<>();
        levels.push(new Level(null, root));
        while (!levels.isEmpty() && !rounds.isClosed()) {
            Found next = levels.peek().next(() -> latest(mount));
            if (next != null && next.isDirectory()) {
                levels.push(new Level(next, next.inode()));
                continue;
            }
            Found gone = next == null ? levels.pop().directory : next;
            if (gone != null) {
                steps.add(gone.isDirectory()
                        ? new Mutation.RemoveDir(mount.name(), gone.parent(), gone.name())
                        : new Mutation.Unlink(mount.name(), gone.parent(), gone.name()));
            }
            if (steps.size() == STEPS || levels.isEmpty()) {
                apply(steps);
                steps.clear();
            }
        }
    }

    private void apply(List<Mutation> steps) {
        if (steps.isEmpty()) {
            return;
        }
        long began = core.ports.clock().monotonicNanos();
        ChangeSet[] changes = new ChangeSet[1];
        core.attempts.run(txn -> {
            changes[0] = new ChangeSet(core, txn).reclaiming();
            for (Mutation step : steps) {
                core.ports.scheduler().makeWay();
                changes[0].apply(step);
            }
            return null;
        }, _ -> changes[0].commit());
        core.ports.scheduler().pause(REST * (core.ports.clock().monotonicNanos() - began));
    }
}
