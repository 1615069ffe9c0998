package io.nokv.base.codec;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.Arrays;
import java.util.List;

/**
 * A stored record of signed 64-bit slots that transactions change by deltas instead of rewriting.
 *
 * <pre>record = u8:headerBytes header varint:slots signedVarint*slots</pre>
 *
 * The header (magic, kind, schema version) is opaque here and survives every change. A delta may append the next slot, which starts at 0, so
 * that a release can add a counter to stored records. Immutable.
 */
public final class CounterRecord {
    /** More slots than any record has; bounds what a decoder allocates. */
    public static final int MAX_SLOTS = 64;

    /** How a delta changes its slot. */
    public enum Change {
        /** Adds the operand. */
        ADD,
        /** Keeps the larger of slot and operand. */
        MAX,
        /** Replaces the slot. */
        SET
    }

    /**
     * One change of one slot. The result must lie in {@code [min, max]}, else the whole delta is refused; an ADD that
     * overflows is out of bounds too.
     */
    public record Delta(int slot, Change change, long operand, long min, long max) {
        public static Delta add(int slot, long operand) {
            return new Delta(slot, Change.ADD, operand, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        public static Delta addBounded(int slot, long operand, long min, long max) {
            return new Delta(slot, Change.ADD, operand, min, max);
        }

        public static Delta max(int slot, long operand) {
            return new Delta(slot, Change.MAX, operand, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        public static Delta set(int slot, long operand) {
            return new Delta(slot, Change.SET, operand, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        /**
         * One delta that changes and refuses every record as this one and then {@code next} do, of the same slot; or null
         * when no single delta does.
         */
        public Delta then(Delta next) {
            if (next.slot != slot) {
                return null;
            }
            return switch (change) {
                case SET -> after(operand, next);
                case MAX -> isBounded() || next.isBounded()
                        ? null
                        : switch (next.change) {
                            case MAX -> max(slot, Math.max(operand, next.operand));
                            case SET -> next;
                            case ADD -> null;
                        };
                case ADD -> next.change == Change.ADD ? sum(next) : null;
            };
        }

        private boolean isBounded() {
            return min != Long.MIN_VALUE || max != Long.MAX_VALUE;
        }

        /** After the slot was set to {@code value}, {@code next} leaves one value, if it is not refused. */
        private Delta after(long value, Delta next) {
            if (value < min || value > max) {
                return null;
            }
            long left = next.on(value);
            return next.refuses(value, left) ? null : set(slot, left);
        }

        /** The result of the first addition lies in its bounds exactly when that of both lies in these, moved. */
        private Delta sum(Delta next) {
            long both = operand + next.operand;
            long low = min + next.operand;
            long high = max + next.operand;
            boolean lowOverflows = overflows(min, next.operand, low);
            boolean highOverflows = overflows(max, next.operand, high);
            if (overflows(operand, next.operand, both) || lowOverflows && next.operand > 0
                    || highOverflows && next.operand < 0) {
                return null;
            }
            return addBounded(slot, both, Math.max(lowOverflows ? Long.MIN_VALUE : low, next.min),
                    Math.min(highOverflows ? Long.MAX_VALUE : high, next.max));
        }

        private static boolean overflows(long a, long b, long sum) {
            return ((a ^ sum) & (b ^ sum)) < 0;
        }

        private long on(long before) {
            return switch (change) {
                case ADD -> before + operand;
                case MAX -> Math.max(before, operand);
                case SET -> operand;
            };
        }

        private boolean refuses(long before, long after) {
            return change == Change.ADD && overflows(before, operand, after) || after < min || after > max;
        }
    }

    private final byte[] header;
    private final long[] slots;

    public CounterRecord(byte[] header, long... slots) {
        if (header.length > 255 || slots.length > MAX_SLOTS) {
            throw NokvException
                    .invalid("stored data is damaged: invalid counter record with " + header.length
                            + " header bytes and " + slots.length
                            + " slots");
        }
        this.header = header.clone();
        this.slots = slots.clone();
    }

    /** Keeps the arrays, which nobody else changes. */
    private CounterRecord(long[] slots, byte[] header) {
        this.header = header;
        this.slots = slots;
    }

    public byte[] header() {
        return header.clone();
    }

    public int slots() {
        return slots.length;
    }

    public long slot(int index) {
        return slots[index];
    }

    /** The record after {@code delta}, or null when the result would leave the delta's bounds. */
    public CounterRecord apply(Delta delta) {
        long before = checked(delta, slots) < slots.length ? slots[delta.slot] : 0;
        long after = delta.on(before);
        return delta.refuses(before, after) ? null : with(delta.slot, after);
    }

    /** Returns the record after {@code deltas} in turn, or null if one of them would leave its bounds. */
    public CounterRecord applyAll(List<Delta> deltas) {
        return applyAll(deltas, true);
    }

    /** Returns the slot of the first delta that {@link #applyAll} rejects, or -1. */
    public int rejectedSlot(List<Delta> deltas) {
        CounterRecord record = this;
        for (Delta delta : deltas) {
            record = record.apply(delta);
            if (record == null) {
                return delta.slot;
            }
        }
        return -1;
    }

    /** The record after {@code deltas} in turn, whatever their bounds; an addition that overflows wraps around. */
    public CounterRecord applyUnbounded(List<Delta> deltas) {
        return applyAll(deltas, false);
    }

    private CounterRecord applyAll(List<Delta> deltas, boolean checksBounds) {
        long[] changed = slots.clone();
        for (Delta delta : deltas) {
            if (checked(delta, changed) == changed.length) {
                changed = Arrays.copyOf(changed, changed.length + 1);
            }
            long after = delta.on(changed[delta.slot]);
            if (checksBounds && delta.refuses(changed[delta.slot], after)) {
                return null;
            }
            changed[delta.slot] = after;
        }
        return new CounterRecord(changed, header);
    }

    private static int checked(Delta delta, long[] slots) {
        if (delta.slot < 0 || delta.slot > slots.length || delta.slot >= MAX_SLOTS) {
            throw NokvException.invalid(
                    "cannot update a stored usage counter: slot " + delta.slot
                            + " is out of range for a counter record with " + slots.length
                            + " slots; the record is damaged, or this is a bug in NoKV");
        }
        return delta.slot;
    }

    private CounterRecord with(int slot, long value) {
        long[] changed = Arrays.copyOf(slots, Math.max(slots.length, slot + 1));
        changed[slot] = value;
        return new CounterRecord(changed, header);
    }

    public byte[] encode() {
        int bytes = header.length + 2;
        for (long slot : slots) {
            bytes += ByteWriter.varintBytes((slot << 1) ^ (slot >> 63));
        }
        ByteWriter out = new ByteWriter(bytes);
        out.u8(header.length).raw(header).varint(slots.length);
        for (long slot : slots) {
            out.signedVarint(slot);
        }
        return out.finish();
    }

    /** CORRUPTION when {@code bytes} is not a counter record. */
    public static CounterRecord decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        byte[] header = in.raw(in.u8());
        long[] slots = new long[in.varint(MAX_SLOTS)];
        for (int i = 0; i < slots.length; i++) {
            slots[i] = in.signedVarint();
        }
        if (in.remaining() != 0) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "stored data is damaged: a counter record has " + in.remaining() + " unexpected trailing bytes");
        }
        return new CounterRecord(slots, header);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CounterRecord that && Arrays.equals(header, that.header)
                && Arrays.equals(slots, that.slots);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(header) + Arrays.hashCode(slots);
    }

    @Override
    public String toString() {
        return Arrays.toString(slots);
    }
}
