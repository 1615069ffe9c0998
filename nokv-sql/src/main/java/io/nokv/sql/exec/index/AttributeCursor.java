package io.nokv.sql.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.bounds.PathRange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an index on an extended attribute that are within some ranges and pass a test. The index is ordered by bytes, so a condition such as
 * a range of numbers has its values all over it. The cursor therefore tests each distinct value, and seeks past the entries of a rejected one. Used by one
 * thread.
 */
final class AttributeCursor implements Rows<InodeXattr> {
    /** A seek costs about as much as reading this many entries. */
    private static final int ENTRIES_PER_SEEK = 32;
    /** The index orders longer values only by their start, so their entries need not be adjacent. */
    private static final int MAX_SKIPPED_VALUE_BYTES = 128;

    private final Execution x;
    private final Function<XattrValues, Rows<InodeXattr>> index;
    private final Iterator<PathRange> ranges;
    private final Predicate<InodeXattr> test;
    private PathRange range = PathRange.ALL;
    private @Nullable Rows<InodeXattr> entries;
    /** The last value, the result of its test, and the number of its entries so far. */
    private byte @Nullable [] value;
    private boolean isAccepted;
    private int repeats;
    private long rejected;
    private boolean isFinished;

    /** @param attribute must have an index that is ready in the view */
    AttributeCursor(Execution x, NamespaceView view, String mount, XattrName attribute, List<PathRange> ranges,
            Predicate<InodeXattr> test) {
        this.x = x;
        this.index = values -> Objects.requireNonNull(view.findXattrs(mount, attribute, values),
                () -> "the index on attribute " + attribute + " is missing at the read version");
        this.ranges = ranges.iterator();
        this.test = test;
    }

    /** Reads one entry of the index. Returns null if it is rejected, or if there is none. */
    @Nullable
    InodeXattr step() {
        InodeXattr entry = entries == null ? null : entries.next();
        while (entry == null && ranges.hasNext()) {
            range = ranges.next();
            entry = seek(range.from()).next();
        }
        if (entry == null) {
            close();
            return null;
        }
        byte[] found = entry.xattr().value();
        if (!Arrays.equals(found, value)) {
            value = found;
            isAccepted = test.test(entry);
            repeats = 0;
        }
        if (isAccepted) {
            return entry;
        }
        x.tick();
        rejected++;
        if (++repeats == ENTRIES_PER_SEEK && found.length <= MAX_SKIPPED_VALUE_BYTES) {
            rejected += ENTRIES_PER_SEEK;
            skipTo(Bytes.successor(found));
        }
        return null;
    }

    private void skipTo(byte[] from) {
        if (range.to() == null || Bytes.ORDER.compare(from, range.to()) < 0) {
            seek(from);
        } else {
            closeEntries();
        }
    }

    private Rows<InodeXattr> seek(byte[] from) {
        closeEntries();
        x.tick();
        entries = index.apply(new XattrValues(from, range.to()));
        return entries;
    }

    boolean isFinished() {
        return isFinished;
    }

    /** Returns the work that was spent on rejected values, in entries. */
    long rejected() {
        return rejected;
    }

    @Override
    public @Nullable InodeXattr next() {
        InodeXattr entry = null;
        while (entry == null && !isFinished) {
            entry = step();
        }
        return entry;
    }

    private void closeEntries() {
        if (entries != null) {
            entries.close();
            entries = null;
        }
    }

    @Override
    public void close() {
        isFinished = true;
        closeEntries();
    }
}
