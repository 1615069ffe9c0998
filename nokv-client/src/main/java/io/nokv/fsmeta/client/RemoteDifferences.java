package io.nokv.fsmeta.client;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.grpc.wire.WireDifferences;
import io.nokv.proto.fsmeta.v1.SnapshotDiffResponse;
import io.nokv.proto.fsmeta.v1.SnapshotDifference;
import java.util.Iterator;
import java.util.function.LongConsumer;

/** Differences over the network. */
final class RemoteDifferences implements Rows<Difference> {
    private final ClientCall<?, SnapshotDiffResponse> call;
    private final AnswerReader<SnapshotDiffResponse> answers;
    private final LongConsumer progress;
    private Iterator<SnapshotDifference> some;

    private RemoteDifferences(ClientCall<?, SnapshotDiffResponse> call, LongConsumer progress) {
        this.call = call;
        this.progress = progress;
        this.answers = AnswerReader.start(call, "the comparison");
    }

    /** Returns when the server has found the first ones. */
    static <Q> RemoteDifferences open(RetryScheduler retries, MethodDescriptor<Q, SnapshotDiffResponse> method,
            Q request, LongConsumer progress) {
        ClientCall<Q, SnapshotDiffResponse> call = retries.newCall(method);
        RemoteDifferences rows = new RemoteDifferences(call, progress);
        boolean complete = false;
        try {
            call.sendMessage(request);
            call.halfClose();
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
