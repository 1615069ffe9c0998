package io.nokv.server.database;

import static io.nokv.fsmeta.api.Namespace.ROOT_INODE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The program that wrote the fixtures {@code features-8*} through a server of release 0.8.0, in PostgreSQL mode. It
 * writes the kinds of rows that format 8 added. The user {@code ada} has a grant on the path {@code /tree/pub}, and a
 * suspended one on {@code /tree/old}.
 */
final class Format8Recipe {
    static final String MOUNT = "default";
    static final String SERVED = "served";
    static final BlobMove.Store MOVE_TARGET = new BlobMove.Store("/nonexistent/target", "", "");
    private static final List<String> STATEMENTS = List.of("CREATE USER ada PASSWORD '" + TablesRecipe.PASSWORD + "'",
            "GRANT SELECT ON PATH '/tree/pub' TO ada", "GRANT SELECT ON DIRECTORY '/tree/old' TO ada",
            "INSERT INTO nokv.journals (mount) VALUES ('" + MOUNT + "')",
            "UPDATE nokv.journals SET omits_link_changes = true", "ALTER SYSTEM SET nokv.regex_rules TO 're2'");

    private Format8Recipe() {}

    /** Writes the rows. The arguments are the gRPC port and the JDBC port of the server. */
    public static void main(String[] arguments) throws SQLException {
        NamespaceClientOptions options = NamespaceClientOptions.of("127.0.0.1", Integer.parseInt(arguments[0]));
        try (NamespaceClient server = NamespaceClient.connect(options)) {
            scan(server);
            serveAndMoveBlobs(server);
        }
        String url = "jdbc:nokv://127.0.0.1:" + arguments[1] + "/" + MOUNT;
        try (Connection first = DriverManager.getConnection(url); Statement statement = first.createStatement()) {
            statement.execute("CREATE USER root SUPERUSER PASSWORD '" + TablesRecipe.PASSWORD + "'");
        }
        try (Connection root = DriverManager.getConnection(url, "root", TablesRecipe.PASSWORD);
                Statement statement = root.createStatement()) {
            for (String text : STATEMENTS) {
                statement.execute(text);
            }
        }
        try (NamespaceClient root = NamespaceClient.connect(options.withLogin("root", TablesRecipe.PASSWORD))) {
            root.sources().scan(MOUNT, inode(root, "/tree"), new ScanStep.SuspendGrants(inode(root, "/tree/old")));
        }
    }

    static long inode(Namespace server, String path) {
        return server.stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    private static long create(Namespace server, String mount, long parent, String name, NewInode inode) {
        return server.apply(new Mutation.Create(mount, parent, FileName.of(name), inode), null).entry().inode();
    }

    private static SourceFacts facts(long inode, long source) {
        return new SourceFacts(4096, "", "", inode, 0, false, 0, SourceFacts.ScanState.READ, 0, false, source, false);
    }

    private static void scan(Namespace server) {
        server.contents().setOption(MOUNT, MountOption.POSIX_DEFAULTS, true);
        long tree = create(server, MOUNT, ROOT_INODE, "tree", NewInode.directory(0755));
        Sources sources = server.sources();
        long source = sources.scan(MOUNT, tree,
                new ScanStep.Begin("file://host/tree", Import.Kind.IMPORT, new Sources.Identity(1, 0), true, false,
                        false))
                .owners().own();
        long pub = create(server, MOUNT, tree, "pub", NewInode.directory(0755).withFacts(facts(2, source)));
        create(server, MOUNT, tree, "old", NewInode.directory(0755).withFacts(facts(3, source)));
        create(server, MOUNT, pub, "a", NewInode.file(0644).withFacts(facts(4, source)));
        long gone = create(server, MOUNT, tree, "gone", NewInode.file(0644).withFacts(facts(5, source)));
        server.apply(new Mutation.SetXattr(MOUNT, gone, XattrName.of("user.label"), "cat".getBytes(UTF_8),
                Mutation.XattrMode.CREATE), null);
        sources.scan(MOUNT, tree, new ScanStep.Keep(
                List.of(new ScanStep.Departure("gone", gone, KeptAttributes.Fate.REMOVED, List.of(), 0, 0)), List.of(),
                false));
        server.apply(new Mutation.Unlink(MOUNT, tree, FileName.of("gone")), null);
        sources.scan(MOUNT, tree, new ScanStep.Finish(source, Import.Coverage.NONE.withUnread(1, List.of("locked"))));
    }

    /** Writes only the rows of a blob. Neither store exists. */
    private static void serveAndMoveBlobs(Namespace server) {
        Contents contents = server.contents();
        server.registerMount(SERVED);
        contents.setStorage(SERVED, MountStorage.NONE.withBlobStore("/nonexistent/blobs"));
        contents.confirmOwnership(SERVED);
        contents.setOption(SERVED, MountOption.SERVE_BLOBS, true);
        long file = create(server, SERVED, ROOT_INODE, "f", NewInode.file(0644));
        BlobId blob = contents.beginUploads(SERVED, file, 1, 0).blobs().getFirst();
        server.apply(new Mutation.WriteContent(SERVED, file,
                new ContentChange.Replace(Content.ofExtents(9, List.of(new Extent(0, 9, blob, 0))))), null);
        contents.moveBlobs(SERVED, BlobMove.Phase.COPYING, 0, MOVE_TARGET);
    }
}
