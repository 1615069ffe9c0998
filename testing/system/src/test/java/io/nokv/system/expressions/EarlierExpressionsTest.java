package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.system.expressions.DefinitionCorpus.Entry;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The views, defaults and checks of a {@link DefinitionCorpus} have the values and types that release 0.9.0 gave them. */
@Tag(Tier.SYSTEM)
final class EarlierExpressionsTest {
    @TempDir
    private Path directory;

    @BeforeAll
    static void configureCalcite() {
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        RandomExpressionsTest.QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
    }

    private static WireClient connect(LocalServer server) throws IOException {
        return new WireClient(RandomExpressionsTest.port(server.postgresAddress()),
                Map.of("user", "test", "TimeZone", DefinitionRecorderTest.ZONE));
    }

    @ParameterizedTest
    @EnumSource
    void theyKeepTheirValuesAndTypes(DefinitionCorpus corpus) throws IOException {
        List<Entry> entries = corpus.unpack(directory);
        assertTrue(entries.size() > 300, entries.size() + " entries");
        try (LocalServer server = LocalServer.start(directory.resolve("data")); WireClient client = connect(server)) {
            assertEquals(List.of(), DefinitionCorpus.differences(client, entries));
        }
    }

    /** Release 0.9.0 would read a new pattern by the rules of the database. */
    @Test
    void aNewRegularExpressionWaitsForTheNewFormat() throws IOException {
        DefinitionCorpus.RE2.unpack(directory);
        String data = directory.resolve("data").toString();
        List<String> definitions = List.of("CREATE VIEW fresh AS SELECT 'é' ~ '\\w' AS found",
                "CREATE TABLE checked (s text CHECK (s ~ '\\w'))",
                "CREATE TABLE filled (b bool DEFAULT ('é' ~ '\\w'))");
        for (String definition : definitions) {
            String error = CapturedRun.of("sql", "--data", data, "-e", definition).expect(1).err();
            assertTrue(error.contains("format 10"), error);
        }
        CapturedRun.of("sql", "--data", data, "-e", "CREATE VIEW plain AS SELECT 1 AS n").expect(0);
        CapturedRun.of("upgrade", "--data", data).expect(0);
        try (LocalServer server = LocalServer.start(Path.of(data)); WireClient client = connect(server)) {
            for (String definition : definitions) {
                client.run(definition, false);
            }
            client.run("INSERT INTO checked VALUES ('é')", false);
            assertEquals(List.of(List.of("t")), client.run("TABLE fresh", false).rows());
        }
    }
}
