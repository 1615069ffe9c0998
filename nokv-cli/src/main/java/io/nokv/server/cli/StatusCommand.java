package io.nokv.server.cli;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.transfer.FolderSummary;
import io.nokv.server.cli.transfer.TrackedSummary;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.project.ServerUrl;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code nokv status}. It creates no database, and migrates none. */
@Command(name = "status", description = {"Shows which database this directory uses, and why.",
        "It also shows the database's blob store and storage format, and whether a server is running. For tracked paths, it lists your changes, and those that a pull would bring.",
        "Exits with 1 if there is no database, and with 3 if its server is unreachable."}, footer = {
                "", "Example: nokv status"})
final class StatusCommand implements Callable<Integer> {
    /** The facts that a terminal does not get beside the changes of a folder. */
    private static final Set<String> SETTINGS = Set.of("inline_bytes", "format");

    private final Terminal terminal;
    private final Map<String, String> facts = new LinkedHashMap<>();

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    StatusCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        TrackedSummary tracked = TrackedSummary.select(where, terminal);
        FolderSummary folder = tracked.paths().isEmpty() ? FolderSummary.select(where, terminal) : null;
        Servers servers = where.servers();
        ServerUrl url = where.choice().url();
        facts.put("database", url != null
                ? url.text()
                : where.namesServer()
                        ? ServerUrl.SCHEME + servers
                        : where.isElsewhere()
                                ? where.config().store().address().toString()
                                : where.dataDirectory().toString());
        facts.put("selected_by", where.choice().reason());
        facts.put("mount", where.config().mount());
        facts.put("server", servers == null ? SystemService.describe(where) : "not connected");
        try (OpenNamespace open = open()) {
            if (servers != null) {
                facts.put("server", "running at " + ServerUrl.SCHEME + servers);
            }
            describe(open.namespace());
            if (terminal.outputIsTerminal() && !json && (folder != null || !tracked.paths().isEmpty())) {
                facts.keySet().removeAll(SETTINGS);
            }
            if (folder != null) {
                folder.describe(open.namespace(), facts);
            } else if (!tracked.paths().isEmpty()) {
                tracked.describe(open.namespace(), facts);
            }
        } finally {
            print();
        }
        return ExitCode.OK;
    }

    private OpenNamespace open() {
        return where.openToInspect(DatabaseOptions.of(where.config()).keepingTrash());
    }

    private void describe(Namespace namespace) {
        String mount = where.config().mount();
        MountStorage storage = namespace.mount(mount).storage();
        facts.put("blob_store", storage.blobStore().isEmpty() ? "none" : storage.blobStore());
        if (!storage.blobStore().isEmpty()) {
            facts.put("blob_access", blobAccess(namespace, mount));
        }
        facts.put("inline_bytes", Integer.toString(storage.inlineBytes()));
        if (!namespace.contents().ownership(mount).confirmed()) {
            facts.put("blob_deletion", "suspended in this copy; see nokv mount confirm-blobs");
        }
        FormatStatus format = namespace.storageFormat();
        // An earlier directory is migrated only in memory.
        facts.put("format", Integer.toString(where.servers() != null || where.isElsewhere()
                ? format.active()
                : DataDirectory.formatOf(where.dataDirectory())));
        if (format.isPending()) {
            facts.put("upgrade", "pending; nokv upgrade activates format " + format.newest()
                    + ", which earlier releases cannot open");
        }
    }

    private static String blobAccess(Namespace namespace, String mount) {
        try (MountContents contents = MountContents.open(namespace, mount,
                ContentOptions.DEFAULT.withS3(S3Settings.DEFAULT.withRetryMillis(0)))) {
            if (contents.usesServer()) {
                return "through the server";
            }
            contents.directStore();
            return "direct";
        } catch (IOException e) {
            return "none: " + e.getMessage();
        }
    }

    private void print() {
        if (json) {
            Table table = new Table(facts.keySet().toArray(String[]::new));
            table.row(facts.values().toArray());
            table.print(terminal.out(), true);
        } else {
            facts.forEach((name, value) -> terminal.out().printf("%-15s%s%n", name.replace('_', ' ') + ":",
                    value.lines().map(ControlCharacters::escape).collect(Collectors.joining("\n" + " ".repeat(15)))));
        }
    }
}
