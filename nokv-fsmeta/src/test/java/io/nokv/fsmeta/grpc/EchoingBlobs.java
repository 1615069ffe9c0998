package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Namespace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Blob transfers that describe their arguments to a namespace as the name of a mount, so that it can record or reject them. */
record EchoingBlobs(Namespace namespace) implements BlobService {
    @Override
    public void read(String mount, List<BlobTransfers.Range> ranges, Consumer<ByteBuffer> client) {
        namespace.mount(mount + ranges);
        ranges.forEach(_ -> client.accept(ByteBuffer.wrap(new byte[]{9, 1, 2}, 1, 2)));
    }

    @Override
    public void readStored(String mount, BlobId blob, long offset, int length, LongConsumer size,
            Consumer<ByteBuffer> client) {
        namespace.mount(mount + blob + offset + length);
        size.accept(-1);
    }

    @Override
    public void write(String mount, List<BlobService.Upload> uploads, BlobService.Sender client)
            throws InterruptedException {
        byte[] bytes = new byte[uploads.getFirst().dataBytes()];
        client.fill(bytes);
        namespace.mount(mount + uploads.getFirst().blob() + Arrays.toString(bytes));
    }

    @Override
    public boolean reachesMoveTarget(String mount) {
        return namespace.mount(mount) != null;
    }

    @Override
    public BlobTransfers.Space space(String mount) {
        return BlobTransfers.Space.UNKNOWN;
    }

    @Override
    public void probe(String mount, String directoryId, BlobService.Prober client) throws InterruptedException {
        namespace.mount(mount + directoryId);
        client.report(true, false, "challenge");
    }
}
