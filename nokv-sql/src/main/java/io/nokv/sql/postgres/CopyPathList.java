package io.nokv.sql.postgres;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.RowSource;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.list.Rejection;
import io.nokv.load.tree.TreeInserter;
import io.nokv.load.tree.TreePaths;
import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.SelectedPaths;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.session.CopyReceiver;
import java.io.IOException;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** COPY into the table {@code files}: a list of paths in any format of {@code nokv load}, inserted in the session's transaction. */
final class CopyPathList implements CopyReceiver {
    private static final int SORT_BYTES = 4 << 20;
    private static final Set<String> POSTGRES_OPTIONS = Set.of("format", "header", "delimiter", "null", "quote",
            "escape");
    private static final Set<InputFormat> BINARY_FORMATS = Set.of(InputFormat.PARQUET, InputFormat.FIND,
            InputFormat.S3_INVENTORY);

    private final CopyStatement statement;
    private final String mount;
    private final byte[] prefix;
    private final InputOptions options;
    /** The options of PostgreSQL's own tokenizer; it is used if {@link #postgresRows}. */
    private final Map<String, String> rowOptions = new HashMap<>();
    private final boolean postgresRows;
    private final boolean binary;
    private final boolean administrator;
    private final ToLongFunction<DirectChange> execute;
    private final Consumer<String> notices;
    private final CopySpool spool;

    CopyPathList(CopyStatement statement, String mount, ZoneId zone, boolean administrator,
            TemporarySpace scratch,
            ToLongFunction<DirectChange> execute,
            Consumer<String> notices) {
        this.statement = statement;
        this.mount = mount;
        this.administrator = administrator;
        this.spool = new CopySpool(scratch);
        this.execute = execute;
        this.notices = notices;
        Map<String, String> values = new HashMap<>(statement.options());
        prefix = prefix(values.getOrDefault("path", "/"));
        values.remove("path");
        String format = values.getOrDefault("format", values.containsKey("printf") ? "find" : "text")
                .toLowerCase(Locale.ROOT);
        boolean utf8 = values.getOrDefault("encoding", "utf8").replace("-", "").equalsIgnoreCase("utf8");
        postgresRows = !statement.columns().isEmpty() && utf8 && (format.equals("text") || format.equals("csv"));
        if (postgresRows) {
            POSTGRES_OPTIONS.stream().filter(values::containsKey)
                    .forEach(name -> rowOptions.put(name, values.remove(name)));
            CopyFormat _ = CopyFormat.of(rowOptions);
        } else if (format.equals("text")) {
            values.remove("format");
        }
        for (String name : values.keySet()) {
            if (!InputOptions.NAMES.contains(name)) {
                throw SqlState.SYNTAX_ERROR
                        .failure("option \"" + name + "\" not recognized when COPY loads a list of paths");
            }
        }
        if (!statement.columns().isEmpty()) {
            values.put("columns", String.join(",", statement.columns()));
        }
        values.putIfAbsent("time_zone", zone.getId());
        try {
            options = new InputOptions(values, true);
        } catch (InputException e) {
            throw SqlState.INVALID_PARAMETER.failure(e.getMessage());
        }
        binary = format.equals("auto") || BINARY_FORMATS.contains(options.format());
    }

    /** Returns whether a statement copies a list of paths. A temporary table may hide {@code files}, and binary rows are inserted as they are. */
    static boolean matches(CopyStatement statement, SqlCatalog catalog) {
        String table = statement.source().replaceAll("[\"\\s]", "").toLowerCase(Locale.ROOT);
        boolean qualified = Stream.of(Catalog.SCHEMA, Catalog.ALL_MOUNTS)
                .anyMatch(schema -> table.equalsIgnoreCase(schema + ".files"));
        return (qualified || (table.equals("files") && !catalog.isTemporaryTable("files")))
                && !statement.options().getOrDefault("format", "").equalsIgnoreCase("binary");
    }

    private static byte[] prefix(String path) {
        byte[] prefix = NameEscapes.unescape(path.replaceAll("^/|/$", ""));
        if (!path.startsWith("/") || (prefix.length > 0 && TreePaths.problem(prefix) != null)) {
            throw SqlState.INVALID_PARAMETER.failure("the COPY option PATH must be a valid absolute directory path"
                    + " such as '/data', but is '" + path + "'");
        }
        return prefix;
    }

    @Override
    public int columns() {
        return statement.columns().size();
    }

    @Override
    public boolean isBinary() {
        return binary;
    }

    @Override
    public void add(byte[] data) {
        spool.add(data);
    }

    @Override
    public long workBytes() {
        return spool.workBytes(2L * SORT_BYTES);
    }

    @Override
    public long end() {
        return execute.applyAsLong(new DirectChange() {
            @Override
            public String sql() {
                return "COPY files FROM STDIN";
            }

            @Override
            public long apply(NamespaceTxn txn, Runnable tick, long nowMillis) {
                return insert(txn, tick, nowMillis);
            }
        });
    }

    private long insert(NamespaceTxn txn, Runnable tick, long nowMillis) {
        try (PathList list = new PathList(spool.space(), SORT_BYTES, CopyPathList::reject);
                InputFile input = spool.open(options, binary, administrator)) {
            if (input.isInventoryManifest()) {
                throw SqlState.NOT_SUPPORTED
                        .failure("COPY cannot open the files that the manifest of an inventory names; "
                                + "use nokv load, or copy each data file. For an S3 Inventory, pass FORMAT s3_inventory, and for a CSV file also pass the "
                                + "manifest's fileSchema, as in (FORMAT s3_inventory, COLUMNS 'Bucket, Key, Size')");
            }
            RowSource rows = postgresRows
                    ? new CopyTextRows(input.stream(), statement.columns(), rowOptions)
                    : spool.rows(input, options, ListReader.knownColumns(options));
            ListReader reader = new ListReader(list, mount, tick);
            reader.read(rows, "", postgresRows ? options.with("format", "list") : options);
            if (reader.truncatedAt() != 0) {
                throw new InputException("the export is truncated: it ends at line " + reader.truncatedAt()
                        + "; use IGNORE 'last' to copy it as it is");
            }
            reader.finish();
            list.mounts().forEach(listed -> insert(list, listed, txn, tick, nowMillis));
            list.notices().forEach(notices);
            return list.size();
        } catch (InputException e) {
            throw CopySpool.failure(e);
        } catch (IOException e) {
            throw CopySpool.failure(e);
        }
    }

    private void insert(PathList list, String listed, NamespaceTxn txn, Runnable tick, long nowMillis) {
        SelectedPaths paths = SelectedPaths.in(txn);
        TreeInserter inserter = new TreeInserter(txn, listed, prefix, list, (path, followLast) -> {
            Entry found = paths.lookup(new NamespacePath(listed, "/" + NameEscapes.escape(path)), txn, followLast);
            paths.add(listed, List.of(found.inode()));
            return found;
        }, nowMillis * 1_000_000);
        try {
            list.read(listed, entry -> {
                tick.run();
                inserter.accept(entry);
            });
            inserter.finish();
        } catch (NamespaceException e) {
            throw e.reason() == Reason.TOO_LARGE
                    ? SqlErrors.of(e).withHint("use nokv load")
                    : e;
        }
    }

    private static void reject(Rejection row) {
        throw switch (row.kind()) {
            case MALFORMED -> new SqlFailure("22P04", "BAD_COPY_FORMAT", row.message(), null);
            case INVALID_VALUE -> SqlState.INVALID_TEXT.failure(row.message());
            case INVALID_PATH -> SqlState.INVALID_NAME.failure(row.message());
            case CONFLICT -> SqlState.ALREADY_EXISTS.failure(row.message());
        };
    }

    @Override
    public void close() {
        spool.close();
    }
}
