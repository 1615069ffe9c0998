package io.nokv.server.token;

import static io.nokv.server.token.TokenVerifier.rejected;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.server.config.TokensSection;
import io.nokv.server.token.TokenVerifier.Verified;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The logins with JSON Web Tokens, on all ports. Signatures are cached; the expiry and the user are checked for each request. Thread-safe. */
public final class TokenLogins implements Authenticator {
    /** The user name of clients that can only send a name and a password. Their password is the token. */
    private static final String USER = "token";
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    /** "token:" has six bytes, so its Base64 form is a prefix of the whole. */
    private static final String BASIC_USER = Base64.getEncoder()
            .encodeToString((USER + ":").getBytes(StandardCharsets.US_ASCII));
    private static final int MAX_CACHED = 10_000;
    /** After this time, a token is verified again, so that the withdrawal of its key takes effect. */
    private static final Duration CACHED = Duration.ofMinutes(1);

    private final Authenticator others;
    private final Users users;
    private final Clock clock;
    private final TokenVerifier verifier;
    /** By hash, so that no token stays in memory. */
    private final Cache<HashCode, Verified> verified = Caffeine.newBuilder().executor(Runnable::run)
            .maximumSize(MAX_CACHED).expireAfterWrite(CACHED).build();

    /** @param others checks the callers that present no token */
    public TokenLogins(Authenticator others, Users users, TokensSection config, Clock clock) {
        this.others = others;
        this.users = users;
        this.clock = clock;
        this.verifier = new TokenVerifier(config);
    }

    @Override
    public boolean expectsToken(String user) {
        return user.equals(USER);
    }

    @Override
    public @Nullable String userAtOnce(Caller caller) {
        String token = token(caller);
        if (token == null) {
            return others.userAtOnce(caller);
        }
        Verified known = verified.getIfPresent(hash(token));
        User user = known != null && users.areHere() ? users.find(known.mapping().user()) : null;
        if (known == null || user == null) {
            return null;
        }
        requireUnexpired(known);
        return principal(user, known.mapping());
    }

    @Override
    public String user(Caller caller) {
        String token = token(caller);
        if (token == null) {
            return others.user(caller);
        }
        HashCode hash = hash(token);
        Verified known = verified.getIfPresent(hash);
        if (known == null) {
            // Not in the cache's loader, whose lock would be held during a fetch of the keys.
            known = verifier.verify(token);
            verified.put(hash, known);
        }
        requireUnexpired(known);
        String name = known.mapping().user();
        User user = users.find(name);
        if (user == null && users.look()) {
            user = users.find(name);
        }
        if (user == null && known.createsUser()) {
            user = create(name);
        }
        if (user == null) {
            throw rejected("its user " + name + " does not exist; create that user with CREATE USER");
        }
        return principal(user, known.mapping());
    }

    private @Nullable User create(String name) {
        try {
            return users.create(name, null, false);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.READ_ONLY) {
                throw rejected("its user " + name + " cannot be created through a read-only port; "
                        + "log in once through a port that accepts changes");
            }
            if (e.reason() != Reason.ALREADY_EXISTS) {
                throw e;
            }
            users.look();
            return users.find(name);
        }
    }

    private void requireUnexpired(Verified token) {
        if (clock.wallMillis() >= token.expiresAtMillis()) {
            throw rejected("it expired at " + Instant.ofEpochMilli(token.expiresAtMillis()));
        }
    }

    private static String principal(User user, ClaimRules.Mapping mapping) {
        if (!user.login()) {
            throw rejected("role " + user.name() + " is not permitted to log in");
        }
        // Otherwise, a service account with the right name would become a superuser.
        if (user.administrator() && !mapping.isLiteral()) {
            throw rejected("its user " + user.name() + " is a superuser, whom only a rule without $ can select");
        }
        return Principals.ofToken(user, mapping.roles());
    }

    /** Returns null unless the caller presents a token. */
    private static @Nullable String token(Caller caller) {
        String header = caller.authorization();
        if (header == null) {
            return null;
        }
        boolean isBearer = header.regionMatches(true, 0, BEARER, 0, BEARER.length());
        if (!isBearer && !(header.regionMatches(true, 0, BASIC, 0, BASIC.length())
                && header.startsWith(BASIC_USER, BASIC.length()))) {
            return null;
        }
        if (!caller.confidential()) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED, "tokens are accepted only over TLS");
        }
        if (isBearer) {
            return header.substring(BEARER.length()).strip();
        }
        try {
            return new String(
                    Base64.getDecoder().decode(header.substring(BASIC.length() + BASIC_USER.length()).strip()),
                    StandardCharsets.UTF_8).strip();
        } catch (IllegalArgumentException _) {
            throw rejected("the Authorization header is not valid Base64");
        }
    }

    private static HashCode hash(String token) {
        return Hashing.sha256().hashString(token, StandardCharsets.UTF_8);
    }

    @Override
    public PasswordExchange exchange(String user) {
        return others.exchange(user);
    }

    @Override
    public PasswordExchange exchange(String user, Caller caller) {
        return others.exchange(user, caller);
    }
}
