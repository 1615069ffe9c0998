package io.nokv.kv.leader;

import io.nokv.base.codec.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The keys of some recent requests, to find out where a region is hot. Thread-safe; concurrent calls may lose a sample. */
final class KeySample {
    private static final int CAPACITY = 128;
    /** One in this many requests is sampled once the sample is full. A prime, so that a periodic workload is sampled evenly. */
    private static final int STRIDE = 13;

    /** Null until the first request, because most regions of a large cluster are idle. */
    private volatile @Nullable AtomicReferenceArray<byte[]> keys;
    private int requests;

    /** Samples the greatest key of a request; the lower ones of a commit include the counters that all commits of a region share. */
    void add(List<byte[]> requestKeys) {
        int number = requests++ & Integer.MAX_VALUE;
        if ((number < CAPACITY || number % STRIDE == 0) && !requestKeys.isEmpty()) {
            AtomicReferenceArray<byte[]> sample = keys;
            if (sample == null) {
                sample = new AtomicReferenceArray<>(CAPACITY);
                keys = sample;
            }
            sample.set(number % CAPACITY, Collections.max(requestKeys, Bytes.ORDER));
        }
    }

    List<byte[]> keys() {
        AtomicReferenceArray<byte[]> sample = keys;
        return sample == null
                ? List.of()
                : IntStream.range(0, CAPACITY).mapToObj(sample::get).filter(Objects::nonNull).toList();
    }
}
