package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Entropy;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.kv.KvOptions;
import io.nokv.kv.Staging;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A write buffer that spills to a file of many pages must behave like one that stays in memory. */
class SpilledBufferTest {
    private static final int KEYS = 3_000;

    private static byte[] key(int number) {
        return "key %05d".formatted(number).getBytes(StandardCharsets.UTF_8);
    }

    private static String show(byte[] key, WriteBuffer.@Nullable Change change) {
        return change == null
                ? "none"
                : Bytes.show(key) + List.of(change.replaces(), Arrays.hashCode(change.value()),
                        change.ttlMillis(), change.mustBeAbsent(), change.checked(), change.deltas());
    }

    private static String show(Map.@Nullable Entry<byte[], WriteBuffer.Change> entry) {
        return entry == null ? "none" : show(entry.getKey(), entry.getValue());
    }

    @Test
    void readsAndRollbacksAreTheSame() throws Exception {
        Replay.run(getClass(), "readsAndRollbacksAreTheSame", entropy -> {
            try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
                // A single transaction with all the steps would exceed the heap limit of a database without a disk.
                for (int round = 0; round < Tier.size(1, 20); round++) {
                    compare(entropy, staging(new Ports(new ManualClock(), entropy, scheduler, new MemVfs()))
                            .newSpace(Txn.MAX_SPILLED_BYTES));
                }
            }
        });
    }

    private static Staging staging(Ports ports) {
        return new Staging(KvOptions.defaults(), ports, _ -> fail("nothing is committed"));
    }

    private static void compare(Entropy entropy, TemporarySpace space) {
        WriteBuffer plain = new WriteBuffer();
        WriteBuffer spilling = new WriteBuffer();
        List<Integer> marks = new ArrayList<>();
        int number = 0;
        for (int step = 0; step < Tier.size(15_000, 25_000); step++) {
            // Runs of ascending keys split pages differently.
            number = entropy.nextInt(20) == 0 ? entropy.nextInt(KEYS) : (number + 1) % KEYS;
            byte[] key = key(number);
            byte[] value = new byte[entropy.nextInt(entropy.nextInt(200) == 0 ? 70_000 : 200)];
            Arrays.fill(value, (byte) step);
            int kind = entropy.nextInt(4);
            for (WriteBuffer buffer : List.of(plain, spilling)) {
                if (number % 10 == 0) {
                    buffer.add(key, List.of(CounterRecord.Delta.addBounded(kind, -step, -5, 5L * step)));
                } else if (kind == 0) {
                    buffer.delete(key);
                } else if (kind == 1) {
                    buffer.check(key);
                } else {
                    buffer.put(key, value, step % 3);
                }
            }
            int roll = entropy.nextInt(1_000);
            if (roll < 20) {
                spilling.spill(marks.isEmpty() ? Integer.MAX_VALUE : marks.getFirst(),
                        () -> new SpilledChanges(space, 40_000));
            } else if (roll < 23) {
                marks.add(plain.mark());
            } else if (roll < 25 && !marks.isEmpty()) {
                int mark = marks.removeLast();
                plain.rollbackTo(mark);
                spilling.rollbackTo(mark);
            } else if (roll < 26 && !marks.isEmpty()) {
                marks.removeFirst();
            }
            byte[] other = key(entropy.nextInt(KEYS));
            assertEquals(List.of(plain.mark(), plain.size()), List.of(spilling.mark(), spilling.size()));
            assertEquals(show(other, plain.get(other)), show(other, spilling.get(other)));
            assertEquals(show(plain.up(other, kind < 2)), show(spilling.up(other, kind < 2)));
            assertEquals(show(plain.down(kind == 0 ? null : other)), show(spilling.down(kind == 0 ? null : other)));
        }
        byte[] last = Bytes.EMPTY;
        for (Iterator<Map.Entry<byte[], WriteBuffer.Change>> all = spilling.stage().iterator(); all.hasNext();) {
            Map.Entry<byte[], WriteBuffer.Change> next = all.next();
            assertEquals(show(plain.up(last, false)), show(next));
            last = next.getKey();
        }
        assertNull(plain.up(last, false));
        spilling.clear();
    }

    @Test
    void frozenWritesIgnoreLaterWritesAndSpills() {
        TestSeed.check(getClass(), random -> {
            try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
                TemporarySpace space = staging(new Ports(new ManualClock(), random::nextLong, scheduler, new MemVfs()))
                        .newSpace(Txn.MAX_SPILLED_BYTES);
                WriteBuffer earlier = new WriteBuffer();
                WriteBuffer buffer = new WriteBuffer();
                for (int i = 0; i < 300; i++) {
                    byte[] key = key(random.nextInt(600));
                    earlier.put(key, key(i), 0);
                    buffer.put(key, key(i), 0);
                }
                try (FrozenWrites frozen = buffer.freeze()) {
                    for (int step = 0; step < 2_000; step++) {
                        buffer.delete(key(random.nextInt(600)));
                        if (random.nextInt(100) == 0) {
                            buffer.spill(Integer.MAX_VALUE, () -> new SpilledChanges(space, 40_000));
                        }
                        byte[] key = key(random.nextInt(600));
                        assertArrayEquals(shown(earlier.get(key)), shown(frozen.get(key)));
                        Map.Entry<byte[], WriteBuffer.Change> next = frozen.up(key, true);
                        while (next != null && !next.getValue().shows()) {
                            next = frozen.up(next.getKey(), false);
                        }
                        assertEquals(show(earlier.up(key, true)), show(next));
                    }
                }
                buffer.clear();
            }
        });
    }

    private static byte[] shown(WriteBuffer.Change change) {
        return change == null ? Bytes.EMPTY : change.over(Bytes.EMPTY);
    }

    @Test
    void transactionsWithoutADiskShareALimitOnTheHeap() {
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Ports ports = new Ports(new ManualClock(), () -> 1, scheduler, new MemVfs());
            Staging staging = staging(ports);
            ByteBuffer data = ByteBuffer.allocate(33 << 20);
            try (VfsFile second = staging.newSpace(Txn.MAX_SPILLED_BYTES).create()) {
                try (VfsFile first = staging.newSpace(Txn.MAX_SPILLED_BYTES).create()) {
                    VfsIo.writeFully(first, 0, data.duplicate());
                    assertEquals(FailureCode.TOO_LARGE,
                            assertThrows(NokvException.class, () -> second.write(0, data.duplicate())).code());
                }
                VfsIo.writeFully(second, 0, data);
            }
        }
    }

    @Test
    void aFailedSpillLeavesOnlyARollbackOfEverything() {
        TemporarySpace full = TemporarySpace.of(() -> {
            throw new NokvException(FailureCode.NO_SPACE, "the disk is full");
        });
        WriteBuffer buffer = new WriteBuffer();
        IntStream.range(0, 100).forEach(i -> buffer.put(key(i), new byte[1_000], 0));
        assertThrows(NokvException.class, () -> buffer.spill(1, () -> new SpilledChanges(full, 10_000)));
        buffer.rollbackTo(50);
        assertEquals(FailureCode.NO_SPACE, assertThrows(NokvException.class, buffer::stage).code());
        buffer.rollbackTo(0);
        buffer.put(key(1), new byte[1], 0);
        assertEquals(1, buffer.toMutations().size());
    }
}
