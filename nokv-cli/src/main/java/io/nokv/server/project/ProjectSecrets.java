package io.nokv.server.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/** The private directory with the keys and the first password of a project. Neither Git nor a push takes its files. */
public record ProjectSecrets(Path directory) {
    public static final String NAME = "nokv-secrets";
    private static final int PASSWORD_BYTES = 18;

    public static ProjectSecrets of(Project project) {
        return new ProjectSecrets(project.directory().resolve(NAME));
    }

    /** Returns whether a directory holds the secrets of a project. */
    public static boolean isAt(Path directory) {
        return directory.endsWith(NAME) && Files.exists(directory.resolveSibling(Project.FILE));
    }

    public static String randomPassword() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Creates the directory, unless it exists and is private. */
    public void create() throws IOException {
        if (Files.isSymbolicLink(directory)) {
            throw new IOException(directory + " is a symbolic link; replace it with a directory");
        }
        if (Files.exists(directory) && !PrivateFiles.isPrivate(directory)) {
            // Git does not store permissions, so this also rejects the keys that a cloned project brings.
            throw new IOException("other users can access " + directory
                    + "; delete it, or run chmod 700 on it if its files are yours and still secret");
        }
        PrivateFiles.createDirectory(directory);
    }

    public Path authority() {
        return directory.resolve("ca.crt");
    }

    public Path authorityKey() {
        return directory.resolve("ca.key");
    }

    public Path certificate() {
        return directory.resolve("server.crt");
    }

    public Path key() {
        return directory.resolve("server.key");
    }

    public Path adminPassword() {
        return directory.resolve("admin.password");
    }
}
