package io.nokv.benchmark.files;

import io.nokv.benchmark.raft.Scratch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The processes, mounts and files of the systems under test. Closing it removes them in reverse order, also when the benchmark is interrupted. */
public final class Daemons implements AutoCloseable {
    private static final Duration START_TIME = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);

    /** A check whether a process is ready, given its log. */
    interface Readiness {
        boolean test(String log) throws IOException;
    }

    private final Path directory;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Set<Integer> ports = new HashSet<>();

    public Daemons(Path parent) throws IOException {
        directory = Files.createTempDirectory(parent, "nokv-files").toRealPath();
        parts.push(new Scratch(directory));
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    public Path directory(String name) throws IOException {
        return Files.createDirectories(directory.resolve(name));
    }

    synchronized <T extends AutoCloseable> T own(T part) {
        parts.push(part);
        return part;
    }

    int freePort() throws IOException {
        while (true) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                if (ports.add(free.getLocalPort())) {
                    return free.getLocalPort();
                }
            }
        }
    }

    /** Starts a process, and waits until it is ready. */
    ProcessHandle start(ProcessBuilder command, Readiness readiness) throws IOException {
        Path log = Files.createTempFile(directory, "process", ".log");
        Process process = command.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile())
                .start();
        own(() -> process.destroyForcibly().waitFor());
        long deadline = System.nanoTime() + START_TIME.toNanos();
        while (!readiness.test(Files.readString(log))) {
            if (!process.isAlive() || System.nanoTime() - deadline > 0) {
                throw new IOException(command.command() + " did not start:\n" + Files.readString(log));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return process.toHandle();
    }

    /** Starts a process that mounts a file system, and waits for that. */
    public ProcessHandle mount(ProcessBuilder command, Path mountPoint) throws IOException {
        Object device = Files.getAttribute(mountPoint, "unix:dev");
        ProcessHandle process = start(command, _ -> !device.equals(Files.getAttribute(mountPoint, "unix:dev")));
        own(() -> run("umount", "--lazy", mountPoint));
        return process;
    }

    public static ProcessBuilder command(Object... words) {
        return new ProcessBuilder(Stream.of(words).map(Object::toString).toArray(String[]::new));
    }

    /** Runs a program, and returns its output. Throws unless it succeeds. */
    public static String run(Object... words) throws IOException {
        return run(command(words));
    }

    static String run(ProcessBuilder command) throws IOException {
        Process process = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command.command() + " failed with exit code " + process.exitValue());
        }
        return output;
    }

    @Override
    public synchronized void close() {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                System.err.println("cannot clean up " + directory + ": " + e);
            }
        }
    }
}
