package io.nokv.benchmark.files;

import java.io.IOException;
import java.util.SplittableRandom;

/** Rows that depend on each other, such as writing, reading and deleting the same files. */
record Workload<T>(Kind kind, Round<T> round) {
    /** The groups of rows. */
    enum Kind {
        SMALL, FSYNC, LARGE
    }

    /** One pass over the rows. It leaves no files. */
    interface Round<T> {
        void run(Target<T> target, Meter meter) throws IOException;
    }

    static final int SMALL_BYTES = 2_048;
    static final int MIB = 1 << 20;
    /** Deleted blobs keep their disk space for the retention period. */
    private static final int MAX_LARGE_ROUNDS = 4;

    /** Runs rounds until a time has passed, and at least one. */
    void repeat(Target<T> target, Meter meter, double seconds) throws IOException {
        long start = System.nanoTime();
        int rounds = 0;
        do {
            round.run(target, meter);
            rounds++;
        } while ((System.nanoTime() - start) / 1e9 < seconds && (kind != Kind.LARGE || rounds < MAX_LARGE_ROUNDS));
    }

    static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return bytes;
    }
}
