package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.cli.UserShell;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder with a target reports and reaches the version that its commit names. Rewriting the target stands for a checkout. */
@Tag(Tier.SYSTEM)
class RecordedVersionTest {
    private UserShell home;
    private UserShell data;

    @BeforeEach
    void pushFirstVersion(@TempDir Path top) throws IOException {
        home = UserShell.at(top).cd("home");
        data = home.cd("data");
        home.ok("init");
        write(data.directory(), "train/x", large("one"));
        home.ok("push data /ds --label v1");
    }

    /** Returns the target of the first version. */
    private FolderTarget pushSecondVersion() throws IOException {
        FolderTarget first = FolderTarget.read(data.directory());
        write(data.directory(), "train/x", large("two"));
        data.ok("push --label v2");
        return first;
    }

    @Test
    void statusShowsThatTheFolderHasAnotherVersion() throws IOException {
        FolderTarget first = pushSecondVersion();
        assertFalse(data.ok("status").out().contains("unpulled"));
        first.write(data.directory());
        assertEquals("CHANGED train/x", data.status("unpulled"));
    }

    @Test
    void aPullRecordsTheLabelOfADirectoryAbove() throws IOException {
        home.ok("pull /ds/train part");
        assertEquals("v1", FolderTarget.read(home.file("part")).label());
        assertContains("/ds/train@v1", home.cd("part").ok("pull").out());
    }

    @Test
    void aPullAfterARollbackRecordsItsLabel() throws IOException {
        pushSecondVersion();
        home.ok("snapshot rollback /ds v1");
        data.ok("pull --latest");
        assertEquals("v1", FolderTarget.read(data.directory()).label());
    }

    @Test
    void aPullWarnsOfAVersionWithoutALabel() {
        home.ok("rm /ds/train/x");
        assertContains("so it expires", data.ok("pull --latest").err());
    }

    @Test
    void aPartialPullOfTheRecordedVersionIsNoLocalChange() throws IOException {
        FolderTarget first = pushSecondVersion();
        FolderTarget second = FolderTarget.read(data.directory());
        Map<String, String> files = read(data.directory());
        first.write(data.directory());
        data.ok("pull --only train/x");
        second.write(data.directory());
        data.ok("pull");
        assertEquals(files, read(data.directory()));
    }

    @Test
    void aFailedPullLeavesNoDirectoryAmongTheClasses() throws IOException {
        Files.delete(Folders.blobs(home.file("nokv-data-blobs")).getFirst());
        home.fails(1, "nokv blobs check", "pull /ds copy");
        try (Stream<Path> entries = Files.list(home.file("copy"))) {
            assertEquals(List.of(), entries.filter(Files::isDirectory).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void rulesInUtf16AreAppliedOrRejected(String encoding) throws IOException {
        write(data.directory(), "secret.env", "password");
        Files.writeString(data.file(".nokvignore"), "secret.env\r\n", Charset.forName(encoding));
        data.fails(1, "save it as UTF-8", "push --label v2");
        Files.writeString(data.file(".nokvignore"), "\uFEFFsecret.env\r\n", Charset.forName(encoding));
        data.ok("push --label v2");
        assertEquals("0", home.sql("SELECT count(*) FROM files WHERE name = 'secret.env'"));
    }
}
