package io.nokv.server.console;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The nested tiles below one directory.
 *
 * @param top null if the tree is too large to be read for a page
 * @param groups the value of each age group or kind
 */
record TreemapPage(@Nullable Tile top, List<Long> groups) {
    /** A smaller part of the whole has too few pixels for a tile of its own. */
    private static final int MAX_TILES_PER_LEVEL = 2_500;
    private static final int MAX_DEPTH = 8;

    /**
     * A file, or a directory with everything below it.
     *
     * @param name several names if the directory ends a chain of single directories
     * @param group the age group or the kind with the largest value
     * @param restGroup the same for the part that no child covers
     */
    record Tile(String name, boolean directory, long value, int group, int restGroup, List<Tile> children) {}

    /** Reads the tiles of a directory, or those of the user's granted directories if {@code path} is null. */
    static TreemapPage of(LocalNamespace namespace, String mount, @Nullable String path, TreeSurvey.Options options) {
        try (NamespaceView view = namespace.view(0)) {
            Map<Long, String> tops = path == null
                    ? granted(view, mount)
                    : Map.of(EscapedPaths.directory(view, mount, path), "");
            TreeSurvey.Node all = new TreeSurvey(options).read(view, mount, tops);
            if (all == null) {
                return new TreemapPage(null, List.of());
            }
            return new TreemapPage(
                    tile(path == null ? all : all.children.getFirst(), 0, Math.max(1, all.value / MAX_TILES_PER_LEVEL)),
                    LongStream.of(all.groups).boxed().toList());
        }
    }

    /** Returns the paths of the granted directories that are not below another one. */
    private static Map<Long, String> granted(NamespaceView view, String mount) {
        Map<Long, String> paths = new HashMap<>();
        view.pathsOf(mount, Objects.requireNonNullElse(view.grantedDirectories(mount), Set.of(Namespace.ROOT_INODE)))
                .forEach((inode, path) -> paths.put(inode, NameEscapes.escape(path)));
        List<String> all = List.copyOf(paths.values());
        paths.values().removeIf(
                path -> all.stream().anyMatch(other -> !other.equals(path) && EscapedPaths.isWithin(path, other)));
        return paths;
    }

    private static Tile tile(TreeSurvey.Node node, int depth, long minValue) {
        StringBuilder name = new StringBuilder(node.name);
        TreeSurvey.Node last = node;
        // The tiles of the first level are matched with the rows of the Space page by their names.
        for (TreeSurvey.Node only = depth > 1 ? node.onlySubdirectory() : null; only != null; only = only
                .onlySubdirectory()) {
            name.append('/').append(only.name);
            last = only;
        }
        long[] rest = node.groups.clone();
        List<Tile> children = new ArrayList<>();
        for (TreeSurvey.Node child : last.children) {
            if (depth < MAX_DEPTH && child.value >= minValue) {
                children.add(tile(child, depth + 1, minValue));
                Arrays.setAll(rest, group -> rest[group] - child.groups[group]);
            }
        }
        return new Tile(name.toString(), node.isDirectory, node.value, largest(node.groups), largest(rest), children);
    }

    /** Returns the index of the largest value, or -1 if all are 0. */
    private static int largest(long[] values) {
        int index = -1;
        for (int i = 0; i < values.length; i++) {
            index = values[i] > (index < 0 ? 0 : values[index]) ? i : index;
        }
        return index;
    }
}
