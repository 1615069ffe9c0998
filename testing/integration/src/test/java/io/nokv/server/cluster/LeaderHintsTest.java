package io.nokv.server.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.grpc.CallCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.nokv.base.memory.ServerMemory;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.grpc.Admission;
import io.nokv.fsmeta.grpc.FsmetaGrpcServer;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.grpc.LeaderHints;
import io.nokv.fsmeta.grpc.SlowCalls;
import io.nokv.proto.fsmeta.v1.GetRoutesResponse;
import io.nokv.proto.fsmeta.v1.InodeRange;
import io.nokv.proto.fsmeta.v1.LeaderHint;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client with good and bad hints. Two servers share one namespace, and the client's own one names the other as the leader of everything. */
@Tag(Tier.SYSTEM)
class LeaderHintsTest {
    private static final InodeRange ALL = InodeRange.newBuilder().setLast(Long.MAX_VALUE).build();
    private static final LeaderHint MEMBER = identity("nokv.node.member", "proof");
    private static final String TOKEN = "Bearer token";

    private final NamespaceUnderTest t = NamespaceUnderTest.open();
    private final long directory = t.mkdir(ROOT, "d");
    private final List<AutoCloseable> opened = new ArrayList<>();
    private int files;

    /** A server that counts what clients send to it. */
    private final class Server implements LeaderHints, Authenticator {
        private final LeaderHint self;
        private final GetRoutesResponse routes;
        private final FsmetaGrpcServer grpc;
        private final AtomicInteger logins = new AtomicInteger();
        private final AtomicInteger callsByName = new AtomicInteger();
        private final AtomicInteger tokens = new AtomicInteger();
        private volatile boolean isOverloaded;

        /** @param leader null if this server is the leader */
        Server(LeaderHint self, LeaderHint leader) {
            this.self = self;
            this.routes = leader == null
                    ? GetRoutesResponse.newBuilder().addOwn(ALL).build()
                    : GetRoutesResponse.newBuilder().setOther(ALL).setLeader(leader).build();
            Namespace namespace = t.namespace();
            this.grpc = FsmetaGrpcServer.start(_ -> namespace, _ -> admission(), this,
                    GrpcServerOptions.defaults().toBuilder().port(0).build(), InsecureServerCredentials.create(),
                    SlowCalls.NONE, () -> true, ServerMemory.unlimited(), this, _ -> {}, _ -> null);
            opened.add(() -> grpc.close(Duration.ZERO));
        }

        private Admission admission() {
            return new Admission() {
                @Override
                public void admitRequest() {
                    if (isOverloaded) {
                        throw new NamespaceException(Reason.OVERLOADED, "the node is cut off");
                    }
                }

                @Override
                public Slot admitWatch() {
                    return () -> {};
                }
            };
        }

        String address() {
            return "127.0.0.1:" + grpc.port();
        }

        long changes() {
            return grpc.metrics().rpcs().stream().filter(rpc -> rpc.rpc().equals("Apply")).findFirst().orElseThrow()
                    .succeeded();
        }

        @Override
        public LeaderHint self() {
            callsByName.incrementAndGet();
            return self;
        }

        @Override
        public GetRoutesResponse routes(String mount, long inode) {
            return routes;
        }

        @Override
        public String userAtOnce(Caller caller) {
            logins.incrementAndGet();
            tokens.addAndGet(TOKEN.equals(caller.authorization()) ? 1 : 0);
            return "";
        }

        @Override
        public String user(Caller caller) {
            return userAtOnce(caller);
        }

        @Override
        public PasswordExchange exchange(String user) {
            return Authenticator.NONE.exchange(user);
        }
    }

    private static LeaderHint identity(String service, String proof) {
        return LeaderHint.newBuilder().setService(service).setProof(ByteString.copyFromUtf8(proof)).build();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable closeable : opened.reversed()) {
            closeable.close();
        }
        t.close();
    }

    /** Returns a client that tries each call once, and whose server names the member at {@code address}. */
    private NamespaceClient connect(String address, boolean pipelined) {
        Server own = new Server(identity("nokv.node.own", "own"), MEMBER.toBuilder().setAddress(address).build());
        NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(own.address(), 1)
                .withLogin("ada", "secret").withPipelined(pipelined).withMaxAttempts(1)
                .withDeadline(Duration.ofMinutes(5)));
        opened.add(client);
        return client;
    }

    private boolean create(NamespaceClient client, int count) {
        for (int i = 0; i < count; i++) {
            client.apply(Change.create(MOUNT, EntryPath.of("/d/f" + files++), NewInode.file(0644)), null);
        }
        return true;
    }

    private void awaitCallsAt(Server leader, NamespaceClient client) {
        long before = leader.changes();
        Await.until("calls at the leader", () -> create(client, 16) && leader.changes() > before);
    }

    private void assertAllFilesExist() {
        assertEquals(files, t.namespace().du(MOUNT, directory, 0).files());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callsLeaveALeaderThatIsOverloadedOrStopped(boolean pipelined) {
        Server leader = new Server(MEMBER, null);
        NamespaceClient client = connect(leader.address(), pipelined);
        awaitCallsAt(leader, client);
        leader.isOverloaded = true;
        create(client, 8);
        leader.isOverloaded = false;
        awaitCallsAt(leader, client);
        leader.grpc.close(Duration.ZERO);
        create(client, 64);
        assertAllFilesExist();
    }

    @Test
    @Tag(Tier.SLOW)
    void callsLeaveALeaderThatIsSilent() {
        Server leader = new Server(MEMBER, null);
        TestLink link = new TestLink(leader.grpc.port());
        opened.add(link);
        NamespaceClient client = connect(link.address(), true);
        awaitCallsAt(leader, client);
        link.cut(true);
        create(client, 256);
        link.cut(false);
        awaitCallsAt(leader, client);
        assertAllFilesExist();
    }

    @Test
    void anUnreachableLeaderDelaysNoCall() {
        Server leader = new Server(MEMBER, null);
        TestLink link = new TestLink(leader.grpc.port());
        opened.add(link);
        link.cut(true);
        create(connect(link.address(), true), 200);
        assertEquals(0, leader.logins.get());
        assertAllFilesExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv.node.member", "nokv.node.other"})
    void aServerOfAnotherClusterGetsNoCallAndNoPassword(String service) {
        Server stranger = new Server(identity(service, "another proof"), null);
        NamespaceClient client = connect(stranger.address(), true);
        Await.until("a probe", () -> create(client, 16) && stranger.callsByName.get() > 0);
        create(client, 100);
        assertEquals(List.of(0L, 0), List.of(stranger.changes(), stranger.logins.get()));
    }

    @Test
    void callCredentialsGoWithCallsButNotWithProbes() {
        Set<String> methods = ConcurrentHashMap.newKeySet();
        CallCredentials token = new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
                methods.add(request.getMethodDescriptor().getBareMethodName());
                Metadata headers = new Metadata();
                headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), TOKEN);
                applier.apply(headers);
            }
        };
        Server leader = new Server(MEMBER, null);
        Server own = new Server(identity("nokv.node.own", "own"),
                MEMBER.toBuilder().setAddress(leader.address()).build());
        NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(own.address(), 1)
                .withCredentials(CompositeChannelCredentials.create(InsecureChannelCredentials.create(), token))
                .withDeadline(Duration.ofMinutes(5)));
        opened.add(client);
        awaitCallsAt(leader, client);
        assertNotEquals(0, leader.tokens.get());
        assertFalse(methods.contains("Identify"), methods::toString);
    }

    @Test
    void aClientWithFewCallsOrWithoutRoutingStaysAtItsServer() {
        Server leader = new Server(MEMBER, null);
        create(connect(leader.address(), true), 20);
        Server own = new Server(identity("nokv.node.own", "own"),
                MEMBER.toBuilder().setAddress(leader.address()).build());
        try (NamespaceClient client = NamespaceClient
                .connect(NamespaceClientOptions.of(own.address(), 1).withLeaderRouting(false))) {
            create(client, 100);
        }
        assertEquals(0, leader.callsByName.get());
    }
}
