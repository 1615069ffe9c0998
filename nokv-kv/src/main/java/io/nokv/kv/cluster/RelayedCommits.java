package io.nokv.kv.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Both ends of the commits that pass a {@link CommitRelay}. An attempt reaches its home at most once, as without a relay. Thread-safe. */
final class RelayedCommits {
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Request(byte[] forHandler, Route home, HomeCommits.Attempt attempt) {}

    /** The response is empty if the handler has not forwarded the commit. */
    private static final Call<Request, List<CommitAnswer>> CALL = new Call<>(112, "relayed commit",
            new Codec<>((out, request) -> {
                Route.CODEC.write(out.bytes(request.forHandler), request.home);
                HomeCommits.ATTEMPT.write(out, request.attempt);
            }, in -> new Request(in.bytes(), Route.CODEC.read(in), HomeCommits.ATTEMPT.read(in))),
            Wire.COMMIT_ANSWER.list());

    private final Regions regions;
    private final HomeCommits homes;
    private final Replicas replicas;
    private final Router.Endpoint<Request, List<CommitAnswer>> endpoint;
    private volatile LeaderCalls.@Nullable RelayHandler handler;

    RelayedCommits(Regions regions, HomeCommits homes, Replicas replicas) {
        this.regions = regions;
        this.homes = homes;
        this.replicas = replicas;
        this.endpoint = regions.endpoint(CALL, this::serve);
    }

    void serveWith(LeaderCalls.RelayHandler next) {
        handler = next;
    }

    /** Returns the route through which a commit should pass, or null if that saves no call. */
    @Nullable
    Route choose(CommitRelay relay, Route home, Patience patience) {
        if (relay.isRequired()) {
            return regions.router().locate(Regions.place(relay.keys().getFirst()), patience);
        }
        for (byte[] key : relay.keys()) {
            Route route = regions.router().routes().get(Regions.place(key));
            if (route != null && route.leader() == home.leader()) {
                return route;
            }
        }
        return null;
    }

    /** Works like {@link HomeCommits#send}. Returns null if the handler has rejected the attempt. */
    @Nullable
    CommitAnswer send(Route via, CommitRelay relay, Route home, HomeCommits.Attempt attempt, Patience patience) {
        WaitFree.requireWaitingThread();
        List<CommitAnswer> response = endpoint.onceWhileResponsive(via, new Request(relay.request(), home, attempt),
                patience);
        if (response.isEmpty()) {
            relay.rejected();
            return null;
        }
        if (response.getFirst() instanceof CommitAnswer.Committed) {
            relay.committed(VersionedKey.userRange(via.region().range()));
        }
        return response.getFirst();
    }

    private List<CommitAnswer> serve(LedRegion region, Request request) {
        LeaderCalls.RelayHandler current = handler;
        if (current == null) {
            throw LeaderCalls.notOpen();
        }
        List<CommitAnswer> response = new ArrayList<>(1);
        try {
            current.around(region, request.forHandler, () -> {
                response.add(homes.send(request.home, request.attempt, regions.clientPatience()));
                return response.getFirst() instanceof CommitAnswer.Committed(Timestamp commitTs) ? commitTs.value() : 0;
            });
        } catch (NokvException e) {
            // The caller takes any other code for an attempt that has changed nothing.
            throw response.isEmpty()
                    ? e
                    : new NokvException(FailureCode.UNKNOWN_OUTCOME, String.valueOf(e.getMessage()), e);
        }
        if (!response.isEmpty() && regions.router().isLocal(request.home)) {
            // The caller's next statement can then read its replica without a wait.
            replicas.tellCommit(request.home.region().id());
        }
        return response;
    }
}
