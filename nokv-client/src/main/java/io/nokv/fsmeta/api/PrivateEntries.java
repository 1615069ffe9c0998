package io.nokv.fsmeta.api;

/** The kinds of {@linkplain MountOption#PRIVATE_FILES private entries} that some version of a mount may have. The order is that of the stored numbers. */
public enum PrivateEntries {
    /** The mount lacks the option, or has never had a private entry. */
    NONE,
    /** No directory has been private, so all names are visible. */
    FILES,
    /** Files and directories may be private. */
    DIRECTORIES
}
