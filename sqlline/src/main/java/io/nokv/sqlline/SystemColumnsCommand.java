package io.nokv.sqlline;

import io.nokv.jdbc.SearchPathCatalog;
import io.nokv.jdbc.SessionStatus;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import sqlline.AbstractCommandHandler;
import sqlline.DispatchCallback;

/** The command {@code !systemcolumns [[SCHEMA.]TABLE]}, which lists the columns that {@code *} and {@code !columns} omit. */
final class SystemColumnsCommand extends AbstractCommandHandler {
    private final NokvSqlLine line;

    SystemColumnsCommand(NokvSqlLine line) {
        super(line, new String[]{"systemcolumns"}, "List the system columns of all tables, or of the specified table",
                List.of());
        this.line = line;
    }

    @Override
    public void execute(String command, DispatchCallback callback) {
        callback.setToFailure();
        String name = command.replaceFirst("^\\S+", "").replaceAll("[\";]", "").strip();
        int dot = name.indexOf('.');
        String schema = dot < 0 ? null : name.substring(0, dot);
        String table = name.isEmpty() ? "%" : name.substring(dot + 1);
        Connection connection = line.currentConnection();
        try {
            if (connection == null || SessionStatus.of(connection) == null) {
                line.error("!systemcolumns needs a connection to NoKV");
                return;
            }
            DatabaseMetaData catalog = SearchPathCatalog.of(connection);
            try (ResultSet tables = catalog.getTables(null, schema, table, null);
                    ResultSet columns = catalog.getPseudoColumns(null, schema, table, "%")) {
                if (tables.next()) {
                    line.printRows(columns, callback);
                    callback.setToSuccess();
                } else {
                    line.error("table " + name + " does not exist; !tables lists the tables");
                }
            }
        } catch (SQLException e) {
            line.error(e);
        }
    }
}
