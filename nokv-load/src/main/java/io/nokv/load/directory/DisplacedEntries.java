package io.nokv.load.directory;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.load.tree.TreeEdits;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which a comparison keeps the labelled entries that it would have to delete to make room for others. They stay there until their
 * labels have moved, so an interruption loses none. Not thread-safe.
 */
final class DisplacedEntries {
    static final String PATH = ".nokv-displaced";

    private final TreeEdits edits;
    private boolean exists;

    DisplacedEntries(TreeEdits edits) {
        this.edits = edits;
    }

    /** Returns false for an entry of that name that came from the source. */
    private static boolean isOwn(Entry stored) {
        return stored.attributes().isDirectory() && stored.attributes().facts().inode() == 0;
    }

    /** Returns the directory if an interrupted comparison has left it, and null otherwise. */
    @Nullable
    Entry findLeftOver() {
        Entry stored = edits.find(List.of(PATH)).get(PATH);
        exists = stored != null && isOwn(stored);
        return exists ? stored : null;
    }

    boolean exists() {
        return exists;
    }

    /** Returns whether a path is the directory, or is below it. */
    boolean contains(String path) {
        return exists && path.startsWith(PATH) && (path.length() == PATH.length() || path.charAt(PATH.length()) == '/');
    }

    /** Moves an entry into the directory. Returns false if the source has taken the directory's name. */
    boolean add(Entry stored) {
        Map<String, Entry> found = edits.find(List.of(PATH));
        Entry present = found.get(PATH);
        if (present != null && (!isOwn(present) || present.inode() == stored.inode())) {
            return false;
        }
        long directory = edits.makeDirectories(found, PATH);
        exists = true;
        edits.commit(
                List.of(new Mutation.Rename(edits.mount(), stored.parent(), stored.name(), edits.mount(), directory,
                        FileName.of(UUID.randomUUID().toString()), Mutation.RenameMode.NO_REPLACE)));
        return true;
    }
}
