package io.nokv.sql.postgres;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.session.CopyReceiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** COPY FROM STDIN: rows of a client as an INSERT for each, some at a time. */
final class CopyIn implements CopyReceiver {
    private final PreparedSql insert;
    private final CopyRows rows;
    private final boolean binary;
    private final CopyBatches batches;

    /** @param execute inserts rows and tells how many; @param mostBytes of a line */
    CopyIn(CopyStatement statement, SqlCatalog catalog, PreparedSql insert, int mostBytes,
            ToLongFunction<List<List<Object>>> execute) {
        this.insert = insert;
        this.binary = CopyFormat.isBinary(statement.options());
        this.batches = new CopyBatches(columns(statement, catalog), execute, binary ? "row" : "line");
        if (binary) {
            this.rows = new CopyTuples(this::tuple, mostBytes);
            return;
        }
        if (statement.options().containsKey("force_quote")) {
            throw SqlState.NOT_SUPPORTED.failure("FORCE_QUOTE cannot be used with COPY FROM");
        }
        CopyLines lines = new CopyLines(CopyFormat.of(statement.options()), this::row, mostBytes);
        this.rows = CopyFormat.matchesHeader(statement.options()) ? lines.matching(columns(statement, catalog)) : lines;
    }

    /** Returns the INSERT for one row. Fails with 42P01 for an unknown table. */
    static String insert(CopyStatement statement, SqlCatalog catalog) {
        List<String> columns = columns(statement, catalog);
        return "INSERT INTO " + statement.source() + " ("
                + columns.stream().map(CopyStatement::quoted).collect(Collectors.joining(", "))
                + ") OVERRIDING SYSTEM VALUE VALUES ("
                + columns.stream().map(_ -> "?").collect(Collectors.joining(", ")) + ")";
    }

    static List<String> columns(CopyStatement statement, SqlCatalog catalog) {
        if (!statement.columns().isEmpty()) {
            return statement.columns();
        }
        String written = statement.source();
        String name = written.substring(written.lastIndexOf('.') + 1).replace("\"", "").strip()
                .toLowerCase(Locale.ROOT);
        boolean builtInFirst = written.replace("\"", "").matches("(?is)(.*\\.)?\\s*(nokv|all_mounts)\\s*\\.[^.]*");
        List<String> columns = catalog.columnNames(name, builtInFirst);
        if (columns != null) {
            return columns;
        }
        throw new SqlFailure("42P01", "UNDEFINED_TABLE", "relation \"" + name + "\" does not exist", null);
    }

    @Override
    public int columns() {
        return insert.parameters().size();
    }

    @Override
    public boolean isBinary() {
        return binary;
    }

    @Override
    public void add(byte[] data) {
        rows.add(data);
    }

    @Override
    public long bufferedBytes() {
        return rows.bufferedBytes() + batches.bufferedBytes();
    }

    /** The client must know the types of the columns. */
    private void tuple(List<byte[]> fields) {
        add(fields.size(),
                i -> ParameterReader.read(fields.get(i), DataTypes.of(insert.parameters().get(i)).oid(), true,
                        i + 1));
    }

    private void row(List<String> fields) {
        add(fields.size(), i -> fields.get(i) != null && insert.parameters().get(i) == Column.Type.VARBINARY
                ? ParameterReader.bytes(fields.get(i))
                : fields.get(i));
    }

    private void add(int count, IntFunction<Object> fields) {
        if (count != columns()) {
            throw batches.at(rows.number(), count < columns() ? count : null, new SqlFailure("22P04", "BAD_COPY_FORMAT",
                    count < columns() ? "missing data" : "extra data after last expected column", null));
        }
        List<Object> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            try {
                values.add(fields.apply(i));
            } catch (SqlFailure e) {
                throw batches.at(rows.number(), i, e);
            }
        }
        batches.add(rows.number(), values);
    }

    @Override
    public long end() {
        rows.end();
        return batches.flush();
    }
}
