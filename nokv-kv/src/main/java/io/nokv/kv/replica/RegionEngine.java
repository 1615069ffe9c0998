package io.nokv.kv.replica;

import io.nokv.base.error.NokvException;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.EntryReader;
import io.nokv.lsm.Family;
import io.nokv.lsm.Ingest;
import io.nokv.lsm.Range;
import io.nokv.lsm.Snapshot;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import io.nokv.lsm.transfer.Checkpoint;
import io.nokv.lsm.transfer.Export;
import io.nokv.lsm.wal.LogChannel;
import io.nokv.lsm.wal.LogConsumer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;

/** The engine of a node as the store in one region sees it, to be read: what is applied there. Thread-safe. */
public class RegionEngine implements Engine {
    public final Engine engine;
    public final RegionLayout layout;

    /** @param engine of the node */
    RegionEngine(Engine engine, RegionLayout layout) {
        this.engine = engine;
        this.layout = layout;
    }

    @Override
    public byte[] get(Family family, byte[] key, Snapshot snapshot) {
        return engine.get(RegionLayout.familyOf(family), layout.keyOf(family, key), snapshot);
    }

    @Override
    public <T> T first(Family family, byte[] key, Snapshot snapshot, EntryReader<T> reader) {
        return engine.first(RegionLayout.familyOf(family), layout.keyOf(family, key), snapshot, reader);
    }

    @Override
    public byte[][] multiGet(Family family, byte[][] sortedKeys, Snapshot snapshot) {
        byte[][] found = new byte[sortedKeys.length][];
        for (int i = 0; i < found.length; i++) {
            found[i] = get(family, sortedKeys[i], snapshot);
        }
        return found;
    }

    @Override
    public Cursor cursor(Family family, Range range, Snapshot snapshot) {
        return layout.cursor(engine, family, range, snapshot);
    }

    /** Row versions have the same keys in the node's engine, which skips the tables with only older ones. */
    @Override
    public Cursor cursorOfTails(Family family, Range range, long mostTail) {
        return family == Family.WRITE ? engine.cursorOfTails(family, range, mostTail) : cursor(family, range, null);
    }

    @Override
    public WriteTicket submit(WriteBatch batch) {
        throw new UnsupportedOperationException(
                "internal error: a replica can be changed only through the Raft log of its region");
    }

    @Override
    public long write(WriteBatch batch, Durability durability) {
        WriteTicket ticket = submit(batch);
        ticket.awaitDurable();
        return ticket.sequence();
    }

    @Override
    public long visibleSequence() {
        return engine.visibleSequence();
    }

    @Override
    public long durableSequence() {
        return engine.durableSequence();
    }

    /** Leaves the engine of the node open. */
    @Override
    public void close() {}

    // ---- the engine of the node ----------------------------------------------------------------------------------

    @Override
    public Snapshot snapshot(String owner) {
        return engine.snapshot(owner);
    }

    @Override
    public void flush() {
        engine.flush();
    }

    @Override
    public void compact(Family family, Range range) {
        engine.compact(family, range);
    }

    @Override
    public Checkpoint checkpoint(String directory) {
        return engine.checkpoint(directory);
    }

    @Override
    public Export export(String directory, Set<Family> families, Range range, Snapshot snapshot) {
        return engine.export(directory, families, range, snapshot);
    }

    @Override
    public long ingest(String directory, Ingest how, WriteBatch beside) {
        throw NokvException
                .invalid("internal error: files cannot be ingested directly into a region's replica"
                        + "; this is a bug in NoKV");
    }

    @Override
    public void collectValues(double share) {
        engine.collectValues(share);
    }

    @Override
    public long approximateBytes(Family family, Range range) {
        return engine.approximateBytes(family, range);
    }

    @Override
    public List<byte[]> splitKeys(Family family, Range range, int parts) {
        return engine.splitKeys(family, range, parts);
    }

    @Override
    public NavigableMap<byte[], Long> pieces(Family family, Range range) {
        return engine.pieces(family, range);
    }

    @Override
    public LogChannel channel(LogConsumer consumer) {
        return engine.channel(consumer);
    }

    @Override
    public List<EngineStats.ValueFile> valueFiles() {
        return engine.valueFiles();
    }

    @Override
    public boolean hasFailed() {
        return engine.hasFailed();
    }

    @Override
    public EngineStats stats() {
        return engine.stats();
    }

    @Override
    public Verified verify() {
        return engine.verify();
    }
}
