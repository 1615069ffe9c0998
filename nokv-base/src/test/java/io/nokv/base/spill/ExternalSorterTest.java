package io.nokv.base.spill;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.system.LocalFile;
import io.nokv.testing.TestSeed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExternalSorterTest {
    private static final byte[] ALPHABET = {0, 0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

    @Test
    void sortsKeysWithZerosAndCommonPrefixesAndKeepsEqualOnesInOrder() {
        TestSeed.check(getClass(), random -> {
            for (int memoryBytes : List.of(1 << 13, 1 << 20)) {
                List<Map.Entry<byte[], byte[]>> pairs = new ArrayList<>();
                try (ExternalSorter sorter = new ExternalSorter(LocalFile.temporarySpace(), memoryBytes)) {
                    for (int i = 0; i < 3_000; i++) {
                        byte[] earlier = i == 0 ? new byte[0] : pairs.get(random.nextInt(i)).getKey();
                        byte[] key = Arrays.copyOf(earlier, Math.max(0, earlier.length - 3 + random.nextInt(11)));
                        if (key.length > 0 && random.nextBoolean()) {
                            key[random.nextInt(key.length)] = ALPHABET[random.nextInt(ALPHABET.length)];
                        }
                        byte[] value = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
                        pairs.add(Map.entry(key, value));
                        sorter.add(Bytes.concat(key, value), key.length, key.length + value.length);
                    }
                    pairs.sort(Comparator.comparing(Map.Entry::getKey, Bytes.ORDER));
                    ExternalSorter.Cursor cursor = sorter.cursor();
                    for (Map.Entry<byte[], byte[]> pair : pairs) {
                        assertTrue(cursor.next());
                        assertArrayEquals(pair.getKey(), cursor.key());
                        assertArrayEquals(pair.getValue(), cursor.value());
                    }
                    assertFalse(cursor.next());
                }
            }
        });
    }
}
