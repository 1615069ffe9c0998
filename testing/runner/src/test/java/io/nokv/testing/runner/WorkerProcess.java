package io.nokv.testing.runner;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The runner's end of a {@link Worker}. Everything that the JVM and its children print goes to a file, which is divided by job. */
final class WorkerProcess implements AutoCloseable {
    private static final long EXIT_SECONDS = 60;

    private final Path directory = Files.createTempDirectory("nokv-worker");
    private final Path output = directory.resolve("output");
    private final ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Process process;
    private SocketChannel channel;
    private long savedBytes;

    /**
     * Starts a JVM for the tests of a module that match a tag expression.
     *
     * @param yieldsCpu whether the JVM and its children get a lower scheduling priority
     */
    WorkerProcess(TestModule module, String tags, List<String> jvmOptions, boolean yieldsCpu) throws IOException {
        Path socket = directory.resolve("socket");
        listener.bind(UnixDomainSocketAddress.of(socket));
        List<String> command = new ArrayList<>(yieldsCpu ? List.of("nice", "-n", "7") : List.of());
        command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", String.join(File.pathSeparator, module.classPath()), Worker.class.getName(),
                socket.toString(), tags));
        process = new ProcessBuilder(command).directory(module.directory().toFile()).redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(output.toFile())).start();
        process.getOutputStream().close();
        var _ = process.onExit().thenRun(this::stopListening);
    }

    /** Ends a wait for a JVM that failed to start. */
    private void stopListening() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Runs a job, and stores its output in {@code log}, if there is any.
     *
     * @param silence the time without an event after which the JVM is killed
     * @return false if the JVM is gone, which is reported as a failure of the job
     */
    boolean run(Job job, Duration silence, Path log, Consumer<Event> events) throws IOException {
        try {
            if (channel == null) {
                channel = listener.accept();
            }
            DataOutputStream out = new DataOutputStream(Channels.newOutputStream(channel));
            out.writeUTF(job.className());
            out.writeUTF(String.join(",", job.methods()));
            DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
            for (Event event = next(in, silence); event.kind() != Event.Kind.DONE; event = next(in, silence)) {
                events.accept(event);
            }
            return true;
        } catch (IOException e) {
            awaitExit();
            events.accept(new Event(Event.Kind.FAILED, job.simpleName(), "the JVM ended with exit code "
                    + process.exitValue() + "; the runner kills one that reports nothing for " + silence.toMinutes()
                    + " minutes\n"));
            return false;
        } finally {
            saveOutput(log);
        }
    }

    private Event next(DataInputStream in, Duration silence) throws IOException {
        CompletableFuture<Void> received = new CompletableFuture<>();
        var _ = received.orTimeout(silence.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> {
            kill();
            return null;
        });
        try {
            return Event.read(in);
        } finally {
            received.complete(null);
        }
    }

    private void saveOutput(Path log) throws IOException {
        if (Files.size(output) > savedBytes) {
            try (InputStream in = Files.newInputStream(output)) {
                in.skipNBytes(savedBytes);
                savedBytes += Files.copy(in, log, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private void kill() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private void awaitExit() {
        if (process.onExit().completeOnTimeout(null, EXIT_SECONDS, TimeUnit.SECONDS).join() == null) {
            kill();
            process.onExit().join();
        }
    }

    /** Waits until the JVM has exited, so that its shutdown hooks have stopped the servers that its tests shared. */
    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
        listener.close();
        awaitExit();
        Files.delete(output);
        Files.delete(directory.resolve("socket"));
        Files.delete(directory);
    }
}
