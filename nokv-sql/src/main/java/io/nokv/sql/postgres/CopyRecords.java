package io.nokv.sql.postgres;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.load.input.Cells;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.KnownColumns;
import io.nokv.load.input.Row;
import io.nokv.load.input.RowSource;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.session.CopyReceiver;
import java.io.IOException;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** COPY of Parquet or JSON Lines into any table. Columns are matched by name, and other fields of the file are skipped. */
final class CopyRecords implements CopyReceiver {
    private final List<String> columns;
    private final List<Column.Type> types;
    private final InputOptions options;
    private final boolean administrator;
    private final CopyBatches batches;
    private final CopySpool spool;

    CopyRecords(Map<String, String> options, List<String> columns, List<Column.Type> types, boolean administrator,
            TemporarySpace scratch,
            ToLongFunction<List<List<Object>>> execute) {
        if (options.size() > 1) {
            throw SqlState.SYNTAX_ERROR
                    .failure("COPY with format " + options.get("format") + " does not accept other options");
        }
        this.columns = columns;
        this.types = types;
        this.options = new InputOptions(options, true);
        this.administrator = administrator;
        this.spool = new CopySpool(scratch);
        this.batches = new CopyBatches(columns, execute, this.options.format() == InputFormat.PARQUET ? "row" : "line");
    }

    static boolean matches(Map<String, String> options) {
        return options.getOrDefault("format", "").matches("(?i)parquet|jsonl");
    }

    @Override
    public int columns() {
        return columns.size();
    }

    @Override
    public boolean isBinary() {
        return options.format() == InputFormat.PARQUET;
    }

    @Override
    public void add(byte[] data) {
        spool.add(data);
    }

    @Override
    public long workBytes() {
        return spool.workBytes(StatementParser.MAX_BYTES);
    }

    @Override
    public long end() {
        try (InputFile input = spool.open(options, isBinary(), administrator)) {
            return insert(spool.rows(input, options, _ -> false));
        } catch (InputException e) {
            throw CopySpool.failure(e);
        } catch (IOException e) {
            throw CopySpool.failure(e);
        }
    }

    private long insert(RowSource source) {
        List<String> wanted = columns.stream().map(KnownColumns::normalize).toList();
        int[] positions = new int[columns.size()];
        Arrays.fill(positions, Integer.MAX_VALUE);
        int known = 0;
        for (Row row = source.next(); row != null; row = source.next()) {
            if (row.error() != null) {
                throw new InputException("line " + row.line() + ": " + row.error());
            }
            for (; known < source.columns().size(); known++) {
                match(source.columns().get(known), known, wanted, positions);
            }
            List<Object> values = new ArrayList<>();
            for (int i = 0; i < positions.length; i++) {
                values.add(parameter(row.get(positions[i]), types.get(i)));
            }
            batches.add(row.line(), values);
        }
        for (int i = 0; i < positions.length && known > 0; i++) {
            if (positions[i] == Integer.MAX_VALUE) {
                throw new InputException("the file has no column \"" + columns.get(i) + "\", only " + source.columns()
                        + "; use a column list in COPY that names only columns of the file");
            }
        }
        return batches.flush();
    }

    private void match(String name, int position, List<String> wanted, int[] positions) {
        int column = columns.contains(name) ? columns.indexOf(name) : wanted.indexOf(KnownColumns.normalize(name));
        if (column >= 0 && positions[column] != Integer.MAX_VALUE) {
            throw new InputException("two fields of the file match the column \"" + columns.get(column) + "\"");
        }
        if (column >= 0) {
            positions[column] = position;
        }
    }

    /** Numbers are passed as text, because the engine would take an integer for a time in milliseconds. */
    private static @Nullable Object parameter(@Nullable Object value, Column.Type type) {
        if (value == null) {
            return null;
        }
        if (type == Column.Type.JSON || type == Column.Type.JSONB) {
            return value instanceof String text && Cells.parseJson(text) instanceof Map ? text : Cells.toJson(value);
        }
        if (value instanceof List<?> list && type.element() != null) {
            return arrayText(list);
        }
        boolean isTime = type == Column.Type.TIMESTAMP && value instanceof Temporal;
        return isTime || (type == Column.Type.VARBINARY && value instanceof byte[]) ? value : text(value);
    }

    private static String text(Object value) {
        return value instanceof byte[] bytes ? MessageReader.utf8(bytes, 0, bytes.length) : Cells.text(value);
    }

    private static String arrayText(List<?> elements) {
        return elements.stream().map(element -> switch (element) {
            case null -> "NULL";
            case List<?> row -> arrayText(row);
            default -> '"' + text(element).replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        }).collect(Collectors.joining(",", "{", "}"));
    }

    @Override
    public void close() {
        spool.close();
    }
}
