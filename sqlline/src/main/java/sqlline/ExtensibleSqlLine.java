package sqlline;

import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A {@link SqlLine} whose subclasses can intercept commands, and change the values of a result before they are formatted. */
public abstract class ExtensibleSqlLine extends SqlLine {
    private static final class ResultAbandonedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private boolean isPrinting;

    /** Returns the result set that is printed in place of {@code rows}. */
    protected abstract ResultSet beforePrinting(ResultSet rows) throws SQLException;

    /** Handles an input of the terminal or a command of a script, usually with {@link #executeDirectly}. */
    protected abstract void execute(String input, DispatchCallback callback);

    /** Returns whether a table that is too wide for the terminal is printed vertically. */
    protected abstract boolean fitsTables();

    /** Returns the metadata that commands such as {@code !tables} print. */
    protected abstract DatabaseMetaData catalogOf(Connection connection) throws SQLException;

    @Override
    final DatabaseMetaData getDatabaseMetaData() {
        Connection current = currentConnection();
        try {
            return current == null ? super.getDatabaseMetaData() : catalogOf(current);
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Override
    final void dispatch(String input, DispatchCallback callback) {
        if (input == null) {
            setExit(true);
        } else {
            execute(input, callback);
        }
    }

    /** Executes an input as sqlline does. */
    public final void executeDirectly(String input, DispatchCallback callback) {
        super.dispatch(input, callback);
    }

    /** Returns the current connection, or null if there is none. */
    public final @Nullable Connection currentConnection() {
        return getDatabaseConnection() == null ? null : getDatabaseConnection().connection;
    }

    /** Replaces the current connection by a new one. */
    public final Connection reconnect() throws SQLException {
        getDatabaseConnection().close();
        return getDatabaseConnection().getConnection();
    }

    /** Prints a result in the current format. */
    public final void printRows(ResultSet rows, DispatchCallback callback) throws SQLException {
        print(rows, callback);
    }

    /** Consumes a result instead of printing it, and returns the number of rows; or returns -1 if it is to be printed. */
    protected long divert(ResultSet rows) throws SQLException {
        return -1;
    }

    @Override
    final int print(ResultSet rows, DispatchCallback callback) throws SQLException {
        long diverted = divert(rows);
        if (diverted >= 0) {
            return (int) Math.min(diverted, Integer.MAX_VALUE);
        }
        isPrinting = true;
        try {
            ResultSet printed = beforePrinting(rows);
            if (getOutputFormats().get(getOpts().getOutputFormat()) instanceof SeparatedValuesOutputFormat format) {
                return NullAwareFormat.like(format, this).print(printed, callback);
            }
            int width = fitsTables() && getTerminal() != null ? getTerminal().getWidth() : 0;
            return width > 0 && getOpts().getOutputFormat().equals("table") && !getOpts().getIncremental()
                    ? new FittedTableFormat(this, printed, width).print(new BufferedRows(this, printed))
                    : super.print(printed, callback);
        } catch (ResultAbandonedException _) {
            return 0;
        } finally {
            isPrinting = false;
            flushResult(getOutputStream());
        }
    }

    /** Sends the rows that {@link #mayBufferRows} has held back. */
    protected abstract void flushResult(PrintStream output);

    /** Returns whether a result is being printed whose reader does not need each row at once. */
    public final boolean mayBufferRows() {
        return isPrinting && !getOpts().getIncremental();
    }

    /** Stops printing the current result, if there is one. Its statement still succeeds. Only the methods that write the output may call this. */
    protected final void abandonResult() {
        if (isPrinting) {
            throw new ResultAbandonedException();
        }
    }

    protected final PrintStream standardOutput() {
        return getOutputStream();
    }

    /** Returns whether {@code stream} is the error stream. */
    protected final boolean isErrorStream(PrintStream stream) {
        return stream.equals(getErrorStream());
    }

    /** Returns a format that puts every field in double quotes and separates the fields with {@code separator}. */
    public static OutputFormat separatedValues(SqlLine line, String separator) {
        return new SeparatedValuesOutputFormat(line, separator);
    }
}
