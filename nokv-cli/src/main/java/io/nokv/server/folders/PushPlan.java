package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Drafts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes that make a stored tree equal to a folder, and the source of each file's bytes. */
final class PushPlan {
    final FileTree folder;
    final StoredTree stored;
    /** The stored entries that lose their path, including the moved files. */
    final NavigableSet<String> removals = new TreeSet<>();
    /** The new directories and symlinks, parents first. */
    final List<String> creations = new ArrayList<>();
    /** The old paths of moved files, by their new paths. */
    final Map<String, String> moves = new TreeMap<>();
    /** The files whose bytes the mount has already. */
    final Map<String, Content> reused = new TreeMap<>();
    final List<String> uploads = new ArrayList<>();

    /** @param leftovers the drafts of interrupted pushes */
    PushPlan(FileTree folder, StoredTree stored, List<StoredTree> leftovers) {
        this.folder = folder;
        this.stored = stored;
        stored.items.forEach((path, was) -> {
            Item is = folder.items.get(path);
            if (is == null || (!(was.isFile() && is.isFile()) && !was.equals(is))) {
                removals.add(path);
            }
        });
        findMoves((path, item) -> item.digest() + RelativePaths.name(path), 0);
        // Empty files with different names are rarely related, and must not inherit each other's attributes.
        findMoves((_, item) -> item.digest(), 1);
        Map<String, Content> byDigest = new HashMap<>();
        Stream.concat(leftovers.stream(), Stream.of(stored)).forEach(tree -> tree.items.forEach((path, item) -> {
            if (item.isFile() && !item.lacksDigest() && tree.ownsBytes(path)) {
                byDigest.put(item.digest(), tree.content(path));
            }
        }));
        folder.items.forEach((path, item) -> {
            String old = predecessor(path);
            if (!item.isFile()) {
                if (old == null) {
                    creations.add(path);
                }
            } else if (old == null || !Item.areSame(item, stored.item(old)) || !stored.ownsBytes(old)
                    || stored.content(old).checksum().isEmpty()) {
                Content known = old != null && keepsBytes(path, old) && stored.ownsBytes(old)
                        ? stored.content(old)
                        : byDigest.get(item.digest());
                if (known == null) {
                    uploads.add(path);
                } else {
                    reused.put(path, known);
                }
            }
        });
    }

    private void findMoves(BiFunction<String, Item, String> key, long minBytes) {
        Set<String> taken = new HashSet<>(moves.values());
        Map<String, Queue<String>> gone = new HashMap<>();
        for (String path : removals) {
            Item item = stored.item(path);
            if (item.isFile() && !item.lacksDigest() && item.size() >= minBytes && !taken.contains(path)) {
                gone.computeIfAbsent(key.apply(path, item), _ -> new ArrayDeque<>()).add(path);
            }
        }
        folder.items.forEach((path, item) -> {
            Queue<String> equal = item.isFile() && !item.lacksDigest() && predecessor(path) == null
                    ? gone.get(key.apply(path, item))
                    : null;
            if (equal != null && !equal.isEmpty()) {
                moves.put(path, equal.remove());
            }
        });
    }

    /** Returns the paths of the stored entries that the draft needs, or null if they are too many for a partial draft. */
    @Nullable
    List<byte[]> neededPaths() {
        List<byte[]> paths = needed().stream().map(path -> path.getBytes(UTF_8)).toList();
        return paths.stream().mapToLong(path -> path.length + 1L).sum() <= Drafts.MAX_SELECTED_BYTES ? paths : null;
    }

    /** Returns the entries that the draft has just before its merge. */
    Stream<Item> draftItems() {
        if (neededPaths() == null) {
            return folder.items.values().stream();
        }
        return Stream.concat(written(), removals.stream())
                .flatMap(path -> Stream.concat(Stream.of(path), RelativePaths.ancestors(path).stream())).distinct()
                .filter(folder.items::containsKey).map(folder::item);
    }

    private Stream<String> written() {
        return Stream.of(creations, moves.keySet(), reused.keySet(), uploads).flatMap(Collection::stream);
    }

    /** Returns the stored entries that change, and the stored directories that get new ones. */
    private Set<String> needed() {
        Set<String> paths = new HashSet<>(removals);
        written().map(path -> stored.items.containsKey(path) ? path : RelativePaths.parent(path))
                .filter(stored.items::containsKey).forEach(paths::add);
        return paths;
    }

    /** Returns the stored entry whose attributes a path of the folder keeps, or null. */
    @Nullable
    String predecessor(String path) {
        return stored.items.containsKey(path) && !removals.contains(path) ? path : moves.get(path);
    }

    boolean keepsBytes(String path, String old) {
        return !folder.item(path).lacksDigest() && folder.item(path).digest().equals(stored.item(old).digest());
    }
}
