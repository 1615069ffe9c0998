package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.versioning.Folders;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command of the previous release and the current one push and merge branches of the same tracked dataset. */
@Tag(Tier.SYSTEM)
final class ReleasedTrackingTest {
    private static final String MERGE = "merge right2 --label current";
    private static final Set<String> MERGED = Set.of("kept", "left", "right");

    private final Release release = Release.previous();
    private final Path directory;
    private final UserShell home;

    ReleasedTrackingTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.home = UserShell.at(Files.createDirectory(directory.resolve("home")));
    }

    @Test
    void onACurrentServer() throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            UserShell current = pushAndMerge(server.grpcAddress());
            mergeAndExchange(current);
        }
    }

    @Test
    void onACurrentServerBeforeTheFinalization() throws Exception {
        Path data;
        try (ReleasedServer creator = new ReleasedServer(release, directory)) {
            data = creator.data();
        }
        try (LocalServer server = LocalServer.start(data)) {
            UserShell current = pushAndMerge(server.grpcAddress());
            current.fails(1, "nokv upgrade", MERGE);
            try (NamespaceClient client = server.connect()) {
                assertEquals(StorageFormat.OLDEST, client.storageFormat().active());
            }
            current.ok("upgrade");
            mergeAndExchange(current);
        }
    }

    @Test
    void onTheReleasedServer() throws Exception {
        try (ReleasedServer server = new ReleasedServer(release, directory)) {
            UserShell current = pushAndMerge(server.endpoints().grpc());
            current.fails(1, "nokv upgrade", MERGE);
            current.ok("pull @released");
            assertEquals(MERGED, Folders.read(current.file("data")).keySet());
        }
    }

    /** Returns the shell of the current command. Each merge needs the ancestry of a retired version, or it would bring a file back. */
    private UserShell pushAndMerge(String address) throws IOException, InterruptedException {
        UserShell current = home.cd("current");
        UserShell earlier = home.cd("earlier");
        current.ok("init --url nokv://" + address);
        earlier.ok("init --url nokv://" + address);
        current.ok("mount set-storage default --blob-store " + Files.createDirectory(directory.resolve("blobs")));
        for (String file : List.of("a", "b", "kept")) {
            Folders.write(current.file("data"), file, Folders.large(file));
        }
        current.ok("track data --label v1");
        current.copy("data.nokv", "../earlier/data.nokv");
        runReleased(earlier, "pull");

        Files.delete(current.file("data/a"));
        current.ok("push --label left1");
        Files.delete(earlier.file("data/b"));
        runReleased(earlier, "push --label right1");
        Folders.write(earlier.file("data"), "right", "right");
        runReleased(earlier, "push --label right2");
        Folders.write(current.file("data"), "left", "left");
        current.ok("push --label left2");
        for (String label : List.of("left1", "right1")) {
            current.ok("snapshot retire /datasets/data " + label + " --force");
        }

        runReleased(earlier, "merge left2 --label released");
        return current;
    }

    private void mergeAndExchange(UserShell current) throws IOException, InterruptedException {
        UserShell earlier = home.cd("earlier");
        current.ok(MERGE);
        // Each command continues from the other's pointer and state.
        runReleased(current, "pull");
        earlier.ok("pull");
        assertEquals(MERGED, Folders.read(current.file("data")).keySet());
        assertEquals(Folders.read(current.file("data")), Folders.read(earlier.file("data")));
        assertParentsOfMerge(current);
    }

    private static void assertParentsOfMerge(UserShell shell) {
        String versions = "SELECT string_agg(CAST(read_version AS VARCHAR), ' ' ORDER BY label %s) FROM nokv.snapshots"
                + " WHERE label IN ('left2', 'right2')";
        assertEquals(shell.sql(versions.formatted("ASC")),
                shell.sql("SELECT parents FROM nokv.snapshots WHERE label = 'current'"));
        assertEquals(shell.sql(versions.formatted("DESC")),
                shell.sql("SELECT parents FROM nokv.snapshots WHERE label = 'released'"));
    }

    private void runReleased(UserShell shell, String line) throws IOException, InterruptedException {
        ChildProcess.run(shell.prepare(release.command(List.of(line.split(" ", -1)))));
    }
}
