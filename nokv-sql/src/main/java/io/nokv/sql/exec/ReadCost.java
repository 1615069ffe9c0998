package io.nokv.sql.exec;

/** The costs by which an execution compares its ways to read permanent tables. The unit is one row of a sequential scan. */
public final class ReadCost {
    /** One row of a batch that is read by key. */
    public static final int FETCH = 8;

    /** One row that is added to a hash table. */
    public static final int HASH = 2;

    private static final int LOCAL_REQUEST = 16;
    private static final int REMOTE_REQUEST = 200;

    private ReadCost() {}

    /** Returns the cost of starting a scan or a batch, which takes a round trip in a cluster. */
    public static int request(Execution x) {
        return x.views().current().hasRegions() ? REMOTE_REQUEST : LOCAL_REQUEST;
    }
}
