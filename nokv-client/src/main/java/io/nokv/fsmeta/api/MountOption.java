package io.nokv.fsmeta.api;

/** A behavior that new mounts have, and that an existing mount gets only on request, because it changes the rights of users. */
public enum MountOption {
    /** Clients can read and write blobs through the server, and a new extent needs the caller's own upload or a range that the caller can read. */
    SERVE_BLOBS,
    /** The server supplies the owner, mode and ACL that a client omits from a new entry, by the rules of Linux. */
    POSIX_DEFAULTS
}
