package io.nokv.load.directory;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.follow.Hints;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Joins the names of hard-linked files for a follower, which sees them in different batches. It remembers one name of each such file. */
final class SharedNames {
    private static final long CACHE_BYTES = 64 << 20;
    private static final int NAME_BYTES = 128;
    private static final int MAX_EARLY_FILES = 100_000;

    private final TreeEdits edits;
    private final Function<String, @Nullable FileStatus> source;
    private final BoundedCache<FileId, String> known = new BoundedCache<>(CACHE_BYTES,
            (_, path) -> NAME_BYTES + path.length());
    private final Map<FileId, String> inBatch = new HashMap<>();
    /** For each file of the batch that was not known to have several names, the number of names that the batch has not had. */
    private final Map<FileId, Long> unseen = new HashMap<>();
    /** The files of which a comparison has recently found only some names, with the time. The event of such a link may still be queued. */
    private final Map<FileId, Long> early = new HashMap<>();

    /** @param source returns the status of a path in the source, or null */
    SharedNames(TreeEdits edits, Function<String, @Nullable FileStatus> source) {
        this.edits = edits;
        this.source = source;
    }

    void startBatch() {
        inBatch.clear();
        unseen.clear();
    }

    /**
     * Ends a batch, and returns whether a new comparison must find the other names of a newly linked file, which have had no event. A running comparison may
     * have passed them already.
     */
    boolean endBatch(boolean followsEvents) {
        unseen.values().removeIf(names -> names <= 0);
        if (followsEvents) {
            return early.keySet().removeAll(inBatch.keySet()) || !unseen.isEmpty();
        }
        unseen.keySet().forEach(file -> early.put(file, Hints.now()));
        if (early.size() <= MAX_EARLY_FILES) {
            return false;
        }
        early.clear();
        return true;
    }

    /** Declares that the events before a time have been applied. */
    void expire(long applied) {
        early.values().removeIf(seen -> seen < applied);
    }

    /**
     * Returns the name that {@code path} is to be linked to, or null if it is to be written as a file.
     *
     * @param again receives a path whose attributes this batch leaves unwritten
     */
    @Nullable
    String firstName(String path, FileStatus status, Consumer<String> again) {
        FileId file = FileId.of(status);
        String first = inBatch.get(file);
        String other = first != null ? first : known.get(file);
        if (other == null) {
            unseen.put(file, status.linkCount());
        }
        unseen.computeIfPresent(file, (_, names) -> names - 1);
        boolean hasLostName = false;
        if (first == null && other != null && !other.equals(path)) {
            FileStatus atOther = source.apply(other);
            hasLostName = atOther == null || !FileId.of(atOther).equals(file);
            Map<String, Entry> stored = hasLostName ? edits.find(List.of(path, other)) : Map.of();
            Entry former = stored.get(other);
            if (hasLostName && !isLinked(stored.get(path))) {
                // The remembered name was moved without a rename event, so no other name is known.
                unseen.put(file, status.linkCount() - 1);
            }
            if (atOther == null && !stored.containsKey(path) && former != null
                    && FileIdentity.isSame(former.attributes(), status)) {
                // Its entry still leads to the inode. With a second inode, a save of another name would look like a move, and take its labels.
                known.put(file, path);
                inBatch.put(file, other);
                again.accept(path);
                return other;
            }
        }
        if (other == null || other.equals(path) || hasLostName) {
            known.put(file, path);
            inBatch.put(file, path);
            return null;
        }
        Map<String, Entry> stored = edits.find(List.of(path, other));
        Entry own = stored.get(path);
        Entry ofOther = stored.get(other);
        boolean isJoined = own != null
                && ((ofOther != null && own.inode() == ofOther.inode())
                        || (mayBeFile(own, status) && keepOlder(own, other, stored)));
        if (first == null && (isJoined || ofOther == null || ofOther.attributes().isDirectory())) {
            inBatch.put(file, path);
            return null;
        }
        if (first == null) {
            again.accept(path);
        }
        return other;
    }

    private static boolean mayBeFile(Entry stored, FileStatus file) {
        return stored.attributes().facts().inode() == 0 || stored.attributes().facts().inode() == file.inode();
    }

    private static boolean isLinked(@Nullable Entry stored) {
        return stored != null && stored.attributes().linkCount() > 1;
    }

    /** Links the other name to a stored file that is older, and so may have labels. Returns whether it has done so. */
    private boolean keepOlder(Entry own, String other, Map<String, Entry> stored) {
        Entry ofOther = stored.get(other);
        long parent = edits.directory(stored, BytePaths.parent(other));
        if (parent == 0 || own.attributes().isDirectory() || own.attributes().linkCount() > 1 || (ofOther != null
                && (ofOther.attributes().isDirectory()
                        || ofOther.attributes().createdNs() <= own.attributes().createdNs()))) {
            return false;
        }
        List<Mutation> steps = new ArrayList<>();
        if (ofOther != null) {
            steps.add(new Mutation.Unlink(edits.mount(), parent, ofOther.name()));
        }
        steps.add(new Mutation.Link(edits.mount(), own.inode(), parent, BytePaths.name(other)));
        // The directory of the other name has not changed in the source, so no hint will restore its times.
        Attributes directory = edits.attributes(List.of(parent)).getFirst();
        if (directory != null) {
            steps.add(new Mutation.SetAttr(edits.mount(), parent, null, null, null, null, null, directory.mtimeNs(),
                    directory.ctimeNs()));
        }
        edits.commit(steps);
        return true;
    }
}
