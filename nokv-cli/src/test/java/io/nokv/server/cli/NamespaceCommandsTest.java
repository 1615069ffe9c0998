package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mounts, quotas, snapshots, import and fsck through the command line, on a data directory. */
@Tag(Tier.INTEGRATION)
class NamespaceCommandsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path directory;

    @Test
    void theLifeOfAMount() throws Exception {
        JsonNode registered = json("mount", "register", "sets").get(0);
        assertEquals("sets", registered.get("mount").asText());
        assertEquals("active", registered.get("state").asText());
        assertTrue(registered.get("retired_at").isNull());
        assertEquals(registered, json("mount", "register", "sets").get(0));
        assertEquals("retired", json("mount", "retire", "sets").get(0).get("state").asText());
        JsonNode all = json("mount", "list");
        assertEquals(2, all.size());
        assertEquals("default", all.get(0).get("mount").asText());
        assertEquals("sets", all.get(1).get("mount").asText());
        CapturedRun refused = run("mount", "register", "sets").expect(ExitCode.FAILED);
        assertTrue(refused.err().contains("MOUNT_RETIRED"), refused.err());
        CapturedRun missing = run("mount", "retire", "nowhere").expect(ExitCode.FAILED);
        assertTrue(missing.err().contains("MOUNT_NOT_FOUND") && missing.err().contains("nowhere"), missing.err());
    }

    @Test
    void retiringAMountAsksThePersonAtTheTerminal() throws Exception {
        run("mount", "register", "sets").expect(ExitCode.OK);
        String[] retire = {"mount", "retire", "sets", "--data", directory.resolve("data").toString()};
        for (String no : List.of("", "\n", "no\n", "yesterday\n")) {
            CapturedRun refused = CapturedRun.typed(no, retire).expect(ExitCode.FAILED);
            assertTrue(refused.err().contains("Retire mount sets? It will be permanently read-only."), refused.err());
        }
        assertEquals("active", json("mount", "list").get(1).get("state").asText());
        assertTrue(CapturedRun.typed("Y\n", retire).expect(ExitCode.OK).out().contains("retired"));
        run("mount", "register", "more").expect(ExitCode.OK);
        CapturedRun sure = CapturedRun.typed("", "mount", "retire", "more", "--yes", "--data",
                directory.resolve("data").toString()).expect(ExitCode.OK);
        assertEquals("", sure.err());
    }

    @Test
    void sizesAreWrittenAsPeopleWriteThem() throws Exception {
        run("mount", "register", "m").expect(ExitCode.OK);
        for (Map.Entry<String, Long> size : Map.of("10G", 10L << 30, "500M", 500L << 20, "1.5kib", 1_536L, "2MB",
                2_000_000L, "77", 77L, "0", 0L).entrySet()) {
            assertEquals(size.getValue(),
                    json("quota", "set", "/", "--bytes", size.getKey()).get(0).get("limit_bytes").asLong(),
                    size.getKey());
        }
        for (String wrong : List.of("10X", "G", "1.5", "9E", "ten")) {
            CapturedRun refused = run("quota", "set", "/", "--bytes", wrong).expect(ExitCode.USAGE);
            assertTrue(refused.err().contains("--bytes") && refused.err().contains("'" + wrong + "'"), refused.err());
        }
    }

    @Test
    void columnsLineUp() {
        run("mount", "register", "a-rather-long-name");
        List<String> lines = run("mount", "list").expect(ExitCode.OK).out().lines().toList();
        assertEquals(3, lines.size());
        assertEquals(lines.get(0).indexOf("root_inode") + "root_inode".length(),
                lines.get(1).indexOf("16777216") + "16777216".length(), lines.toString());
    }

    @Test
    void importQuotaSnapshotFsck() throws Exception {
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.createDirectories(source.resolve("a/b"));
        Files.writeString(source.resolve("a/b/file"), "12345");
        JsonNode report = json("import", source.toString(), "--path", "/").get(0);
        assertEquals(3, report.get("entries").asInt());
        assertEquals(3, report.get("created").asInt());
        assertTrue(report.get("database_bytes").asLong() > 0);
        JsonNode usage = json("quota", "get", "/").get(0);
        assertEquals(3, usage.get("used_inodes").asInt());
        JsonNode quota = json("quota", "set", "/a", "--inodes", "100").get(0);
        assertEquals(100, quota.get("limit_inodes").asInt());
        assertTrue(quota.get("used_inodes").asInt() >= 2, quota.toString());
        assertEquals(quota, json("quota", "get", "/a").get(0));
        JsonNode snapshot = json("snapshot", "create", "/a", "--label", "first").get(0);
        assertEquals("first", snapshot.get("label").asText());
        assertEquals(snapshot.<ObjectNode>deepCopy().put("keeps_history", false).put("held_bytes", 0)
                .put("held_blob_bytes", 0).put("fixed", false).putNull("path").putNull("author").putNull("message"),
                json("snapshot", "list").get(0));
        String version = snapshot.get("read_version").asText();
        assertEquals(version, snapshot.get("read_version_text").textValue());
        assertTrue(snapshot.get("read_version").isIntegralNumber() && !snapshot.has("root_inode_text"));
        String rounded = BigDecimal.valueOf(snapshot.get("read_version").doubleValue()).toPlainString();
        if (!rounded.equals(version)) {
            CapturedRun refused = run("snapshot", "retire", snapshot.get("root_inode").asText(), rounded)
                    .expect(ExitCode.FAILED);
            assertTrue(refused.err().contains("but there is one at " + version + "; jq"), refused.err());
        }
        json("snapshot", "retire", snapshot.get("root_inode").asText(), version);
        assertEquals(0, json("snapshot", "list").size());
        CapturedRun gone = run("snapshot", "retire", snapshot.get("root_inode").asText(),
                snapshot.get("read_version").asText()).expect(ExitCode.FAILED);
        assertTrue(gone.err().contains("SNAPSHOT_NOT_FOUND"), gone.err());
        run("fsck").expect(ExitCode.OK);
        CapturedRun noPath = run("quota", "get", "/a/none").expect(ExitCode.FAILED);
        assertTrue(noPath.err().contains("NOT_FOUND"), noPath.err());
        run("quota", "get", "a").expect(ExitCode.USAGE);
        run("quota", "set", "/a", "--bytes", "-1").expect(ExitCode.USAGE);
        run("quota", "set", "/a", "--bytes", "many").expect(ExitCode.USAGE);
    }

    @Test
    void quotasOfOwnersAndTheCheckOfUsage() throws Exception {
        run("mount", "register", "default").expect(ExitCode.OK);
        JsonNode quota = json("quota", "set", "--uid", "4294967295", "--inodes", "5").get(0);
        assertEquals("uid 4294967295 5 0", quota.get("scope").asText() + " " + quota.get("limit_inodes") + " "
                + quota.get("used_inodes"));
        assertEquals(quota, json("quota", "get", "--uid", "4294967295").get(0));
        assertEquals("gid 7", json("quota", "set", "--gid", "7", "--bytes", "1G").get(0).get("scope").asText());
        assertEquals(2, json("quota", "list").size());
        run("quota", "get", "--gid", "8").expect(ExitCode.FAILED);
        for (String[] wrong : List.of(new String[]{"quota", "get"}, new String[]{"quota", "get", "/", "--uid", "1"},
                new String[]{"quota", "get", "--gid", "1", "--uid", "1"}, new String[]{"quota", "get", "--uid", "-1"},
                new String[]{"quota", "set", "--uid", "4294967296"})) {
            run(wrong).expect(ExitCode.USAGE);
        }
        assertEquals(0, json("quota", "check").size());
        String checked = run("quota", "check", "--repair").expect(ExitCode.OK).out();
        assertTrue(checked.endsWith("1 directories: clean\n"), checked);
    }

    @Test
    void versionsAreComparedByTheNameOfASnapshot() throws Exception {
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.createDirectories(source.resolve("a/b"));
        Files.writeString(source.resolve("a/b/file"), "12345");
        json("import", source.toString(), "--path", "/");
        String version = json("snapshot", "create", "/a", "--label", "first").get(0).get("read_version_text").asText();
        assertEquals(0, json("snapshot", "diff", "/a", "first").size());
        json("rm", "/a/b/file");
        JsonNode gone = json("snapshot", "diff", "/a", "first").get(0);
        assertEquals("REMOVED FILE /a/b/file 5", gone.get("kind").asText() + " " + gone.get("type").asText() + " "
                + gone.get("path_before").asText() + " " + gone.get("size_before"));
        assertTrue(gone.get("path_after").isNull() && gone.get("size_after").isNull());
        assertEquals(json("snapshot", "diff", "/a/", version), json("snapshot", "diff", "/a", "first"));
        assertEquals(0, json("snapshot", "diff", "/a", "first", version).size());
        assertEquals(0, json("snapshot", "restore", "/a", "first").get(0).get("missing").asInt(),
                "the bytes of an imported file are in its source");
        assertEquals(2, json("snapshot", "diff", "/a", "first").size(), "one is gone, and another there");
        json("rm", "-r", "/a");
        json("snapshot", "clone", "/a", "first", "/found");
        assertEquals(1, json("trash", "list").size(), "the copy has left it");
        assertTrue(run("snapshot", "clone", "/a", "first", "/found").expect(ExitCode.FAILED).err()
                .contains("ALREADY_EXISTS"));
        json("rm", "/found/b/file");
        json("snapshot", "clone", "/found", json("snapshot", "create", "/", "--label", "last").get(0)
                .get("read_version_text").asText(), "/a");
        json("snapshot", "create", "/", "--label", "first");
        json("rm", "-r", "/found");
        json("snapshot", "create", "/", "--label", "first");
        assertEquals(0, json("snapshot", "diff", "/", "first").size(), "the label means the newest snapshot");
        json("snapshot", "create", "/", "--label", "1798690000000000000");
        assertEquals(0, json("snapshot", "diff", "/", "1798690000000000000").size(), "a label precedes a version");
        CapturedRun none = run("snapshot", "diff", "/a", "second").expect(ExitCode.FAILED);
        assertTrue(none.err().contains("SNAPSHOT_NOT_FOUND"), none.err());
    }

    @Test
    void aLabelNamesASnapshotThatCoversTheDirectory() throws Exception {
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.createDirectories(source.resolve("a/inner"));
        Files.createDirectories(source.resolve("b/work"));
        json("import", source.toString(), "--path", "/");
        json("snapshot", "create", "/a", "--label", "of-a");
        json("snapshot", "create", "/b", "--label", "daily");
        String time = Instant.now().toString();
        json("rm", "-r", "/b/work");
        json("snapshot", "create", "/a", "--label", "daily");
        for (String[] wrong : List.of(new String[]{"snapshot", "restore", "/b", "of-a"},
                new String[]{"snapshot", "diff", "/b", "of-a"},
                new String[]{"snapshot", "clone", "/b", "of-a", "/c"})) {
            assertTrue(run(wrong).expect(ExitCode.FAILED).err().contains("no snapshot called of-a covers /b"));
        }
        assertEquals("/b/work", json("snapshot", "diff", "/b", "daily").get(0).get("path_before").asText());
        assertEquals(0, json("snapshot", "diff", "/a/inner", "of-a").size());
        assertTrue(run("export", "-", "--path", "/b", "--at", "daily").expect(ExitCode.OK).out().contains("/work"));
        assertTrue(run("export", "-", "--at", "of-a").expect(ExitCode.FAILED).err()
                .contains("covers / in mount default; pass the snapshot's directory with --path"));
        json("snapshot", "retire", "/a", "daily");
        assertTrue(
                run("snapshot", "retire", "/a", "daily").expect(ExitCode.FAILED).err().contains("SNAPSHOT_NOT_FOUND"));
        json("snapshot", "restore", "/b", time);
        assertEquals(0, json("snapshot", "diff", "/b", "daily").size());
        assertTrue(run("snapshot", "restore", "/b", "2999-01-01T00:00:00Z").expect(ExitCode.FAILED).err()
                .contains("VERSION_IN_FUTURE"));

        long used = json("quota", "get", "/").get(0).get("used_inodes").asLong();
        json("rm", "-r", "/b");
        json("snapshot", "restore", "/b", "daily");
        assertEquals(0, json("snapshot", "diff", "/b", "daily").size());
        assertEquals(used, json("quota", "get", "/").get(0).get("used_inodes").asLong());
    }

    @Test
    void aTreeGoesToTheTrashAndComesBack() throws Exception {
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.createDirectories(source.resolve("a/b"));
        Files.writeString(source.resolve("a/b/file"), "12345");
        json("import", source.toString(), "--path", "/");
        assertEquals(0, json("trash", "list").size());
        assertTrue(run("rm", "/a/b").expect(ExitCode.FAILED).err().contains("NOT_EMPTY"));
        assertEquals("/a/b", json("rm", "-r", "/a/b").get(0).get("removed").asText());
        JsonNode removed = json("trash", "list").get(0);
        assertEquals("/a/b 1", removed.get("path").asText() + " " + removed.get("files"));
        run("quota", "get", "/a/b").expect(ExitCode.FAILED);
        assertEquals("/a/b", json("trash", "restore", removed.get("name").asText()).get(0).get("path").asText());
        assertEquals(0, json("trash", "list").size());
        json("rm", "/a/b/file");
        json("rm", "-r", "/a");
        String name = json("trash", "list").get(0).get("name").asText();
        json("trash", "restore", name, "--to", "/found");
        json("rm", "-r", "/found");
        run("trash", "restore", name).expect(ExitCode.FAILED);
        assertEquals(1, json("trash", "empty").size());
        assertEquals(0, json("trash", "list").size());
        run("fsck").expect(ExitCode.OK);
        run("rm", "-r", "/").expect(ExitCode.USAGE);
    }

    @Test
    void anImportOfNothingFailsAndMakesNoDatabase() {
        CapturedRun run = run("import", directory + "/absent").expect(ExitCode.FAILED);
        assertTrue(run.err().contains("/absent: No such file"), run.err());
        assertTrue(!Files.exists(directory.resolve("data")));
        run("import", directory.toString(), "--batch", "0").expect(ExitCode.USAGE);
    }

    @Test
    void theDatabaseLeavesItselfOut() throws Exception {
        Files.writeString(directory.resolve("file"), "x");
        run("mount", "register", "m").expect(ExitCode.OK);
        JsonNode report = json("import", directory.toString()).get(0);
        assertEquals(2, report.get("excluded").asInt(), "the data directory and its blobs");
        assertEquals(1, report.get("entries").asInt());
    }

    @Test
    void aConfigurationIsReadAndRefused() throws Exception {
        Path config = directory.resolve("c.json");
        Files.writeString(config, "{\"data\": \"" + directory.resolve("elsewhere") + "\", \"mount\": \"first\"}");
        CapturedRun.of("mount", "register", "m", "--config", config.toString()).expect(ExitCode.OK);
        assertTrue(Files.exists(directory.resolve("elsewhere")));
        assertTrue(CapturedRun.of("mount", "list", "--config", config.toString()).out().contains("first"));
        Files.writeString(config, "{\"dta\": \"x\"}");
        CapturedRun run = CapturedRun.of("mount", "list", "--config", config.toString()).expect(ExitCode.USAGE);
        assertTrue(run.err().contains(config + ": line 1: unknown field \"dta\""), run.err());
    }

    private CapturedRun run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--data");
        all.add(directory.resolve("data").toString());
        return CapturedRun.of(all.toArray(String[]::new));
    }

    private JsonNode json(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--json");
        return JSON.readTree(run(all.toArray(String[]::new)).expect(ExitCode.OK).out());
    }
}
