package io.nokv.fsmeta.exec.recovery;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.fsmeta.exec.mount.Numbering;
import io.nokv.fsmeta.exec.mount.SkippedNumbers;
import io.nokv.fsmeta.exec.read.GroupFence;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Separates a restored database from the clients of its original, before the namespace accepts a change. It ends the sessions and the eras of
 * subtree authorities, skips inode numbers, closes the release queues, and starts the grace period.
 *
 * <p>Each batch is a transaction that also records the progress. So the work resumes after a crash, and of several nodes that process the same batch
 * only one commits. The others then wait for as long as the record advances. Thread-safe.
 */
public final class RestoreCompletion {
    /** The amount by which each restore raises the fencing tokens of file locks: the versions of one day. */
    public static final long TOKEN_MARGIN = 86_400_000L << TxnRunner.LOGICAL_BITS;

    private static final System.Logger LOG = System.getLogger(RestoreCompletion.class.getName());
    private static final long LOG_NANOS = 30_000_000_000L;
    private static final int BATCH_ROWS = 2_000;
    private static final long POLL_NANOS = 100_000_000L;
    /** A waiting node takes over after this many polls without progress. */
    private static final int STALLED_POLLS = 30;
    private static final ScopedValue<Boolean> HOUSEKEEPING = ScopedValue.newInstance();

    private final TxnRunner runner;
    private final Ports ports;
    private final ExpiryClock expiry;
    private final Attempts attempts;
    private final Numbering numbering;
    private volatile long tokenOffset;
    private volatile long loggedNanos;
    private volatile boolean isUnchangedCopy;

    public RestoreCompletion(TxnRunner runner, Ports ports, ExpiryClock expiry, Attempts attempts,
            Numbering numbering) {
        this.expiry = expiry;
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.numbering = numbering;
    }

    /** Completes a restore, if one is pending. The rows of earlier formats must have been converted. */
    public void run() {
        loggedNanos = ports.clock().monotonicNanos();
        View view = runner.latest();
        for (; Restores.isPending(view); view = runner.latest()) {
            long seen = view.versionOf(Keys.restore());
            logProgress(view);
            if (!attempts.runContended(txn -> stepUnlessAdvanced(txn, seen)).value()) {
                awaitOtherNode();
            }
        }
        RestoreRecord last = Restores.last(view);
        isUnchangedCopy = last.sharedId() != 0;
        tokenOffset = last.count() * TOKEN_MARGIN;
        if (last.count() > 0) {
            expiry.startGrace(last.atMillis());
        }
        if (isUnchangedCopy && hasClientWritesAfter(view.getVersioned(Keys.restore()).version())) {
            diverge();
        }
    }

    /** Logs the position of a pending restore, unless it was logged recently. */
    private void logProgress(View view) {
        long now = ports.clock().monotonicNanos();
        RestoreRecord.Progress at = now - loggedNanos < LOG_NANOS ? null : Restores.last(view).progress();
        if (at != null) {
            loggedNanos = now;
            LOG.log(System.Logger.Level.INFO,
                    "the database opens when the restore has updated every directory; it has reached inode "
                            + Inodes.directory(at.group()) + " of mount " + at.mount());
        }
    }

    /** Processes the next batch. Returns false, and writes nothing, if another node has changed the record since version {@code seen}. */
    private boolean stepUnlessAdvanced(Txn txn, long seen) {
        boolean isOwnTurn = txn.versionOf(Keys.restore()) == seen;
        if (isOwnTurn) {
            step(txn);
        }
        return isOwnTurn;
    }

    /** Waits until the restore is complete, or its record has stopped advancing. */
    private void awaitOtherNode() {
        long seen = 0;
        for (int stalled = 0; stalled < STALLED_POLLS;) {
            View view = runner.latest();
            if (!Restores.isPending(view)) {
                return;
            }
            logProgress(view);
            long version = view.versionOf(Keys.restore());
            stalled = version == seen ? stalled + 1 : 0;
            seen = version;
            ports.scheduler().pause(POLL_NANOS);
        }
    }

    /** Release 0.7.0 can open a copy, and writes to it without a call of {@link #diverge}. */
    private boolean hasClientWritesAfter(long version) {
        try (var keys = runner.commitLog().changedKeys(Keys.namespacePrefix(), Bytes.prefixEnd(Keys.namespacePrefix()),
                version, runner.readVersion())) {
            if (keys == null) {
                return true;
            }
            for (byte[] key = keys.next(); key != null; key = keys.next()) {
                if (isClientData(RowKey.parse(key))) {
                    return true;
                }
            }
            return false;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            // The history no longer tells, and a series of its own loses no backup.
            return true;
        }
    }

    private static boolean isClientData(RowKey key) {
        return switch (key) {
            case RowKey.Dentry _,RowKey.Inode _,RowKey.Xattr _,RowKey.Table _,RowKey.View _,RowKey.User _,RowKey.Registry _,RowKey.Snapshot _,RowKey.Quota _ ->
                true;
            default -> false;
        };
    }

    /** Stores a new {@link RestoreRecord#copyId}, unless a pending restore gives the database a new id anyway. */
    public RestoreRecord markCopy(long storedVersion) {
        RestoreRecord marked = attempts.run(txn -> {
            RestoreRecord record = Restores.last(txn);
            if (!Restores.isPending(txn)) {
                record = record.ofCopy(newId(), storedVersion);
                txn.put(Keys.restore(), record.encode());
            }
            return record;
        }).value();
        isUnchangedCopy = marked.sharedId() != 0;
        return marked;
    }

    /** Gives a copy its own series of backups. Call it before each write of a client; only the first call commits. */
    public void diverge() {
        if (!isUnchangedCopy || HOUSEKEEPING.isBound()) {
            return;
        }
        try {
            attempts.runContended(txn -> {
                RestoreRecord record = Restores.last(txn);
                if (record.sharedId() != 0) {
                    txn.put(Keys.restore(), record.diverged().encode());
                }
                return record;
            });
            isUnchangedCopy = false;
        } catch (NokvException e) {
            // A deletion must work on a full disk. The next write repeats this step.
            if (e.code() != FailureCode.NO_SPACE) {
                throw e;
            }
        }
    }

    /** Runs writes after which a copy still counts as unchanged, such as the holds of its backups. */
    public static <T extends @Nullable Object, X extends Throwable> T asHousekeeping(
            ScopedValue.CallableOp<T, X> writes) throws X {
        return ScopedValue.where(HOUSEKEEPING, true).call(writes);
    }

    private long newId() {
        return (ports.entropy().nextLong() >>> 1) | 1;
    }

    /** Returns the amount to add to a version to get a fencing token. Valid after {@link #run}. */
    public long tokenOffset() {
        return tokenOffset;
    }

    private void step(Txn txn) {
        RestoreRecord record = Restores.last(txn);
        RestoreRecord.Progress at = record.progress();
        byte[] marker = txn.get(Keys.restoreMarker());
        if (marker != null) {
            txn.delete(Keys.restoreMarker());
            RestoreRecord.Skip skip = SkippedNumbers.draw(ports.entropy());
            record = new RestoreRecord(newId(), record.count() + 1,
                    expiry.startMillis(txn), skip, record.total().plus(skip),
                    new RestoreRecord.Progress(Keys.SYSTEM_MOUNT + 1, Keys.MOUNT_GROUP,
                            RestoreRecord.keepsBlobs(marker)));
        } else if (at == null) {
            // Another node has finished.
            return;
        } else if (txn.get(Keys.mount(at.mount())) == null) {
            // Mounts are numbered without gaps.
            record = record.withProgress(null);
        } else {
            record = record.withProgress(at.group() == Keys.MOUNT_GROUP
                    ? resetMount(txn, at, record.skip())
                    : skipFiles(txn, at, record.skip()));
        }
        txn.put(Keys.restore(), record.encode());
    }

    private RestoreRecord.Progress resetMount(Txn txn, RestoreRecord.Progress at, RestoreRecord.Skip skip) {
        long mount = at.mount();
        if (endSessions(txn, mount)) {
            return at;
        }
        endEras(txn, mount);
        if (!at.keepsBlobs()) {
            BlobOwners.suspend(txn, mount);
        }
        GroupFence fence = GroupFence.read(txn, mount);
        fence.write(txn, numbering.afterRestore(fence.record(), skip));
        return new RestoreRecord.Progress(mount, Inodes.ROOT_GROUP, at.keepsBlobs());
    }

    /** Deletes a batch of sessions, and returns whether there were any. The mount's leader closes their files. */
    private static boolean endSessions(Txn txn, long mount) {
        List<byte[]> keys = new ArrayList<>();
        try (View.Rows rows = txn.scan(Keys.sessions(mount), Bytes.prefixEnd(Keys.sessions(mount)), false)) {
            while (keys.size() < BATCH_ROWS && rows.next()) {
                keys.add(rows.key());
            }
        }
        keys.forEach(txn::delete);
        keys.stream().mapToLong(key -> Topic.ofSession(mount, ((RowKey.Session) RowKey.parse(key)).session()))
                .distinct().forEach(txn::announce);
        return !keys.isEmpty();
    }

    /** Hands each authority over to its own owner, because the original may have ended the stored era. */
    private static void endEras(Txn txn, long mount) {
        byte[] key = Keys.mount(mount);
        MountRecord record = NamespaceReads.decoded(key, txn.get(key), MountRecord::decode);
        if (!record.authorities().isEmpty()) {
            txn.put(key, record.withAuthorities(record.authorities().stream()
                    .map(one -> one.isHandedOver()
                            ? one
                            : new SubtreeAuthority(one.directory(), one.owner(), one.era(), one.owner()))
                    .toList()).encode());
            Topic.SETTINGS.announce(txn, mount);
        }
    }

    /** Skips the file numbers of a batch of directories, including those in the trash. */
    private static RestoreRecord.Progress skipFiles(Txn txn, RestoreRecord.Progress at, RestoreRecord.Skip skip) {
        Map<Long, DirectoryState> batch = new LinkedHashMap<>();
        long last = 0;
        try (MountScan rows = new MountScan(txn, at.mount(), RowKind.DIRECTORY,
                Keys.groupPrefix(at.mount(), at.group()),
                Keys.groupPrefix(at.mount(), Inodes.group(Inodes.ORPHANS)))) {
            while (batch.size() < BATCH_ROWS && rows.next()) {
                last = rows.group();
                batch.put(last, NamespaceReads.decoded(rows.key(), rows.value(), DirectoryState::decode));
            }
        }
        batch.forEach((group, state) -> txn.put(Keys.directory(at.mount(), Inodes.directory(group)),
                SkippedNumbers.after(state, skip).encode()));
        return batch.size() == BATCH_ROWS
                ? new RestoreRecord.Progress(at.mount(), last + 1, at.keepsBlobs())
                : new RestoreRecord.Progress(at.mount() + 1, Keys.MOUNT_GROUP, at.keepsBlobs());
    }
}
