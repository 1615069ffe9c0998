package io.nokv.fsmeta.merge;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * The changes of two versions that overlap at a path, but that Git merges without a conflict. Git versions no directories,
 * and merges the executable bit separately from the bytes.
 */
public record HarmlessOverlaps(NavigableMap<String, Item> base, NavigableMap<String, Item> ours,
        NavigableMap<String, Item> theirs) {
    /** Changes the two sides so that their merge has Git's result at these paths. */
    public void remove() {
        NavigableSet<String> differing = RelativePaths.differing(ours, theirs);
        ListingSides sides = null;
        for (String path : differing) {
            combineExecutableBits(path);
            if (Item.isDirectory(ours.get(path)) == Item.isDirectory(theirs.get(path))) {
                continue;
            }
            boolean isOurs = Item.isDirectory(ours.get(path));
            NavigableMap<String, Item> keeper = isOurs ? ours : theirs;
            Item other = (isOurs ? theirs : ours).get(path);
            if (Item.areSame(base.get(path), other) || hasNewFiles(keeper, path)) {
                continue;
            } else if (!Item.isDirectory(base.get(path))) {
                RelativePaths.removeTree(keeper, path);
                continue;
            }
            NavigableMap<String, Item> old = RelativePaths.below(base, path);
            NavigableSet<String> changed = RelativePaths.differing(old, RelativePaths.below(keeper, path));
            if (!changed.isEmpty()) {
                sides = sides == null
                        ? new ListingSides(base, new TreeMap<>(theirs), new TreeMap<>(ours), _ -> false)
                        : sides;
                if (changed.stream().allMatch(sides::agreeOnPathOf)) {
                    // The other side's removal of the directory includes these removals.
                    RelativePaths.below(keeper, path).clear();
                    keeper.putAll(old);
                }
            }
        }
    }

    private boolean hasNewFiles(NavigableMap<String, Item> side, String directory) {
        return RelativePaths.below(side, directory).entrySet().stream().anyMatch(
                entry -> !Item.isDirectory(entry.getValue())
                        && !Item.areSame(entry.getValue(), base.get(entry.getKey())));
    }

    private void combineExecutableBits(String path) {
        Item old = base.getOrDefault(path, Item.SPECIAL);
        Item our = ours.getOrDefault(path, Item.SPECIAL);
        Item their = theirs.getOrDefault(path, Item.SPECIAL);
        if (old.isFile() && our.isFile() && their.isFile() && !Item.areSame(old, our) && !Item.areSame(old, their)
                && (our.hasBytesOf(old) || their.hasBytesOf(old) || our.hasBytesOf(their))) {
            Item bytes = our.hasBytesOf(old) ? their : our;
            Item bit = our.isExecutable() == old.isExecutable() ? their : our;
            Item combined = bytes.withAttributes(bit.applyTo(bytes.mode()), bytes.mtimeNs());
            ours.put(path, combined);
            theirs.put(path, combined);
        }
    }
}
