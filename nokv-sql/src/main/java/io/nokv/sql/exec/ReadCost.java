package io.nokv.sql.exec;

import io.nokv.fsmeta.api.NamespaceView;

/** The costs by which an execution compares its ways to read and join tables. The unit is one row of a sequential scan. */
public final class ReadCost {
    /** One row of a batch that is read by key. */
    public static final int FETCH = 8;

    /** One row that is added to a hash table. */
    public static final int HASH = 2;

    /** One row whose key is grouped. That costs a quarter of the unit on cached columns, and the unit on stored rows. */
    public static final double GROUP = 0.5;
    /** One entry or inode of a batch that is read by key or by path. */
    public static final int ENTRY_FETCH = 12;
    /** One inode of a batch whose names are read: its own row, and then its entries. */
    public static final int NAMES_FETCH = 2 * ENTRY_FETCH;
    /** A hash table with more rows probably spills. */
    public static final int MAX_HASHED_ROWS = 250_000;
    /** One row of either side of a join that spills. */
    public static final int SPILL = 16;
    /** The start of a scan or a batch that takes no round trip of its own. */
    public static final int LOCAL_REQUEST = 16;
    private static final int REMOTE_REQUEST = 200;

    private ReadCost() {}

    /** Returns the cost of starting a scan or a batch, which takes a round trip in a cluster and with the PostgreSQL store. */
    public static int request(Execution x) {
        NamespaceView view = x.views().current();
        return view.hasRegions() || view.hasExternalStore() ? REMOTE_REQUEST : LOCAL_REQUEST;
    }
}
