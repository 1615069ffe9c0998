package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.VersionRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.HeldPinsRecord;
import io.nokv.fsmeta.record.blob.HoldRecord;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The holds with which backups keep their blobs. Only the {@link BlobCollector} follows them, so they keep no history of rows. An expired hold is
 * ignored, and the next new hold deletes its row. Thread-safe.
 *
 * <p>A hold begins before its backup chooses a version. The backup therefore contains its own hold, and a database that is restored from it goes on
 * to protect it.
 */
public final class BackupHolds {
    private static final int MAX_HOLDS = 10_000;
    /** How far a range reaches into the future until its backup is finished. */
    private static final long OPENING_MILLIS = 600_000;

    private record Rows(Map<String, HoldRecord> holds, Map<Long, HeldPinsRecord> pins) {}

    private final TxnRunner runner;
    private final ExpiryClock expiry;
    private final Attempts attempts;
    private final Mounts mounts;
    private final BlobCollector.Pins pins;
    private final TopicCache<Rows> cache;

    /** @param pins the versions that snapshots, restores and clones need */
    public BackupHolds(TxnRunner runner, ExpiryClock expiry, Attempts attempts, Mounts mounts,
            BlobCollector.Pins pins) {
        this.runner = runner;
        this.expiry = expiry;
        this.attempts = attempts;
        this.mounts = mounts;
        this.pins = pins;
        this.cache = new TopicCache<>(runner, Topic.HOLDS.of(Keys.SYSTEM_MOUNT));
    }

    /** Returns the rows. A transaction must call this before it writes any of them. */
    private Rows rows(View view) {
        return cache.get(view.version(), () -> {
            Rows rows = new Rows(new TreeMap<>(), new TreeMap<>());
            PrefixScan.forEach(view, ContentKeys.holds(), (key, value) -> {
                RowKey parsed = RowKey.parse(key);
                if (parsed instanceof ContentKey.Hold hold) {
                    rows.holds.put(hold.id(),
                            NamespaceReads.decoded(key, value, row -> HoldRecord.decode(hold.id(), row)));
                } else {
                    rows.pins.computeIfAbsent(parsed.mount(), _ -> new HeldPinsRecord(new TreeMap<>())).lastSeen()
                            .put(((ContentKey.HeldPins) parsed).version(),
                                    NamespaceReads.decoded(key, value, row -> NumberRecord.decode(row, RowKind.HOLD)));
                }
            });
            return rows;
        });
    }

    private boolean isLive(View view, BackupHold hold) {
        return expiry.nowMillis(view, hold.expiresAtMillis() - hold.createdAtMillis()) < hold.expiresAtMillis()
                || expiry.graceLeftMillis(view, hold.createdAtMillis()) > 0;
    }

    private List<HoldRecord> live(View view) {
        return rows(view).holds.values().stream().filter(record -> isLive(view, record.hold())).toList();
    }

    private static NavigableSet<Long> begunVersions(List<HoldRecord> holds) {
        return holds.stream().map(HoldRecord::begunVersion).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the holds that have not expired, the oldest first. */
    public List<BackupHold> list(View view) {
        return live(view).stream().sorted(Comparator.comparingLong(HoldRecord::begunVersion)).map(HoldRecord::hold)
                .toList();
    }

    /** Returns the versions of a mount that snapshots, restores and clones need, or needed when a hold began. */
    LongStream pinnedVersions(View view, Mounts.Registered mount) {
        HeldPinsRecord held = rows(view).pins.get(mount.mount());
        return held == null
                ? pins.at(view, mount)
                : LongStream.concat(pins.at(view, mount), held.heldBy(begunVersions(live(view))));
    }

    HeldRanges ranges(View view) {
        return new HeldRanges(live(view).stream().map(HoldRecord::hold).toList());
    }

    /** See {@link io.nokv.fsmeta.api.Contents#beginHold}. */
    public BackupHold begin(String id, String destination, long ttlMillis) {
        requireText("id", id);
        requireText("destination", destination);
        if (ttlMillis < 1 || ttlMillis > SnapshotInfo.MAX_TTL_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the TTL of a hold must be between 1 ms and 100 years, not " + ttlMillis + " ms");
        }
        return attempts.runContended(txn -> {
            Rows before = rows(txn);
            List<HoldRecord> others = live(txn);
            HoldRecord existing = before.holds.get(id);
            if (existing != null && others.contains(existing)) {
                return existing.hold().isFinished() ? extend(txn, existing, ttlMillis) : existing.hold();
            }
            if (others.size() >= MAX_HOLDS) {
                throw new NamespaceException(Reason.TOO_LARGE, "the database already has " + MAX_HOLDS
                        + " holds; run nokv hold drop, and then use --keep or a shorter --hold-for");
            }
            before.holds.values().stream().map(HoldRecord::hold).filter(hold -> !isLive(txn, hold))
                    .forEach(hold -> txn.delete(ContentKeys.hold(hold.id())));
            long from = holdPins(txn, before, begunVersions(others));
            long now = expiry.startMillis(txn);
            long to = (Math.max(now, txn.version() >>> TxnRunner.LOGICAL_BITS)
                    + OPENING_MILLIS) << TxnRunner.LOGICAL_BITS;
            return put(txn, new BackupHold(id, destination, "", from, to, now, now + ttlMillis), txn.version());
        }).value();
    }

    private BackupHold extend(Txn txn, HoldRecord record, long ttlMillis) {
        BackupHold hold = record.hold();
        long expiresAtMillis = Math.max(hold.expiresAtMillis(), expiry.startMillis(txn) + ttlMillis);
        return put(txn, new BackupHold(hold.id(), hold.destination(), hold.backup(), hold.fromVersion(),
                hold.toVersion(), hold.createdAtMillis(), expiresAtMillis), record.begunVersion());
    }

    /** Records the pinned versions of each mount that has blobs. Returns the version from which all blobs are still kept. */
    private long holdPins(Txn txn, Rows before, NavigableSet<Long> others) {
        long from = runner.history().safePoint();
        for (Mounts.Registered mount : mounts.own(txn)) {
            Optional<HorizonRecord> horizon = Horizons.freeze(txn, mount.mount());
            if (horizon.isPresent()) {
                from = Math.max(from, horizon.get().horizon());
                HeldPinsRecord old = before.pins.getOrDefault(mount.mount(), HeldPinsRecord.NONE);
                HeldPinsRecord next = old.with(txn.version(), pins.at(txn, mount), others);
                new VersionRows(ContentKeys.heldPins(mount.mount()), RowKind.HOLD).write(txn, old.lastSeen(),
                        next.lastSeen());
            }
        }
        return from;
    }

    /** See {@link io.nokv.fsmeta.api.Contents#finishHold}. */
    public BackupHold finish(String id, String backup, long version) {
        requireText("backup name", backup);
        return attempts.run(txn -> {
            HoldRecord record = rows(txn).holds.get(id);
            if (record == null || !isLive(txn, record.hold())) {
                throw new NamespaceException(Reason.NOT_FOUND,
                        "the hold " + id + " has expired or was dropped, so its blobs may have been released");
            }
            BackupHold hold = record.hold();
            if (version < record.begunVersion() || version > hold.toVersion()) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "the hold " + id + " is for a backup of a version from "
                                + record.begunVersion() + " to " + hold.toVersion() + ", not " + version);
            }
            return put(txn, new BackupHold(id, hold.destination(), backup, hold.fromVersion(), version,
                    hold.createdAtMillis(), hold.expiresAtMillis()), record.begunVersion());
        }).value();
    }

    private static BackupHold put(Txn txn, BackupHold hold, long begunVersion) {
        txn.put(ContentKeys.hold(hold.id()), new HoldRecord(hold, begunVersion).encode());
        Topic.HOLDS.announce(txn, Keys.SYSTEM_MOUNT);
        return hold;
    }

    /** Deletes a hold. Returns whether it had a row. */
    public boolean drop(String id) {
        return attempts.run(txn -> {
            boolean exists = rows(txn).holds.containsKey(id);
            if (exists) {
                txn.delete(ContentKeys.hold(id));
                Topic.HOLDS.announce(txn, Keys.SYSTEM_MOUNT);
            }
            return exists;
        }).value();
    }

    private static void requireText(String what, String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > BackupHold.MAX_TEXT_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the " + what + " of a hold must have 1 to " + BackupHold.MAX_TEXT_BYTES + " bytes, not " + bytes);
        }
    }
}
