package io.nokv.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.EndpointOptions;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A configuration is taken whole or refused with the file and the field. */
class ConfigFileTest {
    @TempDir
    Path directory;

    @Test
    void noFileMeansDefaults() {
        assertEquals(NokvConfig.defaults(), ConfigFile.find(null, directory));
        assertEquals(8765, NokvConfig.defaults().jdbc().port());
        assertEquals(8090, NokvConfig.defaults().grpc().port());
        assertEquals(9101, NokvConfig.defaults().http().port());
        assertEquals("127.0.0.1", NokvConfig.defaults().listen());
    }

    @Test
    void theFileOfTheWorkingDirectoryIsRead() throws Exception {
        write(ConfigFile.DEFAULT_NAME, "{\n  // where\n  \"data\": \"/d\", \"jdbc\": {\"port\": 0}\n}");
        NokvConfig config = ConfigFile.find(null, directory);
        assertEquals("/d", config.data());
        assertEquals(0, config.jdbc().port());
        assertEquals(8090, config.grpc().port());
    }

    @Test
    void aNamedFileMustExist() {
        assertRefused("absent.json", "no such file");
    }

    @Test
    void whatIsWrongIsNamed() throws Exception {
        refused("{\"prot\": 1}", "unknown field \"prot\"", "line 1",
                "(valid fields: adminPasswordFile, avatica, backup, cluster, data");
        refused("{\"jdbc\": {\"prot\": 1}}", "did you mean \"port\"? (valid fields: ");
        refused("{\"jdbc\": {\"prot\": 1}}", "unknown field \"jdbc.prot\"", "maxConnections");
        refused("{\"jdbc\": {\"port\": 70000}}", "field \"jdbc.port\" is 70000 and must be between 0 and 65535");
        refused("{\"jdbc\": {\"port\": \"8765\"}}", "field \"jdbc.port\"");
        refused("{\"jdbc\": {\"port\": 1.5}}", "field \"jdbc.port\"");
        refused("{\"jdbc\": 5}", "field \"jdbc\"");
        refused("{\"data\": [1]}", "field \"data\"");
        refused("{\"data\": \"a\", \"data\": \"b\"}", "Duplicate");
        refused("{\"data\": \"a\"", "invalid JSON");
        refused("{} {}", "line 1");
        refused("{\"engine\": {\"memtableBytes\": 1}}", "engine.memtableBytes");
        refused("{\"cluster\": {\"members\": {\"1\": \"a:1\"}}}", "cluster.node", "[1]");
        refused("{\"cluster\": {\"node\": 2, \"members\": {\"1\": \"a:1\"}}}", "cluster.node", "is 2");
        refused("{\"cluster\": {\"node\": 1, \"members\": {\"1\": \"a\"}}}", "cluster.members.1", "HOST:PORT");
        refused("{\"cluster\": {\"node\": 1, \"members\": {\"1\": \"a:99999\"}}}", "cluster.members.1");
        refused("{\"tls\": {\"certificate\": \"a\"}}", "tls.certificate", "tls.key");
        refused("{\"tls\": {\"authority\": \"a\"}}", "tls.authority");
        refused("{\"tls\": {\"certificate\": \"a\", \"key\": \"b\", \"requireClientCertificate\": true}}",
                "tls.authority");
        refused("{\"tls\": {\"certificate\": \"a\", \"key\": \"b\"}, \"cluster\": {\"node\": 1, \"members\": {\"1\": \"a:1\"}}}",
                "tls.authority", "cluster");
        refused("{\"cluster\": {\"node\": 0, \"members\": {\"0\": \"a:1\"}}}", "cluster.node");
    }

    @Test
    void everythingThatIsWrongIsSaidAtOnceWithItsLine() throws Exception {
        write("c.json", """
                { // the server
                  "dta": "/d",
                  "port": 1,
                  "jdbc": { "prot": 1, "port": 70000 },
                  "retentionMillis": "1 week",
                  "insecure": "yes",
                  "tls": { "certificate": "a" },
                  "log": { "levels": { "io.nokv.raft": "loud" } }
                }""");
        List<String> problems = ConfigFile.layers(directory.resolve("c.json"), directory).problems();
        String[][] expected = {{"2", "\"dta\"; did you mean \"data\"?"},
                {"3", "did you mean \"jdbc.port\" or "},
                {"4", "unknown field \"jdbc.prot\"; did you mean \"port\"?"}, {"4", "between 0 and 65535"},
                {"5", "a time like \"30 s\", between 1 min and 365 d"}, {"6", "must be true or false"},
                {"7", "must be set together"},
                {"8", "\"log.levels.io.nokv.raft\" is \"loud\" and must be one of trace, debug"}};
        assertEquals(expected.length, problems.size(), problems.toString());
        for (int i = 0; i < expected.length; i++) {
            String place = directory.resolve("c.json") + ": line " + expected[i][0] + ": ";
            assertTrue(problems.get(i).startsWith(place) && problems.get(i).contains(expected[i][1]), problems.get(i));
        }
    }

    @Test
    void whatIsNotQuotedIsNotRepeated() throws Exception {
        write("c.json", "{\"tls\": {\"key\": hunter2}}");
        assertFalse(
                ConfigFile.layers(directory.resolve("c.json"), directory).problems().toString().contains("hunter2"));
    }

    @Test
    void theEnvironmentSetsTheNodeNumber() {
        ConfigLayers layers = ConfigFile.layers(null, directory)
                .environment(Map.of("NOKV_CLUSTER_NODE", "2", "NOKV_CLUSTER_MEMBERS", """
                        {"1": "127.0.0.1:1", "2": "127.0.0.1:2", "3": "127.0.0.1:3"}"""));
        assertEquals(2, layers.config().cluster().node());
    }

    @Test
    void theEnvironmentWinsOverTheFileAndTheCommandLineOverBoth() throws Exception {
        write(ConfigFile.DEFAULT_NAME, """
                { "data": "/file", "mount": "file", "listen": "127.0.0.2", "retentionMillis": "90 min" }""");
        ConfigLayers layers = ConfigFile.layers(null, directory)
                .environment(Map.of("NOKV_MOUNT", "variable", "NOKV_LISTEN", "127.0.0.3", "NOKV_ENGINE_MEMTABLE_BYTES",
                        "8M", "NOKV_JDBC_PORT", "tcp://10.0.0.1:8765", "NOKV_CLUSTER_JOIN", "a:1,b:2"))
                .flag("--listen", "listen", "127.0.0.4").flag("--grpc-port", "grpc.port", 5)
                .flag("--http-port", "http.port", null);
        Map<String, String> shown = new TreeMap<>();
        layers.show().stream().filter(field -> !field.origin().equals("default"))
                .forEach(field -> shown.put(field.name(), field.text() + " " + field.origin()));
        String file = " file " + directory.resolve(ConfigFile.DEFAULT_NAME);
        assertEquals(Map.of("data", "/file" + file, "mount", "variable environment NOKV_MOUNT", "listen",
                "127.0.0.4 flag --listen", "retentionMillis", "90 min" + file, "engine.memtableBytes",
                "8 MiB environment NOKV_ENGINE_MEMTABLE_BYTES", "grpc.port", "5 flag --grpc-port", "cluster.join",
                "[\"a:1\",\"b:2\"] environment NOKV_CLUSTER_JOIN"), shown);
        assertEquals(5_400_000, layers.config().retentionMillis());
        assertEquals(List.of("--grpc-port: field \"grpc.port\" is 70000 and must be between 0 and 65535"),
                layers.flag("--grpc-port", "grpc.port", 70000).problems());
    }

    /** What is said of a part of the memory stays. */
    @Test
    void partsFollowFromTheMemoryAndFitIntoIt() throws Exception {
        write("c.json", "{\"memoryBytes\": \"2 GiB\", \"engine\": {\"rowCacheBytes\": 0}}");
        NokvConfig config = ConfigFile.find(directory.resolve("c.json"), directory);
        assertEquals(0, config.engine().rowCacheBytes());
        assertEquals(MemoryPlan.of(2L << 30).blockCacheBytes(), config.engine().blockCacheBytes());
        for (long memory = 512L << 20; memory <= 1L << 40; memory *= 2) {
            MemoryPlan plan = MemoryPlan.of(memory);
            assertTrue(plan.heapBytes() + plan.directBytes() < memory, plan.toString());
            assertTrue(plan.blockCacheBytes() + plan.rowCacheBytes() + 4 * plan.memtableBytes() <= plan.heapBytes() / 2,
                    plan.toString());
        }
    }

    /** Each number at its bounds is taken, one beyond is refused with the field and both bounds. */
    @Test
    void everyNumberHasBoundsThatAreKept() throws Exception {
        for (Bounds bounds : NokvConfig.bounds()) {
            for (long value : new long[]{bounds.least(), bounds.whenAbsent(), bounds.most()}) {
                write("c.json", json(bounds.field(), value));
                ConfigFile.find(directory.resolve("c.json"), directory);
            }
            for (long value : new long[]{bounds.least() - 1, bounds.most() + 1}) {
                refused(json(bounds.field(), value), "field \"" + bounds.field() + "\" is " + bounds.show(value)
                        + " and must be between " + bounds.show(bounds.least()) + " and "
                        + bounds.show(bounds.most()));
            }
        }
    }

    @Test
    void quotasOfSingleUsersHaveUnitsAndBounds() throws Exception {
        write("c.json", """
                {"users": {"maxConnections": 7, "maxWatches": 3,
                  "byName": {"a.b": {"maxStatementMillis": "10 s", "maxWatches": 0}}}}""");
        UsersSection users = ConfigFile.find(directory.resolve("c.json"), directory).users();
        assertEquals(new UsersSection.Quota(7, 0, 0, 10_000), users.of("a.b"));
        assertEquals(new UsersSection.Quota(7, 0, 3, 0), users.of("other"));
        refused("{\"users\": {\"byName\": {\"ada\": {\"maxWatches\": -1}}}}",
                "field \"users.byName.ada.maxWatches\" is -1 and must be between 0 and 10000");
        refused("{\"users\": {\"byName\": {\"ada\": {\"maxWatchs\": 1}}}}",
                "unknown field \"users.byName.ada.maxWatchs\"; did you mean \"maxWatches\"?");
        refused("{\"users\": {\"byName\": {\"ada\": 5}}}", "must be an object with an object for each user");
    }

    @Test
    void aTextThatIsEmptyIsNoText() throws Exception {
        for (String field : List.of("data", "mount", "listen")) {
            refused("{\"" + field + "\": \" \"}", "field \"" + field + "\" is empty");
        }
    }

    /** A limit that the configuration allows is one that its layer allows. */
    @Test
    void whatTheConfigurationAllowsItsLayerAllows() {
        for (Bounds bounds : NokvConfig.bounds()) {
            for (long value : new long[]{bounds.least(), bounds.most()}) {
                switch (bounds.field()) {
                    case "jdbc.maxRequestBytes" -> EndpointOptions.defaults().withLimits((int) value, 1, 1);
                    case "jdbc.maxConnections" -> MetaOptions.defaults().withLimits((int) value, 1, 1);
                    case "grpc.maxMessageBytes" ->
                        GrpcServerOptions.defaults().toBuilder().maxRequestBytes((int) value).build();
                    case "grpc.maxCallsPerConnection" ->
                        GrpcServerOptions.defaults().toBuilder().maxCallsPerConnection((int) value).build();
                    default -> {
                    }
                }
            }
        }
    }

    /** The numbers of a server that is not configured are those of a layer that is used alone. */
    @Test
    void defaultsAreThoseOfTheLayers() {
        NokvConfig config = NokvConfig.defaults();
        assertEquals(EngineOptions.defaults().memtableBytes(), config.engine().memtableBytes());
        assertEquals(EngineOptions.defaults().blockCacheBytes(), config.engine().blockCacheBytes());
        assertEquals(EngineOptions.defaults().rowCacheBytes(), config.engine().rowCacheBytes());
        assertEquals(EndpointOptions.defaults().maxRequestBytes(), config.jdbc().maxRequestBytes());
        assertEquals(MetaOptions.defaults().maxConnections(), config.jdbc().maxConnections());
        assertEquals(GrpcServerOptions.defaults().maxRequestBytes(), config.grpc().maxMessageBytes());
        assertEquals(GrpcServerOptions.defaults().maxCallsPerConnection(), config.grpc().maxCallsPerConnection());
    }

    private static String json(String field, long value) {
        String[] path = field.split("\\.");
        if (path.length == 1) {
            return "{\"" + field + "\": " + value + "}";
        }
        return "{\"" + path[0] + "\": {\"" + path[1] + "\": " + value + "}}";
    }

    private void refused(String text, String... parts) throws Exception {
        write("c.json", text);
        assertRefused("c.json", parts);
    }

    private void assertRefused(String name, String... parts) {
        ConfigException e = assertThrows(ConfigException.class,
                () -> ConfigFile.find(directory.resolve(name), directory));
        for (String part : List.of(parts)) {
            assertTrue(e.getMessage().contains(part), e.getMessage() + " has no: " + part);
        }
        assertTrue(e.getMessage().startsWith(directory.resolve(name).toString()), e.getMessage());
    }

    private void write(String name, String text) throws Exception {
        Files.writeString(directory.resolve(name), text);
    }

    @ParameterizedTest
    @CsvSource({"postgres.mode, true, false", "postgres.defaults, true, false", "jdbc.readCommitted, true, false",
            "newMounts.posixDefaults, true, false", "postgres.dialect, postgresql, nokv",
            "jdbc.dialect, postgresql, nokv"})
    void aFormerSwitchAcceptsOnlyTheOnlyBehavior(String field, String valid, String invalid, @TempDir Path folder)
            throws IOException {
        for (String value : List.of(valid, invalid)) {
            Path file = Files.writeString(folder.resolve("nokv.json"), "{\"" + field.replace(".", "\": {\"") + "\": "
                    + (field.endsWith("dialect") ? "\"" + value + "\"" : value) + "}}");
            for (ConfigLayers layers : List.of(ConfigFile.layers(file, folder),
                    new ConfigLayers().environment(Map.of(Schema.variable(field), value)))) {
                String problems = String.join("\n", layers.problems());
                assertTrue(value.equals(valid)
                        ? problems.isEmpty()
                        : problems.contains("\"" + field + "\" cannot be " + invalid) && problems.contains("0.10.0.md"),
                        problems);
            }
        }
    }

    @Test
    void thePackagedServerBacksUpTheBlobsThatItStores() {
        Path file = SourceTree.resolve("build-tools/package/nokv.json");
        assertEquals(true, ConfigFile.find(file, file.getParent()).backup().blobs());
    }
}
