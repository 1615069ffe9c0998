package io.nokv.base.format;

/**
 * A feature that stores rows or sends messages which the releases before its storage format would misread. The comment
 * of each constant gives the reason. Code checks the feature before it first stores such a row, and never compares
 * format numbers itself.
 */
public enum FormatFeature {
    /** An earlier release would not find the row, and would change the rules of regular expressions. */
    MIGRATION_ROW(9, "the row of a migration"),
    /** An earlier release would not find the facts, and would miss a loss of commits. */
    STORE_FACTS(9, "the table of a PostgreSQL store's facts"),
    /** An earlier release recognizes a restored node only by the id of its directory. */
    RESTORED_NODES(9, "the record of a restored node"),
    /** An earlier release would not update the record. */
    CONFIGURATION_RECORD(9, "the record of a data directory's configuration"),
    /** An earlier release would take the table's definition for damaged. */
    PARTIAL_INDEXES(9, "a partial index"),
    /** An earlier release would drop the parent when it rewrites the row of a draft or a snapshot. */
    VERSION_PARENTS(9, "the parents of a version"),
    /** An earlier release would take the staged patch for damaged. */
    ATTRIBUTE_EDITS(9, "a patch that sets owners or extended attributes"),
    /** An earlier release would take the event for damaged. */
    LABEL_EVENTS(9, "an event for a new label"),
    /** An earlier release would reject these calls, and the fragments of trees and tables. */
    NODE_BATCHES(9, "a call for several regions of a node"),
    /** An earlier release would take the entry for that of another source. */
    UNCONFIRMED_ENTRIES(9, "the mark of an indexed entry that was moved"),
    /** An earlier release would take the row of the entry for damaged, and would let every user read a private file. */
    CREATORS(9, "the option private_files"),
    /** An earlier release would commit without recalling the leases, and could not read the footprint of a commit. */
    CLUSTER_LEASES(9, "a directory lease in a cluster"),
    ;

    private final int format;
    private final String description;

    FormatFeature(int format, String description) {
        this.format = format;
        this.description = description;
    }

    /** Returns the first storage format that has this feature. */
    public int format() {
        return format;
    }

    /** Returns the subject of the error message for a database that lacks this feature. */
    public String description() {
        return description;
    }
}
