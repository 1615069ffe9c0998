package io.nokv.server.versioning;

import static io.nokv.server.versioning.FolderDatabase.MOUNT;
import static io.nokv.server.versioning.Folders.move;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.versioning.Pull.Policy;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The extended attributes and the groups of the files that a push or a pull writes. */
@Tag(Tier.INTEGRATION)
class FolderAttributesTest {
    private static final List<String> FILES = List.of("1", "2", "d/1", "d/2", "d/3", "e/1", "e/2");

    private FolderDatabase db;
    private Path a;
    private Path b;

    /** Pushes files whose bytes and whose attribute are their first path. */
    @BeforeEach
    void pushTaggedFiles(@TempDir Path top) throws IOException {
        db = new FolderDatabase(top);
        a = top.resolve("a");
        b = top.resolve("b");
        for (String path : FILES) {
            write(a, path, path);
        }
        db.push(a, "v1");
        FILES.forEach(path -> db.namespace.apply(new Mutation.SetXattr(MOUNT, stat(path).entry().inode(),
                XattrName.of("user.tag"), path.getBytes(UTF_8), Mutation.XattrMode.ANY), null));
    }

    @AfterEach
    void close() {
        db.close();
    }

    private Stat stat(String path) {
        return db.namespace.stat(MOUNT, EntryPath.of("/sets/ds/" + path), Set.of(Stat.Part.XATTRS), 0);
    }

    private List<String> tags(String path) {
        return stat(path).xattrs().stream().map(xattr -> new String(xattr.value(), UTF_8)).toList();
    }

    @Test
    void attributesFollowFilesThatTakeEachOthersNames() throws IOException {
        Random random = new Random(RunSeed.get());
        for (int round = 0; round < Tier.size(8, 200); round++) {
            List<String> files = List.copyOf(read(a).keySet());
            List<String> names = new ArrayList<>(FILES);
            Collections.shuffle(names, random);
            for (int i = 0; i < files.size(); i++) {
                move(a, files.get(i), "moving" + i);
            }
            for (int i = 0; i < files.size(); i++) {
                move(a, "moving" + i, names.get(i));
            }
            if (files.size() > 4 && random.nextBoolean()) {
                Files.delete(a.resolve(names.getFirst()));
            }
            if (random.nextBoolean()) {
                move(a, "d", "moving");
                move(a, "e", "d");
                move(a, "moving", "e");
            }
            db.push(a, "round" + round);
            db.pull(b, null, Policy.FAIL);
            String replay = "replay: ./nokv test FolderAttributesTest --seed " + RunSeed.get();
            assertEquals(read(a), read(b), replay);
            read(a).forEach((path, text) -> assertEquals(List.of(text), tags(path), replay));
        }
    }

    @Test
    void aFileThatIsSavedWithABackupKeepsItsAttributes() throws IOException {
        move(a, "1", "1.bak");
        write(a, "1", "edited");
        db.push(a, "v2");
        assertEquals(List.of(List.of("1"), List.of()), List.of(tags("1"), tags("1.bak")));
        assertTrue(db.notices.toString().contains("1 was renamed to 1.bak"), db.notices.toString());
    }

    @Test
    void pushedEntriesInheritTheGroupOfASetgidDirectory() throws IOException {
        db.namespace.apply(
                new Mutation.SetAttr(MOUNT, stat("d").entry().inode(), 02775, null, 77, null, null, null, null), null);
        write(a, "d/new", "1");
        write(a, "d/sub/new", "2");
        db.push(a, "v2");
        List.of("d/new", "d/sub", "d/sub/new")
                .forEach(path -> assertEquals(77, stat(path).entry().attributes().gid(), path));
    }

    @Test
    void pulledFilesGetTheGroupOfTheirPredecessorOrDirectory() throws IOException {
        assumeTrue(Files.getAttribute(a, "unix:uid").equals(0), "only root may give files to other users");
        db.pull(b, null, Policy.FAIL);
        Files.setAttribute(b.resolve("1"), "unix:uid", 5);
        Files.setAttribute(b.resolve("1"), "unix:gid", 77);
        Files.setAttribute(b.resolve("d"), "unix:gid", 77);
        Files.setAttribute(b.resolve("d"), "unix:mode", 02775);
        List<String> written = List.of("1", "d/new", "d/sub/new");
        for (String path : written) {
            write(a, path, "new");
        }
        db.push(a, "v2");
        db.pull(b, null, Policy.FAIL);
        assertEquals(read(a), read(b));
        for (String path : written) {
            assertEquals(77, Files.getAttribute(b.resolve(path), "unix:gid"), path);
        }
        assertEquals(5, Files.getAttribute(b.resolve("1"), "unix:uid"));
    }
}
