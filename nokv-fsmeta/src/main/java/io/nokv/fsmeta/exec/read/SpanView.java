package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.txn.ChainedRows;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view whose scans see only some spans of keys, and can be stopped between two rows. After a stop every scan ends at once, so the consumer of the
 * rows finishes normally with a partial result. Scans must be opened in key order. Not thread-safe.
 */
public final class SpanView extends ForwardingView {
    private final View view;
    private final List<Span> spans;
    private BooleanSupplier shouldStop = () -> false;
    private boolean hasProgress;
    private byte @Nullable [] resume;

    /** @param spans ascending and disjoint */
    public SpanView(View view, List<Span> spans) {
        this.view = view;
        this.spans = spans;
    }

    @Override
    protected View delegate() {
        return view;
    }

    /** Returns the view without the limits. */
    public View whole() {
        return view;
    }

    /** Makes the scans stop at the next row once {@code condition} holds. At least one row is read before. */
    public void stopWhen(BooleanSupplier condition) {
        shouldStop = condition;
    }

    /** Returns the key at which the scans have stopped, or null if they have not. */
    public byte @Nullable [] resume() {
        return resume;
    }

    /** Returns whether the scans stop before a row, whose key is only computed then. A reader that bypasses {@link #scan} calls it for its rows. */
    public boolean stopsAt(Supplier<byte[]> key) {
        if (hasProgress && shouldStop.getAsBoolean()) {
            resume = key.get();
            return true;
        }
        hasProgress = true;
        return false;
    }

    /** Returns the span that contains a key, or else the next span, or null. */
    public @Nullable Span firstEndingAfter(byte[] key) {
        int found = Collections.binarySearch(spans, new Span(key, key), Comparator.comparing(Span::to, Bytes.ORDER));
        int index = found < 0 ? -found - 1 : found + 1;
        return index == spans.size() ? null : spans.get(index);
    }

    @Override
    public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
        Invariant.check(!reverse, "a fragment scans forwards");
        return new SpanRows(from, to);
    }

    private final class SpanRows extends ChainedRows {
        private final byte[] to;
        /** The first key that no scan has covered yet. */
        private byte[] next;
        private final Supplier<byte[]> currentKey = this::key;

        SpanRows(byte[] from, byte[] to) {
            this.next = from;
            this.to = to;
        }

        @Override
        protected View.@Nullable Rows open() {
            Span span = firstEndingAfter(next);
            if (resume != null || span == null) {
                return null;
            }
            Span part = new Span(Bytes.ORDER.compare(span.from(), next) > 0 ? span.from() : next,
                    Bytes.ORDER.compare(span.to(), to) < 0 ? span.to() : to);
            next = part.to();
            return part.isEmpty() ? null : view.scan(part.from(), part.to(), false);
        }

        @Override
        public boolean next() {
            if (!super.next()) {
                return false;
            }
            if (stopsAt(currentKey)) {
                close();
                return false;
            }
            return true;
        }

        @Override
        public boolean skipTo(byte[] key) {
            if (Bytes.ORDER.compare(key, next) < 0) {
                return current().skipTo(key);
            }
            leave();
            next = key;
            return true;
        }
    }
}
