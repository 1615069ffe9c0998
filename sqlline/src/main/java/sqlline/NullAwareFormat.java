package sqlline;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.StringJoiner;

/** CSV in which NULL is an empty field without quotes, as {@code COPY} reads it. Every other value is in quotes. */
final class NullAwareFormat extends SeparatedValuesOutputFormat {
    /** The text of NULL while a result is printed. No text of a database has the character 0. */
    private static final String NULL = "\0null";

    private NullAwareFormat(SqlLine line, String separator, char quote) {
        super(line, separator, quote);
    }

    /** Returns the replacement of the shell's current format. */
    static NullAwareFormat like(SeparatedValuesOutputFormat format, SqlLine line) {
        SqlLineOpts options = line.getOpts();
        return options.getOutputFormat().equals("csv")
                ? new NullAwareFormat(line, options.getCsvDelimiter(), options.getCsvQuoteCharacter())
                : new NullAwareFormat(line, format.separator, format.quoteCharacter);
    }

    /** Prints a result, and returns the number of its rows. A word that the user has chosen for NULL is printed as a value. */
    int print(ResultSet rows, DispatchCallback callback) throws SQLException {
        SqlLineOpts options = sqlLine.getOpts();
        boolean marksNulls = options.isDefault(BuiltInProperty.NULL_VALUE);
        if (marksNulls) {
            options.set(BuiltInProperty.NULL_VALUE, NULL);
        }
        try {
            return print(options.getIncremental()
                    ? new IncrementalRows(sqlLine, rows, callback)
                    : new BufferedRows(sqlLine, rows));
        } finally {
            if (marksNulls) {
                options.set(BuiltInProperty.NULL_VALUE, BuiltInProperty.NULL_VALUE.defaultValue());
            }
        }
    }

    @Override
    void printRow(Rows rows, Rows.Row header, Rows.Row row) {
        String quote = String.valueOf(quoteCharacter);
        StringJoiner line = new StringJoiner(separator);
        for (String value : row.values) {
            line.add(value == null || value.equals(NULL) ? "" : quote + value.replace(quote, quote + quote) + quote);
        }
        sqlLine.output(line.toString());
    }
}
