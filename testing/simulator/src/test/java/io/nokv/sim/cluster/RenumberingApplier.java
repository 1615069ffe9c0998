package io.nokv.sim.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyReader;
import java.util.Arrays;
import java.util.Set;

/** Gives every batch the next number, and with {@code ofFormerLeaders} also the current leader's token. */
record RenumberingApplier(Applier right, boolean ofFormerLeaders) implements Applier {
    @Override
    public Set<Family> families() {
        return right.families();
    }

    @Override
    public byte[] apply(RegionDescriptor region, long term, long index, byte[] command, WriteBatch into,
            ApplyReader reader) {
        byte[] stored = reader.get(Family.DEFAULT,
                new ByteWriter().raw(region.range().from()).u8(0).u8(0).toBytes());
        if (command[0] != PlantedBug.BATCH || stored == null
                || (!ofFormerLeaders && !Arrays.equals(stored, 0, Long.BYTES, command, 1, 1 + Long.BYTES))) {
            return right.apply(region, term, index, command, into, reader);
        }
        ByteReader present = new ByteReader(stored);
        ByteWriter changed = new ByteWriter(command.length + 9).u8(PlantedBug.BATCH).u64(present.u64())
                .varint(present.varint() + 1);
        ByteReader in = new ByteReader(command);
        in.u8();
        in.u64();
        in.varint();
        return right.apply(region, term, index, changed.raw(in.raw(in.remaining())).toBytes(), into, reader);
    }
}
