package io.nokv.gateway.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The encodings of keys, of the sizes of parts, and of CRCs. */
class EncodingsTest {
    @Test
    void everyPathHasAKeyThatLeadsBackToIt() {
        for (String hex : List.of("61", "ff", "c3", "c3bcc3", "efbfbd", "efbf", "eda080", "c0af", "f48fba80",
                "f48fbfbf", "f09f9880e9")) {
            byte[] path = HexFormat.of().parseHex(hex);
            assertArrayEquals(path, KeyText.bytes(Uris.decode(Uris.encode(KeyText.of(path), true), false)), hex);
        }
        assertThrows(S3Exception.class, () -> Uris.decode("%FF", false));
    }

    @Test
    void theSizesOfPartsMustAddUp() {
        List<Long> sizes = List.of(7L, 7L, 9L, 7L, 0L);
        assertEquals(sizes, PartSizes.parse(PartSizes.format(sizes), 30));
        for (String invalid : List.of("", "7*4", "30", "30*1,", "30*1,0*99999")) {
            assertEquals(List.of(), PartSizes.parse(invalid, 30), invalid);
        }
    }

    @Test
    void theCrcsOfTwoPartsGiveThatOfTheWhole() {
        byte[] bytes = new byte[300];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 37);
        }
        for (ChecksumAlgorithm crc : List.of(ChecksumAlgorithm.CRC32, ChecksumAlgorithm.CRC32C,
                ChecksumAlgorithm.CRC64NVME)) {
            for (int at = 0; at <= bytes.length; at++) {
                assertArrayEquals(crc.newDigest().digest(bytes),
                        crc.concatenate(crc.newDigest().digest(Arrays.copyOf(bytes, at)),
                                crc.newDigest().digest(Arrays.copyOfRange(bytes, at, bytes.length)),
                                bytes.length - at));
            }
        }
    }
}
