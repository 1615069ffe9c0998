package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import java.util.function.Predicate;

/** The filter of a depth-first walk that omits everything in a directory that may not be listed. Used for one walk. */
final class ListableEntries implements Predicate<TreeEntry> {
    private final Predicate<Attributes> isClosed;
    /** Entries below this depth are in a directory that may not be listed. */
    private int deepest;

    /** @param isClosed tests whether a directory may not be listed */
    ListableEntries(boolean isTopListable, Predicate<Attributes> isClosed) {
        this.isClosed = isClosed;
        this.deepest = isTopListable ? Integer.MAX_VALUE : 0;
    }

    @Override
    public boolean test(TreeEntry next) {
        if (next.depth() > deepest) {
            return false;
        }
        Attributes found = next.entry().attributes();
        deepest = found.isDirectory() && isClosed.test(found) ? next.depth() : Integer.MAX_VALUE;
        return true;
    }
}
