package io.nokv.kv.layout;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.lsm.Range;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Written only by release 0.2.0. What a store has of a {@link SharedTxn}, in family DEFAULT beside the {@link ChangeKey}s, from the batch that writes its rows until no store
 * can ask for it any more. As long as it is there and not known to be committed, nobody sees those rows.
 *
 * <pre>
 * key    = 00 04 u64:commitTs u64:number
 * record = u8:format(1) u8:committed varint:stores bytes:store* varint:keys bytes:key*
 * </pre>
 *
 * @param committed whether it is known to be; only the first store of the transaction writes that down
 * @param keys of the rows that it wrote
 */
public record PartRecord(SharedTxn txn, boolean committed, List<byte[]> keys) {
    private static final int PREFIX = 0x0004;
    private static final int FORMAT = 1;

    /** All of them. */
    public static Range all() {
        return new Range(new byte[]{0, PREFIX}, new byte[]{0, PREFIX + 1});
    }

    public byte[] key() {
        return new ByteWriter(18).u16(PREFIX).u64(txn.commitTs().value()).u64(txn.number()).finish();
    }

    /** Returns one of {@code parts}, those of all stores, for each transaction that is committed. */
    public static List<PartRecord> committed(List<PartRecord> parts) {
        Map<SharedTxn, List<PartRecord>> byTxn = parts.stream()
                .collect(Collectors.groupingBy(PartRecord::txn, LinkedHashMap::new, Collectors.toList()));
        return byTxn.values().stream().filter(there -> there.size() == there.getFirst().txn.stores().size()
                || there.stream().anyMatch(PartRecord::committed)).map(List::getFirst).toList();
    }

    public PartRecord asCommitted() {
        return new PartRecord(txn, true, keys);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(64).u8(FORMAT).u8(committed ? 1 : 0);
        write(txn.stores(), out);
        write(keys, out);
        return out.toBytes();
    }

    private static void write(List<byte[]> all, ByteWriter out) {
        out.varint(all.size());
        all.forEach(out::bytes);
    }

    /** CORRUPTION when it is none, UNSUPPORTED_VERSION when it is of a newer format. */
    public static PartRecord decode(byte[] key, byte[] value) {
        ByteReader name = new ByteReader(key);
        name.u16();
        Timestamp commitTs = new Timestamp(name.u64());
        long number = name.u64();
        ByteReader in = new ByteReader(value);
        int format = in.u8();
        if (format != FORMAT) {
            throw new NokvException(format > FORMAT ? FailureCode.UNSUPPORTED_VERSION : FailureCode.CORRUPTION,
                    "stored data is damaged or from a newer release: unknown format " + format
                            + " of a cross-region transaction record");
        }
        boolean committed = in.u8() != 0;
        List<byte[]> stores = read(in);
        List<byte[]> keys = read(in);
        in.end();
        return new PartRecord(new SharedTxn(commitTs, number, stores), committed, keys);
    }

    private static List<byte[]> read(ByteReader in) {
        int count = in.varint(in.remaining());
        List<byte[]> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(in.bytes());
        }
        return all;
    }
}
