package io.nokv.hadoop.spark;

import io.nokv.fsmeta.api.VersionLease;
import io.nokv.hadoop.SqlServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchFunctionException;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.FunctionCatalog;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.NamespaceChange;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.StagingTableCatalog;
import org.apache.spark.sql.connector.catalog.SupportsNamespaces;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.catalog.functions.UnboundFunction;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.apache.spark.util.SerializableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Spark's catalog of one database. Its namespaces are the mounts, and their tables are {@link TableName#BUILT_IN} and the permanent tables.
 */
@SuppressWarnings("NullAway.Init") // Spark calls initialize first.
public final class NokvCatalog implements StagingTableCatalog, SupportsNamespaces, FunctionCatalog {
    private static final String NO_MOUNT = "3D000";
    /** The properties that Spark adds by itself. */
    private static final Set<String> IGNORED_PROPERTIES = Set.of(TableCatalog.PROP_OWNER, TableCatalog.PROP_PROVIDER);

    private String name;
    private String host;
    private CatalogOptions options;
    private QueryVersions versions;

    @Override
    public void initialize(String catalog, CaseInsensitiveStringMap given) {
        SparkSession session = SparkSession.active();
        try {
            options = CatalogOptions.read(catalog, given, session.sessionState().newHadoopConf());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        name = catalog;
        host = given.getOrDefault("host", catalog);
        versions = new QueryVersions(options, session.sparkContext());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String[] defaultNamespace() {
        return new String[]{"default"};
    }

    /** Returns the result of work in a mount, or {@code ifMissing} if the namespace is no mount. */
    private <T> T inMount(String[] namespace, String action, T ifMissing, SqlServers.Work<T> work) {
        try {
            return namespace.length == 1 ? options.servers().call(namespace[0], work) : ifMissing;
        } catch (SQLException e) {
            if (NO_MOUNT.equals(e.getSQLState())) {
                return ifMissing;
            }
            throw Sql.failure(action + " at " + options.servers(), e);
        }
    }

    private static TableName nameOf(Identifier table) {
        return new TableName(String.join(".", table.namespace()), table.name());
    }

    private List<SqlColumn> describe(Identifier table, @Nullable String asOf) {
        return inMount(table.namespace(), "describe table " + nameOf(table), List.of(), connection -> {
            if (asOf != null) {
                Sql.pin(connection, asOf);
            }
            return nameOf(table).describe(connection);
        });
    }

    private Table load(Identifier table, @Nullable String asOf) throws NoSuchTableException {
        List<SqlColumn> columns = describe(table, asOf);
        if (columns.isEmpty()) {
            if (asOf == null
                    && inMount(table.namespace(), "describe table " + nameOf(table), false, nameOf(table)::isView)) {
                throw new UnsupportedOperationException(
                        nameOf(table) + " is a view, and the Spark catalog has only tables;"
                                + " query its tables, or read it with Spark's JDBC source");
            }
            throw new NoSuchTableException(table);
        }
        return new NokvTable(options, versions, nameOf(table), columns,
                nameOf(table).isBuiltIn()
                        ? inMount(table.namespace(), "describe table " + nameOf(table), List.of(),
                                nameOf(table)::systemColumns)
                        : List.of(),
                asOf);
    }

    @Override
    public Table loadTable(Identifier table) throws NoSuchTableException {
        return load(table, null);
    }

    @Override
    public Table loadTable(Identifier table, String version) throws NoSuchTableException {
        if (version.isEmpty()) {
            throw new IllegalArgumentException("the version of table " + table + " is empty; pass a label or a number");
        }
        return load(table, version);
    }

    @Override
    public Table loadTable(Identifier table, long micros) throws NoSuchTableException {
        return load(table, Instant.ofEpochMilli(Math.floorDiv(micros, 1_000)).toString());
    }

    @Override
    public Identifier[] listTables(String[] namespace) throws NoSuchNamespaceException {
        return inMount(namespace, "list the tables", Optional.<List<String>>empty(),
                connection -> Optional.of(TableName.permanent(connection)))
                .map(own -> Stream.concat(TableName.BUILT_IN.stream(), own.stream())
                        .filter(table -> !VersionLease.isStagingTable(table))
                        .map(table -> Identifier.of(namespace, table))
                        .toArray(Identifier[]::new))
                .orElseThrow(() -> new NoSuchNamespaceException(namespace));
    }

    private static List<SqlColumn> columnsOf(TableInfo table) {
        if (table.partitions().length > 0 || table.constraints().length > 0
                || !IGNORED_PROPERTIES.containsAll(table.properties().keySet())) {
            throw inSql("create a table with partitions, constraints or properties");
        }
        return Stream.of(table.schema().fields()).map(SqlColumn::ofSpark).toList();
    }

    @Override
    public Table createTable(Identifier table, TableInfo info)
            throws TableAlreadyExistsException, NoSuchNamespaceException {
        stageCreate(table, info).commitStagedChanges();
        return new NokvTable(options, versions, nameOf(table), describe(table, null), List.of(), null);
    }

    @Override
    public StagedTable stageCreate(Identifier table, TableInfo info)
            throws TableAlreadyExistsException, NoSuchNamespaceException {
        if (tableExists(table)) {
            throw new TableAlreadyExistsException(table);
        }
        return stageNew(table, info);
    }

    private StagedTable stageNew(Identifier table, TableInfo info) throws NoSuchNamespaceException {
        loadNamespaceMetadata(table.namespace());
        return new PendingTable(new StagedWrite(versions, nameOf(table), columnsOf(info), StagedWrite.Mode.CREATE));
    }

    @Override
    public StagedTable stageReplace(Identifier table, TableInfo info) throws NoSuchTableException {
        List<SqlColumn> existing = describe(table, null);
        if (existing.isEmpty()) {
            throw new NoSuchTableException(table);
        }
        return stageOverwrite(table, info, existing);
    }

    @Override
    public StagedTable stageCreateOrReplace(Identifier table, TableInfo info) throws NoSuchNamespaceException {
        List<SqlColumn> existing = describe(table, null);
        return existing.isEmpty() ? stageNew(table, info) : stageOverwrite(table, info, existing);
    }

    /** Replaces only the rows, because a new table would lose the grants, indexes and constraints. */
    private StagedTable stageOverwrite(Identifier table, TableInfo info, List<SqlColumn> existing) {
        Map<String, SqlColumn> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        existing.forEach(column -> byName.put(column.name(), column));
        List<SqlColumn> given = columnsOf(info);
        List<SqlColumn> matched = given.stream().map(column -> byName.remove(column.name()))
                .filter(Objects::nonNull).toList();
        if (!byName.isEmpty() || matched.size() != info.columns().length) {
            throw new UnsupportedOperationException(
                    "cannot replace table " + nameOf(table) + " by one with other columns,"
                            + " because it would lose its grants, indexes and constraints; drop it first");
        }
        for (int i = 0; i < given.size(); i++) {
            if (!matched.get(i).holds(given.get(i))) {
                throw new UnsupportedOperationException("cannot replace table " + nameOf(table) + ": its column "
                        + matched.get(i).name() + " of type "
                        + matched.get(i).sqlType() + " cannot hold the values of type " + given.get(i).sparkType().sql()
                        + "; cast them, alter the column, or drop the table first");
            }
        }
        return new PendingTable(new StagedWrite(versions, nameOf(table), matched, StagedWrite.Mode.REPLACE));
    }

    @Override
    public boolean dropTable(Identifier table) {
        return tableExists(table) && inMount(table.namespace(), "drop table " + nameOf(table), false, connection -> {
            Sql.execute(connection,
                    "DROP TABLE " + (nameOf(table).isBuiltIn() ? "" : "IF EXISTS ")
                            + nameOf(table).exact(connection).sql());
            return true;
        });
    }

    @Override
    public Table alterTable(Identifier table, TableChange... changes) {
        throw inSql("alter a table");
    }

    @Override
    public void renameTable(Identifier from, Identifier to) {
        throw inSql("rename a table");
    }

    @Override
    public String[][] listNamespaces() {
        try {
            return options.servers()
                    .call(null, connection -> Sql.values(connection, "SELECT datname FROM pg_catalog.pg_database"))
                    .stream().map(mount -> new String[]{mount}).toArray(String[][]::new);
        } catch (SQLException e) {
            throw Sql.failure("list the mounts at " + options.servers(), e);
        }
    }

    @Override
    public String[][] listNamespaces(String[] namespace) throws NoSuchNamespaceException {
        if (namespace.length == 0) {
            return listNamespaces();
        }
        loadNamespaceMetadata(namespace);
        return new String[0][];
    }

    @Override
    public Map<String, String> loadNamespaceMetadata(String[] namespace) throws NoSuchNamespaceException {
        if (!inMount(namespace, "connect", false, connection -> true)) {
            throw new NoSuchNamespaceException(namespace);
        }
        return Map.of();
    }

    @Override
    public void createNamespace(String[] namespace, Map<String, String> metadata) {
        throw inSql("create a mount");
    }

    @Override
    public void alterNamespace(String[] namespace, NamespaceChange... changes) {
        throw inSql("alter a mount");
    }

    @Override
    public boolean dropNamespace(String[] namespace, boolean cascade) {
        throw inSql("drop a mount");
    }

    @Override
    public Identifier[] listFunctions(String[] namespace) {
        return new Identifier[]{Identifier.of(namespace, ReadFile.NAME)};
    }

    @Override
    public UnboundFunction loadFunction(Identifier function) throws NoSuchFunctionException {
        if (!function.name().equalsIgnoreCase(ReadFile.NAME)) {
            throw new NoSuchFunctionException(function);
        }
        return new ReadFile(host, new SerializableConfiguration(SparkSession.active().sessionState().newHadoopConf()));
    }

    private static UnsupportedOperationException inSql(String action) {
        return new UnsupportedOperationException("the Spark catalog cannot " + action + "; use NoKV's own SQL");
    }
}
