package io.nokv.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.login.FailedLogins;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The logins of one port, with a log of their failures. A request without credentials is no failed login, because many clients send those only
 * after the server has requested them. Thread-safe.
 */
public final class LoggedLogins implements Authenticator {
    private static final Pattern SCRAM_USER = Pattern.compile("^[^,]*,[^,]*,n=([^,]*),r=");
    private static final Pattern DIGEST_USER = Pattern.compile("\\busername=\"([^\"]*)\"");
    private static final Pattern SUBJECT = Pattern.compile("\"sub\"\\s*:\\s*\"([^\"]*)\"");
    private static final String TOKEN_USER = "token";

    private final Authenticator logins;
    private final FailedLogins failures;
    private final boolean logsCertificates;

    /** @param logsCertificates false for a port that continues with a password when the certificate names no user */
    public LoggedLogins(Authenticator logins, FailedLogins failures, boolean logsCertificates) {
        this.logsCertificates = logsCertificates;
        this.logins = logins;
        this.failures = failures;
    }

    @Override
    public @Nullable String userAtOnce(Caller caller) {
        try {
            return logins.userAtOnce(caller);
        } catch (NamespaceException e) {
            throw logged(caller, e);
        }
    }

    @Override
    public String user(Caller caller) {
        try {
            return logins.user(caller);
        } catch (NamespaceException e) {
            throw logged(caller, e);
        }
    }

    private NamespaceException logged(Caller caller, NamespaceException failure) {
        if (caller.authorization() != null) {
            return logged(caller, claimedUser(caller.authorization()), failure);
        }
        return logsCertificates && caller.certified() != null
                ? logged(caller, "certificate of " + caller.certified(), failure)
                : failure;
    }

    private NamespaceException logged(Caller caller, String user, NamespaceException failure) {
        if (failure.reason() == Reason.NOT_AUTHENTICATED) {
            failures.log(caller.address(), user, String.valueOf(failure.getMessage()));
        }
        return failure;
    }

    /** Returns the unverified name in an Authorization header, or the empty text. It never returns text that can be a part of the secret. */
    public static String claimedUser(String authorization) {
        int space = authorization.indexOf(' ');
        String scheme = authorization.substring(0, Math.max(space, 0));
        String value = authorization.substring(space + 1).strip();
        if (scheme.equalsIgnoreCase("Bearer")) {
            return tokenUser(value);
        }
        if (scheme.equalsIgnoreCase("Digest")) {
            return find(DIGEST_USER, value);
        }
        String text = scheme.equalsIgnoreCase("Basic") ? decode(Base64.getDecoder(), value) : "";
        String name = text.substring(0, Math.max(text.indexOf(':'), 0));
        return name.equals(TOKEN_USER) ? tokenUser(text.substring(name.length() + 1)) : name;
    }

    private static String tokenUser(String token) {
        String[] parts = token.split("\\.", 4);
        String subject = parts.length == 3 ? find(SUBJECT, decode(Base64.getUrlDecoder(), parts[1])) : "";
        return subject.isEmpty() ? TOKEN_USER : TOKEN_USER + " of " + subject;
    }

    private static String decode(Base64.Decoder decoder, String text) {
        try {
            return new String(decoder.decode(text), UTF_8);
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    private static String find(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? matcher.group(1) : "";
    }

    @Override
    public boolean expectsToken(String user) {
        return logins.expectsToken(user);
    }

    @Override
    public PasswordExchange exchange(@Nullable String user) {
        return logins.exchange(user);
    }

    @Override
    public PasswordExchange exchange(@Nullable String user, Caller caller) {
        PasswordExchange exchange = logins.exchange(user, caller);
        return new PasswordExchange() {
            private @Nullable String claimed = user;

            @Override
            public String answer(String message) {
                String name = claimed != null ? claimed : find(SCRAM_USER, message);
                claimed = name;
                try {
                    return exchange.answer(message);
                } catch (NamespaceException e) {
                    throw logged(caller, name, e);
                }
            }

            @Override
            public String user() {
                return exchange.user();
            }
        };
    }
}
