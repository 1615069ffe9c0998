package io.nokv.load.input;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of a table with the conventions of its {@link Dialect} applied, and with a column for each partition of its directory. */
public final class AdaptedRows implements RowSource {
    private final RowSource source;
    private final @Nullable Dialect dialect;
    private final Map<String, String> partitions;
    private final Iterator<Row> first;
    private final ColumnNames columns = new ColumnNames();
    private final Map<String, Integer> byNormalizedName = new HashMap<>();
    /** The position of each column of the source. */
    private final List<Integer> positions = new ArrayList<>();
    private final Map<Integer, String> meanings = new HashMap<>();
    private final Map<Integer, String> constants = new HashMap<>();
    private final UnlistedDirectories unlisted = new UnlistedDirectories();
    private long skipped;
    private long returned;
    private long announced;

    /**
     * Detects the dialect of a source.
     *
     * @param sample the rows that have been read already, which this object returns again
     * @param partitions the value of each partition by its name, or an empty string for no value
     */
    public AdaptedRows(RowSource source, List<Row> sample, InputOptions options, Map<String, String> partitions) {
        this.source = source;
        this.dialect = Dialect.find(options.format(), source);
        this.partitions = partitions;
        this.first = sample.iterator();
        addSourceColumns(0);
        partitions.forEach(this::addPartition);
    }

    private void addSourceColumns(long line) {
        while (positions.size() < source.columns().size()) {
            String name = source.columns().get(positions.size());
            int position = add(name, line);
            positions.add(position);
            meanings.put(position,
                    dialect == null ? name : dialect.meanings().getOrDefault(KnownColumns.normalize(name), name));
        }
    }

    /** Some programs also store the value of a partition in its files. */
    private void addPartition(String name, String value) {
        Integer stored = byNormalizedName.get(KnownColumns.normalize(name));
        int position = stored == null ? add(name, 0) : stored;
        meanings.put(position, KnownColumns.attributeName(name, position));
        if (stored == null && !value.isEmpty()) {
            constants.put(position, value);
        }
    }

    private int add(String name, long line) {
        int position = columns.add(name, line);
        byNormalizedName.putIfAbsent(KnownColumns.normalize(name), position);
        return position;
    }

    @Override
    public InputFormat format() {
        return source.format();
    }

    /** Returns the format of the dialect, or else that of the file. */
    public InputFormat specificFormat() {
        return dialect == null ? source.format() : dialect.format();
    }

    @Override
    public List<String> columns() {
        return columns.list();
    }

    @Override
    public String meaningOf(int column) {
        return meanings.getOrDefault(column, columns.list().get(column));
    }

    @Override
    public boolean hasOpenColumns() {
        return source.hasOpenColumns();
    }

    /** Other programs do not write NoKV's escapes. */
    @Override
    public boolean hasEscapes() {
        return dialect == null && source.hasEscapes();
    }

    @Override
    public boolean mayHaveDecimalCommas() {
        return source.mayHaveDecimalCommas();
    }

    @Override
    public List<String> notices() {
        return skipped == 0
                ? source.notices()
                : Stream.concat(source.notices().stream(),
                        Stream.of("skipped rows that describe no current object: " + skipped)).toList();
    }

    @Override
    public @Nullable Row next() {
        while (true) {
            Row row = first.hasNext() ? first.next() : source.next();
            if (row == null || row.error() != null) {
                return row;
            }
            addSourceColumns(row.line());
            if (dialect == null && partitions.isEmpty()) {
                return row;
            }
            AdaptedRow adapted = new AdaptedRow(row);
            if (dialect != null) {
                dialect.adapter().accept(adapted);
            }
            if (!adapted.isSkipped) {
                returned++;
                return new Row(row.line(), adapted.values);
            }
            skipped++;
        }
    }

    /** Returns the number of rows that the dialect has left out. */
    public long skippedRows() {
        return skipped;
    }

    @Override
    public InputEnd end() {
        InputEnd end = source.end();
        end.unlisted().forEach(row -> new AdaptedRow(row).markUnlisted());
        return unlisted.end(end.terminator(), end.lastColumn() < 0 ? -1 : positions.get(end.lastColumn()),
                end.shortfall() != null ? end.shortfall() : InputEnd.shortfall(announced, returned));
    }

    private final class AdaptedRow implements Dialect.Fields {
        private final List<@Nullable Object> values = new ArrayList<>(Collections.nCopies(columns.list().size(), null));
        private final long line;
        private boolean isSkipped;

        AdaptedRow(Row row) {
            line = row.line();
            for (int i = 0; i < positions.size(); i++) {
                values.set(positions.get(i), row.get(i));
            }
            constants.forEach(values::set);
        }

        @Override
        public boolean has(String column) {
            return byNormalizedName.containsKey(column);
        }

        @Override
        public @Nullable Object get(String column) {
            Integer position = byNormalizedName.get(column);
            return position == null ? null : values.get(position);
        }

        @Override
        public void set(String column, @Nullable Object value) {
            ColumnNames.set(values, byNormalizedName.computeIfAbsent(column, _ -> columns.add(column, line)), value);
        }

        @Override
        public void skip() {
            isSkipped = true;
        }

        @Override
        public void markUnlisted() {
            unlisted.add(line + " " + text("key") + text("path"), new Row(line, values));
        }

        @Override
        public void announce(long rows) {
            announced += rows;
        }
    }
}
