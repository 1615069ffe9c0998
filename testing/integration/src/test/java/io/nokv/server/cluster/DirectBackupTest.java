package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.backup.TestBucket;
import io.nokv.server.backup.WholeNamespace;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.BackupSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of a cluster write their rows to the backup location that they are configured with, and to no other. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class DirectBackupTest {
    private static final String DIRECTLY = "bytes directly";

    @TempDir
    private Path directory;
    private List<String> options = List.of();

    @Test
    @Tag(Tier.SLOW)
    void toASharedDirectory() {
        backUpAndRestore(new BackupSection(directory.resolve("shared").toString(), null, null, null, null, null, null,
                null, null));
    }

    @Test
    void toABucket(@TempDir Path files) throws IOException {
        try (TestBucket bucket = new TestBucket(files)) {
            S3Settings s3 = bucket.settings();
            options = bucket.options();
            backUpAndRestore(new BackupSection("s3://acme/direct", null, null, null, null, s3.endpoint().toString(),
                    s3.region(), s3.credentialsFile().toString(), null));
        }
    }

    private CapturedRun nokv(String... arguments) {
        return CapturedRun.of(Stream.concat(Stream.of(arguments), options.stream()).toArray(String[]::new));
    }

    private static NokvConfig with(NokvConfig c, BackupSection backup) {
        return new NokvConfig(c.data(), c.store(), c.mount(), c.memoryBytes(), c.retentionMillis(), c.trashMillis(),
                c.engine(), c.listen(), c.jdbc(), c.postgres(), c.grpc(), c.http(), c.cluster(), c.tls(),
                c.adminPasswordFile(), c.insecure(), c.log(), c.users(), backup, c.tokens(), c.avatica());
    }

    private void backUpAndRestore(BackupSection shared) {
        List<String> expected;
        try (TestCluster cluster = new TestCluster(directory.resolve("cluster"), config -> with(config, shared))) {
            ClusterNode node = cluster.follower();
            Namespace namespace = node.namespace().forClients();
            Await.until("the scheduled backup", () -> namespace.contents().holds().stream()
                    .anyMatch(hold -> hold.isFinished() && hold.destination().equals(shared.destination())));
            for (String name : List.of("a", "b")) {
                long inode = namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name),
                        NewInode.directory(0755)), null).entry().inode();
                namespace.apply(new Mutation.Create("default", inode, FileName.of("f"), NewInode.file(0644)), null);
                cluster.split("default", "/" + name);
            }
            // The schedule may still hold the lock.
            String out = Await
                    .value("a backup", () -> nokv("backup", shared.destination(), "--addr", node.grpcAddress()),
                            run -> run.code() == 0)
                    .out();
            assertTrue(out.contains(DIRECTLY), out);
            out = CapturedRun.of("backup", directory.resolve("other").toString(), "--addr", node.grpcAddress())
                    .expect(0)
                    .out();
            assertFalse(out.contains(DIRECTLY), out);
            expected = WholeNamespace.at(node.namespace().executor().get(), 0);
        }
        nokv("backup", shared.destination(), "--verify").expect(0);
        nokv("restore", shared.destination(), "--data", directory.resolve("one").toString()).expect(0);
        CapturedRun.of("restore", directory.resolve("other").toString(), "--data", directory.resolve("two").toString())
                .expect(0);
        for (String restored : List.of("one", "two")) {
            try (Database database = Database.open(directory.resolve(restored), DatabaseOptions.defaults())) {
                assertEquals(expected, WholeNamespace.at(database.namespace(), 0));
            }
        }
    }
}
