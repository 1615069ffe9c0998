package io.nokv.base.format;

/**
 * A feature that stores rows or sends messages which the releases before its storage format would misread. The comment
 * of each constant gives the reason. Code checks the feature before it first stores such a row, and never compares
 * format numbers itself.
 */
public enum FormatFeature {
    /** An earlier release would create mounts that share private files, and cannot keep chosen entries shared. */
    PRIVATE_BY_DEFAULT(10, "private files in every mount"),
    /** An earlier release would take the definition for damaged. */
    OWN_REGEX_RULES(10, "a view, default or check whose rules for regular expressions differ from the database's"),
    /** An earlier release would release the blobs that the snapshot's symlinks reach, and misread its row. */
    SNAPSHOTS_OF_TREES(10, "a snapshot that holds only the blobs of its own tree"),
    /** An earlier release cannot read the record of such a job. */
    PATH_RESTORES(10, "a restore in batches of a path whose directory was replaced or removed"),
    /** An earlier release would change an entry without changing the digest of its directory. */
    DIRECTORY_DIGESTS(10, "the digest of an imported directory"),
    /** An earlier release would misread the facts of such an inode. */
    LINK_COUNTS_AND_UNKNOWN_ATIMES(10, "a source's link count or an unknown access time"),
    /** An earlier release does not know the call. */
    SHARED_FRAGMENT_PARTS(10, "a fragment whose parameters travel to each node once"),
    /** An earlier release does not forward calls. */
    DETOURS(10, "a call through the coordinator"),
    /** An earlier release lacks the function in the view's text. */
    BOUND_LABELS(10, "a view that is bound to a snapshot"),
    /** An earlier release would drop or rename the sequence without regard to the default. */
    SHARED_SEQUENCES(10, "a default that calls nextval for a sequence that its column does not own"),
    /** An earlier release does not know the row, and would leave it when the file is shared again. */
    CLOSED_VERSIONS(10, "the protection of a private file's earlier versions"),
    /** An earlier release cannot read the edits of such a patch. */
    JOB_PATCHES(10, "the atomic commit of a job"),
    /** An earlier release would read the live directory in place of such a version, and take the newest label for the shown one. */
    BRANCH_VERSIONS(10, "a version of a branch or of a merge"),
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
