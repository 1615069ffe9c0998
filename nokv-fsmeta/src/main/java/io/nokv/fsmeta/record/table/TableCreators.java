package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.List;

/** The value of the row that lists the users and roles who may create tables in a mount: {@code varint:count u64:id*}. */
public final class TableCreators {
    private TableCreators() {}

    public static byte[] encode(List<Long> ids) {
        ByteWriter out = ValueHeader.write(RowKind.TABLE).varint(ids.size());
        ids.forEach(out::u64);
        return out.toBytes();
    }

    public static List<Long> decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.TABLE);
        List<Long> ids = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            ids.add(in.u64());
        }
        ValueHeader.end(in, version);
        return ids;
    }
}
