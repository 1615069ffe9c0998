package io.nokv.jdbc;

import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.Properties;
import java.util.TimeZone;
import org.apache.calcite.avatica.AvaticaConnection;
import org.apache.calcite.avatica.AvaticaFactory;
import org.apache.calcite.avatica.AvaticaSpecificDatabaseMetaData;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.QueryState;
import org.apache.calcite.avatica.UnregisteredDriver;

/** Makes our JDBC objects where Avatica would make its own. */
final class NokvFactory implements AvaticaFactory {
    @Override
    public int getJdbcMajorVersion() {
        return 4;
    }

    @Override
    public int getJdbcMinorVersion() {
        return 2;
    }

    @Override
    public AvaticaConnection newConnection(UnregisteredDriver driver, AvaticaFactory factory, String url,
            Properties info) throws SQLException {
        throw Errors.unsupported("a connection that the driver did not open");
    }

    @Override
    public NokvStatement newStatement(AvaticaConnection connection, Meta.StatementHandle h, int type, int concurrency,
            int holdability) throws SQLException {
        return new NokvStatement((NokvConnection) connection, h, type, concurrency, holdability);
    }

    @Override
    public NokvPreparedStatement newPreparedStatement(AvaticaConnection connection, Meta.StatementHandle h,
            Meta.Signature signature, int type, int concurrency, int holdability) throws SQLException {
        return new NokvPreparedStatement((NokvConnection) connection, h, signature, type, concurrency, holdability);
    }

    @Override
    public NokvResultSet newResultSet(AvaticaStatement statement, QueryState state, Meta.Signature signature,
            TimeZone timeZone, Meta.Frame firstFrame) throws SQLException {
        if (!signature.columns.isEmpty() && !TextType.isUsedBy(signature)) {
            return newResultSet(statement, state, TextLists.convert(signature), timeZone,
                    firstFrame == null ? Meta.Frame.EMPTY : TextLists.convert(firstFrame));
        }
        return new NokvResultSet(statement, state, signature, newResultSetMetaData(statement, signature), timeZone,
                firstFrame);
    }

    @Override
    public AvaticaSpecificDatabaseMetaData newDatabaseMetaData(AvaticaConnection connection) {
        return new PostgresDatabaseMetaData((NokvConnection) connection).translatingErrors();
    }

    @Override
    public ResultSetMetaData newResultSetMetaData(AvaticaStatement statement, Meta.Signature signature) {
        return new NokvResultSetMetaData(statement, signature);
    }
}
