package io.nokv.jdbc;

import io.nokv.base.scram.SaslPrep;
import io.nokv.base.scram.ScramKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Logs in without sending the password: SCRAM-SHA-256 (RFC 5802, RFC 7677). The server proves that it knows the user, too. Not thread-safe.
 */
final class PasswordLogin {
    private static final Pattern FIRST = Pattern.compile("r=([^,]+),s=([^,]+),i=(\\d{1,8})");
    private static final int MOST_ITERATIONS = 10_000_000;
    private static final int NONCE_BYTES = 18;
    private static final String NO_BINDING = "n,,";
    private static final SecureRandom RANDOM = new SecureRandom();

    /** One message and its answer. */
    interface Wire {
        String exchange(String message) throws IOException;
    }

    private final String user;
    /** The forms of the password that the server's verifier may have. The first is tried first. */
    private final List<String> forms = new ArrayList<>();
    /** Of the last login, as the next one has the same as a rule. */
    private String salted = "";
    private ScramKeys keys;

    PasswordLogin(String user, String password) {
        this.user = user;
        forms.add(SaslPrep.prepare(password));
        if (!forms.contains(SaslPrep.legacy(password))) {
            forms.add(SaslPrep.legacy(password));
        }
    }

    /** Logs in. If the server rejects the password, tries the form in which earlier releases stored it. */
    void run(Wire wire) throws IOException {
        for (int attempt = 1;; attempt++) {
            byte[] random = new byte[NONCE_BYTES];
            RANDOM.nextBytes(random);
            try {
                run(wire, Base64.getEncoder().encodeToString(random));
                return;
            } catch (LinkFailure e) {
                if (!e.sqlState.equals("28P01") || attempt == forms.size()) {
                    throw e;
                }
                Collections.reverse(forms);
                salted = "";
            }
        }
    }

    /** @param nonce not used before */
    void run(Wire wire, String nonce) throws IOException {
        String firstOfClient = "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
        String firstOfServer = wire.exchange(NO_BINDING + firstOfClient);
        Matcher first = FIRST.matcher(firstOfServer);
        if (!first.matches() || !first.group(1).startsWith(nonce)) {
            throw new IOException("invalid SCRAM-SHA-256 response from the server");
        }
        prepare(first.group(2), Integer.parseInt(first.group(3)));
        String last = "c=" + Base64.getEncoder().encodeToString(NO_BINDING.getBytes(StandardCharsets.US_ASCII)) + ",r="
                + first.group(1);
        String exchanged = firstOfClient + "," + firstOfServer + "," + last;
        String answer = wire.exchange(last + ",p=" + Base64.getEncoder().encodeToString(keys.proof(exchanged)));
        String expected = "v="
                + Base64.getEncoder().encodeToString(ScramKeys.serverSignature(keys.serverKey(), exchanged));
        if (!MessageDigest.isEqual(expected.getBytes(StandardCharsets.US_ASCII),
                answer.getBytes(StandardCharsets.US_ASCII))) {
            throw new IOException(
                    "cannot authenticate the server: it failed to prove that it knows the password of user " + user);
        }
    }

    private void prepare(String salt, int iterations) throws IOException {
        String wanted = iterations + ":" + salt;
        if (salted.equals(wanted)) {
            return;
        }
        if (iterations < 1 || iterations > MOST_ITERATIONS) {
            throw new IOException("the server requested an invalid SCRAM iteration count: " + iterations);
        }
        keys = new ScramKeys(forms.get(0), Base64.getDecoder().decode(salt), iterations);
        salted = wanted;
    }
}
