package io.nokv.base.scram;

import com.ongres.stringprep.Tables;
import java.text.Normalizer;

/**
 * SASLprep (RFC 4013) as PostgreSQL applies it to passwords: the checks precede normalization, and a password that fails them is used unchanged.
 */
public final class SaslPrep {
    private SaslPrep() {}

    /** Returns the text whose UTF-8 bytes are hashed. */
    public static String prepare(String password) {
        int[] mapped = password.codePoints().map(c -> Tables.prohibitionNonAsciiSpace(c) ? ' ' : c)
                .filter(c -> !Tables.mapToNothing(c)).toArray();
        return isAllowed(mapped)
                ? Normalizer.normalize(new String(mapped, 0, mapped.length), Normalizer.Form.NFKC)
                : password;
    }

    /** Returns the text that releases up to 0.2.0 hashed. Their verifiers are still stored. */
    public static String legacy(String password) {
        return Normalizer.normalize(password, Normalizer.Form.NFKC);
    }

    private static boolean isAllowed(int[] text) {
        boolean leftToRight = false;
        boolean rightToLeft = false;
        for (int c : text) {
            if (isProhibited(c)) {
                return false;
            }
            leftToRight |= Tables.bidirectionalPropertyL(c);
            rightToLeft |= Tables.bidirectionalPropertyRorAL(c);
        }
        return text.length > 0 && (!rightToLeft || (!leftToRight && Tables.bidirectionalPropertyRorAL(text[0])
                && Tables.bidirectionalPropertyRorAL(text[text.length - 1])));
    }

    private static boolean isProhibited(int c) {
        return Tables.unassignedCodePoints(c) || Tables.prohibitionAsciiControl(c)
                || Tables.prohibitionNonAsciiControl(c)
                || Tables.prohibitionPrivateUse(c) || Tables.prohibitionNonCharacterCodePoints(c)
                || Tables.prohibitionSurrogateCodes(c) || Tables.prohibitionInappropriatePlainText(c)
                || Tables.prohibitionInappropriateCanonicalRepresentation(c)
                || Tables.prohibitionChangeDisplayProperties(c)
                || Tables.prohibitionTaggingCharacters(c);
    }
}
