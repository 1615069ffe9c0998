package io.nokv.server.project;

import io.nokv.server.config.ConfigException;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The addresses from other people's files that this user has accepted. They are the lines of a file outside every project. */
public final class AcceptedHosts {
    private final Path file;

    public AcceptedHosts(Environment environment) {
        this.file = environment.userSettings().resolve("accepted-hosts");
        if (!file.isAbsolute()) {
            throw new ConfigException(
                    "cannot locate the list of accepted hosts; set HOME or XDG_CONFIG_HOME to an absolute path");
        }
    }

    public boolean contains(String address) {
        try {
            return Files.exists(file) && Files.readAllLines(file).contains(ControlCharacters.escape(address));
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + ": " + e);
        }
    }

    public void add(String address) {
        try {
            if (!contains(address)) {
                Files.createDirectories(file.getParent());
                Files.write(file, List.of(ControlCharacters.escape(address)), StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            throw new ConfigException("cannot write " + file + ": " + e);
        }
    }
}
