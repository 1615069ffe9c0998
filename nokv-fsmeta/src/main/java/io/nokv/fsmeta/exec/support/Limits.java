package io.nokv.fsmeta.exec.support;

import io.nokv.fsmeta.api.NamespaceLimits;

/** The bounds of the namespace that callers do not see, or see only as TOO_LARGE; the others are NamespaceLimits. */
public final class Limits {
    /** How many entries of a hard-linked inode watchers are told of when it changes. */
    public static final int MAX_NAMES_TOLD = 256;

    public static final int MAX_MODE = 07777;

    /** Keys one transaction may write or check. */
    public static final int MAX_TRANSACTION_KEYS = 100_000;
    /** A transaction of background work takes no further step once it has this many keys. */
    public static final int BACKGROUND_KEYS = 20_000;

    /** A transaction of background work takes no further step once it has this many bytes. */
    public static final int BACKGROUND_BYTES = 4 << 20;

    /** The number of column indexes that each allow a transaction {@link #MAX_TRANSACTION_KEYS} more keys. */
    public static final int MAX_ALLOWED_INDEXES = 7;

    /** Rows fetched together by streaming reads. */
    public static final int BATCH = 256;

    public static final int MAX_LABEL_BYTES = 1_024;

    private Limits() {}
}
