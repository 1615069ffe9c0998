package io.nokv.kv;

import com.sun.management.ThreadMXBean;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.percolator.Mutation;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.RealVfs;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Measures the first rows of a range in which many were made and deleted, by the CPU time of the reading thread; run by hand:
 * {@code java -cp <test class path of nokv-kv> io.nokv.kv.DeletedRowsMeasurement DIR ROWS}.
 */
public final class DeletedRowsMeasurement {
    private static final int BATCH = 1_000;
    private static final int PAGES = 5;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private DeletedRowsMeasurement() {}

    public static void main(String[] args) throws Exception {
        Path root = Files.createTempDirectory(Path.of(args[0]), "nokv-deleted");
        int rows = Integer.parseInt(args[1]);
        try (ThreadScheduler scheduler = new ThreadScheduler()) {
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(root));
            try (LocalKv kv = LocalKv.open("data", EngineOptions.defaults(), KvOptions.defaults(), ports)) {
                change(kv, rows, i -> new Mutation.Put(key(i), new byte[120], 0));
                change(kv, rows, i -> new Mutation.Delete(key(i)));
                change(kv, 10, i -> new Mutation.Put(key(rows + i), new byte[120], 0));
                pages(kv, "after the deletions");
                change(kv, 10, i -> new Mutation.Put(key(i * (rows / 10)), new byte[120], 0));
                pages(kv, "after ten creates among them");
                change(kv, 10, i -> new Mutation.Delete(key(i * (rows / 10))));
                pages(kv, "after deleting those too");
            }
        }
    }

    private static byte[] key(int i) {
        return new ByteWriter(32).u8('f').u8('s').u8('m').u8(1).u32(7).u8('D').u64(i).toBytes();
    }

    private static void change(LocalKv kv, int rows, IntFunction<Mutation> change) {
        for (int from = 0; from < rows; from += BATCH) {
            List<Mutation> mutations = new ArrayList<>();
            for (int i = from; i < Math.min(rows, from + BATCH); i++) {
                mutations.add(change.apply(i));
            }
            if (!(kv.commit(kv.readVersion(), mutations, null) instanceof CommitAnswer.Committed)) {
                throw new AssertionError("nothing conflicts here");
            }
        }
    }

    private static void pages(LocalKv kv, String when) {
        StringBuilder out = new StringBuilder();
        for (int page = 0; page < PAGES; page++) {
            long start = THREADS.getCurrentThreadCpuTime();
            int found = 0;
            try (RowReader.Rows scan = kv.readerAtReadVersion(kv.readVersion()).scan(key(0), null, false)) {
                while (found < 10 && scan.next()) {
                    found++;
                }
            }
            out.append(" %.3f".formatted((THREADS.getCurrentThreadCpuTime() - start) / 1e6));
            if (found != 10) {
                throw new AssertionError(found + " rows");
            }
        }
        System.out.println("ms a page " + when + ":" + out);
    }
}
