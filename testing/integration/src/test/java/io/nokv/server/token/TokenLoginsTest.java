package io.nokv.server.token;

import static io.nokv.server.token.TestIssuer.claims;
import static io.nokv.server.token.TestIssuer.in;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Users;
import io.nokv.server.access.Logins;
import io.nokv.server.cluster.SteppedClock;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.TokensSection;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Tier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The verification of tokens, the mapping of claims, and the sources of keys. */
@Tag(Tier.SYSTEM)
class TokenLoginsTest {
    private final SteppedClock clock = new SteppedClock();
    /** The key set that the issuer's server returns; empty while it is down. */
    private final AtomicReference<String> served = new AtomicReference<>("");
    /** The Authorization header of each request for the keys. */
    private final List<String> fetches = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;
    private Database database;
    private Users users;
    private TestIssuer issuer;
    private TokenLogins logins;
    private HttpServer http;

    @BeforeEach
    void start() throws Exception {
        database = Database.open(directory.resolve("data"), DatabaseOptions.defaults());
        users = database.namespace().users();
        users.create("admin", null, true);
        users.create("ada", null, false);
        issuer = new TestIssuer();
        trust(issuer.publish(directory.resolve("keys"), false));
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            boolean isKeys = exchange.getRequestURI().getPath().equals("/keys");
            if (isKeys) {
                fetches.add(exchange.getRequestHeaders().getFirst("Authorization"));
            }
            String discovery = "{\"issuer\": \"" + url() + "\", \"jwks_uri\": \"" + url() + "/keys\"}";
            byte[] body = (isKeys ? served.get() : discovery).getBytes(UTF_8);
            exchange.sendResponseHeaders(body.length == 0 ? 503 : 200, 0);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.start();
    }

    @AfterEach
    void stop() {
        http.stop(0);
        database.close();
    }

    private String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    private void trust(TokensSection config) {
        logins = new TokenLogins(new Logins(new AccessControl(database.namespace(), true), users), users, config,
                clock);
    }

    private void discover(String name) throws Exception {
        Path bearer = Files.writeString(directory.resolve("bearer"), "first\n");
        trust(new TokensSection(Map.of(name,
                new TokensSection.Issuer("nokv", null, null, null, bearer.toString(), false, TestIssuer.RULES))));
    }

    private static Caller caller(String token) {
        return new Caller(true, null, "Bearer " + token);
    }

    private String user(String token) {
        return Principals.name(logins.user(caller(token)));
    }

    private void assertRejected(String token, String words) {
        NamespaceException e = assertThrows(NamespaceException.class, () -> user(token), words);
        assertEquals(Reason.NOT_AUTHENTICATED, e.reason(), e.toString());
        assertTrue(e.toString().contains(words), e.toString());
        assertFalse(e.toString().contains(token), "the message quotes the token");
    }

    @Test
    void invalidTokensAreRejected() throws Exception {
        String valid = issuer.sign(claims("pod:ada"));
        assertEquals("ada", user(valid));
        assertRejected(issuer.token("pod:ada", Duration.ofSeconds(-1)), "xpired");
        assertRejected(issuer.token("pod:ada", Duration.ofHours(-1)), "Expired");
        assertRejected(issuer.sign(claims("pod:ada").expirationTime(null)), "exp");
        assertRejected(issuer.sign(claims("pod:ada").notBeforeTime(in(Duration.ofMinutes(30)))), "before use time");
        assertRejected(issuer.sign(claims("pod:ada").audience("vault")), "aud");
        assertRejected(issuer.sign(claims("pod:ada").audience(List.of())), "aud");
        assertRejected(issuer.sign(claims("pod:ada").issuer("https://other.invalid")), "tokens.issuers");
        assertRejected(issuer.sign(claims("pod:ada").issuer(null)), "tokens.issuers");
        assertRejected(new PlainJWT(claims("pod:ada").build()).serialize(), "not a signed");
        assertRejected(valid.substring(0, valid.lastIndexOf('.') + 1), "not a signed");
        assertRejected(new TestIssuer().sign(claims("pod:ada"), issuer.keyId()), "Invalid signature");
        assertRejected(new TestIssuer().sign(claims("pod:ada")), "key");
        SignedJWT shared = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims("pod:ada").build());
        shared.sign(new MACSigner(issuer.keys()));
        assertRejected(shared.serialize(), "HS256");
        assertRejected("bnVsbA.bnVsbA.AA", "not a signed");
        assertRejected("a".repeat(20_000), "limit");
        assertTrue(assertThrows(NamespaceException.class, () -> logins.user(new Caller(false, null, "Bearer " + valid)))
                .toString().contains("only over TLS"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"JWT", "jwt", "application/jwt", "at+jwt", "at+JWT", "application/at+jwt"})
    void accessTokensAreAcceptedButNoTokensForOtherPurposes(String type) throws Exception {
        assertEquals("ada", user(issuer.signWithType(claims("pod:ada"), type)));
        assertRejected(issuer.signWithType(claims("pod:ada"), "logout+jwt"), "logout+jwt");
    }

    @Test
    void aCachedTokenExpiresAndFollowsItsUser() throws Exception {
        String token = issuer.sign(claims("pod:ada"));
        assertNull(logins.userAtOnce(caller(token)));
        assertEquals(logins.user(caller(token)), logins.userAtOnce(caller(token)));
        users.alter("ada", null, null, false);
        assertThrows(NamespaceException.class, () -> logins.userAtOnce(caller(token)));
        users.alter("ada", null, null, true);
        clock.step(Duration.ofHours(1).toMillis());
        assertThrows(NamespaceException.class, () -> logins.userAtOnce(caller(token)));
        assertRejected(token, "expired");
    }

    @Test
    void claimsMapToUsersAndRoles() throws Exception {
        assertEquals("admin", user(issuer.sign(claims("operator"))));
        assertRejected(issuer.sign(claims("pod:admin")), "superuser");
        assertRejected(issuer.sign(claims("operator2")), "no rule");
        assertRejected(issuer.sign(claims("pod:ada#1")), "no rule");
        assertEquals("ada", user(issuer.sign(claims("x").claim("email", "ada@example.org"))));
        assertRejected(issuer.sign(claims("x").claim("email", "ada@example.org").claim("email_verified", false)),
                "no rule");
        assertEquals(List.of("a", "b", "ns-ml"),
                Principals.tokenRoles(logins.user(caller(issuer.sign(claims("pod:ada")
                        .claim("groups", List.of("b", "c,d", "a", "b"))
                        .claim("kubernetes.io", Map.of("namespace", "ml")))))));

        String bob = issuer.sign(claims("pod:bob"));
        assertRejected(bob, "CREATE USER");
        trust(issuer.publish(directory.resolve("keys"), true));
        assertEquals("bob", user(bob));
        assertNull(users.find("bob").verifier());
        assertFalse(users.find("bob").administrator());
    }

    @Test
    void aKeyFileIsReadAgainAndSurvivesDamage() throws Exception {
        assertEquals("ada", user(issuer.sign(claims("pod:ada"))));
        TestIssuer next = new TestIssuer();
        TokensSection config = next.publish(directory.resolve("keys"), false);
        assertEquals("ada", user(next.sign(claims("pod:ada"))));
        assertRejected(issuer.sign(claims("pod:ada")), "key");
        Files.writeString(directory.resolve("keys"), "{");
        assertRejected(issuer.sign(claims("pod:ada")), "key");
        assertEquals("ada", user(next.sign(claims("pod:ada"))));
        assertTrue(assertThrows(NokvException.class, () -> trust(config)).toString().contains("cannot load the keys"));
    }

    @Test
    void anUnknownKeyIsFetchedWithARateLimit() throws Exception {
        served.set(issuer.keys());
        discover(url());
        assertEquals("ada", user(issuer.sign(claims("pod:ada").issuer(url()))));
        TestIssuer next = new TestIssuer();
        served.set(next.keys());
        Files.writeString(directory.resolve("bearer"), "second");
        assertEquals("ada", user(next.sign(claims("pod:ada").issuer(url()))));
        assertEquals(List.of("Bearer first", "Bearer second"), fetches);

        String unknown = next.sign(claims("pod:ada").issuer(url()), "unknown");
        for (int i = 0; i < 200; i++) {
            assertRejected(unknown, "key");
        }
        assertTrue(fetches.size() < 50, fetches.size() + " fetches");
        assertEquals("ada", user(next.sign(claims("pod:ada").issuer(url()))));
    }

    @Test
    void theLastKeysStayWhileTheIssuerIsDown() throws Exception {
        discover(url());
        String token = issuer.sign(claims("pod:ada").issuer(url()));
        assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class, () -> user(token)).reason());

        discover(url());
        served.set(issuer.keys());
        assertEquals("ada", user(token));
        served.set("");
        fetches.clear();
        assertRejected(issuer.sign(claims("pod:ada").issuer(url()), "unknown"), "key");
        assertEquals(1, fetches.size());
        assertEquals("ada", user(issuer.sign(claims("pod:ada").issuer(url()))));
    }

    @Test
    void theDiscoveryDocumentMustNameItsIssuer() throws Exception {
        served.set(issuer.keys());
        discover(url() + "/other");
        String token = issuer.sign(claims("pod:ada").issuer(url() + "/other"));
        assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class, () -> user(token)).reason());
        assertEquals(List.of(), fetches);
    }

    private static TokensSection parse(String json) {
        return new ConfigLayers().environment(Map.of("NOKV_TOKENS_ISSUERS", json.replace('\'', '"'))).config().tokens();
    }

    @Test
    void theConfigurationNamesWhatIsWrong() {
        String rules = "'rules': [{'matches': 'a(.*)', 'user': '$1'}]";
        assertEquals("sub",
                parse("{'https://i': {'audience': 'n', " + rules + "}}").issuers().values().iterator().next()
                        .rules().getFirst().claim());
        Map.of("{'https://i': {" + rules + "}}", "\"audience\" is missing",
                "{'https://i': {'audience': 'n'}}", "\"rules\" must be",
                "{'http://i': {'audience': 'n', " + rules + "}}", "not an https URL",
                "{'i': {'audience': 'n', 'keysUrl': 'http://i/keys', " + rules + "}}", "must be an https URL",
                "{'https://i': {'audience': 'n', 'keyFile': 'k', " + rules + "}}", "unknown field",
                "{'https://i': {'audience': 'n', 'rules': [{'matches': 'a', 'user': '$1'}]}}", "rules[0]\" is invalid",
                "{'https://i': {'audience': 'n', 'rules': [{'matches': '(', 'user': 'a'}]}}",
                "not a regular expression",
                "{'https://i': 1}", "wrong type").forEach((json, words) -> {
                    String message = assertThrows(ConfigException.class, () -> parse(json), json).toString();
                    assertTrue(message.contains(words), message);
                });
    }
}
