package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups through the commands: of servers that work, of stopped directories, one after the other. */
@Tag(Tier.INTEGRATION)
class BackupTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    private JsonNode backup(String... where) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("backup", directory.resolve("backups").toString(), "--json"));
        arguments.addAll(List.of(where));
        return JSON.readTree(CapturedRun.of(arguments.toArray(String[]::new)).expect(0).out()).get(0);
    }

    /** Restores a backup and returns what is in it, after a look at every invariant. */
    private List<String> restored(String name) {
        Path target = directory.resolve("restored-" + name);
        CapturedRun.of("restore", directory.resolve("backups").toString(), "--backup", name, "--data",
                target.toString()).expect(0);
        try (Database database = Database.open(target, DatabaseOptions.defaults())) {
            assertTrue(database.check(finding -> fail(finding.toString())).clean());
            return WholeNamespace.at(database.namespace(), 0);
        }
    }

    /** Makes, renames and removes files in directories of its own until told to stop. */
    private static void change(Namespace namespace, int writer, AtomicBoolean stop) {
        Entry own = make(namespace, Namespace.ROOT_INODE, "writer-" + writer, NewInode.directory(0755));
        for (int i = 0; !stop.get(); i++) {
            Entry below = make(namespace, own.inode(), "d" + i, NewInode.directory(0700));
            for (int file = 0; file < 20; file++) {
                make(namespace, below.inode(), "f" + file, NewInode.file(0644));
            }
            namespace.apply(new Mutation.Unlink("default", below.inode(), FileName.of("f3")), null);
            namespace.apply(new Mutation.Rename("default", below.inode(), FileName.of("f4"), "default", own.inode(),
                    FileName.of("moved" + i), Mutation.RenameMode.REPLACE), null);
        }
    }

    private static Entry make(Namespace namespace, long parent, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create("default", parent, FileName.of(name), inode), null).entry();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aBackupDuringAStormIsTheNamespaceAtItsVersion() throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            Namespace namespace = server.database().namespace();
            AtomicBoolean stop = new AtomicBoolean();
            List<Thread> writers = new ArrayList<>();
            for (int writer = 0; writer < 4; writer++) {
                int number = writer;
                writers.add(Thread.ofPlatform().start(() -> change(namespace, number, stop)));
            }
            List<JsonNode> backups = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                backups.add(backup("--addr", server.grpcAddress()));
            }
            stop.set(true);
            for (Thread writer : writers) {
                writer.join();
            }
            assertTrue(backups.get(0).get("version").asLong() < backups.get(2).get("version").asLong());
            for (JsonNode backup : backups) {
                assertEquals(WholeNamespace.at(server.database().namespace(), backup.get("version").asLong()),
                        restored(backup.get("name").asText()));
            }
            try (var files = Files.list(directory.resolve("data/engine"))) {
                assertFalse(files.anyMatch(file -> file.toString().endsWith(".building")));
            }
        }
    }

    @Test
    void aWatchCannotResumeFromAChangeThatTheRestoreUndid() throws Exception {
        long kept;
        long undone;
        try (Database database = Database.open(directory.resolve("data"), DatabaseOptions.defaults());
                BackupDirectory backups = BackupDirectory.openOrCreate(directory.resolve("backups"),
                        database.ports().clock())) {
            Namespace namespace = database.namespace();
            make(namespace, Namespace.ROOT_INODE, "kept", NewInode.file(0644));
            try (DatabaseCopy copy = namespace.copyDatabase()) {
                kept = copy.version();
                // This commit is normally below the timestamp fence that the copy contains.
                make(namespace, Namespace.ROOT_INODE, "undone", NewInode.file(0644));
                undone = namespace.readVersion();
                backups.add(copy, database.ports().clock(), _ -> {}, _ -> null);
            }
        }
        Path target = directory.resolve("restored");
        nokv("restore", directory.resolve("backups").toString(), "--data", target.toString()).expect(0);
        try (Database database = Database.open(target, DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            make(namespace, Namespace.ROOT_INODE, "later", NewInode.file(0644));
            assertEquals(FileName.of("later"), firstEvent(namespace, kept).name());
            assertEquals(Reason.WATCH_EXPIRED,
                    assertThrows(NamespaceException.class, () -> firstEvent(namespace, undone)).reason());
        }
    }

    private static WatchEvent firstEvent(Namespace namespace, long cursor) {
        try (Namespace.Watch watch = namespace.watchSubtree("default", Namespace.ROOT_INODE, cursor)) {
            return watch.next(60_000);
        }
    }

    private CapturedRun nokv(String... arguments) {
        return CapturedRun.of(arguments);
    }

    /** A database with a directory {@code /sets/a} of {@code files} files. */
    private String data(int files) {
        String data = directory.resolve("data").toString();
        try (Database database = Database.open(Path.of(data), DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            Entry sets = make(namespace, Namespace.ROOT_INODE, "sets", NewInode.directory(0755));
            Entry a = make(namespace, sets.inode(), "a", NewInode.directory(0750));
            for (int i = 0; i < files; i++) {
                make(namespace, a.inode(), "file " + i, NewInode.file(0640));
            }
        }
        return data;
    }

    private Path part(String end) throws IOException {
        try (var parts = Files.list(directory.resolve("backups/parts"))) {
            return parts.filter(part -> part.toString().endsWith(end)).findFirst().orElseThrow();
        }
    }

    @Test
    void theFactsOfASourceAndRefreshedAccessTimesAreRestored() throws Exception {
        SourceFacts facts = new SourceFacts(4_096, "alice", "staff", 77, 1_700_000_000_000_000_000L);
        Path data = directory.resolve("data");
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            Entry tree = make(namespace, Namespace.ROOT_INODE, "tree", NewInode.directory(0755).withFacts(facts));
            make(namespace, tree.inode(), "created", NewInode.file(0644).withFacts(facts));
            Entry refreshed = make(namespace, tree.inode(), "refreshed", NewInode.file(0644));
            namespace.apply(Mutation.SetAttr.refresh("default", refreshed.inode(), 5L, facts), null);
        }
        backup("--data", data.toString());
        String backups = directory.resolve("backups").toString();
        Path restored = directory.resolve("restored");
        nokv("restore", backups, "--data", restored.toString()).expect(0);
        nokv("restore", backups, "--allow-omitted-objects",
                "--path", "/tree", "--to", "/copy", "--data", restored.toString()).expect(0);
        try (Database database = Database.open(restored, DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            for (String name : List.of("tree", "copy")) {
                Entry tree = namespace.lookup("default", Namespace.ROOT_INODE, FileName.of(name), 0);
                List<Entry> files = namespace.readDirPlus("default", tree.inode(), null, 9, 0).entries();
                assertEquals(List.of(facts, facts, facts), List.of(tree.attributes().facts(),
                        files.getFirst().attributes().facts(), files.getLast().attributes().facts()), name);
                assertEquals(5, files.getLast().attributes().atimeNs(), name);
                assertEquals(3 * facts.allocatedBytes(), namespace.du("default", tree.inode(), 0).allocatedBytes());
            }
            assertTrue(database.check(finding -> fail(finding.toString())).clean());
        }
    }

    @Test
    void aSecondBackupCopiesWhatIsNew() throws Exception {
        String data = data(500);
        JsonNode first = backup("--data", data);
        assertEquals(first.get("files"), first.get("new_files"));
        JsonNode second = backup("--data", data);
        assertTrue(second.get("new_bytes").asLong() < first.get("bytes").asLong() / 4, second.toString());
        nokv("mount", "register", "later", "--data", data).expect(0);
        JsonNode third = backup("--data", data, "--keep", "2");
        assertEquals(1, third.get("removed_backups").asInt());
        String list = nokv("backup", directory.resolve("backups").toString(), "--verify").expect(0).out();
        assertFalse(list.contains(first.get("name").asText()), list);
        assertTrue(restored(third.get("name").asText()).toString().contains("later"));
        assertFalse(restored(second.get("name").asText()).toString().contains("later"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void oneDirectoryComesBackUnderANameThatIsFree() throws Exception {
        String data = data(30);
        backup("--data", data);
        String backups = directory.resolve("backups").toString();
        CapturedRun refused = nokv("restore", backups, "--allow-omitted-objects",
                "--path", "/sets/a", "--data", data).expect(1);
        assertTrue(refused.err().contains("/sets/a already exists"), refused.err());
        try (LocalServer server = LocalServer.start(Path.of(data))) {
            nokv("restore", backups, "--allow-omitted-objects",
                    "--path", "/sets/a", "--to", "/sets/b", "--addr", server.grpcAddress()).expect(0);
            nokv("restore", backups, "--allow-omitted-objects",
                    "--mount", "default", "--to-mount", "old", "--addr", server.grpcAddress())
                    .expect(0);
            Namespace namespace = server.database().namespace();
            for (String[] place : new String[][]{{"default", "/sets/b"}, {"old", "/sets/a"}}) {
                Entry there = namespace.lookupPath(place[0], place[1].getBytes(StandardCharsets.UTF_8), false, 0);
                Entry before = namespace.lookupPath("default", "/sets/a".getBytes(StandardCharsets.UTF_8), false, 0);
                assertEquals(0750, there.attributes().mode());
                assertEquals(before.attributes().mtimeNs(), there.attributes().mtimeNs());
                assertEquals(before.attributes().ctimeNs(), there.attributes().ctimeNs());
                assertEquals(30, namespace.readDir(place[0], there.inode(), null, 100, 0).items().size());
            }
        }
        nokv("fsck", "--data", data).expect(0);
    }

    @Test
    void damageIsNamedAndNothingIsRestored() throws Exception {
        backup("--data", data(200));
        Path table = part(".sst");
        byte[] whole = Files.readAllBytes(table);
        byte[] flipped = whole.clone();
        flipped[whole.length / 2] ^= 1;
        refused(table, flipped, table.getFileName() + " is damaged");
        refused(table, Arrays.copyOf(whole, whole.length - 7), table.getFileName() + " has " + (whole.length - 7));
        Files.delete(table);
        refused(table.getFileName() + " is missing");
        Files.write(table, whole);
        Path list;
        try (var files = Files.list(directory.resolve("backups"))) {
            list = files.filter(file -> file.toString().endsWith(".json")).findFirst().orElseThrow();
        }
        byte[] text = Files.readAllBytes(list);
        refused(list, new String(text, StandardCharsets.UTF_8).replace("\"bytes\":", "\"bytes\":1")
                .getBytes(StandardCharsets.UTF_8), list.getFileName() + ": the backup's file list is damaged");
        Files.write(list.resolveSibling("20200101T000000.000Z.json"), text);
        refused("20200101T000000.000Z.json: the backup's file list is damaged: it belongs to a different backup",
                "--backup",
                "20200101T000000.000Z");
    }

    @Test
    void theNextBackupMendsAPartThatItShares() throws Exception {
        String data = data(200);
        String first = backup("--data", data).get("name").asText();
        Path table = part(".sst");
        byte[] flipped = Files.readAllBytes(table);
        flipped[flipped.length / 2] ^= 1;
        Files.write(table, flipped);
        String second = backup("--data", data).get("name").asText();
        assertEquals(restored(first), restored(second));

        Files.writeString(directory.resolve("backups").resolve(first + ".json"), "{");
        String verified = nokv("backup", directory.resolve("backups").toString(), "--verify").expect(1).out();
        assertTrue(verified.contains(first + ".json: the backup's file list is damaged") && verified.contains(second),
                verified);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void oneFileHoldsBackupsAsADirectoryDoes() throws Exception {
        String data = data(500);
        Path file = directory.resolve("nokv.tar");
        String[] command = {"backup", file.toString(), "--data", data, "--json"};
        JsonNode first = JSON.readTree(nokv(command).expect(0).out()).get(0);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        nokv("mount", "register", "later", "--data", data).expect(0);
        JsonNode second = JSON.readTree(nokv(command).expect(0).out()).get(0);
        assertTrue(second.get("new_bytes").asLong() < first.get("bytes").asLong() / 4, second.toString());
        nokv("backup", file.toString(), "--verify").expect(0);
        nokv("backup", file.toString(), "--data", data, "--keep", "1").expect(2);
        String part = nokv("restore", file.toString(), "--allow-omitted-objects",
                "--path", "/sets/a", "--to", "/b", "--data", data).expect(0)
                .out();
        assertTrue(part.contains("500 entries"), part);
        Path whole = directory.resolve("whole");
        nokv("restore", file.toString(), "--data", whole.toString()).expect(0);

        Path unpacked = Files.createDirectory(directory.resolve("backups"));
        Process tar = new ProcessBuilder("tar", "-xf", file.toString(), "-C", unpacked.toString())
                .redirectErrorStream(true).start();
        assertEquals("", new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, tar.waitFor());
        assertFalse(restored(first.get("name").asText()).toString().contains("later"));
        try (Database database = Database.open(whole, DatabaseOptions.defaults())) {
            assertEquals(restored(second.get("name").asText()), WholeNamespace.at(database.namespace(), 0));
        }
    }

    @Test
    void aTornOrFlippedOrForeignFileIsRefusedAndLeftAlone() throws Exception {
        String data = data(200);
        Path file = directory.resolve("nokv.tar");
        nokv("backup", file.toString(), "--data", data).expect(0);
        byte[] whole = Files.readAllBytes(file);
        int header = new String(whole, StandardCharsets.ISO_8859_1).indexOf(".sst") / 512 * 512;
        byte[] inPart = whole.clone();
        inPart[header + 600] ^= 1;
        byte[] inHeader = whole.clone();
        inHeader[header + 130] ^= 1;
        refusedFile(inPart, ".sst is damaged");
        refusedFile(inHeader, "the header after");
        refusedFile(Arrays.copyOf(whole, header + 700), "nokv.tar is truncated after " + (header + 700) + " bytes");
        // Between two members, where nothing but the missing end tells.
        refusedFile(Arrays.copyOf(whole, header), "nokv.tar is truncated");
        for (byte[] foreign : List.of(new byte[4_096], "notes\n".repeat(200).getBytes(StandardCharsets.UTF_8))) {
            Files.write(file, foreign);
            assertTrue(
                    nokv("backup", file.toString(), "--data", data).expect(1).err().contains("is not a tar archive"));
            assertArrayEquals(foreign, Files.readAllBytes(file));
        }
    }

    private void refusedFile(byte[] content, String why) throws IOException {
        Path file = Files.write(directory.resolve("nokv.tar"), content);
        CapturedRun run = nokv("restore", file.toString(), "--data", directory.resolve("nothing").toString()).expect(1);
        assertTrue(run.err().contains(why), run.err());
        assertFalse(Files.exists(directory.resolve("nothing")));
    }

    private void refused(Path file, byte[] damaged, String why) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, damaged);
        refused(why);
        Files.write(file, whole);
    }

    private void refused(String why, String... more) {
        Path target = directory.resolve("nothing");
        List<String> arguments = new ArrayList<>(
                List.of("restore", directory.resolve("backups").toString(), "--data", target.toString()));
        arguments.addAll(List.of(more));
        CapturedRun run = nokv(arguments.toArray(String[]::new)).expect(1);
        assertTrue(run.err().contains(why), run.err());
        assertFalse(Files.exists(target));
    }

    @Test
    void nothingIsWrittenOverWhatIsThere() throws Exception {
        String data = data(3);
        backup("--data", data);
        String backups = directory.resolve("backups").toString();
        CapturedRun full = nokv("restore", backups, "--data", data).expect(1);
        assertTrue(full.err().contains("is not empty"), full.err());
        CapturedRun elsewhere = nokv("backup", data, "--data", data).expect(1);
        assertTrue(elsewhere.err().contains("contains files that are not backups"), elsewhere.err());
        try (BackupDirectory _ = BackupDirectory.openOrCreate(new RealVfs(Path.of(backups)), backups)) {
            CapturedRun second = nokv("backup", backups, "--data", data).expect(3);
            assertTrue(second.err().contains("another backup to " + backups + " is in progress"), second.err());
        }
        CapturedRun none = nokv("restore", directory.toString(), "--data", directory.resolve("new").toString())
                .expect(1);
        assertTrue(none.err().contains("there are no backups in"), none.err());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void onlyAnAdministratorMayTakeTheWholeDatabase() throws Exception {
        String data = data(1);
        CapturedRun.withInput("secret-of-root\n", "user", "create", "root", "--superuser", "--data", data).expect(0);
        CapturedRun.withInput("secret-of-ada\n", "user", "create", "ada", "--data", data).expect(0);
        nokv("user", "grant", "ada", "--data", data).expect(0);
        try (LocalServer server = LocalServer.start(Path.of(data))) {
            for (String user : List.of("ada", "root")) {
                Path password = Files.writeString(directory.resolve(user), "secret-of-" + user + "\n");
                CapturedRun run = nokv("backup", directory.resolve("backups").toString(), "--addr",
                        server.grpcAddress(), "--user", user, "--password-file", password.toString());
                run.expect(user.equals("root") ? 0 : 1);
                assertEquals(user.equals("ada"), run.err().contains("NOT_PERMITTED"), run.err());
            }
        }
    }
}
