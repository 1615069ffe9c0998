package io.nokv.gateway.s3;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** The algorithms of the {@code x-amz-checksum-} headers. */
enum ChecksumAlgorithm {
    CRC32, CRC32C, CRC64NVME, MD5, SHA1, SHA256, SHA512;

    private static final Map<String, ChecksumAlgorithm> BY_HEADER = Arrays.stream(values())
            .collect(Collectors.toMap(ChecksumAlgorithm::header, algorithm -> algorithm));

    private final String header = "x-amz-checksum-" + name().toLowerCase(Locale.ROOT);

    /** Returns the algorithm of a lower-case header name, or null if it names none. */
    static @Nullable ChecksumAlgorithm ofHeader(String name) {
        return BY_HEADER.get(name);
    }

    /** Returns the algorithm with a name in any case, or null if there is none. */
    static @Nullable ChecksumAlgorithm named(@Nullable String name) {
        return name == null ? null : ofHeader("x-amz-checksum-" + name.toLowerCase(Locale.ROOT));
    }

    String header() {
        return header;
    }

    boolean isCrc() {
        return this == CRC32 || this == CRC32C || this == CRC64NVME;
    }

    /** Returns the CRC of a concatenation from those of its two parts: the first is multiplied by x to the power of the second part's bits. */
    byte[] concatenate(byte[] first, byte[] second, long secondLength) {
        long one = 1L << (Byte.SIZE * first.length - 1);
        long crc = new BigInteger(1, first).longValue();
        long factor = one >>> Byte.SIZE;
        for (long rest = secondLength; rest != 0; rest >>>= 1) {
            crc = (rest & 1) == 0 ? crc : multiply(crc, factor, one);
            factor = multiply(factor, factor, one);
        }
        return bigEndian(crc ^ new BigInteger(1, second).longValue(), first.length);
    }

    /** Multiplies two polynomials modulo that of the CRC. Their bits are reflected, so {@code one} is the highest. */
    private long multiply(long a, long b, long one) {
        long polynomial = switch (this) {
            case CRC32 -> 0xEDB88320L;
            case CRC32C -> 0x82F63B78L;
            case CRC64NVME -> Crc64Nvme.REFLECTED_POLYNOMIAL;
            default -> throw new IllegalStateException(this + " is not a CRC");
        };
        long product = 0;
        long shifted = b;
        for (long bit = one; bit != 0; bit >>>= 1) {
            product ^= (a & bit) == 0 ? 0 : shifted;
            shifted = (shifted >>> 1) ^ ((shifted & 1) == 0 ? 0 : polynomial);
        }
        return product;
    }

    private static byte[] bigEndian(long value, int bytes) {
        return Arrays.copyOfRange(ByteBuffer.allocate(Long.BYTES).putLong(value).array(), Long.BYTES - bytes,
                Long.BYTES);
    }

    /** Returns the name of the XML element that holds the checksum of a part. */
    String element() {
        return "Checksum" + name();
    }

    MessageDigest newDigest() {
        return switch (this) {
            case CRC32 -> new CrcDigest(name(), new java.util.zip.CRC32(), Integer.BYTES);
            case CRC32C -> new CrcDigest(name(), new java.util.zip.CRC32C(), Integer.BYTES);
            case CRC64NVME -> new CrcDigest(name(), new Crc64Nvme(), Long.BYTES);
            case MD5 -> SignatureV4.digest("MD5");
            case SHA1 -> SignatureV4.digest("SHA-1");
            case SHA256 -> SignatureV4.digest("SHA-256");
            case SHA512 -> SignatureV4.digest("SHA-512");
        };
    }

    /** A CRC as a big-endian digest. */
    private static final class CrcDigest extends MessageDigest {
        private final Checksum crc;
        private final int bytes;

        CrcDigest(String name, Checksum crc, int bytes) {
            super(name);
            this.crc = crc;
            this.bytes = bytes;
        }

        @Override
        protected void engineUpdate(byte input) {
            crc.update(input);
        }

        @Override
        protected void engineUpdate(byte[] input, int offset, int length) {
            crc.update(input, offset, length);
        }

        @Override
        protected byte[] engineDigest() {
            byte[] value = bigEndian(crc.getValue(), bytes);
            crc.reset();
            return value;
        }

        @Override
        protected void engineReset() {
            crc.reset();
        }
    }

    /** CRC-64/NVME, the default of the AWS CLI. The JDK has no implementation. */
    private static final class Crc64Nvme implements Checksum {
        private static final long REFLECTED_POLYNOMIAL = 0x9A6C9329AC4BC9B5L;
        /** Entry 256 * N + B is the CRC of the byte B followed by N zero bytes, so that one step takes eight bytes. */
        private static final long[] TABLE = new long[256 * Long.BYTES];

        static {
            for (int i = 0; i < TABLE.length; i++) {
                long value = i < 256 ? i : TABLE[i - 256];
                for (int bit = 0; bit < Byte.SIZE; bit++) {
                    value = (value >>> 1) ^ ((value & 1) == 0 ? 0 : REFLECTED_POLYNOMIAL);
                }
                TABLE[i] = value;
            }
        }

        private long state = -1;

        @Override
        public void update(int b) {
            state = TABLE[(int) ((state ^ b) & 0xff)] ^ (state >>> Byte.SIZE);
        }

        @Override
        public void update(byte[] bytes, int offset, int length) {
            ByteBuffer in = ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
            while (in.remaining() >= Long.BYTES) {
                long word = state ^ in.getLong();
                long next = 0;
                for (int i = 0; i < Long.BYTES; i++) {
                    next ^= TABLE[256 * (Long.BYTES - 1 - i) + (int) ((word >>> (Byte.SIZE * i)) & 0xff)];
                }
                state = next;
            }
            while (in.hasRemaining()) {
                update(in.get());
            }
        }

        @Override
        public long getValue() {
            return ~state;
        }

        @Override
        public void reset() {
            state = -1;
        }
    }
}
