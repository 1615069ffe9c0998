package io.nokv.benchmark.scale;

import static io.nokv.benchmark.scale.ScaleCluster.MOUNT;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;

/** The latency of an ordinary user's gRPC calls in {@link TeamSqlBenchmark}. */
final class TeamCalls {
    private static final int LISTED = 1_000;
    private static final int EVENT_MILLIS = 30_000;

    private TeamCalls() {}

    /** Returns the median milliseconds of each call. The watcher is connected to another node than the writer. */
    static Map<String, Double> measure(Namespace writer, Namespace watcher, int calls) {
        long out = writer.stat(MOUNT, EntryPath.of("/out"), 0).entry().inode();
        long listed = writer.stat(MOUNT, EntryPath.of("/data/d0"), 0).entry().inode();
        Runnable create = () -> writer.apply(
                new Mutation.Create(MOUNT, out, FileName.of(UUID.randomUUID().toString()), NewInode.file(0644)), null);
        Map<String, Double> millis = new LinkedHashMap<>();
        millis.put("A create", median(calls, () -> nanos(create)));
        millis.put("A listing of 1,000 files", median(calls, () -> nanos(() -> {
            if (writer.readDirPlus(MOUNT, listed, null, LISTED, 0).entries().size() != LISTED) {
                throw new IllegalStateException("a listing is incomplete");
            }
        })));
        millis.put("A snapshot", median(calls, () -> {
            long start = System.nanoTime();
            long version = writer.snapshotSubtree(MOUNT, listed, "").readVersion();
            long nanos = System.nanoTime() - start;
            writer.retireSnapshot(MOUNT, listed, version);
            return nanos;
        }));
        try (Namespace.Watch watch = watcher.watch(MOUNT, out, 0, calls)) {
            millis.put("From the start of a create to its event", median(calls, () -> nanos(() -> {
                create.run();
                Objects.requireNonNull(watch.next(EVENT_MILLIS), "a create had no event");
            })));
        }
        return millis;
    }

    private static long nanos(Runnable call) {
        long start = System.nanoTime();
        call.run();
        return System.nanoTime() - start;
    }

    private static double median(int calls, LongSupplier nanos) {
        long[] all = new long[calls];
        Arrays.setAll(all, _ -> nanos.getAsLong());
        Arrays.sort(all);
        return all[calls / 2] / 1e6;
    }
}
