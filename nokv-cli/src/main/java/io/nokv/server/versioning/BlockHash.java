package io.nokv.server.versioning;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A keyed hash of blocks: the tag of AES-GCM, whose ciphertext is discarded. While the key and the tags stay private, two different blocks of 1 MiB
 * collide with a probability of about 2^-112. It costs much less than a second SHA-256. Not thread-safe.
 */
final class BlockHash {
    static final int KEY_BYTES = 16;
    static final int TAG_BYTES = 16;
    /** Short calls make the JVM use the processor's instructions sooner. */
    private static final int STEP_BYTES = 4 << 10;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The hash of one block. */
    record Tag(long high, long low) {
        static Tag read(ByteBuffer bytes) {
            return new Tag(bytes.getLong(), bytes.getLong());
        }

        byte[] bytes() {
            return ByteBuffer.allocate(TAG_BYTES).putLong(high).putLong(low).array();
        }
    }

    private final SecretKeySpec key;
    private final byte[] discarded = new byte[STEP_BYTES + TAG_BYTES];
    private @Nullable Cipher block;

    BlockHash(byte[] key) {
        this.key = new SecretKeySpec(key, "AES");
    }

    static BlockHash withNewKey() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        return new BlockHash(key);
    }

    byte[] key() {
        return key.getEncoded();
    }

    private Cipher block() throws GeneralSecurityException {
        if (block == null) {
            // Equal blocks must get equal tags, so the nonce is fixed. A cipher rejects a repeated nonce, so each block has its own.
            block = Cipher.getInstance("AES/GCM/NoPadding");
            block.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(8 * TAG_BYTES, new byte[12]));
        }
        return block;
    }

    /** Adds bytes to the current block. */
    void update(byte[] bytes, int offset, int length) {
        try {
            for (int done = 0; done < length; done += STEP_BYTES) {
                block().update(bytes, offset + done, Math.min(STEP_BYTES, length - done), discarded);
            }
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every JVM has AES-GCM", e);
        }
    }

    /** Ends the current block. */
    Tag finish() {
        try {
            byte[] rest = block().doFinal();
            block = null;
            return Tag.read(ByteBuffer.wrap(rest, rest.length - TAG_BYTES, TAG_BYTES));
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every JVM has AES-GCM", e);
        }
    }
}
