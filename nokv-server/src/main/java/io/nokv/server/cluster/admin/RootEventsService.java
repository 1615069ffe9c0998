package io.nokv.server.cluster.admin;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.cluster.NodeRuntime;
import io.nokv.control.root.Fact;
import io.nokv.control.root.RootEvent;
import io.nokv.control.root.RootReader;
import io.nokv.control.root.RootSubscription;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import io.nokv.proto.cluster.v1.Freshness;
import io.nokv.proto.cluster.v1.RootAction;
import io.nokv.proto.cluster.v1.RootEventsGrpc;
import io.nokv.proto.cluster.v1.RootEventsGrpc.RootEventsImplBase;
import io.nokv.proto.cluster.v1.RootKind;
import io.nokv.proto.cluster.v1.RootPageMode;
import io.nokv.proto.cluster.v1.WatchRootEventsRequest;
import io.nokv.proto.cluster.v1.WatchRootEventsResponse;
import io.nokv.server.cluster.transport.Nodes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Serves the root log from the replica of this node, also while no node leads. A node without a replica forwards to the root's leader. Thread-safe. */
public final class RootEventsService extends RootEventsImplBase {
    private static final int MAX_SUBSCRIBERS = 64;
    private static final int PAGE_EVENTS = 500;
    private static final long POLL_NANOS = 100_000_000L;
    private static final long KEEP_ALIVE_NANOS = 5_000_000_000L;
    private static final long LEADER_NANOS = 2_000_000_000L;

    private final NodeRuntime host;
    private final Engine engine;
    private final Nodes nodes;
    private final Ports ports;
    private final RootReader log;
    private final Semaphore subscribers = new Semaphore(MAX_SUBSCRIBERS);

    public RootEventsService(NodeRuntime host, Engine engine, Nodes nodes, Ports ports) {
        this.host = host;
        this.engine = engine;
        this.nodes = nodes;
        this.ports = ports;
        this.log = new RootReader(range -> ReplicaCopy.localRows(engine, range));
    }

    /** Of the last event that this replica has. */
    public long revision() {
        return log.revision();
    }

    /** Returns all events that the tail has. A node without a replica waits for some seconds while the root's leader is unknown or changes. */
    List<RootEvent> retained() {
        long startNanos = ports.clock().monotonicNanos();
        while (!hasReplica()) {
            try {
                return retainedAtLeader();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || host.isClosing()
                        || ports.clock().monotonicNanos() - startNanos > KEEP_ALIVE_NANOS) {
                    throw new NokvException(FailureCode.OVERLOADED,
                            "cannot read the cluster events: " + e.getStatus().getDescription(), e);
                }
            }
            ports.scheduler().pause(POLL_NANOS);
        }
        catchUp();
        return log.after(0, Integer.MAX_VALUE);
    }

    private List<RootEvent> retainedAtLeader() {
        List<RootEvent> events = new ArrayList<>();
        atLeader().withDeadlineAfter(Nodes.COORDINATOR_MILLIS, TimeUnit.MILLISECONDS)
                .watchRootEvents(WatchRootEventsRequest.newBuilder().setFromOldest(true).setOnce(true).build())
                .forEachRemaining(page -> page.getEventsList().forEach(event -> events.add(eventOf(event))));
        return events;
    }

    private static RootEvent eventOf(io.nokv.proto.cluster.v1.RootEvent event) {
        return new RootEvent(event.getRevision(), event.getRecordedAtMillis(),
                RootEvent.Action.valueOf(event.getAction().name().substring("ROOT_ACTION_".length())),
                new Fact(Fact.Kind.valueOf(event.getKind().name().substring("ROOT_KIND_".length())), event.getSubject(),
                        0, new TreeMap<>(event.getAttributesMap())));
    }

    private boolean hasReplica() {
        return host.regions().rootReplica() != null;
    }

    private RootEventsGrpc.RootEventsBlockingStub atLeader() {
        String leader = host.regions().rootLeaderAddress();
        if (leader == null) {
            throw Status.UNAVAILABLE
                    .withDescription("this node has no replica of the root region and cannot reach its leader")
                    .asRuntimeException();
        }
        return nodes.rootEvents(leader);
    }

    /** Serves a subscriber from the local replica, or from the root's leader while there is none. It resumes when that leader changes. */
    private void subscribe(WatchRootEventsRequest first, ServerCallStreamObserver<WatchRootEventsResponse> out) {
        WatchRootEventsRequest request = first;
        long failingSince = ports.clock().monotonicNanos();
        while (!hasReplica()) {
            requireOpen();
            List<WatchRootEventsResponse> last = new ArrayList<>(1);
            try {
                forward(request, out, last);
                requireOpen();
                return;
            } catch (StatusRuntimeException e) {
                long now = ports.clock().monotonicNanos();
                failingSince = last.isEmpty() ? failingSince : now;
                // Half a checkpoint cannot be continued.
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || now - failingSince > KEEP_ALIVE_NANOS
                        || last.stream().anyMatch(WatchRootEventsResponse::getMore)) {
                    throw e;
                }
            }
            for (WatchRootEventsResponse page : last) {
                request = request.toBuilder().setFromOldest(false).setClusterId(page.getClusterId())
                        .setAfterRevision(page.getRevision()).build();
            }
            ports.scheduler().pause(POLL_NANOS);
        }
        serve(request, out);
    }

    /** Copies the leader's pages, and leaves the newest in {@code last}. Its keep-alive pages bound the time until a subscriber that has left is noticed. */
    private void forward(WatchRootEventsRequest request, ServerCallStreamObserver<WatchRootEventsResponse> out,
            List<WatchRootEventsResponse> last) {
        try (Context.CancellableContext call = Context.ROOT.withCancellation()) {
            call.run(() -> {
                Iterator<WatchRootEventsResponse> pages = atLeader().watchRootEvents(request);
                while (!out.isCancelled() && !host.isClosing() && pages.hasNext()) {
                    last.clear();
                    last.add(pages.next());
                    out.onNext(last.getFirst());
                    while (!out.isReady() && !out.isCancelled() && !host.isClosing()) {
                        ports.scheduler().pause(POLL_NANOS / 10);
                    }
                }
            });
        }
    }

    private void requireOpen() {
        if (host.isClosing()) {
            throw Status.UNAVAILABLE.withDescription("this node is shutting down").asRuntimeException();
        }
    }

    /** Whether this replica now has every event that was recorded before the call. */
    private boolean catchUp() {
        try {
            host.regions().kv().store().catchUp(Bytes.EMPTY, LEADER_NANOS);
            return true;
        } catch (NokvException e) {
            // No node leads.
            return false;
        }
    }

    @Override
    public void watchRootEvents(WatchRootEventsRequest request, StreamObserver<WatchRootEventsResponse> observer) {
        ServerCallStreamObserver<WatchRootEventsResponse> out = (ServerCallStreamObserver<WatchRootEventsResponse>) observer;
        if (request.getAfterRevision() < 0 || request.getPageSize() < 0) {
            out.onError(Status.INVALID_ARGUMENT.withDescription(
                    "after_revision and page_size must not be negative, but are " + request.getAfterRevision()
                            + " and " + request.getPageSize())
                    .asRuntimeException());
        } else if (!subscribers.tryAcquire()) {
            out.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "this node has reached its limit of " + MAX_SUBSCRIBERS + " subscribers to cluster events")
                    .asRuntimeException());
        } else {
            // With a handler, sending to a subscriber that has left does not throw.
            out.setOnCancelHandler(() -> {});
            ports.scheduler().execute("root-events", () -> {
                try {
                    subscribe(request, out);
                    out.onCompleted();
                } catch (StatusRuntimeException e) {
                    out.onError(e);
                } catch (NokvException e) {
                    out.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
                } finally {
                    subscribers.release();
                }
            });
        }
    }

    private void serve(WatchRootEventsRequest request, ServerCallStreamObserver<WatchRootEventsResponse> out) {
        boolean isCurrent = catchUp();
        String cluster = ReplicaCopy.clusterId(engine);
        if (cluster.isEmpty()) {
            throw Status.UNAVAILABLE.withDescription("this node has no replica of the root region yet; try again, or"
                    + " use another node").asRuntimeException();
        }
        RootSubscription subscription = new RootSubscription(log, start(request, cluster, isCurrent),
                request.getPageSize() == 0 ? PAGE_EVENTS : Math.min(request.getPageSize(), PAGE_EVENTS));
        long checkedAt = ports.clock().monotonicNanos();
        // The end of the log is told after each question to the leader.
        boolean isEndDue = true;
        while (!out.isCancelled()) {
            requireOpen();
            if (!hasReplica()) {
                throw Status.UNAVAILABLE.withDescription("this node no longer has a replica of the root region")
                        .asRuntimeException();
            }
            if (!out.isReady()) {
                ports.scheduler().pause(POLL_NANOS / 10);
                continue;
            }
            RootSubscription.Page page = subscription.next();
            if (page.mode() != RootSubscription.Mode.ADVANCE || !page.events().isEmpty()) {
                out.onNext(response(cluster, page).build());
            } else if (isEndDue) {
                out.onNext(response(cluster, page)
                        .setFreshness(isCurrent ? Freshness.FRESHNESS_STRONG : Freshness.FRESHNESS_BEST_EFFORT)
                        .build());
                if (request.getOnce()) {
                    return;
                }
                isEndDue = false;
            } else if (ports.clock().monotonicNanos() - checkedAt >= KEEP_ALIVE_NANOS) {
                isCurrent = catchUp();
                checkedAt = ports.clock().monotonicNanos();
                isEndDue = true;
            } else {
                ports.scheduler().pause(POLL_NANOS);
            }
        }
    }

    private long start(WatchRootEventsRequest request, String cluster, boolean isCurrent) {
        if (request.getFromOldest()) {
            List<RootEvent> oldest = log.after(0, 1);
            return oldest.isEmpty() ? 0 : oldest.getFirst().revision() - 1;
        }
        if (!request.hasAfterRevision()
                || !request.getClusterId().isEmpty() && !request.getClusterId().equals(cluster)) {
            return RootSubscription.NO_STATE;
        }
        long last = log.revision();
        if (request.getAfterRevision() > last) {
            throw (isCurrent ? Status.OUT_OF_RANGE : Status.UNAVAILABLE)
                    .withDescription("revision " + request.getAfterRevision() + " is ahead of the latest revision "
                            + (isCurrent ? "of the cluster" : "on this node") + ", which is " + last)
                    .asRuntimeException();
        }
        return request.getAfterRevision();
    }

    private static WatchRootEventsResponse.Builder response(String cluster, RootSubscription.Page page) {
        WatchRootEventsResponse.Builder response = WatchRootEventsResponse.newBuilder().setClusterId(cluster)
                .setMode(RootPageMode.valueOf("ROOT_PAGE_MODE_" + page.mode())).setRevision(page.revision())
                .setMore(page.more());
        for (RootEvent event : page.events()) {
            response.addEventsBuilder().setRevision(event.revision()).setRecordedAtMillis(event.recordedAtMillis())
                    .setKind(RootKind.valueOf("ROOT_KIND_" + event.fact().kind()))
                    .setAction(RootAction.valueOf("ROOT_ACTION_" + event.action())).setSubject(event.fact().subject())
                    .putAllAttributes(event.fact().publicAttributes());
        }
        return response;
    }
}
