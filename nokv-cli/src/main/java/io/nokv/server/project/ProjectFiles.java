package io.nokv.server.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BlobDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** The writer of a project's text files, which are meant for Git. It never replaces the user's own text. */
public final class ProjectFiles {
    private ProjectFiles() {}

    public static void mark(Project project) throws IOException {
        create(project.directory().resolve(Project.FILE), project.text());
    }

    /** Writes the configuration, unless there is one. */
    public static void configure(Project project, NewMountsSection storage) throws IOException {
        if (ConfigFile.path(null, project.directory()) != null) {
            return;
        }
        ObjectNode config = JsonNodeFactory.instance.objectNode();
        config.putObject("backup").put("blobs", true);
        config.putObject("newMounts").put("inlineBytes", storage.inlineBytes()).put("blobStores", storage.blobStores())
                .put("endpoint", storage.endpoint()).put("region", storage.region())
                .removeIf(value -> value.asText().isEmpty());
        create(project.directory().resolve(ConfigFile.DEFAULT_NAME), config.toPrettyString() + "\n");
    }

    /** Adds the data directory, its blobs and the local state of folders to {@code .gitignore}. */
    public static void ignoreInGit(Project project, Path data) throws IOException {
        List<String> rules = new ArrayList<>(List.of(".nokv-push-state*"));
        // Without the anchor, a name such as "data" would also hide the user's own directories.
        String anchor = data.endsWith(NokvConfig.defaults().data()) ? "" : "/";
        for (Path ignored : List.of(data, BlobDirectories.beside(data))) {
            if (ignored.startsWith(project.directory())) {
                rules.add(anchor + pattern(project, ignored) + "/");
            }
        }
        addRules(project, rules);
    }

    /** Adds a secret to {@code .gitignore}, if it is in the project. */
    public static void ignoreSecret(Project project, Path secret) throws IOException {
        if (secret.startsWith(project.directory())) {
            addRules(project, List.of("/" + pattern(project, secret)));
        }
    }

    private static String pattern(Project project, Path file) {
        return project.directory().relativize(file).toString().replaceAll("[\\\\*?\\[!#]| $", "\\\\$0");
    }

    private static void addRules(Project project, List<String> rules) throws IOException {
        Path file = project.directory().resolve(".gitignore");
        if (Files.isSymbolicLink(file)) {
            throw new IOException(file + " is a symbolic link, which Git does not follow");
        }
        String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
        List<String> missing = new ArrayList<>(rules);
        missing.removeAll(text.lines().toList());
        if (missing.isEmpty()) {
            return;
        }
        Files.writeString(file, (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + String.join("\n", missing) + "\n",
                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static void create(Path file, String text) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(unfinished);
        Files.writeString(unfinished, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
