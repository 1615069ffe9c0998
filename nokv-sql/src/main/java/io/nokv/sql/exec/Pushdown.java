package io.nokv.sql.exec;

import org.jspecify.annotations.Nullable;

/**
 * An operator's offer to the scan below it to run their {@link Fragment} in the regions. A scan that accepts ends early, at once or after some rows, and
 * hands over the fragment's results for the rows that it has left out. The offer travels in the {@link ReadRequest}, so it reaches only the scan that
 * an execution has chosen. Used by one thread.
 */
public final class Pushdown {
    private final Fragment fragment;
    private @Nullable Cursor results;

    public Pushdown(Fragment fragment) {
        this.fragment = fragment;
    }

    public Fragment fragment() {
        return fragment;
    }

    /** Accepts the offer. The cursor must start no work before its first row is requested, because it may never be read or closed. */
    public void handOver(Cursor rest) {
        results = rest;
    }

    public boolean isAccepted() {
        return results != null;
    }

    /** Returns the results that follow the rows of the operator's input, which must have ended. The caller closes them. */
    public Cursor results() {
        return results == null ? Cursor.empty() : results;
    }
}
