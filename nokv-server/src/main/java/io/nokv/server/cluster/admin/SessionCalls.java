package io.nokv.server.cluster.admin;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.proto.cluster.v1.ListSqlSessionsRequest;
import io.nokv.proto.cluster.v1.ListSqlSessionsResponse;
import io.nokv.proto.cluster.v1.SignalSqlSessionRequest;
import io.nokv.proto.cluster.v1.SignalSqlSessionResponse;
import io.nokv.proto.cluster.v1.SqlLock;
import io.nokv.proto.cluster.v1.SqlSession;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.SessionRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Both ends of the calls by which a node lists and signals the SQL sessions of the other nodes. Thread-safe. */
public final class SessionCalls implements SessionRegistry.Peers {
    private static final List<SessionLock.Kind> KINDS = List.of(SessionLock.Kind.values());
    private static final List<RowLockRequest.Mode> MODES = List.of(RowLockRequest.Mode.values());

    private final Supplier<Map<Long, String>> others;
    private final Nodes nodes;

    /** @param others returns the addresses of the other members and gateways, by id */
    public SessionCalls(Supplier<Map<Long, String>> others, Nodes nodes) {
        this.others = others;
        this.nodes = nodes;
    }

    @Override
    public SessionRegistry.Listing list(@Nullable String principal, @Nullable List<SessionLock> contended) {
        ListSqlSessionsRequest.Builder builder = ListSqlSessionsRequest.newBuilder();
        if (contended != null) {
            builder.setWithLocks(true).addAllContended(contended.stream().map(SessionCalls::encodeLock).toList());
        }
        ListSqlSessionsRequest request = (principal == null ? builder : builder.setPrincipal(principal)).build();
        Map<Long, ListSqlSessionsResponse> responses = nodes.askAll(others.get(),
                node -> node.listSqlSessions(request));
        List<SessionRegistry.Row> rows = new ArrayList<>();
        responses.forEach((node, response) -> {
            if (response != null) {
                response.getSessionsList().forEach(session -> rows.add(decode(node, session)));
            }
        });
        return new SessionRegistry.Listing(rows, silentNodes(responses));
    }

    @Override
    public SessionRegistry.Delivery signal(long id, SessionRegistry.Signal signal, @Nullable String principal) {
        SignalSqlSessionRequest.Builder builder = SignalSqlSessionRequest.newBuilder().setId(id)
                .setTerminate(signal == SessionRegistry.Signal.TERMINATE);
        SignalSqlSessionRequest request = (principal == null ? builder : builder.setPrincipal(principal)).build();
        Map<Long, SignalSqlSessionResponse> responses = nodes.askUntil(others.get(),
                node -> node.signalSqlSession(request), SignalSqlSessionResponse::getFound);
        return new SessionRegistry.Delivery(
                responses.values().stream().filter(Objects::nonNull).anyMatch(SignalSqlSessionResponse::getFound),
                silentNodes(responses));
    }

    private static List<Long> silentNodes(Map<Long, ?> responses) {
        return responses.keySet().stream().filter(node -> responses.get(node) == null).toList();
    }

    static ListSqlSessionsResponse serve(SessionRegistry sessions, ListSqlSessionsRequest request) {
        return ListSqlSessionsResponse.newBuilder()
                .addAllSessions(sessions.listLocal(request.hasPrincipal() ? request.getPrincipal() : null,
                        request.getWithLocks() ? decodeLocks(request.getContendedList()) : null).stream()
                        .map(SessionCalls::encode).toList())
                .build();
    }

    static SignalSqlSessionResponse serve(SessionRegistry sessions, SignalSqlSessionRequest request) {
        return SignalSqlSessionResponse.newBuilder()
                .setFound(sessions.signalLocal(request.getId(),
                        request.getTerminate() ? SessionRegistry.Signal.TERMINATE : SessionRegistry.Signal.CANCEL,
                        request.hasPrincipal() ? request.getPrincipal() : null))
                .build();
    }

    private static SqlSession encode(SessionRegistry.Row row) {
        Backend.Activity activity = row.activity();
        SqlSession.Builder session = SqlSession.newBuilder().setId(row.id()).setMount(activity.mount())
                .setUser(activity.user()).setApplication(activity.application())
                .setConnectedMillis(activity.connectedMillis()).setState(activity.state()).setQuery(activity.query())
                .setQueryMillis(activity.queryMillis());
        if (row.processId() != null) {
            session = row.isJdbc() ? session.setJdbcProcessId(row.processId()) : session.setProcessId(row.processId());
        }
        SessionLock awaited = row.locks().awaited();
        if (awaited != null) {
            session.setAwaited(encodeLock(awaited)).setWaitMillis(row.locks().waitMillis());
        }
        session.addAllHeld(row.locks().held().stream().map(SessionCalls::encodeLock).toList());
        InetSocketAddress client = activity.client();
        if (client != null) {
            session.setClientAddress(ByteString.copyFrom(client.getAddress().getAddress()))
                    .setClientPort(client.getPort());
        }
        return session.build();
    }

    private static SessionRegistry.Row decode(long node, SqlSession session) {
        return new SessionRegistry.Row(session.getId(), node, !session.hasProcessId(),
                session.hasProcessId()
                        ? (Integer) session.getProcessId()
                        : session.hasJdbcProcessId() ? (Integer) session.getJdbcProcessId() : null,
                new Backend.Activity(session.getMount(), session.getUser(), session.getApplication(),
                        clientOf(session), session.getConnectedMillis(), session.getState(), session.getQuery(),
                        session.getQueryMillis()),
                new SessionLock.State(session.hasAwaited() ? decodeLock(session.getAwaited()) : null,
                        session.getWaitMillis(), decodeLocks(session.getHeldList())));
    }

    private static SqlLock encodeLock(SessionLock lock) {
        return SqlLock.newBuilder().setKind(KINDS.indexOf(lock.kind())).setSpace(lock.space()).setKey(lock.key())
                .setMode(MODES.indexOf(lock.mode())).build();
    }

    private static SessionLock decodeLock(SqlLock lock) {
        return new SessionLock(KINDS.get(lock.getKind()), lock.getSpace(), lock.getKey(), MODES.get(lock.getMode()));
    }

    private static List<SessionLock> decodeLocks(List<SqlLock> locks) {
        return locks.stream().map(SessionCalls::decodeLock).toList();
    }

    private static @Nullable InetSocketAddress clientOf(SqlSession session) {
        try {
            return session.getClientAddress().isEmpty()
                    ? null
                    : new InetSocketAddress(InetAddress.getByAddress(session.getClientAddress().toByteArray()),
                            session.getClientPort());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("a node has sent a client address of an invalid length", e);
        }
    }
}
