package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireDirectoryLeases;
import io.nokv.fsmeta.grpc.wire.WireLocks;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.CreateSessionRequest;
import io.nokv.proto.fsmeta.v1.DestroySessionRequest;
import io.nokv.proto.fsmeta.v1.GetLockRequest;
import io.nokv.proto.fsmeta.v1.GetLockResponse;
import io.nokv.proto.fsmeta.v1.ListSessionsRequest;
import io.nokv.proto.fsmeta.v1.ListSessionsResponse;
import io.nokv.proto.fsmeta.v1.SessionInfo;

/** The sessions of clients, and their locks. */
final class SessionCalls {
    private final Namespace namespace;

    SessionCalls(Namespace namespace) {
        this.namespace = namespace;
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.CREATE_SESSION, this::create);
        binder.bind(Rpc.DESTROY_SESSION, this::destroy);
        binder.bind(Rpc.LIST_SESSIONS, this::list);
        binder.bind(Rpc.GET_LOCK, this::getLock);
        binder.bind(Rpc.LEASE_DIRECTORY, q -> WireDirectoryLeases
                .page(namespace.leaseDirectory(WireRequests.mount(q.getMount()), WireDirectoryLeases.request(q))));
        binder.bind(Rpc.RENEW_DIRECTORY_LEASES, q -> WireDirectoryLeases.status(
                namespace.renewDirectoryLeases(WireRequests.mount(q.getMount()), WireDirectoryLeases.renewal(q))));
    }

    SessionInfo create(CreateSessionRequest q) {
        return WireValues
                .session(namespace.createSession(WireRequests.mount(q.getMount()), q.getClient(), q.getTtlMs(),
                        q.getDirectory()));
    }

    SessionInfo destroy(DestroySessionRequest q) {
        return WireValues.session(namespace.destroySession(WireRequests.mount(q.getMount()), q.getSession()));
    }

    GetLockResponse getLock(GetLockRequest q) {
        FileLock held = namespace.getLock(WireRequests.mount(q.getMount()), WireLocks.lock(q.getLock()));
        GetLockResponse.Builder out = GetLockResponse.newBuilder();
        return held == null ? out.build() : out.setLock(WireLocks.lock(held)).build();
    }

    ListSessionsResponse list(ListSessionsRequest q) {
        ListSessionsResponse.Builder out = ListSessionsResponse.newBuilder();
        for (Session session : namespace.sessions(WireRequests.mount(q.getMount()))) {
            out.addSessions(WireValues.session(session));
        }
        return out.build();
    }
}
