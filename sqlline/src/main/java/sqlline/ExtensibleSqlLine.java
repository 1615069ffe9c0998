package sqlline;

import java.io.PrintStream;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A {@link SqlLine} whose subclasses can change the values of a result before they are formatted. */
public abstract class ExtensibleSqlLine extends SqlLine {
    /** Returns the result set that is printed in place of {@code rows}. */
    protected abstract ResultSet beforePrinting(ResultSet rows);

    /** Consumes a result instead of printing it, and returns the number of rows; or returns -1 if it is to be printed. */
    protected long divert(ResultSet rows) throws SQLException {
        return -1;
    }

    @Override
    final int print(ResultSet rows, DispatchCallback callback) throws SQLException {
        long diverted = divert(rows);
        return diverted >= 0
                ? (int) Math.min(diverted, Integer.MAX_VALUE)
                : super.print(beforePrinting(rows), callback);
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
