package io.nokv.fsmeta.exec.draft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.merge.HarmlessOverlaps;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.ListingMerge;
import io.nokv.fsmeta.merge.ListingSides;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.fsmeta.merge.TreeDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The result of merging the listings of three versions, by the rules of {@link ListingMerge} and {@link AttributeMerge}. */
final class MergedVersion {
    final List<VersionMerge.Conflict> conflicts = new ArrayList<>();
    final ListingMerge files;
    private final List<VersionListing> sources;
    private final VersionListing ours;
    private final NavigableMap<String, Item> items;
    private final AttributeMerge attributes;

    MergedVersion(VersionListing base, VersionListing ours, VersionListing theirs, Winner winner, TreeWork work) {
        this.ours = ours;
        this.sources = List.of(theirs, ours, base);
        sources.forEach(listing -> listing.completeDigests(sources));
        NavigableMap<String, Item> ourItems = new TreeMap<>(ours.items);
        NavigableMap<String, Item> theirItems = new TreeMap<>(theirs.items);
        new HarmlessOverlaps(base.items, ourItems, theirItems).remove();
        ListingSides sides = new ListingSides(base.items, theirItems, ourItems, _ -> false);
        files = new ListingMerge(sides, winner, RelativePaths.differing(theirItems, ourItems));
        files.conflicts.forEach(path -> conflicts.add(new VersionMerge.Conflict(path,
                files.moves.containsKey(path) ? "moved to " + files.moves.get(path) : "")));
        items = new TreeMap<>(ourItems);
        files.taken.forEach(path -> items.compute(path, (_, _) -> theirItems.get(path)));
        attributes = new AttributeMerge(base, ours, theirs, winner);
        attributes.compute(sides, files.taken, items, () -> work.accept(0));
        attributes.conflicts.stream().filter(path -> !files.conflicts.contains(path))
                .forEach(path -> conflicts.add(new VersionMerge.Conflict(path, "its attributes")));
    }

    /** Returns the {@link TreeDigest} of the result, or the empty text if a file has no SHA-256. */
    String digest() {
        return items.values().stream().allMatch(item -> item.storage() == Item.Storage.PUSHED)
                ? TreeDigest.of(items)
                : "";
    }

    /** Changes a directory that has our version into the result. It removes first, so that a moved entry can keep its inode number. */
    void write(EntryWriter writer, TreeNode top) {
        NavigableSet<String> differing = RelativePaths.differing(ours.items, items);
        Set<String> created = new TreeSet<>();
        for (String path : differing) {
            Item was = ours.items.get(path);
            Item is = items.get(path);
            TreeNode old = was == null ? null : top.resolve(path.getBytes(UTF_8));
            if (old != null && was != null && is != null && is.hasBytesOf(was) && old.attributes().linkCount() == 1) {
                continue;
            } else if (old != null) {
                writer.remove(old.key(), is != null);
            }
            if (is != null) {
                created.add(path);
            }
        }
        for (String path : created) {
            writer.create(new EntryKey(resolve(top, RelativePaths.parent(path)).inode(),
                    FileName.of(RelativePaths.name(path).getBytes(UTF_8))), sourceOf(path));
        }
        Stream.concat(differing.stream().filter(items::containsKey), attributes.merged.keySet().stream()).distinct()
                .forEach(path -> {
                    TreeNode node = resolve(top, path);
                    Item item = Objects.requireNonNull(items.get(path));
                    AttributeMerge.State state = Objects.requireNonNullElseGet(attributes.merged.get(path),
                            () -> AttributeMerge.State.of(node));
                    writer.setAttributes(node, item.isFile() ? item.applyTo(state.mode()) : state.mode(), state);
                });
    }

    private static TreeNode resolve(TreeNode top, String path) {
        return Objects.requireNonNull(top.resolve(path.getBytes(UTF_8)));
    }

    /** Returns an entry that has the result's type and bytes at a path. */
    private TreeNode sourceOf(String path) {
        Item wanted = Objects.requireNonNull(items.get(path));
        return sources.stream().filter(listing -> {
            Item found = listing.items.getOrDefault(path, Item.SPECIAL);
            return wanted.hasBytesOf(found) || Item.areSame(wanted, found);
        }).findFirst().orElseThrow().node(path);
    }
}
