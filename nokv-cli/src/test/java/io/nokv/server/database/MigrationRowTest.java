package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.settings.MigrationRecord;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link MigrationRecord} is a job lease in format 8, and a row of its own in format 9. */
@Tag(Tier.INTEGRATION)
class MigrationRowTest {
    private static Database open(Vfs files) {
        return LocalDatabases.open("test", files, DatabaseOptions.defaults());
    }

    /** Checks the value, and that only the row of the active format exists. Returns that format. */
    private static int assertStored(boolean usesRe2, Database database) {
        int format = database.namespace().storageFormat().active();
        assertEquals(usesRe2, database.namespace().usesRe2());
        assertArrayEquals(format == 8 ? NumberRecord.encode(RowKind.JOB_LEASE, usesRe2 ? 2 : 0) : null,
                database.store().latest().get(Keys.jobLease(Keys.SYSTEM_MOUNT, "migration")));
        assertArrayEquals(format == 8 ? null : NumberRecord.encode(RowKind.MIGRATION, usesRe2 ? 1 : 0),
                database.store().latest().get(Keys.migration()));
        assertEquals(0, database.check(_ -> {}).findings());
        return format;
    }

    @Test
    void anAdministratorsChoiceSurvivesTheFinalization() throws Exception {
        MemVfs disk = ConversionTest.disk(ConversionTest.sample(1));
        try (Database database = open(disk)) {
            assertEquals(8, assertStored(true, database));
            database.namespace().setUsesRe2(false);
            assertEquals(8, assertStored(false, database));
            database.namespace().finalizeUpgrade();
            assertEquals(9, assertStored(false, database));
        }
        try (Database database = open(disk)) {
            assertStored(false, database);
            database.namespace().setUsesRe2(true);
            assertStored(true, database);
        }
    }

    @Test
    void aNewDatabaseHasNoRowUntilAnAdministratorChooses() {
        try (Database database = open(new MemVfs())) {
            assertFalse(database.namespace().usesRe2());
            database.namespace().setUsesRe2(true);
            assertEquals(9, assertStored(true, database));
        }
    }

    @Test
    void theNextOpeningCompletesAnInterruptedConversion() throws Exception {
        Set<Integer> formats = new TreeSet<>();
        boolean isCut = true;
        for (int at = 0; isCut; at++) {
            MemVfs disk = ConversionTest.disk(ConversionTest.sample(1));
            try (Database database = open(disk)) {
                // A lost row would be written again with the opposite value.
                database.namespace().setUsesRe2(false);
            }
            ConversionTest.PowerCut power = new ConversionTest.PowerCut(disk, at);
            try (Database database = open(power)) {
                database.namespace().finalizeUpgrade();
            } catch (NokvException | NamespaceException e) {
                assertTrue(power.happened(), e::toString);
            }
            isCut = power.happened();
            disk.crash(new Random(at)::nextLong);
            try (Database database = open(disk)) {
                formats.add(assertStored(false, database));
            }
        }
        assertEquals(Set.of(8, 9), formats);
    }

    @Test
    void restoresKeepTheRecordInBothFormats(@TempDir Path directory) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack("nokv-8", data);
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            database.namespace().setUsesRe2(true);
        }
        Path restored = backUpAndRestore(data);
        long beforeConversion;
        try (Database database = Database.open(restored, DatabaseOptions.defaults())) {
            assertEquals(8, assertStored(true, database));
            beforeConversion = database.namespace().readVersion();
            database.namespace().finalizeUpgrade();
            assertEquals(9, assertStored(true, database));
        }
        Path again = backUpAndRestore(restored);
        try (Database database = Database.open(again, DatabaseOptions.defaults())) {
            assertEquals(9, assertStored(true, database));
        }
        Path earlier = directory.resolve("earlier");
        CapturedRun.of("restore", restored + "-backup", "--as-of", Long.toString(beforeConversion), "--data",
                earlier.toString()).expect(0);
        try (Database database = Database.open(earlier, DatabaseOptions.defaults())) {
            assertEquals(9, assertStored(true, database));
        }
    }

    private static Path backUpAndRestore(Path data) {
        CapturedRun.of("backup", data + "-backup", "--data", data.toString()).expect(0);
        CapturedRun.of("restore", data + "-backup", "--data", data + "-restored").expect(0);
        return Path.of(data + "-restored");
    }
}
