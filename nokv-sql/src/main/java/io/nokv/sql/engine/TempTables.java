package io.nokv.sql.engine;

import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.SessionRandom;
import io.nokv.sql.exec.Workspace;
import io.nokv.sql.expr.Values;
import io.nokv.sql.scratch.RowLog;
import io.nokv.sql.temp.TempRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import io.nokv.sql.temp.TempStorage;
import io.nokv.sql.temp.TempWriter;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The temporary tables and views of one session, with their transaction state and their storage. Used by one thread at a time. */
final class TempTables implements AutoCloseable {
    private static final int MAX_RELATIONS = 256;
    private static final int VIEW_COLUMN_BYTES = 120;

    private final TemporarySpace scratch;
    private final MemoryPool tails;
    private final SessionRandom random;
    private final Reservation memory;
    private final Reservation viewMemory;
    private final Supplier<Stream<TempSchema>> beingRead;
    private final Set<TempStorage> storages = new HashSet<>();
    private final TreeMap<Integer, TempSchema> savepoints = new TreeMap<>();
    private final Map<Long, Long> lastValues = new ConcurrentHashMap<>();
    private TempSchema committed = TempSchema.EMPTY;
    private Workspace workspace;
    private boolean mayOverdraw;

    /** @param beingRead returns the versions that open results read */
    TempTables(NokvSqlEngine engine, Supplier<Stream<TempSchema>> beingRead) {
        this.scratch = engine.scratch();
        this.tails = engine.tableTails();
        this.random = new SessionRandom(engine.ports().entropy());
        this.memory = new Reservation(engine.serverMemory().sessions(), 0);
        this.viewMemory = new Reservation(engine.serverMemory().sessions(), 0);
        this.beingRead = beingRead;
        this.workspace = new Workspace(scratch, committed, random, lastValues);
    }

    Workspace workspace() {
        return workspace;
    }

    TempSchema current() {
        return workspace.temporary();
    }

    /** Makes {@code currval} undefined for permanent and temporary sequences. */
    void discardSequences() {
        lastValues.clear();
        current().sequences().values().forEach(TempSequence::discardCurrent);
    }

    /** Fails with 54000 if the schema has too many relations. */
    static void requireWithinLimit(TempSchema schema) {
        if (schema.tables().size() + schema.definitions().views().size() + schema.sequences().size() > MAX_RELATIONS) {
            throw SqlState.LIMIT_EXCEEDED
                    .failure("a session can have at most " + MAX_RELATIONS
                            + " temporary tables, views and sequences; drop some of them");
        }
    }

    /** Installs the result of a statement that has succeeded. */
    void set(TempSchema schema) {
        requireWithinLimit(schema);
        long viewBytes = viewBytes(schema);
        if (viewBytes > viewMemory.bytes()) {
            viewMemory.resize(viewBytes);
        }
        workspace = new Workspace(scratch, schema, random, lastValues);
    }

    private static long viewBytes(TempSchema schema) {
        long bytes = 0;
        for (ViewDefinition view : schema.definitions().views().values()) {
            bytes += Values.weight(view.query()) + (long) VIEW_COLUMN_BYTES * view.columns().size();
        }
        return bytes;
    }

    /** Creates an empty table. Its storage is released unless {@link #set} installs it. */
    TempRows create(TableDefinition table) {
        TempStorage storage = new TempStorage(table, new RowLog(scratch, tails), this::charge);
        storages.add(storage);
        return TempRows.empty(table, storage);
    }

    private void charge(long bytes) {
        if (mayOverdraw) {
            memory.overdraw(memory.bytes() + bytes);
            return;
        }
        if (bytes > 0 && memory.bytes() + bytes > MemoryBudget.DEFAULT_BYTES) {
            throw SqlState.OUT_OF_MEMORY
                    .failure("the unique keys of temporary tables need more than the session's limit of "
                            + (MemoryBudget.DEFAULT_BYTES >> 20) + " MiB of memory; create the tables without PRIMARY"
                            + " KEY and UNIQUE");
        }
        memory.add(bytes);
    }

    /** Copies the rows into new storage, which builds the unique indexes of {@code table}. */
    TempRows rewrite(TempRows rows, TableDefinition table) {
        TempWriter writer = new TempWriter(create(table));
        RowLog.Reader reader = rows.reader(null);
        for (int number = rows.nextNumber(0); number >= 0; number = rows.nextNumber(number + 1)) {
            writer.insert(reader.get(number));
        }
        return writer.finish();
    }

    void savepoint(int mark) {
        savepoints.put(mark, current());
    }

    void rollbackTo(int mark) {
        set(Objects.requireNonNull(savepoints.get(mark)));
        savepoints.tailMap(mark, false).clear();
        releaseUnused();
    }

    void release(int mark) {
        savepoints.remove(mark);
        releaseUnused();
    }

    /** Applies ON COMMIT, and reclaims the space of deleted rows. It does not fail. */
    void commit() {
        TempSchema schema = current();
        for (TempRows rows : schema.tables().values()) {
            schema = switch (rows.table().onCommit()) {
                case DROP -> schema.without(rows.table().name());
                case DELETE_ROWS -> rows.end() == 0 ? schema : schema.with(emptied(rows));
                case PRESERVE_ROWS -> rows.needsCompaction() ? schema.with(compacted(rows)) : schema;
            };
        }
        committed = schema;
        rollback();
    }

    /** The new storage replaces the old one, so it may exceed the budget for a moment. */
    private TempRows emptied(TempRows rows) {
        mayOverdraw = true;
        try {
            return create(rows.table());
        } finally {
            mayOverdraw = false;
        }
    }

    private TempRows compacted(TempRows rows) {
        try {
            return rewrite(rows, rows.table());
        } catch (SqlFailure | NokvException _) {
            // There is no room for the copy. The table stays correct, and the next commit tries again.
            return rows;
        }
    }

    void rollback() {
        set(committed);
        savepoints.clear();
        viewMemory.resize(viewBytes(committed));
        releaseUnused();
    }

    /** Deletes the storage that no version refers to any more. */
    void releaseUnused() {
        if (storages.size() == current().tables().size()) {
            return;
        }
        Set<TempStorage> unused = new HashSet<>(storages);
        Stream.of(Stream.of(committed, current()), savepoints.values().stream(), beingRead.get()).flatMap(each -> each)
                .forEach(schema -> schema.tables().values().forEach(rows -> unused.remove(rows.storage())));
        storages.removeAll(unused);
        unused.forEach(TempStorage::close);
    }

    @Override
    public void close() {
        committed = TempSchema.EMPTY;
        set(committed);
        storages.forEach(TempStorage::close);
        storages.clear();
        memory.close();
        viewMemory.close();
    }
}
