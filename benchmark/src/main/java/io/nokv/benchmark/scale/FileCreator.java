package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A client that creates files through any of some nodes, and fails over between them. */
interface FileCreator extends AutoCloseable {
    /** Returns when the file is known to exist. */
    void create(long directory, String name);

    @Override
    void close();

    static FileCreator overGrpc(List<StoreProcess> nodes) {
        NamespaceClient client = NamespaceClient.connect(
                nodes.stream().map(StoreProcess::grpcAddress).collect(Collectors.joining(",")),
                nodes.getFirst().grpcPort());
        return new FileCreator() {
            @Override
            public void create(long directory, String name) {
                client.apply(
                        new Mutation.Create(ScaleCluster.MOUNT, directory, FileName.of(name), NewInode.file(0644)),
                        null);
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    /** Connects again after a failure and repeats the insert, as applications do. */
    final class OverJdbc implements FileCreator {
        private static final long LIMIT_NANOS = 60_000_000_000L;
        private static final String ALREADY_EXISTS = "23505";

        private final String url;
        private @Nullable Connection connection;
        private @Nullable PreparedStatement insert;

        OverJdbc(List<StoreProcess> nodes) {
            url = nodes.stream().map(StoreProcess::jdbcAddress)
                    .collect(Collectors.joining(",", "jdbc:nokv://", "/" + ScaleCluster.MOUNT));
        }

        @Override
        public void create(long directory, String name) {
            long deadline = System.nanoTime() + LIMIT_NANOS;
            for (boolean isRepeated = false;; isRepeated = true) {
                try {
                    if (insert == null) {
                        connection = DriverManager.getConnection(url);
                        insert = connection.prepareStatement("INSERT INTO entries (parent, name) VALUES (?, ?)");
                    }
                    insert.setLong(1, directory);
                    insert.setString(2, name);
                    insert.executeUpdate();
                    return;
                } catch (SQLException e) {
                    if (isRepeated && ALREADY_EXISTS.equals(e.getSQLState())) {
                        return;
                    }
                    if (System.nanoTime() - deadline > 0) {
                        throw new IllegalStateException("cannot create " + name + " through " + url, e);
                    }
                    close();
                    Pause.millis(1);
                }
            }
        }

        @Override
        public void close() {
            try (Connection _ = connection) {
                connection = null;
                insert = null;
            } catch (SQLException _) {
                // Its node was killed.
            }
        }
    }
}
