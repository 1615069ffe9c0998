package io.nokv.base.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.testing.TestSeed;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Counter records change by deltas within bounds and survive encoding. */
class CounterRecordTest {
    private static final byte[] HEADER = {'S', 1};

    @Test
    void deltasAddRaiseAndReplace() {
        CounterRecord record = new CounterRecord(HEADER, 10, 20, 30);
        assertEquals(7, record.apply(Delta.add(0, -3)).slot(0));
        assertEquals(25, record.apply(Delta.max(1, 25)).slot(1));
        assertEquals(20, record.apply(Delta.max(1, 5)).slot(1));
        assertEquals(-1, record.apply(Delta.set(2, -1)).slot(2));
        assertEquals(new CounterRecord(HEADER, 10, 20, 30), record, "a record never changes");
        assertArrayEquals(HEADER, record.apply(Delta.add(0, 1)).header());
    }

    @Test
    void aDeltaBeyondItsBoundsIsRefusedAtTheBoundAndNotBefore() {
        CounterRecord record = new CounterRecord(HEADER, 8);
        assertEquals(10, record.apply(Delta.addBounded(0, 2, 0, 10)).slot(0));
        assertNull(record.apply(Delta.addBounded(0, 3, 0, 10)));
        assertEquals(0, record.apply(Delta.addBounded(0, -8, 0, 10)).slot(0));
        assertNull(record.apply(Delta.addBounded(0, -9, 0, 10)));
    }

    @Test
    void anAdditionThatOverflowsIsOutOfBounds() {
        CounterRecord high = new CounterRecord(HEADER, Long.MAX_VALUE);
        CounterRecord low = new CounterRecord(HEADER, Long.MIN_VALUE);
        assertNull(high.apply(Delta.add(0, 1)));
        assertNull(low.apply(Delta.add(0, -1)));
        assertEquals(-1, high.apply(Delta.add(0, Long.MIN_VALUE)).slot(0));
    }

    @Test
    void aDeltaAppendsTheNextSlot() {
        CounterRecord record = new CounterRecord(HEADER, 1);
        assertEquals(new CounterRecord(HEADER, 1, 5), record.apply(Delta.add(1, 5)));
        assertEquals(new CounterRecord(HEADER, 1, 7), record.applyUnbounded(List.of(Delta.add(1, 5), Delta.add(1, 2))));
    }

    @Test
    void aSlotThatDoesNotExistIsTheCallersMistake() {
        CounterRecord record = new CounterRecord(HEADER, 1);
        assertEquals(FailureCode.INVALID_ARGUMENT,
                assertThrows(NokvException.class, () -> record.apply(Delta.add(2, 1))).code());
        assertEquals(FailureCode.INVALID_ARGUMENT,
                assertThrows(NokvException.class, () -> record.apply(Delta.add(-1, 1))).code());
        assertThrows(NokvException.class, () -> new CounterRecord(new byte[256]));
        assertThrows(NokvException.class, () -> new CounterRecord(HEADER, new long[CounterRecord.MAX_SLOTS + 1]));
    }

    @Test
    void nobodyChangesARecordThroughAnArray() {
        byte[] header = HEADER.clone();
        long[] slots = {1};
        CounterRecord record = new CounterRecord(header, slots);
        header[0] = 'X';
        slots[0] = 2;
        record.header()[1] = 9;
        assertEquals(new CounterRecord(HEADER, 1), record);
    }

    @Test
    void recordsSurviveEncodingAndDamagedOnesAreRefused() {
        TestSeed.check(CounterRecordTest.class, random -> {
            for (int i = 0; i < 3_000; i++) {
                byte[] header = new byte[random.nextInt(256)];
                random.nextBytes(header);
                long[] slots = random.longs(random.nextInt(CounterRecord.MAX_SLOTS + 1)).toArray();
                CounterRecord record = new CounterRecord(header, slots);
                byte[] encoded = record.encode();
                assertEquals(record, CounterRecord.decode(encoded));
                assertEquals(record.hashCode(), CounterRecord.decode(encoded).hashCode());
                byte[] cut = Arrays.copyOf(encoded, random.nextInt(encoded.length));
                assertRefused(cut);
                assertRefused(Arrays.copyOf(encoded, encoded.length + 1));
            }
        });
    }

    private static void assertRefused(byte[] bytes) {
        assertEquals(FailureCode.CORRUPTION,
                assertThrows(NokvException.class, () -> CounterRecord.decode(bytes)).code());
    }

    @Test
    void moreSlotsThanAnyRecordHasAreRefusedBeforeTheyAreAllocated() {
        assertRefused(new ByteWriter().u8(0).varint(CounterRecord.MAX_SLOTS + 1).raw(new byte[100]).toBytes());
        assertRefused(new ByteWriter().u8(0).varint(Long.MAX_VALUE).toBytes());
    }

    @Test
    void recordsDifferByHeaderAndBySlots() {
        assertNotEquals(new CounterRecord(HEADER, 1), new CounterRecord(HEADER, 2));
        assertNotEquals(new CounterRecord(HEADER, 1), new CounterRecord(new byte[0], 1));
    }

    @Test
    void oneDeltaForTwoChangesAndRefusesAsBothInTurn() {
        long[] edges = {Long.MIN_VALUE, Long.MIN_VALUE + 1, -7, -2, -1, 0, 1, 2, 7, Long.MAX_VALUE - 1, Long.MAX_VALUE};
        TestSeed.check(CounterRecordTest.class, random -> {
            int joined = 0;
            for (int i = 0; i < 20_000; i++) {
                Delta first = someDelta(random, edges);
                Delta next = someDelta(random, edges);
                Delta both = first.then(next);
                if (both == null) {
                    continue;
                }
                joined++;
                for (long start : edges) {
                    CounterRecord record = new CounterRecord(HEADER, start);
                    CounterRecord between = record.apply(first);
                    String pair = start + " changed by " + first + " and " + next + ", together " + both;
                    assertEquals(between == null ? null : between.apply(next), record.apply(both), pair);
                    assertEquals(record.applyUnbounded(List.of(first, next)), record.applyUnbounded(List.of(both)),
                            pair);
                }
            }
            assertTrue(joined > 2_000, joined + " pairs had one delta for both");
        });
        assertNull(Delta.add(0, 1).then(Delta.add(1, 1)), "of another slot");
    }

    private static Delta someDelta(Random random, long[] edges) {
        long operand = edges[random.nextInt(edges.length)];
        long a = random.nextBoolean() ? Long.MIN_VALUE : edges[random.nextInt(edges.length)];
        long b = random.nextBoolean() ? Long.MAX_VALUE : edges[random.nextInt(edges.length)];
        CounterRecord.Change[] changes = CounterRecord.Change.values();
        return new Delta(0, changes[random.nextInt(changes.length)], operand, Math.min(a, b), Math.max(a, b));
    }
}
