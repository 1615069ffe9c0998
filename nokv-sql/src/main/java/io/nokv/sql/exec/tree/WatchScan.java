package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.sql.catalog.TableFunction.WatchRow;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.scan.Source;
import io.nokv.sql.expr.Values;

/** WATCH_SUBTREE: the events from a cursor up to the present, then where that is. */
final class WatchScan implements Source {
    private static final long MOST_SECONDS = 3_600;
    private static final long WAIT_MILLIS = 100;

    private final Execution x;
    private final Watch watch;
    private long waitsLeft;
    /** Where the present was when the first event came; 0 before. */
    private long end;
    private boolean ended;

    private WatchScan(Execution x, Watch watch, long seconds) {
        this.x = x;
        this.watch = watch;
        this.waitsLeft = seconds * 1_000 / WAIT_MILLIS;
    }

    /** @param a path, cursor, timeout, database_id, labels */
    static WatchScan open(Execution x, Object[] a) {
        long seconds = a[2] == null ? 0 : Values.whole(a[2]);
        if (seconds < 0 || seconds > MOST_SECONDS) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "the timeout of a watch must be between 0 and " + MOST_SECONDS + " seconds, not " + seconds);
        }
        NamespacePath path = NamespacePath.parse(FunctionScans.path(a[0]), x.mount());
        long directory = path.directory(x.views().current()).inode();
        long cursor = a[1] == null ? 0 : Values.whole(a[1]);
        long databaseId = a[3] == null ? 0 : Values.whole(a[3]);
        Watch watch = Boolean.TRUE.equals(a[4])
                ? x.namespace().watchSubtreeWithLabels(path.mount(), directory, cursor)
                : x.namespace().watchSubtree(path.mount(), directory, cursor);
        return new WatchScan(x, watch.requireDatabase(databaseId), seconds);
    }

    /** Implements WATCH_DATABASE, whose argument is a path. */
    static long databaseId(Execution x, Object[] a) {
        NamespacePath path = NamespacePath.parse(FunctionScans.path(a[0]), x.mount());
        try (Watch watch = x.namespace().watch(path.mount(), path.directory(x.views().current()).inode(), 0, 1)) {
            return watch.databaseId();
        }
    }

    @Override
    public Object next() {
        if (ended) {
            return null;
        }
        WatchEvent event = end != 0 && watch.cursor() >= end ? null : watch.next(0);
        while (event == null && end == 0 && waitsLeft > 0) {
            x.cancellation().tickOfWait();
            waitsLeft--;
            event = watch.next(WAIT_MILLIS);
        }
        if (event == null) {
            ended = true;
            return new WatchRow(watch.cursor(), null);
        }
        if (end == 0) {
            end = x.namespace().readVersion();
        }
        return new WatchRow(event.cursor(), event);
    }

    @Override
    public void close() {
        watch.close();
    }
}
