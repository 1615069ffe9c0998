package io.nokv.kv.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteBatch.Op;
import io.nokv.testing.TestSeed;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PendingWritesTest {
    private record Batch(List<Op> ops, long number) {}

    private final PendingWrites pending = new PendingWrites();
    private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();

    @Test
    void readsMatchASortedMapOfTheBatchesInFlight() {
        TestSeed.check(getClass(), random -> {
            for (int number = 1; number <= 2_000; number++) {
                add(random, number % 500 == 0 ? 5_000 : 1 + random.nextInt(8), number);
                while (!inFlight.isEmpty() && random.nextInt(inFlight.size() + 4) >= 4) {
                    Batch oldest = inFlight.removeFirst();
                    pending.applied(oldest.ops, oldest.number);
                }
                compare(random, Family.WRITE);
                compare(random, Family.DEFAULT);
            }
        });
    }

    private void add(Random random, int size, long number) {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < size; i++) {
            Family family = random.nextInt(4) == 0 ? Family.DEFAULT : Family.WRITE;
            byte[] key = VersionedKey.at(row(random, size + 1), version(random));
            if (random.nextInt(4) == 0) {
                batch.delete(family, key);
            } else {
                batch.put(family, key, new byte[1]);
            }
        }
        inFlight.add(new Batch(batch.ops(), number));
        pending.add(batch.ops(), number);
    }

    private void compare(Random random, Family family) {
        TreeMap<byte[], byte[]> values = new TreeMap<>(Bytes.ORDER);
        TreeMap<byte[], Long> numbers = new TreeMap<>(Bytes.ORDER);
        for (Batch batch : inFlight) {
            batch.ops.stream().filter(op -> op.family() == family).forEach(op -> {
                values.put(op.key(), op instanceof Op.Put put ? put.value() : null);
                numbers.put(op.key(), batch.number);
            });
        }
        Range versions = VersionedKey.versionsOf(row(random, 3), version(random));
        byte[] key = versions.from();
        PendingWrites.Pending exact = pending.get(family, key);
        assertEquals(numbers.get(key), exact == null ? null : exact.number);
        assertSame(values.get(key), exact == null ? null : exact.value);
        if (family == Family.WRITE) {
            PendingWrites.Pending first = pending.first(key);
            assertSame(
                    values.subMap(key, versions.to()).values().stream().filter(Objects::nonNull).findFirst()
                            .orElse(null),
                    first == null ? null : first.value);
        }
        for (Range range : List.of(versions, Range.ALL, new Range(key, null), new Range(null, key))) {
            assertEquals(numbers.keySet().stream().filter(range::contains).mapToLong(numbers::get).max().orElse(0),
                    pending.newestIn(family, range));
        }
    }

    /** Returns keys of which some are prefixes of others. */
    private static byte[] row(Random random, int alphabet) {
        byte[] key = new byte[1 + random.nextInt(2)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) random.nextInt(alphabet);
        }
        return key;
    }

    private static Timestamp version(Random random) {
        return new Timestamp(1 + 100L * random.nextInt(4));
    }
}
