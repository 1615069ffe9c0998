package io.nokv.server.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A list that shows signs of being incomplete deletes nothing. */
@Tag(Tier.SYSTEM)
class IncompleteListsTest {
    private static final String TREE = "path,size\nalpha,1234\nd/beta,5\nd/e/gamma,6\n";
    private static final String PATHS = "alpha d/ d/beta d/e/ d/e/gamma";
    private static final String AWS = "2026-12-29 15:06:57       1234 alpha\n";
    private static final String LS = " 1 7 8 1234 Mar  4  2020 ";
    private static final String MC = "{\"status\":\"success\",\"type\":\"file\",\"key\":\"alpha\",\"versionOrdinal\":1}\n";

    private static LocalServer server;

    private final LoadTarget target = new LoadTarget(server);
    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) {
        server = LocalServer.start(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void loadTree() {
        target.sync(TREE).expect(0);
    }

    private void assertKept(CapturedRun run) {
        assertEquals(PATHS, target.paths(), run::toString);
        run.expect(1);
    }

    @Test
    void aListingThatEndsInsideANameChangesNothing() {
        assertKept(target.sync("1234 ./alpha\n5 ./d/be", "--printf", "%s %p\\n"));
        assertKept(target.sync("1234 ./alpha\n5 ./d/be".replace('\n', '\0'), "--printf", "%s %p\\0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"path,size\nalpha,12", "path,size\nalpha,",
            "path,mtime\nalpha,2099-01-01T00:00:00Z\nd/beta,2099-01-01T00:00:00", "alpha\nd/", "alpha\0d/be",
            AWS + "\nTotal Objects: 3\n", AWS + "                           PRE d/\n",
            "[2026-12-29 15:06:57 UTC]     5B STANDARD alpha\n[2026-12-29 15:06:57 UTC]     0B d/\n",
            ".:\n-rw-r--r--" + LS + "alpha\ndrwxr-xr-x" + LS + "d\n",
            "Found 2 items\n-rw-r--r--   3 ada staff 1 2026-12-29 15:06 /alpha\n",
            "Found 1 items\ndrwxr-xr-x   - ada staff 0 2026-12-29 15:06 /d\n",
            MC + "{\"totalObjects\":3}\n",
            MC + "{\"status\":\"success\",\"type\":\"folder\",\"key\":\"d/\",\"etag\":\"\"}\n",
            "{\"Contents\":[{\"Key\":\"alpha\"}],\"CommonPrefixes\":[{\"Prefix\":\"d/\"}]}",
            "{\n\"value\":[{\"name\":\"alpha\"}],\"nextLink\":\"2\"}"})
    void evidenceInTheListPreventsDeletionsUnlessItIsOverridden(String list) {
        assertKept(target.sync(list));
        target.sync(list, "--partial").expect(0);
        assertFalse(target.paths().contains("gamma"));
    }

    @Test
    void aDirectoryThatLsShowsAsEmptyIsEmptied() {
        String listing = ".:\ntotal 4\ndrwxr-xr-x" + LS + "d\n\n./d:\n";
        assertKept(target.sync(listing + "total 8\n"));
        target.sync(listing + "total 0\n").expect(0);
        assertEquals("d/", target.paths());
    }

    @Test
    void anErrorMessageOfFindIsNoPath() {
        assertKept(target.sync("./alpha\n./d\nfind: './d': Permission denied\n"));
    }

    @Test
    void aCutStorageClassIsNoKey() {
        String start = "[2026-12-29 15:06:57 UTC]     5B STANDAR";
        assertKept(target.sync(start + "D alpha\n" + start));
    }

    @Test
    void anUnchangedMtimeRevealsADirectoryThatFindCouldNotRead() {
        String[] format = {"--printf", "%y %m %T@ %P\\n"};
        String listing = "f 644 1797777000 alpha\nd 755 1797777000 d\nf 644 1797777000 d/beta\n";
        target.sync(listing + "d 755 1797777000 d/e\nf 644 1797777000 d/e/gamma\n", format).expect(0);
        assertKept(target.sync(listing + "d 700 1797777000 d/e\n", format));
        assertKept(target.sync(listing + "d 700 1797777000 d/e\n", format));
        target.sync(listing + "d 700 1797777001 d/e\n", format).expect(0);
        assertEquals("alpha d/ d/beta d/e/", target.paths());
    }

    @Test
    void linkCountsRevealAMissingSubdirectory() {
        assertKept(target.sync("d 3 .\nf 1 ./alpha\n", "--printf", "%y %n %p\\n"));
        target.sync("d 2 .\nf 1 ./alpha\n", "--printf", "%y %n %p\\n").expect(0);
        assertEquals("alpha", target.paths());
    }

    @Test
    void aRejectedLastLineWithoutALineBreakDeletesNothing() {
        assertKept(target.sync("/top/alpha\n/to", "--strip-prefix", "/top", "--rejects",
                directory.resolve("rejects").toString()));
    }

    @Test
    void aLastLineThatOnlyLacksItsLineBreakLoads() {
        target.sync("1234 ./alpha\n5 ./d/beta", "--printf", "%s %p\\n").expect(0);
        assertEquals("alpha d/ d/beta", target.paths());
        target.sync("1234 ./alpha\n5 ./d/beta\n1 ./new", "--printf", "%s %p\\n").expect(0);
        target.sync("path,size\nnew,1\nalpha,7").expect(0);
        target.sync("alpha\nother").expect(0);
        assertEquals("alpha other", target.paths());
        assertEquals(3, target.trashed());
    }

    @Test
    void aProgramsListingThatEndsInAnUnknownNameLoadsWithoutDeletions() {
        target.sync("1234 ./alpha\n1 ./new", "--printf", "%s %p\\n").expect(1);
        assertEquals(PATHS + " new", target.paths());
    }

    @Test
    void anEmptyFileAmongSeveralDeletesNothing() throws IOException {
        assertKept(target.sync("alpha\n", Files.createFile(directory.resolve("second")).toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"_temporary", ".part-00001.crc", "part-00000-of-00002"})
    void aFolderWithMissingPartsDeletesNothing(String evidence) throws IOException {
        Files.writeString(directory.resolve("part-00000"), "alpha\n");
        Files.createFile(directory.resolve(evidence));
        assertKept(target.sync(directory));
        Files.delete(directory.resolve(evidence));
        target.sync(directory).expect(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"""
            {"report_config": {"csvOptions": {}, "objectMetadataReportOptions": {"metadataFields": ["bucket", "name"]}},
             "records_processed": 3, "report_shards_file_names": ["data.csv"]}""",
            """
                    {"sourceBucket": "b", "fileFormat": "CSV", "fileSchema": "Bucket, Key", "files": [{"key": "data.csv", "size": 29}]}"""})
    void aManifestRevealsAShortDataFile(String manifest) throws IOException {
        Path file = Files.writeString(directory.resolve("manifest.json"), manifest);
        Files.writeString(directory.resolve("data.csv"), "b,alpha\n");
        assertKept(target.sync(file));
        Files.writeString(directory.resolve("data.csv"), "b,alpha\nb,d/beta\nb,d/e/delta\n");
        target.sync(file).expect(0);
    }
}
