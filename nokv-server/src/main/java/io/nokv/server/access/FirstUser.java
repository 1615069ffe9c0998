package io.nokv.server.access;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.Users;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Makes the first administrator of a database, for servers that nobody may reach without one. */
public final class FirstUser {
    /** His name. */
    public static final String NAME = "admin";

    private FirstUser() {}

    /**
     * Creates the user if there is none, and the configuration has a password file or a token issuer. INVALID_ARGUMENT when the file has no password.
     */
    public static void make(Users users, NokvConfig config) {
        String passwordFile = config.adminPasswordFile();
        if ((passwordFile.isEmpty() && config.tokens().issuers().isEmpty()) || !users.isEmpty()) {
            return;
        }
        try {
            users.create(NAME,
                    passwordFile.isEmpty()
                            ? null
                            : ScramVerifier.salted(PasswordFile.read(Path.of(passwordFile)),
                                    new SecureRandom()::nextBytes),
                    true);
        } catch (NamespaceException e) {
            // Another server of the same database may have made it first.
            if (e.reason() != Reason.ALREADY_EXISTS) {
                throw e;
            }
        } catch (IOException e) {
            throw new NokvException(FailureCode.INVALID_ARGUMENT, "\"adminPasswordFile\": " + e.getMessage(), e);
        }
    }
}
