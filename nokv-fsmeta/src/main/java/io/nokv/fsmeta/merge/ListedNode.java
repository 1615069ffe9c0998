package io.nokv.fsmeta.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An entry of a listing, as the rules of a merge see it. */
public final class ListedNode implements MergeNode<ListedNode> {
    final String path;
    final Item item;
    private final NavigableMap<String, Item> tree;

    private ListedNode(NavigableMap<String, Item> tree, String path, Item item) {
        this.tree = tree;
        this.path = path;
        this.item = item;
    }

    static ListedNode top(NavigableMap<String, Item> tree) {
        return new ListedNode(tree, "", Item.DIRECTORY);
    }

    /** Returns the entry at a relative path, or null. */
    @Nullable
    ListedNode find(String relative) {
        String full = RelativePaths.child(path, relative);
        Item found = isDirectory() ? tree.get(full) : null;
        return found == null ? null : new ListedNode(tree, full, found);
    }

    /** Returns the names in this directory. */
    Stream<String> names() {
        return RelativePaths.names(tree.navigableKeySet(), path);
    }

    /** Returns the pages of two directories' entries that have these names. */
    static Supplier<List<Pair<ListedNode>>> pages(Pair<ListedNode> parents, Stream<String> names) {
        Iterator<String> rest = names.iterator();
        ListedNode before = parents.before();
        ListedNode after = parents.after();
        return () -> {
            if (!rest.hasNext()) {
                return List.of();
            }
            String text = rest.next();
            FileName name = FileName.of(text.getBytes(UTF_8));
            return List.of(new Pair<>(parents.path().child(name), name, before == null ? null : before.find(text),
                    after == null ? null : after.find(text)));
        };
    }

    @Override
    public FileType type() {
        return item.type();
    }

    boolean isDirectory() {
        return Item.isDirectory(item);
    }

    @Override
    public boolean isEqualTo(ListedNode other) {
        return Item.areSame(item, other.item);
    }

    @Override
    public boolean isEquivalentTo(ListedNode other) {
        return !isDirectory() && isEqualTo(other);
    }

    @Override
    public boolean isSameEntryAs(ListedNode other) {
        return item.hasBytesOf(other.item) || isEqualTo(other);
    }

    @Override
    public boolean isSameTreeAs(ListedNode other) {
        return equals(other);
    }

    @Override
    public List<@Nullable ListedNode> lookup(List<FileName> names) {
        List<@Nullable ListedNode> found = new ArrayList<>();
        names.forEach(name -> found.add(resolve(name.bytes())));
        return found;
    }

    @Override
    public @Nullable ListedNode resolve(byte[] relative) {
        return relative.length == 0 ? this : find(new String(relative, UTF_8));
    }
}
