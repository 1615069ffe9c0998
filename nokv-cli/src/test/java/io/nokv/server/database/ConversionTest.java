package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.Tier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A data directory of an earlier format whose power is cut at each step of its migration, and of the first change after that: it still has
 * the earlier format, for programs that know no other, or it has the oldest format that this release runs in.
 */
@Tag(Tier.INTEGRATION)
class ConversionTest {
    /** Loses power at some call that changes something, counted from the first one that touches the mark of the format. */
    static final class PowerCut extends ForwardingVfs {
        private final int at;
        private int calls = -1;

        PowerCut(Vfs below, int at) {
            super(below);
            this.at = at;
        }

        boolean happened() {
            return calls >= at;
        }

        private synchronized void step(String path) {
            if (calls >= 0 || path.startsWith(DataDirectory.FORMAT_FILE)) {
                calls++;
            }
            if (happened()) {
                throw new NokvException(FailureCode.IO_ERROR, "the power is off");
            }
        }

        @Override
        public VfsFile open(String path, Mode mode) {
            if (mode != Mode.READ) {
                step(path);
            }
            return super.open(path, mode);
        }

        @Override
        protected VfsFile wrap(VfsFile file) {
            return new ForwardingFile(file) {
                @Override
                public int write(long offset, ByteBuffer from) {
                    step(file.path());
                    return super.write(offset, from);
                }

                @Override
                public void sync() {
                    step(file.path());
                    super.sync();
                }
            };
        }

        @Override
        public void rename(String from, String to) {
            step(from);
            super.rename(from, to);
        }

        @Override
        public void delete(String path) {
            step(path);
            super.delete(path);
        }

        @Override
        public void syncDir(String directory) {
            step(directory);
            super.syncDir(directory);
        }
    }

    static Map<String, byte[]> sample(int format) throws Exception {
        Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream in = new ZipInputStream(
                ConversionTest.class.getResourceAsStream("/formats/nokv-" + format + ".zip"))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                files.put(entry.getName(), in.readAllBytes());
            }
        }
        return files;
    }

    static MemVfs disk(Map<String, byte[]> files) {
        MemVfs vfs = new MemVfs();
        vfs.makeDirectories(DataDirectory.ENGINE);
        files.forEach((path, content) -> {
            try (VfsFile file = vfs.open(path, Vfs.Mode.CREATE_NEW)) {
                VfsIo.writeFully(file, 0, ByteBuffer.wrap(content));
                file.sync();
            }
        });
        vfs.syncDir(DataDirectory.ENGINE);
        vfs.syncDir("");
        return vfs;
    }

    private static void change(Vfs vfs, String name) {
        try (Database database = LocalDatabases.open("test", vfs, DatabaseOptions.defaults())) {
            database.namespace().apply(new Mutation.Create("second", Namespace.ROOT_INODE, FileName.of(name),
                    NewInode.file(0644)), null);
        }
    }

    private static String format(Vfs vfs) {
        return new String(VfsIo.readAll(vfs, DataDirectory.FORMAT_FILE), StandardCharsets.UTF_8).strip();
    }

    /** Whether a program of the first format finds what it needs: usage in rows that are exact. */
    private static void isOfTheFirstFormat(Vfs vfs) {
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                KvTxnRunner store = KvTxnRunner.open(DataDirectory.ENGINE, EngineOptions.defaults(),
                        KvOptions.defaults(),
                        new Ports(new SystemClock(), new SystemEntropy(), scheduler, vfs))) {
            for (long mount = 1; mount <= 2; mount++) {
                assertNotNull(store.latest().get(Keys.usage(mount, Namespace.ROOT_INODE)));
            }
            assertEquals(List.of(), Fsck.findings(store.latest(), 5));
        }
    }

    @Test
    void aPowerCutDuringTheFinalizationLeavesAStepThatCanBeRepeated() throws Exception {
        Map<String, Integer> found = new TreeMap<>();
        boolean isAcknowledged = false;
        for (int at = 0; !isAcknowledged; at++) {
            MemVfs disk = disk(sample(1));
            change(disk, "before");
            PowerCut power = new PowerCut(disk, at);
            try (Database database = LocalDatabases.open("test", power, DatabaseOptions.defaults())) {
                assertEquals("a feature requires storage format 10, but the upgrade of this database is not finalized;"
                        + " an administrator can finalize the upgrade with nokv upgrade",
                        assertThrows(NokvException.class, () -> database.store().requireFormat(10, "a feature"))
                                .getMessage());
                isAcknowledged = !database.namespace().finalizeUpgrade().isPending();
            } catch (NokvException | NamespaceException e) {
                assertTrue(power.happened(), e::toString);
            }
            disk.crash(new Random(at)::nextLong);
            found.merge(format(disk), 1, Integer::sum);
            assertTrue(!isAcknowledged || format(disk).equals("nokv 10"));
            try (Database database = LocalDatabases.open("test", disk, DatabaseOptions.defaults())) {
                assertEquals(format(disk), "nokv " + database.namespace().storageFormat().active());
                assertEquals(10, database.namespace().finalizeUpgrade().active());
                assertEquals(900, database.namespace().quota("second", Namespace.ROOT_INODE).usedBytes());
            }
        }
        assertEquals(Set.of("nokv 9", "nokv 10"), found.keySet());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void aPowerCutAtAnyStepLeavesOneFormatOrTheOther(int earlier) throws Exception {
        Map<String, byte[]> files = sample(earlier);
        Map<String, Integer> found = new TreeMap<>();
        boolean cut = true;
        for (int at = 0; cut; at++) {
            MemVfs disk = disk(files);
            PowerCut power = new PowerCut(disk, at);
            try {
                change(power, "during");
            } catch (NokvException | NamespaceException e) {
                assertTrue(power.happened(), e::toString);
            }
            cut = power.happened();
            disk.crash(new Random(at)::nextLong);
            found.merge(format(disk), 1, Integer::sum);
            if (format(disk).equals("nokv 1")) {
                isOfTheFirstFormat(disk);
            }
            change(disk, "after");
            assertEquals("nokv 9", format(disk));
            try (Database database = LocalDatabases.open("test", disk, DatabaseOptions.defaults())) {
                assertEquals(0, database.check(finding -> {
                    throw new AssertionError(finding);
                }).findings());
                Quota quota = database.namespace().quota("second", Namespace.ROOT_INODE);
                assertEquals(900, quota.usedBytes());
                assertEquals(earlier < 7, database.namespace().usesRe2());
                assertEquals(database.namespace().readDir("second", Namespace.ROOT_INODE, null, 10, 0).items().size(),
                        quota.usedInodes());
            }
        }
        assertTrue(found.get("nokv " + earlier) >= 4 && found.get("nokv 9") >= 4, found::toString);
    }
}
