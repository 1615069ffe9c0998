package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.bounds.KeyRanges;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of several scans, one after the other. Each scan is opened when its turn comes. */
final class RangeScanSource implements Source {
    /** A scan of the inodes {@code from} (inclusive) to {@code to} (exclusive; 0: no end). */
    interface InodeScan {
        Rows<?> open(String mount, long from, long to);
    }

    private final Iterator<Supplier<Rows<?>>> scans;
    private @Nullable Rows<?> scan;

    RangeScanSource(Iterator<Supplier<Rows<?>>> scans) {
        this.scans = scans;
    }

    static RangeScanSource byInode(InodeScan scan, String mount, List<KeyRanges.Longs> inodes) {
        return new RangeScanSource(inodes.stream().<Supplier<Rows<?>>>map(
                range -> () -> scan.open(mount, range.from(), range.to() == Long.MAX_VALUE ? 0 : range.to() + 1))
                .iterator());
    }

    @Override
    public @Nullable Object next() {
        while (true) {
            Object row = scan == null ? null : scan.next();
            if (row != null) {
                return row;
            }
            close();
            if (!scans.hasNext()) {
                return null;
            }
            scan = scans.next().get();
        }
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }
}
