package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.CloneSubtreeRequest;
import io.nokv.proto.fsmeta.v1.CloneSubtreeResponse;

/** Answers CloneSubtree. */
record Clones(Namespace namespace) implements AnswerStream.Source<CloneSubtreeRequest, CloneSubtreeResponse> {
    @Override
    public void answer(CloneSubtreeRequest request, AnswerStream.Outlet<CloneSubtreeResponse> to) {
        if (request.getPartial()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a clone cannot be partial; use CreateDraft");
        }
        long[] told = new long[1];
        long inode = namespace.cloneSubtree(WireRequests.mount(request.getMount()), request.getDirectory(),
                request.getVersion(), request.getToParent(), FileName.of(request.getToName().toByteArray()),
                entries -> {
                    to.makeWay();
                    if (entries != told[0]) {
                        told[0] = entries;
                        to.send(CloneSubtreeResponse.newBuilder().setEntries(entries).build());
                    }
                });
        to.send(CloneSubtreeResponse.newBuilder().setEntries(told[0]).setInode(inode).build());
    }
}
