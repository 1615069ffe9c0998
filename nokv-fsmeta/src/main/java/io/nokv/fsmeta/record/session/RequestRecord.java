package io.nokv.fsmeta.record.session;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.record.OwnerField;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The answer a request got, for its retries, or a part of it. The commit version is the version of the row.
 *
 * @param digest of the request, 16 bytes: a retry must ask the same
 * @param results the encoded answers; {@link #PART_BYTES} of them when the next row goes on, else fewer
 * @param owner the id of the user, or {@link Principals#NO_ID}
 */
public record RequestRecord(byte[] digest, byte[] results, long owner) {
    public static final int DIGEST_BYTES = 16;

    /** What one row has of an answer, below the limit of a value. */
    public static final int PART_BYTES = 1_000_000;

    public RequestRecord(byte[] digest, byte[] results) {
        this(digest, results, Principals.NO_ID);
    }

    public byte[] encode() {
        return OwnerField.finish(OwnerField.begin(RowKind.REQUEST, owner).raw(digest).bytes(results), owner);
    }

    public static RequestRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.REQUEST);
        return new RequestRecord(in.raw(DIGEST_BYTES), in.bytes(), OwnerField.read(in, version));
    }
}
