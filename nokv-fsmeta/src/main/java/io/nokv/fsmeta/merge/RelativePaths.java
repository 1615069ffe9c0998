package io.nokv.fsmeta.merge;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on paths such as {@code a/b}. The top of a tree is the empty path. In sorted order, a directory precedes its entries. */
public final class RelativePaths {
    private static final char AFTER_SLASH = '/' + 1;
    private static final Pattern RESERVED = Pattern.compile("\\.nokv(-displaced|-push-.*|-[0-9a-f]{8})?|\\.s3-uploads");

    private RelativePaths() {}

    /** Returns whether NoKV uses a name for its own directories. */
    public static boolean isReserved(String name) {
        return name.startsWith(".") && RESERVED.matcher(name).matches();
    }

    public static String child(String directory, String name) {
        return directory.isEmpty() ? name : directory + "/" + name;
    }

    public static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    public static boolean hasName(String path, String name) {
        return path.endsWith(name) && name(path).equals(name);
    }

    /** Returns the directories above a path, the nearest first, without the top. */
    public static List<String> ancestors(String path) {
        return withAncestors(parent(path));
    }

    public static List<String> withAncestors(String path) {
        List<String> paths = new ArrayList<>();
        for (String at = path; !at.isEmpty(); at = parent(at)) {
            paths.add(at);
        }
        return paths;
    }

    /** Returns a view of the entries below a directory. */
    public static NavigableMap<String, Item> below(NavigableMap<String, Item> items, String directory) {
        return directory.isEmpty() ? items : items.subMap(directory + '/', true, directory + AFTER_SLASH, false);
    }

    private static NavigableSet<String> below(NavigableSet<String> paths, String directory) {
        return directory.isEmpty() ? paths : paths.subSet(directory + '/', true, directory + AFTER_SLASH, false);
    }

    public static List<String> atOrBelow(NavigableSet<String> paths, String top) {
        List<String> found = new ArrayList<>(paths.contains(top) ? List.of(top) : List.of());
        found.addAll(below(paths, top));
        return found;
    }

    /** Returns the names directly in a directory, without visiting the paths below them. */
    public static Stream<String> names(NavigableSet<String> paths, String directory) {
        NavigableSet<String> below = below(paths, directory);
        int start = child(directory, "").length();
        Stream.Builder<String> names = Stream.builder();
        for (String at = below.ceiling(""); at != null;) {
            int slash = at.indexOf('/', start);
            if (slash < 0) {
                names.add(at.substring(start));
            }
            at = slash < 0 ? below.higher(at) : below.ceiling(at.substring(0, slash) + AFTER_SLASH);
        }
        return names.build();
    }

    public static void removeTree(NavigableMap<String, Item> items, String top) {
        items.remove(top);
        below(items, top).clear();
    }

    /** The receiver of the items that two trees have at one path. */
    public interface Visitor {
        void visit(String path, @Nullable Item first, @Nullable Item second);
    }

    /** Visits each path of two trees in order. */
    public static void join(SortedMap<String, Item> a, SortedMap<String, Item> b, Visitor visitor) {
        Iterator<Map.Entry<String, Item>> rest = b.entrySet().iterator();
        Map.Entry<String, Item> next = rest.hasNext() ? rest.next() : null;
        for (Map.Entry<String, Item> entry : a.entrySet()) {
            Item second = null;
            while (second == null && next != null
                    && (next.getKey().equals(entry.getKey()) || next.getKey().compareTo(entry.getKey()) < 0)) {
                if (next.getKey().equals(entry.getKey())) {
                    second = next.getValue();
                } else {
                    visitor.visit(next.getKey(), null, next.getValue());
                }
                next = rest.hasNext() ? rest.next() : null;
            }
            visitor.visit(entry.getKey(), entry.getValue(), second);
        }
        for (; next != null; next = rest.hasNext() ? rest.next() : null) {
            visitor.visit(next.getKey(), null, next.getValue());
        }
    }

    /** Returns the paths at which two trees are not known to be equal. */
    public static NavigableSet<String> differing(SortedMap<String, Item> a, SortedMap<String, Item> b) {
        NavigableSet<String> paths = new TreeSet<>();
        join(a, b, (path, first, second) -> {
            if (!Item.areSame(first, second)) {
                paths.add(path);
            }
        });
        return paths;
    }
}
