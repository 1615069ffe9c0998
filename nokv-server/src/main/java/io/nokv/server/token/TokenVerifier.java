package io.nokv.server.token;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.nokv.base.codec.Bytes;
import io.nokv.base.token.TokenFile;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.config.TokensSection;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The check of a token's signature, issuer, audience and times. Thread-safe. */
final class TokenVerifier {
    /** Only public-key algorithms: with HMAC, anybody could sign with a published key. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(JWSAlgorithm.RS256, JWSAlgorithm.RS384,
            JWSAlgorithm.RS512, JWSAlgorithm.PS256, JWSAlgorithm.PS384, JWSAlgorithm.PS512, JWSAlgorithm.ES256,
            JWSAlgorithm.ES384, JWSAlgorithm.ES512);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A token that has passed. The library tolerates a minute of clock skew, so the caller checks the exact expiry. */
    record Verified(ClaimRules.Mapping mapping, boolean createsUser, long expiresAtMillis) {}

    private record Issuer(IssuerKeys keys, DefaultJWTProcessor<SecurityContext> processor, ClaimRules rules,
            boolean createsUsers) {}

    private final Map<String, Issuer> issuers = new HashMap<>();

    TokenVerifier(TokensSection config) {
        config.issuers().forEach((name, issuer) -> {
            IssuerKeys keys = new IssuerKeys(name, issuer);
            DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
            // A type is a media type whose prefix is optional (RFC 7515), and RFC 9068 requires both forms for access tokens.
            processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT,
                    new JOSEObjectType("application/jwt"), new JOSEObjectType("at+jwt"),
                    new JOSEObjectType("application/at+jwt"), null));
            processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys.cached()));
            processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(issuer.audience(),
                    new JWTClaimsSet.Builder().issuer(name).build(), Set.of("exp")));
            issuers.put(name, new Issuer(keys, processor, new ClaimRules(issuer.rules()), issuer.createUsers()));
        });
    }

    /**
     * Verifies a token, and may wait for the issuer's keys.
     *
     * @throws NamespaceException NOT_AUTHENTICATED; OVERLOADED while the keys have never been fetched
     */
    Verified verify(String text) {
        if (text.length() > TokenFile.MAX_BYTES) {
            throw rejected("it exceeds the limit of " + TokenFile.MAX_BYTES + " bytes");
        }
        SignedJWT token;
        JWTClaimsSet claims;
        try {
            token = SignedJWT.parse(text);
            claims = token.getJWTClaimsSet();
        } catch (ParseException | RuntimeException _) { // The message could quote a password that was sent by mistake.
            throw rejected("it is not a signed JSON Web Token");
        }
        if (!ALGORITHMS.contains(token.getHeader().getAlgorithm())) {
            throw rejected("its algorithm " + show(token.getHeader().getAlgorithm().getName())
                    + " is not accepted; sign it with RSA or ECDSA");
        }
        Issuer issuer = issuers.get(claims.getIssuer());
        if (issuer == null) {
            throw rejected("its issuer " + show(claims.getIssuer()) + " is not in the server's \"tokens.issuers\"");
        }
        check(token, issuer);
        if (claims.getExpirationTime() == null) {
            throw rejected("it has no expiry time");
        }
        ClaimRules.Mapping mapping = issuer.rules.apply(JSON.valueToTree(claims.toJSONObject()))
                .orElseThrow(() -> rejected("no rule of its issuer maps the subject " + show(claims.getSubject())
                        + " to a valid user name"));
        return new Verified(mapping, issuer.createsUsers, claims.getExpirationTime().toInstant().toEpochMilli());
    }

    private static void check(SignedJWT token, Issuer issuer) {
        try {
            issuer.processor.process(token, null);
        } catch (KeySourceException e) {
            if (issuer.keys.hasLoaded()) {
                throw rejected("its key is not among the keys of its issuer");
            }
            throw new NamespaceException(Reason.OVERLOADED, "cannot verify the token, because the server cannot load "
                    + "the keys of its issuer; see the server's log, and try again later", e);
        } catch (BadJOSEException | JOSEException e) {
            throw rejected(String.valueOf(e.getMessage()).replaceAll("[^ -~]", "?"));
        }
    }

    private static String show(@Nullable String claim) {
        return claim == null ? "(none)" : Bytes.show(claim.getBytes(StandardCharsets.UTF_8));
    }

    static NamespaceException rejected(String reason) {
        return new NamespaceException(Reason.NOT_AUTHENTICATED, "the token was rejected: " + reason);
    }
}
