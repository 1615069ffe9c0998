package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.control.route.Route;
import io.nokv.control.time.RootPositions;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.Position;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Both ends of {@link RootPositions}. While a cluster has one region, a follower then needs no further call for any read at the version. */
record RootReplica(Regions regions, Replicas replicas, LongFunction<@Nullable LedRegion> led) implements RootPositions {
    @Override
    public byte @Nullable [] describe(long region, Timestamp version) {
        LedRegion root = led.apply(region);
        if (root == null) {
            return null;
        }
        Position position;
        try {
            position = root.positionAt(version);
        } catch (NokvException _) {
            // The leadership has ended after the timestamps were issued. They stay valid.
            return null;
        }
        replicas.tellCommit(region, position);
        ByteWriter out = new ByteWriter().varint(region).varint(root.region().epoch().version());
        Wire.POSITION.write(out, position);
        return out.finish();
    }

    @Override
    public void learn(byte[] position, long roundTripNanos) {
        ByteReader in = new ByteReader(position);
        Route route = regions.router().routes().get(Bytes.EMPTY);
        if (route != null && route.region().id() == in.varint() && route.region().epoch().version() == in.varint()) {
            replicas.learn(route.region(), Wire.POSITION.read(in), roundTripNanos);
        }
    }
}
