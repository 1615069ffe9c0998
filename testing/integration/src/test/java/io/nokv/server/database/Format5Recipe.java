package io.nokv.server.database;

import static io.nokv.fsmeta.api.Namespace.ROOT_INODE;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The program that wrote the fixtures {@code features-5*} through a server of release 0.5.0 with a retention of one minute. The mount {@code default}
 * has the tables of {@link TablesRecipe}. The mount {@code ml} has the other rows that format 5 added, and {@code ada} may read only its {@code /pub}.
 */
final class Format5Recipe {
    static final String MOUNT = "ml";
    static final SourceFacts FACTS = new SourceFacts(4096, "ada", "staff", 77, 1_000_000_007);
    static final ConsumerOptions OPTIONS = new ConsumerOptions(3, 10, 0);
    /** Nothing may expire, however old the fixtures are. */
    private static final long CENTURY_MILLIS = 36_500 * 86_400_000L;

    private Format5Recipe() {}

    /** Writes the rows. The arguments are the gRPC port and the JDBC port of the server. */
    public static void main(String[] arguments) throws SQLException {
        try (NamespaceClient server = NamespaceClient.connect("127.0.0.1", Integer.parseInt(arguments[0]))) {
            write(server);
        }
        String url = "jdbc:nokv://127.0.0.1:" + arguments[1] + "/";
        TablesRecipe.main(new String[]{url + "default"});
        try (Connection root = DriverManager.getConnection(url + MOUNT, "root", TablesRecipe.PASSWORD);
                Statement statement = root.createStatement()) {
            statement.execute("GRANT SELECT ON DIRECTORY '/pub' TO ada");
            statement.execute("CREATE VIEW published AS SELECT path FROM files WHERE path LIKE '/pub/%'");
        }
    }

    private static void write(Namespace server) {
        server.registerMount(MOUNT);
        server.journals().set(MOUNT, CENTURY_MILLIS, 1 << 20);
        long pub = create(server, ROOT_INODE, "pub", NewInode.directory(0755));
        server.journals().createConsumer(MOUNT, "indexer", ROOT_INODE, 0, false, "/pub", OPTIONS);
        create(server, pub, "imported", new NewInode(FileType.FILE, 0640, 1000, 100, 5, 0, null, null, false, FACTS));
        createWithBlob(server, pub, "old");
        server.createFixedSnapshot(MOUNT, pub, "v1", "The first version", "ada", false);
        server.apply(new Mutation.Unlink(MOUNT, pub, FileName.of("old")), null);
        long draft = server.drafts().create(MOUNT, pub, 0, ROOT_INODE, FileName.of("draft"), _ -> {}).inode();
        create(server, draft, "new", NewInode.file(0600));

        List<Long> claimed = server.journals().claim(MOUNT, "indexer", new ChangeClaim(1, 60_000, 5_000, "")).ids();
        server.journals().fail(MOUNT, "indexer",
                new ChangeFailure(claimed, "", "unreadable", ChangeFailure.Effect.SET_ASIDE));
        server.createIndex(MOUNT, "dropped", XattrName.of("user.tag"));
        server.dropIndex(MOUNT, "dropped");
        long followed = create(server, ROOT_INODE, "followed", NewInode.directory(0700));
        long token = server.sources()
                .change(MOUNT, followed, new SourceChange.Claim("s3://bucket/pub/", "none", "follower", 60_000)).lease()
                .token();
        server.sources().change(MOUNT, followed, new SourceChange.Report(token, 0, 0, 0, "", "memo", true,
                new SourceHealth(0, 2, 3, SourceHealth.AccessTimes.MAINTAINED, List.of(), SourceHealth.Answers.NONE)));

        // The collector releases this blob after it has recorded that v1 holds the earlier one.
        createWithBlob(server, ROOT_INODE, "unheld");
        server.apply(new Mutation.Unlink(MOUNT, ROOT_INODE, FileName.of("unheld")), null);
        Await.until("the collector to release a blob",
                () -> !server.contents().released(MOUNT, null, 1).isEmpty());
    }

    private static void createWithBlob(Namespace server, long parent, String name) {
        long file = create(server, parent, name, NewInode.file(0644));
        BlobId blob = server.contents().beginUploads(MOUNT, file, 1, 0).blobs().getFirst();
        server.apply(new Mutation.WriteContent(MOUNT, file,
                new ContentChange.Replace(Content.ofExtents(9, List.of(new Extent(0, 9, blob, 0))))), null);
    }

    private static long create(Namespace server, long parent, String name, NewInode inode) {
        return server.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }
}
