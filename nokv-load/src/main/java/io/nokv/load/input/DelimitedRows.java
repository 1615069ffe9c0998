package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a CSV or TSV file, including the output of {@code hdfs oiv -p Delimited} and the data files of an S3 Inventory. */
final class DelimitedRows implements RowSource {
    private static final List<String> HDFS_COLUMNS = List.of("Path", "Replication", "ModificationTime", "AccessTime",
            "PreferredBlockSize", "BlocksCount", "FileSize", "NSQUOTA", "DSQUOTA", "Permission", "UserName",
            "GroupName");

    private final TextLines lines;
    private final DelimitedRecords records;
    private final InputFormat format;
    private final byte delimiter;
    private final List<String> columns;
    private final List<String> notices = new ArrayList<>();
    /** The cells of the header, which concatenated files repeat. */
    private List<String> header = List.of();
    /** The first cell of the header that is not empty, by which most rows are ruled out without being decoded. */
    private int namedColumn;
    private byte[] namedCell = new byte[0];

    DelimitedRows(TextLines lines, DelimitedLayout layout, InputOptions options) {
        this.lines = lines;
        this.delimiter = layout.delimiter();
        long titleLines = 0;
        for (long line = 1; line < layout.headerLine(); line++) {
            byte[] title = lines.next();
            titleLines += title != null && title.length > 0 ? 1 : 0;
        }
        if (titleLines > 0) {
            notices.add("skipped the title above the header in line " + layout.headerLine());
        }
        boolean padded = false;
        Row row = layout.headerLine() == 0 ? null : new DelimitedRecords(lines, delimiter, options).next();
        if (row != null) {
            header = DelimitedLayout.cells(row);
            namedColumn = (int) header.stream().takeWhile(String::isEmpty).count();
            namedCell = namedColumn < header.size() ? header.get(namedColumn).getBytes(UTF_8) : namedCell;
            padded = !header.isEmpty() && row.values().stream().skip(header.size() == 1 ? 0 : 1)
                    .allMatch(Cells.Padded.class::isInstance);
        }
        this.columns = !options.columns().isEmpty() ? options.columns() : row == null ? List.of("path") : header;
        boolean hdfs = columns.size() >= HDFS_COLUMNS.size()
                && columns.subList(0, HDFS_COLUMNS.size()).equals(HDFS_COLUMNS);
        this.format = hdfs
                ? InputFormat.HDFS
                : !options.format().needsDetection()
                        ? options.format()
                        : delimiter == '\t' ? InputFormat.TSV : InputFormat.CSV;
        InputOptions effective = options;
        if (options.spaces() == InputOptions.Spaces.REJECT) {
            // A program does not pad its output. A padded header shows that the whole file is padded.
            effective = hdfs ? options.with("spaces", "keep") : padded ? options.with("spaces", "trim") : options;
        }
        this.records = new DelimitedRecords(lines, delimiter, effective);
    }

    /** Returns options that also describe an HDFS listing without its header line. */
    static InputOptions forHdfs(TextLines lines, InputOptions options) {
        return lines.start().startsWith("/") && options.columns().isEmpty()
                ? options.with("columns", String.join(",", HDFS_COLUMNS))
                : options;
    }

    @Override
    public InputFormat format() {
        return format;
    }

    @Override
    public List<String> columns() {
        return columns;
    }

    @Override
    public boolean mayHaveDecimalCommas() {
        return delimiter == ';';
    }

    @Override
    public List<String> notices() {
        return notices;
    }

    @Override
    public @Nullable Row next() {
        Row row = records.next();
        while (row != null && repeatsHeader(row)) {
            row = records.next();
        }
        if (row == null || row.error() != null) {
            return row;
        }
        int count = row.values().size();
        while (count > columns.size() && row.get(count - 1) == null) {
            count--;
        }
        while (count < columns.size() && columns.get(count).isEmpty()) {
            count++;
        }
        if (count == columns.size()) {
            return row;
        }
        if (format == InputFormat.HDFS && delimiter != ',' && count > columns.size()) {
            return withJoinedPath(row, row.values().size() - columns.size() + 1);
        }
        return Row.malformed(row.line(), "expected " + columns.size() + " columns, but found " + count
                + (count < columns.size()
                        ? "; column \"" + columns.get(count) + "\" is missing"
                        : "; put quotes around a value that contains the delimiter"));
    }

    /** Restores a path that contains the delimiter. The tool quotes a path only if it would need quotes between commas. */
    private Row withJoinedPath(Row row, int pieces) {
        ByteArrayOutputStream path = new ByteArrayOutputStream();
        for (int i = 0; i < pieces; i++) {
            Object piece = row.get(i);
            path.writeBytes(i == 0 ? new byte[0] : new byte[]{delimiter});
            path.writeBytes(piece == null ? new byte[0] : Cells.bytes(piece));
        }
        List<@Nullable Object> values = new ArrayList<>(row.values().subList(pieces - 1, row.values().size()));
        values.set(0, path.toByteArray());
        return new Row(row.line(), values);
    }

    private boolean repeatsHeader(Row row) {
        Object cell = row.get(namedColumn);
        return header.size() > 1 && cell != null
                && (!(cell instanceof byte[] bytes) || Arrays.equals(bytes, namedCell) || isPadded(bytes))
                && DelimitedLayout.cells(row).equals(header);
    }

    private static boolean isPadded(byte[] cell) {
        return cell.length > 0 && (Character.isWhitespace(cell[0]) || Character.isWhitespace(cell[cell.length - 1]));
    }

    @Override
    public InputEnd end() {
        return new InputEnd(lines.terminatorState(format == InputFormat.HDFS || format == InputFormat.S3_INVENTORY),
                columns.size() - 1, null, List.of());
    }
}
