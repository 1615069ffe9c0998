package io.nokv.server.project;

import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The database that a command uses, and the reason. Methods throw {@link ConfigException} if it cannot be used.
 *
 * @param configFile the file to read, or null for none
 * @param url the server that a URL names, or null
 */
public record DatabaseChoice(Source source, String reason, @Nullable Path configFile, @Nullable Project project,
        @Nullable ServerUrl url) {
    public static final String URL_VARIABLE = "NOKV_URL";
    private static final String DATA_VARIABLE = "NOKV_DATA";

    /** The places that can select a database, in the order of their precedence. */
    public enum Source {
        OPTION, ENVIRONMENT, WORKING_DIRECTORY, PROJECT, DEFAULT
    }

    /** Returns the choice of an option that names a server or a data directory. No project takes part in it. */
    public static DatabaseChoice ofOption(String option, @Nullable Path configFile, @Nullable ServerUrl url,
            Environment environment) {
        return new DatabaseChoice(Source.OPTION, "the option " + option,
                configFile != null ? configFile : looseConfig(environment), null, url);
    }

    /** Returns the choice of {@code --data}. In a project's own directory, its data directory keeps the project's configuration. */
    public static DatabaseChoice ofData(Path data, @Nullable Path configFile, Environment environment) {
        Path here = environment.directory();
        Project project = configFile == null ? projectOfData(data, environment) : null;
        return project == null
                ? ofOption("--data", configFile, null, environment)
                : new DatabaseChoice(Source.OPTION, "the option --data", ConfigFile.path(null, here), project, null);
    }

    /** Returns the project in the working directory if {@code data} is its data directory. */
    private static @Nullable Project projectOfData(Path data, Environment environment) {
        Path here = environment.directory();
        Project project = Project.isMarked(here) ? Project.read(here) : null;
        return project != null && here.resolve(data).normalize()
                .equals(Path.of(project.layers().environment(withoutData(environment)).config().data()).normalize())
                        ? Project.find(here, environment)
                        : null;
    }

    private static Map<String, String> withoutData(Environment environment) {
        Map<String, String> variables = new HashMap<>(environment.variables());
        variables.remove(DATA_VARIABLE);
        return variables;
    }

    /** Returns the choice of {@code --config}. A project's file keeps its meaning from any directory. */
    public static DatabaseChoice ofConfig(Path file, Environment environment) {
        Path directory = environment.directory().resolve(file).normalize().getParent();
        Project project = directory != null && file.endsWith(ConfigFile.DEFAULT_NAME) && Project.isMarked(directory)
                ? Project.read(directory)
                : null;
        return new DatabaseChoice(Source.OPTION, "the option --config", file, project,
                project == null ? null : project.url());
    }

    public static DatabaseChoice ofProject(Project project) {
        return new DatabaseChoice(Source.PROJECT, "the project in " + project.directory(),
                ConfigFile.path(null, project.directory()), project, project.url());
    }

    /**
     * Returns the choice of a command whose options name no database.
     *
     * @param isClient false for a server, to which {@value #URL_VARIABLE} does not apply
     */
    public static DatabaseChoice find(Environment environment, boolean isClient) {
        Path here = environment.directory();
        Path config = looseConfig(environment);
        String url = environment.get(URL_VARIABLE);
        if (isClient && url != null) {
            return new DatabaseChoice(Source.ENVIRONMENT, "the variable " + URL_VARIABLE, config, null,
                    ServerUrl.parse(url, URL_VARIABLE, here));
        }
        String named = environment.get(DATA_VARIABLE);
        Project owner = named == null ? null : projectOfData(Path.of(named), environment);
        for (String variable : List.of("NOKV_STORE_URL", DATA_VARIABLE)) {
            if (environment.get(variable) != null) {
                return new DatabaseChoice(Source.ENVIRONMENT, "the variable " + variable,
                        owner == null ? config : ConfigFile.path(null, here), owner, null);
            }
        }
        String data = NokvConfig.defaults().data();
        if (!Project.isMarked(here) && (config != null || Files.exists(here.resolve(data)))) {
            return new DatabaseChoice(Source.WORKING_DIRECTORY,
                    (config != null ? ConfigFile.DEFAULT_NAME : data) + " in the working directory", config, null,
                    null);
        }
        Project project = Project.find(here, environment);
        if (project != null) {
            return ofProject(project);
        }
        ServerUrl login = isClient ? new StoredLogins(environment).defaultUrl() : null;
        return new DatabaseChoice(Source.DEFAULT,
                login == null ? "the default outside a project" : "your latest nokv login",
                null, null, login);
    }

    /** Returns the configuration file of the working directory, unless it is a project's. Messages show it by its name alone. */
    private static @Nullable Path looseConfig(Environment environment) {
        Path here = environment.directory();
        return Project.isMarked(here)
                ? null
                : ConfigFile.path(null, here.equals(Path.of("").toAbsolutePath()) ? Path.of("") : here);
    }

    /** Returns the configuration of the file, the environment and the URL. */
    public ConfigLayers layers(Environment environment) {
        ConfigLayers layers = project != null
                ? project.layers()
                : configFile == null ? new ConfigLayers() : ConfigFile.layers(configFile, Path.of(""));
        return layers.environment(environment.variables()).flag("--url", "mount", url == null ? null : url.mount());
    }
}
