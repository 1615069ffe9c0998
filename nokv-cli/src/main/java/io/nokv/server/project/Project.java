package io.nokv.server.project;

import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory that {@code nokv init} has marked. Methods throw {@link ConfigException} if the project cannot be used.
 *
 * @param url the project's server, or null if its database is local
 */
public record Project(Path directory, @Nullable ServerUrl url) {
    public static final String FILE = ConfigFile.PROJECT_MARKER;
    /** The variable with the directories, separated by colons, at which the search for a project stops. */
    public static final String CEILING = "NOKV_CEILING_DIRECTORIES";
    private static final int MAX_BYTES = 64 << 10;

    /** Returns the nearest project at or above {@code start}, or null. */
    public static @Nullable Project find(Path start, Environment environment) {
        for (Path at = start; at != null && !isCeiling(at, environment); at = at.getParent()) {
            if (isMarked(at)) {
                requireOwned(at, environment);
                return read(at);
            }
        }
        return null;
    }

    public static boolean isMarked(Path directory) {
        return Files.exists(directory.resolve(FILE), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether the search for a project stops before a directory. */
    public static boolean isCeiling(Path directory, Environment environment) {
        String ceilings = environment.get(CEILING);
        return ceilings != null && Stream.of(ceilings.split(":", -1)).map(Path::of).anyMatch(directory::equals);
    }

    /** Rejects a project that another user could have placed above this user's directories. As in Git, sudo keeps the caller's projects. */
    public static void requireOwned(Path directory, Environment environment) {
        try {
            String user = currentUser();
            for (Path path : List.of(directory.toRealPath(), directory.resolve(FILE),
                    directory.resolve(ConfigFile.DEFAULT_NAME))) {
                String owner = Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                        ? Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName()
                        : user;
                if (!owner.equals(user) && !(user.equals("root") && owner.equals(environment.get("SUDO_USER")))) {
                    throw new ConfigException("cannot use the project in " + directory + ": " + path
                            + " belongs to the user " + owner
                            + "; run the command as that user, or name a database with --url, --config or --data");
                }
            }
        } catch (IOException e) {
            throw new ConfigException("cannot check the owner of the project in " + directory + ": " + e);
        }
    }

    static String currentUser() throws IOException {
        Path process = Path.of("/proc/self");
        return Files.exists(process) ? Files.getOwner(process).getName() : System.getProperty("user.name");
    }

    /** Reads the project in a marked directory. */
    public static Project read(Path directory) {
        Path file = directory.resolve(FILE);
        ServerUrl url = null;
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
                throw new ConfigException(file + " must be a regular file of at most " + MAX_BYTES + " bytes");
            }
            for (String line : Files.readString(file).replaceFirst("^\\uFEFF", "").lines().map(String::strip)
                    .toList()) {
                if (url == null && line.matches("url\\s*=.*")) {
                    url = ServerUrl.parse(line.substring(line.indexOf('=') + 1).strip(), file.toString(), directory);
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    throw new ConfigException(
                            file + " is invalid: besides comments, it can have only one line \"url = nokv://...\"");
                }
            }
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + " as UTF-8 text: " + e);
        }
        return new Project(directory, url);
    }

    /** Returns the content of {@value #FILE}. */
    public String text() {
        return "# This directory is a NoKV project. Commands find it from any directory below.\n"
                + (url == null ? "" : "url = " + url.text() + "\n");
    }

    /** Returns the project's configuration with absolute paths. */
    public ConfigLayers layers() {
        return ConfigFile.layers(null, directory).fallback("project", "data", NokvConfig.defaults().data())
                .fallback("project", "newMounts.rootOwner", creator()).relativeTo(directory);
    }

    /** Returns the uid and gid of this process. Without {@code /proc}, it returns those of the project's directory. */
    private String creator() {
        Path process = Path.of("/proc/self");
        try {
            Map<String, Object> ids = Files.readAttributes(Files.exists(process) ? process : directory, "unix:uid,gid");
            return Stream.of("uid", "gid")
                    .map(id -> Integer.toUnsignedString((int) Objects.requireNonNull(ids.get(id))))
                    .collect(Collectors.joining(":"));
        } catch (UnsupportedOperationException e) {
            return "0:0"; // The platform has no numeric owners.
        } catch (IOException e) {
            throw new ConfigException("cannot determine the owner of the project in " + directory + ": " + e);
        }
    }

    /** Rejects the data directory of another project, which an absolute path names after the project was copied. */
    public NokvConfig requireOwnData(NokvConfig config) {
        Path owner = directory.resolve(config.data()).normalize().getParent();
        while (owner != null && !isMarked(owner) && !owner.equals(directory)) {
            owner = owner.getParent();
        }
        try {
            if (owner != null && !Files.isSameFile(owner, directory)) {
                throw new ConfigException("the data directory " + config.data() + " belongs to the project in " + owner
                        + "; set \"data\" to a relative path in " + directory.resolve(ConfigFile.DEFAULT_NAME));
            }
        } catch (IOException e) {
            throw new ConfigException("cannot check the data directory " + config.data() + ": " + e);
        }
        return config;
    }

    /** Returns the addresses in the project's files that would receive credentials or data, and that the user has not accepted. */
    public List<String> unacceptedHosts(Environment environment) {
        List<String> hosts = new ArrayList<>(layers().remoteAddresses());
        if (url != null) {
            hosts.add(url.fingerprint());
        }
        hosts.removeIf(host -> new AcceptedHosts(environment).contains(host));
        return hosts;
    }
}
