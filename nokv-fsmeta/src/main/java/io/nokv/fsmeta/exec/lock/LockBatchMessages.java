package io.nokv.fsmeta.exec.lock;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.exec.lock.LockService.Request;
import io.nokv.fsmeta.txn.RegionCalls.LastChange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The encodings of batches of locks, and of the request that accompanies a commit. */
final class LockBatchMessages {
    /** @param requests the deferred requests of the owner */
    record AtCommit(long owner, List<Request> requests) {}

    private LockBatchMessages() {}

    static byte[] encode(LockBatch batch) {
        ByteWriter out = new ByteWriter().u8(LockMessages.BATCH).u64(batch.version());
        writeRequests(out, batch.required());
        writeKeys(out, batch.keys());
        writeRequests(out, Stream.ofNullable(batch.skipping()).toList());
        writeKeys(out, batch.candidates());
        return out.finish();
    }

    static LockBatch decodeBatch(byte[] request) {
        ByteReader in = new ByteReader(request, 1, request.length - 1);
        return new LockBatch(in.u64(), LockMessages.list(in, LockMessages::request),
                LockMessages.list(in, ByteReader::bytes),
                LockMessages.list(in, LockMessages::request).stream().findFirst().orElse(null),
                LockMessages.list(in, ByteReader::bytes));
    }

    /** @param result null if the region does not have all locks of the batch, and has granted none */
    static byte[] encode(LockBatch.@Nullable Result result) {
        ByteWriter out = new ByteWriter();
        if (result != null) {
            out.varint(result.outcomes().size());
            result.outcomes().forEach(outcomes -> LockMessages.writeOutcomes(out, outcomes));
            List<LastChange> changes = result.changes();
            if (changes != null) {
                out.varint(changes.size());
                changes.forEach(change -> out.u64(change.version()).u8(change.exists() ? 1 : 0));
            }
        }
        return out.finish();
    }

    static LockBatch.@Nullable Result decodeResult(byte[] response) {
        ByteReader in = new ByteReader(response);
        return in.remaining() == 0
                ? null
                : new LockBatch.Result(LockMessages.list(in, LockMessages::outcomes),
                        in.remaining() == 0
                                ? null
                                : LockMessages.list(in, each -> new LastChange(each.u64(), each.u8() != 0)));
    }

    static byte[] encode(AtCommit request) {
        ByteWriter out = new ByteWriter().u64(request.owner);
        writeRequests(out, request.requests);
        return out.finish();
    }

    static AtCommit decodeAtCommit(byte[] request) {
        ByteReader in = new ByteReader(request);
        return new AtCommit(in.u64(), LockMessages.list(in, LockMessages::request));
    }

    private static void writeRequests(ByteWriter out, List<Request> requests) {
        out.varint(requests.size());
        requests.forEach(request -> LockMessages.write(out, request));
    }

    private static void writeKeys(ByteWriter out, List<byte[]> keys) {
        out.varint(keys.size());
        keys.forEach(out::bytes);
    }
}
