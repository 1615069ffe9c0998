package io.nokv.benchmark.datasets;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The bytes of file contents that the commands of a tracked folder and file send and fetch. They do not depend on the machine. */
final class MovedBytes {
    private static final int FILES = 2_000;
    private static final int FILE_BYTES = 16_384;
    private static final int CHANGED_FILES = 1_600;
    private static final int DELETED_FILES = 1_280;
    private static final int EDITED_FILES = 6;
    private static final int MIB = 1 << 20;
    private static final Pattern TRANSFERRED = Pattern.compile("(\\d+) bytes transferred");

    private final PushedFolder folder;
    private final Path project;
    private final SplittableRandom random = new SplittableRandom(2);

    MovedBytes(Path directory) throws IOException {
        folder = new PushedFolder(directory, FILES, FILE_BYTES, 0);
        project = folder.project();
    }

    /** Returns the bytes of each case by its title. */
    Map<String, Long> measure(int largeMebibytes) throws IOException, InterruptedException {
        Map<String, Long> rows = new LinkedHashMap<>();
        folder.output("init");
        folder.output("track", "images", "--label", "v1");
        folder.rewrite(CHANGED_FILES);
        folder.output("push", "images", "--label", "v2");
        copyPointer("images");
        fetched("copy/images@v1");
        fetched("copy/images@v2");
        long switches = 0;
        for (String label : List.of("v1", "v2", "v1", "v2")) {
            switches += fetched("copy/images@" + label);
        }
        rows.put("Fetched by four switches between two pulled versions that differ in " + megabytes(CHANGED_FILES),
                switches);

        // Restoring the pointer is all that git revert does.
        byte[] pointer = Files.readAllBytes(project.resolve("images.nokv"));
        folder.delete(DELETED_FILES);
        folder.output("push", "images");
        Files.write(project.resolve("images.nokv"), pointer);
        fetched("images");
        folder.rewrite(EDITED_FILES);
        rows.put("Sent after deleting " + megabytes(DELETED_FILES) + ", reverting, and pushing a change of "
                + megabytes(EDITED_FILES), sent("images"));

        append(largeMebibytes * (long) MIB + MIB / 2);
        folder.output("track", "table");
        copyPointer("table");
        fetched("copy/table");
        append(MIB);
        rows.put("Sent after appending 1 MiB to a file of " + largeMebibytes + ".5 MiB", sent("table"));
        copyPointer("table");
        rows.put("Fetched for the same change", fetched("copy/table"));
        if (Files.mismatch(project.resolve("table"), project.resolve("copy/table")) >= 0) {
            throw new IOException("the pulled file differs from the pushed one");
        }
        return rows;
    }

    private static String megabytes(int files) {
        return String.format(Locale.ROOT, "%.1f MB", files * (FILE_BYTES / 1e6));
    }

    private void copyPointer(String name) throws IOException {
        Files.copy(project.resolve(name + ".nokv"),
                Files.createDirectories(project.resolve("copy")).resolve(name + ".nokv"),
                StandardCopyOption.REPLACE_EXISTING);
    }

    private void append(long bytes) throws IOException {
        byte[] block = new byte[MIB];
        try (OutputStream out = Files.newOutputStream(project.resolve("table"), StandardOpenOption.CREATE,
                StandardOpenOption.APPEND)) {
            for (long left = bytes; left > 0; left -= MIB) {
                random.nextBytes(block);
                out.write(block, 0, (int) Math.min(left, MIB));
            }
        }
    }

    private long fetched(String path) throws IOException, InterruptedException {
        return Long.parseLong(
                TRANSFERRED.matcher(folder.output("pull", path)).results().findFirst().orElseThrow().group(1));
    }

    /** Returns the growth of the blob store by a push. */
    private long sent(String path) throws IOException, InterruptedException {
        long before = storedBytes();
        folder.output("push", path);
        return storedBytes() - before;
    }

    private long storedBytes() throws IOException {
        try (Stream<Path> files = Files.walk(project.resolve("nokv-data-blobs"))) {
            return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
