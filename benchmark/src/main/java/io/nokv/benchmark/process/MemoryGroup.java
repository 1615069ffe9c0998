package io.nokv.benchmark.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A control group that limits the memory of some processes, including their page cache. Creating it needs root. With cgroup v1 it is below this
 * process's own group, whose limit still applies.
 */
public final class MemoryGroup implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private final Path own;
    private final Path group;

    public MemoryGroup(long bytes) throws IOException {
        boolean isUnified = Files.exists(ROOT.resolve("cgroup.controllers"));
        String marker = isUnified ? "0::/" : ":memory:/";
        String line = Files.readAllLines(Path.of("/proc/self/cgroup")).stream().filter(each -> each.contains(marker))
                .findFirst().orElseThrow(() -> new IOException("this process has no control group for memory"));
        own = (isUnified ? ROOT : ROOT.resolve("memory")).resolve(line.substring(line.indexOf(":/") + 2));
        // In cgroup v2, a group with processes cannot have limited children.
        group = (isUnified ? ROOT : own).resolve("nokv-benchmark-" + ProcessHandle.current().pid());
        try {
            Files.createDirectory(group);
            Files.writeString(group.resolve(isUnified ? "memory.max" : "memory.limit_in_bytes"), Long.toString(bytes));
        } catch (IOException e) {
            close();
            throw new IOException("cannot limit memory with the control group " + group + "; run as root", e);
        }
    }

    /** Moves this process into the group, so that the processes that it starts belong to it. */
    public void enter() throws IOException {
        join(group);
    }

    /** Moves this process back. */
    public void leave() throws IOException {
        join(own);
    }

    private static void join(Path target) throws IOException {
        Files.writeString(target.resolve("cgroup.procs"), Long.toString(ProcessHandle.current().pid()));
    }

    /** Removes the files below a directory from the page cache, which would otherwise stay charged to another group. */
    public static void evict(Path directory) throws IOException, InterruptedException {
        Process find = new ProcessBuilder("find", directory.toString(), "-type", "f", "-exec", "dd", "of={}",
                "oflag=nocache", "conv=notrunc,fdatasync", "count=0", "status=none", ";").inheritIO().start();
        if (find.waitFor() != 0) {
            throw new IOException("cannot remove the files of " + directory + " from the page cache");
        }
    }

    /** Removes the control group. Its processes must have ended. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(group);
    }
}
