package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.SystemClock;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup to a bucket transfers only what has changed, and a verification reads each file once. */
@Tag(Tier.INTEGRATION)
final class BackupTransferTest {
    private static final int FILES = 500;
    private static final int BYTES_PER_FILE = 20_000;

    @TempDir
    private Path directory;
    private final AtomicLong read = new AtomicLong();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong fetched = new AtomicLong();

    /** Opens a directory as if it were a bucket, and counts its bytes from zero. */
    private BackupDirectory open() {
        List.of(read, written, fetched).forEach(counter -> counter.set(0));
        return BackupDirectory.openOrCreate(new ForwardingVfs(new RealVfs(directory.resolve("backups"))) {
            @Override
            protected VfsFile wrap(VfsFile opened) {
                return new ForwardingFile(opened) {
                    @Override
                    public int read(long offset, ByteBuffer into) {
                        int bytes = super.read(offset, into);
                        read.addAndGet(Math.max(0, bytes));
                        return bytes;
                    }

                    @Override
                    public int write(long offset, ByteBuffer from) {
                        int bytes = super.write(offset, from);
                        written.addAndGet(bytes);
                        return bytes;
                    }
                };
            }
        }, "backups").inBucket();
    }

    private Backup backUp(Namespace namespace) {
        try (BackupDirectory backups = open()) {
            return BackupJob.run(namespace, backups, new BackupJob.Options("backups", 2, BackupJob.DEFAULT_HOLD_MILLIS),
                    new SystemClock(), fetched::addAndGet).added().backup();
        }
    }

    private Database filled() {
        Database database = Database.open(directory.resolve("data"), DatabaseOptions.defaults());
        Random incompressible = new Random(1);
        List<Mutation> batch = new ArrayList<>();
        for (int i = 0; i < FILES; i++) {
            byte[] value = new byte[BYTES_PER_FILE];
            incompressible.nextBytes(value);
            long inode = database.namespace().apply(
                    new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("f" + i), NewInode.file(0644)),
                    null).entry().inode();
            batch.add(
                    new Mutation.SetXattr("default", inode, XattrName.of("user.x"), value, Mutation.XattrMode.CREATE));
            if (batch.size() == 50) {
                database.namespace().transact(List.copyOf(batch), null);
                batch.clear();
            }
        }
        for (int i = 0; i < 20_000; i++) {
            batch.add(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("empty " + i),
                    NewInode.file(0644)));
            if (batch.size() == 500) {
                database.namespace().transact(List.copyOf(batch), null);
                batch.clear();
            }
        }
        return database;
    }

    private void transfersLittleAndRepairs(Namespace namespace) throws IOException {
        Backup first = backUp(namespace);
        Backup second = backUp(namespace);
        String counts = read + " read, " + written + " written, " + fetched + " fetched of " + first.bytes();
        assertTrue(first.bytes() > FILES * BYTES_PER_FILE, counts);
        assertTrue(read.get() + written.get() + fetched.get() < first.bytes() / 20, counts);

        Part part = second.parts().stream().filter(one -> one.bytes() > 1 << 20).toList().getLast();
        Path file = directory.resolve("backups/parts/" + part.file());
        byte[] flipped = Files.readAllBytes(file);
        flipped[flipped.length / 2] ^= 1;
        Files.write(file, flipped);
        try (BackupDirectory backups = open()) {
            assertEquals(1, Verification.run(backups, _ -> {}).backups().getLast().damages().size());
            assertTrue(read.get() < first.bytes() * 3 / 2, read + " read of " + first.bytes());
        }
        Backup repaired = backUp(namespace);
        try (BackupDirectory backups = open();
                Database restored = Restore.look(backups, RestorePoint.of(backups, repaired.name()),
                        DatabaseOptions.defaults())) {
            assertTrue(restored.check(_ -> {}).clean());
        }
    }

    @Test
    void theFilesOfAServer() throws IOException {
        try (Database database = filled()) {
            transfersLittleAndRepairs(database.namespace());
        }
    }

    @Test
    @Tag(Tier.CLUSTER)
    void theRowsOfACluster() throws IOException {
        filled().close();
        try (HeldPorts ports = new HeldPorts(1);
                ClusterNode node = ClusterNode.start(directory.resolve("data"),
                        NokvConfig.defaults().withPorts(null, 0, 0, 0)
                                .withCluster(new ClusterSection(null, null, "127.0.0.1:" + ports.get(0), null)));
                NamespaceClient client = NamespaceClient.connect("127.0.0.1",
                        Integer.parseInt(node.grpcAddress().replaceFirst(".*:", "")))) {
            transfersLittleAndRepairs(client);
        }
    }
}
