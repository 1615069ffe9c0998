package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.TestSeed;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A scan that skips its transaction's deletions still returns every row that a write or a rollback brings back. */
class DeletedHeadsTest {
    private static final int ROWS = 2_000;

    private static byte[] key(int number) {
        return new byte[]{(byte) 0xEE, (byte) (number >> 8), (byte) number};
    }

    @Test
    void aQueueAlwaysShowsItsFirstRow() {
        TestSeed.check(getClass(), random -> {
            try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
                TreeSet<Integer> rows = new TreeSet<>();
                try (Txn txn = fs.runner.begin()) {
                    IntStream.range(0, ROWS).forEach(rows::add);
                    rows.forEach(row -> txn.put(key(row), key(row)));
                    txn.commit();
                }
                try (Txn txn = fs.runner.begin()) {
                    while (rows.size() > 1) {
                        step(txn, rows, random);
                    }
                }
            }
        });
    }

    private static void step(Txn txn, NavigableSet<Integer> rows, Random random) {
        int mark = txn.mark();
        int first = rows.removeFirst();
        txn.delete(key(first));
        assertFirst(txn, rows, () -> {});
        int earlier = random.nextInt(first + 1);
        Runnable revival = switch (random.nextInt(20)) {
            case 0 -> () -> txn.put(key(earlier), key(earlier));
            case 1 -> () -> txn.discard(key(earlier));
            default -> null;
        };
        if (revival != null) {
            rows.add(earlier);
            if (random.nextBoolean()) {
                revival.run();
            }
            assertFirst(txn, rows, revival);
        } else if (random.nextInt(50) == 0) {
            txn.rollbackTo(mark);
            rows.add(first);
            assertFirst(txn, rows, () -> {});
        }
    }

    private static void assertFirst(Txn txn, NavigableSet<Integer> rows, Runnable afterOpening) {
        try (View.Rows scan = txn.scan(key(0), key(ROWS), false)) {
            afterOpening.run();
            assertTrue(scan.next());
            assertArrayEquals(key(rows.first()), scan.key());
        }
    }
}
