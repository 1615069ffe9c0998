package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.record.Counters;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * One of the W rows of a quota scope. Transactions change it only by deltas.
 *
 * @param used this counter's share of the usage. Only the sum over the scope's counters has a meaning; a share may be negative
 * @param allowance the growth that this counter may still accept without consulting the others; negative when it is {@link #REVOKED}
 * @param generation of the counter in group 0: how often allowances were granted or revoked
 * @param repairs of the mount's counter in group 0: how many corrections usage checks have committed
 */
public record UsageCounter(Usage used, Usage allowance, long generation, long repairs) {
    /** Added to {@link Usage#BYTES} or {@link Usage#INODES}, gives the slot of that allowance. */
    public static final int ALLOWANCE = 2;
    public static final int GENERATION = 4;
    public static final int REPAIRS = 5;

    /** An allowance that stays negative however much is freed. */
    public static final long REVOKED = Long.MIN_VALUE;

    /** Returns a new counter without an allowance. */
    public static UsageCounter revoked(Usage used) {
        return new UsageCounter(used, new Usage(REVOKED, REVOKED), 0, 0);
    }

    /** Returns the first counter of an empty mount. Its allowance leaves as much again for further counters. */
    public static UsageCounter ofNewMount() {
        return new UsageCounter(Usage.NONE, new Usage(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2), 0, 0);
    }

    public byte[] encode() {
        return new CounterRecord(ValueHeader.of(RowKind.USAGE_COUNTER), used.bytes(), used.inodes(), allowance.bytes(),
                allowance.inodes(), generation, repairs).encode();
    }

    public static UsageCounter decode(byte[] value) {
        CounterRecord r = Counters.decode(value, RowKind.USAGE_COUNTER, REPAIRS + 1);
        return new UsageCounter(new Usage(r.slot(Usage.BYTES), r.slot(Usage.INODES)),
                new Usage(r.slot(ALLOWANCE + Usage.BYTES), r.slot(ALLOWANCE + Usage.INODES)), r.slot(GENERATION),
                r.slot(REPAIRS));
    }
}
