package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import java.util.Arrays;
import java.util.Map;

/**
 * Stored rows with a transaction's own changes laid over. Changes made while it runs show if they lie ahead of it. Not
 * thread-safe.
 */
final class MergedRows implements View.Rows {
    private final View source;
    private View.Rows stored;
    private final BufferedWrites buffer;
    /** The version that the rows of the buffer report. */
    private final long ownVersion;
    private final byte[] from;
    /** The key at which the scan starts. It is after {@link #from} if the scan skips {@link DeletedHeads}. */
    private byte[] start;
    /** The buffer's count of changes when the scan was opened. */
    private final long openedAt;
    private boolean hasStarted;
    /** The number of changes that have shown no row. */
    private long passed;
    private final byte[] to;
    private final boolean reverse;

    /** The last key considered; null before the first. */
    private byte[] position;

    /** The stored row ahead of {@link #position}, while {@link #storedAhead}. */
    private byte[] storedKey;
    private boolean storedAhead;
    private boolean storedEnded;

    /** The change ahead of {@link #position}, as of {@link #ownAsOf} changes of the buffer; -1: to be looked up. */
    private Map.Entry<byte[], Change> own;
    private long ownAsOf = -1;

    /** The current row; {@code value} null: it is the stored one. */
    private byte[] value;

    /** @param to null: no end */
    MergedRows(View source, BufferedWrites buffer, long ownVersion, byte[] from, byte[] to, boolean reverse) {
        this.source = source;
        this.ownVersion = ownVersion;
        this.start = !reverse && buffer instanceof WriteBuffer writes ? writes.scanStart(from, to) : from;
        this.openedAt = buffer.changeCount();
        this.stored = source.scan(start, to, reverse);
        this.buffer = buffer;
        this.from = from;
        this.to = to;
        this.reverse = reverse;
    }

    @Override
    public boolean next() {
        if (hasStarted) {
            return advance();
        }
        hasStarted = true;
        boolean skips = !Arrays.equals(start, from);
        if (skips && openedAt != buffer.changeCount()) {
            // A write since then may be among the skipped keys.
            View.Rows whole = source.scan(from, to, reverse);
            stored.close();
            stored = whole;
            start = from;
        }
        boolean found = advance();
        // The position is the first visible row, or else the last deleted one.
        if (!reverse && passed >= (skips ? 2 : DeletedHeads.MIN_ROWS) && buffer instanceof WriteBuffer writes
                && openedAt == buffer.changeCount()) {
            writes.foundDeleted(from, position);
        }
        return found;
    }

    private boolean advance() {
        while (true) {
            if (!storedAhead && !storedEnded) {
                storedAhead = stored.next();
                storedEnded = !storedAhead;
                storedKey = storedAhead ? stored.key() : null;
            }
            if (ownAsOf != buffer.changeCount()) {
                own = ownAhead();
                ownAsOf = buffer.changeCount();
            }
            if (own == null) {
                if (!storedAhead) {
                    return false;
                }
                takeStored();
                return true;
            }
            int order = storedAhead ? Bytes.ORDER.compare(own.getKey(), storedKey) : 0;
            if (storedAhead && (reverse ? order < 0 : order > 0)) {
                takeStored();
                return true;
            }
            position = own.getKey();
            ownAsOf = -1;
            boolean overStored = storedAhead && order == 0;
            if (overStored) {
                storedAhead = false;
                if (!own.getValue().shows()) {
                    value = null;
                    return true;
                }
            }
            value = own.getValue().over(overStored ? stored.value() : null);
            if (value != null) {
                return true;
            }
            passed++;
        }
    }

    /** Reads a run of stored rows if the transaction has changed nothing in the rest of the range. */
    @Override
    public void take(byte[] prefix, KeyValues into) {
        if (own != null || ownAsOf != buffer.changeCount() || storedEnded) {
            into.truncate(0);
            return;
        }
        stored.take(prefix, into);
        int last = into.count() - 1;
        if (last >= 0) {
            position = Bytes.concat(prefix, Arrays.copyOfRange(into.keys(), into.keyFrom()[last], into.keyTo()[last]));
        }
    }

    private void takeStored() {
        position = storedKey;
        storedAhead = false;
        value = null;
    }

    private Map.Entry<byte[], Change> ownAhead() {
        Map.Entry<byte[], Change> next;
        if (reverse) {
            next = buffer.down(position == null ? to : position);
            return next == null || Bytes.ORDER.compare(next.getKey(), from) < 0 ? null : next;
        }
        next = position == null ? buffer.up(start, true) : buffer.up(position, false);
        return next == null || to != null && Bytes.ORDER.compare(next.getKey(), to) >= 0 ? null : next;
    }

    @Override
    public byte[] key() {
        return position.clone();
    }

    @Override
    public byte[] value() {
        return value == null ? stored.value() : value.clone();
    }

    @Override
    public void lendKey(Slice into) {
        into.set(position, 0, position.length);
    }

    @Override
    public void lendValue(Slice into) {
        if (value == null) {
            stored.lendValue(into);
        } else {
            into.set(value, 0, value.length);
        }
    }

    @Override
    public long version() {
        return value == null ? stored.version() : ownVersion;
    }

    @Override
    public void close() {
        stored.close();
    }
}
