package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireDirectoryLeases;
import io.nokv.fsmeta.grpc.wire.WireLocks;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.CreateSessionRequest;
import io.nokv.proto.fsmeta.v1.DestroySessionRequest;
import io.nokv.proto.fsmeta.v1.GetLockRequest;
import io.nokv.proto.fsmeta.v1.GetLockResponse;
import io.nokv.proto.fsmeta.v1.ListSessionsRequest;
import io.nokv.proto.fsmeta.v1.RenewDirectoryLeasesRequest;
import io.nokv.proto.fsmeta.v1.RenewSessionRequest;
import io.nokv.proto.fsmeta.v1.SetLockRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sessions and locks of a {@link NamespaceClient}. */
public sealed interface ClientSessions extends Namespace permits NamespaceClient {
    private ClientConnection connection() {
        return ((NamespaceClient) this).connection;
    }

    @Override
    default Session createSession(String mount, String client, long ttlMillis, long directory) {
        return WireValues.session(connection().call(Rpc.CREATE_SESSION,
                CreateSessionRequest.newBuilder().setMount(mount).setClient(client).setTtlMs(ttlMillis)
                        .setDirectory(directory).build()));
    }

    @Override
    default Session renewSession(String mount, long session) {
        return WireValues.session(
                connection().call(Rpc.RENEW_SESSION,
                        RenewSessionRequest.newBuilder().setMount(mount).setSession(session).build()));
    }

    @Override
    default Session destroySession(String mount, long session) {
        return WireValues.session(connection().call(Rpc.DESTROY_SESSION,
                DestroySessionRequest.newBuilder().setMount(mount).setSession(session).build()));
    }

    @Override
    default List<Session> sessions(String mount) {
        return connection().call(Rpc.LIST_SESSIONS, ListSessionsRequest.newBuilder().setMount(mount).build())
                .getSessionsList()
                .stream().map(WireValues::session).toList();
    }

    @Override
    default LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return WireLocks.result(connection().call(Rpc.SET_LOCK, SetLockRequest.newBuilder().setMount(mount)
                .setLock(WireLocks.lock(wanted)).setWaitMs(waitMillis).build()));
    }

    @Override
    default @Nullable FileLock getLock(String mount, FileLock wanted) {
        GetLockResponse held = connection().call(Rpc.GET_LOCK,
                GetLockRequest.newBuilder().setMount(mount).setLock(WireLocks.lock(wanted)).build());
        return held.hasLock() ? WireLocks.lock(held.getLock()) : null;
    }

    @Override
    default DirectoryLease.Page leaseDirectory(String mount, DirectoryLease.Request request) {
        return WireDirectoryLeases
                .page(connection().call(Rpc.LEASE_DIRECTORY, WireDirectoryLeases.request(mount, request)));
    }

    @Override
    default DirectoryLease.Status renewDirectoryLeases(String mount, DirectoryLease.Renewal renewal) {
        RenewDirectoryLeasesRequest request = WireDirectoryLeases.renewal(mount, renewal);
        return WireDirectoryLeases.status(renewal.waitMillis() == 0
                ? connection().call(Rpc.RENEW_DIRECTORY_LEASES, request)
                : connection().poll(Rpc.RENEW_DIRECTORY_LEASES, request));
    }
}
