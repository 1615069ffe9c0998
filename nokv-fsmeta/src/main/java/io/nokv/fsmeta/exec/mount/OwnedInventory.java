package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The summary of the objects that a tree owns. It reads the objects and their ancestors, but not the tree. */
public final class OwnedInventory {
    private static final int MAX_NAME_CHARS = 300;

    private OwnedInventory() {}

    /**
     * Returns the objects that are attached at or below a directory, by kind. For the root, it returns all objects of the mount, including those of
     * removed directories.
     */
    public static List<OwnedObjects> below(NamespaceReads reads, long top) {
        return below(reads, reads, top);
    }

    /** Works like {@link #below(NamespaceReads, long)}, but takes the grants from another version. */
    public static List<OwnedObjects> below(NamespaceReads reads, NamespaceReads grants, long top) {
        reads.requireDirectory(top);
        Map<OwnedKind, Long> counts = new EnumMap<>(OwnedKind.class);
        Map<OwnedKind, List<String>> names = new EnumMap<>(OwnedKind.class);
        OwnedRows rows = new OwnedRows(reads, object -> {
            boolean isInside = top == Namespace.ROOT_INODE
                    || (object.kind().isOfDirectory() && isAtOrBelow(reads, object.directories().getFirst(), top));
            if (isInside && counts.merge(object.kind(), 1L, Long::sum) <= OwnedObjects.MAX_NAMES) {
                names.computeIfAbsent(object.kind(), _ -> new ArrayList<>()).add(describe(reads, object));
            }
        });
        for (RowKind kind : RowKind.values()) {
            new OwnedRows(kind == RowKind.USER ? grants : reads, rows.found()).scan(kind);
        }
        return names.entrySet().stream()
                .map(kind -> new OwnedObjects(kind.getKey(), counts.getOrDefault(kind.getKey(), 0L), kind.getValue()))
                .toList();
    }

    /** Returns whether a directory exists, and is {@code top} or a descendant of it. */
    public static boolean isAtOrBelow(NamespaceReads reads, long directory, long top) {
        return reads.directory(directory) != null && reads.ancestors().nearestOrRoot(directory, at -> at == top) == top;
    }

    private static String describe(NamespaceReads reads, OwnedRows.Owned object) {
        String text = object.name();
        if (object.kind().isOfDirectory()) {
            long directory = object.directories().getFirst();
            text += (text.isEmpty() ? "" : " on ")
                    + (reads.directory(directory) == null || reads.rootOf(directory) == Inodes.RECLAIMED
                            ? "the deleted directory " + directory
                            : NameEscapes.escape(reads.pathOf(directory)));
        }
        return text.codePointCount(0, text.length()) <= MAX_NAME_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_NAME_CHARS)) + "...";
    }
}
