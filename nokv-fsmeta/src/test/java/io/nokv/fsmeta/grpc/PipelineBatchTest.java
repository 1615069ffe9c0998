package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.nokv.base.port.CallBatch;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.lsm.Engine;
import io.nokv.proto.fsmeta.v1.PipelineReply;
import io.nokv.proto.fsmeta.v1.PipelineRequest;
import io.nokv.proto.fsmeta.v1.UnlinkRequest;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls of one pipeline message, which run as a batch. */
@Tag(Tier.SYSTEM)
class PipelineBatchTest {
    /** Returns a message that unlinks each name. The id of a call is its position. */
    private static PipelineRequest unlinks(List<String> names) {
        PipelineRequest.Builder message = PipelineRequest.newBuilder();
        for (String name : names) {
            message.addCalls(Rpc.UNLINK.call(message.getCallsCount(), UnlinkRequest.newBuilder().setMount(MOUNT)
                    .setParent(ROOT).setName(ByteString.copyFromUtf8(name)).build()));
        }
        return message.build();
    }

    /** Returns the reasons of the next replies in the order of their ids, with "" for a success. */
    private static List<String> reasons(RawPipeline pipeline, int count) throws InterruptedException {
        Map<Long, String> reasons = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            PipelineReply reply = pipeline.reply();
            reasons.put(reply.getId(), reply.getError().getReason());
        }
        return new ArrayList<>(reasons.values());
    }

    @Test
    void changesShareTheirSyncsAndKeepTheirOwnErrors() throws InterruptedException {
        try (NamespaceUnderTest fs = TestStore.KV.namespace(); Served served = new Served(fs.namespace())) {
            List<String> names = IntStream.range(0, 3 * CallBatch.MAX_CALLS).mapToObj(i -> "f" + i).toList();
            names.stream().filter(name -> !name.equals("f5")).forEach(name -> fs.file(ROOT, name));
            Engine engine = ((KvTxnRunner) fs.runner).kv().engine();
            long before = engine.stats().log().syncs();
            RawPipeline pipeline = served.pipeline();
            pipeline.send(unlinks(names.subList(0, CallBatch.MAX_CALLS)));
            List<String> reasons = reasons(pipeline, CallBatch.MAX_CALLS);
            long syncs = engine.stats().log().syncs() - before;
            assertEquals(IntStream.range(0, CallBatch.MAX_CALLS).mapToObj(i -> i == 5 ? "NOT_FOUND" : "").toList(),
                    reasons);
            // Background work may add a few.
            assertTrue(syncs <= CallBatch.MAX_CALLS / 4, syncs + " syncs");

            // Each name is unlinked twice, in the same batch or in another.
            List<String> twice = new ArrayList<>();
            names.subList(CallBatch.MAX_CALLS, names.size()).forEach(name -> twice.add(twice.size() / 2, name));
            twice.addAll(1, List.copyOf(twice));
            pipeline.send(unlinks(twice));
            assertEquals(twice.size() / 2, reasons(pipeline, twice.size()).stream().filter(String::isEmpty).count());
            assertEquals(List.of(), fs.namespace().readDirPlus(MOUNT, ROOT, null, 10, 0).entries());
        }
    }

    @Test
    void statsThatMustWaitShareATimestampAndAreAdmittedOnce() throws InterruptedException {
        AtomicLong timestamps = new AtomicLong();
        AtomicInteger attempts = new AtomicInteger();
        AtomicInteger admitted = new AtomicInteger();
        RecordingNamespace namespace = new RecordingNamespace();
        namespace.answer(_ -> {
            attempts.incrementAndGet();
            if (!CallBatch.isActive()) {
                WaitFree.refuse();
            }
            return new Stat(Samples.entry(ROOT, "f", 7), CallBatch.readVersion(timestamps::incrementAndGet));
        });
        Admission counting = new Admission() {
            @Override
            public void admitRequest() {
                admitted.incrementAndGet();
            }

            @Override
            public void refundRequest() {
                admitted.decrementAndGet();
            }

            @Override
            public Slot admitWatch() {
                return () -> {};
            }
        };
        try (Served served = new Served(namespace, options -> options, counting)) {
            PipelineRequest.Builder message = PipelineRequest.newBuilder();
            for (int id = 0; id < CallBatch.MAX_CALLS; id++) {
                message.addCalls(Rpc.STAT.call(id, WirePaths.stat(MOUNT, EntryPath.of("/f"), Set.of(), 0)));
            }
            RawPipeline pipeline = served.pipeline();
            pipeline.send(message.build());
            for (int i = 0; i < CallBatch.MAX_CALLS; i++) {
                PipelineReply reply = pipeline.reply();
                assertEquals(1, reply.getStat().getVersion(), reply.toString());
            }
            assertEquals(CallBatch.MAX_CALLS + 1, attempts.get(), "the event loop tries only the first");
            assertEquals(CallBatch.MAX_CALLS, admitted.get());
        }
    }

    @Test
    void aBlockedChangeDelaysNoOtherAndAFailedSyncReplacesTheResult() throws InterruptedException {
        Gate slow = new Gate();
        RecordingNamespace namespace = new RecordingNamespace();
        namespace.answer(call -> {
            FileName name = ((Mutation.Unlink) call.arguments().getFirst()).name();
            if (name.equals(FileName.of("slow"))) {
                slow.pass();
            } else if (name.equals(FileName.of("lost"))) {
                CallBatch.defer(() -> {
                    throw new NamespaceException(Reason.UNKNOWN_OUTCOME, "the log has failed");
                });
            }
            return Samples.created("f", 1);
        });
        try (Served served = new Served(namespace)) {
            RawPipeline pipeline = served.pipeline();
            pipeline.send(unlinks(List.of("a", "lost", "slow", "b")));
            assertEquals(List.of("", "UNKNOWN_OUTCOME", ""), reasons(pipeline, 3));
            assertFalse(pipeline.hasReply());
            slow.open(1);
            assertEquals(2, pipeline.reply().getId());
            Gate.await("all calls to end", () -> served.server.metrics().requestsInFlight() == 0);
        }
    }
}
