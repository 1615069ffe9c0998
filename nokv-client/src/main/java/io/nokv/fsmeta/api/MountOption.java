package io.nokv.fsmeta.api;

import java.util.Locale;

/** A behavior that new mounts have, and that an existing mount gets only on request, because it changes the rights of users. */
public enum MountOption {
    /** Clients can read and write blobs through the server, and a new extent needs the caller's own upload or a range that the caller can read. */
    SERVE_BLOBS,
    /** The server supplies the owner, mode and ACL that a client omits from a new entry, by the rules of Linux. */
    POSIX_DEFAULTS,
    /** An entry whose mode has no bits for the group or others is private to its {@link Creator}. It needs format 9. */
    PRIVATE_FILES;

    /** Returns the name that commands and SQL show, such as {@code serve_blobs}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
