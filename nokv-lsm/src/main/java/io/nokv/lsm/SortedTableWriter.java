package io.nokv.lsm;

import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.lsm.WriteBatch.Op.Put;
import io.nokv.lsm.table.TableKey;
import io.nokv.lsm.table.TableMeta;
import io.nokv.lsm.table.TableStore;
import io.nokv.lsm.table.TableWriter;
import io.nokv.lsm.version.VersionEdit;
import io.nokv.lsm.wal.WriteAheadLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@link TableIngestion} of an {@link LsmEngine}. The manifest lacks its files until the end, so the next opening deletes them after a crash. */
final class SortedTableWriter implements TableIngestion {
    private static final String JOB = "lsm-ingest";
    /** Rows that are spread over many tables must not flood level 0. */
    private static final int MAX_CUTS = 3;

    private final Scheduler scheduler;
    private final Shared shared;
    private final WriteAheadLog log;
    private final Background background;
    private final TableStore store;
    private final EngineOptions.Tables options;
    private final Counters counters;
    /** The job in flight. It owns the fields below until it ends. */
    private @Nullable Promise<Boolean> job;
    private final List<Long> numbers = new ArrayList<>();
    private final List<TableMeta> tables = new ArrayList<>();
    private @Nullable TableWriter writer;
    private @Nullable Put last;
    /** Ascending table keys, beyond the last row. */
    private final ArrayDeque<byte[]> largeTableEnds = new ArrayDeque<>();
    private int cuts;

    SortedTableWriter(Scheduler scheduler, Shared shared, WriteAheadLog log, Background background, TableStore store,
            EngineOptions.Tables options, Counters counters) {
        this.scheduler = scheduler;
        this.shared = shared;
        this.log = log;
        this.background = background;
        this.store = store;
        this.options = options;
        this.counters = counters;
        shared.current().version().asAdded().stream().map(VersionEdit.Added::table)
                .filter(table -> table.bytes() >= options.largeTableBytes()).map(TableMeta::largest)
                .sorted(Arrays::compareUnsigned).forEach(largeTableEnds::add);
    }

    @Override
    public void append(List<Put> puts) {
        long bytes = 0;
        for (Put put : puts) {
            bytes += put.key().length + put.value().length;
        }
        background.requireSpace(bytes);
        start(() -> puts.forEach(this::write));
    }

    private void start(Runnable work) {
        awaitJob();
        shared.checkOpen();
        job = scheduler.offload(JOB, () -> {
            work.run();
            return true;
        });
    }

    /** A failed job stays, so that every later call fails too. */
    private void awaitJob() {
        if (job != null) {
            job.await();
        }
    }

    private void write(Put put) {
        Invariant.check(last == null || (last.family() == put.family()
                ? Arrays.compareUnsigned(last.key(), put.key()) < 0
                : last.family().code() < put.family().code()), "ingested rows ascend");
        last = put;
        if (writer != null && (passesLargeTable(put) || writer.bytes() >= options.tableBytes())) {
            finishTable();
        }
        if (writer == null) {
            largeTableEnds.removeIf(end -> TableKey.compare(end, put.family(), put.key()) < 0);
            numbers.add(background.newNumber());
            writer = store.create(numbers.getLast(), options.compression());
        }
        writer.add(put.family(), put.key(), 0, put.key().length, 0, EntryKind.PUT, put.value(), 0, put.value().length);
    }

    /** Returns whether a new table should begin here. One that spans a large stored table would make a compaction rewrite both. */
    private boolean passesLargeTable(Put put) {
        boolean passes = false;
        while (!largeTableEnds.isEmpty()
                && TableKey.compare(largeTableEnds.getFirst(), put.family(), put.key()) < 0) {
            largeTableEnds.removeFirst();
            passes = true;
        }
        return passes && cuts++ < MAX_CUTS;
    }

    private void finishTable() {
        if (writer != null) {
            tables.add(writer.finish());
            writer.close();
            writer = null;
        }
    }

    @Override
    public void finish(WriteBatch beside) {
        start(() -> {
            finishTable();
            store.syncNames();
        });
        awaitJob();
        background.awaitRoom(beside.payloadBytes(), 1 + beside.ops().size(), false, false);
        long sequence = background.adopt(new IngestRecord(List.copyOf(tables), Set.of(), Range.ALL), beside);
        numbers.clear();
        background.wake();
        log.awaitDurable(sequence);
        counters.ingests.increment();
        counters.ingestedBytes.add(TableMeta.bytes(tables));
    }

    @Override
    public void close() {
        try {
            awaitJob();
        } catch (NokvException _) {
            // The rows are discarded anyway.
        }
        try {
            if (writer != null) {
                writer.close();
                writer = null;
            }
            while (!numbers.isEmpty()) {
                store.delete(numbers.removeLast());
            }
        } catch (NokvException _) {
            // The next opening deletes the rest.
        }
    }
}
