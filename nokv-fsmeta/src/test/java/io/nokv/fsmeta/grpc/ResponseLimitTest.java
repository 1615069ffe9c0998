package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;
import io.nokv.proto.fsmeta.v1.ListSessionsRequest;
import io.nokv.proto.fsmeta.v1.PipelineReply;
import io.nokv.proto.fsmeta.v1.PipelineRequest;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.TransactResponse;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client never receives RESOURCE_EXHAUSTED for a committed change. */
@Tag(Tier.SYSTEM)
class ResponseLimitTest {
    /** The number of lookups of the longest symlink whose results exceed 4 MiB. */
    private static final int TOO_MANY = 1_100;

    private final NamespaceUnderTest fs = NamespaceUnderTest.open(TestStore.KV::open);
    private final Served served = new Served(fs.namespace());
    private final List<ManagedChannel> channels = new ArrayList<>();

    ResponseLimitTest() {
        fs.symlink(ROOT, "link", "t".repeat(4_095));
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        served.close();
        fs.close();
    }

    /** Returns a channel with gRPC's default limit. */
    private Channel defaultClient(Served server) {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", server.server.port()).usePlaintext().build());
        return channels.getLast();
    }

    private Channel declaring(String limit) {
        Metadata headers = new Metadata();
        headers.put(WireResponseLimit.HEADER, limit);
        return ClientInterceptors.intercept(served.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns a create followed by reads, so that a small request has a large response. */
    private static List<Operation> steps(String name, int lookups) {
        List<Operation> steps = new ArrayList<>();
        steps.add(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)));
        steps.addAll(Collections.nCopies(lookups, new Query.Lookup(MOUNT, ROOT, FileName.of("link"))));
        return steps;
    }

    private static TransactRequest request(List<? extends Operation> steps) {
        return TransactRequest.newBuilder().addAllSteps(steps.stream().map(WireRequests::step).toList()).build();
    }

    private static TransactResponse transact(Channel channel, List<? extends Operation> steps) {
        return ClientCalls.blockingUnaryCall(channel, Rpc.TRANSACT.method(), CallOptions.DEFAULT, request(steps));
    }

    private static Reason rejection(Channel channel, List<? extends Operation> steps) {
        StatusRuntimeException e = assertThrows(StatusRuntimeException.class, () -> transact(channel, steps));
        assertEquals(Status.Code.INVALID_ARGUMENT, e.getStatus().getCode(), e::toString);
        return WireErrors.exception(e.getStatus(), e.getTrailers()).reason();
    }

    private int names() {
        return fs.namespace().readDir(MOUNT, ROOT, null, 100, 0).items().size();
    }

    @Test
    void tenThousandSymlinksAreRejectedBeforeTheCommit() {
        byte[] target = "t".repeat(350).getBytes(StandardCharsets.UTF_8);
        List<Mutation.Create> creates = IntStream.range(0, 10_000)
                .mapToObj(i -> new Mutation.Create(MOUNT, ROOT, FileName.of("l" + i), NewInode.symlink(target)))
                .toList();
        assertEquals(Reason.TOO_LARGE, rejection(defaultClient(served), creates));
        assertEquals(1, names());
    }

    @Test
    void theLimitIsExact() {
        int bytes = transact(declaring("99999999999"), steps("a", TOO_MANY)).getSerializedSize();
        assertEquals(Reason.TOO_LARGE, rejection(declaring(Integer.toString(bytes - 1)), steps("b", TOO_MANY)));
        assertEquals(bytes, transact(declaring(Integer.toString(bytes)), steps("b", TOO_MANY)).getSerializedSize());
        assertEquals(3, names());
    }

    @Test
    void theJavaClientDeclaresItsLimit() {
        assertEquals(TOO_MANY + 1, served.client(true).transact(steps("pipelined", TOO_MANY), null).size());
        assertEquals(TOO_MANY + 1, served.client(false).transact(steps("unary", TOO_MANY), null).size());
    }

    @Test
    void anAssumedLimitDoesNotApplyToUnaryReads() {
        List<Operation> reads = steps("unused", TOO_MANY).subList(1, TOO_MANY + 1);
        assertEquals(TOO_MANY, transact(served.channel(), reads).getResultsCount());
        assertEquals(Reason.TOO_LARGE, rejection(declaring("4194304"), reads));
    }

    @Test
    void theServerCanAssumeAHigherLimit() {
        try (Served generous = new Served(fs.namespace(), options -> options.maxResponseBytes(8 << 20))) {
            assertEquals(TOO_MANY + 1, transact(generous.channel(), steps("a", TOO_MANY)).getResultsCount());
        }
    }

    @Test
    void aDeclarationThatIsNoPositiveNumberIsRejected() {
        for (String limit : List.of("many", "0", "-1")) {
            assertEquals(Reason.INVALID_ARGUMENT, rejection(declaring(limit), steps("a", 1)));
            assertEquals(Reason.INVALID_ARGUMENT, new RawPipeline(declaring(limit)).end().reason().reason());
        }
        assertEquals(1, names());
    }

    @Test
    void aPipelineNeverCombinesRepliesBeyondTheLimit() throws InterruptedException {
        // The replies gather at the server, because the client does not read yet.
        RawPipeline pipeline = new RawPipeline(defaultClient(served), false);
        PipelineRequest.Builder calls = PipelineRequest.newBuilder();
        for (int i = 0; i < 12; i++) {
            calls.addCalls(Rpc.TRANSACT.call(i, request(steps("f" + i, i % 2 == 0 ? 1_000 : 60))));
            calls.addCalls(
                    Rpc.TRANSACT.call(100 + i, request(Collections.nCopies(900, new Query.GetAttr(MOUNT, ROOT)))));
        }
        pipeline.send(calls.addCalls(Rpc.TRANSACT.call(99, request(steps("rejected", TOO_MANY)))).build());
        pipeline.read(100);
        for (int i = 0; i < calls.getCallsCount(); i++) {
            PipelineReply reply = pipeline.reply();
            assertEquals(reply.getId() == 99, reply.hasError(), reply.getError()::toString);
        }
        assertTrue(pipeline.finish().status().isOk());
        assertEquals(13, names());
    }

    @Test
    void anOversizedListFailsAloneOnAPipeline() throws InterruptedException {
        RecordingNamespace namespace = new RecordingNamespace();
        namespace.answer(_ -> Collections.nCopies(20_000, new Session(MOUNT, 1, "c".repeat(250), 1, 1_000)));
        ListSessionsRequest list = ListSessionsRequest.newBuilder().setMount(MOUNT).build();
        try (Served many = new Served(namespace)) {
            RawPipeline pipeline = new RawPipeline(defaultClient(many));
            pipeline.send(PipelineRequest.newBuilder().addCalls(Rpc.LIST_SESSIONS.call(1, list)).build());
            assertEquals(Reason.TOO_LARGE, WireErrors.refusal(pipeline.reply().getError()).reason());
            assertTrue(pipeline.finish().status().isOk());
            assertEquals(20_000, many.unary(Rpc.LIST_SESSIONS, list).getSessionsCount());
        }
    }
}
