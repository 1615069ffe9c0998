package io.nokv.control.heartbeat;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.Boundary;
import io.nokv.control.root.RootEvent;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.schedule.IdleCpu;
import io.nokv.control.schedule.Operator;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.store.PeerChange;
import java.util.List;

/** The calls of the control plane and their encodings. */
public final class ControlCalls {
    /**
     * A node's response to a probe.
     *
     * @param wallNanos of its own clock, unchecked
     * @param reachesCoordinator whether its heartbeats are being answered
     */
    public record Probe(long wallNanos, boolean reachesCoordinator) {}

    private static final Codec<Boundary> BOUNDARY = new Codec<>((out, key) -> out.bytes(key.key()),
            in -> new Boundary(in.bytes()));
    private static final Codec<MemberList> MEMBERS = new Codec<>((out, members) -> members.encode(out),
            MemberList::decode);
    private static final Codec<RootEvent> EVENT = new Codec<>((out, event) -> out.bytes(event.encode()),
            in -> RootEvent.decode(in.bytes()));
    private static final Codec<PeerChange> PEER_CHANGE = new Codec<>(ControlCalls::write, ControlCalls::peerChange);
    private static final Codec<Operator> OPERATOR = new Codec<>(ControlCalls::write, ControlCalls::operator);
    private static final Codec<Heartbeat.Region> REGION = new Codec<>(ControlCalls::write, ControlCalls::region);
    private static final Codec<Heartbeat.Result> RESULT = new Codec<>((out, result) -> {
        OPERATOR.write(out, result.operator());
        Codec.TEXT.write(out, result.failure());
    }, in -> new Heartbeat.Result(OPERATOR.read(in), Codec.TEXT.read(in)));

    /** Fails with OVERLOADED on a node that is not the coordinator. */
    public static final Call<Heartbeat, HeartbeatReply> HEARTBEAT = new Call<>(64, "heartbeat",
            new Codec<>(ControlCalls::write, ControlCalls::heartbeat),
            new Codec<>(ControlCalls::write, ControlCalls::reply));
    /** Makes a store send its next heartbeat now, because it has a new operator. */
    public static final Call<Boolean, Boolean> WAKE = new Call<>(65, "wake", Codec.BOOLEAN, Codec.BOOLEAN);
    public static final Call<Boolean, Probe> PROBE = new Call<>(66, "probe", Codec.BOOLEAN,
            new Codec<>((out, probe) -> Codec.BOOLEAN.write(out.u64(probe.wallNanos), probe.reachesCoordinator),
                    in -> new Probe(in.u64(), Codec.BOOLEAN.read(in))));

    private ControlCalls() {}

    private static void write(ByteWriter out, Heartbeat beat) {
        Codec.BOOLEAN.write(out.varint(beat.store()).u64(beat.life()).varint(beat.sequence()), beat.full());
        StoreStats stats = beat.stats();
        Codec.TEXT.write(out.signedVarint(beat.revision()), stats.zone());
        Codec.BOOLEAN.write(out, stats.hasSpace());
        out.varint(stats.capacityBytes()).varint(stats.freeBytes()).varint(stats.replicas());
        Codec.LONG.list().write(out, stats.damaged());
        out.varint(stats.cpu().capacity()).varint(stats.cpu().lowest()).varint(stats.cpu().highest());
        REGION.list().write(out, beat.regions());
        Codec.LONG.list().write(out, beat.released());
        RESULT.list().write(out, beat.results());
    }

    private static Heartbeat heartbeat(ByteReader in) {
        return new Heartbeat(in.varint(), in.u64(), in.varint(), Codec.BOOLEAN.read(in), in.signedVarint(),
                new StoreStats(Codec.TEXT.read(in), Codec.BOOLEAN.read(in), in.varint(), in.varint(),
                        in.varint(Integer.MAX_VALUE), Codec.LONG.list().read(in),
                        new IdleCpu(in.varint(Integer.MAX_VALUE), in.varint(Integer.MAX_VALUE),
                                in.varint(Integer.MAX_VALUE))),
                REGION.list().read(in), Codec.LONG.list().read(in), RESULT.list().read(in));
    }

    private static void write(ByteWriter out, Heartbeat.Region region) {
        Route.CODEC.write(out, region.route());
        out.signedVarint(region.load().bytes()).signedVarint(region.load().commitsPerSecond())
                .signedVarint(region.load().readsPerSecond());
        BOUNDARY.writeNullable(out, region.load().sizeSplit());
        BOUNDARY.writeNullable(out, region.load().loadSplit());
        BOUNDARY.writeNullable(out, region.load().hotDirectory());
    }

    private static Heartbeat.Region region(ByteReader in) {
        return new Heartbeat.Region(Route.CODEC.read(in), new RegionLoad(in.signedVarint(), in.signedVarint(),
                in.signedVarint(), BOUNDARY.readNullable(in), BOUNDARY.readNullable(in), BOUNDARY.readNullable(in)));
    }

    private static void write(ByteWriter out, HeartbeatReply reply) {
        Codec.BOOLEAN.write(out.varint(reply.tenure()), reply.wantsFull());
        Codec.LONG.list().write(out.bytes(reply.scheduling().encode()), reply.silentStores());
        OPERATOR.list().write(out, reply.operators());
        Codec.BOOLEAN.write(out, reply.update().reload());
        EVENT.list().write(out.varint(reply.update().revision()), reply.update().routes());
        MEMBERS.writeNullable(out, reply.update().members());
    }

    private static HeartbeatReply reply(ByteReader in) {
        return new HeartbeatReply(in.varint(), Codec.BOOLEAN.read(in), Scheduling.decode(in.bytes()),
                Codec.LONG.list().read(in),
                OPERATOR.list().read(in), new HeartbeatReply.Update(Codec.BOOLEAN.read(in), in.varint(),
                        EVENT.list().read(in), MEMBERS.readNullable(in)));
    }

    private static void write(ByteWriter out, Operator operator) {
        Codec.TEXT.write(out, operator.kind().name());
        RegionHeader region = operator.region();
        out.varint(region.regionId()).varint(region.epoch().version()).varint(region.epoch().confVersion());
        switch (operator.step()) {
            case Operator.ChangePeers(List<PeerChange> changes) -> PEER_CHANGE.list().write(out.u8(0), changes);
            case Operator.TransferLeader(long to) -> out.u8(1).varint(to);
            case Operator.Split(List<Boundary> keys) -> BOUNDARY.list().write(out.u8(2), keys);
            case Operator.Merge(long target) -> out.u8(3).varint(target);
        }
    }

    private static Operator operator(ByteReader in) {
        return new Operator(Operator.Kind.valueOf(Codec.TEXT.read(in)),
                new RegionHeader(in.varint(), new RegionEpoch(in.varint(), in.varint())), switch (in.varint(3)) {
                    case 0 -> new Operator.ChangePeers(PEER_CHANGE.list().read(in));
                    case 1 -> new Operator.TransferLeader(in.varint());
                    case 2 -> new Operator.Split(BOUNDARY.list().read(in));
                    default -> new Operator.Merge(in.varint());
                });
    }

    private static void write(ByteWriter out, PeerChange change) {
        out.u8(switch (change) {
            case PeerChange.AddLearner _ -> 0;
            case PeerChange.Promote _ -> 1;
            case PeerChange.Demote _ -> 2;
            case PeerChange.Remove _ -> 3;
        }).varint(change.storeId());
    }

    private static PeerChange peerChange(ByteReader in) {
        return switch (in.varint(3)) {
            case 0 -> new PeerChange.AddLearner(in.varint());
            case 1 -> new PeerChange.Promote(in.varint());
            case 2 -> new PeerChange.Demote(in.varint());
            default -> new PeerChange.Remove(in.varint());
        };
    }
}
