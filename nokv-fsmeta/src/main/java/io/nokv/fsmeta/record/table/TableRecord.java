package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The value of a relation name: a table, or a link to the table that occupies the name.
 *
 * <pre>
 * body  = 00 table | 01 bytes:name
 * table = varint:id bytes:name varint:version u64:owner list(u64:grantee varint:privileges) list(varint:space) list(varint:sequence)
 *         list(bytes:otherName) bytes:definition
 * </pre>
 */
public sealed interface TableRecord {
    byte[] encode();

    record Whole(StoredTable table) implements TableRecord {
        @Override
        public byte[] encode() {
            ByteWriter out = ValueHeader.write(RowKind.TABLE).u8(0).varint(table.id()).bytes(utf8(table.name()))
                    .varint(table.version()).u64(table.owner()).varint(table.grants().size());
            table.grants().forEach(grant -> out.u64(grant.grantee()).varint(grant.privileges()));
            for (List<Long> ids : List.of(table.spaces(), table.sequences())) {
                out.varint(ids.size());
                ids.forEach(out::varint);
            }
            out.varint(table.otherNames().size());
            table.otherNames().forEach(name -> out.bytes(utf8(name)));
            return out.bytes(table.definition()).toBytes();
        }
    }

    record Link(String table) implements TableRecord {
        @Override
        public byte[] encode() {
            return ValueHeader.write(RowKind.TABLE).u8(1).bytes(utf8(table)).toBytes();
        }
    }

    static TableRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.TABLE);
        int form = in.u8();
        TableRecord record = switch (form) {
            case 0 -> new Whole(new StoredTable(in.varint(), text(in), in.varint(), in.u64(),
                    list(in, () -> new StoredTable.Access(in.u64(), in.varint(Integer.MAX_VALUE))),
                    list(in, in::varint), list(in, in::varint), list(in, () -> text(in)), in.bytes()));
            case 1 -> new Link(text(in));
            default -> throw new NokvException(FailureCode.CORRUPTION, "unknown form " + form + " of a table record");
        };
        ValueHeader.end(in, version);
        return record;
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        List<T> all = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            all.add(element.get());
        }
        return all;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(ByteReader in) {
        return new String(in.bytes(), StandardCharsets.UTF_8);
    }
}
