package io.nokv.examples.dataset;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Trains on one version of a dataset, whatever is written to it meanwhile, and publishes a checkpoint after each epoch. A job that was
 * interrupted is started again and goes on with the same version from its last checkpoint.
 */
public final class TrainingJob {
    private static final String SHARDS = """
            SELECT path, inode FROM TABLE(SUBTREE(?, snapshot => ?))
            WHERE type = 'FILE' ORDER BY path""";

    /** A file of the dataset. */
    private record Shard(String path, long inode) {}

    private final Namespace namespace;
    private final String url;
    private final String mount;
    private final PrintStream out;

    /** @param url of JDBC */
    TrainingJob(Namespace namespace, String url, String mount, PrintStream out) {
        this.namespace = namespace;
        this.url = url;
        this.mount = mount;
        this.out = out;
    }

    public static void main(String[] arguments) throws SQLException, IOException {
        if (arguments.length != 6) {
            System.err.println("arguments: HOST PORT JDBC-URL DATASET-PATH CHECKPOINTS-PATH EPOCHS");
            System.exit(2);
        }
        String mount = mountOf(arguments[2]);
        try (NamespaceClient client = NamespaceClient.connect(arguments[0], Integer.parseInt(arguments[1]))) {
            new TrainingJob(client, arguments[2], mount, System.out).run(arguments[3],
                    arguments[4], Integer.parseInt(arguments[5]), () -> {});
        }
    }

    private static String mountOf(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement statement = connection.prepareStatement("SELECT current_catalog");
                ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getString(1);
        }
    }

    /** @param afterEpoch what happens between two epochs */
    void run(String dataset, String checkpoints, int epochs, Runnable afterEpoch) throws SQLException, IOException {
        try (MountContents blobs = MountContents.open(namespace, mount, ContentOptions.DEFAULT)) {
            train(dataset, snapshot(dataset, "training for " + checkpoints), blobs,
                    new Checkpoints(namespace, mount, checkpoints, blobs), epochs, afterEpoch);
        }
    }

    private void train(String dataset, SnapshotInfo snapshot, MountContents files, Checkpoints published, int epochs,
            Runnable afterEpoch) throws SQLException, IOException {
        Checkpoint last = published.latest();
        Checkpoint checkpoint = last == null ? Checkpoint.NOTHING : last;
        List<Shard> shards = shards(dataset, snapshot.readVersion());
        out.println("version " + snapshot.readVersion() + " has " + shards.size() + " shards; "
                + checkpoint.epoch() + " epochs are done");
        while (checkpoint.epoch() < epochs) {
            long[] seen = new long[256];
            for (Shard shard : shards) {
                for (byte b : files.readAll(shard.inode(), snapshot.readVersion())) {
                    seen[b & 0xff]++;
                }
            }
            checkpoint = checkpoint.after(snapshot.readVersion(), seen);
            published.publish(checkpoint);
            out.println("epoch " + checkpoint.epoch() + " is published");
            afterEpoch.run();
        }
        namespace.retireSnapshot(mount, snapshot.rootInode(), snapshot.readVersion());
    }

    /** That of the interrupted job, or a new one. */
    private SnapshotInfo snapshot(String dataset, String label) {
        long root = namespace.lookupPath(mount, dataset.getBytes(StandardCharsets.UTF_8), true, 0).inode();
        return namespace.snapshots(mount).stream()
                .filter(snapshot -> snapshot.rootInode() == root && snapshot.label().equals(label)).findFirst()
                .orElseGet(() -> namespace.snapshotSubtree(mount, root, label));
    }

    private List<Shard> shards(String dataset, long version) throws SQLException {
        List<Shard> shards = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement statement = connection.prepareStatement(SHARDS)) {
            statement.setString(1, dataset);
            statement.setLong(2, version);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    shards.add(new Shard(rows.getString("path"), rows.getLong("inode")));
                }
            }
        }
        return shards;
    }
}
