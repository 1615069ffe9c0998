package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.session.Session;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** From the startup message of a client to its session. Used by one flow at a time. */
final class Login {
    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final int CLEARTEXT = 3;
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;
    private static final byte[] NOTHING = {};
    /** An option as PostgreSQL's server takes it on its command line. */
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|[^\\s\\\\])*)\\s*");

    private final SqlEngine engine;
    private final PostgresOptions options;
    private final Authenticator authenticator;
    private final Output out;
    private final Map<String, String> parameters = new LinkedHashMap<>();
    private Authenticator.PasswordExchange exchange;
    /** The client that was asked for a token; null in a login with a password. */
    private Caller tokenHolder;
    private boolean begun;
    private String principal;

    Login(SqlEngine engine, PostgresOptions options, Authenticator authenticator, Output out) {
        this.engine = engine;
        this.options = options;
        this.authenticator = authenticator;
        this.out = out;
    }

    /** The name that the client gave; empty when it gave none. */
    private String user() {
        return parameters.getOrDefault("user", "");
    }

    /** Whether it is known who the client is, and {@link #open} can be called. */
    boolean isDone() {
        return principal != null;
    }

    /** The startup message, whose version was looked at. */
    void start(byte[] startup, Caller caller) {
        MessageReader in = new MessageReader(startup);
        int version = in.int32();
        List<String> unknown = new ArrayList<>();
        for (String name = in.text(); !name.isEmpty(); name = in.text()) {
            String value = in.text();
            if (name.startsWith("_pq_.")) {
                unknown.add(name);
            } else {
                parameters.put(name, value);
            }
        }
        in.end();
        if (user().isEmpty()) {
            throw new SqlFailure("28000", "NOT_AUTHENTICATED", "no PostgreSQL user name specified in startup packet",
                    null);
        }
        if (parameters.getOrDefault("replication", "false").matches("(?i)true|on|yes|1|database")) {
            throw new SqlFailure("0A000", "NOT_SUPPORTED", "replication connections are not supported", null);
        }
        if ((version & 0xFFFF) > 0 || !unknown.isEmpty()) {
            Reply.negotiateVersion(out.buffer(), unknown);
        }
        if (authenticator.expectsToken(user())) {
            requestToken(caller);
            return;
        }
        String known;
        try {
            known = authenticator.user(caller);
        } catch (NamespaceException e) {
            // Neither is everybody let in, nor does a certificate say who it is.
            known = null;
        }
        if (known != null && (known.isEmpty() || Principals.name(known).equals(user()))) {
            principal = known;
            return;
        }
        exchange = authenticator.exchange(user(), caller);
        Reply.authentication(out.buffer(), SASL, (MECHANISM + "\0\0").getBytes(StandardCharsets.US_ASCII));
        out.send();
    }

    /** SCRAM cannot carry a token, so the client sends it as a plain password. */
    private void requestToken(Caller caller) {
        if (!caller.confidential()) {
            throw new SqlFailure("28000", "TLS_REQUIRED", "tokens are accepted only over TLS", null);
        }
        tokenHolder = caller;
        Reply.authentication(out.buffer(), CLEARTEXT, NOTHING);
        out.send();
    }

    /** The next message of a login with a password or a token. */
    void answer(byte[] message) {
        if (tokenHolder != null) {
            principal = authenticator
                    .user(tokenHolder.withAuthorization("Bearer " + new MessageReader(message).text()));
            return;
        }
        String text;
        if (begun) {
            text = MessageReader.utf8(message, 0, message.length);
        } else {
            MessageReader in = new MessageReader(message);
            if (!in.text().equals(MECHANISM)) {
                throw MessageReader.malformed("client selected an invalid SASL authentication mechanism");
            }
            byte[] initial = in.value();
            text = initial == null ? "" : MessageReader.utf8(initial, 0, initial.length);
        }
        String reply = exchange.answer(text);
        Reply.authentication(out.buffer(), begun ? SASL_FINAL : SASL_CONTINUE, reply.getBytes(StandardCharsets.UTF_8));
        begun = true;
        principal = exchange.user();
        if (principal == null) {
            out.send();
        }
    }

    /** Opens the session that the client wants and tells it so. */
    PostgresSession open(int process, int secret) {
        Map<String, String> settings = parseOptions(parameters.getOrDefault("options", ""));
        parameters.forEach((name, value) -> {
            if (!Set.of("user", "database", "replication", "options").contains(name)) {
                settings.put(name, value);
            }
        });
        Session session = session(settings);
        ByteBuf buffer = out.buffer();
        Reply.authentication(buffer, 0, NOTHING);
        session.transaction().settings().report((name, value) -> Reply.parameterStatus(buffer, name, value));
        Reply.backendKey(buffer, process, secret);
        return new PostgresSession(session, out, engine.serverMemory(), out.scheduler());
    }

    private static Map<String, String> parseOptions(String text) {
        Map<String, String> settings = new LinkedHashMap<>();
        Matcher option = OPTION.matcher(text.strip());
        int at = 0;
        while (at < text.strip().length()) {
            if (!option.find(at) || option.start() != at) {
                throw new SqlFailure("22023", "INVALID_PARAMETER",
                        "invalid command-line argument for server process: " + text.strip().substring(at), null);
            }
            settings.put(option.group(1).replace('-', '_'), option.group(2).replaceAll("\\\\(.)", "$1"));
            at = option.end();
        }
        return settings;
    }

    /**
     * The database is the mount. Clients that name none send the name of the user, and get the default mount unless there is
     * one of that name.
     */
    private Session session(Map<String, String> settings) {
        String database = parameters.getOrDefault("database", "");
        boolean named = !database.isEmpty() && !database.equals(user());
        try {
            return session(database.isEmpty() ? options.defaultMount() : database, settings);
        } catch (SqlFailure e) {
            if (!e.sqlState().equals(SqlState.MOUNT_NOT_FOUND.code())) {
                throw e;
            }
            if (String.valueOf(e.getMessage()).startsWith(BoundGrant.SUSPENDED)) {
                throw new SqlFailure("3D000", "MOUNT_NOT_FOUND", e.getMessage(), e);
            }
            if (named) {
                throw new SqlFailure("3D000", "MOUNT_NOT_FOUND", "database \"" + database
                        + "\" does not exist", e).withHint(hintForMissing(database));
            }
            return session(options.defaultMount(), settings);
        }
    }

    /** Returns the same hint for a hidden mount as for a missing one. */
    private String hintForMissing(String database) {
        if (!principal.isEmpty()) {
            return "use the name of a mount in which a superuser has given you a GRANT ON MOUNT or ON DIRECTORY;"
                    + " CREATE and privileges on tables do not let you connect";
        }
        return "use the name of a mount"
                + (database.equals(options.defaultMount()) ? "" : ", like " + options.defaultMount());
    }

    /** Returns the principal that has logged in; empty on a server without users. */
    String principal() {
        return principal;
    }

    /** Returns the name of the user who has logged in. */
    String sessionUser() {
        return principal.isEmpty() ? user() : Principals.name(principal);
    }

    private Session session(String mount, Map<String, String> settings) {
        return Session.open(engine, new SqlEngine.SessionOptions(mount, sessionUser(), principal, ZoneOffset.UTC, true)
                .withDefaults(options.defaultSettings()).withSettings(settings));
    }
}
