package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.grpc.wire.WireChecks;
import io.nokv.proto.fsmeta.v1.CheckDatabaseRequest;
import io.nokv.proto.fsmeta.v1.CheckDatabaseResponse;

/** The handler of CheckDatabase. */
record DatabaseChecks(Namespace namespace) implements AnswerStream.Source<CheckDatabaseRequest, CheckDatabaseResponse> {
    @Override
    public void answer(CheckDatabaseRequest request, AnswerStream.Outlet<CheckDatabaseResponse> to) {
        to.send(WireChecks.encode(namespace.checkDatabase(finding -> to.send(WireChecks.encode(finding)),
                directories -> to.send(CheckDatabaseResponse.newBuilder().setDirectories(directories).build()))));
    }
}
