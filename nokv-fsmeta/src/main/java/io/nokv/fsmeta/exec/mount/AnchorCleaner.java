package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Unlists the {@link Anchors} that no longer start a region and have no rows. Without it, the cost of the blob collector and of the end of a session
 * would grow with every split that the cluster has ever made.
 *
 * <p>A first transaction marks the anchor as leaving, which fails the writers that rely on its row. A second one deletes the row if the anchor is
 * still empty. A later writer lists the anchor again, and so conflicts with the second. Thread-safe.
 */
public final class AnchorCleaner {
    private static final String WORKER = "anchor-cleaner";
    private static final long MIN_WAIT_MILLIS = 2_000;
    private static final long MAX_WAIT_MILLIS = 600_000;
    private static final List<RowKind> KINDS = List.of(RowKind.SESSION_FILE, RowKind.DROP, RowKind.UPLOAD);

    private final TxnRunner runner;
    private final Attempts attempts;

    private AnchorCleaner(TxnRunner runner, Attempts attempts) {
        this.runner = runner;
        this.attempts = attempts;
    }

    /** Adds the cleaner to the work of each mount's leader, for a store in which splits keep adding anchors. */
    public static void runPeriodically(TxnRunner runner, Attempts attempts, LedMounts led) {
        AnchorCleaner cleaner = new AnchorCleaner(runner, attempts);
        led.worker(WORKER, mount -> {
            View view = runner.latest();
            cleaner.pass(view, mount.mount());
            return cleaner.waitNanos(view);
        });
    }

    /** Adds a cleaner that stops when a mount has only its first anchor. A single server has others only if it was restored from a cluster. */
    public static void runUntilClean(TxnRunner runner, Attempts attempts, LedMounts led) {
        AnchorCleaner cleaner = new AnchorCleaner(runner, attempts);
        led.worker(WORKER, mount -> {
            View view = runner.latest();
            return cleaner.pass(view, mount.mount()) ? cleaner.waitNanos(view) : BackgroundRounds.NEVER;
        });
    }

    /** Returns whether the mount had other anchors than its first. */
    private boolean pass(View view, long mount) {
        List<Long> anchors = Anchors.all(view, mount);
        for (long anchor : anchors.subList(1, anchors.size())) {
            if (Anchors.of(runner, mount, Keys.kindEnd(mount, anchor, RowKind.UPLOAD)) != anchor
                    && isEmpty(view, mount, anchor)) {
                remove(mount, anchor);
            }
        }
        return anchors.size() > 1;
    }

    private long waitNanos(View view) {
        // The drops of an anchor wait for the retention period, so a shorter interval would gain nothing.
        long retentionMillis = (view.version() - runner.history().retainedFrom()) >> TxnRunner.LOGICAL_BITS;
        return TimeUnit.MILLISECONDS.toNanos(Math.clamp(retentionMillis, MIN_WAIT_MILLIS, MAX_WAIT_MILLIS));
    }

    private void remove(long mount, long anchor) {
        List<byte[]> keys = List.of(Keys.rootAnchor(mount, anchor), Keys.anchor(mount, anchor));
        attempts.run(txn -> {
            keys.stream().filter(key -> txn.get(key) != null).forEach(key -> txn.put(key, Anchors.LEAVING));
            Topic.ANCHORS.announce(txn, mount);
            return anchor;
        });
        attempts.run(txn -> {
            if (isEmpty(txn, mount, anchor)) {
                keys.stream().filter(key -> Arrays.equals(txn.get(key), Anchors.LEAVING)).forEach(txn::delete);
            }
            return anchor;
        });
    }

    private static boolean isEmpty(View view, long mount, long anchor) {
        return KINDS.stream().allMatch(kind -> PrefixScan.firstKey(view, Keys.kindPrefix(mount, anchor, kind)) == null);
    }
}
