package io.nokv.server.process;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.TreeImport;
import io.nokv.testing.Await;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A program that is in the middle of everything: a SQL transaction, a stream of changes and an import. To be killed. */
final class DyingClient {
    static final String IMPORTED = "imported";
    private static final int IN_FLIGHT = 256;
    private static final int ANSWERS = 300;

    private DyingClient() {}

    /** @param arguments the ports for JDBC and gRPC, the inode of a directory to fill, and a tree to import */
    public static void main(String... arguments) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:nokv://127.0.0.1:" + arguments[0] + "/default");
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("UPDATE entries SET size = 1 WHERE name = 'contested'");
            statement.executeUpdate("INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'half')");
        }
        NamespaceClient client = NamespaceClient.connect("127.0.0.1", Integer.parseInt(arguments[1]));
        Thread.ofPlatform().start(() -> new TreeImport(client, importOf(arguments[3])).run());
        Await.until("the import to begin",
                () -> client.mounts().stream().anyMatch(mount -> mount.name().equals(IMPORTED))
                        && client.quota(IMPORTED, Namespace.ROOT_INODE).usedInodes() != 0);
        long directory = Long.parseLong(arguments[2]);
        ArrayDeque<CompletableFuture<MutationResult>> inFlight = new ArrayDeque<>();
        for (int i = 0;; i++) {
            inFlight.add(client.applyAsync(
                    new Mutation.Create("default", directory, FileName.of("f" + i), NewInode.file(0644)), null));
            if (inFlight.size() > IN_FLIGHT) {
                inFlight.poll().join();
            }
            if (i == IN_FLIGHT + ANSWERS) {
                System.out.println("ready to die");
            }
        }
    }

    /** Small transactions, so that there are many moments between two. */
    static ImportOptions importOf(String tree) {
        return new ImportOptions(tree.getBytes(StandardCharsets.UTF_8), IMPORTED, new byte[]{'/'}, false, Set.of(), 5,
                2);
    }
}
