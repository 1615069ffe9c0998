package io.nokv.fsmeta.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Attributes;
import io.grpc.ServerServiceDefinition;
import io.nokv.base.net.Watchdog;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.BlobsResponse;
import io.nokv.proto.fsmeta.v1.ProbeBlobStoreRequest;
import io.nokv.proto.fsmeta.v1.ProbeBlobStoreResponse;
import io.nokv.proto.fsmeta.v1.ReadBlobsRequest;
import io.nokv.proto.fsmeta.v1.ReadBlobsResponse;
import io.nokv.proto.fsmeta.v1.WriteBlobsRequest;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The streams that carry blobs for one user. Each wait for the client is under a watchdog.
 *
 * @param service null if this server has no access to blob stores
 */
record BlobCalls(@Nullable BlobService service, Admission admission, RpcMetrics metrics, Failures failures,
        StreamRegistry streams, CallThreads threads) {
    /** An upload must deliver this much within the watchdog's timeout, because it holds memory that others wait for. */
    private static final int PROGRESS_BYTES = 64 << 10;

    /** The work of a call after its first message. */
    private interface Body<Q, R> {
        void run(BlobService blobs, Q first, WatchedClient<Q, R> client) throws InterruptedException;
    }

    private record WatchedClient<Q, R>(DialogueStream.Client<Q, R> stream, Attributes attributes, Watchdog watchdog) {
        void send(R response) {
            watchdog.arm();
            stream.send(response);
            pause();
        }

        Q receive() throws InterruptedException {
            Q request = stream.receive();
            if (request == null) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT, "the request stream has ended early");
            }
            return request;
        }

        void awaitEnd() throws InterruptedException {
            watchdog.arm();
            if (stream.receive() != null) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT, "the request stream has too many messages");
            }
            pause();
        }

        void pause() {
            try {
                watchdog.pause();
            } catch (SocketTimeoutException e) {
                throw new NamespaceException(Reason.TIMEOUT, e.getMessage(), e);
            }
        }
    }

    void addTo(ServerServiceDefinition.Builder methods) {
        add(methods, Rpc.READ_BLOBS, BlobCalls::read);
        add(methods, Rpc.WRITE_BLOBS, this::write);
        add(methods, Rpc.PROBE_BLOB_STORE, BlobCalls::probe);
    }

    private <Q, R> void add(ServerServiceDefinition.Builder methods, Rpc<Q, R> rpc, Body<Q, R> body) {
        RpcMetrics.Recorder recorder = metrics.recorder(rpc);
        methods.addMethod(rpc.method(), (call, headers) -> new DialogueStream.Method<>(rpc,
                stream -> WireContext.of(headers).withAsyncLeader(0).withMaxStalenessMillis(0).call(() -> {
                    run(body, stream, call.getAttributes());
                    return stream;
                }), recorder, failures, streams, threads).start(call));
    }

    private <Q, R> void run(Body<Q, R> body, DialogueStream.Client<Q, R> stream, Attributes attributes) {
        if (service == null) {
            throw new NamespaceException(Reason.UNSUPPORTED, "this port has no access to blob stores");
        }
        admission.admitRequest();
        try (Watchdog watchdog = stream.newWatchdog()) {
            WatchedClient<Q, R> client = new WatchedClient<>(stream, attributes, watchdog);
            watchdog.arm();
            Q first = client.receive();
            client.pause();
            body.run(service, first, client);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CLOSED, "the transfer was interrupted", e);
        }
    }

    private static void requireSizes(long[] sizes) {
        if (sizes.length == 0 || LongStream.of(sizes).anyMatch(size -> size < 1)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a transfer needs at least one item, and each at least one byte");
        }
        if (sizes.length > BlobTransfers.MAX_ITEMS
                || LongStream.of(sizes).map(size -> Math.min(size, Integer.MAX_VALUE))
                        .sum() > BlobTransfers.MAX_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "the transfer exceeds the limit of " + BlobTransfers.MAX_ITEMS
                            + " items or " + BlobTransfers.MAX_BYTES + " bytes; split it into several");
        }
    }

    private static void read(BlobService blobs, ReadBlobsRequest request,
            WatchedClient<ReadBlobsRequest, ReadBlobsResponse> client)
            throws InterruptedException {
        if (request.hasStored()) {
            readStored(blobs, request, client);
            return;
        }
        requireSizes(request.getRangesList().stream().mapToLong(range -> range.getExtent().getLength()).toArray());
        List<BlobTransfers.Range> ranges = request.getRangesList().stream().map(range -> new BlobTransfers.Range(
                range.getInode(), range.getVersion(), WireContents.extents(List.of(range.getExtent())).getFirst()))
                .toList();
        client.awaitEnd();
        blobs.read(WireRequests.mount(request.getMount()), ranges, bytes -> send(client, bytes));
    }

    private static void readStored(BlobService blobs, ReadBlobsRequest request,
            WatchedClient<ReadBlobsRequest, ReadBlobsResponse> client) throws InterruptedException {
        ReadBlobsRequest.Stored stored = request.getStored();
        if (request.getRangesCount() > 0 || stored.getOffset() < 0 || stored.getLength() < 0
                || stored.getLength() > BlobTransfers.MAX_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a read of a stored blob needs no ranges, an offset"
                    + " that is not negative, and a length from 0 to " + BlobTransfers.MAX_BYTES);
        }
        client.awaitEnd();
        blobs.readStored(WireRequests.mount(request.getMount()), WireContents.blob(stored.getBlob()),
                stored.getOffset(), stored.getLength(),
                size -> client.send(ReadBlobsResponse.newBuilder().setStoredBytes(size).build()),
                bytes -> send(client, bytes));
    }

    private static void send(WatchedClient<ReadBlobsRequest, ReadBlobsResponse> client, ByteBuffer bytes) {
        int end = bytes.arrayOffset() + bytes.limit();
        for (int at = bytes.arrayOffset() + bytes.position(); at < end; at += BlobTransfers.MAX_MESSAGE_BYTES) {
            int length = Math.min(BlobTransfers.MAX_MESSAGE_BYTES, end - at);
            client.send(
                    ReadBlobsResponse.newBuilder().setData(UnsafeByteOperations.unsafeWrap(bytes.array(), at, length))
                            .setCrc32(WireContents.crc32(bytes.array(), at, length)).build());
        }
    }

    private void write(BlobService blobs, WriteBlobsRequest first,
            WatchedClient<WriteBlobsRequest, BlobsResponse> client)
            throws InterruptedException {
        requireSizes(first.getUploadsList().stream().mapToLong(WriteBlobsRequest.Upload::getDataBytes).toArray());
        List<BlobService.Upload> uploads = first.getUploadsList().stream()
                .map(upload -> new BlobService.Upload(WireContents.blob(upload.getBlob()), upload.getDataBytes()))
                .toList();
        if (!first.getData().isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the first message of WriteBlobs must have no data");
        }
        // The client can send a window of bytes while the call waits for memory.
        if (!threads.requests().leaveUploadUnread()) {
            throw new NamespaceException(Reason.OVERLOADED, RequestMemory.CROWDED);
        }
        UploadWindows.Growth window = new UploadWindows.Growth(client.attributes, threads.requests(),
                uploads.stream().mapToInt(BlobService.Upload::dataBytes).sum());
        try (window) {
            blobs.write(WireRequests.mount(first.getMount()), uploads, blob -> receive(client, window, blob));
            client.awaitEnd();
        } finally {
            threads.requests().readAgain();
        }
        client.send(BlobsResponse.getDefaultInstance());
    }

    private static void receive(WatchedClient<WriteBlobsRequest, BlobsResponse> client, UploadWindows.Growth window,
            byte[] blob) throws InterruptedException {
        for (int filled = 0, due = 0; filled < blob.length;) {
            if (filled >= due) {
                client.watchdog.arm();
                due = filled + PROGRESS_BYTES;
            }
            window.tryWiden();
            ByteString data = client.receive().getData();
            if (data.size() > Math.min(BlobTransfers.MAX_MESSAGE_BYTES, blob.length - filled)) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT, "a message of " + data.size()
                        + " bytes exceeds its blob, or the limit of " + BlobTransfers.MAX_MESSAGE_BYTES + " bytes");
            }
            data.copyTo(blob, filled);
            filled += data.size();
        }
        client.pause();
    }

    private static void probe(BlobService blobs, ProbeBlobStoreRequest request,
            WatchedClient<ProbeBlobStoreRequest, ProbeBlobStoreResponse> client) throws InterruptedException {
        if (request.getMoveTarget()) {
            client.send(ProbeBlobStoreResponse.newBuilder()
                    .setAccessible(blobs.reachesMoveTarget(WireRequests.mount(request.getMount()))).build());
            client.awaitEnd();
            return;
        } else if (request.getSpace()) {
            BlobTransfers.Space space = blobs.space(WireRequests.mount(request.getMount()));
            client.send(ProbeBlobStoreResponse.newBuilder().setTotalBytes(space.totalBytes())
                    .setFreeBytes(space.freeBytes()).build());
            client.awaitEnd();
            return;
        }
        blobs.probe(WireRequests.mount(request.getMount()), request.getDirectoryId(),
                (isAccessible, isSame, challenge) -> {
                    client.send(ProbeBlobStoreResponse.newBuilder().setAccessible(isAccessible).setSameDirectory(isSame)
                            .setChallenge(challenge).build());
                    client.awaitEnd();
                });
    }
}
