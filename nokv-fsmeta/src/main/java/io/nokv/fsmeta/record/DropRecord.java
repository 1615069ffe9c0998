package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.BlobId;
import java.util.Map;
import java.util.TreeMap;

/**
 * References that a commit has removed from a file, and that their blobs still count.
 *
 * <pre>body = 0 | varint count | (16 bytes blob | varint references)*
 *      | 1 | varint inode | u64 list | varint from | varint to | varint droppedAt</pre>
 */
public sealed interface DropRecord {
    /** The number of references by blob. */
    record OfBlobs(Map<BlobId, Long> references) implements DropRecord {}

    /**
     * The rows of an extent list between two offsets.
     *
     * @param droppedAt the version of the drop once the collector has rewritten the row; 0 while it is the row's own version
     */
    record OfRange(long inode, long list, long from, long to, long droppedAt) implements DropRecord {}

    default byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.DROP);
        switch (this) {
            case OfBlobs drop -> {
                out.u8(0).varint(drop.references.size());
                drop.references.forEach((blob, count) -> out.raw(blob.bytes()).varint(count));
            }
            case OfRange drop -> out.u8(1).varint(drop.inode).u64(drop.list).varint(drop.from).varint(drop.to)
                    .varint(drop.droppedAt);
        }
        return out.toBytes();
    }

    static DropRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.DROP);
        DropRecord record;
        if (in.varint(1) == 0) {
            Map<BlobId, Long> references = new TreeMap<>();
            for (int left = in.varint(in.remaining()); left > 0; left--) {
                references.put(ExtentRecord.readBlob(in), in.varint());
            }
            record = new OfBlobs(references);
        } else {
            record = new OfRange(in.varint(), in.u64(), in.varint(), in.varint(), in.varint());
        }
        ValueHeader.end(in, version);
        return record;
    }
}
