package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Durability;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code nokv restore --as-of} from the backups of a single server. */
@Tag(Tier.SYSTEM)
final class RestoreAsOfTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;

    private record Moment(Instant time, List<String> state) {}

    @TempDir
    private Path directory;

    private String backups() {
        return directory.resolve("backups").toString();
    }

    private Database open(String name, long retentionMillis) {
        return open(name, retentionMillis, DatabaseOptions.defaults().engine());
    }

    private Database open(String name, long retentionMillis, EngineOptions engine) {
        DatabaseOptions defaults = DatabaseOptions.defaults();
        return Database.open(directory.resolve(name), new DatabaseOptions(engine,
                defaults.transactions().withRetentionMillis(retentionMillis), defaults.trashMillis(), MOUNT));
    }

    private Backup backUp(Database database) {
        try (BackupDirectory backups = BackupDirectory.openOrCreate(Path.of(backups()), new SystemClock())) {
            return BackupJob.run(database.namespace(), backups,
                    new BackupJob.Options(backups(), 0, BackupJob.DEFAULT_HOLD_MILLIS), new SystemClock(), _ -> {})
                    .added().backup();
        }
    }

    /** Returns the present state, once no further commit can have its millisecond. */
    private static Moment moment(LocalNamespace namespace) {
        long millis = new Timestamp(namespace.readVersion()).millis();
        Await.until("the next millisecond", () -> new Timestamp(namespace.readVersion()).millis() > millis);
        return new Moment(Instant.ofEpochMilli(millis), WholeNamespace.at(namespace, 0));
    }

    private static long make(Namespace namespace, long parent, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    private CapturedRun restore(String target, Instant time, String... more) {
        return CapturedRun.of(Stream.concat(Stream.of("restore", backups(), "--as-of", time.toString(), "--data",
                directory.resolve(target).toString()), Stream.of(more)).toArray(String[]::new));
    }

    private Database openChecked(String name) {
        Database database = open(name, 3_600_000);
        assertTrue(database.check(finding -> fail(finding.toString())).clean());
        return database;
    }

    @Test
    void theColumnCacheIsNotBackedUpAndDoesNotFitARestoredDatabase() throws IOException {
        assumeTrue(directory.toFile().getUsableSpace() > 2L << 30, "the column cache needs free space");
        Instant before;
        try (Database source = open("source", 3_600_000)) {
            createFiles(source, "a");
            before = moment(source.namespace()).time;
            createFiles(source, "b");
            assertEquals(1_200, scannedEntries(source));
            backUp(source);
        }
        try (Stream<Path> files = Files.walk(Path.of(backups()))) {
            assertEquals(List.of(), files.filter(file -> file.toString().endsWith(".col")).toList());
        }
        assertTrue(Files.exists(directory.resolve("source/columns/1.col")));
        restore("restored", before);
        Files.move(directory.resolve("source/columns"), directory.resolve("restored/columns"));
        try (Database restored = openChecked("restored")) {
            assertEquals(600, scannedEntries(restored));
        }
    }

    private static void createFiles(Database database, String prefix) {
        database.namespace().transact(IntStream.range(0, 600)
                .<Mutation>mapToObj(i -> new Mutation.Create(MOUNT, ROOT, FileName.of(prefix + i), NewInode.file(0644)))
                .toList(), null);
    }

    private static int scannedEntries(Database database) {
        int count = 0;
        try (NamespaceView view = database.namespace().view(0);
                Rows<EntryBlock> blocks = view.scanBlocks(MOUNT, NamespaceView.EntryRange.ALL,
                        EnumSet.of(EntryBlock.Field.SIZE))) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                count += block.count();
            }
        }
        return count;
    }

    @Test
    void everyMomentOfTheHistoryComesBack() {
        List<Moment> moments = new ArrayList<>();
        long undone;
        try (Database database = open("data", 3_600_000)) {
            LocalNamespace namespace = database.namespace();
            long sets = make(namespace, ROOT, "sets", NewInode.directory(0755));
            namespace.setQuota(MOUNT, sets, 0, 100);
            long file = make(namespace, sets, "f", NewInode.file(0644));
            moments.add(moment(namespace));
            namespace.apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("user.long"), new byte[5_000],
                    Mutation.XattrMode.CREATE), null);
            namespace.apply(new Mutation.Link(MOUNT, file, ROOT, FileName.of("link")), null);
            namespace.registerMount("later");
            undone = namespace.readVersion();
            moments.add(moment(namespace));
        }
        try (Database database = open("data", 3_600_000)) {
            database.namespace().apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("sets")), null);
            backUp(database);
        }
        for (int i = 0; i < moments.size(); i++) {
            restore("restored" + i, moments.get(i).time()).expect(0);
            try (Database restored = openChecked("restored" + i)) {
                assertEquals(moments.get(i).state(), WholeNamespace.at(restored.namespace(), 0));
                assertEquals(1, restored.namespace().contents().holds().size());
                if (i == 0) {
                    assertEquals(Reason.WATCH_EXPIRED, assertThrows(NamespaceException.class, () -> {
                        try (Namespace.Watch watch = restored.namespace().watchSubtree(MOUNT, ROOT, undone)) {
                            make(restored.namespace(), ROOT, "new", NewInode.file(0644));
                            watch.next(60_000);
                        }
                    }).reason());
                }
            }
        }
        assertTrue(restore("data", moments.getFirst().time(), "--path", "/sets").expect(0).out().contains("1 entries"));
    }

    @Test
    void aTimeBetweenTwoHistoriesFailsAndARetiredSnapshotIsReported() throws IOException {
        Moment gap;
        Moment beforeRetiring;
        SnapshotInfo kept;
        List<String> shown;
        try (Database database = open("data", 1)) {
            LocalNamespace namespace = database.namespace();
            SnapshotInfo retired = namespace.snapshotSubtree(MOUNT, ROOT, "retired");
            make(namespace, ROOT, "f", NewInode.file(0644));
            kept = namespace.snapshotSubtree(MOUNT, ROOT, "kept");
            shown = WholeNamespace.at(namespace, kept.readVersion());
            namespace.apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("f")), null);
            backUp(database);
            moment(namespace);
            gap = moment(namespace);
            Await.until("the safe point to pass",
                    () -> kv(database).advanceSafePoint().millis() > gap.time().toEpochMilli());
            beforeRetiring = moment(namespace);
            namespace.retireSnapshot(MOUNT, ROOT, retired.readVersion());
            backUp(database);
        }
        JsonNode list = new ObjectMapper().readTree(CapturedRun.of("backup", backups(), "--list", "--json").out());
        String ranges = Stream.of(list.get(0), list.get(1))
                .map(row -> row.get("covers_from").asText() + " to " + row.get("covers_to").asText())
                .reduce((first, second) -> first + ", " + second).orElseThrow();
        for (Instant time : List.of(gap.time(), Instant.EPOCH, Instant.MAX.minusSeconds(1L << 40))) {
            String error = restore("nothing", time).expect(1).err();
            assertTrue(error.contains("the covered ranges are: " + ranges), error);
        }
        CapturedRun.of("restore", backups(), "--as-of", "2026-01-31 08:30").expect(2);
        assertFalse(Files.exists(directory.resolve("nothing")));

        String warning = restore("restored", beforeRetiring.time()).expect(0).err();
        assertTrue(warning.contains("snapshot \"retired\""), warning);
        try (Database restored = openChecked("restored")) {
            assertEquals(List.of(kept), restored.namespace().snapshots(MOUNT));
            assertEquals(shown, WholeNamespace.at(restored.namespace(), kept.readVersion()));
        }
    }

    private static LocalKv kv(Database database) {
        return ((KvTxnRunner) database.store()).kv();
    }

    private static void passPresent(Database database) {
        // The safe point does not move before the first transaction.
        database.store().begin().close();
        long present = database.namespace().readVersion();
        Await.until("the safe point to pass", () -> kv(database).advanceSafePoint().value() > present);
    }

    /** A compaction that sees an undone commit, but not its rollback record, must not drop the version before it. */
    @Test
    void restoredRowsSurviveCompactions() {
        Moment before;
        String name;
        try (Database database = open("data", 3_600_000)) {
            make(database.namespace(), ROOT, "f", NewInode.file(0644));
            before = moment(database.namespace());
            kv(database).engine().flush();
            database.namespace().apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("f")), null);
            name = backUp(database).name();
        }
        restore("restored", before.time(), "--backup", name).expect(0);
        EngineOptions engine = DatabaseOptions.defaults().engine();
        try (Database restored = open("restored", 1, engine.withCompactions(engine.compactions().withQuietNanos(0)))) {
            passPresent(restored);
        }
        try (Database restored = open("restored", 1,
                engine.withCompactions(engine.compactions().withQuietNanos(100_000_000)))) {
            Await.until("the compaction of level 0", () -> restored.storeStats().levels().getFirst().tables() == 0);
            assertEquals(before.state(), WholeNamespace.at(restored.namespace(), 0));
            assertTrue(restored.check(finding -> fail(finding.toString())).clean());
        }
    }

    private static byte[] startOfGroup(long group) {
        return VersionedKey.escapedBeginning(Keys.groupPrefix(Keys.SYSTEM_MOUNT + 1, group));
    }

    /** The copy of a stopped node has the safe point of each region, and that of an idle region stays behind. */
    @Test
    void theCoverageStartsAtTheHighestSafePoint() {
        Moment collected;
        try (Database database = open("data", 1)) {
            make(database.namespace(), ROOT, "f", NewInode.file(0644));
            collected = moment(database.namespace());
            database.namespace().apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("f")), null);
            passPresent(database);
            kv(database).collectGarbage();
            WriteBatch fences = new WriteBatch();
            SafePoints.NONE.join(startOfGroup(Inodes.ROOT_GROUP), kv(database).versions().ofRows())
                    .join(startOfGroup(Inodes.ROOT_GROUP + 1), SafePoints.NONE)
                    .store(SafePoints.NONE, (fence, value) -> fences.put(Family.LOCAL, fence.key(), value));
            kv(database).engine().write(fences, Durability.FSYNC);
        }
        try (Database database = open("data", 3_600_000)) {
            backUp(database);
        }
        String error = restore("restored", collected.time()).expect(1).err();
        assertTrue(error.contains("no backup covers"), error);
    }

    @Test
    void aMomentBeforeAnEarlierRestoreStillRaisesTheFencingTokens() {
        Moment early;
        try (Database database = open("data", 3_600_000)) {
            early = moment(database.namespace());
            backUp(database);
        }
        restore("first", early.time()).expect(0);
        String name;
        try (Database first = open("first", 3_600_000)) {
            name = backUp(first).name();
        }
        restore("second", early.time(), "--backup", name).expect(0);
        try (Database second = openChecked("second")) {
            assertEquals(2, Restores.last(second.store().latest()).count());
        }
    }

    @Test
    void oneStartWithTheClockAYearAheadIsReportedAndVersionsStillWork() {
        ManualClock clock = new ManualClock();
        clock.stepWallMillis(System.currentTimeMillis() + 365 * 86_400_000L - clock.wallMillis());
        Path data = directory.resolve("data");
        open("data", 3_600_000).close();
        assertFalse(CapturedRun.of("doctor", "--data", data.toString()).out().contains("ahead of the clock"));
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Database.open("data", new Ports(clock, new SystemEntropy(), scheduler, new RealVfs(data)),
                    DatabaseOptions.defaults()).close();
        }
        assertTrue(CapturedRun.of("doctor", "--data", data.toString()).out().contains("ahead of the clock"));
        try (StandaloneServer server = StandaloneServer.start(data, NokvConfig.defaults().withPorts(null, 0, 0, 0))) {
            LocalNamespace namespace = server.database().namespace();
            make(namespace, ROOT, "f", NewInode.file(0644));
            Moment noted = new Moment(Instant.now(), WholeNamespace.at(namespace, 0));
            long version = namespace.readVersion();
            make(namespace, ROOT, "later", NewInode.file(0644));
            CapturedRun.of("backup", backups(), "--addr", server.grpcAddress()).expect(0);
            assertTrue(restore("restored", noted.time()).expect(1).err().contains("ahead of the clock"));
            assertTrue(CapturedRun.of("backup", backups(), "--list").expect(0).err().contains("ahead of the clock"));
            assertTrue(CapturedRun.of("doctor", "--data", data.toString(), "--http", server.httpAddress()).out()
                    .contains("ahead of the clock"));
            CapturedRun.of("restore", backups(), "--as-of", Long.toString(version), "--data",
                    directory.resolve("restored").toString()).expect(0);
            try (Database restored = openChecked("restored")) {
                assertEquals(noted.state(), WholeNamespace.at(restored.namespace(), 0));
            }
        }
    }

    @Test
    void theListShowsTheDatabasesAndADamagedListHidesNone() throws IOException {
        String ofLost;
        String ofEmpty;
        try (Database lost = open("lost", 3_600_000)) {
            ofLost = backUp(lost).name();
        }
        try (Database empty = open("empty", 3_600_000)) {
            backUp(empty);
            ofEmpty = backUp(empty).name();
        }
        List<String> databases = new ObjectMapper()
                .readTree(CapturedRun.of("backup", backups(), "--list", "--json").expect(0).out())
                .findValuesAsText("database");
        assertEquals(List.of(0, 1, 1), databases.stream().map(databases::indexOf).toList());

        Files.writeString(Path.of(backups(), ofLost + ".json"), "damaged");
        String target = directory.resolve("restored").toString();
        String error = CapturedRun.of("restore", backups(), "--data", target).expect(1).err();
        assertTrue(error.contains("cannot check which database backup " + ofLost), error);
        assertTrue(CapturedRun.of("backup", backups(), "--list").expect(1).out().contains(ofEmpty));
        CapturedRun.of("restore", backups(), "--backup", ofEmpty, "--data", target).expect(0);
    }

    @Test
    void aSecondDatabaseAtTheLocationIsNotRestoredSilently() {
        try (Database lost = open("lost", 3_600_000); Database empty = open("empty", 3_600_000)) {
            make(lost.namespace(), ROOT, "f", NewInode.file(0644));
            moment(empty.namespace());
            Moment both = moment(lost.namespace());
            String name = backUp(lost).name();
            backUp(empty);
            assertTrue(restore("restored", both.time()).expect(1).err().contains("several databases"));
            restore("restored", both.time(), "--backup", name).expect(0);
            String error = CapturedRun.of("restore", backups(), "--data", directory.resolve("newest").toString())
                    .expect(1).err();
            assertTrue(error.contains("several databases") && error.contains(name), error);
            assertFalse(Files.exists(directory.resolve("newest")));

            Moment drill = moment(lost.namespace());
            try (Database copy = open("restored", 3_600_000)) {
                backUp(copy);
            }
            backUp(lost);
            assertTrue(restore("stale", drill.time()).expect(1).err().contains("its restored copy"));
        }
    }
}
