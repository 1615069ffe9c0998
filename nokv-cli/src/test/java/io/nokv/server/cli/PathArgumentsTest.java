package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.LocalPath;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Every argument, field and property for a local path supports a URL or rejects it. */
class PathArgumentsTest {
    private static final String URL = "s3://bucket/x";
    private static final String REJECTED = "must be a local path, but is the URL ";

    /** The labels of the text arguments that are no local paths. An argument with any other label must reject a URL. */
    private static final Set<String> OTHER_LABELS = Set.of("ACTION", "ADDRESS", "BYTES", "CHAR", "COLUMNS", "COMMAND",
            "FIELD=COLUMN", "FORMAT", "FROM", "HOST:PORT", "HOW", "ID", "MODE", "MOUNT", "MOUNT[:/PATH]", "N", "NAME",
            "NAMES", "OPERATOR", "ORDER", "OWNER", "P", "PATH", "PREFIX", "READ_VERSION", "REGION", "ROLE",
            "ROOT_INODE", "SIZE", "ORIGIN", "TO_PATH", "SNAPSHOT", "BUCKET=PATH@SNAPSHOT", "SQL",
            "GLOB", "CONSUMER", "LABEL", "PATH[@VERSION]", "TEXT", "TIME", "TO", "TOPIC", "UNIT", "URL", "VERSION",
            "ZONE", "DATASET", "[DATASET@]LABEL", "HOST", "SHA256", "local|recorded|none");
    private static final Set<String> OTHER_FIELDS = Set.of("users.localGroup", "avatica.authentication", "mount",
            "listen", "store.url", "store.peerAddress",
            "jdbc.dialect", "http.dataPages", "log.level", "log.format", "cluster.role", "backup.destination",
            "backup.endpoint", "backup.region", "backup.profile", "newMounts.blobStores", "newMounts.endpoint",
            "newMounts.region", "newMounts.rootOwner");

    @AfterEach
    void noDirectoryIsNamedAfterTheScheme() {
        assertFalse(Files.exists(Path.of("s3:")));
    }

    @Test
    void everyArgumentForALocalPathSupportsAUrlOrRejectsIt() {
        CommandLine root = NokvCommand
                .parser(new Terminal(InputStream.nullInputStream(), System.out, System.err, false, false));
        List<String> rejecting = new ArrayList<>();
        List<String> accepting = new ArrayList<>();
        tryArguments(root, root.getCommandSpec(), rejecting, accepting);
        assertEquals(
                List.of("sql --backup " + URL, "import " + URL, "load " + URL, "export " + URL, "push " + URL,
                        "blobs repair " + URL, "blobs move " + URL, "blobs delete-source " + URL, "backup " + URL,
                        "restore " + URL),
                accepting);
        assertTrue(rejecting.containsAll(List.of("sql --output " + URL,
                "cluster up --dir " + URL)), rejecting.toString());
    }

    private static void tryArguments(CommandLine root, CommandSpec command, List<String> rejecting,
            List<String> accepting) {
        // Other required arguments are left out, so the parser must only collect its errors.
        command.parser().collectErrors(true);
        for (ArgSpec argument : command.args()) {
            Class<?> type = argument.auxiliaryTypes()[0];
            if (type == Path.class || (type == String.class && !OTHER_LABELS.contains(argument.paramLabel()))) {
                String line = command.qualifiedName().substring("nokv ".length()) + " "
                        + (argument instanceof OptionSpec option
                                ? option.longestName() + " " + "1 ".repeat(Math.max(0, option.arity().min() - 1))
                                : "1 ".repeat(((PositionalParamSpec) argument).index().min()))
                        + URL;
                ParseResult parsed = root.parseArgs(line.split(" ", -1));
                try {
                    PathArguments.check(parsed);
                    accepting.add(line);
                } catch (ParameterException e) {
                    assertTrue(e.getMessage().contains(REJECTED + URL), e.getMessage());
                    rejecting.add(line);
                }
            }
        }
        command.subcommands().values().forEach(sub -> tryArguments(root, sub.getCommandSpec(), rejecting, accepting));
    }

    @Test
    void aCommandWithAUrlIsAUsageError() {
        for (String line : List.of("backup gs://bucket/x", "export hdfs://host/x.parquet", "restore file:/backups",
                "sql --backup gs://bucket/x", "import gs://bucket/x", "load a.csv https://host/b.csv",
                "sql -e VALUES(1) --data=" + URL, "track " + URL, "merge --into " + URL)) {
            String err = CapturedRun.of(line.split(" ", -1)).expect(2).err();
            assertTrue(err.contains(REJECTED), err);
        }
    }

    @Test
    void everyFieldForALocalPathRejectsAUrl() {
        List<String> fields = new ConfigLayers().show().stream()
                .filter(field -> field.value() instanceof String && !OTHER_FIELDS.contains(field.name()))
                .map(ConfigLayers.Shown::name).toList();
        assertTrue(fields.containsAll(List.of("data", "tls.key", "adminPasswordFile")), fields.toString());
        for (String field : fields) {
            String message = assertThrows(ConfigException.class,
                    () -> new ConfigLayers().flag("--test", field, URL).config(), field).getMessage();
            assertTrue(message.contains("field \"" + field + "\" " + REJECTED + URL), message);
        }
    }

    @Test
    void aJdbcUrlRejectsAUrlAsAFile() {
        for (String url : List.of("file:" + URL, "gateway:" + URL + ".json")) {
            SQLException e = assertThrows(SQLException.class, () -> DriverManager.getConnection("jdbc:nokv:" + url));
            assertEquals("08001", e.getSQLState());
            assertTrue(e.getMessage().contains(REJECTED + URL), e.getMessage());
        }
    }

    @Test
    void pathsWithColonsAreNoUrlsAndPasswordsAreNotShown() {
        for (String path : List.of("./s3://bucket", "/mnt/s3:/x", "backup-12:30/x", "a:b", "///tmp/x", "-", "")) {
            assertNull(LocalPath.rejection("FILE", path), path);
        }
        assertFalse(LocalPath.rejection("FILE", "postgresql://u:secret@host/db?password=secret").contains("secret"));
    }

    @Test
    void anUnexpandedHomeDirectoryIsRejected() {
        assertTrue(CapturedRun.of("backup", "~/backups", "--list").expect(2).err().contains("only a shell expands"));
        assertTrue(new ConfigLayers().flag("--test", "backup.destination", "~/backups").relativeTo(Path.of("/project"))
                .problems().toString().contains("only a shell expands"));
        assertNull(LocalPath.rejection("FILE", "./~/backups"));
        assertNull(LocalPath.rejection("FILE", "~list.csv"));
    }
}
