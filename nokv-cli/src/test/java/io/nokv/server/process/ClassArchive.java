package io.nokv.server.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.nokv.server.cli.TrainingRun;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.SourceTree;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An ahead-of-time cache of the product's jars, with which a child process starts with much less CPU time. The tests of
 * all modules share it. The first test JVM that needs it creates it in {@code target}, and the others wait.
 */
public final class ClassArchive {
    private static final Path DIRECTORY = SourceTree.resolve("nokv-cli/target/class-archive");
    private static final Path ARCHIVE = DIRECTORY.resolve("classes.aot");
    private static final List<String> ENTRIES = List
            .of(System.getProperty("java.class.path").split(File.pathSeparator));
    private static final List<String> JARS = productJars();
    private static final Jvm QUIET = Jvm.nokv().with("-Xlog:cds=off", "-Xlog:aot=off");
    /** The product's jars come first, because an archive is valid only for a class path that begins with its jars. */
    private static final String CLASS_PATH = Stream.concat(JARS.stream(), ENTRIES.stream()).distinct()
            .collect(Collectors.joining(File.pathSeparator));

    private static boolean isCurrent;

    private ClassArchive() {}

    /** Returns the launcher's class path. An IDE has the product's classes in directories, which cannot be archived. */
    private static List<String> productJars() {
        try {
            Path cli = Path.of(TrainingRun.class.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(cli)) {
                return List.of();
            }
            String libraries = Files.readString(SourceTree.resolve("nokv-cli/target/dependencies.classpath")).strip();
            return Stream.concat(Stream.of(cli.toString()), Stream.of(libraries.split(File.pathSeparator, -1)))
                    .filter(entry -> entry.endsWith(".jar")).toList();
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("cannot read the class path of nokv-cli", e);
        }
    }

    /** Returns the {@code nokv} command with the archive. */
    public static synchronized Jvm nokv() {
        if (JARS.isEmpty()) {
            return QUIET;
        }
        if (!isCurrent) {
            try {
                update();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            isCurrent = true;
        }
        return QUIET.withClassPath(CLASS_PATH).with("-XX:AOTCache=" + ARCHIVE);
    }

    private static void update() throws IOException {
        String state = Runtime.version() + " " + ARCHIVE
                + JARS.stream().map(jar -> jar + " " + new File(jar).lastModified())
                        .collect(Collectors.joining("\n", "\n", "\n"));
        Path recorded = Files.createDirectories(DIRECTORY).resolve("jars");
        try (FileChannel channel = FileChannel.open(DIRECTORY.resolve("lock"), CREATE, WRITE); var _ = channel.lock()) {
            if (!Files.exists(recorded) || !Files.readString(recorded).equals(state)) {
                Path created = DIRECTORY.resolve("new.aot");
                train(created);
                Files.move(created, ARCHIVE, StandardCopyOption.ATOMIC_MOVE);
                Files.writeString(recorded, state);
            }
        }
    }

    private static void train(Path archive) throws IOException {
        Jvm jvm = QUIET.withClassPath(String.join(File.pathSeparator, JARS)).withMain(TrainingRun.class)
                .with("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining", "-XX:AOTCacheOutput=" + archive);
        try {
            String output = ChildProcess.run(jvm.command());
            if (!Files.exists(archive)) {
                throw new IOException("the training run did not create the class archive:\n" + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while creating the class archive");
        }
    }
}
