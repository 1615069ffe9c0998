package io.nokv.fsmeta.txn;

import io.nokv.base.codec.Bytes;

/** The keys from {@code from} (inclusive) to {@code to} (exclusive). */
@SuppressWarnings("ArrayRecordComponent") // Spans are compared by their bounds.
public record Span(byte[] from, byte[] to) {
    /** Returns the keys that start with {@code prefix}. */
    public static Span ofPrefix(byte[] prefix) {
        return new Span(prefix, Bytes.prefixEnd(prefix));
    }

    /** Returns the span of one key. */
    public static Span ofKey(byte[] key) {
        return new Span(key, Bytes.successor(key));
    }

    public boolean contains(byte[] key) {
        return Bytes.ORDER.compare(from, key) <= 0 && Bytes.ORDER.compare(key, to) < 0;
    }

    public boolean isEmpty() {
        return Bytes.ORDER.compare(from, to) >= 0;
    }
}
