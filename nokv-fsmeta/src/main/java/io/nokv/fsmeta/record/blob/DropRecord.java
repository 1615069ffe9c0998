package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * References that a commit has removed from a file, and that their blobs still count.
 *
 * <pre>body = 0 | varint count | (16 bytes blob | varint references)* | from version 2: varint inode | (varint size of each blob)* | from 3: varint branch
 *      | 1 | varint inode | u64 list | varint from | varint to | varint droppedAt</pre>
 */
public sealed interface DropRecord {
    /**
     * The number of references by blob.
     *
     * @param inode the file; 0 if a release before 0.5.0 wrote the row
     * @param sizes the sizes of the blobs; empty in such a row
     * @param branch the version whose overlay has the references, or 0. The inode is then 0
     */
    record OfBlobs(Map<BlobId, Long> references, long inode, Map<BlobId, Long> sizes,
            long branch) implements DropRecord {
        /** The version that appends the inode and the sizes. Earlier releases read it, and ignore these fields. */
        private static final int WITH_FILE = 2;
        private static final int WITH_BRANCH = 3;

        public OfBlobs(Map<BlobId, Long> references, long inode, Map<BlobId, Long> sizes) {
            this(references, inode, sizes, 0);
        }

        private int version() {
            return branch != 0 ? WITH_BRANCH : inode != 0 ? WITH_FILE : ValueHeader.VERSION;
        }
    }

    /**
     * The rows of an extent list between two offsets.
     *
     * @param droppedAt the version of the drop once the collector has rewritten the row; 0 while it is the row's own version
     */
    record OfRange(long inode, long list, long from, long to, long droppedAt) implements DropRecord {}

    default byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.DROP,
                this instanceof OfBlobs blobs ? blobs.version() : ValueHeader.VERSION);
        switch (this) {
            case OfBlobs drop -> {
                out.u8(0).varint(drop.references.size());
                drop.references.forEach((blob, count) -> out.raw(blob.bytes()).varint(count));
                if (drop.version() >= OfBlobs.WITH_FILE) {
                    out.varint(drop.inode);
                    drop.references.keySet().forEach(blob -> out.varint(drop.sizes.getOrDefault(blob, 0L)));
                }
                if (drop.branch != 0) {
                    out.varint(drop.branch);
                }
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
            Map<BlobId, Long> references = new LinkedHashMap<>();
            for (int left = in.varint(in.remaining()); left > 0; left--) {
                references.put(ExtentRecord.readBlob(in), in.varint());
            }
            Map<BlobId, Long> sizes = new TreeMap<>();
            long inode = 0;
            if (version >= OfBlobs.WITH_FILE) {
                inode = in.varint();
                references.keySet().forEach(blob -> sizes.put(blob, in.varint()));
            }
            record = new OfBlobs(references, inode, sizes, version >= OfBlobs.WITH_BRANCH ? in.varint() : 0);
        } else {
            record = new OfRange(in.varint(), in.u64(), in.varint(), in.varint(), in.varint());
        }
        ValueHeader.end(in, version, OfBlobs.WITH_BRANCH);
        return record;
    }
}
