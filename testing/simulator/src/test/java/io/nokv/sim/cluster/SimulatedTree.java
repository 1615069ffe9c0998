package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The realistic tree of the benchmarks, for a simulated cluster. */
record SimulatedTree(List<SimulatedTree.Entry> entries) {
    private static final String GENERATOR = "io.nokv.benchmark.tree.RealisticTree";
    /** The directories of one transaction get adjacent numbers. */
    private static final int ENTRIES_PER_TRANSACTION = 100;

    record Entry(String path, FileType type, long size, int uid) {
        int depth() {
            return (int) path.chars().filter(c -> c == '/').count();
        }

        private Change create() {
            return Change.create(MOUNT, EntryPath.of(path),
                    new NewInode(type, type == FileType.DIRECTORY ? 0755 : 0644, uid, 0, size, 0, null, null));
        }
    }

    /** Compiles the generator from its sources, because a dependency on its module would make every simulation wait for the build of all others. */
    static SimulatedTree generate(long entries, Path scratch) throws IOException, ReflectiveOperationException {
        Path sources = SourceTree.resolve("benchmark/src/main/java");
        assertEquals(0,
                ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-d", scratch.toString(),
                        "-sourcepath", sources.toString(),
                        sources.resolve(GENERATOR.replace('.', '/') + ".java").toString()));
        Path csv = scratch.resolve("tree.csv");
        try (URLClassLoader loader = new URLClassLoader(new URL[]{scratch.toUri().toURL()})) {
            Class<?> generator = loader.loadClass(GENERATOR);
            generator.getMethod("writeCsv", Path.class)
                    .invoke(generator.getConstructor(long.class, long.class).newInstance(entries, 1), csv);
        }
        return new SimulatedTree(Files.readAllLines(csv).stream().skip(1).map(line -> line.split(",", -1))
                .map(fields -> new Entry(fields[0], FileType.valueOf(fields[1]), Long.parseLong(fields[2]),
                        Integer.parseInt(fields[3])))
                .toList());
    }

    /** Returns this tree in a directory of the root, which is its first entry. */
    SimulatedTree below(String top) {
        return new SimulatedTree(Stream.concat(Stream.of(new Entry(top, FileType.DIRECTORY, 0, 0)),
                entries.stream().map(entry -> new Entry(top + entry.path, entry.type, entry.size, entry.uid)))
                .toList());
    }

    /** Creates the tree, and returns the paths of the directories at {@code minDepth} or below by their inode numbers. */
    NavigableMap<Long, String> load(Namespace namespace, int minDepth) {
        NavigableMap<Long, String> directories = new TreeMap<>();
        for (int first = 0; first < entries.size(); first += ENTRIES_PER_TRANSACTION) {
            List<Entry> batch = entries.subList(first, Math.min(entries.size(), first + ENTRIES_PER_TRANSACTION));
            List<MutationResult> results = namespace.transact(batch.stream().map(Entry::create).toList(), null);
            for (int i = 0; i < batch.size(); i++) {
                if (batch.get(i).type == FileType.DIRECTORY && batch.get(i).depth() >= minDepth) {
                    directories.put(results.get(i).entry().inode(), batch.get(i).path);
                }
            }
        }
        return directories;
    }

    /** Returns the directories at which regions with equal numbers of directories begin. */
    static List<Long> regionStarts(NavigableMap<Long, String> directories, int regions) {
        List<Long> inodes = List.copyOf(directories.keySet());
        return IntStream.range(0, regions).mapToObj(i -> inodes.get(i * inodes.size() / regions)).distinct().toList();
    }
}
