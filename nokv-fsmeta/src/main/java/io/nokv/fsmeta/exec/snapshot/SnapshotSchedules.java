package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.RecordedPaths;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.VersionRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.history.SnapshotScheduleRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The snapshot schedules, which the leader of each mount runs. The transaction that takes or retires a snapshot also rewrites the schedule's row. So
 * neither a crash nor a second leader can leave a snapshot that the schedule does not list. Thread-safe.
 */
public final class SnapshotSchedules {
    /** The longest wait. It bounds the delay after a step of the clock, and after the end of a pause. */
    private static final long MAX_WAIT_MILLIS = 60_000;
    private static final String NO_PRIVILEGE = "its owner may no longer write to the directory";

    private final TxnRunner runner;
    private final ExpiryClock clock;
    private final Attempts attempts;
    private final Mounts mounts;
    private final Snapshots snapshots;
    private final Users users;
    private final MountWorker worker;

    public SnapshotSchedules(TxnRunner runner, ExpiryClock clock, Attempts attempts, Mounts mounts, LedMounts led,
            Snapshots snapshots, Users users) {
        this.runner = runner;
        this.clock = clock;
        this.attempts = attempts;
        this.mounts = mounts;
        this.snapshots = snapshots;
        this.users = users;
        this.worker = led.worker("snapshot-schedules", this::run, Topic.SNAPSHOT_SCHEDULES);
    }

    /** Sets the schedule of a directory, or removes it if all numbers are 0. */
    public SnapshotSchedule set(String name, long root, int hourly, int daily, int weekly) {
        return set(name, root, hourly, daily, weekly, CallContext.current().actorId());
    }

    /** Sets a schedule for any owner. That of another user is paused until the user may write to the directory. */
    public SnapshotSchedule set(String name, long root, int hourly, int daily, int weekly, long owner) {
        for (int kept : List.of(hourly, daily, weekly)) {
            if (kept < 0 || kept > SnapshotSchedule.MAX_KEPT) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "the number of snapshots to keep must be between 0 and " + SnapshotSchedule.MAX_KEPT + ", not "
                                + kept);
            }
        }
        boolean isOwn = owner == CallContext.current().actorId();
        return attempts.run(txn -> {
            NamespaceReads reads = mounts.reads(txn, name);
            SortedMap<Long, SnapshotScheduleRecord> all = read(txn, reads.mount);
            SnapshotScheduleRecord old = all.get(root);
            SnapshotScheduleRecord next = new SnapshotScheduleRecord(hourly, daily, weekly, owner,
                    old == null ? List.of() : old.taken());
            if (hourly + daily + weekly == 0) {
                if (old != null) {
                    delete(txn, reads.mount, root, old);
                }
                return describe(name, root, next, "", 0);
            }
            mounts.admit(txn, reads.mount, name);
            reads.requireDirectory(root);
            if (isOwn && problem(reads, root, owner).equals(NO_PRIVILEGE)) {
                throw new NamespaceException(Reason.NOT_PERMITTED, "the snapshot schedule of directory " + root
                        + " could never run, because a schedule does not have the roles of a token; grant the write"
                        + " privilege or the role to the user, or set the schedule as another user");
            }
            if (old == null && all.size() >= SnapshotSchedule.MAX_PER_MOUNT) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "a mount can have at most " + SnapshotSchedule.MAX_PER_MOUNT + " snapshot schedules");
            }
            txn.put(Keys.snapshotSchedule(reads.mount, root), next.encode());
            new RecordedPaths(reads, OwnedKind.SCHEDULE).attach(txn, root, "");
            Topic.SNAPSHOT_SCHEDULES.announce(txn, reads.mount);
            return describe(name, root, next, problem(reads, root, Principals.NO_ID), retiring(reads, root, next));
        }).value();
    }

    public List<SnapshotSchedule> list(NamespaceReads reads) {
        return read(reads.view, reads.mount).entrySet().stream().map(one -> describe(reads.mountName, one.getKey(),
                one.getValue(), problem(reads, one.getKey(), one.getValue().owner()), SnapshotSchedule.NOT_COUNTED))
                .toList();
    }

    /** Returns the number of existing snapshots that the next {@link #rotate} retires. */
    private int retiring(NamespaceReads reads, long root, SnapshotScheduleRecord record) {
        long now = clock.wallMillis();
        SnapshotScheduleRecord listed = withoutRetired(reads, root, record);
        return new Rotation(new Rotation(record).isDue(now) ? plus(listed, Long.MAX_VALUE, now) : listed).surplus()
                .stream().filter(listed.taken()::contains).toList().size();
    }

    /** Removes the snapshots that a user has retired from the list of a schedule. */
    private static SnapshotScheduleRecord withoutRetired(NamespaceReads reads, long root,
            SnapshotScheduleRecord record) {
        Set<Long> existing = Snapshots.ofDirectory(reads.view, reads.mount, reads.mountName, root).stream()
                .map(SnapshotInfo::readVersion).collect(Collectors.toSet());
        return record.withTaken(record.taken().stream().filter(one -> existing.contains(one.version())).toList());
    }

    private static SnapshotSchedule describe(String mount, long root, SnapshotScheduleRecord record, String problem,
            int retiring) {
        return new SnapshotSchedule(mount, root, record.hourly(), record.daily(), record.weekly(),
                record.taken().isEmpty() ? 0 : record.taken().getLast().atMillis(), problem, record.owner(), retiring);
    }

    /** Returns the stored schedules by directory. */
    public static SortedMap<Long, SnapshotScheduleRecord> read(View view, long mount) {
        SortedMap<Long, SnapshotScheduleRecord> all = new TreeMap<>();
        Map<Long, List<SnapshotScheduleRecord.Taken>> taken = new HashMap<>();
        PrefixScan.forEach(view, Keys.settings(mount, RowKind.SNAPSHOT_SCHEDULE), (key, value) -> {
            RowKey.SnapshotSchedule row = (RowKey.SnapshotSchedule) RowKey.parse(key);
            List<SnapshotScheduleRecord.Taken> list = taken.computeIfAbsent(row.root(), _ -> new ArrayList<>());
            if (row.version() == 0) {
                all.put(row.root(), NamespaceReads.decoded(key, value, SnapshotScheduleRecord::decode).withTaken(list));
            } else {
                list.add(new SnapshotScheduleRecord.Taken(row.version(),
                        NumberRecord.decode(value, RowKind.SNAPSHOT_SCHEDULE)));
            }
        });
        return all;
    }

    /** Returns why a schedule is paused, or the empty text. A paused schedule also retires nothing, so a removed directory keeps its snapshots. */
    private String problem(NamespaceReads reads, long root, long owner) {
        long[] path = reads.directory(root) == null ? null : reads.ancestors().path(root);
        if (path == null || path[path.length - 1] != Namespace.ROOT_INODE) {
            return "the directory was removed";
        }
        if (owner == Principals.NO_ID) {
            return "";
        }
        User user = users.all().stream().filter(one -> one.id() == owner).findFirst().orElse(null);
        if (user == null) {
            return "its owner was dropped";
        }
        return user.privilege(reads.mountName) == Privilege.WRITE
                || Arrays.stream(path).anyMatch(user.directories(reads.mountName, Privilege.WRITE)::contains)
                        ? ""
                        : NO_PRIVILEGE;
    }

    private long run(Mounts.Registered mount) {
        View view = runner.latest();
        SortedMap<Long, SnapshotScheduleRecord> all = read(view, mount.mount());
        if (all.isEmpty()) {
            return BackgroundRounds.NEVER;
        }
        if (Mounts.state(view, mount.mount(), mount.name()).record().state() == Mount.State.RETIRED) {
            // No snapshot can be taken in a retired mount, so the lists are final.
            all.forEach((root, record) -> attempts.run(txn -> {
                delete(txn, mount.mount(), root, record);
                return root;
            }));
            return BackgroundRounds.NEVER;
        }
        NamespaceReads reads = new NamespaceReads(view, mount.mount(), mount.name());
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MILLIS);
        for (Map.Entry<Long, SnapshotScheduleRecord> one : all.entrySet()) {
            Rotation rotation = new Rotation(one.getValue());
            long now = clock.wallMillis();
            waitNanos = Math.min(waitNanos, TimeUnit.MILLISECONDS.toNanos(rotation.millisUntilNextPeriod(now)));
            try {
                if (!worker.shouldStop(mount) && (rotation.isDue(now) || !surplus(view, one.getValue()).isEmpty())
                        && problem(reads, one.getKey(), one.getValue().owner()).isEmpty()) {
                    rotate(reads, one.getKey(), one.getValue(), now);
                }
            } catch (NamespaceException | NokvException e) {
                // The schedule has changed, or the store is full or unavailable. The other schedules still get their turn.
                waitNanos = Math.min(waitNanos, BackgroundRounds.RETRY_NANOS);
            }
        }
        return waitNanos;
    }

    /** Takes the snapshot that is due, and only then retires those that it displaces. */
    private void rotate(NamespaceReads reads, long root, SnapshotScheduleRecord stored, long now) {
        byte[] key = Keys.snapshotSchedule(reads.mount, root);
        SnapshotScheduleRecord current = stored;
        SnapshotScheduleRecord listed = withoutRetired(reads, root, stored);
        if (new Rotation(stored).isDue(now)) {
            long version = snapshots.publish(reads.mountName, root, Rotation.label(now), 0, stored.owner(), txn -> {
                replace(txn, key, stored, plus(listed, txn.version(), now));
                return null;
            }).readVersion();
            current = plus(listed, version, now);
        } else if (!listed.equals(stored)) {
            current = attempts.run(txn -> replace(txn, key, stored, listed)).value();
        }
        for (SnapshotScheduleRecord.Taken old : surplus(reads.view, current)) {
            SnapshotScheduleRecord before = current;
            SnapshotScheduleRecord after = before
                    .withTaken(before.taken().stream().filter(one -> !one.equals(old)).toList());
            snapshots.retire(reads.mountName, root, old.version(), false, txn -> replace(txn, key, before, after));
            current = after;
        }
    }

    /** Returns the displaced snapshots, except those in the grace period of a restore. */
    private List<SnapshotScheduleRecord.Taken> surplus(View view, SnapshotScheduleRecord record) {
        return new Rotation(record).surplus().stream().filter(one -> clock.graceLeftMillis(view, one.atMillis()) == 0)
                .toList();
    }

    private static SnapshotScheduleRecord plus(SnapshotScheduleRecord record, long version, long atMillis) {
        return record.withTaken(
                Stream.concat(record.taken().stream(), Stream.of(new SnapshotScheduleRecord.Taken(version, atMillis)))
                        .toList());
    }

    private static SnapshotScheduleRecord replace(Txn txn, byte[] key, SnapshotScheduleRecord expected,
            SnapshotScheduleRecord next) {
        byte[] row = txn.get(key);
        VersionRows rows = new VersionRows(key, RowKind.SNAPSHOT_SCHEDULE);
        if (row == null || !Arrays.equals(row, expected.encode()) || !rows.read(txn).equals(times(expected))) {
            throw new NamespaceException(Reason.CONFLICT, "the snapshot schedule has changed");
        }
        txn.put(key, row);
        rows.write(txn, times(expected), times(next));
        return next;
    }

    private static Map<Long, Long> times(SnapshotScheduleRecord record) {
        return record.taken().stream().collect(
                Collectors.toMap(SnapshotScheduleRecord.Taken::version, SnapshotScheduleRecord.Taken::atMillis));
    }

    private static void delete(Txn txn, long mount, long root, SnapshotScheduleRecord record) {
        byte[] key = Keys.snapshotSchedule(mount, root);
        txn.delete(key);
        RecordedPaths.delete(txn, mount, OwnedKind.SCHEDULE, root, "");
        new VersionRows(key, RowKind.SNAPSHOT_SCHEDULE).write(txn, times(record), Map.of());
    }
}
