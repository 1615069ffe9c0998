package io.nokv.server.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.nokv.server.config.TokensSection;
import io.nokv.server.config.TokensSection.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

/** An issuer with one key. The subject "operator" is the user admin, "pod:NAME" is the user NAME, and each group is a role. */
public final class TestIssuer {
    static final String NAME = "https://issuer.invalid";
    static final List<Rule> RULES = List.of(new Rule(null, "operator", "admin", null),
            new Rule(null, "pod:(.*)", "$1", null), new Rule("email", "(.*)@example.org", "$1", null),
            new Rule("groups", "(.*)", null, "$1"), new Rule("/kubernetes.io/namespace", "(.*)", null, "ns-$1"));

    private final ECKey key;

    public TestIssuer() throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    }

    String keyId() {
        return key.getKeyID();
    }

    /** Returns the public key as a key set. */
    String keys() {
        return new JWKSet(key).toString();
    }

    /** Writes the key set to a file, and returns the configuration that trusts it. */
    public TokensSection publish(Path file, boolean createUsers) throws IOException {
        Files.writeString(file, keys());
        return new TokensSection(
                Map.of(NAME, new TokensSection.Issuer("nokv", file.toString(), null, null, null, createUsers, RULES)));
    }

    static Date in(Duration time) {
        return Date.from(Instant.now().plus(time));
    }

    static JWTClaimsSet.Builder claims(String subject) {
        return new JWTClaimsSet.Builder().issuer(NAME).audience("nokv").subject(subject)
                .expirationTime(in(Duration.ofHours(1)));
    }

    String sign(JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(claims, keyId());
    }

    String sign(JWTClaimsSet.Builder claims, String keyId) throws JOSEException {
        return sign(claims, new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(keyId));
    }

    String signWithType(JWTClaimsSet.Builder claims, String type) throws JOSEException {
        return sign(claims, new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(keyId()).type(new JOSEObjectType(type)));
    }

    private String sign(JWTClaimsSet.Builder claims, JWSHeader.Builder header) throws JOSEException {
        SignedJWT token = new SignedJWT(header.build(), claims.build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    public String token(String subject, Duration lifetime, String... groups) throws JOSEException {
        return sign(claims(subject).expirationTime(in(lifetime)).claim("groups", List.of(groups)));
    }
}
