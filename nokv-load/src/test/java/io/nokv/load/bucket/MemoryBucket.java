package io.nokv.load.bucket;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A bucket in memory, with the order and the pages of S3. Thread-safe. */
public final class MemoryBucket implements BucketListing {
    /** The size of each object, by key. */
    public final NavigableMap<String, Long> sizes = new ConcurrentSkipListMap<>(BucketListing.KEY_ORDER);
    /** Receives each request before it is answered, as "list AFTER", "prefixes PREFIX", "find KEY", "probe PREFIX" or "head KEY". */
    public volatile Consumer<String> onRequest = _ -> {};
    /** Receives each page after it has been read. */
    public volatile Consumer<Page> onPage = _ -> {};
    /** The metadata of every object. */
    public volatile Map<String, String> userMetadata = Map.of();
    /** The size of the noncurrent versions by key. A key need not have an object. */
    public final NavigableMap<String, Long> noncurrent = new TreeMap<>(BucketListing.KEY_ORDER);
    private final int pageSize;

    public MemoryBucket(int pageSize) {
        this.pageSize = pageSize;
    }

    private Stream<String> keys(String prefix, String after) {
        return (BucketListing.KEY_ORDER.compare(after, prefix) < 0
                ? sizes.tailMap(prefix, true)
                : sizes.tailMap(after, false))
                .keySet().stream().takeWhile(key -> key.startsWith(prefix));
    }

    private Item item(String key) {
        Long size = sizes.get(key);
        return size == null ? null : new Item(key, size, Instant.EPOCH, "e" + size, null, null);
    }

    @Override
    public Page list(S3Address prefix, String startAfter, String token) {
        String after = token != null ? token : startAfter != null ? startAfter : "";
        onRequest.accept("list " + after);
        List<Item> items = keys(prefix.key(), after).limit(pageSize + 1L).map(this::item).toList();
        Page page = items.size() <= pageSize
                ? new Page(items, null, noncurrent.tailMap(after, false))
                : new Page(items.subList(0, pageSize), items.get(pageSize - 1).key(),
                        noncurrent.subMap(after, false, items.get(pageSize - 1).key(), true));
        onPage.accept(page);
        return page;
    }

    @Override
    public List<String> prefixes(S3Address directory, String startAfter) {
        onRequest.accept("prefixes " + directory.key());
        int length = directory.key().length();
        return keys(directory.key(), startAfter)
                .map(key -> key.indexOf('/', length) < 0 ? key : key.substring(0, key.indexOf('/', length) + 1))
                .distinct().limit(pageSize).filter(name -> name.endsWith("/")).toList();
    }

    @Override
    public Item find(S3Address object) {
        onRequest.accept("find " + object.key());
        return item(object.key());
    }

    @Override
    public boolean hasObjects(S3Address prefix) {
        onRequest.accept("probe " + prefix.key());
        return keys(prefix.key(), "").findAny().isPresent();
    }

    @Override
    public Metadata metadata(String bucket, Item object) {
        onRequest.accept("head " + object.key());
        return new Metadata("text/plain", userMetadata);
    }

    @Override
    public Map<String, String> tags(String bucket, Item object) {
        return Map.of();
    }
}
