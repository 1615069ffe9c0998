package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.List;

/** The Z row of a quota scope: the groups that have one of its {@link UsageCounter}s, ascending. The first is always group 0. */
public record CounterListRecord(List<Long> groups) {
    public static final CounterListRecord FIRST = new CounterListRecord(List.of(Keys.MOUNT_GROUP));

    public CounterListRecord {
        groups = List.copyOf(groups);
    }

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.COUNTER_LIST).varint(groups.size());
        for (long group : groups) {
            out.varint(group);
        }
        return out.toBytes();
    }

    public static CounterListRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.COUNTER_LIST);
        List<Long> groups = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            groups.add(in.varint());
        }
        ValueHeader.end(in, version);
        if (groups.isEmpty() || groups.getFirst() != Keys.MOUNT_GROUP) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "a stored quota record is damaged: its list of usage counters " + groups
                            + " is incomplete; run nokv fsck");
        }
        return new CounterListRecord(groups);
    }
}
