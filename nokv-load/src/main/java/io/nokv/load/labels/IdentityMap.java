package io.nokv.load.labels;

import io.nokv.fsmeta.api.Sources;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** A follower's map from the files of its source to their entries, which the database stores. Thread-safe. */
public final class IdentityMap {
    private static final int BATCH = 1_000;

    private final TreeEdits edits;
    private final Sources stored;

    public IdentityMap(TreeEdits edits, Sources stored) {
        this.edits = edits;
        this.stored = stored;
    }

    public static Sources.Identity identityOf(FileStatus file) {
        return new Sources.Identity(file.inode(), file.birthNs());
    }

    /** Makes an entry part of the map once it is written. */
    public void add(PathEntry entry) {
        entry.set(EntryField.MAPPED, 1);
    }

    /** Passes each stored name that has one of these identities to {@code visitor}. */
    public void find(Collection<Sources.Identity> identities, BiConsumer<Sources.Identity, Sources.Match> visitor) {
        List<Sources.Identity> all = identities.stream().filter(identity -> identity.inode() != 0).distinct().toList();
        for (int done = 0; done < all.size();) {
            List<Sources.Identity> some = all.subList(done, Math.min(all.size(), done + BATCH));
            for (List<Sources.Match> matches : stored.find(edits.mount(), edits.directory(Map.of(), ""), some)) {
                Sources.Identity identity = all.get(done++);
                matches.forEach(match -> visitor.accept(identity, match));
            }
        }
    }
}
