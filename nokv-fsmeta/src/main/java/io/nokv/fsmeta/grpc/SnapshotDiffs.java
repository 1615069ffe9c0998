package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.grpc.wire.WireDifferences;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.SnapshotDiffRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDiffResponse;
import io.nokv.proto.fsmeta.v1.SnapshotDifference;

/** Answers SnapshotDiff. */
record SnapshotDiffs(Namespace namespace) implements AnswerStream.Source<SnapshotDiffRequest, SnapshotDiffResponse> {
    private static final int ROWS_PER_MESSAGE = 256;
    private static final int BYTES_PER_MESSAGE = 256 << 10;

    @Override
    public void answer(SnapshotDiffRequest request, AnswerStream.Outlet<SnapshotDiffResponse> to) {
        send(namespace.diff(WireRequests.mount(request.getMount()), request.getDirectory(),
                request.getFromVersion(), request.getToVersion(), _ -> to.makeWay()), to);
    }

    /** Streams differences, and closes them. */
    static void send(Rows<Difference> rows, AnswerStream.Outlet<SnapshotDiffResponse> to) {
        try (rows) {
            SnapshotDiffResponse.Builder message = SnapshotDiffResponse.newBuilder();
            int bytes = 0;
            for (Difference row = rows.next(); row != null; row = rows.next()) {
                SnapshotDifference difference = WireDifferences.difference(row);
                message.addDifferences(difference);
                bytes += difference.getSerializedSize();
                if (message.getDifferencesCount() == ROWS_PER_MESSAGE || bytes >= BYTES_PER_MESSAGE) {
                    to.send(message.build());
                    message.clear();
                    bytes = 0;
                }
            }
            to.send(message.build());
        }
    }
}
