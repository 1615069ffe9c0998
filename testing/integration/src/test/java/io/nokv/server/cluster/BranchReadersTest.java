package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.versioning.Folders;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The label of a branch gives every reader the tree that the dataset's path has after advancing to it. */
@Tag(Tier.CLUSTER)
final class BranchReadersTest {
    private static final List<String> QUERIES = List.of(
            "SELECT path, type, size, mode, checksum FROM files %s WHERE path LIKE '/ds/%%' ORDER BY path",
            "SELECT type, count(*), sum(size) FROM files %s GROUP BY type ORDER BY type",
            "SELECT uid, count(*), sum(size) FROM files %s WHERE path LIKE '/ds/%%' GROUP BY uid",
            "SELECT count(*), sum(size) FROM files %s WHERE path LIKE '/ds/d1/%%'",
            "SELECT path FROM files %s WHERE name IN ('f1', 'new') ORDER BY path",
            "SELECT path FROM files %s WHERE size > 5000 ORDER BY size DESC, path LIMIT 5",
            "SELECT size FROM files %s WHERE path = '/ds/added/deep/new'",
            "SELECT name, type FROM dentries %s WHERE name LIKE 'd%%' OR name = 'moved' ORDER BY name",
            "SELECT count(*), sum(size) FROM inodes %s",
            "SELECT path FROM files %s WHERE xattrs ->> 'user.class' = 'cat' ORDER BY path");

    private final UserShell home;
    private final UserShell project;

    BranchReadersTest(@TempDir Path directory) throws IOException {
        home = UserShell.at(directory);
        project = home.cd("project");
        project.ok("init");
        for (int i = 0; i < 60; i++) {
            Folders.write(project.file("data"), "d" + i % 4 + "/f" + i / 4,
                    i % 7 == 0 ? Folders.large(i) : "x".repeat(i));
        }
        project.ok("track data /ds --label v1");
        project.sql("CREATE INDEX by_size ON files (size)");
        project.sql(
                "INSERT INTO xattrs (inode, name, text) SELECT inode, 'user.class', 'cat' FROM files WHERE name = 'f2'");
        project.ok("push --label v2");
    }

    private static List<String> results(UserShell shell, String version) {
        return QUERIES.stream()
                .map(query -> shell.run("sql", "--format", "csv", "-e", query.formatted(version)).expect(0).out())
                .toList();
    }

    private void assertHas(Map<String, String> files, String database) throws IOException {
        Folders.delete(home.file("out"));
        home.ok("pull /ds@branch ./out " + database);
        assertEquals(files, Folders.read(home.file("out")));
    }

    private void check(UserShell shell, String database) throws IOException {
        List<String> before = results(shell, "");
        Path data = shell.file("data");
        Folders.delete(data.resolve("d0"));
        Files.move(data.resolve("d2"), data.resolve("moved"));
        Folders.write(data, "d1/f1", Folders.large("changed"));
        Folders.write(data, "added/deep/new", Folders.large("new"));
        shell.ok("push --no-advance --label branch");
        Map<String, String> files = Folders.read(data);
        assertEquals(before, results(shell, ""));
        List<String> ofBranch = results(shell, "FOR VERSION AS OF 'branch'");
        assertNotEquals(before, ofBranch);
        assertEquals(before, results(shell, "FOR VERSION AS OF 'v2'"));
        assertEquals(ofBranch, results(shell, "FOR VERSION AS OF 'branch'"));
        shell.ok("fsck");
        shell.ok("backup ./../backups");
        assertHas(files, database);

        shell.ok("push --advance");
        assertEquals(results(shell, ""), ofBranch);
        shell.ok("fsck");

        home.ok("restore ./backups --data whole");
        assertHas(files, "--data whole");
        home.ok("fsck --data whole");
        UserShell other = home.cd("other");
        other.ok("init");
        other.ok("restore ./../backups --path /ds --allow-omitted-objects");
        assertHas(files, "--data other/nokv-data");
        assertEquals(before.getFirst(), results(other, "").getFirst());
    }

    @Test
    void inAnEmbeddedDatabase() throws IOException {
        check(project, "--data project/nokv-data");
    }

    @Test
    void inACluster() throws IOException {
        try (HeldPorts ports = new HeldPorts(1)) {
            project.ok("migrate init 127.0.0.1:" + ports.get(0));
            try (ClusterNode node = ClusterNode.start(project.file("nokv-data"), LocalServer.config())) {
                project.ok("cluster split default:/ds/d1 --addr 127.0.0.1:" + ports.get(0));
                check(project, "--addr " + node.grpcAddress());
            }
        }
    }
}
