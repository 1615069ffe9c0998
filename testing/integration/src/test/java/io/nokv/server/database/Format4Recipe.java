package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The program that wrote the fixtures {@code features-4*} through a server of release 0.4.0. They have the rows that format 4 added: a journal with a
 * consumer, a snapshot schedule, a source, a hold and the storage settings of a mount. The user {@code ada} may read only {@code /pub}.
 */
final class Format4Recipe {
    static final String MOUNT = "default";
    static final String PASSWORD = "battery staple";
    /** Nothing may expire, however old the fixtures are. */
    private static final long CENTURY_MILLIS = 36_500 * 86_400_000L;

    private Format4Recipe() {}

    /** Writes the rows. The arguments are the gRPC port and the JDBC port of the server. */
    public static void main(String[] arguments) throws SQLException {
        try (NamespaceClient server = NamespaceClient.connect("127.0.0.1", Integer.parseInt(arguments[0]))) {
            write(server);
        }
        String url = "jdbc:nokv://127.0.0.1:" + arguments[1] + "/" + MOUNT;
        try (Connection first = DriverManager.getConnection(url); Statement statement = first.createStatement()) {
            statement.execute("CREATE USER root SUPERUSER PASSWORD '" + PASSWORD + "'");
        }
        try (Connection root = DriverManager.getConnection(url, "root", PASSWORD);
                Statement statement = root.createStatement()) {
            statement.execute("CREATE USER ada PASSWORD '" + PASSWORD + "'");
            statement.execute("GRANT SELECT ON DIRECTORY '/pub' TO ada");
        }
    }

    private static void write(Namespace server) {
        server.journals().set(MOUNT, CENTURY_MILLIS, 1 << 20);
        server.contents().setStorage(MOUNT,
                new MountStorage("s3://bucket/blobs", List.of("s3://bucket/pub/"), "", "us-east-1"));
        long pub = create(server, Namespace.ROOT_INODE, "pub", FileType.DIRECTORY, 0755);
        long hidden = create(server, Namespace.ROOT_INODE, "hidden", FileType.DIRECTORY, 0700);
        long file = create(server, hidden, "draft", FileType.FILE, 0640);
        create(server, hidden, "secret", FileType.FILE, 0600);
        server.apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("user.tag"), "cat".getBytes(UTF_8),
                Mutation.XattrMode.CREATE), null);
        BlobId blob = server.contents().beginUploads(MOUNT, file, 1, 0).blobs().getFirst();
        server.apply(new Mutation.WriteContent(MOUNT, file,
                new ContentChange.Replace(Content.ofExtents(9, List.of(new Extent(0, 9, blob, 0))))), null);
        server.snapshotSubtree(MOUNT, hidden, "before");
        server.apply(new Mutation.Rename(MOUNT, hidden, FileName.of("draft"), MOUNT, pub, FileName.of("final"),
                Mutation.RenameMode.NO_REPLACE), null);

        Await.until("the journal has the rename", () -> server.journals().read(MOUNT, JournalQuery.ALL, 100).stream()
                .anyMatch(change -> change.oldPath() != null));
        server.journals().createConsumer(MOUNT, "indexer", Namespace.ROOT_INODE, JournalConsumer.FROM_OLDEST, false);
        List<Long> claimed = server.journals().claim(MOUNT, "indexer", ChangeClaim.of(2)).ids();
        server.transact(List.of(new FinishChanges(MOUNT, "indexer", claimed)), null);

        server.scheduleSnapshots(MOUNT, pub, 0, 0, 52);
        Await.until("the schedule has taken a snapshot", () -> server.snapshots(MOUNT).size() == 2);
        long token = server.sources()
                .change(MOUNT, pub, new SourceChange.Claim("s3://bucket/pub/", "none", "follower", 60_000)).lease()
                .token();
        server.sources().change(MOUNT, pub, new SourceChange.Report(token, 0, 0, 0, "", "memo", true));
        server.contents().beginHold("hold", "/backups", CENTURY_MILLIS);
        server.contents().finishHold("hold", "first", server.readVersion());
    }

    private static long create(Namespace server, long parent, String name, FileType type, int mode) {
        return server.apply(new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(type, mode, 1000, 100, 0, 0, null, null)), null).entry().inode();
    }
}
