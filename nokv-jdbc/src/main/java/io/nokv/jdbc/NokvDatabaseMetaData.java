package io.nokv.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.apache.calcite.avatica.AvaticaConnection;
import org.apache.calcite.avatica.AvaticaDatabaseMetaData;
import org.apache.calcite.avatica.AvaticaSpecificDatabaseMetaData;
import org.apache.calcite.avatica.Meta.DatabaseProperty;

/** What the database can do, where Avatica's defaults say otherwise. */
class NokvDatabaseMetaData extends AvaticaDatabaseMetaData {
    private final AvaticaConnection connection;

    NokvDatabaseMetaData(AvaticaConnection connection) {
        super(connection);
        this.connection = connection;
    }

    /** Avatica lets failures of a request through as they are, in any of the methods: here they become SQLExceptions. */
    AvaticaSpecificDatabaseMetaData translatingErrors() {
        return (AvaticaSpecificDatabaseMetaData) Proxy.newProxyInstance(NokvDatabaseMetaData.class.getClassLoader(),
                new Class<?>[]{AvaticaSpecificDatabaseMetaData.class}, (proxy, method, arguments) -> {
                    if (method.getReturnType() == ResultSet.class && connection.isClosed()) {
                        throw Errors.of("08003", 0, "this connection is closed", null);
                    }
                    try {
                        return method.invoke(this, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause() instanceof Exception failure ? Errors.translate(failure) : e.getCause();
                    }
                });
    }

    private Object property(DatabaseProperty property, Object otherwise) throws SQLException {
        return Errors.call(() -> ((NokvConnection) connection).client().getDatabaseProperties(connection.handle))
                .getOrDefault(property, otherwise);
    }

    @Override
    public ResultSet getClientInfoProperties() throws SQLException {
        return ((NokvConnection) connection).clientInfo().describe();
    }

    @Override
    public boolean supportsGetGeneratedKeys() {
        return true;
    }

    @Override
    public String getDatabaseProductName() throws SQLException {
        return String.valueOf(property(DatabaseProperty.GET_DATABASE_PRODUCT_NAME, "NoKV"));
    }

    @Override
    public String getDatabaseProductVersion() throws SQLException {
        return String.valueOf(property(DatabaseProperty.GET_DATABASE_PRODUCT_VERSION, ""));
    }

    @Override
    public int getDatabaseMajorVersion() throws SQLException {
        return part(0);
    }

    @Override
    public int getDatabaseMinorVersion() throws SQLException {
        return part(1);
    }

    private int part(int index) throws SQLException {
        String[] parts = getDatabaseProductVersion().split("[ .-]");
        return index < parts.length && parts[index].matches("\\d{1,6}") ? Integer.parseInt(parts[index]) : 0;
    }

    /** Empty without the property {@code user}. */
    @Override
    public String getUserName() throws SQLException {
        String name = super.getUserName();
        return name == null ? "" : name;
    }

    @Override
    public boolean isReadOnly() throws SQLException {
        return connection.isReadOnly();
    }

    @Override
    public boolean supportsTransactions() {
        return true;
    }

    @Override
    public boolean supportsMultipleTransactions() {
        return true;
    }

    @Override
    public boolean supportsTransactionIsolationLevel(int level) {
        return level == Connection.TRANSACTION_REPEATABLE_READ || level == Connection.TRANSACTION_READ_COMMITTED
                || level == Connection.TRANSACTION_SERIALIZABLE;
    }

    @Override
    public boolean supportsSavepoints() {
        return true;
    }

    @Override
    public int getDefaultTransactionIsolation() throws SQLException {
        return ((NokvConnection) connection).isolation("default_transaction_isolation");
    }

    @Override
    public boolean supportsMultipleResultSets() {
        return true;
    }

    @Override
    public boolean supportsAlterTableWithAddColumn() {
        return true;
    }

    @Override
    public boolean supportsAlterTableWithDropColumn() {
        return true;
    }

    @Override
    public boolean supportsDataDefinitionAndDataManipulationTransactions() {
        return true;
    }

    @Override
    public boolean supportsDataManipulationTransactionsOnly() {
        return false;
    }

    @Override
    public boolean dataDefinitionCausesTransactionCommit() {
        return false;
    }

    @Override
    public boolean supportsResultSetConcurrency(int type, int concurrency) {
        return type == ResultSet.TYPE_FORWARD_ONLY && concurrency == ResultSet.CONCUR_READ_ONLY;
    }

    @Override
    public boolean supportsOpenCursorsAcrossCommit() {
        return true;
    }

    @Override
    public boolean supportsOpenCursorsAcrossRollback() {
        return true;
    }

    @Override
    public boolean supportsOpenStatementsAcrossCommit() {
        return true;
    }

    @Override
    public boolean supportsOpenStatementsAcrossRollback() {
        return true;
    }

    @Override
    public int getResultSetHoldability() {
        return ResultSet.HOLD_CURSORS_OVER_COMMIT;
    }

    @Override
    public boolean supportsResultSetHoldability(int holdability) {
        return holdability == ResultSet.HOLD_CURSORS_OVER_COMMIT;
    }

    @Override
    public boolean supportsCatalogsInDataManipulation() {
        return false;
    }

    @Override
    public boolean supportsCatalogsInTableDefinitions() {
        return false;
    }

    @Override
    public boolean supportsCatalogsInIndexDefinitions() {
        return false;
    }

    @Override
    public boolean supportsCatalogsInPrivilegeDefinitions() {
        return false;
    }

    @Override
    public boolean supportsCatalogsInProcedureCalls() {
        return false;
    }

    @Override
    public boolean supportsSubqueriesInQuantifieds() {
        return true;
    }

    /** A table may be its own correlation name. */
    @Override
    public boolean supportsDifferentTableCorrelationNames() {
        return false;
    }

    /** NULL is last in ascending order and first in descending order. */
    @Override
    public boolean nullsAreSortedHigh() {
        return true;
    }

    @Override
    public boolean nullsAreSortedLow() {
        return false;
    }

    @Override
    public boolean nullsAreSortedAtStart() {
        return false;
    }

    @Override
    public boolean nullsAreSortedAtEnd() {
        return false;
    }

    /** A result is of the moment in which its statement began. */
    @Override
    public boolean ownUpdatesAreVisible(int type) {
        return false;
    }

    @Override
    public boolean ownDeletesAreVisible(int type) {
        return false;
    }

    @Override
    public boolean ownInsertsAreVisible(int type) {
        return false;
    }

    @Override
    public boolean othersUpdatesAreVisible(int type) {
        return false;
    }

    @Override
    public boolean othersDeletesAreVisible(int type) {
        return false;
    }

    @Override
    public boolean othersInsertsAreVisible(int type) {
        return false;
    }

    @Override
    public boolean updatesAreDetected(int type) {
        return false;
    }

    @Override
    public boolean deletesAreDetected(int type) {
        return false;
    }

    @Override
    public boolean insertsAreDetected(int type) {
        return false;
    }

    @Override
    public boolean supportsConvert() {
        return false;
    }

    @Override
    public boolean supportsANSI92IntermediateSQL() {
        return false;
    }

    @Override
    public boolean supportsANSI92FullSQL() {
        return false;
    }

    @Override
    public boolean supportsExtendedSQLGrammar() {
        return false;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Errors.call(() -> super.unwrap(Errors.given(type, "the class to unwrap to")));
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type != null && super.isWrapperFor(type);
    }

    @Override
    public boolean supportsSelectForUpdate() {
        return true;
    }
}
