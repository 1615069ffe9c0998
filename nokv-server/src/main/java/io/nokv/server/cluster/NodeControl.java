package io.nokv.server.cluster;

import io.nokv.control.members.MemberList;
import io.nokv.control.node.ControlNode;
import io.nokv.control.schedule.Operator;
import io.nokv.kv.cluster.KvNode;
import io.nokv.lsm.Engine;
import io.nokv.server.metrics.ClusterMetrics;
import java.io.File;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The server's side of the control plane: it describes the machine, and exports the control plane's metrics. Thread-safe. */
final class NodeControl implements ControlNode.Host {
    private final Membership membership;
    private final Engine engine;
    private final KvNode kv;
    private final File disk;
    private final String zone;
    private final Consumer<String> end;
    private final CpuMeter cpu = new CpuMeter();

    /** @param end ends the node with a reason */
    NodeControl(Membership membership, Engine engine, KvNode kv, File disk, String zone, Consumer<String> end) {
        this.membership = membership;
        this.engine = engine;
        this.kv = kv;
        this.disk = disk;
        this.zone = zone;
        this.end = end;
    }

    @Override
    public ControlNode.Machine machine() {
        return new ControlNode.Machine(zone, !engine.isEndedByFullDevice() && kv.commitProblem() == null,
                disk.getTotalSpace(), disk.getUsableSpace(), cpu.idle());
    }

    @Override
    public MemberList founders() {
        return membership.founders();
    }

    @Override
    public void removed() {
        end.accept("node " + membership.id() + " was removed from the cluster " + membership.clusterId());
    }

    static String metrics(ControlNode control, long rootRevision, ClusterService service) {
        Map<String, Long> pending = new TreeMap<>();
        Map<String, Long> completed = new TreeMap<>();
        for (Operator.Kind kind : Operator.Kind.values()) {
            pending.put(kind.label(), control.pendingOperators(kind));
            completed.put(kind.label(), control.completedOperators(kind));
        }
        return ClusterMetrics.control(rootRevision, pending, completed)
                + (control.coordinator() == null ? "" : CoordinatorMetrics.of(service.regionsWithoutNames()));
    }
}
