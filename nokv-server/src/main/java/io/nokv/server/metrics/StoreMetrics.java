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
                .metric(Metric.STORE_BYTES)
                .sample(tables, "kind", "tables").sample(stats.log().kept().bytes(), "kind", "log")
                .sample(stats.values().bytes(), "kind", "values")
                .value(Metric.STORE_READ_ONLY,
                        stats.failure() == null ? 0 : 1)
                .value(Metric.STORE_WRITTEN_BYTES_TOTAL,
                        stats.log().bytes() + stats.flushes().bytes() + stats.compactions().bytesWritten()
                                + stats.values().bytesWritten())
                .value(Metric.STORE_STOPPED_WRITES_TOTAL,
                        stats.stalls().stopped())
                .metric(Metric.STORE_CACHE_READS_TOTAL)
                .sample(stats.reads().cacheHits(), "cached", "true")
                .sample(stats.reads().cacheMisses(), "cached", "false");
        summary(out, Metric.STORE_SYNC_DURATION_SECONDS,
                stats.log().syncTimes());
        summary(out, Metric.STORE_COMMIT_DURATION_SECONDS,
                stats.log().commitTimes());
        try {
            FileStore disk = Files.getFileStore(directory);
            out.value(Metric.DISK_FREE_BYTES,
                    disk.getUsableSpace())
                    .value(Metric.DISK_SIZE_BYTES, disk.getTotalSpace());
        } catch (IOException e) {
            // The database will say more; these two are missing.
            return out.toString();
        }
        return out.toString();
    }

    private static void summary(Exposition out, Metric metric, Timing.Totals times) {
        out.metric(metric).sample(times.p50Nanos() / 1e9, "quantile", "0.5")
                .sample(times.p90Nanos() / 1e9, "quantile", "0.9").sample(times.p99Nanos() / 1e9, "quantile", "0.99")
                .part("_sum", times.nanos() / 1e9).part("_count", times.count());
    }
}
