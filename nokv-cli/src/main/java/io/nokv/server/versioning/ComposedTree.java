package io.nokv.server.versioning;

import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tree that a new version gets. Each of its entries comes from a folder or from a stored version. */
final class ComposedTree extends FileTree {
    private final FileTree main;
    /** The entries that do not come from {@link #main}. */
    private final Map<String, StoredTree> sources = new HashMap<>();

    ComposedTree(FileTree main) {
        super(main.items);
        this.main = main;
        this.topMode = main.topMode;
        this.isOneFile = main.isOneFile;
        this.blocks = main.blocks;
    }

    /** Gives a path the entry of a stored version, or none if {@code item} is null. */
    void take(String path, @Nullable Item item, StoredTree from) {
        if (item == null) {
            items.remove(path);
        } else {
            items.put(path, item.withStamp(0, 0, true).withStorage(Item.Storage.PUSHED));
            sources.put(path, from);
        }
    }

    private FileTree source(String path) {
        return sources.containsKey(path) ? sources.get(path) : main;
    }

    /** Reads the modes and the digests of the stored entries that the base of a push lacks. A listing has only their versioned state. */
    void load(StoredTree base, Transfers transfers) throws IOException {
        BiPredicate<String, Item> isNeeded = (path, item) -> source(path) instanceof StoredTree
                && !Item.areSame(item, base.items.get(path));
        hash(isNeeded, transfers);
        Map<FileTree, List<String>> bySource = paths(isNeeded).stream().collect(Collectors.groupingBy(this::source));
        for (Map.Entry<FileTree, List<String>> group : bySource.entrySet()) {
            StoredTree from = (StoredTree) group.getKey();
            from.forEachLoaded(group.getValue(), transfers, path -> {
                Item stored = from.withStoredAttributes(path, item(path), from.stat(path, Stat.Part.XATTRS),
                        transfers.listener);
                // A merge can take the bytes from one side, and the executable bit from the other.
                items.put(path, stored.withAttributes(item(path).applyTo(stored.mode()), stored.mtimeNs())
                        .withStorage(Item.Storage.PUSHED));
            });
        }
    }

    /** Passes the digests that a push has computed to the folder. */
    void returnDigests() {
        main.items.replaceAll((path, item) -> item.lacksDigest() ? item(path) : item);
    }

    @Override
    InputStream open(String path) throws IOException {
        return source(path).open(path);
    }

    @Override
    boolean isLocal(String path) {
        return source(path).isLocal(path);
    }

    @Override
    boolean hasListedStamp(String path) throws IOException {
        return source(path).hasListedStamp(path);
    }

    @Override
    IOException mismatch(String path) {
        return source(path).mismatch(path);
    }
}
