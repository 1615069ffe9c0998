package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.merge.RelativePaths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of many entries of a stored directory, in a few calls. It reuses the results of a listing, which include the inline bytes, so that these
 * are not transferred twice. Thread-safe.
 */
final class StatBatches {

    static final int BATCH = 1_000;

    /** The limit on the memory of the listed entries. */
    private static final long MAX_BYTES = Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8);
    private static final int ENTRY_BYTES = 600;
    private static final int EXTENT_BYTES = 80;

    private final Namespace namespace;
    private final String mount;
    private final long directory;
    private final long version;
    /** Without extended attributes. */
    private final Map<String, Stat> listed = new ConcurrentHashMap<>();
    private final AtomicLong listedBytes = new AtomicLong();

    StatBatches(Namespace namespace, String mount, long directory, long version) {
        this.namespace = namespace;
        this.mount = mount;
        this.directory = directory;
        this.version = version;
    }

    /** Caches an entry of a listing while there is room. */
    void addListed(String path, Entry entry, @Nullable ContentPage content) {
        long bytes = ENTRY_BYTES + (content == null
                ? 0
                : content.content().data().length + (long) EXTENT_BYTES * content.content().extents().size());
        if (listedBytes.addAndGet(bytes) <= MAX_BYTES) {
            listed.put(path, new Stat(entry, List.of(), content, version));
        }
    }

    /** Returns the entries at up to {@link #BATCH} paths, with their extended attributes. A file that the user may read has the start of its content. */
    List<Stat> read(List<String> paths) {
        Map<String, Stat> known = new HashMap<>();
        Map<String, List<String>> unlisted = new HashMap<>();
        for (String path : paths) {
            Stat cached = listed.get(path);
            if (cached == null) {
                unlisted.computeIfAbsent(RelativePaths.parent(path), _ -> new ArrayList<>()).add(path);
            } else {
                known.put(path, cached);
            }
        }
        unlisted.forEach((parent, children) -> lookUp(parent, children, known));
        List<Stat> stats = paths.stream().map(path -> Objects.requireNonNull(known.get(path))).toList();
        List<Long> withoutContent = stats.stream()
                .filter(stat -> stat.content() == null && stat.entry().attributes().type() == FileType.FILE)
                .map(stat -> stat.entry().inode()).toList();
        Map<Long, @Nullable ContentPage> contents = new HashMap<>();
        for (int done = 0; done < withoutContent.size();) {
            for (ContentPage page : namespace.contents().readAll(mount,
                    withoutContent.subList(done, withoutContent.size()), version)) {
                contents.put(withoutContent.get(done++), page);
            }
        }
        List<Long> inodes = stats.stream().map(stat -> stat.entry().inode()).toList();
        List<Stat> complete = new ArrayList<>();
        while (complete.size() < stats.size()) {
            for (List<Xattr> xattrs : namespace.batchListXattrs(mount, inodes.subList(complete.size(), inodes.size()),
                    version)) {
                Stat stat = stats.get(complete.size());
                complete.add(new Stat(stat.entry(), xattrs,
                        contents.getOrDefault(stat.entry().inode(), stat.content()), version));
            }
        }
        return complete;
    }

    private void lookUp(String parent, List<String> children, Map<String, Stat> found) {
        List<@Nullable Entry> entries = children.size() <= 2
                ? Collections.nCopies(children.size(), null)
                : namespace.batchLookup(mount, stat(parent).entry().inode(),
                        children.stream().map(path -> FileName.of(RelativePaths.name(path).getBytes(UTF_8))).toList(),
                        version);
        for (int i = 0; i < children.size(); i++) {
            Entry entry = entries.get(i);
            found.put(children.get(i), entry == null ? stat(children.get(i)) : new Stat(entry, version));
        }
    }

    private Stat stat(String path) {
        return namespace.stat(mount, EntryPath.below(directory, path).with(EntryPath.Symlinks.NONE), version);
    }
}
