package io.nokv.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The foreign keys from and to a table. Both tables of a constraint record it, so a writer of either finds it in the definition that its commit
 * depends on.
 *
 * @param incoming in the order of their creation
 */
public record References(List<ForeignKey> outgoing, List<Incoming> incoming) {
    public static final References NONE = new References(List.of(), List.of());

    /**
     * A foreign key as its parent records it.
     *
     * @param child the lower-case name of the table that has the constraint
     * @param constraint its {@link ForeignKey#id} there
     * @param index the ID of the referenced index
     */
    public record Incoming(String child, int constraint, int index) {
        public static Incoming of(String child, ForeignKey key) {
            return new Incoming(child, key.id(), key.parentIndex());
        }
    }

    public boolean isEmpty() {
        return outgoing.isEmpty() && incoming.isEmpty();
    }

    /** Returns the outgoing constraint with an ID, or null. */
    public @Nullable ForeignKey find(int id) {
        return outgoing.stream().filter(key -> key.id() == id).findFirst().orElse(null);
    }

    /** Returns the IDs of the referenced indexes, ascending. Each has a key space of guards, after the key spaces of the indexes. */
    public List<Integer> guarded() {
        return incoming.isEmpty() ? List.of() : incoming.stream().map(Incoming::index).distinct().sorted().toList();
    }
}
