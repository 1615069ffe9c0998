package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import liquibase.Contexts;
import liquibase.LabelExpression;
import liquibase.Liquibase;
import liquibase.database.Database;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.diff.DiffResult;
import liquibase.diff.compare.CompareControl;
import liquibase.resource.DirectoryResourceAccessor;
import liquibase.snapshot.SnapshotGeneratorFactory;
import liquibase.structure.core.Table;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Liquibase updates, compares and drops a schema with the same results through both drivers. */
@Tag(Tier.SYSTEM)
final class LiquibaseTest {
    private static final String CHANGES = """
            <databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"
                xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog
                http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd">
              <changeSet id="tables" author="ada">
                <createTable tableName="models">
                  <column name="id" type="bigint" autoIncrement="true"><constraints primaryKey="true"/></column>
                  <column name="name" type="varchar(40)"><constraints nullable="false" unique="true"/></column>
                </createTable>
                <createTable tableName="runs" remarks="trainings">
                  <column name="id" type="uuid"><constraints primaryKey="true"/></column>
                  <column name="model" type="bigint"><constraints foreignKeyName="of_model" references="models(id)"/></column>
                  <column name="started" type="timestamptz" defaultValueComputed="now()"/>
                  <column name="cost" type="numeric"/>
                  <column name="loss" type="real"/>
                </createTable>
                <createIndex tableName="runs" indexName="by_start"><column name="started"/></createIndex>
                <createView viewName="names">SELECT name FROM models</createView>
                <createSequence sequenceName="tickets"/>
              </changeSet>
              <changeSet id="tag" author="ada"><tagDatabase tag="v1"/></changeSet>
              <changeSet id="guarded" author="ada">
                <preConditions onFail="MARK_RAN">
                  <tableExists tableName="runs"/>
                  <columnExists tableName="runs" columnName="loss"/>
                  <indexExists indexName="by_start"/>
                  <primaryKeyExists tableName="runs"/>
                  <foreignKeyConstraintExists foreignKeyTableName="runs" foreignKeyName="of_model"/>
                  <viewExists viewName="names"/>
                  <sequenceExists sequenceName="tickets"/>
                  <not><tableExists tableName="missing"/></not>
                </preConditions>
                <addColumn tableName="runs"><column name="done" type="boolean" defaultValueBoolean="false"/></addColumn>
              </changeSet>
            </databaseChangeLog>""";
    private static final String LOG = "SELECT string_agg(id || ' ' || exectype, ', ' ORDER BY orderexecuted)"
            + " FROM databasechangelog";

    private interface Step {
        void run(Liquibase liquibase) throws Exception;
    }

    @TempDir
    private Path directory;
    private String url;

    @BeforeAll
    static void turnOffAnalytics() {
        System.setProperty("liquibase.analytics.enabled", "false");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void updatesComparesRollsBackAndDrops(boolean withPgJdbc) throws Exception {
        Files.writeString(directory.resolve("changes.xml"), CHANGES);
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            String postgres = "jdbc:postgresql://" + server.postgresAddress() + "/default?user=ada&connectTimeout=0";
            url = withPgJdbc
                    ? postgres
                    : "jdbc:nokv://" + server.jdbcAddress() + "/default?user=ada";

            run(Liquibase::update);
            assertEquals("tables EXECUTED, tag EXECUTED, guarded EXECUTED", text(LOG));
            run(liquibase -> assertEquals(List.of(),
                    liquibase.listUnrunChangeSets(new Contexts(), new LabelExpression())));

            run(liquibase -> {
                Table runs = SnapshotGeneratorFactory.getInstance()
                        .createSnapshot(new Table(null, null, "runs"), liquibase.getDatabase());
                assertEquals(List.of("uuid", "int8", "timestamptz", "numeric", "float4", "bool"),
                        runs.getColumns().stream().map(column -> column.getType().getTypeName()).toList());
                try (Database other = open(postgres)) {
                    DiffResult diff = liquibase.diff(other, liquibase.getDatabase(), CompareControl.STANDARD);
                    assertEquals(List.of(Set.of(), Set.of(), Map.of()),
                            List.of(diff.getMissingObjects(), diff.getUnexpectedObjects(), diff.getChangedObjects()));
                }
            });

            run(liquibase -> liquibase.rollback("v1", ""));
            assertEquals("0", text("SELECT count(*) FROM information_schema.columns WHERE column_name = 'done'"));

            run(Liquibase::dropAll);
            assertEquals("0", text("SELECT count(*) FROM pg_class WHERE relnamespace = 'public'::regnamespace"));
        }
    }

    private static Database open(String url) throws Exception {
        return DatabaseFactory.getInstance()
                .findCorrectDatabaseImplementation(new JdbcConnection(DriverManager.getConnection(url)));
    }

    private void run(Step step) throws Exception {
        try (Liquibase liquibase = new Liquibase("changes.xml", new DirectoryResourceAccessor(directory), open(url))) {
            step.run(liquibase);
        }
    }

    private String text(String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                ResultSet row = connection.createStatement().executeQuery(query)) {
            assertTrue(row.next());
            return row.getString(1);
        }
    }
}
