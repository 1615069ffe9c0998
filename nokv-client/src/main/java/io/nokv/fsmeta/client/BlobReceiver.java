package io.nokv.fsmeta.client;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.proto.fsmeta.v1.ReadBlobsResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The parser of the responses of one ReadBlobs call. It copies their bytes from the network's buffers straight into the readers' arrays. The generated
 * parser would copy them twice more, and allocate as much. Thread-safe.
 */
final class BlobReceiver implements MethodDescriptor.Marshaller<BlobReceiver.Part>, AutoCloseable {
    /** The bytes of one response, which are not verified yet. Its length is 0 if it has no bytes, or more than were requested. */
    record Part(int length, int crc32) {}

    private static final Part UNEXPECTED = new Part(0, 0);
    private static final int DATA_TAG = ReadBlobsResponse.DATA_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final List<BlobTransfers.Read> reads;
    /** The index of the read that the next response continues. */
    private int current;
    private int filled;

    BlobReceiver(List<BlobTransfers.Read> reads) {
        this.reads = reads;
    }

    @Override
    public synchronized Part parse(InputStream message) {
        try {
            // Every protobuf library writes fields in the order of their numbers.
            if (current == reads.size() || message.read() != DATA_TAG) {
                return UNEXPECTED;
            }
            BlobTransfers.Read read = reads.get(current);
            int length = CodedInputStream.readRawVarint32(message.read(), message);
            long missing = read.range().extent().length() - filled;
            if (length <= 0 || length > missing) {
                return UNEXPECTED;
            }
            if (message.readNBytes(read.into(), read.offset() + filled, length) < length) {
                return UNEXPECTED;
            }
            filled = length == missing ? 0 : filled + length;
            current += length == missing ? 1 : 0;
            return new Part(length, ReadBlobsResponse.parseFrom(message).getCrc32());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public InputStream stream(Part part) {
        throw new UnsupportedOperationException("a client does not send responses");
    }

    /** Ends all writes to the arrays. A cancelled call can still deliver responses, and a retry or another reader may be using them by then. */
    @Override
    public synchronized void close() {
        current = reads.size();
    }
}
