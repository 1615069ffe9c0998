package io.nokv.fsmeta.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The moves and replacements of two listings. In a pull, the source is the stored version, and the target is the local folder. */
public final class ListingSides implements MergeSides<ListedNode> {
    /** The differences of one side from the base. */
    private final class Side {
        final NavigableMap<String, Item> tree;
        /** The changed paths with their ancestors. */
        final NavigableSet<String> changed;
        final Moves moves;

        Side(NavigableMap<String, Item> tree) {
            this.tree = tree;
            this.changed = RelativePaths.differing(base, tree);
            this.moves = new Moves(filesOnlyIn(base, tree), filesOnlyIn(tree, base))
                    .byEvidence(ListingSides.this::isCommon);
            changed.addAll(changed.stream().map(RelativePaths::parent).distinct()
                    .flatMap(path -> RelativePaths.withAncestors(path).stream()).toList());
        }

        private Map<String, Item> filesOnlyIn(Map<String, Item> a, Map<String, Item> b) {
            Map<String, Item> files = new TreeMap<>();
            for (String path : changed) {
                Item item = a.get(path);
                Item other = b.get(path);
                if (item != null && !Item.isDirectory(item) && (other == null || !item.hasBytesOf(other))) {
                    files.put(path, item);
                }
            }
            return files;
        }

        /** Returns the path that a file of the base has now, or null if it was removed. A file that was only rewritten has its old path. */
        @Nullable
        String pathOf(String old) {
            return moves.found.getOrDefault(old,
                    tree.containsKey(old) && !Item.isDirectory(tree.get(old)) ? old : null);
        }
    }

    public final NavigableMap<String, Item> base;
    private final Side stored;
    private final Side local;
    private final Predicate<String> isReplacedInStore;
    /** The digests that several files of the base have. Null until it is needed. */
    private @Nullable Set<Digest> common;

    public ListingSides(NavigableMap<String, Item> base, NavigableMap<String, Item> version,
            NavigableMap<String, Item> folder,
            Predicate<String> isReplacedInStore) {
        this.base = base;
        this.stored = new Side(version);
        this.local = new Side(folder);
        this.isReplacedInStore = isReplacedInStore;
        // A stored file that was both moved and changed has no other trace. A wrong guess for a local file could get it deleted.
        stored.moves.byGuess(this::isCommon);
    }

    private boolean isCommon(@Nullable Digest digest) {
        if (common == null) {
            Set<Digest> seen = new HashSet<>();
            common = base.values().stream().map(Item::digest).filter(Objects::nonNull).filter(one -> !seen.add(one))
                    .collect(Collectors.toSet());
        }
        return common.contains(digest);
    }

    /** Returns whether a file of the target is certainly a moved file of the base, and not a new one with the same bytes. */
    public boolean isProvenMove(String old, String path) {
        Item was = base.get(old);
        Item is = local.tree.get(path);
        return was != null && is != null && ((was.identity() != 0 && was.identity() == is.identity())
                || (RelativePaths.name(old).equals(RelativePaths.name(path)) && !isCommon(was.digest())));
    }

    /** Returns the paths of the source's moved files by their paths in the base. */
    public Map<String, String> movesInSource() {
        return stored.moves.found;
    }

    /** Returns whether both sides have a file of the base at the same path, or both have removed it. */
    public boolean agreeOnPathOf(String old) {
        return Objects.equals(stored.pathOf(old), local.pathOf(old));
    }

    /** Returns the path that an entry of the base has in the target. */
    public String pathInTarget(String old) {
        return local.moves.found.getOrDefault(old, old);
    }

    public NavigableMap<String, Item> source() {
        return stored.tree;
    }

    public NavigableMap<String, Item> target() {
        return local.tree;
    }

    /** Returns the new local paths of the moved files that the version has also moved, changed or removed. */
    public Set<String> contestedMoves() {
        return local.moves.found.entrySet().stream().filter(move -> stored.changed.contains(move.getKey()))
                .map(Map.Entry::getValue).collect(Collectors.toSet());
    }

    @Override
    public Pairing<ListedNode> all() {
        return pair -> ListedNode.pages(pair, Stream.concat(names(pair.before()), names(pair.after())).distinct());
    }

    private static Stream<String> names(@Nullable ListedNode node) {
        return node == null || !node.isDirectory() ? Stream.empty() : node.names();
    }

    @Override
    public Pairing<ListedNode> changedInSource() {
        return pair -> ListedNode.pages(pair,
                RelativePaths.names(stored.changed, new String(pair.path().bytes(), UTF_8)));
    }

    @Override
    public boolean isRenamedInSource(@Nullable ListedNode was, @Nullable ListedNode source) {
        String path = was == null ? null : stored.moves.found.get(was.path);
        return was != null && path != null && !path.equals(was.path) && Item.areSame(was.item, stored.tree.get(path));
    }

    /** Returns false, because such a directory counts as replaced. */
    @Override
    public boolean isRenamedInTarget(TreePath path, ListedNode target) {
        return false;
    }

    @Override
    public boolean isReplacedInSource(ListedNode was, ListedNode source) {
        return local.changed.contains(was.path) && isReplacedInStore.test(was.path);
    }

    /** A file that has stayed shows that a new directory is only a copy of the old one. */
    @Override
    public boolean isReplacedInTarget(TreePath path, ListedNode was, ListedNode target) {
        return was.item.identity() != 0 && was.item.identity() != target.item.identity()
                && RelativePaths.below(base, was.path).entrySet().stream().noneMatch(
                        entry -> entry.getValue().size() > 0 && !local.changed.contains(entry.getKey()));
    }

    @Override
    public void trace(Pair<ListedNode> tops, ListedNode target, List<Pair<ListedNode>> contested,
            Consumer<MoveTrace<ListedNode>> traces) {
        for (Pair<ListedNode> top : contested) {
            for (String path : RelativePaths.atOrBelow(stored.changed, Objects.requireNonNull(top.before()).path)) {
                ListedNode was = ListedNode.top(base).find(path);
                String inStore = stored.pathOf(path);
                if (was != null && !was.isDirectory() && !path.equals(inStore)) {
                    traces.accept(new MoveTrace<>(path.getBytes(UTF_8), was, false, bytes(inStore),
                            bytes(local.pathOf(path))));
                }
            }
        }
    }

    private static byte @Nullable [] bytes(@Nullable String path) {
        return path == null ? null : path.getBytes(UTF_8);
    }
}
