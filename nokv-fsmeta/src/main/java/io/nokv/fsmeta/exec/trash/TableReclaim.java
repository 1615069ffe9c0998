package io.nokv.fsmeta.exec.trash;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.table.UnpublishedSpaces;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The deletion of the key spaces and sequences that no table lists any longer. It deletes a marker after the rows that the marker names, so the work
 * resumes after a crash. Earlier versions keep the rows for as long as a snapshot needs them.
 *
 * @param rest pauses after a transaction that has taken so many nanoseconds
 */
record TableReclaim(TxnRunner runner, Ports ports, Attempts attempts, long mount, LongConsumer rest,
        BooleanSupplier shouldStop) {
    private static final int BATCH_KEYS = 2_048;
    private static final int BATCH_BYTES = 256 << 10;

    void deleteDropped(UnpublishedSpaces unpublished) {
        byte[] markers = TableKeys.part(mount, TableKeys.DROPPED);
        for (byte[] marker = firstKey(markers, markers); marker != null; marker = firstKey(Bytes.successor(marker),
                markers)) {
            long id = ((RowKey.Table) RowKey.parse(marker)).id();
            // In this order, because a transaction may publish its space and end after the marker was read.
            if (!unpublished.contains(mount, id) && runner.ordered().get(marker) != null
                    && !(delete(TableKeys.data(mount, id)) && delete(marker))) {
                return;
            }
        }
    }

    private byte @Nullable [] firstKey(byte[] from, byte[] prefix) {
        try (View.Rows rows = runner.latest().scan(from, Bytes.prefixEnd(prefix), false)) {
            return rows.next() ? rows.key() : null;
        }
    }

    /** Deletes all tables of a purged mount. The catalog is first, so that no table appears with only some of its rows. */
    void deleteAll() {
        for (byte[] prefix : List.of(TableKeys.catalogPrefix(mount), TableKeys.dataPrefix(mount))) {
            if (PrefixScan.firstKey(runner.latest(), prefix) != null && !delete(prefix)) {
                return;
            }
        }
    }

    /** Deletes the rows with a prefix. Returns false if it had to stop early. */
    private boolean delete(byte[] prefix) {
        byte[] end = Bytes.prefixEnd(prefix);
        byte[] next = prefix;
        while (next != null) {
            if (shouldStop.getAsBoolean()) {
                return false;
            }
            long began = ports.clock().monotonicNanos();
            byte[] from = next;
            ports.scheduler().makeWay();
            next = attempts.run(txn -> {
                if (Arrays.equals(prefix, TableKeys.catalogPrefix(mount))) {
                    Topic.CATALOG.announce(txn, mount);
                }
                return deleteBatch(txn, from, end);
            }).value();
            rest.accept(ports.clock().monotonicNanos() - began);
        }
        return true;
    }

    /** Returns the first key that it has left, or null. */
    private static byte @Nullable [] deleteBatch(Txn txn, byte[] from, byte[] to) {
        List<byte[]> keys = new ArrayList<>();
        byte[] left = null;
        try (View.Rows rows = txn.scan(from, to, false)) {
            for (int bytes = 0; left == null && rows.next();) {
                if (keys.size() == BATCH_KEYS || bytes > BATCH_BYTES) {
                    left = rows.key();
                } else {
                    keys.add(rows.key());
                    bytes += keys.getLast().length;
                }
            }
        }
        keys.forEach(txn::delete);
        return left;
    }
}
