package io.nokv.examples.dataset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The job and its follower against a server. */
@Tag(Tier.SYSTEM)
class TrainingJobTest {
    private static final String MOUNT = "default";

    @TempDir
    Path directory;
    private NamespaceClient client;
    private MountContents blobs;

    private long mkdir(String name) {
        return client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name),
                NewInode.directory(0755)), null).entry().inode();
    }

    /** Creates or overwrites a shard. */
    private void shard(long set, String name, String bytes) {
        try (StagedContent upload = blobs.stage(set)) {
            upload.write(bytes.getBytes(StandardCharsets.UTF_8));
            client.transact(
                    List.of(new MayFail(new Mutation.Create(MOUNT, set, FileName.of(name), NewInode.file(0644))),
                            new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                                    new ContentChange.Replace(upload.finish()))),
                    null);
            upload.committed();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aJobIsInterruptedAndGoesOnWithItsVersion() throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            String[] address = server.grpcAddress().split(":");
            client = NamespaceClient.connect(address[0], Integer.parseInt(address[1]));
            blobs = MountContents.open(client, MOUNT, ContentOptions.DEFAULT);
            long set = mkdir("set");
            shard(set, "0", "aa");
            shard(set, "1", "ab");
            long checkpoints = mkdir("checkpoints");
            Path cursor = directory.resolve("cursor");
            Checkpoints published = new Checkpoints(client, MOUNT, "/checkpoints", blobs);
            // Where the follower begins.
            CheckpointFollower.run(client, MOUNT, published, cursor, 0, out);
            TrainingJob job = new TrainingJob(client, "jdbc:nokv://" + server.jdbcAddress() + "/" + MOUNT, MOUNT,
                    out);
            assertThrows(IllegalStateException.class, () -> job.run("/set", "/checkpoints", 3, () -> {
                shard(set, "0", "cc");
                shard(set, "2", "ccc");
                throw new IllegalStateException("interrupted");
            }));
            CheckpointFollower.run(client, MOUNT, published, cursor, 1, out);
            job.run("/set", "/checkpoints", 3, () -> {});
            CheckpointFollower.run(client, MOUNT, published, cursor, 2, out);
            Checkpoint last = published.latest();
            assertEquals(3, last.epoch());
            assertEquals(List.of(9L, 3L, 0L), List.of(last.weights()['a'], last.weights()['b'], last.weights()['c']));
            assertEquals(List.of("epoch-00001", "epoch-00002", "epoch-00003", "latest"),
                    client.readDir(MOUNT, checkpoints, null, 10, 0).items().stream().map(NamePage.Item::name)
                            .map(FileName::escaped).toList());
            assertEquals(List.of(), client.snapshots(MOUNT));
            String version = " of version " + last.dataset();
            List<String> lines = printed.toString(StandardCharsets.UTF_8).lines().toList();
            assertTrue(lines.containsAll(List.of("epoch-00001 has seen 4 bytes" + version,
                    "epoch-00002 has seen 8 bytes" + version, "epoch-00003 has seen 12 bytes" + version)),
                    lines.toString());
            blobs.close();
            client.close();
        }
    }
}
