package io.nokv.server.versioning;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The differences of a tree from a folder's base. */
record TreeDelta(NavigableMap<String, Item> changed, Set<String> removed) {
    TreeDelta() {
        this(new TreeMap<>(), new TreeSet<>());
    }

    /** @param isShared tests whether an item of the base can stand for one of the tree */
    static TreeDelta between(SortedMap<String, Item> base, SortedMap<String, Item> tree,
            BiPredicate<Item, Item> isShared) {
        TreeDelta delta = new TreeDelta();
        RelativePaths.join(base, tree, (path, was, is) -> {
            if (is == null) {
                delta.removed.add(path);
            } else if (was == null || !isShared.test(was, is)) {
                delta.changed.put(path, is);
            }
        });
        return delta;
    }

    void applyTo(Map<String, Item> base) {
        removed.forEach(base::remove);
        base.putAll(changed);
    }

    /** Returns the last known item at a path. Its key lets the caller share the text of the path. */
    Map.@Nullable Entry<String, Item> find(NavigableMap<String, Item> base, String path) {
        Map.Entry<String, Item> found = (changed.containsKey(path) ? changed : base).ceilingEntry(path);
        return found != null && found.getKey().equals(path) ? found : null;
    }
}
