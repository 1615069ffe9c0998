package io.nokv.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes recognize separate restores of one backup, also if a restore of format 8 has written their directories. */
class RestoredNodesTest {
    private static final String CLUSTER = "cluster";

    private final Closer opened = new Closer();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private long restores;

    @AfterEach
    void close() {
        opened.close();
        scheduler.close();
    }

    private final class Node {
        final MemVfs files = new MemVfs();
        final Ports ports = new Ports(new ManualClock(), new SystemEntropy(), scheduler, files);
        final Engine engine = Engine.open("engine", EngineOptions.defaults(), ports);
        DirectoryFormat format;
        DirectoryProgress progress;

        Node(long id, int restoredFormat) {
            opened.register(engine);
            Map<Long, String> members = Map.of(1L, "a:1", 2L, "b:1");
            if (restoredFormat == 8) {
                NodeIdentity.restored(id + "-" + ++restores, id, CLUSTER, members).write(files);
            } else {
                RestoreFile.writeWithIdentity(files, ++restores, id, CLUSTER, members);
            }
            new FormatMark(restoredFormat, true).write(files);
            restart();
        }

        void restart() {
            format = new DirectoryFormat(ports, true);
            progress = new DirectoryProgress(NodeIdentity.read(files), () -> CLUSTER, engine, ports);
        }

        String directory() {
            return NodeIdentity.read(files).directory();
        }

        NodeStatus status() {
            return new NodeStatus(NodeIdentity.read(files).node(), 9, format.marked(), CLUSTER, directory(), 0, "",
                    progress.marks(), null);
        }

        void meet(NodeStatus peer) {
            assertFalse(progress.isOfAnotherRestore(peer));
            progress.observe(peer);
            progress.save(false);
        }

        String text(String file) {
            return new String(VfsIo.readAll(files, file), UTF_8).strip();
        }
    }

    private static void assertSeparate(Node one, Node other) {
        assertTrue(one.progress.isOfAnotherRestore(other.status()));
        assertTrue(other.progress.isOfAnotherRestore(one.status()));
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void aSecondRestoreIsRecognizedAfterARestart(int format) {
        Node first = new Node(1, format);
        Node second = new Node(2, format);
        second.meet(first.status());
        second.restart();
        assertFalse(second.progress.isOfAnotherRestore(first.status()));
        assertSeparate(second, new Node(1, format));

        assertEquals(format == 8, first.directory().startsWith("1-"));
        assertTrue(second.files.exists(RestoreFile.FILE));
        assertEquals(6, second.text(NodeFiles.PEERS).split(" ", -1).length);
    }

    @Test
    void theMigrationRecordsTheRestoresThatOnlyTheIdsShow() {
        Node second = new Node(2, 8);
        String peer = CLUSTER + " " + new Node(1, 8).directory() + " 1 0 0\n";
        VfsIo.replace(second.files, "", NodeFiles.PEERS, peer.getBytes(UTF_8));
        byte[] identity = VfsIo.readAll(second.files, NodeIdentity.FILE);
        second.restart();
        assertSeparate(second, new Node(1, 9));
        second.progress.save(true);
        second.restart();
        assertEquals(2, RestoreFile.read(second.files, second.directory()));
        assertEquals("1", second.text(NodeFiles.PEERS).split(" ", -1)[5]);
        assertArrayEquals(identity, VfsIo.readAll(second.files, NodeIdentity.FILE));
        assertSeparate(second, new Node(1, 8));
    }

    @Test
    void theRecordAppliesOnlyToItsDirectoryAndMustBeIntact() {
        Node node = new Node(1, 9);
        assertEquals(0, RestoreFile.read(node.files, "another"));
        VfsIo.replace(node.files, "", RestoreFile.FILE, "directory=".getBytes(UTF_8));
        assertEquals(FailureCode.CORRUPTION, assertThrows(NokvException.class, node::restart).code());
    }
}
