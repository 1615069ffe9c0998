package io.nokv.fsmeta.exec.draft;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.OverlayRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The background work that deletes an overlay once its version cannot be read any more. Thread-safe. */
public record OverlaySweeper(TxnRunner runner, Attempts attempts) {
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int PAGES_PER_COMMIT = 1_000;

    /** Deletes the overlays of a mount and of purged mounts that are due, and returns the nanoseconds until the next check. */
    public long sweep(Mounts.Registered mount) {
        View view = runner.latest();
        Map<Long, OverlayRecord> heads = new TreeMap<>();
        PrefixScan.forEach(view, Keys.overlayHeads(),
                (key, value) -> heads.put(((RowKey.Overlay) RowKey.parse(key)).version(),
                        NamespaceReads.decoded(key, value, OverlayRecord::decode)));
        if (!heads.isEmpty()) {
            Set<Long> others = Mounts.registered(view).stream().map(Mounts.Registered::mount)
                    .filter(number -> number != mount.mount()).collect(Collectors.toSet());
            heads.values().removeIf(head -> others.contains(head.mount()));
            Snapshots.listWithTrials(view, mount.mount(), mount.name()).forEach(one -> heads.remove(one.readVersion()));
        }
        long delay = BackgroundRounds.NEVER;
        for (Map.Entry<Long, OverlayRecord> head : heads.entrySet()) {
            if (isReadable(head.getKey())) {
                delay = RETRY_NANOS;
            } else {
                delete(head.getKey(), head.getValue());
            }
        }
        return delay;
    }

    private boolean isReadable(long version) {
        try {
            var _ = runner.storedAt(version).get(Keys.overlayHeads());
            return true;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return false;
        }
    }

    /** Deletes the head last, so that the next round finishes an interrupted deletion. */
    private void delete(long version, OverlayRecord head) {
        for (long page = OverlayRecord.INDEX; page <= head.pages(); page += PAGES_PER_COMMIT) {
            long first = page;
            attempts.run(txn -> {
                txn.releasesHistory();
                LongStream.rangeClosed(first, Math.min(head.pages(), first + PAGES_PER_COMMIT - 1))
                        .forEach(one -> txn.delete(Keys.overlay(head.mount(), version, one)));
                if (first + PAGES_PER_COMMIT > head.pages()) {
                    txn.delete(Keys.overlay(Keys.SYSTEM_MOUNT, version, OverlayRecord.INDEX));
                }
                return true;
            });
        }
    }
}
