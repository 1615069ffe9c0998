package io.nokv.kv.postgres;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.WriteRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * A row of the table {@code past} for versions of a key that one batch both writes and replaces. Nearly every commit adds to a counter, and a row
 * for each version would cost the database more than the commit's other writes of that key. So consecutive versions of a counter share one row.
 *
 * <pre>value of a shared row = (varint version - first version | bytes value)+</pre>
 */
final class PastRow {
    /** Marks a shared row in the column {@code expires}. */
    private static final long SHARED = -1;
    private static final int MAX_VERSIONS = 256;

    private final byte[] key;
    private final List<WriteRecord> versions = new ArrayList<>(1);
    private long replaced;

    PastRow(byte[] key, WriteRecord version, long replaced) {
        this.key = key;
        this.versions.add(version);
        this.replaced = replaced;
    }

    /** Appends the next version of the key. Returns false if that needs a row of its own. */
    boolean append(WriteRecord version, long replacedAt) {
        if (versions.size() == MAX_VERSIONS || version.commitTs().value() != replaced || !isCounter(version)
                || !isCounter(versions.getFirst())) {
            return false;
        }
        versions.add(version);
        replaced = replacedAt;
        return true;
    }

    private static boolean isCounter(WriteRecord version) {
        return version.kind() == WriteRecord.Kind.ADD && version.expiresAtMillis() == 0;
    }

    byte[] key() {
        return key;
    }

    long version() {
        return versions.getFirst().commitTs().value();
    }

    long expires() {
        return versions.size() == 1 ? versions.getFirst().expiresAtMillis() : SHARED;
    }

    long replaced() {
        return replaced;
    }

    byte[] value() {
        if (versions.size() == 1) {
            return versions.getFirst().value();
        }
        ByteWriter out = new ByteWriter();
        versions.forEach(one -> out.varint(one.commitTs().value() - version()).bytes(one.value()));
        return out.toBytes();
    }

    /** Returns all versions in a stored row. */
    static List<WriteRecord> versions(long version, long expires, byte[] value) {
        if (expires != SHARED) {
            return new ArrayList<>(List.of(NewestRows.record(version, version, expires, false, value)));
        }
        List<WriteRecord> all = new ArrayList<>();
        for (ByteReader in = new ByteReader(value); in.remaining() > 0;) {
            long next = version + in.varint();
            all.add(NewestRows.record(next, next, 0, false, in.bytes()));
        }
        return all;
    }

    /** Returns the version that a reader at {@code at} sees in a stored row, which must cover {@code at}. */
    static WriteRecord read(long version, long expires, byte[] value, Timestamp at) {
        if (expires != SHARED) {
            return NewestRows.record(version, version, expires, false, value);
        }
        long seenVersion = version;
        byte[] seen = value;
        for (ByteReader in = new ByteReader(value); in.remaining() > 0;) {
            long next = version + in.varint();
            if (next > at.value()) {
                break;
            }
            seenVersion = next;
            seen = in.bytes();
        }
        return NewestRows.record(seenVersion, seenVersion, 0, false, seen);
    }
}
