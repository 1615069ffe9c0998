package io.nokv.fsmeta.exec.request;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.session.RequestRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;

/**
 * The answer to one request with an id, until it expires. It is written with the changes, in as many rows as it needs, so whatever a transaction
 * answers can be remembered. Of several transactions that write it at the same time one commits.
 *
 * @param group where the rows are
 * @param digest of what is asked
 * @param owner the id of the user who sent the request, or {@link Principals#NO_ID}
 * @param isAlternative whether these are the {@linkplain #alternative alternative} rows
 */
public record AnswerRows(Txn txn, long mount, long group, RequestId id, byte[] digest, long owner,
        boolean isAlternative) {
    public AnswerRows(Txn txn, long mount, long group, RequestId id, byte[] digest, long owner) {
        this(txn, mount, group, id, digest, owner, false);
    }

    /** @param version of the commit that gave it */
    public record Found(byte[] answer, long version) {}

    /** Null when the request has not happened. REQUEST_ID_REUSED when another one did under this id. */
    public Found find() {
        byte[] key = Keys.request(mount, group, storedId());
        View.Versioned row = txn.getVersioned(key);
        if (row == null) {
            return null;
        }
        RequestRecord first = decoded(key, row.value());
        if (!Arrays.equals(first.digest(), digest)) {
            throw new NamespaceException(Reason.REQUEST_ID_REUSED, "request id " + Long.toHexString(id.high()) + "-"
                    + Long.toHexString(id.low()) + " was already used for a different request");
        }
        return new Found(whole(first.results()), row.version());
    }

    boolean exist() {
        return txn.get(Keys.request(mount, group, storedId())) != null;
    }

    /** Returns whether the id is taken by another user's request. A row without an owner counts as the user's own if the request is the same. */
    boolean belongToAnotherUser() {
        byte[] key = Keys.request(mount, group, storedId());
        byte[] row = txn.get(key);
        RequestRecord first = row == null ? null : decoded(key, row);
        return first != null && first.owner() != owner
                && (first.owner() != Principals.NO_ID || !Arrays.equals(first.digest(), digest));
    }

    /** Returns the rows that the owner uses when another user has taken the id. */
    AnswerRows alternative() {
        return new AnswerRows(txn, mount, group, id, digest, owner, true);
    }

    private RequestId storedId() {
        return isAlternative ? new RequestId(id.high() ^ owner, id.low()) : id;
    }

    private byte[] whole(byte[] first) {
        if (first.length < RequestRecord.PART_BYTES) {
            return first;
        }
        ByteWriter all = new ByteWriter(2 * RequestRecord.PART_BYTES).raw(first);
        byte[] last = first;
        for (long part = 1; last.length == RequestRecord.PART_BYTES; part++) {
            byte[] key = Keys.requestPart(mount, group, storedId(), part);
            last = decoded(key, txn.get(key)).results();
            all.raw(last);
        }
        return all.toBytes();
    }

    private static RequestRecord decoded(byte[] key, byte[] value) {
        return NamespaceReads.decoded(key, value, RequestRecord::decode);
    }

    public void put(byte[] answer, long ttlMillis) {
        int parts = answer.length / RequestRecord.PART_BYTES;
        for (int part = 0; part <= parts; part++) {
            int from = part * RequestRecord.PART_BYTES;
            byte[] piece = Arrays.copyOfRange(answer, from, Math.min(answer.length, from + RequestRecord.PART_BYTES));
            txn.putExpiring(
                    part == 0
                            ? Keys.request(mount, group, storedId())
                            : Keys.requestPart(mount, group, storedId(), part),
                    new RequestRecord(digest, piece, owner).encode(), ttlMillis);
        }
    }
}
