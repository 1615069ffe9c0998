package io.nokv.server.versioning;

import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The listing of a lost version, with the local files that have its bytes. */
final class RevivedTree extends FileTree {
    private final Map<Digest, Path> files = new HashMap<>();
    /** The paths whose bytes neither a local file nor a similar version has. */
    final List<String> missing;

    RevivedTree(NavigableMap<String, Item> listing, @Nullable LocalTree folder, FileCache cache, StoredTree similar) {
        super(listing);
        items.replaceAll((_, item) -> item.withStamp(0, 0, true).withStorage(Item.Storage.PUSHED));
        if (folder != null) {
            topMode = folder.topMode;
            isOneFile = folder.isOneFile;
            folder.pathsByDigest(items.values().stream())
                    .forEach((digest, path) -> files.put(digest, folder.top.resolve(path)));
        }
        Set<Digest> stored = similar.pathsByDigest(items.values().stream()).keySet();
        missing = paths((_, item) -> item.size() > 0 && !stored.contains(item.digest())
                && files.computeIfAbsent(item.digest(), _ -> cache.find(item)) == null);
    }

    @Override
    InputStream open(String path) throws IOException {
        Path file = files.get(item(path).digest());
        return file == null ? InputStream.nullInputStream() : Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns true, because each copy is verified by its digest. */
    @Override
    boolean hasListedStamp(String path) {
        return true;
    }
}
