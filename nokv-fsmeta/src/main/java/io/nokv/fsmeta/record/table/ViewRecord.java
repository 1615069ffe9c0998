package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The value of a stored view's row. The name is in the key. */
public final class ViewRecord {
    private ViewRecord() {}

    public static byte[] encode(StoredView view) {
        ByteWriter out = ValueHeader.write(RowKind.VIEW).u64(view.owner()).bytes(utf8(view.query()))
                .varint(view.columns().size());
        view.columns().forEach(column -> out.bytes(utf8(column.name())).bytes(utf8(column.type())));
        out.varint(view.readers().size());
        view.readers().forEach(out::u64);
        return out.toBytes();
    }

    public static StoredView decode(String name, byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.VIEW);
        long owner = in.u64();
        String query = text(in);
        List<StoredView.Field> columns = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            columns.add(new StoredView.Field(text(in), text(in)));
        }
        List<Long> readers = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            readers.add(in.u64());
        }
        ValueHeader.end(in, version);
        return new StoredView(name, query, columns, owner, readers);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(ByteReader in) {
        return new String(in.bytes(), StandardCharsets.UTF_8);
    }
}
