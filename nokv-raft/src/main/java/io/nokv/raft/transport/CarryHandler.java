package io.nokv.raft.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.nokv.base.port.Net;
import io.nokv.proto.raft.v1.Hello;
import io.nokv.proto.raft.v1.Welcome;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Receives the lanes of other stores. Each call runs on the event loop of its connection. */
final class CarryHandler implements ServerCallHandler<Frame, Welcome> {
    /** Frames of one lane asked for ahead of their delivery. */
    private static final int FRAMES_AHEAD = 2;

    private final GrpcNet net;

    CarryHandler(GrpcNet net) {
        this.net = net;
    }

    @Override
    public ServerCall.Listener<Frame> startCall(ServerCall<Frame, Welcome> call, Metadata headers) {
        return new Incoming(call);
    }

    /** One lane from one store. */
    final class Incoming extends ServerCall.Listener<Frame> {
        private final ServerCall<Frame, Welcome> call;
        private final EventLoop loop = net.currentLoop();
        private final ScheduledFuture<?> timeout;
        private Peer from;
        private Net.Lane lane;
        private String cluster = "";
        private boolean closed;

        Incoming(ServerCall<Frame, Welcome> call) {
            this.call = call;
            timeout = loop.schedule(() -> refuse(Refusal.NO_HELLO, "no hello message was received"
                    + " before the Raft handshake timed out"),
                    Link.MAX_TIMEOUT_FACTOR * net.options().connectTimeout().toNanos(), TimeUnit.NANOSECONDS);
            net.calls().add(this);
            call.request(1);
        }

        @Override
        public void onMessage(Frame frame) {
            if (closed) {
                return;
            }
            if (from == null) {
                greet(frame);
            } else if (frame.hello() != null) {
                refuse(Refusal.NO_HELLO, "received a second hello message");
            } else if (!net.fits(cluster)) {
                // This store has learned its cluster since the hello.
                refuse(Refusal.OTHER_CLUSTER, "this store belongs to another cluster");
            } else {
                from.inlet().deliver(frame, from.counts(lane), () -> call.request(1));
            }
        }

        private void greet(Frame frame) {
            Hello hello = frame.hello();
            if (hello == null || !frame.messages().isEmpty() || hello.getFromStore() == 0
                    || Carry.lane(hello.getLane()) == null) {
                refuse(Refusal.NO_HELLO, "the Raft connection did not begin with a valid handshake (hello message)");
            } else if (hello.getProtocol() != Carry.PROTOCOL) {
                refuse(Refusal.OTHER_PROTOCOL,
                        "this store uses protocol " + Carry.PROTOCOL + ", not " + hello.getProtocol()
                                + "; check that all nodes run the same release");
            } else if (!net.acceptsNodeProtocol(hello.getNodeProtocol())) {
                refuse(Refusal.OTHER_PROTOCOL, "the cluster has been upgraded and rejects earlier releases");
            } else if (!net.fits(hello.getClusterId())) {
                refuse(Refusal.OTHER_CLUSTER, "this store belongs to another cluster");
            } else if (hello.getToStore() != net.store()) {
                refuse(Refusal.OTHER_STORE,
                        "the call reached store " + net.store() + ", but was meant for store " + hello.getToStore());
            } else if (hello.getFromStore() == net.store()) {
                refuse(Refusal.SAME_STORE, "this is store " + net.store());
            } else {
                timeout.cancel(false);
                from = net.peer(hello.getFromStore());
                lane = Carry.lane(hello.getLane());
                cluster = hello.getClusterId();
                Incoming before = from.carriedBy(lane, this);
                if (before != null) {
                    net.replaced();
                    before.replace();
                }
                call.sendHeaders(new Metadata());
                call.sendMessage(
                        Welcome.newBuilder().setStore(net.store()).setNodeProtocol(net.nodeProtocol()).build());
                call.request(FRAMES_AHEAD);
            }
        }

        private void refuse(Refusal why, String description) {
            if (closed) {
                return;
            }
            net.refused(why);
            Metadata trailers = new Metadata();
            trailers.put(Carry.REFUSAL, why.name());
            close(Status.FAILED_PRECONDITION.withDescription(description), trailers);
        }

        private void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                timeout.cancel(false);
                call.close(status, trailers);
                over();
            }
        }

        private void replace() {
            onLoop(() -> close(Status.ABORTED.withDescription(
                    "a newer stream from the same store has replaced this one"), new Metadata()));
        }

        /** The store is going. */
        void shutDown() {
            onLoop(() -> refuse(Refusal.CLOSING, "the store is shutting down"));
        }

        private void onLoop(Runnable work) {
            try {
                loop.execute(work);
            } catch (RejectedExecutionException e) {
                // The loop has ended, and all its connections with it.
                return;
            }
        }

        private void over() {
            net.calls().remove(this);
            if (from != null) {
                from.carriedNoMore(lane, this);
            }
        }

        @Override
        public void onHalfClose() {
            close(Status.OK, new Metadata());
        }

        @Override
        public void onCancel() {
            closed = true;
            timeout.cancel(false);
            over();
        }
    }
}
