package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory records which configuration sets its periods. The migration of format 8 searches the text. */
@Tag(Tier.INTEGRATION)
class ConfigurationRecordTest {
    private static final String READABLE = "{\"data\": \"db/main\", \"trashMillis\": \"30 d\"}";
    /** A search of this text finds the directory and a period. */
    private static final String BROKEN = READABLE.replace("{", "{oops, ");
    private static final String TRUNCATED = "{\"da";

    private final Path directory;
    private final Path data;
    private final Path record;

    ConfigurationRecordTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        data = Files.createDirectories(directory.resolve("db/main"));
        record = data.resolve("nokv.configured");
    }

    private void configure(String text) throws IOException {
        Files.writeString(directory.resolve("nokv.json"), text);
    }

    private static Database open(Path data) {
        return Database.open(data, DatabaseOptions.defaults());
    }

    private static long trashDays(Path data) {
        return Duration.ofMillis(RetentionFile.extendDefaults(data, DatabaseOptions.defaults()).trashMillis()).toDays();
    }

    private void assertRejected(Path opened, String text) throws IOException {
        configure(text);
        String message = assertThrows(NokvException.class, () -> open(opened)).getMessage();
        assertTrue(message.contains("cannot read how long") && message.contains("nokv.json"), message);
    }

    @Test
    void anUnreadableConfigurationIsRejectedAfterARename() throws IOException {
        configure(READABLE);
        open(data).close();
        assertRejected(Files.move(data, data.resolveSibling("renamed")), BROKEN.replace("main", "renamed"));
    }

    @Test
    void aReadableConfigurationWinsAndAnUnreadableOneIsRejected() throws IOException {
        configure(READABLE);
        open(data).close();
        assertEquals("data=db/main\n", Files.readString(record));
        assertEquals(30, trashDays(data));
        assertRejected(data, BROKEN);
        assertRejected(data, TRUNCATED);

        configure(READABLE.replace("30 d", "3 d"));
        assertEquals(3, trashDays(data));
        configure(READABLE.replace("db/main", "other"));
        assertEquals(1, trashDays(data));
    }

    @Test
    void theConfigurationOfAnotherDirectoryIsIgnoredWhateverItsTextMentions() throws IOException {
        open(data).close();
        configure(BROKEN.replace("db/main", "other/main"));
        open(data).close();
        assertEquals("data=\n", Files.readString(record));

        configure(READABLE);
        open(data).close();
        assertRejected(data, TRUNCATED);
    }

    @Test
    void aNewConfigurationCountsIfItsParsedPartNamesTheDirectory() throws IOException {
        open(data).close();
        assertRejected(data, READABLE.replace("}", ""));
    }

    @Test
    void anotherPathToTheDirectoryKeepsTheRecord(@TempDir Path elsewhere) throws IOException {
        Path target = Files.createDirectory(elsewhere.resolve("data"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), elsewhere).resolve("data");
        configure(READABLE.replace("db/main", "link/data"));
        open(link).close();
        open(target).close();
        assertRejected(link, TRUNCATED);
    }

    @Test
    void theMigrationWritesTheRecord() throws IOException {
        DataDirectoryRecipe.unpack("nokv-8", data);
        assertRejected(data, BROKEN);
        configure(READABLE);
        assertFalse(Files.exists(record));
        open(data).close();
        assertRejected(data, TRUNCATED);
    }

    @Test
    void aDamagedRecordIsRejected() throws IOException {
        open(data).close();
        Files.writeString(record, "data=db");
        assertEquals(FailureCode.CORRUPTION, assertThrows(NokvException.class, () -> open(data)).code());
    }
}
