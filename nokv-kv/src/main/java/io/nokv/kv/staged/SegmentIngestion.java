package io.nokv.kv.staged;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.SegmentBody;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.TableIngestion;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The resolution of committed segments by ingesting their versions as SSTables, together with the deletion of the segments. Writers do not wait for
 * it. They resolve the segments that block them through the log, and the ingestion then repeats the same versions.
 */
final class SegmentIngestion {
    /** About a million rows. Few large SSTables are compacted less often than many small ones. */
    private static final int MAX_SEGMENTS = 4_096;
    private static final int STEP_BYTES = 256 << 10;

    private final Engine engine;
    private final SegmentHost host;
    private final SegmentIndex index;
    private final Scheduler scheduler;
    private volatile Timestamp startTs = Timestamp.MAX;

    SegmentIngestion(Engine engine, SegmentHost host, SegmentIndex index, Scheduler scheduler) {
        this.engine = engine;
        this.host = host;
        this.index = index;
        this.scheduler = scheduler;
    }

    /** Returns the start of the transaction that is being ingested, or {@link Timestamp#MAX}. Garbage collection must not pass it. */
    Timestamp startTs() {
        return startTs;
    }

    /** Resolves the segments of a decided transaction while they are enough for an ingestion, and the disk has room for one. */
    void resolve(SegmentGroup group, BooleanSupplier proceeds) {
        Timestamp commitTs = group.commitTs();
        if (commitTs == null) {
            return;
        }
        startTs = group.startTs;
        try {
            while (proceeds.getAsBoolean()) {
                List<Segment> segments = group.stored(KeyRange.ALL, MAX_SEGMENTS);
                try (TableIngestion tables = host
                        .beginIngestion(segments.stream().mapToLong(segment -> segment.header.rows()).sum())) {
                    if (tables == null) {
                        return;
                    }
                    ingest(segments, commitTs, tables, proceeds);
                }
            }
        } catch (NokvException e) {
            // The log's smaller steps may still fit.
            if (e.code() != FailureCode.NO_SPACE) {
                throw e;
            }
        } finally {
            startTs = Timestamp.MAX;
        }
    }

    /** When it is stopped, it ingests the segments that it has read, so that even short-lived processes make progress. */
    private void ingest(List<Segment> segments, Timestamp commitTs, TableIngestion tables, BooleanSupplier proceeds) {
        host.awaitSequenced(commitTs);
        WriteBatch deletions = new WriteBatch();
        WriteBatch versions = new WriteBatch();
        int read = 0;
        while (read < segments.size() && proceeds.getAsBoolean()) {
            Segment segment = segments.get(read++);
            SegmentBody body = segment.body(engine);
            if (body != null) {
                body.commit(segment.header.startTs(), commitTs, versions);
            }
            segment.header.delete(deletions);
            if (versions.payloadBytes() >= STEP_BYTES) {
                append(versions.take(), tables);
            }
            scheduler.makeWay();
        }
        append(versions, tables);
        tables.finish(deletions);
        index.remove(segments.subList(0, read));
    }

    /** Long values go through the log first. No reader finds them before their versions. */
    private void append(WriteBatch batch, TableIngestion tables) {
        List<WriteBatch.Op.Put> versions = new ArrayList<>(batch.ops().size());
        WriteBatch longValues = new WriteBatch();
        for (WriteBatch.Op op : batch.ops()) {
            WriteBatch.Op.Put put = (WriteBatch.Op.Put) op;
            if (put.family() == Family.WRITE) {
                versions.add(put);
            } else {
                longValues.put(put.family(), put.key(), put.value());
            }
        }
        tables.append(versions);
        if (!longValues.isEmpty()) {
            host.write(longValues);
        }
    }
}
