package io.nokv.server.cluster.admin;

import static io.nokv.server.cluster.admin.CoordinatorCalls.done;
import static io.nokv.server.cluster.admin.CoordinatorCalls.refusal;

import com.google.protobuf.ByteString;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.cluster.NodeRuntime;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.regions.Boundary;
import io.nokv.control.route.Route;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cluster.namespace.NodeNamespace;
import java.util.List;
import java.util.Map;

/** Translates requests to split and merge into boundaries for the coordinator. A StatusRuntimeException says why one did not happen. Thread-safe. */
final class RangeCalls {
    private final NodeRuntime host;
    private final NodeNamespace namespace;
    private final CoordinatorCalls calls;

    RangeCalls(NodeRuntime host, NodeNamespace namespace, CoordinatorCalls calls) {
        this.namespace = namespace;
        this.host = host;
        this.calls = calls;
    }

    /** Returns the id of the region that starts at the mount or the directory. */
    long split(SplitMountRequest request) {
        return calls.call(request.getPassedOn(), (coordinator, _) -> split(request, coordinator),
                (leader, _) -> leader.splitMount(request.toBuilder().setPassedOn(true).build()).getRegionId());
    }

    private long split(SplitMountRequest request, Coordinator coordinator) {
        String name = request.getMount();
        long mount = host.control().mountNames().entrySet().stream().filter(one -> one.getValue().equals(name))
                .map(Map.Entry::getKey).findFirst().orElseThrow(() -> refusal("there is no mount " + name));
        if (request.getPath().isEmpty()) {
            return done(coordinator.ranges().split(KeyPosition.startOfMount(mount),
                    List.of(KeyPosition.startOfMount(mount + 1))));
        }
        // Once a mount spans regions, all its changes depend on the root, which therefore gets a region of its own.
        return done(coordinator.ranges().split(
                KeyPosition.startOfDirectory(mount, directory(name, request.getPath().toByteArray())),
                List.of(KeyPosition.DATA_START)));
    }

    private long directory(String mount, byte[] path) {
        String place = mount + ":" + NameEscapes.escape(path);
        if (path[0] != '/') {
            throw refusal("cannot split at " + place + ": the path must start with '/'");
        }
        Entry entry;
        try {
            entry = namespace.executor().get().lookupPath(mount, path, true, 0);
        } catch (NamespaceException e) {
            throw e.reason().retryable()
                    ? new NokvException(FailureCode.OVERLOADED, "cannot look up " + place + ": " + e.getMessage(), e)
                    : refusal("cannot split at " + place + ": " + e.getMessage());
        }
        if (entry.attributes().type() != FileType.DIRECTORY) {
            throw refusal("cannot split at " + place + ": it is not a directory");
        }
        return entry.inode();
    }

    /** Returns the id of the region that has the merged one's keys. */
    long merge(MergeRegionRequest request) {
        long id = request.getRegionId();
        // The start identifies the successor if the first attempt succeeds without an answer, as a merge into the root does.
        ByteString start = request.getPassedOn() ? request.getStartKey() : startOf(id);
        return calls.call(request.getPassedOn(),
                (coordinator, _) -> done(
                        coordinator.ranges().merge(id, start.isEmpty() ? null : new Boundary(start.toByteArray()))),
                (leader, _) -> leader.mergeRegion(request.toBuilder().setPassedOn(true).setStartKey(start).build())
                        .getRegionId());
    }

    private ByteString startOf(long id) {
        return host.regions().routes().stream().map(Route::region).filter(region -> region.id() == id)
                .map(region -> ByteString.copyFrom(region.range().from())).findFirst().orElse(ByteString.EMPTY);
    }
}
