package io.nokv.server.folders;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Operations on paths such as {@code a/b}. The top of a tree is the empty path. In sorted order, a directory precedes its entries. */
final class RelativePaths {
    private static final Pattern RESERVED = Pattern.compile("\\.nokv(-displaced|-push-.*|-[0-9a-f]{8})?|\\.s3-uploads");

    private RelativePaths() {}

    /** Returns whether NoKV uses a name for its own directories. */
    static boolean isReserved(String name) {
        return name.startsWith(".") && RESERVED.matcher(name).matches();
    }

    static String child(String directory, String name) {
        return directory.isEmpty() ? name : directory + "/" + name;
    }

    static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the directories above a path, the nearest first, without the top. */
    static List<String> ancestors(String path) {
        return Stream.iterate(parent(path), at -> !at.isEmpty(), RelativePaths::parent).toList();
    }

    /** Returns a view of the entries below a directory. */
    static NavigableMap<String, Item> below(NavigableMap<String, Item> items, String directory) {
        return items.subMap(directory + '/', true, directory + (char) ('/' + 1), false);
    }

    /** Returns the paths at which two trees are not known to be equal. */
    static NavigableSet<String> differing(Map<String, Item> a, Map<String, Item> b) {
        return Stream.concat(a.keySet().stream().filter(path -> !Item.areSame(a.get(path), b.get(path))),
                b.keySet().stream().filter(path -> !a.containsKey(path)))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
