package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.ReferenceTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A point query reads its row and nothing else, unless it is the first one after a change of the trash or a move of a directory. */
class TableReadsTest {
    /** A store that counts the rows asked for, but for those of transactions. */
    private static final class Counting extends ForwardingTxnRunner {
        /** Background work reads, too, and does not count. */
        private final Thread reader = Thread.currentThread();
        private int asked;

        Counting(TxnRunner store) {
            super(store);
        }

        @Override
        public View latest() {
            return viewAt(readVersion());
        }

        @Override
        public View viewAt(long version) {
            View view = store.viewAt(version);
            if (!Thread.currentThread().equals(reader)) {
                return view;
            }
            return new View() {
                @Override
                public long version() {
                    return view.version();
                }

                @Override
                public byte[] get(byte[] key) {
                    asked++;
                    return view.get(key);
                }

                @Override
                public List<byte[]> multiGet(List<byte[]> keys) {
                    asked += keys.size();
                    return view.multiGet(keys);
                }

                @Override
                public long versionOf(byte[] key) {
                    return view.versionOf(key);
                }

                @Override
                public Rows scan(byte[] from, byte[] to, boolean reverse) {
                    asked++;
                    return view.scan(from, to, reverse);
                }
            };
        }
    }

    private final Counting[] store = new Counting[1];
    private final NamespaceUnderTest fs = NamespaceUnderTest.open(
            ports -> store[0] = new Counting(new ReferenceTxnRunner(ports)),
            ExecutorOptions.DEFAULT.withTrashMillis(1_000));
    private final long directory = fs.mkdir(fs.mkdir(ROOT, "a"), "b");

    TableReadsTest() {
        fs.file(directory, "f");
    }

    @AfterEach
    void close() {
        fs.close();
    }

    /** The rows read for a lookup of a file. */
    private int asked(long version) {
        int before = store[0].asked;
        try (NamespaceView view = fs.namespace().view(version)) {
            assertEquals(1, view.withoutTrash().batchLookup(MOUNT, List.of(new EntryKey(directory, FileName.of("f"))))
                    .size());
        }
        return store[0].asked - before;
    }

    private void removeATree() {
        fs.mkdir(fs.mkdir(ROOT, "tree"), "below");
        fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("tree")));
    }

    @Test
    void aMountWithoutATrashIsAskedOnce() {
        long earlier = fs.namespace().readVersion();
        assertNotEquals(1, asked(0));
        fs.file(directory, "g");
        assertEquals(1, asked(0));
        assertEquals(1, asked(earlier));
        fs.reopen();
        assertNotEquals(1, asked(0));
        assertEquals(1, asked(0));
    }

    @Test
    void anEmptiedTrashIsAskedOnce() {
        long before = fs.namespace().readVersion();
        removeATree();
        long full = fs.namespace().readVersion();
        assertNotEquals(1, asked(0), "the directories above the file");
        assertEquals(1, asked(0));
        fs.rename(ROOT, "a", ROOT, "other");
        assertEquals(1, asked(0), "in the same directory");
        fs.mkdir(ROOT, "c");
        long moved = fs.namespace().lookup(MOUNT, ROOT, FileName.of("other"), 0).inode();
        fs.rename(moved, "b", ROOT, "b");
        assertEquals(1, asked(0), "the move stays outside the trash");
        fs.clock.passMillis(1_000);
        fs.reopen();
        fs.namespace().awaitReclaimed();
        assertEquals(0, fs.namespace().readDir(MOUNT, Namespace.TRASH_INODE, null, 9, 0).items().size());
        assertNotEquals(1, asked(0));
        assertEquals(1, asked(0));
        assertNotEquals(1, asked(full), "at this version it has something");
        assertNotEquals(1, asked(before));
        assertEquals(1, asked(before));
    }
}
