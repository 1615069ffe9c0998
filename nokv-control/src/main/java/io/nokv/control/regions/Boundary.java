package io.nokv.control.regions;

import io.nokv.base.codec.Bytes;
import io.nokv.raft.region.RegionDescriptor;
import java.util.Arrays;

/** A key of the engine at which a region starts, or could start. Immutable. */
public final class Boundary implements Comparable<Boundary> {
    private final byte[] key;

    /** @param key must not change afterwards */
    public Boundary(byte[] key) {
        this.key = key;
    }

    public static Boundary startOf(RegionDescriptor region) {
        return new Boundary(region.range().from());
    }

    /** Returns the key, which the caller must not change. */
    public byte[] key() {
        return key;
    }

    /** Returns whether {@code region} can be split here. */
    public boolean isInside(RegionDescriptor region) {
        return region.range().contains(key) && !Arrays.equals(region.range().from(), key);
    }

    @Override
    public int compareTo(Boundary other) {
        return Arrays.compareUnsigned(key, other.key);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Boundary that && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(key);
    }

    @Override
    public String toString() {
        return Bytes.show(key);
    }
}
