package io.nokv.control.route;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.AdmissionRejected;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Promise;
import io.nokv.base.system.WaitFree;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the leaders of regions, on this node without a message. A handler that does not lead the region at the caller's epoch throws
 * {@link #notLeader}. OVERLOADED always means that nothing happened; UNKNOWN_OUTCOME that the request may have been carried out. Thread-safe.
 */
public final class Router {
    /** A request with the region and the version of its range that the caller has in mind. */
    private record Addressed<Q>(long region, long version, Q request) {}

    /** Answers a call for a region. May wait. */
    public interface Handler<Q, A> {
        A handle(long region, long version, Q request);
    }

    /** A call that this node serves and sends. */
    public final class Endpoint<Q, A> {
        private final Call<Addressed<Q>, A> call;
        private final Handler<Q, A> handler;

        private Endpoint(Call<Addressed<Q>, A> call, Handler<Q, A> handler) {
            this.call = call;
            this.handler = handler;
        }

        /** Sends the request once. */
        public A once(Route route, Q request, Patience patience) {
            return send(route, request, patience, false);
        }

        /** Sends the request once, and extends {@code patience} while the leader responds to probes. Use it where giving up would discard work. */
        public A onceWhileResponsive(Route route, Q request, Patience patience) {
            return send(route, request, patience, true);
        }

        private A send(Route route, Q request, Patience patience, boolean waitsWhileResponsive) {
            RegionDescriptor region = route.region();
            if (isLocal(route)) {
                return handler.handle(region.id(), region.epoch().version(), request);
            }
            WaitFree.refuse();
            Promise<A> answer = rpc.send(route.leader(), call,
                    new Addressed<>(region.id(), region.epoch().version(), request));
            while (!patience.await(answer, routes.checkNanos(route))) {
                if (waitsWhileResponsive) {
                    patience.extendFrom(routes.answeredNanos(route));
                }
                if (routes.hasMoved(route) || (waitsWhileResponsive && routes.hasLaterTerm(route)) || patience.isOver()
                        || (routes.isSilent(route) && outages.isHopeless(region, patience))) {
                    answer.fail(Rpc.noAnswer(route.leader()));
                }
            }
            return answer.await();
        }

        /** Sends a request that may be repeated to the leader of {@code key}, until one answers. */
        public A call(byte[] key, Q request, Patience patience) {
            return retry(key, patience, route -> once(route, request, patience));
        }
    }

    private final Rpc rpc;
    private final RouteCache routes;
    private final RegionOutages outages;
    private final LongSupplier self;

    public Router(Rpc rpc, RouteCache routes, RegionOutages outages, LongSupplier self) {
        this.rpc = rpc;
        this.routes = routes;
        this.outages = outages;
        this.self = self;
    }

    /** Serves {@code call} on this node and returns the way to send it. */
    public <Q, A> Endpoint<Q, A> endpoint(Call<Q, A> call, Handler<Q, A> handler) {
        Call<Addressed<Q>, A> addressed = new Call<>(call.id(), call.name(), new Codec<>(
                (out, one) -> call.request().write(out.varint(one.region).varint(one.version), one.request),
                in -> new Addressed<>(in.varint(), in.varint(), call.request().read(in))), call.answer());
        rpc.serve(addressed, one -> handler.handle(one.region, one.version, one.request));
        return new Endpoint<>(addressed, handler);
    }

    public static NokvException notLeader(long region) {
        return new NokvException(FailureCode.OVERLOADED, "the leader of region " + region + " is unknown; try again");
    }

    public RouteCache routes() {
        return routes;
    }

    public RegionOutages outages() {
        return outages;
    }

    /** Returns false while the region of {@code key} is known to have no majority. Does not wait. */
    public boolean isAvailable(byte[] key) {
        Route route = routes.get(key);
        return route == null || !outages.isLost(route.region());
    }

    public boolean isLocal(Route route) {
        return route.leader() == self.getAsLong();
    }

    /** Whether a failure can pass when the call is repeated at the region's present leader. */
    public static boolean isTransient(NokvException e) {
        return (e.code() == FailureCode.OVERLOADED && !(e instanceof RegionUnavailable))
                || e.code() == FailureCode.UNKNOWN_OUTCOME;
    }

    /** Returns a route of {@code key} that names a leader. OVERLOADED if there is none in time. */
    public Route locate(byte[] key, Patience patience) {
        while (true) {
            Route route = routes.get(key);
            if (route != null && route.leader() != 0) {
                return route;
            }
            recover(key, route,
                    new NokvException(FailureCode.OVERLOADED,
                            "this node knows no leader of "
                                    + (route == null ? "a region" : "region " + route.region().id())),
                    patience);
        }
    }

    /** Runs {@code attempt} with the route of {@code key} until it ends without a transient failure. OVERLOADED if that takes too long. */
    public <A> A retry(byte[] key, Patience patience, Function<Route, A> attempt) {
        while (true) {
            Route route = locate(key, patience);
            try {
                return attempt.apply(route);
            } catch (NokvException e) {
                recover(key, route, e, patience);
            }
        }
    }

    /** Prepares the next attempt after {@code failure}; throws if there is to be none. */
    public void recover(byte[] key, @Nullable Route failed, NokvException failure, Patience patience) {
        if (!isTransient(failure)) {
            throw failure;
        }
        WaitFree.refuse();
        if (AdmissionRejected.matches(failure.getMessage())) {
            // The leader is working through its queue, in which the request keeps its place.
            patience.restart();
        }
        boolean isBetter = routes.refresh(key, failed);
        Route now = routes.get(key);
        if (now != null) {
            outages.check(now.region(), patience);
        }
        if (patience.isOver()) {
            throw patience.failure(String.valueOf(failure.getMessage()));
        }
        if (!isBetter) {
            patience.pause();
        }
    }

    /** Returns routes that cover all keys without a gap or an overlap. */
    public List<Route> all(Patience patience) {
        List<Route> all = new ArrayList<>();
        byte[] next = Bytes.EMPTY;
        while (next != null) {
            Route route = locate(next, patience);
            boolean fits = Arrays.equals(route.region().range().from(), next);
            if (fits) {
                all.add(route);
                next = route.region().range().to();
            } else {
                // A merge was learned during the walk.
                all.clear();
                next = Bytes.EMPTY;
            }
        }
        return all;
    }
}
