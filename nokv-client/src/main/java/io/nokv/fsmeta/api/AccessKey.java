package io.nokv.fsmeta.api;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * An S3 access key of a user. The S3 gateway derives two values from its key file and the id: the secret with which S3 clients sign, and a token with
 * which the gateway logs in as the user. The database stores only a hash of the token, and neither value can be computed from the other.
 *
 * @param verifier the result of {@link #verifierOf} for the token
 */
public record AccessKey(String id, String verifier, long createdAtMillis) {
    /** The prefix that turns an id into a login name. No user name contains a slash. */
    public static final String LOGIN_PREFIX = "access-key/";
    /** The end of a login name that only succeeds if all servers check the key for each call of a pipeline. Those before 0.6.0 check it once per stream. */
    public static final String PIPELINE_SUFFIX = "/pipeline";
    public static final int MAX_PER_USER = 100;

    /** Returns the SHA-256 of a token in hexadecimal. A token has 256 random bits, so it needs neither salt nor iterations. */
    public static String verifierOf(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this Java runtime", e);
        }
    }

    public boolean accepts(String token) {
        return MessageDigest.isEqual(verifierOf(token).getBytes(StandardCharsets.US_ASCII),
                verifier.getBytes(StandardCharsets.US_ASCII));
    }
}
