package io.nokv.fsmeta.api;

/**
 * The storage format of a database.
 *
 * @param active the format that the database writes
 * @param newest the format that {@link Namespace#finalizeUpgrade} activates
 */
public record FormatStatus(int active, int newest) {
    /** Returns whether the operator has yet to finalize an upgrade. */
    public boolean isPending() {
        return active < newest;
    }
}
