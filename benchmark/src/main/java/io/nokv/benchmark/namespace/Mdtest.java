package io.nokv.benchmark.namespace;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.cli.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The two shapes of mdtest in the IO500: empty files in a directory for each client ("easy"), and files of 3,901 bytes in one directory
 * ("hard"). Over gRPC a file has that size and no bytes, and each change is durable; file systems are not asked to sync.
 */
final class Mdtest {
    private static final int CLIENTS = 8;
    private static final int FILES_EACH = 1_000;
    private static final int HARD_BYTES = 3_901;
    private static final int ROUNDS = 3;
    private static final String MOUNT = "default";
    private static final Path PASSTHROUGH = Path.of("examples/src/main/java/io/nokv/examples/fuse/Passthrough.java");

    private enum Phase {
        CREATE, STAT, REMOVE
    }

    private interface Directory {
        void run(Phase phase, String name, int bytes) throws IOException;
    }

    private Mdtest() {}

    /** @param scratch where the two mounts are made, and the local directory beside them */
    static void run(Namespace namespace, String address, Path scratch, List<Path> fileSystems) throws IOException {
        System.out.println("| a second | easy: create | stat | remove | hard: create | stat | remove |");
        measure("gRPC", name -> directory(namespace, name));
        namespace.registerMount("mounted");
        Path point = scratch.resolve("namespace");
        mounted("FUSE over the namespace", point,
                List.of(Main.class.getName(), "fuse", point.toString(), "--addr", address, "--mount", "mounted"));
        Path passthrough = scratch.resolve("passthrough");
        mounted("FUSE over a local directory", passthrough,
                List.of(PASSTHROUGH.toString(), passthrough.toString(), passthrough + "-files"));
        measure(Files.getFileStore(scratch).type(), name -> directory(scratch.resolve("local").resolve(name)));
        fileSystems.forEach(root -> measure(root.toString(), name -> directory(root.resolve(name))));
    }

    /** Measures the file system that a Java program mounts on {@code point}. */
    private static void mounted(String title, Path point, List<String> program) throws IOException {
        if (!Files.isWritable(Path.of("/dev/fuse")) || !Files.exists(PASSTHROUGH)) {
            System.out.println("| " + title + " | needs /dev/fuse, and the repository as the working directory |");
            return;
        }
        Files.createDirectories(point);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path")));
        command.addAll(program);
        try (ChildProcess _ = ChildProcess.start(command, Map.of(), line -> line.startsWith("mounted on "))) {
            measure(title, name -> directory(point.resolve(name)));
        }
    }

    private static Directory directory(Namespace namespace, String own) {
        long parent = namespace
                .apply(new Mutation.Create(MOUNT, Features.ROOT, FileName.of(own), NewInode.directory(0755)), null)
                .entry().inode();
        return (phase, name, bytes) -> {
            switch (phase) {
                case CREATE -> namespace.apply(new Mutation.Create(MOUNT, parent, FileName.of(name),
                        new NewInode(FileType.FILE, 0644, 0, 0, bytes, 0, null, null)), null);
                case STAT -> namespace.lookup(MOUNT, parent, FileName.of(name), 0);
                case REMOVE -> namespace.apply(new Mutation.Unlink(MOUNT, parent, FileName.of(name)), null);
            }
        };
    }

    private static Directory directory(Path parent) {
        try {
            Files.createDirectories(parent);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return (phase, name, bytes) -> {
            switch (phase) {
                case CREATE -> Files.write(parent.resolve(name), new byte[bytes], StandardOpenOption.CREATE_NEW);
                case STAT -> Files.size(parent.resolve(name));
                case REMOVE -> Files.delete(parent.resolve(name));
            }
        };
    }

    /** The last round counts. */
    private static void measure(String title, Function<String, Directory> directories) {
        List<Directory> easy = IntStream.range(0, CLIENTS)
                .mapToObj(client -> directories.apply("mdtest-easy-" + client)).toList();
        List<Directory> hard = Collections.nCopies(CLIENTS, directories.apply("mdtest-hard"));
        String rates = "";
        for (int round = 0; round < ROUNDS; round++) {
            rates = rates(easy, 0) + rates(hard, HARD_BYTES);
        }
        System.out.println("| " + title + " |" + rates);
    }

    private static String rates(List<Directory> ofClients, int bytes) {
        StringBuilder cells = new StringBuilder();
        for (Phase phase : Phase.values()) {
            long begun = System.nanoTime();
            Features.together(CLIENTS, client -> {
                try {
                    for (int i = 0; i < FILES_EACH; i++) {
                        ofClients.get(client).run(phase, "file.mdtest." + client + "." + i, bytes);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            cells.append(
                    String.format(Locale.ROOT, " %,.0f |", CLIENTS * FILES_EACH * 1e9 / (System.nanoTime() - begun)));
        }
        return cells.toString();
    }
}
