package io.nokv.fsmeta.exec.quota;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.ReservationRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The quota that a restore job has set aside for its later transactions. It is a row, so it survives a crash and counts as used on every node. What
 * the job frees stays reserved until it ends.
 *
 * @param job the name of the job's record
 */
public record UsageReservation(long mount, XattrName job) {
    /** Returns the sum of all reservations in a scope. */
    public static Usage total(View view, long mount, long scope) {
        Usage sum = Usage.NONE;
        for (ReservationRecord record : all(view, mount).values()) {
            sum = new Usage(Usage.saturatedSum(sum.bytes(), record.of(scope).bytes()),
                    Usage.saturatedSum(sum.inodes(), record.of(scope).inodes()));
        }
        return sum;
    }

    static Map<UsageReservation, ReservationRecord> all(View view, long mount) {
        Map<UsageReservation, ReservationRecord> found = new LinkedHashMap<>();
        byte[] prefix = Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.RESERVATION);
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                found.put(new UsageReservation(mount, ((RowKey.Reservation) RowKey.parse(rows.key())).job()),
                        NamespaceReads.decoded(rows.key(), rows.value(), ReservationRecord::decode));
            }
        }
        return found;
    }

    /** Returns an empty record if nothing is reserved. */
    public ReservationRecord read(View view) {
        byte[] key = Keys.reservation(mount, job);
        byte[] row = view.get(key);
        return row == null
                ? new ReservationRecord(new TreeMap<>())
                : NamespaceReads.decoded(key, row, ReservationRecord::decode);
    }

    /** Stores the amounts. The same transaction must {@linkplain UsageChanges#reserve account} for the differences. */
    public void write(Txn txn, SortedMap<Long, Usage> scopes) {
        txn.put(Keys.reservation(mount, job), new ReservationRecord(scopes).encode());
    }

    /** Deletes the reservation, if there is one. The next refill of an allowance finds the room. */
    public void release(Txn txn) {
        byte[] key = Keys.reservation(mount, job);
        if (txn.get(key) != null) {
            txn.delete(key);
        }
    }

    boolean hasJob(View view) {
        return view.get(Keys.xattr(mount, Inodes.RECLAIMED, job)) != null;
    }
}
