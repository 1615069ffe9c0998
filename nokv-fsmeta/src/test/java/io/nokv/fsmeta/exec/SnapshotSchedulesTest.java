package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.Users;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshot schedules and repeated labels. */
class SnapshotSchedulesTest {
    private static final long HOUR = 3_600_000;

    /** Restarts the executors at a time, which wakes the schedules, and waits for the snapshot of {@code directory}. */
    private static void restartAt(NamespaceUnderTest fs, String time, long directory) {
        long millis = Instant.parse(time).toEpochMilli();
        fs.stop();
        fs.clock.passMillis(millis - fs.clock.wallMillis());
        fs.crash();
        Await.until("the snapshot of " + time, () -> fs.namespace().snapshotSchedules(MOUNT).stream()
                .anyMatch(one -> one.rootInode() == directory && one.lastTakenAtMillis() >= millis));
    }

    private static List<String> labels(NamespaceUnderTest fs, long directory) {
        return fs.namespace().snapshots(MOUNT).stream().filter(one -> one.rootInode() == directory)
                .map(SnapshotInfo::label).toList();
    }

    private static void awaitLabels(NamespaceUnderTest fs, long directory, String... expected) {
        Await.until("the snapshots " + List.of(expected), () -> labels(fs, directory).equals(List.of(expected)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag(Tier.SYSTEM)
    void theFirstSnapshotsOfTheLastPeriodsAreKeptAndForeignOnesAreNeverRetired(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            NamespaceUnderTest fs = c.fs;
            fs.clock.passMillis(Instant.parse("2100-01-02T10:00:00Z").toEpochMilli() - fs.clock.wallMillis());
            long d = fs.mkdir(ROOT, "d");
            fs.namespace().snapshotSubtree(MOUNT, d, "auto-2100-01-02-1000");
            fs.namespace().scheduleSnapshots(MOUNT, d, 2, 2, 2);
            awaitLabels(fs, d, "auto-2100-01-02-1000", "auto-2100-01-02-1000");
            // January 4 and 11 are Mondays.
            for (String time : List.of("03T23", "04T00", "04T01", "10T05", "10T06", "11T07", "12T08", "13T01", "13T02",
                    "13T03", "13T04")) {
                restartAt(fs, "2100-01-" + time + ":00:00Z", d);
            }
            awaitLabels(fs, d, "auto-2100-01-02-1000", "auto-2100-01-04-0000", "auto-2100-01-11-0700",
                    "auto-2100-01-12-0800", "auto-2100-01-13-0100", "auto-2100-01-13-0300", "auto-2100-01-13-0400");

            SnapshotInfo weekly = fs.namespace().snapshots(MOUNT).get(1);
            fs.namespace().retireSnapshot(MOUNT, d, weekly.readVersion());
            assertEquals(0, fs.namespace().scheduleSnapshots(MOUNT, d, 3, 2, 2).retiring());
            assertEquals(4, fs.namespace().scheduleSnapshots(MOUNT, d, 1, 0, 0).retiring());
            awaitLabels(fs, d, "auto-2100-01-02-1000", "auto-2100-01-13-0400");
            fs.namespace().scheduleSnapshots(MOUNT, d, 0, 0, 0);
            assertEquals(List.of(), fs.namespace().snapshotSchedules(MOUNT));
            assertEquals(2, labels(fs, d).size());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aSchedulePausesWithoutItsDirectoryOrItsOwnersRights() {
        try (ContentFixture c = new ContentFixture()) {
            NamespaceUnderTest fs = c.fs;
            long granted = fs.mkdir(ROOT, "granted");
            long below = fs.mkdir(granted, "below");
            long removed = fs.mkdir(ROOT, "removed");
            long last = fs.mkdir(ROOT, "last");
            Users users = fs.namespace().users();
            users.create("admin", null, true);
            for (String name : List.of("ann", "bob")) {
                users.create(name, null, false);
                users.grant(name, MOUNT, granted, Privilege.WRITE);
            }
            AccessControl access = new AccessControl(fs.namespace(), true);
            access.as("ann").scheduleSnapshots(MOUNT, below, 1, 0, 0);
            access.as("admin").scheduleSnapshots(MOUNT, removed, 1, 0, 0);
            access.as("admin").scheduleSnapshots(MOUNT, last, 1, 0, 0);
            assertEquals(Reason.NOT_PERMITTED,
                    refusal(() -> access.as("bob").scheduleSnapshots(MOUNT, below, 0, 0, 0)));
            assertEquals(Reason.NOT_FOUND, refusal(() -> access.as("bob").scheduleSnapshots(MOUNT, last, 1, 0, 0)));
            assertEquals(List.of(below),
                    access.as("bob").snapshotSchedules(MOUNT).stream().map(SnapshotSchedule::rootInode).toList());
            Await.until("three snapshots", () -> fs.namespace().snapshots(MOUNT).size() == 3);
            List<SnapshotInfo> before = fs.namespace().snapshots(MOUNT).subList(0, 2);
            assertEquals(users.find("ann").id(), before.getFirst().owner());

            users.grant("ann", MOUNT, granted, null);
            c.removeTree(ROOT, "removed");
            restartAt(fs, Instant.ofEpochMilli(fs.clock.wallMillis() + HOUR).toString(), last);

            assertEquals(before, fs.namespace().snapshots(MOUNT).subList(0, 2));
            assertEquals(List.of("its owner may no longer write to the directory", "the directory was removed", ""),
                    fs.namespace().snapshotSchedules(MOUNT).stream().map(SnapshotSchedule::problem).toList());

            fs.namespace().retireMount(MOUNT);
            fs.reopen();
            Await.until("the end of the schedules", () -> fs.namespace().snapshotSchedules(MOUNT).isEmpty());
        }
    }

    @Test
    void aScheduleThatDependsOnTheRoleOfATokenIsRejected() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            long d = fs.mkdir(ROOT, "d");
            Users users = fs.namespace().users();
            users.create("admin", null, true);
            users.create("writers", null, false);
            users.alter("writers", null, null, false);
            users.grant("writers", MOUNT, d, Privilege.WRITE);
            Namespace pod = new AccessControl(fs.namespace(), false)
                    .as(Principals.ofToken(users.create("pod", null, false), List.of("writers")));
            pod.snapshotSubtree(MOUNT, d, "by hand");
            assertEquals(Reason.NOT_PERMITTED, refusal(() -> pod.scheduleSnapshots(MOUNT, d, 1, 0, 0)));
            assertEquals(List.of(), fs.namespace().snapshotSchedules(MOUNT));

            users.grant("pod", MOUNT, d, Privilege.WRITE);
            assertEquals("", pod.scheduleSnapshots(MOUNT, d, 1, 0, 0).problem());
            users.grant("pod", MOUNT, d, null);
            pod.scheduleSnapshots(MOUNT, d, 0, 0, 0);
            assertEquals(List.of(), fs.namespace().snapshotSchedules(MOUNT));
        }
    }

    @Test
    void badSchedulesAreRejected() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            assertEquals(Reason.INVALID_ARGUMENT,
                    refusal(() -> fs.namespace().scheduleSnapshots(MOUNT, ROOT, -1, 1, 0)));
            assertEquals(Reason.INVALID_ARGUMENT,
                    refusal(() -> fs.namespace().scheduleSnapshots(MOUNT, ROOT, 0, 0, 1_001)));
            assertEquals(Reason.NOT_A_DIRECTORY,
                    refusal(() -> fs.namespace().scheduleSnapshots(MOUNT, fs.file(ROOT, "f"), 1, 0, 0)));
            assertEquals(List.of(), fs.namespace().snapshotSchedules(MOUNT));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void concurrentRequestsToKeepASnapshotCreateOne(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            NamespaceUnderTest fs = c.fs;
            for (int i = 0; i < 20; i++) {
                String label = "v" + i;
                List<CompletableFuture<SnapshotInfo>> calls = IntStream.range(0, 4)
                        .mapToObj(_ -> CompletableFuture.supplyAsync(
                                () -> fs.namespace().ensureSnapshot(MOUNT, ROOT, label, 0), Thread::startVirtualThread))
                        .toList();
                assertEquals(1, calls.stream().map(CompletableFuture::join).distinct().count());
            }
            assertEquals(20, labels(fs, ROOT).size());
            SnapshotInfo newest = fs.namespace().snapshotSubtree(MOUNT, ROOT, "v1");
            assertEquals(newest, fs.namespace().ensureSnapshot(MOUNT, ROOT, "v1", 0));
            long other = fs.mkdir(ROOT, "other");
            assertEquals(other, fs.namespace().ensureSnapshot(MOUNT, other, "v1", 0).rootInode());
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.namespace().ensureSnapshot(MOUNT, ROOT, "", 0)));
        }
    }
}
