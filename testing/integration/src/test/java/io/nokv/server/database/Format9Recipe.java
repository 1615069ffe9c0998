package io.nokv.server.database;

import static io.nokv.fsmeta.api.Namespace.ROOT_INODE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The program that wrote the fixtures {@code features-9*} through a server of release 0.9.0. It writes the kinds of rows
 * that format 9 added. The server had a project's settings, except for {@code features-9-plain*}, which have no
 * PostgreSQL mode. The users {@code ada} and {@code ben} may write everywhere, and each has entries with private modes
 * in the mounts {@value #PRIVATE} and {@value #SHARED}.
 */
final class Format9Recipe {
    static final String MOUNT = "default";
    /** A mount with the option {@code private_files}. */
    static final String PRIVATE = "guarded";
    /** A mount without any option. */
    static final String SHARED = "open";
    static final Xattr TAG = new Xattr(XattrName.of("user.tag"), "cat".getBytes(UTF_8));

    private static final List<String> STATEMENTS = List.of("ALTER SYSTEM SET nokv.regex_rules TO 're2'",
            "CREATE VIEW frame AS SELECT substring('frame_120' FROM '.*?_(\\d+)') AS n",
            "CREATE TABLE queue (id int PRIMARY KEY, state text)",
            "CREATE UNIQUE INDEX queued ON queue (state) WHERE state = 'queued'",
            "INSERT INTO queue VALUES (1, 'queued'), (2, 'done'), (3, 'done')");

    private Format9Recipe() {}

    /** Writes the rows. The arguments are the gRPC port and the JDBC port of the server. */
    public static void main(String[] arguments) throws SQLException {
        NamespaceClientOptions options = NamespaceClientOptions.of("127.0.0.1", Integer.parseInt(arguments[0]));
        try (NamespaceClient server = NamespaceClient.connect(options)) {
            publishVersions(server);
            moveAnIndexedEntry(server);
            for (String mount : List.of(PRIVATE, SHARED)) {
                server.registerMount(mount);
                for (MountOption option : MountOption.values()) {
                    server.contents().setOption(mount, option,
                            mount.equals(PRIVATE) && option == MountOption.PRIVATE_FILES);
                }
            }
        }
        String url = "jdbc:nokv://127.0.0.1:" + arguments[1] + "/" + MOUNT;
        try (Connection first = DriverManager.getConnection(url); Statement statement = first.createStatement()) {
            for (String text : STATEMENTS) {
                statement.execute(text);
            }
            statement.execute("CREATE USER root SUPERUSER PASSWORD '" + TablesRecipe.PASSWORD + "'");
        }
        for (String user : List.of("ada", "ben")) {
            try (Connection root = DriverManager.getConnection(url, "root", TablesRecipe.PASSWORD);
                    Statement statement = root.createStatement()) {
                statement.execute("CREATE USER " + user + " PASSWORD '" + TablesRecipe.PASSWORD + "'");
                statement.execute("GRANT ALL ON MOUNT " + PRIVATE + " TO " + user);
                statement.execute("GRANT ALL ON MOUNT " + SHARED + " TO " + user);
            }
            try (NamespaceClient client = NamespaceClient.connect(options.withLogin(user, TablesRecipe.PASSWORD))) {
                for (String mount : List.of(PRIVATE, SHARED)) {
                    create(client, mount, ROOT_INODE, user + "-diary", NewInode.file(0600));
                    create(client, mount, ROOT_INODE, user + "-report", NewInode.file(0644));
                    create(client, mount, create(client, mount, ROOT_INODE, user, NewInode.directory(0700)), "notes",
                            NewInode.file(0644));
                }
            }
        }
    }

    private static long create(Namespace server, String mount, long parent, String name, NewInode inode) {
        return server.apply(new Mutation.Create(mount, parent, FileName.of(name), inode), null).entry().inode();
    }

    /** Publishes {@code v1} and its child {@code v2}, drafts {@code v2}, and leaves a patch of attributes staged. */
    private static void publishVersions(Namespace server) {
        server.contents().setStorage(MOUNT, MountStorage.NONE.withInlineBytes(100));
        long dataset = create(server, MOUNT, ROOT_INODE, "ds", NewInode.directory(0755));
        Drafts drafts = server.drafts();
        Patch first = new Patch(dataset, 1, 1, 0, new CommitLabel("v1", "", ""), new Lineage(List.of(), 0, false));
        drafts.stagePatch(MOUNT, first, 0, PatchEdit.file("a", 0644, 5, Content.inline("one".getBytes(UTF_8))));
        long v1 = drafts.publishPatch(MOUNT, first, _ -> {});
        Patch second = new Patch(dataset, 2, 2, 0, new CommitLabel("v2", "second", ""),
                new Lineage(List.of(v1), dataset, false));
        drafts.stagePatch(MOUNT, second, 0, List.of(PatchEdit.setXattr("a", TAG), PatchEdit.setOwner("a", 7, 8)));
        long v2 = drafts.publishPatch(MOUNT, second, _ -> {});
        drafts.create(MOUNT, dataset, v2, ROOT_INODE, FileName.of("draft"), _ -> {});
        drafts.stagePatch(MOUNT,
                new Patch(dataset, 3, 3, 0, new CommitLabel("v3", "", ""), new Lineage(List.of(v2), dataset, false)), 0,
                List.of(PatchEdit.removeXattr("a", TAG.name())));
    }

    private static void moveAnIndexedEntry(Namespace server) {
        long tree = create(server, MOUNT, ROOT_INODE, "tree", NewInode.directory(0755));
        long source = server.sources().scan(MOUNT, tree, new ScanStep.Begin("file://host/tree", Import.Kind.IMPORT,
                new Sources.Identity(1, 0), true, false, false)).owners().own();
        create(server, MOUNT, tree, "scanned", NewInode.file(0644).withFacts(
                new SourceFacts(4096, "", "", 2, 0, false, 0, SourceFacts.ScanState.READ, 0, false, source, false)));
        server.sources().scan(MOUNT, tree, new ScanStep.Finish(source, Import.Coverage.NONE));
        server.apply(new Mutation.Rename(MOUNT, tree, FileName.of("scanned"), MOUNT, tree, FileName.of("moved"),
                Mutation.RenameMode.NO_REPLACE), null);
    }
}
