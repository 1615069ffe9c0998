package io.nokv.fsmeta.runtime;

import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.VersionRanges;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The holds on the versions of a {@link TransactionalStore}. Thread-safe. */
final class KvHistory implements History {
    private final TransactionalStore kv;

    KvHistory(TransactionalStore kv) {
        this.kv = kv;
    }

    @Override
    public Retention retain(long version, String holder) {
        return kv.holdExact(new Timestamp(version), holder)::close;
    }

    @Override
    public void confirm(long version) {
        kv.confirmHold(new Timestamp(version));
    }

    @Override
    public void protect(Supplier<NeededVersions> versions, LongSupplier changesNeededAfter) {
        kv.protect(
                new DurableHolds(() -> readable(versions.get()), () -> new Timestamp(changesNeededAfter.getAsLong())));
    }

    private static ReadableVersions readable(NeededVersions needed) {
        return new ReadableVersions(new Timestamp(needed.allFrom()),
                VersionRanges.of(needed.exact().stream().mapToLong(Long::longValue)));
    }

    @Override
    public List<Long> estimateBytes(long[] exact, long[] from) {
        HeldBytes estimate = new HeldBytes(exact, from);
        kv.sample(estimate);
        return estimate.result();
    }

    @Override
    public List<Hold> holds() {
        DurableHolds durable = kv.versions().durableHolds();
        Timestamp journals = durable.equals(DurableHolds.UNKNOWN) ? Timestamp.MAX : durable.changesNeededAfter().get();
        return Stream
                .concat(kv.holds().stream().map(hold -> new Hold(hold.version().value(), hold.holder())),
                        journals.equals(Timestamp.MAX)
                                ? Stream.empty()
                                : Stream.of(new Hold(journals.value(), "journal")))
                .sorted(Comparator.comparingLong(Hold::version)).toList();
    }

    @Override
    public long retainedFrom() {
        return kv.retainedFrom().value();
    }

    @Override
    public long safePoint() {
        return kv.safePoint().value();
    }
}
