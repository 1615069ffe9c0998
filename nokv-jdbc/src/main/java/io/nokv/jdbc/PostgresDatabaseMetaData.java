package io.nokv.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metadata of a connection. Its lists come from pg_catalog, and equal those of pgJDBC. */
final class PostgresDatabaseMetaData extends NokvDatabaseMetaData {
    private static final List<String> TABLE_TYPES = List.of("INDEX", "SEQUENCE", "SYSTEM TABLE", "SYSTEM VIEW", "TABLE",
            "TEMPORARY INDEX", "TEMPORARY SEQUENCE", "TEMPORARY TABLE", "TEMPORARY VIEW", "VIEW");
    private static final int MAX_NAME_LENGTH = 63;
    private static final int MAX_INDEX_KEYS = 32;

    private final NokvConnection connection;
    private final RelationLists relations;
    private final TypeAndFunctionLists typesAndFunctions;

    PostgresDatabaseMetaData(NokvConnection connection) {
        super(connection);
        this.connection = connection;
        relations = new RelationLists(connection);
        typesAndFunctions = new TypeAndFunctionLists(connection);
    }

    private ResultSet empty(String layout) throws SQLException {
        return CatalogQuery.result(connection, layout, List.of());
    }

    @Override
    public ResultSet getCatalogs() throws SQLException {
        return new CatalogQuery(connection,
                "SELECT datname AS \"TABLE_CAT\" FROM pg_catalog.pg_database WHERE datallowconn").run("1");
    }

    @Override
    public ResultSet getSchemas() throws SQLException {
        return getSchemas(null, null);
    }

    @Override
    public ResultSet getSchemas(@Nullable String catalog, @Nullable String schema) throws SQLException {
        return new CatalogQuery(connection, "SELECT nspname AS \"TABLE_SCHEM\", current_database() AS \"TABLE_CATALOG\""
                + " FROM pg_catalog.pg_namespace WHERE true").andCatalog(catalog).andSchema("nspname LIKE ?", schema)
                .run("1");
    }

    @Override
    public ResultSet getTableTypes() throws SQLException {
        return CatalogQuery.result(connection, "TABLE_TYPE",
                TABLE_TYPES.stream().map(type -> CatalogQuery.row(type)).toList());
    }

    @Override
    public ResultSet getTables(String catalog, String schema, String table, String[] types) throws SQLException {
        return relations.tables(catalog, schema, table, types);
    }

    @Override
    public ResultSet getColumns(String catalog, String schema, String table, String column) throws SQLException {
        return relations.columns(catalog, schema, table, column);
    }

    @Override
    public ResultSet getPrimaryKeys(String catalog, String schema, String table) throws SQLException {
        return relations.primaryKeys(catalog, schema, table);
    }

    @Override
    public ResultSet getBestRowIdentifier(String catalog, String schema, String table, int scope, boolean nullable)
            throws SQLException {
        return relations.rowIdentifier(catalog, schema, table, scope);
    }

    @Override
    public ResultSet getVersionColumns(String catalog, String schema, String table) throws SQLException {
        return empty(RelationLists.ROW_IDENTIFIER_LAYOUT);
    }

    @Override
    public ResultSet getImportedKeys(String catalog, String schema, String table) throws SQLException {
        return relations.foreignKeys(null, null, null, catalog, schema, table);
    }

    @Override
    public ResultSet getExportedKeys(String catalog, String schema, String table) throws SQLException {
        return relations.foreignKeys(catalog, schema, table, null, null, null);
    }

    @Override
    public ResultSet getCrossReference(String catalog, String schema, String table, String childCatalog,
            String childSchema, String child) throws SQLException {
        return relations.foreignKeys(catalog, schema, table, childCatalog, childSchema, child);
    }

    @Override
    public ResultSet getIndexInfo(String catalog, String schema, String table, boolean unique, boolean approximate)
            throws SQLException {
        return relations.indexes(catalog, schema, table, unique);
    }

    @Override
    public ResultSet getTablePrivileges(String catalog, String schema, String table) throws SQLException {
        return relations.tablePrivileges(catalog, schema, table);
    }

    @Override
    public ResultSet getColumnPrivileges(String catalog, String schema, String table, String column)
            throws SQLException {
        return relations.columnPrivileges(catalog, schema, table, column);
    }

    @Override
    public ResultSet getFunctions(String catalog, String schema, String function) throws SQLException {
        return typesAndFunctions.functions(catalog, schema, function);
    }

    @Override
    public ResultSet getFunctionColumns(String catalog, String schema, String function, String column)
            throws SQLException {
        return typesAndFunctions.parameters(catalog, schema, function, false);
    }

    @Override
    public ResultSet getProcedureColumns(String catalog, String schema, String function, String column)
            throws SQLException {
        return typesAndFunctions.parameters(catalog, schema, function, true);
    }

    @Override
    public ResultSet getProcedures(String catalog, String schema, String procedure) throws SQLException {
        return empty("PROCEDURE_CAT PROCEDURE_SCHEM PROCEDURE_NAME column4 column5 column6 REMARKS"
                + " PROCEDURE_TYPE:int4 SPECIFIC_NAME");
    }

    @Override
    public ResultSet getUDTs(String catalog, String schema, String type, int[] types) throws SQLException {
        return empty("TYPE_CAT TYPE_SCHEM TYPE_NAME CLASS_NAME DATA_TYPE:int4 REMARKS BASE_TYPE:int4");
    }

    @Override
    public ResultSet getTypeInfo() throws SQLException {
        return typesAndFunctions.types();
    }

    @Override
    public int getMaxCatalogNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxSchemaNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxTableNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxColumnNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxCursorNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxProcedureNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxUserNameLength() {
        return MAX_NAME_LENGTH;
    }

    @Override
    public int getMaxColumnsInIndex() {
        return MAX_INDEX_KEYS;
    }

    @Override
    public String getCatalogTerm() {
        return "database";
    }

    @Override
    public String getProcedureTerm() {
        return "function";
    }

    @Override
    public boolean generatedKeyAlwaysReturned() {
        return true;
    }

    @Override
    public boolean storesMixedCaseQuotedIdentifiers() {
        return false;
    }

    @Override
    public boolean supportsMixedCaseQuotedIdentifiers() {
        return true;
    }

    @Override
    public boolean supportsCoreSQLGrammar() {
        return false;
    }

    @Override
    public boolean supportsIntegrityEnhancementFacility() {
        return true;
    }

    @Override
    public boolean supportsStoredFunctionsUsingCallSyntax() {
        return true;
    }

    @Override
    public boolean supportsStoredProcedures() {
        return true;
    }
}
