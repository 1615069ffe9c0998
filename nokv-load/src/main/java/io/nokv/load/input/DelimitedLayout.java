package io.nokv.load.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The delimiter and the header of a text file, detected from its first lines.
 *
 * @param headerLine the number of the header line, or 0 if there is none. The lines before it are a title.
 */
record DelimitedLayout(byte delimiter, long headerLine) {
    private static final byte[] DELIMITERS = {',', '\t', ';', '|'};
    private static final int MAX_SAMPLE_ROWS = 30;
    /** A longer cell is data, so no header follows it. */
    private static final int MAX_NAME_CHARS = 1_000;

    /** The first rows of the input, split at one candidate delimiter. */
    private record Sample(byte delimiter, List<Row> rows) {
        long rowsWith(int columns) {
            return rows.stream().filter(row -> row.values().size() == columns).count();
        }

        long splitRows() {
            return rows.stream().filter(row -> row.values().size() > 1).count();
        }
    }

    /**
     * Returns the layout, or null if the file is a plain list.
     *
     * @param table whether the format or the file name says that the file is CSV or TSV
     * @throws InputException if the file has columns whose meaning is unknown
     */
    static @Nullable DelimitedLayout detect(TextLines lines, InputOptions options, KnownColumns known, boolean table) {
        List<Sample> samples = samples(lines, options);
        List<String> columns = options.columns();
        if (!columns.isEmpty()) {
            Sample best = samples.getFirst();
            for (Sample sample : samples) {
                best = sample.rowsWith(columns.size()) > best.rowsWith(columns.size()) ? sample : best;
            }
            return new DelimitedLayout(best.delimiter, replacedHeader(best, options, known));
        }
        DelimitedLayout layout = Objects.equals(options.header(), false) ? null : findHeader(samples, known, table);
        if (layout != null) {
            return layout;
        }
        for (Sample sample : samples) {
            if (sample.splitRows() > (table || sample.delimiter == '\t' ? 0 : sample.rows.size() / 2)) {
                Row first = sample.rows.getFirst();
                throw new InputException(
                        "line " + first.line() + ": no header with the required columns was found; the line contains "
                                + cells(first).stream().limit(MAX_SAMPLE_ROWS).map(Cells::show).toList()
                                + ". Name the columns by position, as in " + options.example("columns", "path,size")
                                + ", or by header, as in " + options.example("map", "path=NAME") + ", or use "
                                + options.example("format", "list") + " for one path per line");
            }
        }
        Sample single = samples.getFirst();
        if (Objects.equals(options.header(), true) && !single.rows.isEmpty()) {
            return new DelimitedLayout(single.delimiter, single.rows.getFirst().line());
        }
        return table ? new DelimitedLayout(single.delimiter, 0) : null;
    }

    /** Returns the line of a header whose names the option "columns" replaces, or 0. */
    private static long replacedHeader(Sample sample, InputOptions options, KnownColumns known) {
        Boolean header = options.header();
        if (sample.rows.isEmpty() || Objects.equals(header, false)) {
            return 0;
        }
        Row first = sample.rows.getFirst();
        // An S3 Inventory has no header, so an object with a key such as "path" must not be mistaken for one.
        boolean detected = options.format() != InputFormat.S3_INVENTORY && known.isHeader(cells(first));
        return header != null || detected ? first.line() : 0;
    }

    /** Prefers the header with the most columns. A header with one column is easily mistaken for data, so it needs further evidence. */
    private static @Nullable DelimitedLayout findHeader(List<Sample> samples, KnownColumns known, boolean table) {
        DelimitedLayout best = null;
        int bestWidth = 0;
        for (Sample sample : samples) {
            boolean pathsBefore = false;
            for (Row row : sample.rows) {
                List<String> cells = cells(row);
                boolean plausible = cells.size() > 1 || row.line() == sample.rows.getFirst().line()
                        || (table && !pathsBefore);
                if (cells.stream().anyMatch(cell -> cell.length() > MAX_NAME_CHARS)) {
                    break;
                }
                if (plausible && known.isHeader(cells)) {
                    if (cells.size() > bestWidth) {
                        best = new DelimitedLayout(sample.delimiter, row.line());
                        bestWidth = cells.size();
                    }
                    break;
                }
                pathsBefore |= cells.stream().anyMatch(cell -> cell.matches("\\S*[/.]\\S+"));
            }
        }
        return best;
    }

    private static List<Sample> samples(TextLines lines, InputOptions options) {
        Byte given = options.delimiter();
        byte[] candidates = given != null
                ? new byte[]{given}
                : options.format() == InputFormat.TSV ? new byte[]{'\t'} : DELIMITERS;
        List<Sample> samples = new ArrayList<>();
        for (byte delimiter : candidates) {
            DelimitedRecords records = new DelimitedRecords(lines.preview(), delimiter, options);
            List<Row> rows = new ArrayList<>();
            try {
                for (Row row = records.next(); row != null && rows.size() < MAX_SAMPLE_ROWS; row = records.next()) {
                    rows.add(row);
                }
            } catch (InputException _) {
                // The preview ends inside a quote. The real pass reports it if the whole input does too.
            }
            samples.add(new Sample(delimiter, rows));
        }
        return samples;
    }

    static List<String> cells(Row row) {
        return row.values().stream().map(value -> value == null ? "" : Cells.text(value).strip()).toList();
    }
}
