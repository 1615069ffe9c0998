package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a scan must not delete: those beyond its {@link LoadOptions.Reach}, such as the entries of other sources. A directory with such an entry below it stays,
 * and loses only what the scan's own source has put there. Paths are {@link BytePaths}.
 *
 * @param areExcluded whether the source has the entries, and the scan excludes them
 */
record ProtectedEntries(WriteContext context, boolean areExcluded) {
    private static final int PAGE = 1_000;

    ProtectedEntries(WriteContext context) {
        this(context, false);
    }

    /** Returns whether NoKV stores the bytes of a file. The content is null if the user may not read it. */
    static boolean hasBytes(@Nullable Content content) {
        return content != null && (content.kind() == Content.Kind.EXTENTS || content.kind() == Content.Kind.INLINE);
    }

    /** Returns the message for an entry of the source whose path a protected entry has. */
    static String blocked(PathEntry entry) {
        return "skipped \"" + entry.shownPath()
                + "\", because the entry at that path has bytes that NoKV stores, or has come from elsewhere;"
                + " remove it in NoKV, or pass --mirror to replace it";
    }

    /** Passes the largest deletable parts of some absent entries to {@code visitor}, in batches, and counts the entries that stay. */
    void forEachDeletable(Map<String, Entry> absent, Consumer<Map<String, Entry>> visitor) {
        if (!context.scan().protectsEntries()) {
            visitor.accept(absent);
            return;
        }
        Deque<Map.Entry<String, Entry>> mixed = new ArrayDeque<>();
        Map<String, Entry> deletable = select(absent, mixed);
        absent.keySet().stream().filter(path -> !areExcluded && !deletable.containsKey(path))
                .forEach(context.counters()::addRetained);
        visitor.accept(deletable);
        while (!mixed.isEmpty()) {
            Map.Entry<String, Entry> directory = mixed.pop();
            // A directory with a grant or a quota may have moved, and then takes its protected entries along.
            if (!areExcluded && isOwn(directory.getValue())
                    && context.defers(BytePaths.bytes(directory.getKey()), directory.getValue())) {
                continue;
            }
            long inode = directory.getValue().inode();
            for (DirPage page = context.readIfPresent(inode, null); page != null; page = page.next() == null
                    ? null
                    : context.readIfPresent(inode, page.next())) {
                Map<String, Entry> scanned = new LinkedHashMap<>();
                page.entries().stream().filter(entry -> isOwn(entry) || entry.attributes().facts().isShared())
                        .forEach(entry -> scanned.put(BytePaths.join(directory.getKey(), entry.name().bytes()), entry));
                visitor.accept(select(scanned, mixed));
            }
        }
    }

    /** Returns the entries that can be deleted whole, and adds the directories that may have deletable parts to {@code mixed}. */
    private Map<String, Entry> select(Map<String, Entry> entries, Deque<Map.Entry<String, Entry>> mixed) {
        Set<Long> kept = protectedAmong(entries.values(), true);
        Map<String, Entry> deletable = new LinkedHashMap<>();
        entries.forEach((path, entry) -> {
            if (!kept.contains(entry.inode()) && !hasProtectedBelow(entry)) {
                deletable.put(path, entry);
            } else if (entry.attributes().isDirectory() && (isOwn(entry) || entry.attributes().facts().isShared())) {
                mixed.push(Map.entry(path, entry));
            }
        });
        return deletable;
    }

    /** Returns whether an entry, or one below it, is protected. */
    boolean includes(Entry stored) {
        return context.scan().protectsEntries()
                && (!protectedAmong(List.of(stored), false).isEmpty() || hasProtectedBelow(stored));
    }

    private boolean isOwn(Entry entry) {
        return context.scan().isOwn(entry.attributes().facts());
    }

    private boolean hasProtectedBelow(Entry entry) {
        return entry.attributes().isDirectory()
                && !context.walk(entry.inode(), page -> protectedAmong(page, true).isEmpty());
    }

    /**
     * Returns the inodes of those entries that are protected themselves.
     *
     * @param areAbsent false if the source has other entries at their paths
     */
    private Set<Long> protectedAmong(Collection<Entry> entries, boolean areAbsent) {
        Set<Long> kept = new HashSet<>();
        List<Entry> files = new ArrayList<>();
        for (Entry entry : entries) {
            Attributes stored = entry.attributes();
            if (areAbsent ? context.scan().mustKeep(stored, areExcluded) : context.scan().isForeign(stored.facts())) {
                kept.add(entry.inode());
            } else if (entry.attributes().type() == FileType.FILE) {
                files.add(entry);
            }
        }
        for (int done = 0; done < files.size();) {
            List<Long> inodes = files.stream().skip(done).limit(PAGE).map(Entry::inode).toList();
            for (ContentPage page : context.namespace().contents().readAll(context.mount(), inodes, 0)) {
                Entry file = files.get(done++);
                // A file that the user may not read can have bytes.
                if (page == null ? !isOwn(file) && file.attributes().size() > 0 : hasBytes(page.content())) {
                    kept.add(file.inode());
                }
            }
        }
        return kept;
    }

}
