package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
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
import javax.tools.ToolProvider;

/** The realistic tree of the benchmarks, for a simulated cluster. */
record SimulatedTree(List<Change> creates) {
    private static final String GENERATOR = "io.nokv.benchmark.tree.RealisticTree";
    /** The directories of one transaction get adjacent numbers. */
    private static final int ENTRIES_PER_TRANSACTION = 100;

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
                .map(fields -> Change.create(MOUNT, EntryPath.of(fields[0]),
                        fields[1].equals("DIRECTORY") ? NewInode.directory(0755) : NewInode.file(0644)))
                .toList());
    }

    /** Creates the tree, and returns the paths of the directories at {@code minDepth} or below by their inode numbers. */
    NavigableMap<Long, String> load(Namespace namespace, int minDepth) {
        NavigableMap<Long, String> directories = new TreeMap<>();
        for (int first = 0; first < creates.size(); first += ENTRIES_PER_TRANSACTION) {
            List<Change> batch = creates.subList(first, Math.min(creates.size(), first + ENTRIES_PER_TRANSACTION));
            List<MutationResult> results = namespace.transact(batch, null);
            for (int i = 0; i < batch.size(); i++) {
                String path = batch.get(i).path().toString();
                if (results.get(i).entry().attributes().isDirectory()
                        && path.chars().filter(c -> c == '/').count() >= minDepth) {
                    directories.put(results.get(i).entry().inode(), path);
                }
            }
        }
        return directories;
    }
}
