package io.nokv.server.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.server.KubernetesApiServer;
import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.cluster.TestCluster;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.server.project.Project;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ways to create a database. Each uses the configuration that it ships, apart from ports and the place of the data. */
enum WayToStart {
    PROJECT, PLAIN_SERVER, FILE_URL, MEMORY_URL, PACKAGE, IMAGE, CHART, CLUSTER, POSTGRES_STORE;

    /** A running database, with its JDBC URL and its namespace without access control. */
    record Started(String url, LocalNamespace namespace, Runnable stop) implements AutoCloseable {
        @Override
        public void close() {
            stop.run();
        }
    }

    /** Returns whether one process stores the database in a directory. */
    boolean hasOwnDirectory() {
        return this != MEMORY_URL && this != CLUSTER && this != POSTGRES_STORE;
    }

    Started start(Path directory) throws IOException, InterruptedException, SQLException {
        Path data = directory.resolve("nokv-data");
        return switch (this) {
            case PROJECT -> {
                UserShell.at(directory).ok("init");
                yield serve(data, Project.read(directory).layers().config());
            }
            case PLAIN_SERVER -> serve(data, new ConfigLayers().config());
            case FILE_URL -> embed("jdbc:nokv:file:" + data,
                    () -> SharedDatabases.ofDirectory(data, DatabaseOptions.defaults()));
            case MEMORY_URL -> embed("jdbc:nokv:mem:" + directory.getFileName(),
                    () -> SharedDatabases.inMemory(directory.getFileName().toString(), DatabaseOptions.defaults()));
            case PACKAGE ->
                serve(data, ConfigFile.find(SourceTree.resolve("build-tools/package/nokv.json"), directory));
            case IMAGE -> serve(dataOfImage(directory), new ConfigLayers().config());
            case CHART -> serve(data, configOfChart(directory));
            case CLUSTER -> {
                TestCluster cluster = new TestCluster(directory);
                cluster.leader();
                yield new Started("jdbc:nokv://" + cluster.node(1).jdbcAddress() + "/default",
                        cluster.node(1).namespace().forClients(), cluster::close);
            }
            case POSTGRES_STORE -> serve(data,
                    new ConfigLayers().flag("--store", "store.url", InstalledPostgres.shared().database()).config());
        };
    }

    private static Started serve(Path data, NokvConfig config) {
        LocalServer server = LocalServer.start(data, config.withPorts("127.0.0.1", 0, 0, 0).withPostgresPort(0));
        return new Started("jdbc:nokv://" + server.jdbcAddress() + "/default", server.database().namespace(),
                server::close);
    }

    /** The driver creates the database, and the lease then shares it. */
    private static Started embed(String url, Supplier<SharedDatabases.Lease> opened) throws SQLException {
        try (Connection _ = DriverManager.getConnection(url)) {
            SharedDatabases.Lease lease = opened.get();
            return new Started(url, lease.database().namespace(), lease::close);
        }
    }

    /** Runs the image's script with its default command, which has no further settings, and returns the data directory that it selects. */
    private static Path dataOfImage(Path volume) throws IOException, InterruptedException {
        String dockerfile = Files.readString(SourceTree.resolve("build-tools/package/image/Dockerfile"));
        String script = dockerfile.substring(dockerfile.indexOf("#!/bin/sh"), dockerfile.indexOf("\nEND\n"))
                .replace("/opt/nokv-@VERSION@/bin/nokv", "echo");
        String command = dockerfile.substring(dockerfile.indexOf("\nCMD [") + 5).replaceAll("[\\[\\]\",]", "");
        String out = Programs
                .run(Map.of(), "sh", "-ec", ("set -- " + command + script).replace("/var/lib/nokv", volume.toString()))
                .out();
        Matcher words = Pattern.compile("server --data (\\S+) --listen 0.0.0.0\n").matcher(out);
        assertTrue(words.matches(), out);
        return Path.of(words.group(1));
    }

    private static NokvConfig configOfChart(Path directory) throws IOException, InterruptedException {
        Path helm = KubernetesApiServer.program("helm");
        Tools.require("helm", Files.isExecutable(helm));
        Programs.Ended rendered = Programs.run(Map.of("KUBECONFIG", directory.resolve("none").toString()),
                helm.toString(), "template", "nokv", "deploy/helm/nokv", "--set",
                "image.repository=nokv,insecure=true");
        assertEquals(0, rendered.code(), rendered.out());
        String block = rendered.out().substring(rendered.out().indexOf("nokv.json: |") + "nokv.json: |".length());
        Path file = Files.writeString(directory.resolve("nokv.json"), block.substring(0, block.indexOf("---")));
        return ConfigFile.find(file, directory);
    }
}
