package io.nokv.control.rpc;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * Typed calls of one node, in both directions. A {@link NokvException} of a handler reaches the caller with its code. Thread-safe.
 *
 * <pre>
 * request = u8:call body
 *         | u8:3 varint:node request
 * answer  = u8:0 body | u8:1 text:code text:message [u8:1]
 * </pre>
 *
 * <p>The optional last byte marks a {@link RegionUnavailable}. The second form of a request is a <i>detour</i>: its receiver forwards the
 * inner request, and returns the answer.
 */
public final class Rpc {
    private static final System.Logger LOG = System.getLogger(Rpc.class.getName());
    private static final int REGION_UNAVAILABLE = 1;
    private static final int DETOUR = 3;
    /** This exceeds the deadline of every call, so it only ends the wait for a request that its sender has given up. */
    private static final long DETOUR_NANOS = 120_000_000_000L;

    private final NodeCalls calls;
    private final Scheduler scheduler;
    private final Map<Integer, BiConsumer<ByteReader, ByteWriter>> handlers = new ConcurrentHashMap<>();
    private volatile LongUnaryOperator nextHop = LongUnaryOperator.identity();

    public Rpc(NodeCalls calls, Scheduler scheduler) {
        this.calls = calls;
        this.scheduler = scheduler;
    }

    /** Sets the function that returns the node through which a node is reached, or that node itself. It must not wait. */
    public void routeBy(LongUnaryOperator function) {
        nextHop = function;
    }

    /** Answers {@code call} with {@code handler}, which may wait. */
    public <Q, A> void serve(Call<Q, A> call, Function<Q, A> handler) {
        Invariant.check(handlers.putIfAbsent(call.id(),
                (in, out) -> call.answer().write(out, handler.apply(call.request().read(in)))) == null,
                "a call has one handler", call.name());
    }

    /** Sends a request as {@link NodeCalls#call} does. A caller that gives up fails the promise. */
    public <Q, A> Promise<A> send(long node, Call<Q, A> call, Q request) {
        long hop = nextHop.applyAsLong(node);
        ByteWriter out = hop == node ? new ByteWriter(128) : new ByteWriter(128).u8(DETOUR).varint(node);
        call.request().write(out.u8(call.id()), request);
        Promise<A> answer = scheduler.promise();
        if (out.size() > NodeCalls.MAX_REQUEST_BYTES) {
            answer.fail(new NokvException(FailureCode.TOO_LARGE, "transaction of " + out.size()
                    + " bytes exceeds the cluster's limit of " + NodeCalls.MAX_REQUEST_BYTES + " bytes"));
            return answer;
        }
        Promise<byte[]> sent = calls.call(hop, out.finish());
        sent.whenDone((bytes, failure) -> {
            if (failure != null) {
                answer.fail(failure);
                return;
            }
            try {
                answer.complete(decode(call, bytes));
            } catch (NokvException e) {
                answer.fail(e);
            }
        });
        answer.whenDone((_, failure) -> {
            if (failure != null) {
                sent.fail(failure);
            }
        });
        return answer;
    }

    /** As {@link #send(long, Call, Object)}; the promise fails with UNKNOWN_OUTCOME after {@code timeoutNanos}. */
    public <Q, A> Promise<A> send(long node, Call<Q, A> call, Q request, long timeoutNanos) {
        Promise<A> answer = send(node, call, request);
        Scheduler.Timer timer = scheduler.after(timeoutNanos, "call-timeout", () -> answer.fail(noAnswer(node)));
        answer.whenDone((_, _) -> timer.cancel());
        return answer;
    }

    /** Returns the failure of a call that {@code node} may have received. */
    public static NokvException noAnswer(long node) {
        return new NokvException(FailureCode.UNKNOWN_OUTCOME, "node " + node + " did not answer");
    }

    private static <A> A decode(Call<?, A> call, byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (in.u8() == 0) {
            return call.answer().read(in);
        }
        NokvException failure = readFailure(in);
        throw in.remaining() > 0 && in.u8() == REGION_UNAVAILABLE
                ? new RegionUnavailable(String.valueOf(failure.getMessage()))
                : failure;
    }

    /** Answers a request of another node. Waits. */
    public byte[] handle(byte[] request) {
        try {
            ByteReader in = new ByteReader(request);
            int id = in.u8();
            if (id == DETOUR) {
                return forward(in.varint(), in.rest());
            }
            BiConsumer<ByteReader, ByteWriter> handler = handlers.get(id);
            if (handler == null) {
                throw new NokvException(FailureCode.OVERLOADED, "this node does not support the internal call " + id
                        + "; check that all nodes run the same release");
            }
            ByteWriter out = new ByteWriter(128).u8(0);
            handler.accept(in, out);
            if (out.size() > NodeCalls.MAX_RESPONSE_BYTES) {
                throw new NokvException(FailureCode.TOO_LARGE, "the response of " + out.size()
                        + " bytes to the internal call " + id + " exceeds the cluster's limit of "
                        + NodeCalls.MAX_RESPONSE_BYTES + " bytes");
            }
            return out.finish();
        } catch (NokvException e) {
            return failure(e);
        } catch (RuntimeException | AssertionError e) {
            LOG.log(System.Logger.Level.ERROR, "cannot handle a request from another node", e);
            return failure(new NokvException(FailureCode.INTERNAL, e.toString()));
        }
    }

    private byte[] forward(long node, byte[] request) {
        Promise<byte[]> answer = calls.call(node, request);
        Scheduler.Timer timer = scheduler.after(DETOUR_NANOS, "call-timeout", () -> answer.fail(noAnswer(node)));
        try {
            return answer.await();
        } finally {
            timer.cancel();
        }
    }

    private static byte[] failure(NokvException e) {
        ByteWriter out = new ByteWriter().u8(1);
        writeFailure(out, e);
        if (e.code() == FailureCode.OVERLOADED && RegionUnavailable.isCauseOf(e)) {
            out.u8(REGION_UNAVAILABLE);
        }
        return out.finish();
    }

    public static void writeFailure(ByteWriter out, NokvException failure) {
        Codec.TEXT.write(out, failure.code().name());
        Codec.TEXT.write(out, String.valueOf(failure.getMessage()));
    }

    public static NokvException readFailure(ByteReader in) {
        String name = Codec.TEXT.read(in);
        FailureCode code = Stream.of(FailureCode.values()).filter(known -> known.name().equals(name)).findFirst()
                .orElse(FailureCode.INTERNAL);
        return new NokvException(code, Codec.TEXT.read(in));
    }
}
