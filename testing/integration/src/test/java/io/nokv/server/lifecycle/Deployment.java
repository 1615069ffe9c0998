package io.nokv.server.lifecycle;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupJob;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A database as its users reach it. */
interface Deployment extends AutoCloseable {
    String PASSWORD = "secret";

    Namespace namespace(String user);

    /** Runs a statement, and returns the first column of its rows. */
    List<String> sql(String user, String mount, String statement) throws SQLException;

    @Override
    void close() throws SQLException;

    default void createUsers() throws SQLException {
        sql("", "default", "CREATE USER root SUPERUSER PASSWORD '" + PASSWORD + "'");
        for (String user : List.of("ada", "bob")) {
            sql("root", "default", "CREATE USER " + user + " PASSWORD '" + PASSWORD + "'");
        }
    }

    /** A server, reached through gRPC and JDBC. Each user has one SQL connection at a time. */
    final class Served implements Deployment {
        private record MountConnection(String mount, Connection connection) {}

        final String grpc;
        final String http;
        private final String jdbc;
        private final Map<String, NamespaceClient> clients = new HashMap<>();
        private final Map<String, MountConnection> connections = new HashMap<>();

        Served(String grpc, String jdbc, String http) {
            this.grpc = grpc;
            this.jdbc = jdbc;
            this.http = http;
        }

        @Override
        public NamespaceClient namespace(String user) {
            return clients.computeIfAbsent(user,
                    _ -> NamespaceClient.connect(NamespaceClientOptions.of(grpc, 1).withLogin(user, PASSWORD)));
        }

        @Override
        public List<String> sql(String user, String mount, String text) throws SQLException {
            if (connections.containsKey(user) && !connections.get(user).mount.equals(mount)) {
                connections.remove(user).connection.close();
            }
            if (!connections.containsKey(user)) {
                connections.put(user, new MountConnection(mount, DriverManager
                        .getConnection("jdbc:nokv://" + jdbc + "/" + mount, user, user.isEmpty() ? "" : PASSWORD)));
            }
            List<String> values = new ArrayList<>();
            try (Statement statement = connections.get(user).connection.createStatement()) {
                for (ResultSet rows = statement.execute(text) ? statement.getResultSet() : null; rows != null
                        && rows.next();) {
                    values.add(rows.getString(1));
                }
            }
            return values;
        }

        @Override
        public void close() throws SQLException {
            clients.values().forEach(NamespaceClient::close);
            for (MountConnection open : connections.values()) {
                open.connection.close();
            }
        }
    }

    /** A database in this process whose clock is 60 days behind. */
    final class Past implements Deployment, Clock {
        private final Clock system = new SystemClock();
        private final ThreadScheduler scheduler = new ThreadScheduler(2);
        private final Database database;
        private final AccessControl access;
        private final SqlEngine engine;

        Past(Path directory) {
            database = Database.open(directory.toString(),
                    new Ports(this, new SystemEntropy(), scheduler, new RealVfs(directory)),
                    DatabaseOptions.defaults());
            access = new AccessControl(database.namespace(), true);
            engine = database.sqlForClients(access);
        }

        @Override
        public long monotonicNanos() {
            return system.monotonicNanos();
        }

        @Override
        public long wallNanos() {
            return system.wallNanos() - Duration.ofDays(60).toNanos();
        }

        @Override
        public Namespace namespace(String user) {
            return access.as(user);
        }

        @Override
        public List<String> sql(String user, String mount, String statement) throws SQLException {
            try (SqlSession session = engine.open(new SqlEngine.SessionOptions(mount, user, user, ZoneOffset.UTC));
                    SqlResult result = session.execute(session.prepare(statement), List.of(), 1, 0, 0)) {
                List<String> values = new ArrayList<>();
                for (Object[] row = result.next(); row != null; row = result.next()) {
                    values.add(String.valueOf(row[0]));
                }
                return values;
            } catch (SqlFailure e) {
                throw new SQLException(e.getMessage(), e.sqlState(), e);
            }
        }

        void backUp(Path destination) {
            try (BackupDirectory backups = BackupDirectory.openOrCreate(destination, this)) {
                BackupJob.run(database.namespace(), backups,
                        new BackupJob.Options(destination.toString(), 0, BackupJob.DEFAULT_HOLD_MILLIS), this, _ -> {});
            }
        }

        @Override
        public void close() {
            database.close();
            scheduler.close();
        }
    }
}
