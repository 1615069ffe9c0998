package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.BoundedCache;
import io.nokv.control.rpc.Codec;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * The large parts that the requests of a fragment have in common, such as a statement's parameters. A node caches the parts that it has received under their
 * hashes, and the sender then sends only the hash. Either side may evict an entry at any time. Thread-safe.
 */
final class SharedParts {
    /** A smaller part costs less than its hash and its cache entries. */
    static final int MIN_BYTES = 2 << 10;

    private static final long RECEIVED_BYTES = 16 << 20;
    private static final long SENT_BYTES = 256 << 10;
    private static final int HASH_BYTES = 32;

    /**
     * A part of a request.
     *
     * @param hash empty for a small part
     * @param bytes null in a message to a node that should have the part
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Part(byte[] hash, byte @Nullable [] bytes) {
        static final Codec<Part> CODEC = new Codec<>(
                (out, part) -> Codec.BYTES.writeNullable(out.bytes(part.hash), part.bytes),
                in -> new Part(in.bytes(), Codec.BYTES.readNullable(in)));

        static Part of(byte[] bytes) {
            try {
                return new Part(
                        bytes.length < MIN_BYTES ? Bytes.EMPTY : MessageDigest.getInstance("SHA-256").digest(bytes),
                        bytes);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private record Delivery(long node, ByteBuffer hash) {}

    private final BoundedCache<ByteBuffer, byte[]> received = new BoundedCache<>(RECEIVED_BYTES,
            (_, bytes) -> bytes.length);
    private final BoundedCache<Delivery, Boolean> sent = new BoundedCache<>(SENT_BYTES, (_, _) -> 4 * HASH_BYTES);

    /** Returns the form in which a part travels to a node, and records that the node then has it. */
    Part forNode(long node, Part part) {
        if (part.hash.length == 0) {
            return part;
        }
        Delivery delivery = new Delivery(node, ByteBuffer.wrap(part.hash));
        boolean isKnown = sent.get(delivery) != null;
        sent.put(delivery, true);
        return isKnown ? new Part(part.hash, null) : part;
    }

    /** Returns the bytes of a part that has arrived, or null if the sender must send them. */
    byte @Nullable [] receive(Part part) {
        if (part.bytes == null) {
            return received.get(ByteBuffer.wrap(part.hash));
        }
        if (part.hash.length > 0) {
            received.put(ByteBuffer.wrap(part.hash), part.bytes);
        }
        return part.bytes;
    }
}
