package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.grpc.wire.WireDifferences;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeResponse;
import java.util.function.LongConsumer;

/** Answers RestoreSubtree. */
record Restorations(
        Namespace namespace) implements AnswerStream.Source<RestoreSubtreeRequest, RestoreSubtreeResponse> {
    private static final int CHANGES_PER_RESPONSE = 1_000;

    @Override
    public void answer(RestoreSubtreeRequest request, AnswerStream.Outlet<RestoreSubtreeResponse> to) {
        String mount = WireRequests.mount(request.getMount());
        RestoreResult.Missing missing = WireDifferences.missing(request);
        long[] reported = new long[1];
        LongConsumer progress = changes -> {
            to.makeWay();
            if (changes != reported[0] && (!request.getAtomic() || changes % CHANGES_PER_RESPONSE == 0)) {
                reported[0] = changes;
                to.send(RestoreSubtreeResponse.newBuilder().setChanges(changes).build());
            }
        };
        RestoreSubtreeResponse.Builder last = RestoreSubtreeResponse.newBuilder().setDone(true);
        if (request.getSourceInode() != 0) {
            PathRestore.Result result = namespace.restorePath(mount, new PathRestore(request.getSourceInode(),
                    request.getVersion(), request.getDirectory(),
                    request.getName().isEmpty() ? null : FileName.of(request.getName().toByteArray()), missing,
                    request.getAtomic(),
                    request.getOrigin() == 0 && request.getFromItself() ? request.getDirectory() : request.getOrigin()),
                    progress);
            last.setChanges(result.changes()).setMissing(result.missing()).setCommitVersion(result.commitVersion())
                    .addAllNotRestored(result.notRestored());
        } else if (!request.getName().isEmpty() || request.getAtomic() || request.getOrigin() != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a restore request with name, atomic or origin must have a source_inode");
        } else {
            RestoreResult result = namespace.restoreSubtree(mount, request.getDirectory(), request.getVersion(),
                    missing, request.getFromItself(), progress);
            last.setChanges(result.changes()).setMissing(result.missing());
        }
        to.send(last.build());
    }
}
