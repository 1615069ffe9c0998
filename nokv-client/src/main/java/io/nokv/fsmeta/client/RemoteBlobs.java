package io.nokv.fsmeta.client;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.nokv.base.net.Watchdog;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.proto.fsmeta.v1.BlobsResponse;
import io.nokv.proto.fsmeta.v1.ProbeBlobStoreRequest;
import io.nokv.proto.fsmeta.v1.ProbeBlobStoreResponse;
import io.nokv.proto.fsmeta.v1.ReadBlobsRequest;
import io.nokv.proto.fsmeta.v1.ReadBlobsResponse;
import io.nokv.proto.fsmeta.v1.WriteBlobsRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/** The {@link BlobTransfers} of a client. A transfer has no deadline while it makes progress, and continues at another server after a failure. */
record RemoteBlobs(ClientConnection connection) implements BlobTransfers {
    /** A server whose memory is taken by other transfers makes progress, so a client waits so many times longer for it. */
    private static final int OVERLOAD_FACTOR = 10;

    /** One call, which fails if the server stalls. */
    private static final class Attempt<Q, R> implements AutoCloseable {
        private final ClientCall<Q, R> call;
        private final AnswerReader<R> responses;
        private final Watchdog watchdog;

        Attempt(ClientCall<Q, R> call) {
            AnswerReader<R> reader = AnswerReader.start(call, "the transfer of blobs");
            this.call = call;
            this.responses = reader;
            this.watchdog = new Watchdog(() -> reader.onClose(Status.DEADLINE_EXCEEDED
                    .withDescription("no progress for " + Watchdog.timeoutMillis() + " ms"), new Metadata()));
        }

        Attempt(Channel channel, Rpc<Q, R> rpc) {
            this(channel.newCall(rpc.method(), CallOptions.DEFAULT));
        }

        /** Sends a message unless the call has ended, which {@link #receive} then reports. */
        void sendWhenReady(Q request) {
            watchdog.arm();
            if (responses.awaitReady()) {
                call.sendMessage(request);
            }
        }

        R receive() {
            watchdog.arm();
            R response = responses.next();
            if (response == null) {
                throw new NamespaceException(Reason.IO_ERROR, "the server ended the transfer of blobs early");
            }
            return response;
        }

        /** Waits for the end of the call. A server limits how many calls a connection may cancel. */
        void awaitEnd() {
            watchdog.arm();
            if (responses.next() != null) {
                throw new NamespaceException(Reason.INTERNAL,
                        "the server sent more bytes of blobs than were requested");
            }
        }

        @Override
        public void close() {
            watchdog.close();
            call.cancel("the transfer is over", null);
        }
    }

    @Override
    public void read(String mount, List<Read> reads) {
        ReadBlobsRequest.Builder request = ReadBlobsRequest.newBuilder().setMount(mount);
        for (Read read : reads) {
            request.addRangesBuilder().setInode(read.range().inode()).setVersion(read.range().version())
                    .setExtent(WireContents.messages(List.of(read.range().extent())).get(0));
        }
        atAnyServer(channel -> {
            MethodDescriptor<ReadBlobsRequest, ReadBlobsResponse> method = Rpc.READ_BLOBS.method();
            try (BlobReceiver receiver = new BlobReceiver(reads);
                    Attempt<ReadBlobsRequest, BlobReceiver.Part> attempt = new Attempt<>(channel.newCall(
                            method.toBuilder(method.getRequestMarshaller(), receiver).build(), CallOptions.DEFAULT))) {
                attempt.call.sendMessage(request.build());
                attempt.call.halfClose();
                reads.forEach(read -> verify(attempt, read));
                attempt.awaitEnd();
                return reads;
            }
        });
    }

    private static void verify(Attempt<ReadBlobsRequest, BlobReceiver.Part> attempt, Read read) {
        long end = read.offset() + read.range().extent().length();
        for (int at = read.offset(); at < end;) {
            BlobReceiver.Part next = attempt.receive();
            int length = next.length();
            if (length == 0 || next.crc32() != WireContents.crc32(read.into(), at, length)) {
                throw new NamespaceException(Reason.IO_ERROR,
                        "the bytes of blob " + read.range().extent().blob() + " were damaged in transit");
            }
            at += length;
        }
    }

    @Override
    public long readStored(String mount, BlobId blob, long offset, byte[] into) {
        ReadBlobsRequest request = ReadBlobsRequest.newBuilder().setMount(mount).setStored(ReadBlobsRequest.Stored
                .newBuilder().setBlob(WireContents.blob(blob)).setOffset(offset).setLength(into.length)).build();
        return atAnyServer(channel -> {
            try (Attempt<ReadBlobsRequest, ReadBlobsResponse> attempt = new Attempt<>(channel, Rpc.READ_BLOBS)) {
                attempt.call.sendMessage(request);
                attempt.call.halfClose();
                long size = attempt.receive().getStoredBytes();
                for (int at = 0; size - offset >= into.length && at < into.length;) {
                    at += copy(attempt.receive(), blob, into, at);
                }
                attempt.awaitEnd();
                return size;
            } catch (NamespaceException e) {
                // Release 0.9.0 sees a request without ranges.
                throw e.reason() == Reason.INVALID_ARGUMENT
                        && String.valueOf(e.getMessage()).contains("at least one item")
                                ? new NamespaceException(Reason.UNSUPPORTED,
                                        "a server before 0.10.0 cannot send whole blobs", e)
                                : e;
            }
        });
    }

    /** Returns the number of bytes that a response has. */
    private static int copy(ReadBlobsResponse response, BlobId blob, byte[] into, int at) {
        int length = response.getData().size();
        if (length > 0 && length <= into.length - at) {
            response.getData().copyTo(into, at);
            if (response.getCrc32() == WireContents.crc32(into, at, length)) {
                return length;
            }
        }
        throw new NamespaceException(Reason.IO_ERROR, "the bytes of blob " + blob + " were damaged in transit");
    }

    @Override
    public void write(String mount, List<Write> writes) {
        WriteBlobsRequest.Builder first = WriteBlobsRequest.newBuilder().setMount(mount);
        writes.forEach(write -> first.addUploadsBuilder().setBlob(WireContents.blob(write.blob()))
                .setDataBytes(write.dataBytes()));
        atAnyServer(channel -> {
            try (Attempt<WriteBlobsRequest, BlobsResponse> attempt = new Attempt<>(channel, Rpc.WRITE_BLOBS)) {
                attempt.call.sendMessage(first.build());
                for (Write write : writes) {
                    for (int at = 0; at < write.length(); at += MAX_MESSAGE_BYTES) {
                        attempt.sendWhenReady(WriteBlobsRequest.newBuilder().setData(UnsafeByteOperations
                                .unsafeWrap(write.bytes(), at, Math.min(MAX_MESSAGE_BYTES, write.length() - at)))
                                .build());
                    }
                }
                attempt.call.halfClose();
                BlobsResponse response = attempt.receive();
                attempt.awaitEnd();
                return response;
            }
        });
    }

    @Override
    public Match probe(String mount, String directoryId, Predicate<String> hasFile) {
        ProbeBlobStoreRequest request = ProbeBlobStoreRequest.newBuilder().setMount(mount).setDirectoryId(directoryId)
                .build();
        try {
            // The connection for metadata usually suffices, so a client with direct access opens no second one.
            Match match = probe(connection.newCall(Rpc.PROBE_BLOB_STORE), request, hasFile);
            if (match != Match.NOT_AT_SERVER || connection.transfers().count() == 1) {
                return match;
            }
        } catch (NamespaceException e) {
            if (!RetryPolicy.isTemporary(e.reason())) {
                throw e;
            }
        }
        try {
            return atAnyServer(channel -> {
                Match match = probe(channel.newCall(Rpc.PROBE_BLOB_STORE.method(), CallOptions.DEFAULT), request,
                        hasFile);
                if (match == Match.NOT_AT_SERVER) {
                    throw new NamespaceException(Reason.UNSUPPORTED, "the server cannot access the blob store");
                }
                return match;
            });
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED) {
                throw e;
            }
            return Match.NOT_AT_SERVER;
        }
    }

    @Override
    public Space space(String mount) {
        ProbeBlobStoreRequest request = ProbeBlobStoreRequest.newBuilder().setMount(mount).setSpace(true).build();
        try {
            return atAnyServer(channel -> {
                ClientCall<ProbeBlobStoreRequest, ProbeBlobStoreResponse> call = channel
                        .newCall(Rpc.PROBE_BLOB_STORE.method(), CallOptions.DEFAULT);
                try (Attempt<ProbeBlobStoreRequest, ProbeBlobStoreResponse> attempt = new Attempt<>(call)) {
                    call.sendMessage(request);
                    ProbeBlobStoreResponse response = attempt.receive();
                    call.halfClose();
                    attempt.awaitEnd();
                    return new Space(response.getTotalBytes(), response.getFreeBytes());
                }
            });
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED) {
                throw e;
            }
            return Space.UNKNOWN;
        }
    }

    @Override
    public boolean reachesMoveTarget(String mount) {
        ProbeBlobStoreRequest request = ProbeBlobStoreRequest.newBuilder().setMount(mount).setMoveTarget(true).build();
        return atAnyServer(
                channel -> probe(channel.newCall(Rpc.PROBE_BLOB_STORE.method(), CallOptions.DEFAULT), request,
                        name -> false)) == Match.ONLY_SERVER;
    }

    private static Match probe(ClientCall<ProbeBlobStoreRequest, ProbeBlobStoreResponse> call,
            ProbeBlobStoreRequest request,
            Predicate<String> hasFile) {
        try (Attempt<ProbeBlobStoreRequest, ProbeBlobStoreResponse> attempt = new Attempt<>(call)) {
            call.sendMessage(request);
            ProbeBlobStoreResponse response = attempt.receive();
            boolean isSame = response.getSameDirectory()
                    || (!response.getChallenge().isEmpty() && hasFile.test(response.getChallenge()));
            call.halfClose();
            attempt.awaitEnd();
            return isSame ? Match.SAME : response.getAccessible() ? Match.ONLY_SERVER : Match.NOT_AT_SERVER;
        }
    }

    /** Tries the servers in turn. It throws UNSUPPORTED if some cannot access the store, and the others stay unavailable. */
    private <T> T atAnyServer(Function<Channel, T> call) {
        TransferChannels channels = connection.transfers();
        long firstFailureNanos = 0;
        for (int round = 1;; round++) {
            NamespaceException unsupported = null;
            NamespaceException temporary = null;
            for (int i = 0, first = channels.preferred; i < channels.count(); i++) {
                int server = (first + i) % channels.count();
                ManagedChannel channel = channels.get(server);
                try {
                    T result = call.apply(channel);
                    channels.preferred = server;
                    return result;
                } catch (NamespaceException e) {
                    if (e.reason() == Reason.UNSUPPORTED) {
                        unsupported = e;
                    } else if (RetryPolicy.isTemporary(e.reason())) {
                        temporary = e;
                        channel.resetConnectBackoff();
                    } else {
                        throw e;
                    }
                }
            }
            firstFailureNanos = round == 1 ? System.nanoTime() : firstFailureNanos;
            if (temporary == null || Thread.currentThread().isInterrupted() || (System.nanoTime() - firstFailureNanos)
                    / (temporary.reason() == Reason.OVERLOADED ? OVERLOAD_FACTOR : 1) >= connection.retryNanos()) {
                throw Objects.requireNonNull(unsupported != null ? unsupported : temporary);
            }
            LockSupport.parkNanos(RetryPolicy.pauseNanos(round));
        }
    }
}
