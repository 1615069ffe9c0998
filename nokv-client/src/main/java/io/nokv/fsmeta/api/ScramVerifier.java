package io.nokv.fsmeta.api;

import io.nokv.base.scram.SaslPrep;
import io.nokv.base.scram.ScramKeys;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is kept of a password: enough to recognise it and not enough to log in with (RFC 5802 with SHA-256, RFC 7677). As text it looks as
 * in PostgreSQL, so that verifiers can move between the two: {@code SCRAM-SHA-256$ITERATIONS:SALT$STORED_KEY:SERVER_KEY}. Immutable.
 */
public final class ScramVerifier {
    /** As PostgreSQL has it, and the least that RFC 7677 allows. */
    public static final int ITERATIONS = 4_096;

    /** What {@link #of} wants. */
    public static final int SALT_BYTES = 16;

    /** Users choose their verifiers, and the server pays for each check of a password that comes in clear. */
    private static final int MOST_ITERATIONS = 100_000;
    private static final int KEY_BYTES = 32;
    private static final Pattern TEXT = Pattern
            .compile("SCRAM-SHA-256\\$(\\d{1,8}):([A-Za-z0-9+/=]+)\\$([A-Za-z0-9+/=]+):([A-Za-z0-9+/=]+)");

    private final int iterations;
    private final byte[] salt;
    private final byte[] storedKey;
    private final byte[] serverKey;

    private ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
        this.iterations = iterations;
        this.salt = salt;
        this.storedKey = storedKey;
        this.serverKey = serverKey;
    }

    /** Of a password; takes milliseconds. {@code salt} is random and used once. */
    public static ScramVerifier of(String password, byte[] salt) {
        return of(SaslPrep.prepare(password), salt.clone(), ITERATIONS);
    }

    /** Returns the verifier of a password, with a new salt, which {@code random} fills. */
    public static ScramVerifier salted(String password, Consumer<byte[]> random) {
        byte[] salt = new byte[SALT_BYTES];
        random.accept(salt);
        return of(password, salt);
    }

    /** One that no password matches, though checking one takes as long as ever. */
    public static ScramVerifier ofNoPassword() {
        return new ScramVerifier(ITERATIONS, new byte[SALT_BYTES], new byte[KEY_BYTES], new byte[KEY_BYTES]);
    }

    private static ScramVerifier of(String prepared, byte[] salt, int iterations) {
        ScramKeys keys = new ScramKeys(prepared, salt, iterations);
        return new ScramVerifier(iterations, salt, keys.storedKey(), keys.serverKey());
    }

    /** Null when {@code text} is no verifier. */
    public static ScramVerifier parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        try {
            int iterations = Integer.parseInt(parts.group(1));
            byte[] stored = Base64.getDecoder().decode(parts.group(3));
            byte[] server = Base64.getDecoder().decode(parts.group(4));
            return iterations < 1 || iterations > MOST_ITERATIONS || stored.length != KEY_BYTES
                    || server.length != KEY_BYTES
                            ? null
                            : new ScramVerifier(iterations, Base64.getDecoder().decode(parts.group(2)), stored, server);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns whether the password matches, in its SASLprep form or in the form of earlier releases. The time depends only on the password. */
    public boolean matches(String password) {
        String prepared = SaslPrep.prepare(password);
        String legacy = SaslPrep.legacy(password);
        boolean matchesLegacy = !legacy.equals(prepared) && matchesPrepared(legacy);
        return matchesPrepared(prepared) || matchesLegacy;
    }

    private boolean matchesPrepared(String prepared) {
        return MessageDigest.isEqual(of(prepared, salt, iterations).storedKey, storedKey);
    }

    public int iterations() {
        return iterations;
    }

    public byte[] salt() {
        return salt.clone();
    }

    /**
     * Whether a client that sent {@code proof} knows the password.
     *
     * @param exchanged all that both said before it (the "AuthMessage" of RFC 5802)
     */
    public boolean accepts(byte[] proof, String exchanged) {
        return ScramKeys.isValidProof(storedKey, proof, exchanged);
    }

    /** By which the client sees that the server knows the verifier. */
    public byte[] signature(String exchanged) {
        return ScramKeys.serverSignature(serverKey, exchanged);
    }

    /** The text that {@link #parse} reads; for storing, not for logs. */
    public String encoded() {
        Base64.Encoder base64 = Base64.getEncoder();
        return "SCRAM-SHA-256$" + iterations + ":" + base64.encodeToString(salt) + "$"
                + base64.encodeToString(storedKey) + ":" + base64.encodeToString(serverKey);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ScramVerifier that && iterations == that.iterations && Arrays.equals(salt, that.salt)
                && MessageDigest.isEqual(storedKey, that.storedKey) && MessageDigest.isEqual(serverKey, that.serverKey);
    }

    @Override
    public int hashCode() {
        return Objects.hash(iterations, Arrays.hashCode(salt));
    }

    /** Says nothing. */
    @Override
    public String toString() {
        return "SCRAM-SHA-256";
    }
}
