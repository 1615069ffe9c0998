package io.nokv.base.scram;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys that SCRAM-SHA-256 derives from a password (RFC 5802, RFC 7677). The static methods are the server's side, which has only the stored
 * key and the server key. Immutable.
 */
public final class ScramKeys {
    private static final String HMAC = "HmacSHA256";

    private final byte[] clientKey;
    private final byte[] serverKey;

    /** @param prepared the password as {@link SaslPrep} returns it */
    public ScramKeys(String prepared, byte[] salt, int iterations) {
        byte[] salted = saltedPassword(prepared, salt, iterations);
        clientKey = hmac(salted, "Client Key");
        serverKey = hmac(salted, "Server Key");
        Arrays.fill(salted, (byte) 0);
    }

    public byte[] storedKey() {
        return sha256(clientKey);
    }

    public byte[] serverKey() {
        return serverKey.clone();
    }

    /** Returns the client's proof that it knows the password. */
    public byte[] proof(String authMessage) {
        return xor(hmac(storedKey(), authMessage), clientKey);
    }

    /** Returns whether {@code proof} was computed from the password that {@code storedKey} belongs to. */
    public static boolean isValidProof(byte[] storedKey, byte[] proof, String authMessage) {
        byte[] signature = hmac(storedKey, authMessage);
        return proof.length == signature.length && MessageDigest.isEqual(sha256(xor(signature, proof)), storedKey);
    }

    /** Returns the server's proof that it knows the verifier. */
    public static byte[] serverSignature(byte[] serverKey, String authMessage) {
        return hmac(serverKey, authMessage);
    }

    /** Computes PBKDF2 with one block. The JDK's implementation rejects an empty password. */
    private static byte[] saltedPassword(String prepared, byte[] salt, int iterations) {
        byte[] key = prepared.getBytes(StandardCharsets.UTF_8);
        // HMAC pads its key with zeros, so one zero byte equals the empty key, which the JDK rejects.
        Mac mac = mac(key.length == 0 ? new byte[1] : key);
        Arrays.fill(key, (byte) 0);
        mac.update(salt);
        byte[] last = mac.doFinal(new byte[]{0, 0, 0, 1});
        byte[] sum = last.clone();
        for (int i = 1; i < iterations; i++) {
            last = mac.doFinal(last);
            xor(sum, last);
        }
        return sum;
    }

    /** Changes {@code target} in place and returns it. */
    private static byte[] xor(byte[] target, byte[] other) {
        for (int i = 0; i < target.length; i++) {
            target[i] ^= other[i];
        }
        return target;
    }

    private static byte[] hmac(byte[] key, String message) {
        return mac(key).doFinal(message.getBytes(StandardCharsets.UTF_8));
    }

    private static Mac mac(byte[] key) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return mac;
        } catch (GeneralSecurityException e) {
            throw unavailable(HMAC, e);
        }
    }

    private static byte[] sha256(byte[] message) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(message);
        } catch (GeneralSecurityException e) {
            throw unavailable("SHA-256", e);
        }
    }

    private static IllegalStateException unavailable(String algorithm, GeneralSecurityException cause) {
        return new IllegalStateException(
                algorithm + " is not available in this Java runtime; check its security providers", cause);
    }
}
