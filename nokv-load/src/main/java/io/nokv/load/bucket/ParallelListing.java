package io.nokv.load.bucket;

import io.nokv.fsmeta.api.Import;
import io.nokv.load.bucket.BucketListing.Item;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Lists the objects below a prefix with concurrent requests, and returns them in the order of a serial listing. It cuts a long listing into {@link KeyRange}s
 * at the bucket's common prefixes. The ranges cover every key wherever the cuts are, so the prefixes only affect the speed. It belongs to one thread.
 */
public final class ParallelListing implements AutoCloseable {
    /** The last request of a range reads beyond its end, so a range should have several pages. */
    private static final int PAGES_PER_RANGE = 4;
    /** Some services list in no order. A page of this many ascending keys shows that this one does not. */
    private static final int MIN_SORTED_KEYS = 100;
    private static final int MAX_PREFIX_REQUESTS = 8;
    /** Ranges that were started before a cut in front of them keep their pages. This multiple of the concurrency limits all of them. */
    private static final int MAX_STARTED_FACTOR = 3;

    private final BucketListing s3;
    private final S3Address prefix;
    private final int concurrency;
    private final Semaphore requests;
    /** Adjacent ranges. Pages are taken from the first. */
    private final Deque<KeyRange> ranges = new ArrayDeque<>();
    private int started;
    /** The noncurrent bytes of the ranges that were removed. */
    private long noncurrentBytes;
    /** The number of pages taken from the first range, and the number at which it is cut. */
    private int taken;
    private int cutAfter = 1;
    /** The range after the last cut, which has all prefixes that were not fetched. */
    private @Nullable KeyRange remainder;
    private boolean isSorted = true;
    private String lastKey;
    /** The page that was returned last. */
    private List<Item> lastPage = List.of();

    /** Lists the objects after {@code startAfter}, or all of them for null. */
    public ParallelListing(BucketListing s3, S3Address prefix, @Nullable String startAfter, int concurrency) {
        this.s3 = s3;
        this.prefix = prefix;
        this.concurrency = concurrency;
        this.requests = new Semaphore(concurrency, true);
        this.lastKey = startAfter == null ? "" : startAfter;
        ranges.add(new KeyRange(s3, prefix, requests, startAfter, null, false));
    }

    /** Returns the next objects, at least one, or null at the end. After a failure, only {@link #close} may be called. */
    public @Nullable List<Item> next() {
        if (taken >= cutAfter && concurrency > 1 && isSorted && lastPage.size() >= MIN_SORTED_KEYS
                && !ranges.element().hasEnded() && started < (MAX_STARTED_FACTOR - 1) * concurrency) {
            cut();
        }
        while (!ranges.isEmpty()) {
            startRanges();
            List<Item> page = ranges.element().take();
            if (page != null) {
                for (Item item : page) {
                    isSorted = isSorted && BucketListing.KEY_ORDER.compare(lastKey, item.key()) < 0;
                    lastKey = item.key();
                }
                taken++;
                lastPage = page;
                return page;
            }
            removeFirst();
            cutAfter = remainder != null && remainder.equals(ranges.peek()) ? 1 : 2 * PAGES_PER_RANGE;
        }
        return null;
    }

    /** Returns the size of the noncurrent versions up to the last returned key, or of all after the end. It can be {@link Import.Coverage#UNKNOWN}. */
    long noncurrentBytes() {
        return ranges.isEmpty() ? noncurrentBytes : sum(noncurrentBytes, ranges.element().noncurrentBytes());
    }

    /** Adds two sizes, each of which can be {@link Import.Coverage#UNKNOWN}. */
    static long sum(long a, long b) {
        return a == Import.Coverage.UNKNOWN || b == Import.Coverage.UNKNOWN ? Import.Coverage.UNKNOWN : a + b;
    }

    private void removeFirst() {
        noncurrentBytes = noncurrentBytes();
        ranges.pop().close();
        started--;
        taken = 0;
    }

    private void startRanges() {
        int position = 0;
        for (KeyRange range : ranges) {
            if (position >= concurrency || (position > 0 && started >= MAX_STARTED_FACTOR * concurrency)) {
                return;
            }
            if (!range.isStarted()) {
                range.start();
                started++;
            }
            position++;
        }
    }

    /** Replaces the rest of the first range by several. If it has no prefixes to cut at, the next attempt comes after twice as many pages. */
    private void cut() {
        String upTo = ranges.element().upTo;
        NavigableSet<String> cuts = findCuts(upTo);
        if (cuts.isEmpty()) {
            cutAfter = 2 * taken;
            return;
        }
        removeFirst();
        List<KeyRange> parts = new ArrayList<>();
        String after = lastKey;
        for (String cut : cuts) {
            parts.add(new KeyRange(s3, prefix, requests, after, cut, true));
            after = cut;
        }
        remainder = new KeyRange(s3, prefix, requests, after, upTo, true);
        ranges.push(remainder);
        parts.reversed().forEach(ranges::push);
        cutAfter = 2 * PAGES_PER_RANGE;
    }

    /**
     * Returns keys to cut at. It tries the deepest directory that holds the last page, and then its ancestors. The last page shows how many of that
     * directory's prefixes fill a range.
     */
    private NavigableSet<String> findCuts(@Nullable String upTo) {
        String directory = lastKey;
        do {
            directory = parentOf(directory);
        } while (!lastPage.getFirst().key().startsWith(directory));
        for (; directory.length() >= prefix.key().length(); directory = parentOf(directory)) {
            int length = directory.length();
            long perPage = lastPage.stream().map(Item::key).filter(key -> key.indexOf('/', length) >= 0)
                    .map(key -> key.substring(0, key.indexOf('/', length))).distinct().count();
            // A delimited listing of a directory that has only objects would be a second serial listing.
            if (perPage > 0) {
                NavigableSet<String> cuts = cutsIn(directory, upTo, (int) perPage);
                if (!cuts.isEmpty()) {
                    return cuts;
                }
            }
            if (directory.isEmpty() || (upTo != null && upTo.startsWith(directory))) {
                break;
            }
        }
        return new TreeSet<>();
    }

    /** Returns the prefix up to the slash before the last name, or an empty string. */
    private static String parentOf(String key) {
        return key.substring(0, key.lastIndexOf('/', key.length() - 2) + 1);
    }

    private NavigableSet<String> cutsIn(String directory, @Nullable String upTo, int perPage) {
        NavigableSet<String> names = new TreeSet<>(BucketListing.KEY_ORDER);
        String after = lastKey;
        for (int sent = 0; sent < MAX_PREFIX_REQUESTS
                && names.size() < (long) concurrency * PAGES_PER_RANGE * perPage; sent++) {
            List<String> found = s3.prefixes(new S3Address(prefix.bucket(), directory), after);
            int known = names.size();
            // Without its slash, a prefix precedes all its keys, including a folder marker.
            found.stream().map(each -> each.substring(0, Math.max(0, each.length() - 1)))
                    .filter(name -> BucketListing.KEY_ORDER.compare(name, lastKey) > 0
                            && (upTo == null || BucketListing.KEY_ORDER.compare(name, upTo) < 0))
                    .forEach(names::add);
            if (names.size() == known) {
                break;
            }
            after = found.getLast();
        }
        // With few prefixes, shorter ranges keep more requests in flight.
        int step = Math.clamp(names.size() / concurrency, perPage, PAGES_PER_RANGE * perPage);
        NavigableSet<String> cuts = new TreeSet<>(BucketListing.KEY_ORDER);
        int count = 0;
        for (String name : names) {
            if (++count % step == 0) {
                cuts.add(name);
            }
        }
        return cuts;
    }

    @Override
    public void close() {
        ranges.forEach(KeyRange::close);
    }
}
