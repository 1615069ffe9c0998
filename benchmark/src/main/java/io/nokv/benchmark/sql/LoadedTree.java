package io.nokv.benchmark.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.benchmark.tree.TreeEntry;
import io.nokv.lsm.DiskReserve;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A data directory that holds a {@link RealisticTree}, with a uniform sample of its paths in random order.
 *
 * @param bytes the size of the data directory after the load, including the write-ahead log and the change log
 */
public record LoadedTree(Path data, double loadSeconds, long peakHeapBytes, long bytes, List<String> files,
        List<String> directories) {
    /** The rows of this many paths exceed the server's caches, unless the whole tree fits into them. */
    private static final double SAMPLE = 1_000_000;
    private static final int ENTRIES_PER_DIRECTORY = 11;
    private static final String REPORT = "load.json";
    private static final String FILES = "files.txt";
    private static final String DIRECTORIES = "directories.txt";

    /** Returns the tree in a directory. Loads it first, unless an earlier run has completed the load. */
    public static LoadedTree open(Path directory, long entries) throws IOException, InterruptedException {
        if (!Files.exists(directory.resolve(REPORT))) {
            load(directory, entries);
        }
        JsonNode report = new JsonMapper().readTree(Files.readString(directory.resolve(REPORT)));
        return new LoadedTree(directory.resolve("data"), report.get("seconds").asDouble(),
                report.get("peak_heap_bytes").asLong(), report.get("bytes").asLong(),
                shuffled(directory.resolve(FILES)), shuffled(directory.resolve(DIRECTORIES)));
    }

    private static List<String> shuffled(Path file) throws IOException {
        List<String> paths = new ArrayList<>(Files.readAllLines(file));
        Collections.shuffle(paths);
        return paths;
    }

    private static void load(Path directory, long entries) throws IOException, InterruptedException {
        // Removes what an interrupted run has left.
        new Scratch(directory).close();
        Files.createDirectories(directory);
        Path data = directory.resolve("data");
        long start = System.nanoTime();
        Process process = NokvProgram.loader("512m").start("load", "-", "--data", data.toString(),
                "--temp-dir", directory.toString(), "--json");
        try {
            generate(entries, process, directory);
            byte[] output = process.getInputStream().readAllBytes();
            if (process.waitFor() != 0) {
                throw new IllegalStateException("nokv load ended with " + process.exitValue());
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            JsonNode summary = new JsonMapper().readTree(output).get(0);
            if (summary.get("created").asLong() != entries) {
                throw new IllegalStateException("nokv load reported " + summary);
            }
            Files.writeString(directory.resolve(REPORT),
                    new JsonMapper().createObjectNode().put("seconds", seconds).put("bytes", bytesOf(data))
                            .put("peak_heap_bytes", summary.get("peak_heap_bytes").asLong()).toString());
        } finally {
            process.destroy();
        }
    }

    private static void generate(long entries, Process load, Path directory) throws IOException {
        Random random = new Random(1);
        try (Writer csv = load.outputWriter();
                Writer files = Files.newBufferedWriter(directory.resolve(FILES));
                Writer directories = Files.newBufferedWriter(directory.resolve(DIRECTORIES))) {
            csv.write(RealisticTree.CSV_HEADER + "\n");
            for (TreeEntry entry : new RealisticTree(entries, 1)) {
                csv.write(RealisticTree.csvLine(entry));
                csv.write('\n');
                if (random.nextDouble() * entries < SAMPLE * (entry.isDirectory() ? ENTRIES_PER_DIRECTORY : 1)) {
                    (entry.isDirectory() ? directories : files).write(entry.path() + "\n");
                }
            }
        }
    }

    private static long bytesOf(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith(DiskReserve.FILE))
                    .mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
