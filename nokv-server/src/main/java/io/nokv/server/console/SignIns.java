package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.nokv.base.port.Clock;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The browsers that have signed in at this server. Each holds a random <i>secret</i> in place of the user's credentials. Thread-safe.
 *
 * <p>Every request is authenticated with the original credentials, so a new password or an expired token ends a sign-in at once. The credentials
 * are encrypted with the secret, which the server does not store. A heap dump therefore does not reveal them.
 */
final class SignIns {
    static final Duration LIFETIME = Duration.ofHours(12);
    static final int MAX_PER_USER = 20;
    /** The HTTP server limits the credentials to 16 KiB, so all sign-ins take at most 16 MiB. */
    static final int MAX_SIGN_INS = 1_024;

    private static final int SECRET_BYTES = 32;
    /** A key encrypts only one message, so the nonce can be constant. */
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

    /** The credentials of a sign-in, as the value of an Authorization header, and the id of the user to whom they belonged. */
    record Credentials(long userId, String authorization) {
        @Override
        public String toString() {
            return "credentials of user " + userId;
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record SignIn(long userId, byte[] encrypted, long expiresAtMillis) {}

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    /** By the hash of the secret, oldest first. Guarded by {@code this}. */
    private final SequencedMap<HashCode, SignIn> signIns = new LinkedHashMap<>();

    SignIns(Clock clock) {
        this.clock = clock;
    }

    /** Stores verified credentials, and returns their secret. At a limit, it ends the oldest sign-in. */
    synchronized String begin(Credentials credentials) {
        long now = clock.wallMillis();
        signIns.values().removeIf(signIn -> signIn.expiresAtMillis() <= now);
        List<HashCode> own = signIns.entrySet().stream()
                .filter(entry -> entry.getValue().userId() == credentials.userId()).map(Map.Entry::getKey).toList();
        if (own.size() >= MAX_PER_USER) {
            signIns.remove(own.getFirst());
        } else if (signIns.size() >= MAX_SIGN_INS) {
            signIns.pollFirstEntry();
        }
        byte[] key = new byte[SECRET_BYTES];
        random.nextBytes(key);
        String secret = HexFormat.of().formatHex(key);
        signIns.put(hash(secret), new SignIn(credentials.userId(),
                crypt(Cipher.ENCRYPT_MODE, secret, credentials.authorization().getBytes(UTF_8)),
                now + LIFETIME.toMillis()));
        return secret;
    }

    /** Returns the credentials of a secret, or null if its sign-in is unknown or has ended. */
    synchronized @Nullable Credentials find(String secret) {
        SignIn signIn = signIns.get(hash(secret));
        return signIn == null || signIn.expiresAtMillis() <= clock.wallMillis()
                ? null
                : new Credentials(signIn.userId(),
                        new String(crypt(Cipher.DECRYPT_MODE, secret, signIn.encrypted()), UTF_8));
    }

    synchronized void end(String secret) {
        signIns.remove(hash(secret));
    }

    private static HashCode hash(String secret) {
        return Hashing.sha256().hashString(secret, UTF_8);
    }

    private static byte[] crypt(int mode, String secret, byte[] input) {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(HexFormat.of().parseHex(secret), "AES"), NONCE);
            return cipher.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "AES-GCM is not available in this Java runtime; check its security providers", e);
        }
    }
}
