package io.nokv.sql.engine;

import static io.nokv.sql.engine.PrivateMount.NAME;
import static io.nokv.sql.engine.PrivateMount.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.fsck.Fsck;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The earlier versions of a file whose creator writes it first, and makes it private afterwards. */
final class ClosedVersionsTest {
    private final PrivateMount mount = new PrivateMount(true);
    private final long project = mount.create("ada", mount.top, "project", NewInode.directory(0755));
    private final long key = mount.file("ada", project, "key", 0644, "secret");

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(mount.sql.fs.runner.latest(), 10));
        mount.close();
    }

    private void removeKey() {
        mount.as("ada").apply(new Mutation.Unlink(NAME, project, FileName.of("key")), null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aColleagueCannotReadOrCopyThem(boolean isRemoved) {
        long version = mount.all.snapshotSubtree(NAME, project, "hourly").readVersion();
        mount.chmod("ada", key, 0600);
        if (isRemoved) {
            removeKey();
        }
        for (String login : List.of("ben", "cy")) {
            assertFalse(succeeds(() -> mount.read(login, key, version)));
            assertNull(mount.as(login).contents().readAll(NAME, List.of(key), version).getFirst());
            assertEquals(List.of("HIDDEN|NULL"), mount.lines(login,
                    "SELECT content ->> 'kind', checksum FROM files FOR VERSION AS OF " + version
                            + " WHERE name = 'key'"));
            assertEquals(List.of(), mount.lines(login, "SELECT checksum FROM contents FOR VERSION AS OF " + version));
            assertFalse(succeeds(
                    () -> mount.as(login).cloneSubtree(NAME, project, version, mount.top, FileName.of("c"), _ -> {})));
            assertFalse(succeeds(() -> restore(login, version)));
            assertFalse(journalHasChecksum(login));
        }
        assertTrue(journalHasChecksum("ada"));
        assertEquals("secret", mount.read("ada", key, version));
        assertEquals("secret", mount.read("root", key, version));
    }

    private void restore(String login, long version) {
        mount.as(login).restoreSubtree(NAME, project, version, RestoreResult.Missing.RECREATE, false, _ -> {});
    }

    private boolean journalHasChecksum(String login) {
        return mount.as(login).journals().read(NAME, JournalQuery.ALL, 100).stream()
                .flatMap(change -> Stream.of(change.before(), change.after())).filter(Objects::nonNull)
                .anyMatch(state -> state.checksum().equals("x:secret"));
    }

    @Test
    void aRestoreDoesNotWriteThemIntoAColleaguesFile() {
        long version = mount.all.readVersion();
        mount.chmod("ada", key, 0600);
        removeKey();
        long bait = mount.file("ben", project, "key", 0644, "bait");
        assertFalse(succeeds(() -> restore("ben", version)));
        assertEquals("bait", mount.read("ben", bait, 0));
    }

    @Test
    void aFixedLabelKeepsItsOwnFilesOpen() {
        long outside = mount.file("ada", mount.top, "outside", 0644, "other");
        long version = mount.all.createFixedSnapshot(NAME, project, "v1", "", "", false).readVersion();
        mount.chmod("ada", key, 0600);
        mount.chmod("ada", outside, 0600);
        assertEquals("secret", mount.read("ben", key, version));
        assertTrue(succeeds(
                () -> mount.as("ben").cloneSubtree(NAME, project, version, mount.top, FileName.of("c"), _ -> {})));
        assertFalse(succeeds(() -> mount.read("ben", outside, version)));
    }

    @Test
    void aColleagueCannotReferToTheirBlobs() {
        mount.all.contents().setStorage(NAME, MountStorage.NONE.withBlobStore("/unused"));
        mount.all.contents().setOption(NAME, MountOption.SERVE_BLOBS, true);
        BlobId blob = mount.as("ada").contents().beginUploads(NAME, project, 1, 0).blobs().getFirst();
        ContentChange bytes = new ContentChange.Replace(Content.ofExtents(6, List.of(new Extent(0, 6, blob, 0))));
        mount.as("ada").apply(new Mutation.WriteContent(NAME, key, bytes), null);
        mount.all.snapshotSubtree(NAME, project, "hourly");
        mount.chmod("ada", key, 0600);
        long copy = mount.create("cy", mount.top, "copy", NewInode.file(0644));
        assertEquals(Reason.NOT_PERMITTED, assertThrows(NamespaceException.class,
                () -> mount.as("cy").apply(new Mutation.WriteContent(NAME, copy, bytes), null)).reason());
    }
}
