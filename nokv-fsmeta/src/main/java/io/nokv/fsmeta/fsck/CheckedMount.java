package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.settings.MountRecord;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;

/**
 * The settings that the check of a mount's rows needs. They travel with each fragment.
 *
 * @param converted whether the mount's settings have left its group 0
 * @param quotas the scopes that have a quota
 */
record CheckedMount(String name, long number, MountRecord record, long groupFence, boolean converted,
        Set<Long> quotas) {
    byte[] encode() {
        ByteWriter out = new ByteWriter().bytes(name.getBytes(StandardCharsets.UTF_8)).varint(number)
                .bytes(record.encode()).u64(groupFence).u8(converted ? 1 : 0);
        quotas.forEach(out::u64);
        return out.toBytes();
    }

    static CheckedMount decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        CheckedMount mount = new CheckedMount(new String(in.bytes(), StandardCharsets.UTF_8), in.varint(),
                MountRecord.decode(in.bytes()), in.u64(), in.u8() != 0, new TreeSet<>());
        while (in.remaining() > 0) {
            mount.quotas.add(in.u64());
        }
        return mount;
    }
}
