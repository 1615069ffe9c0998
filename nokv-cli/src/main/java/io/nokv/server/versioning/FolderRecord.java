package io.nokv.server.versioning;

import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.merge.Item;
import java.security.SecureRandom;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The contents of a {@link StateFile}. */
final class FolderRecord {
    /** The ways in which a state has come to its folder, from the most trusted to the least. */
    enum Provenance {
        OWN,
        /** The copy may have left files out. */
        COPIED,
        /** The files may also be of another version. */
        FROM_GIT
    }

    /**
     * The base that an unfinished command was about to reach.
     *
     * @param label of a push; empty for a pull
     */
    record Intention(TreeDelta base, String label, long attempt) {}

    /** The tree that this copy last pushed or pulled; empty if there is none. */
    NavigableMap<String, Item> base = new TreeMap<>();
    /** The version that the base is of, or 0. */
    long baseVersion;
    @Nullable
    Intention intention;
    /** The local files whose stamps and digests are not those of the base. */
    TreeDelta hashed = new TreeDelta();
    /** The last listing of the dataset. It is complete unless its directory is 0. */
    TreeDelta listed = new TreeDelta();
    long listedDirectory;
    long listedVersion;
    /** Proves that a database has the versions of the base and the listing. */
    @Nullable
    HistoryMark mark;
    /** Detects an announced restore where there is no mark. */
    long databaseId;
    long patchId = new SecureRandom().nextLong();
    Provenance provenance = Provenance.OWN;
    FolderIdentity folder = FolderIdentity.NONE;
    CommandOrder order = CommandOrder.NONE;
    /** Whether the folder has pulled only some paths. */
    boolean isPartial;
    /** Whether the base has lost entries, so that files which seem new may have been moved. */
    boolean hasGaps;
    /** Whether the user has named or confirmed the dataset as the target of pushes. */
    boolean isConfirmed;
    final Set<String> mountPoints = new TreeSet<>();

    /** Whether the record exists only during one command, so that its listing needs no history mark. */
    boolean isTransient;

    /** Returns a record with which other versions are listed by their differences from a tree. */
    static FolderRecord ofListing(StoredTree tree) {
        FolderRecord record = new FolderRecord();
        record.base.putAll(tree.items);
        record.base.putAll(tree.skippedItems);
        record.listedDirectory = tree.directory;
        record.listedVersion = tree.version;
        record.isTransient = true;
        return record;
    }

    /** Returns whether the local file with this identity was at a path of the base during the last command. */
    boolean hasFile(String path, long identity) {
        Item item = hashed.changed().getOrDefault(path, base.get(path));
        return item != null && item.identity() == identity;
    }

    /** Discards everything that is known about the dataset. */
    void discardBase() {
        base.forEach(hashed.changed()::putIfAbsent);
        base = new TreeMap<>();
        baseVersion = 0;
        intention = null;
        hasGaps = true;
        discardListing();
    }

    /** Discards the listing, and the mark that proves it. */
    void discardListing() {
        listedDirectory = 0;
        mark = null;
    }
}
