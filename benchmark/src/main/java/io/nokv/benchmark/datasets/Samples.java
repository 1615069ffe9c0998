package io.nokv.benchmark.datasets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;

/** The files of an epoch. File {@code i} has the bytes of one random array from offset {@code i}, so all differ and none needs to be stored. */
final class Samples {
    static final String TOP = "train";
    private static final int FILES_PER_DIRECTORY = 1_000;
    private static final int DIGITS = 8;

    private final int count;
    private final int fileBytes;
    private final byte[] pool;

    Samples(int count, int fileBytes) {
        this.count = count;
        this.fileBytes = fileBytes;
        pool = new byte[count + fileBytes];
        new Random(1).nextBytes(pool);
    }

    int count() {
        return count;
    }

    int fileBytes() {
        return fileBytes;
    }

    /** Returns the path of a file without a leading slash. Paths are in the order of the indexes. */
    static String path(int index) {
        return String.format(Locale.ROOT, "%s/%05d/%08d", TOP, index / FILES_PER_DIRECTORY, index);
    }

    /** Returns the index of the file at a path that ends in its name. */
    static int index(String path) {
        return Integer.parseInt(path, path.length() - DIGITS, path.length(), 10);
    }

    byte[] bytes(int index) {
        return Arrays.copyOfRange(pool, index, index + fileBytes);
    }

    /** Writes the array, against which another process verifies its reads. */
    Path save(Path file) throws IOException {
        return Files.write(file, pool);
    }
}
