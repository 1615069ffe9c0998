package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.project.AcceptedHosts;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.project.StoredLogins;
import io.nokv.server.tls.ClientTls;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text by which a folder names its database: a URL, or {@code project}, {@code config} or {@code data} with a path. A path of only one name means the
 * nearest entry of that name at or above the folder. So a folder that is moved or copied with its database uses that copy.
 *
 * @param folder absolute and normalized
 */
record RecordedDatabase(Path folder, NamespaceArguments where, Terminal terminal) {
    /**
     * Selects a recorded database, unless an option, the environment or a configuration file in the working directory names one.
     *
     * @param acceptsHosts whether the user has agreed to a new host in advance
     * @return whether that has replaced the database of the working directory
     */
    boolean select(String recorded, boolean acceptsHosts) {
        DatabaseChoice present = where.choice();
        boolean isNamed = switch (present.source()) {
            case OPTION, ENVIRONMENT -> true;
            case WORKING_DIRECTORY -> present.configFile() != null;
            case PROJECT, DEFAULT -> false;
        };
        return !isNamed && ConfigArguments.usable(() -> recorded.startsWith(ServerUrl.SCHEME)
                ? selectServer(recorded, acceptsHosts)
                : selectLocal(recorded, acceptsHosts));
    }

    private boolean selectServer(String recorded, boolean acceptsHosts) {
        ServerUrl url = ServerUrl.parse(recorded, file().toString(), folder);
        StoredLogins logins = new StoredLogins(terminal.environment());
        if (logins.find(url.servers()) != null && !"disable".equals(url.parameters().get("sslmode"))) {
            url = url.withoutRoot();
        } else {
            // The CA file may exist only on the machine of the folder's author.
            url = url.root() == null || Files.isReadable(url.root()) ? url : url.withoutRoot();
            requireAccepted(url.fingerprint(), acceptsHosts);
            url = logins.personalUrl(url);
        }
        where.use(new DatabaseChoice(DatabaseChoice.Source.WORKING_DIRECTORY, reason(), null, null, url), null);
        return true;
    }

    private boolean selectLocal(String recorded, boolean acceptsHosts) {
        String[] words = recorded.split(" ", 2);
        Environment environment = terminal.environment();
        Path path = words.length == 2 ? locate(Path.of(words[1])) : null;
        Path directory = path == null ? null : path.getParent();
        if (path == null || directory == null || !Files.exists(path)) {
            // The folder may have left its database, or that database is created again in its old place.
            if (where.choice().source() == DatabaseChoice.Source.DEFAULT
                    && (environment.directory().startsWith(folder) || !recorded.equals(describe()))) {
                throw missing(recorded);
            }
            if (where.choice().source() != DatabaseChoice.Source.DEFAULT) {
                terminal.warn(WarningCode.DATABASE_CHOICE, "cannot find the folder's database ("
                        + ControlCharacters.escape(recorded) + "), so the command uses " + where.choice().reason());
            }
            return false;
        }
        Project current = where.choice().project();
        if (current == null
                ? path.equals(where.dataDirectory())
                : path.equals(current.directory().resolve(Project.FILE))) {
            return false;
        }
        Project.requireOwned(path, environment);
        // A directory can become a project after a folder has recorded its database.
        boolean isProject = Project.isMarked(directory)
                && Stream.of(Project.FILE, ConfigFile.DEFAULT_NAME, NokvConfig.defaults().data())
                        .anyMatch(path::endsWith);
        if (isProject) {
            Project.requireOwned(directory, environment);
            where.use(DatabaseChoice.ofProject(Project.read(directory)), null);
        } else if (words[0].equals("config") && Files.isRegularFile(path)) {
            DatabaseChoice choice = new DatabaseChoice(DatabaseChoice.Source.WORKING_DIRECTORY, reason(), path, null,
                    null);
            choice.layers(environment).remoteAddresses().forEach(host -> requireAccepted(host, acceptsHosts));
            NokvConfig config = choice.layers(environment).config();
            where.use(choice, config.store().isElsewhere() ? null : directory.resolve(config.data()));
        } else if (words[0].equals("data")) {
            where.use(new DatabaseChoice(DatabaseChoice.Source.WORKING_DIRECTORY, reason(), null, null, null), path);
        } else {
            throw missing(recorded);
        }
        return current == null || !isProject || !current.directory().equals(directory);
    }

    private @Nullable Path locate(Path recorded) {
        return Stream.iterate(folder, Objects::nonNull, Path::getParent)
                .map(above -> above.resolve(recorded).normalize())
                .filter(Files::exists).findFirst().orElse(null);
    }

    private CommandFailure missing(String recorded) {
        return new CommandFailure(ExitCode.FAILED, "cannot find the database that " + file() + " names ("
                + ControlCharacters.escape(recorded) + "); name one with --url, --config or --data");
    }

    private void requireAccepted(String host, boolean isAccepted) {
        AcceptedHosts hosts = new AcceptedHosts(terminal.environment());
        String fact = file() + " names " + ControlCharacters.escape(host) + ", which you have not accepted";
        if (!hosts.contains(host) && !isAccepted
                && !(terminal.interactiveInput()
                        && terminal.confirms("nokv: " + fact + ". Send your credentials there?"))) {
            throw new CommandFailure(ExitCode.USAGE,
                    fact + "; if you trust it with your credentials, push or pull with --accept");
        }
        hosts.add(host);
    }

    private Path file() {
        return folder.resolve(FolderTarget.FILE);
    }

    private String reason() {
        return "the folder " + folder;
    }

    /** Returns the text for the database that the command uses. A server that the user has named thereby counts as accepted. */
    String describe() {
        Project project = where.choice().project();
        Servers servers = where.namesServer() || where.choice().url() != null ? where.servers() : null;
        Path config = where.file() == null
                ? null
                : terminal.environment().directory().resolve(where.file()).normalize();
        if (project != null && (servers == null || folder.startsWith(project.directory()))) {
            return "project " + shortened(project.directory().resolve(Project.FILE));
        } else if (servers != null) {
            return share(url(servers));
        } else if (config != null && (where.isElsewhere()
                || (!where.dataGiven()
                        && config.resolveSibling(where.config().data()).normalize().equals(where.dataDirectory())))) {
            return "config " + shortened(config);
        }
        // The URL of an external store may have a password.
        return where.isElsewhere() ? "environment" : "data " + shortened(where.dataDirectory());
    }

    /** Returns the URL for other users. A personal CA file is recorded in the user's own settings instead. */
    private String share(String text) {
        Environment environment = terminal.environment();
        try {
            ServerUrl url = ServerUrl.parse(text, file().toString(), folder);
            Path root = url.root();
            ServerUrl shared = root == null || isSystemWide(root) ? url : url.withoutRoot();
            StoredLogins logins = new StoredLogins(environment);
            if (!logins.personalUrl(shared).equals(url)) {
                logins.addPersonalUrl(shared, url);
            }
            new AcceptedHosts(environment).add(shared.fingerprint());
            return shared.text();
        } catch (ConfigException _) {
            // A job may have no home directory. A later command without an address then asks for the host.
            return text;
        }
    }

    /** Returns whether a file is outside the home directory and readable by all users, as one in /etc is. */
    private boolean isSystemWide(Path file) {
        try {
            for (Path at = file; at != null; at = at.getParent()) {
                if (!Files.getPosixFilePermissions(at).contains(
                        at.equals(file) ? PosixFilePermission.OTHERS_READ : PosixFilePermission.OTHERS_EXECUTE)) {
                    return false;
                }
            }
            return !file.startsWith(terminal.environment().home());
        } catch (IOException _) {
            return false;
        }
    }

    private Path shortened(Path path) {
        Path name = Objects.requireNonNull(path.getFileName());
        return folder.startsWith(path.getParent()) && Objects.requireNonNullElse(locate(name), path).equals(path)
                ? name
                : path;
    }

    /** Returns a URL that is no weaker in its TLS than the command's options. */
    private String url(Servers servers) {
        Map<String, String> parameters = new TreeMap<>(servers.parameters());
        ClientTls.Mode mode = servers.tls().mode();
        Path root = servers.tls().root();
        if (mode != null || servers.tls().load() != null) {
            parameters.put("sslmode",
                    mode == null ? "verify-full" : mode.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        if (root != null) {
            parameters.put("sslrootcert",
                    URLEncoder.encode(root.toAbsolutePath().toString(), UTF_8).replace("+", "%20").replace("%2F", "/"));
        }
        return ServerUrl.SCHEME + servers + "/" + where.config().mount() + (parameters.isEmpty() ? "" : "?")
                + parameters.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue())
                        .collect(Collectors.joining("&"));
    }
}
