package io.nokv.kv.store;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.ChangedKeys;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.mvcc.UnusedKeys;
import io.nokv.kv.mvcc.VersionReader;
import io.nokv.kv.mvcc.VersionScan;
import io.nokv.kv.percolator.KeyState;
import io.nokv.kv.percolator.Mutation;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The versioned rows of one store or region. It knows nothing of locks or of commits under way: the caller makes sure that the version which it
 * reads is complete. A read at a version that is not kept is VERSION_TOO_OLD. Thread-safe.
 */
public final class KvStore {
    private final Engine durable;
    private final VersionReader versions;
    private final DeadRows dead;
    private final Supplier<SafePoints> safePoints;
    private final LongSupplier lifetimeMillis;
    private final RunCheck runCheck;

    /**
     * The settings for checking the keys of a request by range.
     *
     * @param minKeys a request with fewer keys reads each of them
     * @param isPending whether a key has a write that only the latest engine shows
     */
    public record RunCheck(int minKeys, Predicate<byte[]> isPending) {}

    /** Creates a store that validates every key with a point read. */
    public KvStore(Engine latest, Engine durable, DeadRows dead, Supplier<SafePoints> safePoints,
            LongSupplier lifetimeMillis) {
        this(latest, durable, dead, safePoints, lifetimeMillis, new RunCheck(Integer.MAX_VALUE, _ -> true));
    }

    /**
     * @param latest shows every write that has its place in the log; for point reads
     * @param durable shows every write that is durable; for scans
     * @param safePoints asked after each read, because garbage may be collected during it
     * @param lifetimeMillis the time by which rows expire
     */
    public KvStore(Engine latest, Engine durable, DeadRows dead, Supplier<SafePoints> safePoints,
            LongSupplier lifetimeMillis, RunCheck runCheck) {
        this.runCheck = runCheck;
        this.durable = durable;
        this.versions = new VersionReader(latest);
        this.dead = dead;
        this.safePoints = safePoints;
        this.lifetimeMillis = lifetimeMillis;
    }

    /** Returns the latest state of the keys, for a caller that holds their latches. A single server has no {@code locks}. */
    public KeyState latestState(@Nullable LockIndex locks, long nowMillis) {
        return latestState(locks, nowMillis, List.of());
    }

    /** Works like the other method, but first checks the keys of many {@code mutations} by range. No segment may lock them any more. */
    public KeyState latestState(@Nullable LockIndex locks, long nowMillis, List<Mutation> mutations) {
        boolean hasRuns = mutations.size() >= runCheck.minKeys && mutations.stream()
                .filter(mutation -> !(mutation instanceof Mutation.Add)).skip(runCheck.minKeys - 1L).findAny()
                .isPresent();
        return new EngineKeyState(versions, locks, Math.min(nowMillis, lifetimeMillis.getAsLong()),
                hasRuns ? UnusedKeys.among(Mutation.keysOf(mutations), durable, runCheck.isPending) : null);
    }

    /** Returns the newest version of {@code key} at or below {@code at}, deletions included; or null. */
    public WriteRecord versionAt(byte[] key, Timestamp at) {
        return versions.versionAt(key, at);
    }

    /** Returns a row, or null. */
    public StoredRow get(byte[] key, Timestamp at) {
        return rowOf(key, versions.versionAt(key, at), at);
    }

    /** Returns the row that {@code record}, a result of {@link #versionAt}, stands for; or null. */
    public StoredRow rowOf(byte[] key, WriteRecord record, Timestamp at) {
        try {
            return record == null || !isPresent(record, at)
                    ? null
                    : new StoredRow(versions.valueOf(key, record), record.commitTs());
        } finally {
            // Also explains a long value that is missing.
            safePoints.get().check(at, key);
        }
    }

    private boolean isPresent(WriteRecord record, Timestamp at) {
        return record.isPresentAt(at.millis())
                || record.expiresAtMillis() != 0 && record.isPresentAt(lifetimeMillis.getAsLong());
    }

    /** VERSION_TOO_OLD when {@code at} is no longer readable for a key of {@code range}. */
    public void requireReadable(Timestamp at, KeyRange range) {
        safePoints.get().check(at, range);
    }

    /** Opens a scan; close it. */
    public VersionScan scan(KeyRange range, boolean reverse, Timestamp at) {
        VersionScan scan = new VersionScan(durable, dead, range.from(), range.isEmpty() ? range.from() : range.to(), at,
                Math.min(at.millis(), lifetimeMillis.getAsLong()), reverse);
        try {
            requireReadable(at, range);
        } catch (RuntimeException e) {
            scan.close();
            throw e;
        }
        return scan;
    }

    /** Scans rows that were just deleted, so that {@link DeadRows} knows them before a reader has to walk through them. */
    public void learnDeleted(DeadRows.Deleted rows, Timestamp at, BooleanSupplier goesOn) {
        try (VersionScan scan = new VersionScan(durable, dead, rows.from(), rows.to(), at, 0, false)) {
            long alive = 0;
            while (goesOn.getAsBoolean() && alive < rows.rows() && scan.next()) {
                alive++;
            }
        }
    }

    /**
     * Returns the keys of {@code range} that were written or deleted above {@code after}, up to {@code last}; close them. Below the safe point it may omit
     * the keys that are absent at both versions.
     *
     * @throws io.nokv.base.error.NokvException VERSION_TOO_OLD unless both versions are readable
     */
    public KeyCursor changedKeys(KeyRange range, Timestamp after, Timestamp last) {
        KeyCursor keys = new ChangedKeys(durable, range.from(), range.to(), after, last);
        try {
            requireReadable(after, range);
            requireReadable(last, range);
        } catch (RuntimeException e) {
            keys.close();
            throw e;
        }
        return keys;
    }
}
