package io.nokv.kv.cluster;

import io.nokv.control.route.Route;
import io.nokv.control.rpc.Codec;

/** A region with the version of its range, as a call for several regions names it. */
record RegionVersion(long id, long version) {
    static final Codec<RegionVersion> CODEC = new Codec<>((out, region) -> out.varint(region.id).varint(region.version),
            in -> new RegionVersion(in.varint(), in.varint()));

    static RegionVersion of(Route route) {
        return new RegionVersion(route.region().id(), route.region().epoch().version());
    }
}
