package io.nokv.fsmeta.api;

/** Finds out who sends requests, as a text of {@link Principals}. Thread-safe. A refusal is a {@link NamespaceException} with NOT_AUTHENTICATED. */
public interface Authenticator {
    /** Takes everybody for the same nameless user. */
    Authenticator NONE = new Authenticator() {
        @Override
        public String userAtOnce(Caller caller) {
            return "";
        }

        @Override
        public String user(Caller caller) {
            return "";
        }

        @Override
        public PasswordExchange exchange(String user) {
            throw new NamespaceException(Reason.NOT_AUTHENTICATED,
                    "this server does not accept passwords; connect without one");
        }
    };

    /** Who it is, empty when everybody is let in; null when only {@link #user} can tell. Does not wait. */
    String userAtOnce(Caller caller);

    /** Who it is, empty when everybody is let in. May compute for milliseconds. */
    String user(Caller caller);

    /** Returns whether a client that gives this user name has a token in place of a password. Pass that token to {@link #user} as a Bearer header. */
    default boolean expectsToken(String user) {
        return false;
    }

    /** Begins a login in which the password is not sent. The messages name the user. */
    default PasswordExchange exchange() {
        return exchange(null);
    }

    /** As {@link #exchange()}. @param user as the client named it before, whatever the messages say; null: as they say */
    PasswordExchange exchange(String user);

    /** Begins the same login as {@link #exchange(String)}, for a known connection. */
    default PasswordExchange exchange(String user, Caller caller) {
        return exchange(user);
    }

    /** The server's side of SCRAM-SHA-256 (RFC 5802). For one connection. */
    interface PasswordExchange {
        /** The answer to the client's next message, of which there are two. */
        String answer(String message);

        /** Who it is; null before the last message was right. */
        String user();
    }
}
