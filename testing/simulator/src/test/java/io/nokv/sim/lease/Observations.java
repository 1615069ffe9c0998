package io.nokv.sim.lease;

import static io.nokv.sim.lease.LeaseBackend.MOUNT;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The results that clients have taken from their copies. Each must be the server's result at some version during its call. */
final class Observations {
    static final String MISSING = "missing";

    /** @param truth reads the same from the server, at a version */
    private record Observation(String user, String kind, String query, String result, long from, long to,
            BiFunction<Namespace, Long, String> truth) {}

    private final LeaseBackend server;
    private final List<Observation> all = new ArrayList<>();

    Observations(LeaseBackend server) {
        this.server = server;
    }

    /** Records a result that has just been returned. {@code from} is the oldest version that it may show. */
    void add(String user, String kind, String query, String result, long from,
            BiFunction<Namespace, Long, String> truth) {
        all.add(new Observation(user, kind, query, result, from, server.visibleVersion(), truth));
    }

    /** Leaves out the version of a directory, which also moves when a file in it grows. */
    static String show(Attributes a) {
        return List.of(a.inode(), a.type(), a.mode(), a.uid(), a.linkCount(), a.size(), a.atimeNs(), a.mtimeNs(),
                a.ctimeNs(), a.isDirectory() ? 0 : a.version()).toString();
    }

    static BiFunction<Namespace, Long, String> lookup(long parent, FileName name) {
        return (namespace, version) -> show(namespace.lookup(MOUNT, parent, name, version).attributes());
    }

    /** Fails on a stale result, and returns the number of results of each kind. */
    Map<String, Integer> check() {
        Map<String, Integer> kinds = new TreeMap<>();
        for (Observation seen : all) {
            kinds.merge(seen.kind, 1, Integer::sum);
            if (Stream.concat(Stream.of(seen.to, seen.from), server.versions.subSet(seen.from, seen.to).stream())
                    .noneMatch(version -> truth(seen, version).equals(seen.result))) {
                throw new AssertionError("stale " + seen.kind + " of " + seen.query + " by " + seen.user + ": "
                        + seen.result + " instead of " + truth(seen, seen.from) + " at version " + seen.from);
            }
        }
        return kinds;
    }

    private String truth(Observation seen, long version) {
        try {
            return seen.truth.apply(server.as(seen.user), version);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return MISSING;
        }
    }
}
