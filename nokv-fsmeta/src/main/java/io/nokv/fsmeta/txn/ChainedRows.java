package io.nokv.fsmeta.txn;

import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.fsmeta.api.Rows;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rows of several ascending scans, one after the other. Each scan is opened when the previous one ends. Not thread-safe. */
public abstract class ChainedRows implements View.Rows {
    private View.@Nullable Rows current;
    private boolean ended;

    /** Opens the next scan, or returns null at the end. */
    protected abstract View.@Nullable Rows open();

    /** Returns the scan that has the current row. */
    protected final View.Rows current() {
        return Objects.requireNonNull(current);
    }

    /** Closes the open scan, so that the next step opens another one. */
    protected final void leave() {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    @Override
    public boolean next() {
        while (!ended && (current == null || !current.next())) {
            leave();
            current = open();
            ended = current == null;
        }
        return !ended;
    }

    @Override
    public byte[] key() {
        return current().key();
    }

    @Override
    public byte[] value() {
        return current().value();
    }

    @Override
    public void lendKey(Slice into) {
        current().lendKey(into);
    }

    @Override
    public void lendValue(Slice into) {
        current().lendValue(into);
    }

    @Override
    public void take(byte[] prefix, KeyValues into) {
        current().take(prefix, into);
    }

    @Override
    public long version() {
        return current().version();
    }

    @Override
    public void close() {
        ended = true;
        leave();
    }
}
