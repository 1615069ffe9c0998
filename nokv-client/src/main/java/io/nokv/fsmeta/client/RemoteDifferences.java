package io.nokv.fsmeta.client;

import io.grpc.ClientCall;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireDifferences;
import io.nokv.proto.fsmeta.v1.SnapshotDiffRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDiffResponse;
import io.nokv.proto.fsmeta.v1.SnapshotDifference;
import java.util.Iterator;
import java.util.function.LongConsumer;

/** Differences over the network. */
final class RemoteDifferences implements Rows<Difference> {
    private final ClientCall<SnapshotDiffRequest, SnapshotDiffResponse> call;
    private final AnswerReader<SnapshotDiffResponse> answers;
    private final LongConsumer progress;
    private Iterator<SnapshotDifference> some;

    private RemoteDifferences(ClientCall<SnapshotDiffRequest, SnapshotDiffResponse> call, LongConsumer progress) {
        this.call = call;
        this.progress = progress;
        this.answers = AnswerReader.start(call, "the comparison");
    }

    /** Returns when the server has found the first ones. */
    static RemoteDifferences open(RetryScheduler retries, SnapshotDiffRequest request, LongConsumer progress) {
        RemoteDifferences rows = new RemoteDifferences(retries.newCall(Rpc.SNAPSHOT_DIFF.method()), progress);
        boolean complete = false;
        try {
            rows.call.sendMessage(request);
            rows.call.halfClose();
            rows.readOn();
            complete = true;
            return rows;
        } finally {
            if (!complete) {
                rows.close();
            }
        }
    }

    private void readOn() {
        SnapshotDiffResponse response = answers.next();
        some = response == null ? null : response.getDifferencesList().iterator();
        progress.accept(0);
    }

    @Override
    public Difference next() {
        while (some != null && !some.hasNext()) {
            readOn();
        }
        return some == null ? null : WireDifferences.difference(some.next());
    }

    @Override
    public void close() {
        some = null;
        call.cancel("the comparison was closed", null);
    }
}
