package io.nokv.kv.leader;

import io.nokv.base.codec.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/** One key of each of some recent commits, to find out where a region is hot. One task adds at a time; any thread reads. */
final class KeySample {
    private static final int CAPACITY = 128;
    /** One in this many commits is sampled once the sample is full. A prime, so that a periodic workload is sampled evenly. */
    private static final int STRIDE = 13;

    private final AtomicReferenceArray<byte[]> keys = new AtomicReferenceArray<>(CAPACITY);
    private long commits;

    /** Samples the greatest key of a commit; the lower ones include the counters that all commits of a region share. */
    void add(List<byte[]> commitKeys) {
        long number = commits++;
        if (number < CAPACITY || number % STRIDE == 0) {
            keys.set((int) (number % CAPACITY), Collections.max(commitKeys, Bytes.ORDER));
        }
    }

    List<byte[]> keys() {
        return IntStream.range(0, CAPACITY).mapToObj(keys::get).filter(Objects::nonNull).toList();
    }
}
