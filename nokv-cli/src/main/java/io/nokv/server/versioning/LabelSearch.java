package io.nokv.server.versioning;

import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The search for a label that has certain files. It lists only the labels that pass a test of a few paths. */
record LabelSearch(Dataset dataset, FolderRecord known, Transfers transfers) {
    private static final int MAX_TESTED_LABELS = 1_000;
    private static final int MAX_LISTED_LABELS = 8;
    private static final int TESTED_PATHS = 4;

    /**
     * Returns the newest version whose differences from a tree are acceptable, or null.
     *
     * @param hints paths at which that version equals the tree, and most others do not
     */
    @Nullable
    StoredTree find(FileTree tree, Collection<String> hints, Predicate<Set<String>> accepts) throws IOException {
        List<String> tested = hints.stream().limit(TESTED_PATHS).toList();
        tree.hash((path, _) -> tested.contains(path), transfers);
        int listed = 0;
        for (SnapshotInfo label : dataset.versions().stream().limit(MAX_TESTED_LABELS).toList()) {
            if (listed < MAX_LISTED_LABELS
                    && tested.stream().allMatch(path -> mayHave(label, path, tree.items.get(path)))) {
                listed++;
                StoredTree version = dataset.list(label, known);
                if (accepts.test(version.compareWith(tree, transfers))) {
                    return version;
                }
            }
        }
        return null;
    }

    private boolean mayHave(SnapshotInfo label, String path, @Nullable Item item) {
        try {
            Stat found = dataset.namespace().stat(dataset.mount(),
                    EntryPath.below(label.rootInode(), path).with(EntryPath.Symlinks.NONE), Set.of(Stat.Part.CONTENT),
                    label.readVersion());
            ContentPage page = found.content();
            Digest digest = page == null ? null : Digest.ofChecksum(page.content().checksum());
            return item != null && item.type() == found.entry().attributes().type()
                    && (!item.isFile() || digest == null || digest.equals(item.digest()));
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS -> item == null;
                case VERSION_TOO_OLD, PERMISSION_DENIED -> false;
                default -> throw e;
            };
        }
    }
}
