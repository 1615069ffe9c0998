package sqlline;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.stream.IntStream;

/** The format {@code table}, which prints a result vertically instead if its first rows are too wide for the terminal. */
final class FittedTableFormat implements OutputFormat {
    /** Each column has a border and two spaces. */
    private static final int COLUMN_PADDING = 3;

    private final SqlLine line;
    private final ResultSet result;
    private final int maxWidth;

    FittedTableFormat(SqlLine line, ResultSet result, int maxWidth) {
        this.line = line;
        this.result = result;
        this.maxWidth = maxWidth;
    }

    @Override
    public int print(Rows rows) {
        rows.normalizeWidths(line.getOpts().getMaxColumnWidth());
        Rows.Row header = rows.next();
        int width = IntStream.of(header.sizes).map(size -> size + COLUMN_PADDING).sum() + 1;
        // A single column, such as a plan, is no narrower in the other format.
        OutputFormat format = width > maxWidth && header.sizes.length > 1
                ? new VerticalOutputFormat(line)
                : new TableOutputFormat(line);
        try {
            return format.print(new WithHeader(header, rows));
        } catch (SQLException e) {
            throw new WrappedSqlException(e);
        }
    }

    /** The rows of a result, starting again with the header that was already read. */
    private final class WithHeader extends Rows {
        private final Rows.Row header;
        private final Rows rest;
        private boolean isAtHeader = true;

        WithHeader(Rows.Row header, Rows rest) throws SQLException {
            super(line, result);
            this.header = header;
            this.rest = rest;
        }

        @Override
        public boolean hasNext() {
            return isAtHeader || rest.hasNext();
        }

        @Override
        public Rows.Row next() {
            Rows.Row row = isAtHeader ? header : rest.next();
            isAtHeader = false;
            return row;
        }

        @Override
        void normalizeWidths(int maxColumnWidth) {
            // The rows have their widths already.
        }
    }
}
