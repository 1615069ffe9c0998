package io.nokv.server.project;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The working directory, which is absolute, and the environment variables of a command. */
public record Environment(Path directory, Map<String, String> variables) {
    public static Environment ofProcess() {
        return new Environment(Path.of("").toAbsolutePath(), System.getenv());
    }

    /** Returns the directory of the user's own settings. It is relative if the user has no home directory. */
    public Path userSettings() {
        String configured = get("XDG_CONFIG_HOME");
        return (configured == null ? home().resolve(".config") : Path.of(configured)).resolve("nokv");
    }

    public Path home() {
        return Path.of(Objects.requireNonNullElse(get("HOME"), System.getProperty("user.home")));
    }

    /** Returns the value of a variable, or null if it is unset or empty. */
    public @Nullable String get(String name) {
        String value = variables.get(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
