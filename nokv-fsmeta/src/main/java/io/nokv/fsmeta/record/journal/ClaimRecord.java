package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;

/**
 * The state of one change for one consumer, or the lease of the consumer's only reader.
 *
 * @param leasedUntilMillis other workers skip the change until then; 0 for a finished or set-aside change
 * @param reader empty in the row of a change
 * @param isWaiting whether the change has failed and waits for its next attempt, instead of being leased
 * @param isSingle whether the change must be claimed alone, or has been leased alone
 */
public record ClaimRecord(long leasedUntilMillis, String reader, boolean isWaiting, boolean isSingle,
        FailedAttempts failures) {
    public static final ClaimRecord FINISHED = new ClaimRecord(0, "");
    public static final ClaimRecord RELEASED = new ClaimRecord(1, "");
    /** The version of a row with more than a lease. */
    private static final int WITH_FAILURES = ValueHeader.FIRST_INCOMPATIBLE;
    private static final int WAITING = 1;
    private static final int SINGLE = 2;

    /** Creates the state of a change that has never failed. */
    public ClaimRecord(long leasedUntilMillis, String reader) {
        this(leasedUntilMillis, reader, false, false, FailedAttempts.NONE);
    }

    public boolean isFinished() {
        return leasedUntilMillis == 0;
    }

    /** Returns whether a worker has leased the change and not reported a result. The lease may have expired. */
    public boolean isLease() {
        return leasedUntilMillis > RELEASED.leasedUntilMillis && !isWaiting;
    }

    /** Returns this state with a new lease. */
    public ClaimRecord leased(long untilMillis, boolean alone) {
        return new ClaimRecord(untilMillis, "", false, alone, failures);
    }

    /** Returns this state without its lease. */
    public ClaimRecord released() {
        return isWaiting ? this : leased(RELEASED.leasedUntilMillis, isSingle);
    }

    public byte[] encode() {
        boolean isPlain = !isWaiting && !isSingle && failures.equals(FailedAttempts.NONE);
        ByteWriter out = ValueHeader.write(RowKind.JOURNAL, isPlain ? ValueHeader.VERSION : WITH_FAILURES)
                .varint(leasedUntilMillis).bytes(reader.getBytes(StandardCharsets.UTF_8));
        if (!isPlain) {
            write(out.u8((isWaiting ? WAITING : 0) | (isSingle ? SINGLE : 0)), failures);
        }
        return out.toBytes();
    }

    static ByteWriter write(ByteWriter out, FailedAttempts failures) {
        return out.varint(failures.count()).bytes(failures.error().getBytes(StandardCharsets.UTF_8))
                .u64(failures.reporterId());
    }

    static FailedAttempts readFailures(ByteReader in) {
        return new FailedAttempts(in.varint(Integer.MAX_VALUE), in.utf8(), in.u64());
    }

    public static ClaimRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOURNAL, WITH_FAILURES);
        ClaimRecord claim = new ClaimRecord(in.varint(), in.utf8());
        if (version == WITH_FAILURES) {
            int flags = in.u8();
            claim = new ClaimRecord(claim.leasedUntilMillis, claim.reader, (flags & WAITING) != 0,
                    (flags & SINGLE) != 0, readFailures(in));
        }
        ValueHeader.end(in, version, version == WITH_FAILURES ? WITH_FAILURES : ValueHeader.VERSION);
        return claim;
    }
}
