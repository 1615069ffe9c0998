package io.nokv.sim.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.rpc.NodeCalls;
import io.nokv.control.rpc.Rpc;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Calls between nodes, with the failures of real connections. A message is delivered at most once, and calls overtake each other. A cut link
 * stalls messages: they arrive when it is mended, even if the caller has given up, unless the connection has broken by then. A dead process
 * resets its connections, while a dead machine is silent.
 */
final class SimCalls {
    private static final long RETRANSMIT_NANOS = 20_000_000L;
    private static final long LATE_NANOS = 5_000_000L;
    private static final long KEEPALIVE_NANOS = 3_000_000_000L;

    /** A request or a response that has just been sent. An observer may change or hold it. */
    final class Message {
        private final Exchange exchange;
        private final boolean isResponse;
        private byte[] bytes;
        private boolean held;

        private Message(Exchange exchange, boolean isResponse, byte[] bytes) {
            this.exchange = exchange;
            this.isResponse = isResponse;
            this.bytes = bytes;
        }

        NodeCall call() {
            return exchange.call;
        }

        boolean isRequest(NodeCall call) {
            return !isResponse && exchange.call == call;
        }

        boolean isResponse(NodeCall call) {
            return isResponse && exchange.call == call;
        }

        long caller() {
            return exchange.from.id;
        }

        long callee() {
            return exchange.to.id;
        }

        byte[] request() {
            return exchange.request;
        }

        byte[] bytes() {
            return bytes;
        }

        void replace(byte[] changed) {
            bytes = changed;
        }

        /** Keeps the message in the network until {@link #release}. */
        void hold() {
            held = true;
        }

        void release() {
            held = false;
            transmit(this);
        }

        /** Gives the caller {@code response} in place of the real one. */
        void forge(byte[] response) {
            exchange.settle(promise -> promise.complete(response));
        }

        /** Tells the caller that its connection has broken. */
        void reset() {
            exchange.fail(FailureCode.UNKNOWN_OUTCOME);
        }
    }

    /** @param isSilent whether its death goes unnoticed */
    private record Endpoint(long id, SimNode node, UnaryOperator<byte[]> handler, boolean isSilent,
            Set<Exchange> serving) {}

    private static final class Exchange {
        final Endpoint from;
        final Endpoint to;
        final NodeCall call;
        final byte[] request;
        final Promise<byte[]> response;

        Exchange(Endpoint from, Endpoint to, byte[] request, Promise<byte[]> response) {
            this.from = from;
            this.to = to;
            this.call = NodeCall.of(request);
            this.request = request;
            this.response = response;
        }

        /** Runs on the caller's node, so that a paused or dead caller notices nothing. */
        void settle(Consumer<Promise<byte[]>> how) {
            from.node.scheduler().execute("response", () -> how.accept(response));
        }

        void fail(FailureCode code) {
            settle(promise -> promise.fail(new NokvException(code, "no connection to node " + to.id)));
        }
    }

    private final World world;
    private final Scheduler network;
    private final SimEntropy random;
    private final TreeMap<Long, Endpoint> endpoints = new TreeMap<>();
    private final List<Consumer<Message>> observers = new ArrayList<>();
    private double silentDeaths = 0.5;
    private double lateMessages;

    SimCalls(World world) {
        this.world = world;
        this.network = world.driver().scheduler();
        this.random = world.entropy("calls");
    }

    /** Sets the chance that a process that starts from now on dies without resetting its connections. */
    void silentDeaths(double chance) {
        silentDeaths = chance;
    }

    /** Sets the chance that a message is late by some milliseconds, as when it waits for a thread. That widens the windows of races. */
    void lateMessages(double chance) {
        lateMessages = chance;
    }

    /** Shows every message to {@code observer} until the returned action runs. */
    Runnable observe(Consumer<Message> observer) {
        observers.add(observer);
        return () -> observers.remove(observer);
    }

    /** Holds the next message that matches. The promise delivers it. */
    Promise<Message> holdNext(Predicate<Message> wanted) {
        Promise<Message> caught = network.promise();
        Runnable stop = observe(message -> {
            if (!message.held && wanted.test(message)) {
                message.hold();
                caught.complete(message);
            }
        });
        caught.whenDone((_, _) -> stop.run());
        return caught;
    }

    /** Holds every message that matches, until the returned action releases them. */
    Runnable holdAll(Predicate<Message> wanted) {
        List<Message> held = new ArrayList<>();
        Runnable stop = observe(message -> {
            if (!message.held && wanted.test(message)) {
                message.hold();
                held.add(message);
            }
        });
        return () -> {
            stop.run();
            held.forEach(Message::release);
        };
    }

    /** Connects one life of node {@code id}. {@code handler} answers the requests to it. */
    NodeCalls connect(long id, SimNode node, UnaryOperator<byte[]> handler) {
        Endpoint self = new Endpoint(id, node, handler, random.chance(silentDeaths), new LinkedHashSet<>());
        endpoints.put(id, self);
        node.whenKilled(() -> {
            if (!self.isSilent) {
                self.serving.forEach(exchange -> exchange.fail(FailureCode.UNKNOWN_OUTCOME));
            }
        });
        return (to, request) -> call(self, to, request);
    }

    private Promise<byte[]> call(Endpoint from, long id, byte[] request) {
        Promise<byte[]> response = from.node.scheduler().promise();
        Endpoint to = endpoints.get(id);
        boolean isDown = to == null || (!to.node.isAlive() && !to.isSilent);
        if (isDown || (isCut(from.id, id) && random.chance(0.3))) {
            response.fail(new NokvException(FailureCode.OVERLOADED, "cannot connect to node " + id));
        } else {
            send(new Message(new Exchange(from, to, request, response), false, request));
        }
        return response;
    }

    private boolean isCut(long a, long b) {
        return world.net().isCut(a, b) || world.net().isCut(b, a);
    }

    private void send(Message message) {
        if (message.bytes.length > (message.isResponse ? NodeCalls.MAX_RESPONSE_BYTES : NodeCalls.MAX_REQUEST_BYTES)) {
            throw new AssertionError("a message of " + message.bytes.length + " bytes for call " + message.call()
                    + " would break a real connection");
        }
        world.note(message.isResponse ? "respond" : "call", message.caller(), message.callee(), message.request()[0]);
        for (Consumer<Message> observer : List.copyOf(observers)) {
            observer.accept(message);
        }
        if (!message.held) {
            transmit(message);
        }
    }

    private void transmit(Message message) {
        long breaksAt = world.nowNanos() + random.between(0, KEEPALIVE_NANOS);
        long nanos = world.net().reliableDelayNanos(message.caller(), message.callee())
                + (random.chance(lateMessages) ? random.around(LATE_NANOS) : 0);
        network.after(nanos, "transmit", () -> {
            while (isCut(message.caller(), message.callee())) {
                if (world.nowNanos() > breaksAt) {
                    message.reset();
                    return;
                }
                network.pause(RETRANSMIT_NANOS);
            }
            arrive(message);
        });
    }

    private void arrive(Message message) {
        Exchange exchange = message.exchange;
        Endpoint to = exchange.to;
        if (message.isResponse) {
            message.forge(message.bytes);
        } else if (to.node.isAlive()) {
            to.serving.add(exchange);
            to.node.scheduler().execute("request", () -> {
                byte[] response = to.handler.apply(message.bytes);
                to.serving.remove(exchange);
                requireNoInternalError(exchange, response);
                send(new Message(exchange, true, response));
            });
        } else if (!to.isSilent) {
            message.reset();
        }
    }

    private static void requireNoInternalError(Exchange exchange, byte[] response) {
        ByteReader in = new ByteReader(response);
        if (in.u8() != 0) {
            NokvException failure = Rpc.readFailure(in);
            if (failure.code() == FailureCode.INTERNAL || failure.code() == FailureCode.CORRUPTION) {
                throw new AssertionError("call " + exchange.request[0] + " failed at node " + exchange.to.id, failure);
            }
        }
    }
}
