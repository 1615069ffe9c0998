package io.nokv.sql.exec.scan;

import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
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

    /** Finds extended attributes by indexes that the mount has. */
    static RangeScanSource byValue(NamespaceView view, String mount, List<XattrName> names, List<XattrValues> values) {
        return new RangeScanSource(
                names.stream().flatMap(name -> values.stream().<Supplier<Rows<?>>>map(range -> () -> {
                    Rows<?> found = view.findXattrs(mount, name, range);
                    Invariant.check(found != null, "the index on attribute " + name + " is missing at the"
                            + " read version");
                    return found;
                })).iterator());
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
