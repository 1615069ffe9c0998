package io.nokv.sql.avatica;

import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlSession;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.remote.ProtobufMeta;

/** The calls behind DatabaseMetaData. What the namespace has nothing of (procedures, privileges) is an empty answer. */
abstract class MetadataCalls implements ProtobufMeta {
    /** As the only entry of getTables' type list: the rows of getPrimaryKeys for the named table. */
    public static final String PRIMARY_KEYS = "nokv:primary-keys";
    /** As the only entry of getTables' type list: the rows of getIndexInfo for the named table, with catalog {@link #UNIQUE} of unique ones. */
    public static final String INDEX_INFO = "nokv:index-info";
    public static final String UNIQUE = "unique";
    /** As the only entry of getTables' type list: the rows of getFunctions for the name pattern. */
    public static final String FUNCTIONS = "nokv:functions";

    /** As the only entry of getTables' type list: the rows of getCrossReference. The catalog names the parent, and the table the child. */
    public static final String FOREIGN_KEYS = "nokv:foreign-keys";
    /** As the only entry of getTables' type list: the rows of getPseudoColumns. The catalog is the pattern of the columns. */
    private static final String PSEUDO_COLUMNS = "nokv:pseudo-columns";
    /** As the only entry of getTables' type list: one row with the status of the session. */
    private static final String SESSION = "nokv:session";
    /** As the only entry of getTables' type list: one row with the mount of the session. */
    private static final String MOUNT = "nokv:mount";
    /** As the only entry of getTables' type list: one row with {@code application_name}. A catalog {@code =NAME} sets it first. */
    private static final String APPLICATION_NAME = "nokv:application-name";
    /** As the only entry of getTables' type list: one row with the result of {@code continueText}. The catalog is {@code last} or null. */
    private static final String CONTINUE_TEXT = "nokv:continue-text";

    /** Runs {@code work} in the connection's turn, with failures translated. */
    abstract <T> T on(String connectionId, Function<ClientConnection, T> work);

    private MetaResultSet list(ConnectionHandle ch, ListLayout layout, Function<SqlCatalog, List<List<Object>>> query) {
        return on(ch.id, c -> answer(c, layout.columns(), query.apply(c.session.catalog())));
    }

    private static MetaResultSet row(ClientConnection c, ListLayout layout, Object... values) {
        return answer(c, layout.columns(), List.of(Arrays.asList(values)));
    }

    /** Reads nothing from the database, and starts no transaction. */
    private static MetaResultSet status(ClientConnection c) {
        SqlSession session = c.session;
        return row(c, ListLayout.STATUS, session.autoCommit(), session.inTransaction(),
                session.holdsLocks() || session.hasObjects(), session.zone().getId(),
                session.autoCommit() + " " + session.readOnly() + " " + new TreeMap<>(session.settings()));
    }

    private static MetaResultSet answer(ClientConnection c, List<ColumnMetaData> columns, List<List<Object>> rows) {
        Signature signature = new Signature(columns, "", List.of(), Map.of(), CursorFactory.LIST,
                StatementType.SELECT);
        return MetaResultSet.create(c.id, c.nextStatementId(), true, signature,
                new Frame(0, true, new ArrayList<>(rows)));
    }

    /** No rows, with one column, as nothing reads it. */
    private MetaResultSet none(ConnectionHandle ch, String column) {
        List<ColumnMetaData> columns = List
                .of(org.apache.calcite.avatica.MetaImpl.columnMetaData(column, 0, String.class, true));
        return on(ch.id, c -> answer(c, columns, List.of()));
    }

    @Override
    public MetaResultSet getTables(ConnectionHandle ch, String catalog, Pat schema, Pat table, List<String> types) {
        if (types != null && types.size() == 1) {
            switch (types.get(0)) {
                case PRIMARY_KEYS -> {
                    return getPrimaryKeys(ch, catalog, schema.s, table.s);
                }
                case INDEX_INFO -> {
                    return getIndexInfo(ch, catalog, schema.s, table.s, UNIQUE.equals(catalog), true);
                }
                case FOREIGN_KEYS -> {
                    return list(ch, ListLayout.FOREIGN_KEYS, m -> m.foreignKeys(schema.s, catalog, table.s));
                }
                case PSEUDO_COLUMNS -> {
                    return getPseudoColumns(ch, null, schema, table, Pat.of(catalog));
                }
                case SESSION -> {
                    return on(ch.id, MetadataCalls::status);
                }
                case MOUNT -> {
                    return on(ch.id, c -> row(c, ListLayout.TEXT_VALUE, c.session.mount()));
                }
                case APPLICATION_NAME -> {
                    return on(ch.id, c -> {
                        if (catalog != null && catalog.startsWith("=")) {
                            c.session.setApplicationName(catalog.substring(1));
                        }
                        return row(c, ListLayout.TEXT_VALUE, c.session.applicationName());
                    });
                }
                case CONTINUE_TEXT -> {
                    return on(ch.id,
                            c -> row(c, ListLayout.BOOLEAN_VALUE, c.session.continueText("last".equals(catalog))));
                }
                case FUNCTIONS -> {
                    return getFunctions(ch, catalog, schema, table);
                }
                default -> {
                    // An ordinary type of table.
                }
            }
        }
        return list(ch, ListLayout.TABLES, m -> m.tables(schema.s, table.s, types));
    }

    @Override
    public MetaResultSet getColumns(ConnectionHandle ch, String catalog, Pat schema, Pat table, Pat column) {
        return list(ch, ListLayout.COLUMNS, m -> m.columns(schema.s, table.s, column.s));
    }

    @Override
    public MetaResultSet getSchemas(ConnectionHandle ch, String catalog, Pat schema) {
        return list(ch, ListLayout.SCHEMAS, m -> m.schemas(schema.s));
    }

    @Override
    public MetaResultSet getCatalogs(ConnectionHandle ch) {
        return list(ch, ListLayout.CATALOGS, _ -> List.of());
    }

    @Override
    public MetaResultSet getTableTypes(ConnectionHandle ch) {
        return list(ch, ListLayout.TABLE_TYPES, SqlCatalog::tableTypes);
    }

    @Override
    public MetaResultSet getTypeInfo(ConnectionHandle ch) {
        return list(ch, ListLayout.TYPES, SqlCatalog::types);
    }

    @Override
    public MetaResultSet getPrimaryKeys(ConnectionHandle ch, String catalog, String schema, String table) {
        return list(ch, ListLayout.PRIMARY_KEYS, m -> m.primaryKeys(schema, table));
    }

    @Override
    public MetaResultSet getIndexInfo(ConnectionHandle ch, String catalog, String schema, String table, boolean unique,
            boolean approximate) {
        return list(ch, ListLayout.INDEXES, m -> m.indexes(schema, table, unique));
    }

    @Override
    public MetaResultSet getFunctions(ConnectionHandle ch, String catalog, Pat schema, Pat name) {
        return list(ch, ListLayout.FUNCTIONS, m -> m.functions(schema.s, name.s));
    }

    @Override
    public MetaResultSet getProcedures(ConnectionHandle ch, String catalog, Pat schema, Pat name) {
        return none(ch, "PROCEDURE_NAME");
    }

    @Override
    public MetaResultSet getProcedureColumns(ConnectionHandle ch, String catalog, Pat schema, Pat name, Pat column) {
        return none(ch, "PROCEDURE_NAME");
    }

    @Override
    public MetaResultSet getColumnPrivileges(ConnectionHandle ch, String catalog, String schema, String table,
            Pat column) {
        return none(ch, "COLUMN_NAME");
    }

    @Override
    public MetaResultSet getTablePrivileges(ConnectionHandle ch, String catalog, Pat schema, Pat table) {
        return none(ch, "TABLE_NAME");
    }

    @Override
    public MetaResultSet getBestRowIdentifier(ConnectionHandle ch, String catalog, String schema, String table,
            int scope, boolean nullable) {
        return none(ch, "COLUMN_NAME");
    }

    @Override
    public MetaResultSet getVersionColumns(ConnectionHandle ch, String catalog, String schema, String table) {
        return none(ch, "COLUMN_NAME");
    }

    @Override
    public MetaResultSet getImportedKeys(ConnectionHandle ch, String catalog, String schema, String table) {
        return list(ch, ListLayout.FOREIGN_KEYS, m -> m.foreignKeys(schema, null, table));
    }

    @Override
    public MetaResultSet getExportedKeys(ConnectionHandle ch, String catalog, String schema, String table) {
        return list(ch, ListLayout.FOREIGN_KEYS, m -> m.foreignKeys(schema, table, null));
    }

    @Override
    public MetaResultSet getCrossReference(ConnectionHandle ch, String parentCatalog, String parentSchema,
            String parentTable, String foreignCatalog, String foreignSchema, String foreignTable) {
        return list(ch, ListLayout.FOREIGN_KEYS, m -> m.foreignKeys(foreignSchema, parentTable, foreignTable));
    }

    @Override
    public MetaResultSet getUDTs(ConnectionHandle ch, String catalog, Pat schema, Pat type, int[] types) {
        return none(ch, "TYPE_NAME");
    }

    @Override
    public MetaResultSet getSuperTypes(ConnectionHandle ch, String catalog, Pat schema, Pat type) {
        return none(ch, "TYPE_NAME");
    }

    @Override
    public MetaResultSet getSuperTables(ConnectionHandle ch, String catalog, Pat schema, Pat table) {
        return none(ch, "TABLE_NAME");
    }

    @Override
    public MetaResultSet getAttributes(ConnectionHandle ch, String catalog, Pat schema, Pat type, Pat attribute) {
        return none(ch, "ATTR_NAME");
    }

    @Override
    public MetaResultSet getClientInfoProperties(ConnectionHandle ch) {
        return none(ch, "NAME");
    }

    @Override
    public MetaResultSet getFunctionColumns(ConnectionHandle ch, String catalog, Pat schema, Pat function, Pat column) {
        return none(ch, "COLUMN_NAME");
    }

    @Override
    public MetaResultSet getPseudoColumns(ConnectionHandle ch, String catalog, Pat schema, Pat table, Pat column) {
        return list(ch, ListLayout.PSEUDO_COLUMNS, m -> m.pseudoColumns(schema.s, table.s, column.s));
    }
}
