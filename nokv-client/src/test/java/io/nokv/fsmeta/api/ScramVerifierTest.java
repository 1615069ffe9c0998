package io.nokv.fsmeta.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The verifier of the password "pencil" against the exchange in RFC 7677, section 3. */
class ScramVerifierTest {
    private static final byte[] SALT = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String EXCHANGED = "n=user,r=rOprNGfwEbeRWgbNEkqO,r=" + NONCE
            + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r=" + NONCE;
    private static final byte[] PROOF = Base64.getDecoder().decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");

    private final ScramVerifier pencil = ScramVerifier.of("pencil", SALT);

    @Test
    void theProofOfTheStandardIsTakenAndAnswered() {
        assertTrue(pencil.accepts(PROOF, EXCHANGED));
        assertEquals("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=",
                Base64.getEncoder().encodeToString(pencil.signature(EXCHANGED)));
        assertFalse(pencil.accepts(PROOF, EXCHANGED + "x"));
        assertFalse(pencil.accepts(new byte[0], EXCHANGED));
        assertFalse(ScramVerifier.of("Pencil", SALT).accepts(PROOF, EXCHANGED));
    }

    @Test
    void aPasswordIsRecognised() {
        assertTrue(pencil.matches("pencil"));
        assertFalse(pencil.matches("pencil "));
        assertFalse(pencil.matches(""));
        // One letter in two ways of writing it.
        assertTrue(ScramVerifier.of("\u00E9", SALT).matches("e\u0301"));
    }

    @Test
    void itsTextIsReadBackAndNothingElseIs() {
        String text = pencil.encoded();
        assertTrue(text.startsWith("SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$"), text);
        assertEquals(pencil, ScramVerifier.parse(text));
        assertNotEquals(pencil, ScramVerifier.of("pencil", new byte[16]));
        for (String other : List.of("", "pencil", text.substring(1), text + "=", text.replace("4096", "0"),
                text.replace("4096", "100001"), text.replace(":", "!"), text.substring(0, text.length() - 4))) {
            assertNull(ScramVerifier.parse(other), other);
        }
        assertFalse(("" + pencil).contains("="));
    }
}
