package io.nokv.benchmark.scale;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** File systems of a fixed size in memory. Mounting them needs root. */
final class CappedDisks implements AutoCloseable {
    private final long bytes;
    private final List<Path> mounted = new CopyOnWriteArrayList<>();

    /** @param bytes 0 for plain directories */
    CappedDisks(long bytes) {
        this.bytes = bytes;
    }

    Path create(Path directory) throws IOException {
        Files.createDirectories(directory);
        if (bytes > 0) {
            run("mount", "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs", directory.toString());
            mounted.add(directory);
        }
        return directory;
    }

    List<Long> usedBytes() {
        return mounted.stream().map(disk -> bytes - disk.toFile().getUsableSpace()).toList();
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed; capped disks need root: " + output.strip());
        }
    }

    @Override
    public void close() throws IOException {
        while (!mounted.isEmpty()) {
            run("umount", "--lazy", mounted.removeLast().toString());
        }
    }
}
