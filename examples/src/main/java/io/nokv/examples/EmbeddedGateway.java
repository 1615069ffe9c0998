package io.nokv.examples;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.embedded.Gateway;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** A program that is its own gateway to a cluster: it creates a file through the namespace, and counts with SQL that runs on the stores. */
public final class EmbeddedGateway {
    private EmbeddedGateway() {}

    /** Runs the example. The argument names the cluster ports of some nodes, as HOST:PORT separated by commas. */
    public static void main(String[] args) throws SQLException {
        if (args.length != 1) {
            System.err.println("usage: EmbeddedGateway HOST:PORT[,HOST:PORT...]");
            System.exit(2);
        }
        try (Gateway gateway = Gateway.connect(args[0].split(",", -1))) {
            Namespace namespace = gateway.namespace();
            FileName name = FileName.of("example-" + namespace.readVersion());
            namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, name, NewInode.file(0644)), null);
            System.out.println("created /" + name);
        }
        explainCount(args[0], System.out);
    }

    private static void explainCount(String nodes, PrintStream out) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:gateway:" + nodes);
                Statement statement = connection.createStatement();
                ResultSet plan = statement
                        .executeQuery("EXPLAIN ANALYZE SELECT count(*) FROM entries WHERE name LIKE '%example%'")) {
            while (plan.next()) {
                out.println(plan.getString(1));
            }
        }
    }
}
