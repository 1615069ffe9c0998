package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link PageRequest}.
 *
 * @param end the key before which the page ends; null at the end of all keys
 * @param changesFloor the change log is complete only above this version; zero in a page of versions
 * @param rows the rows that the caller lacks
 * @param matchedBlocks the indexes of the request's blocks that are up to date
 * @param digest the SHA-256 of all rows of the page, sent or not
 */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record Page(byte @Nullable [] end, Timestamp changesFloor, List<Row> rows, List<Long> matchedBlocks,
        byte[] digest) {
    private static final Codec<List<Long>> INDEXES = new Codec<Long>(ByteWriter::varint, ByteReader::varint).list();
    public static final Codec<Page> CODEC = new Codec<>(Page::write, Page::read);

    private static void write(ByteWriter out, Page page) {
        Codec.BYTES.writeNullable(out, page.end);
        RowLists.CODEC.write(out.u64(page.changesFloor.value()), page.rows);
        INDEXES.write(out, page.matchedBlocks);
        out.bytes(page.digest);
    }

    private static Page read(ByteReader in) {
        return new Page(Codec.BYTES.readNullable(in), new Timestamp(in.u64()), RowLists.CODEC.read(in),
                INDEXES.read(in), in.bytes());
    }
}
