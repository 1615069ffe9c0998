package io.nokv.fsmeta.grpc.wire;

import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.BlobMoveInfo;

/** The conversions between a {@link BlobMove} and its messages. */
public final class WireMoves {
    private WireMoves() {}

    public static BlobMoveInfo move(BlobMove move) {
        return BlobMoveInfo.newBuilder().setPhase(phase(move.phase())).setSequence(move.sequence())
                .setSource(store(move.source())).setTarget(store(move.target())).setOwnsSource(move.ownsSource())
                .build();
    }

    public static BlobMove move(BlobMoveInfo move) {
        return new BlobMove(phase(move.getPhase()), move.getSequence(), store(move.getSource()),
                store(move.getTarget()), move.getOwnsSource());
    }

    public static BlobMoveInfo.Phase phase(BlobMove.Phase phase) {
        return BlobMoveInfo.Phase.valueOf("PHASE_" + phase.name());
    }

    public static BlobMove.Phase phase(BlobMoveInfo.Phase phase) {
        if (phase == BlobMoveInfo.Phase.UNRECOGNIZED) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "unknown phase of a move of blobs");
        }
        return BlobMove.Phase.valueOf(phase.name().substring("PHASE_".length()));
    }

    public static BlobMoveInfo.Store store(BlobMove.Store store) {
        return BlobMoveInfo.Store.newBuilder().setUrl(store.url()).setEndpoint(store.endpoint())
                .setRegion(store.region()).build();
    }

    public static BlobMove.Store store(BlobMoveInfo.Store store) {
        return new BlobMove.Store(store.getUrl(), store.getEndpoint(), store.getRegion());
    }
}
