package io.nokv.server.access;

import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The logins of the gRPC port, where the S3 gateway can also log in with the token of an {@link AccessKey}. Every call checks the key against the current
 * users, so a revocation takes effect at once. Thread-safe.
 */
public final class AccessKeyLogins implements Authenticator {
    private static final String BASIC = "Basic ";
    /** The start of every header with {@link AccessKey#LOGIN_PREFIX}. Base64 encodes groups of three bytes. */
    private static final String HEADER_START = BASIC + Base64.getEncoder()
            .encodeToString(AccessKey.LOGIN_PREFIX.substring(0, AccessKey.LOGIN_PREFIX.length() / 3 * 3)
                    .getBytes(StandardCharsets.US_ASCII));

    private record Login(String id, String token) {}

    private final Authenticator others;
    private final Users users;
    /** The name of the user with whom each key was last found. */
    private final Map<String, String> owners = new ConcurrentHashMap<>();

    /** @param others checks the callers that present no access key */
    public AccessKeyLogins(Authenticator others, Users users) {
        this.others = others;
        this.users = users;
    }

    @Override
    public @Nullable String userAtOnce(Caller caller) {
        Login login = parse(caller);
        if (login == null) {
            return others.userAtOnce(caller);
        }
        String owner = owners.get(login.id);
        User user = owner != null && users.areHere() ? users.find(owner) : null;
        return user != null && accepts(user, login) ? Principals.ofAccessKey(user, login.id) : null;
    }

    @Override
    public String user(Caller caller) {
        Login login = parse(caller);
        if (login == null) {
            return others.user(caller);
        }
        User user = search(login);
        if (user == null && users.look()) {
            user = search(login);
        }
        if (user == null) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED,
                    "the access key does not exist, or its user may not log in");
        }
        owners.put(login.id, user.name());
        return Principals.ofAccessKey(user, login.id);
    }

    private @Nullable User search(Login login) {
        return users.all().stream().filter(user -> accepts(user, login)).findFirst().orElse(null);
    }

    private static boolean accepts(User user, Login login) {
        return user.login()
                && user.accessKeys().stream().anyMatch(key -> key.id().equals(login.id) && key.accepts(login.token));
    }

    /** Returns null unless the caller presents an access key. */
    private static @Nullable Login parse(Caller caller) {
        String header = caller.authorization();
        if (header == null || !header.startsWith(HEADER_START)) {
            return null;
        }
        String text;
        try {
            text = new String(Base64.getDecoder().decode(header.substring(BASIC.length())), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return null;
        }
        int colon = text.indexOf(':');
        if (colon < 0 || !text.startsWith(AccessKey.LOGIN_PREFIX)) {
            return null;
        }
        if (!caller.confidential()) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED, "access keys are accepted only over TLS");
        }
        String name = text.substring(AccessKey.LOGIN_PREFIX.length(), colon);
        boolean isOfPipeline = name.endsWith(AccessKey.PIPELINE_SUFFIX);
        return new Login(isOfPipeline ? name.substring(0, name.length() - AccessKey.PIPELINE_SUFFIX.length()) : name,
                text.substring(colon + 1));
    }

    @Override
    public PasswordExchange exchange(String user) {
        return others.exchange(user);
    }
}
