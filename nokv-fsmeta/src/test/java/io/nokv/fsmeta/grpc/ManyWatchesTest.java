package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.Samples.MOUNT;
import static io.nokv.fsmeta.grpc.Samples.ROOT;
import static io.nokv.fsmeta.grpc.Samples.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.WatchRequest;
import io.nokv.proto.fsmeta.v1.WatchResponse;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeResponse;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any number of watches on one call. */
@Tag(Tier.SYSTEM)
class ManyWatchesTest {
    private final RecordingNamespace namespace = new RecordingNamespace();
    /** By directory. */
    private final Map<Long, ListWatch> subscriptions = new ConcurrentHashMap<>();

    private void subscribable() {
        namespace.answer(call -> {
            if (!call.method().equals("watch")) {
                return 5L;
            }
            ListWatch watch = new ListWatch((Long) call.arguments().get(2), (Integer) call.arguments().get(3));
            subscriptions.put((Long) call.arguments().get(1), watch);
            return watch;
        });
    }

    private static WatchEvent event(long directory, long cursor) {
        return new WatchEvent(cursor, cursor, WatchEvent.Kind.CREATED, MOUNT, directory, name("f" + cursor), cursor, 0,
                null);
    }

    @Test
    void moreWatchesThanCallsOnAConnectionLeaveRoomForCalls() {
        subscribable();
        int calls = 4;
        try (Served served = new Served(namespace, o -> o.maxCallsPerConnection(calls))) {
            NamespaceClient client = served.client(false);
            List<Watch> watches = new ArrayList<>();
            for (long i = 0; i < 10 * calls; i++) {
                watches.add(client.watch(MOUNT, ROOT + i, 0, 10));
            }
            assertEquals(5, client.readVersion());
            for (int i = 0; i < watches.size(); i++) {
                subscriptions.get(ROOT + i).offer(event(ROOT + i, i + 1));
            }
            for (int i = 0; i < watches.size(); i++) {
                assertEquals(event(ROOT + i, i + 1), watches.get(i).next(Gate.PATIENCE_MILLIS));
            }
            assertEquals(watches.size(), served.server.metrics().watches());
            watches.forEach(Watch::close);
            Gate.await("the watches to end", () -> served.server.metrics().watches() == 0);
        }
    }

    @Test
    void oneThatIsNotReadHoldsUpNoOther() {
        subscribable();
        int window = 1_000;
        try (Served served = new Served(namespace);
                Watch unread = served.client(true).watch(MOUNT, ROOT, 0, window);
                Watch read = served.client(true).watch(MOUNT, 2 * ROOT, 0, window)) {
            for (long i = 1; !subscriptions.get(ROOT).isOverflown(); i++) {
                subscriptions.get(ROOT).offer(event(ROOT, i));
                assertTrue(i < 1_000_000, "events are buffered without end");
            }
            subscriptions.get(2 * ROOT).offer(event(2 * ROOT, 1));
            assertEquals(event(2 * ROOT, 1), read.next(Gate.PATIENCE_MILLIS));
            assertEquals(event(ROOT, 1), unread.next(Gate.PATIENCE_MILLIS));
        }
    }

    /** What a client in any language sees. */
    private static final class Answers implements StreamObserver<WatchResponse> {
        final BlockingQueue<WatchResponse> messages = new LinkedBlockingQueue<>();
        final BlockingQueue<Status> end = new LinkedBlockingQueue<>();

        WatchResponse next() throws InterruptedException {
            return messages.poll(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }

        @Override
        public void onNext(WatchResponse message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable thrown) {
            end.add(Status.fromThrowable(thrown));
        }

        @Override
        public void onCompleted() {
            end.add(Status.OK);
        }
    }

    private static WatchRequest open(long id, long directory) {
        return WatchRequest.newBuilder().setId(id)
                .setOpen(WatchSubtreeRequest.newBuilder().setMount(MOUNT).setDirectory(directory)).build();
    }

    @Test
    void theStreamEndsAfterItsWatchesAndWithAnIdThatIsTaken() throws Exception {
        subscribable();
        try (Served served = new Served(namespace)) {
            Answers answers = new Answers();
            StreamObserver<WatchRequest> requests = FSMetadataGrpc.newStub(served.channel()).watch(answers);
            requests.onNext(WatchRequest.newBuilder().setId(77).setClose(true).build());
            requests.onNext(open(-1, ROOT));
            WatchResponse ready = answers.next();
            assertEquals(-1, ready.getId());
            assertTrue(ready.getMessage().hasReady());
            requests.onNext(WatchRequest.newBuilder().setId(2).setOpen(WatchSubtreeRequest.newBuilder().setMount(MOUNT)
                    .setDirectory(ROOT).setWindowEvents(-1)).build());
            WatchResponse refused = answers.next();
            assertEquals(2, refused.getId());
            assertEquals(Reason.INVALID_ARGUMENT, WireErrors.exception(refused.getEnd()).reason());
            requests.onNext(WatchRequest.newBuilder().setId(-1).setClose(true).build());
            requests.onCompleted();
            assertEquals(Status.Code.OK, answers.end.poll(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getCode());

            Answers others = new Answers();
            requests = FSMetadataGrpc.newStub(served.channel()).watch(others);
            requests.onNext(open(1, ROOT));
            assertTrue(others.next().getMessage().hasReady());
            requests.onNext(open(1, ROOT));
            assertEquals(Status.Code.INVALID_ARGUMENT,
                    others.end.poll(Gate.PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getCode());
            Gate.await("the watches to end", () -> served.server.metrics().watches() == 0);
        }
    }

    /** A server that has a call for each watch only. */
    private static final class Older extends FSMetadataGrpc.FSMetadataImplBase {
        @Override
        public void watchSubtree(WatchSubtreeRequest request, StreamObserver<WatchSubtreeResponse> answers) {
            answers.onNext(WatchSubtreeResponse.newBuilder()
                    .setReady(WatchSubtreeResponse.Ready.newBuilder().setCursor(request.getCursor())).build());
            answers.onNext(WatchSubtreeResponse.newBuilder()
                    .addEvents(WireValues.event(event(request.getDirectory(), request.getCursor() + 1))).build());
        }
    }
}
