package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The objects of one kind that a tree or a mount owns.
 *
 * @param names descriptions of the first {@link #MAX_NAMES} objects, for messages
 */
public record OwnedObjects(OwnedKind kind, long count, List<String> names) {
    public static final int MAX_NAMES = 20;

    public OwnedObjects {
        names = List.copyOf(names);
    }

    /** Returns a text such as "2 tables (boxes, labels)". */
    public String describe() {
        return count + " " + kind.noun(count) + " (" + String.join(", ", names)
                + (count > names.size() ? " and " + (count - names.size()) + " more" : "") + ")";
    }
}
