package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.settings.MigrationRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link MigrationRecord} is a job lease in format 8. The migration gives it a row of its own. */
@Tag(Tier.INTEGRATION)
class MigrationRowTest {
    private static Database open(Vfs files) {
        return LocalDatabases.open("test", files, DatabaseOptions.defaults());
    }

    /** Checks the value, and that only the new row exists. */
    private static void assertStored(boolean usesRe2, Database database) {
        assertEquals(usesRe2, database.namespace().usesRe2());
        assertNull(database.store().latest().get(MigrationRecord.keyInFormat8()));
        assertArrayEquals(NumberRecord.encode(RowKind.MIGRATION, usesRe2 ? 1 : 0),
                database.store().latest().get(Keys.migration()));
        assertEquals(0, database.check(_ -> {}).findings());
    }

    /** Replaces the record by the row that format 8 has. */
    private static void storeAsInFormat8(boolean usesRe2, Database database) {
        try (Txn txn = database.store().begin()) {
            txn.delete(Keys.migration());
            txn.put(MigrationRecord.keyInFormat8(), NumberRecord.encode(RowKind.JOB_LEASE, usesRe2 ? 2 : 0));
            txn.commit();
        }
    }

    @Test
    void aDatabaseOfFormat6OrEarlierGetsTheRow() throws Exception {
        try (Database database = open(ConversionTest.disk(ConversionTest.sample(1)))) {
            assertStored(true, database);
        }
    }

    @Test
    void aNewDatabaseHasNoRow() {
        try (Database database = open(new MemVfs())) {
            assertFalse(database.namespace().usesRe2());
            assertNull(database.store().latest().get(Keys.migration()));
        }
    }

    @Test
    void theNextOpeningCompletesAnInterruptedConversion() throws Exception {
        boolean isCut = true;
        for (int at = 0; isCut; at++) {
            MemVfs disk = ConversionTest.disk(ConversionTest.sample(1));
            try (Database database = open(disk)) {
                // A lost row would be written again with the opposite value.
                storeAsInFormat8(false, database);
            }
            ConversionTest.PowerCut power = new ConversionTest.PowerCut(disk, at);
            try {
                open(power).close();
            } catch (NokvException | NamespaceException e) {
                assertTrue(power.happened(), e::toString);
            }
            isCut = power.happened();
            disk.crash(new Random(at)::nextLong);
            try (Database database = open(disk)) {
                assertStored(false, database);
            }
        }
    }

    /** Release 0.8.0 has written the fixture, and an administrator has chosen the rules of RE2 in it. */
    @Test
    void restoresKeepTheRecordFromBothFormats(@TempDir Path directory) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack("features-8", data);
        Path restored = backUpAndRestore(data);
        long beforeConversion;
        try (Database database = Database.open(restored, DatabaseOptions.defaults())) {
            assertStored(true, database);
            storeAsInFormat8(true, database);
            beforeConversion = database.namespace().readVersion();
        }
        Database.open(restored, DatabaseOptions.defaults()).close();
        try (Database database = Database.open(backUpAndRestore(restored), DatabaseOptions.defaults())) {
            assertStored(true, database);
        }
        Path earlier = directory.resolve("earlier");
        CapturedRun.of("restore", restored + "-backup", "--as-of", Long.toString(beforeConversion), "--data",
                earlier.toString()).expect(0);
        try (Database database = Database.open(earlier, DatabaseOptions.defaults())) {
            assertStored(true, database);
        }
    }

    private static Path backUpAndRestore(Path data) {
        CapturedRun.of("backup", data + "-backup", "--no-blobs", "--data", data.toString()).expect(0);
        CapturedRun.of("restore", data + "-backup", "--data", data + "-restored").expect(0);
        return Path.of(data + "-restored");
    }
}
