package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.vfs.RealVfs;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database opens on a disk that accepts no write at all, as a full copy-on-write file system does. */
class FullDiskStartTest {
    private static final Mutation CREATE = new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("new"),
            NewInode.file(0644));

    /** Returns {@code disk} with every write rejected. It still reports free bytes, as under a disk quota. */
    private static Vfs full(Vfs disk) {
        return new ForwardingVfs(disk) {
            @Override
            protected VfsFile wrap(VfsFile file) {
                return new ForwardingFile(file) {
                    @Override
                    public int write(long offset, ByteBuffer from) {
                        throw new NokvException(FailureCode.NO_SPACE, path() + ": no space left on device");
                    }

                    @Override
                    public void allocate(long size) {
                        throw new NokvException(FailureCode.NO_SPACE, path() + ": no space left on device");
                    }
                };
            }
        };
    }

    private static List<FileName> names(Namespace namespace, long version) {
        return namespace.readDir("default", Namespace.ROOT_INODE, null, 100, version).items().stream()
                .map(item -> item.name()).toList();
    }

    /** The directories were written by earlier releases, so their opening normally converts them. */
    @ParameterizedTest
    @ValueSource(strings = {"nokv-1", "nokv-2"})
    void readsWorkAndLaterCommitsAreAboveTheirVersion(String format, @TempDir Path data) throws Exception {
        DataDirectoryRecipe.unpack(format, data);
        Vfs disk = new RealVfs(data);
        List<FileName> names;
        long readVersion;
        try (Database database = LocalDatabases.open("data", full(disk), DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            assertTrue(database.isEndedByFullDisk());
            readVersion = namespace.readVersion();
            names = names(namespace, readVersion);
            assertFalse(names.isEmpty());
            assertTrue(database.check(_ -> {}).clean());
            for (Runnable change : List.<Runnable>of(() -> namespace.apply(CREATE, null),
                    () -> namespace.registerMount("new"), () -> namespace.createSession("default", "client", 0),
                    () -> namespace.snapshotSubtree("default", Namespace.ROOT_INODE, "new"),
                    () -> namespace.setQuota("default", Namespace.ROOT_INODE, 1L << 50, 0))) {
                assertEquals(Reason.NO_SPACE, assertThrows(NamespaceException.class, change::run).reason());
            }
            assertEquals(names, names(namespace, 0));
        }
        try (Database database = LocalDatabases.open("data", disk, DatabaseOptions.defaults())) {
            assertTrue(database.namespace().apply(CREATE, null).version() > readVersion);
            assertEquals(names, names(database.namespace(), readVersion));
        }
    }

    @Test
    void theProbeForSpaceWritesAFileAndRemovesIt() {
        MemVfs disk = new MemVfs();
        disk.makeDirectories(DataDirectory.ENGINE);
        assertFalse(FreeSpaceProbe.succeeds(full(disk)));
        assertTrue(FreeSpaceProbe.succeeds(disk));
        assertEquals(List.of(), disk.list(DataDirectory.ENGINE));
    }
}
