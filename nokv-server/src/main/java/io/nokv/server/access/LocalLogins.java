package io.nokv.server.access;

import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.server.config.NokvConfig;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The restriction of the nameless user, who exists while a database has no users, to the {@link LocalAccounts}. Thread-safe. */
public final class LocalLogins implements Authenticator {
    private final Authenticator others;
    private final BooleanSupplier isOpen;
    private final LocalAccounts accounts;

    private LocalLogins(Authenticator others, BooleanSupplier isOpen, LocalAccounts accounts) {
        this.others = others;
        this.isOpen = isOpen;
        this.accounts = accounts;
    }

    /**
     * Restricts {@code logins}, unless the server is insecure or requires client certificates.
     *
     * @param isOpen whether the database has no users
     */
    public static Authenticator around(Authenticator logins, BooleanSupplier isOpen, NokvConfig config) {
        return config.insecure() || config.tls().requireClientCertificate()
                ? logins
                : new LocalLogins(logins, isOpen, new LocalAccounts(config));
    }

    @Override
    public @Nullable String userAtOnce(Caller caller) {
        String user = others.userAtOnce(caller);
        return user != null && user.isEmpty() && !accounts.admitsAtOnce(caller.uid().getAsLong()) ? null : user;
    }

    @Override
    public String user(Caller caller) {
        String user = others.user(caller);
        if (user.isEmpty()) {
            requireAdmitted(caller);
        }
        return user;
    }

    /** @throws NamespaceException NOT_AUTHENTICATED */
    private void requireAdmitted(Caller caller) {
        long uid = caller.uid().getAsLong();
        if (!accounts.admits(uid)) {
            throw accounts.rejection(uid);
        }
    }

    @Override
    public PasswordExchange exchange(String user) {
        return others.exchange(user);
    }

    /** Tells a rejected account the real reason. PostgreSQL's port continues with a password after any rejection. */
    @Override
    public PasswordExchange exchange(String user, Caller caller) {
        if (isOpen.getAsBoolean()) {
            requireAdmitted(caller);
        }
        return others.exchange(user, caller);
    }
}
