package io.nokv.server.database;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.client.NamespaceClient;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The program that wrote the fixtures {@code features-7*} through a server of release 0.7.0, in PostgreSQL mode and with {@code newMounts.inlineBytes} 1000.
 * It writes the kinds of rows that format 7 added. The single server ran in a copied data directory. The user {@code ada} may read only {@code /pub}, the
 * table {@code codes} and its view.
 */
final class Format7Recipe {
    static final String MOUNT = "default";
    private static final List<String> STATEMENTS = List.of("CREATE USER ada PASSWORD '" + TablesRecipe.PASSWORD + "'",
            "CREATE TABLE drafted (code char(4), took interval(0), slug text CHECK (slug ~ '^\\w+$'))",
            "INSERT INTO drafted VALUES ('ab', '1.6 seconds', 'frame_120')",
            "CREATE VIEW frames AS SELECT substring(slug FROM '.*?_(\\d+)') AS frame FROM drafted",
            "ALTER TABLE drafted RENAME slug TO title", "ALTER TABLE drafted RENAME TO codes",
            "GRANT SELECT ON codes TO ada", "GRANT SELECT ON frames TO ada", "GRANT SELECT ON DIRECTORY '/pub' TO ada");

    private Format7Recipe() {}

    /** Writes the rows. The arguments are the gRPC port and the JDBC port of the server. */
    public static void main(String[] arguments) throws SQLException {
        HistoryMark mark;
        try (NamespaceClient server = NamespaceClient.connect("127.0.0.1", Integer.parseInt(arguments[0]))) {
            long pub = server.apply(
                    new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("pub"), NewInode.directory(0755)),
                    null)
                    .entry().inode();
            Drafts drafts = server.drafts();
            mark = drafts.markHistory(MOUNT);
            Patch published = new Patch(pub, 1, 1, mark.version(), new CommitLabel("v1", "first", "ada"));
            drafts.stagePatch(MOUNT, published, 0, PatchEdit.file("a", 0640, 1, Content.inline(new byte[]{'a'})));
            long version = drafts.publishPatch(MOUNT, published, _ -> {});
            drafts.stagePatch(MOUNT, new Patch(pub, 2, 1, version, new CommitLabel("v2", "", "ada")), 0,
                    List.of(PatchEdit.remove("a")));
            server.createSession(MOUNT, "fuse", 60_000, pub);
        }
        String url = "jdbc:nokv://127.0.0.1:" + arguments[1] + "/" + MOUNT;
        try (Connection first = DriverManager.getConnection(url); Statement statement = first.createStatement()) {
            statement.execute("CREATE USER root SUPERUSER PASSWORD '" + TablesRecipe.PASSWORD + "'");
        }
        try (Connection root = DriverManager.getConnection(url, "root", TablesRecipe.PASSWORD);
                Statement statement = root.createStatement()) {
            statement.execute("CREATE TABLE marks AS SELECT " + mark.writer() + " AS w, " + mark.version() + " AS v");
            for (String text : STATEMENTS) {
                statement.execute(text);
            }
        }
    }
}
