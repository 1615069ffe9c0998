package io.nokv.server.metrics;

import io.nokv.lsm.EngineStats;
import io.nokv.lsm.event.Timing;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The store and its disk. */
public final class StoreMetrics {
    private StoreMetrics() {}

    /** @param directory of the data */
    public static String text(EngineStats stats, Path directory) {
        long tables = stats.levels().stream().mapToLong(EngineStats.Level::bytes).sum();
        Exposition out = new Exposition()
                .metric("nokv_store_bytes", "gauge", "Disk space used by the database, by kind of file.")
                .sample(tables, "kind", "tables").sample(stats.log().kept().bytes(), "kind", "log")
                .sample(stats.values().bytes(), "kind", "values")
                .gauge("nokv_store_read_only", "1 if the store rejects writes because the disk is full or has failed.",
                        stats.failure() == null ? 0 : 1)
                .counter("nokv_store_written_bytes_total", "Bytes written to the log, tables and value files.",
                        stats.log().bytes() + stats.flushes().bytes() + stats.compactions().bytesWritten()
                                + stats.values().bytesWritten())
                .counter("nokv_store_stopped_writes_total", "Writes that stalled while waiting for compaction.",
                        stats.stalls().stopped())
                .metric("nokv_store_cache_reads_total", "counter",
                        "Table block reads, by whether the block was cached.")
                .sample(stats.reads().cacheHits(), "cached", "true")
                .sample(stats.reads().cacheMisses(), "cached", "false");
        summary(out, "nokv_store_sync_duration_seconds",
                "Duration of log syncs. Quantiles cover the whole uptime.",
                stats.log().syncTimes());
        summary(out, "nokv_store_commit_duration_seconds", "Time until a write was durable.",
                stats.log().commitTimes());
        try {
            FileStore disk = Files.getFileStore(directory);
            out.gauge("nokv_disk_free_bytes", "Space available to the server on the data directory's disk.",
                    disk.getUsableSpace())
                    .gauge("nokv_disk_size_bytes", "Total size of the data directory's disk.", disk.getTotalSpace());
        } catch (IOException e) {
            // The database will say more; these two are missing.
            return out.toString();
        }
        return out.toString();
    }

    private static void summary(Exposition out, String name, String help, Timing.Totals times) {
        out.metric(name, "summary", help).sample(times.p50Nanos() / 1e9, "quantile", "0.5")
                .sample(times.p90Nanos() / 1e9, "quantile", "0.9").sample(times.p99Nanos() / 1e9, "quantile", "0.99")
                .part("_sum", times.nanos() / 1e9).part("_count", times.count());
    }
}
