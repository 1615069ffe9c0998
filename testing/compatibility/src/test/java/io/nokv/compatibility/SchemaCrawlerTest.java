package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import schemacrawler.schema.Catalog;
import schemacrawler.schema.Column;
import schemacrawler.schema.NamedObject;
import schemacrawler.schema.Table;
import schemacrawler.schemacrawler.LimitOptionsBuilder;
import schemacrawler.schemacrawler.LoadOptionsBuilder;
import schemacrawler.schemacrawler.SchemaCrawlerOptions;
import schemacrawler.schemacrawler.SchemaCrawlerOptionsBuilder;
import schemacrawler.schemacrawler.SchemaInfoLevelBuilder;
import schemacrawler.tools.utility.SchemaCrawlerUtility;
import us.fatehi.utility.datasource.DatabaseConnectionSource;
import us.fatehi.utility.datasource.DatabaseConnectionSources;
import us.fatehi.utility.datasource.MultiUseUserCredentials;

/** A tool that asks for everything that DatabaseMetaData can tell. */
@Tag(Tier.SYSTEM)
class SchemaCrawlerTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    /** Held, so that the levels stay. The tool tells its steps by the hundred, and what it can do without. */
    private static final List<Logger> QUIET = List.of(Logger.getLogger("schemacrawler"), Logger.getLogger("us.fatehi"));

    @BeforeAll
    static void quiet() {
        QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
    }

    @Test
    void crawlsEverything() throws Exception {
        SchemaCrawlerOptions everything = SchemaCrawlerOptionsBuilder.newSchemaCrawlerOptions()
                .withLimitOptions(LimitOptionsBuilder.builder().includeAllRoutines().toOptions()).withLoadOptions(
                        LoadOptionsBuilder.builder().withSchemaInfoLevel(SchemaInfoLevelBuilder.maximum()).toOptions());
        DatabaseConnectionSource source = DatabaseConnectionSources.newDatabaseConnectionSource(SERVER.url(),
                new MultiUseUserCredentials());
        try {
            Catalog catalog = SchemaCrawlerUtility.getCatalog(source, everything);
            assertEquals("PostgreSQL", catalog.getDatabaseInfo().getProductName());
            assertEquals(List.of("all_mounts", "information_schema", "nokv", "pg_catalog", "public"),
                    names(catalog.getSchemas()));
            Table entries = catalog.getTables().stream()
                    .filter(t -> t.getSchema().getName().equals("nokv") && t.getName().equals("entries")).findFirst()
                    .orElseThrow();
            assertEquals(List.of("mount", "parent", "name"), names(entries.getPrimaryKey().getConstrainedColumns()));
            Column size = entries.lookupColumn("size").orElseThrow();
            assertEquals("int8", size.getColumnDataType().getName());
            assertEquals("Size in bytes; for a symlink, the length of its target", size.getRemarks());
            assertTrue(names(catalog.getRoutines()).contains("subtree"), catalog.getRoutines().toString());
        } finally {
            source.close();
        }
    }

    private static List<String> names(Iterable<? extends NamedObject> objects) {
        List<String> out = new ArrayList<>();
        objects.forEach(o -> out.add(o.getName()));
        return out;
    }
}
