package io.nokv.server.blobs;

import static io.nokv.server.blobs.ServedMount.MOUNT;
import static io.nokv.server.blobs.ServedMount.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.nokv.base.error.Closer;
import io.nokv.content.FileAppender;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.proto.fsmeta.v1.BlobsResponse;
import io.nokv.proto.fsmeta.v1.WriteBlobsRequest;
import io.nokv.server.cluster.TestCluster;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers of blobs whose client stalls, or whose server stops. */
class TransferFaultsTest {
    private static final int STALLED_CALLS = 12;

    @TempDir
    private Path scratch;

    private static long newFile(Namespace client) {
        return client.apply(Change.create(MOUNT, EntryPath.of("/file"), NewInode.file(0644)), null).entry().inode();
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aTransferContinuesAtAnotherNode() throws IOException {
        byte[] data = bytes(20 << 20);
        try (TestCluster cluster = new TestCluster(scratch);
                NamespaceClient client = NamespaceClient.connect(
                        IntStream.rangeClosed(1, 3).mapToObj(node -> cluster.node(node).grpcAddress())
                                .collect(Collectors.joining(",")),
                        1)) {
            Namespace retrying = client.withRetries(RetryPolicy.persistent(Duration.ofMinutes(2)));
            ServedMount.useStore(retrying, scratch.resolve("blobs"));
            long file = newFile(retrying);
            try (MountContents contents = MountContents.open(retrying, MOUNT, ServedMount.SERVED)) {
                try (FileAppender out = contents.append(file)) {
                    out.write(data, 0, data.length / 2);
                    cluster.stop(1);
                    out.write(data, data.length / 2, data.length / 2);
                }
                assertArrayEquals(data, contents.readAll(file, 0));
            }
        }
    }

    /**
     * The client sends frames itself, and no data. The server has the heap of {@code --memory 512m}, so two of a user's uploads have their memory, while
     * the others wait.
     */
    @Test
    @Tag(Tier.SYSTEM)
    void eachUploadWithItsMemoryGetsAWindowForAllItsBytes() throws Exception {
        int size = 4 << 20;
        int calls = 8;
        try (Closer opened = new Closer()) {
            String address = startServer(opened, "-Xmx240m");
            NamespaceClient client = NamespaceClient.connect(address, 1);
            opened.register(client);
            ServedMount.useStore(client, scratch.resolve("blobs"));
            Socket socket = new Socket(InetAddress.getLoopbackAddress(),
                    Integer.parseInt(address.replaceFirst(".*:", "")));
            opened.register(socket);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            writeFrame(out, Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
            List<BlobId> blobs = client.contents().beginUploads(MOUNT, 0, calls, 0).blobs();
            for (int i = 0; i < calls; i++) {
                startUpload(out, 2 * i + 1, blobs.get(i), size);
            }

            DataInputStream in = new DataInputStream(socket.getInputStream());
            long[] windows = new long[2 * calls];
            Arrays.fill(windows, 1 << 20);
            while (windows[0] < 2L * size || Arrays.stream(windows).skip(1).filter(bytes -> bytes > size).count() < 2) {
                int lengthAndType = in.readInt();
                in.skipNBytes(1);
                int stream = in.readInt();
                byte[] payload = in.readNBytes(lengthAndType >>> 8);
                assertNotEquals(Http2FrameTypes.HEADERS, (byte) lengthAndType, "a call has ended without its window");
                if ((byte) lengthAndType == Http2FrameTypes.WINDOW_UPDATE) {
                    windows[stream] += ByteBuffer.wrap(payload).getInt();
                }
            }
        }
    }

    /** Returns the gRPC address of a new process. */
    private String startServer(Closer opened, String... javaOptions) throws Exception {
        ChildProcess server = new ChildProcess(
                Jvm.nokv().with(javaOptions).command("server", "--data", scratch.resolve("data").toString(),
                        "--jdbc-port", "0", "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0"),
                scratch.resolve("log"));
        opened.register(server::terminate);
        return server.awaitLine("ready").replaceFirst(".*grpc=(\\S+).*", "$1");
    }

    private static void startUpload(DataOutputStream out, int stream, BlobId blob, int size) throws Exception {
        byte[] request = WriteBlobsRequest.newBuilder().setMount(MOUNT)
                .addUploads(WriteBlobsRequest.Upload.newBuilder().setBlob(WireContents.blob(blob)).setDataBytes(size))
                .build().toByteArray();
        ByteBuf headers = Unpooled.buffer();
        new DefaultHttp2HeadersEncoder().encodeHeaders(stream,
                new DefaultHttp2Headers().method("POST").scheme("http").authority("localhost")
                        .path("/" + Rpc.WRITE_BLOBS.method().getFullMethodName())
                        .add("content-type", "application/grpc").add("te", "trailers"),
                headers);
        writeFrame(out, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(headers));
        writeFrame(out, Http2FrameTypes.DATA, 0, stream,
                ByteBuffer.allocate(5 + request.length).put((byte) 0).putInt(request.length).put(request).array());
    }

    private static void writeFrame(DataOutputStream out, byte type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    /** The stalled calls announce more bytes than the server's heap has. */
    @Test
    @Tag(Tier.SYSTEM)
    void stalledUploadsEndAndReleaseTheirMemory() throws Exception {
        try (Closer opened = new Closer()) {
            String address = startServer(opened, "-Xmx160m", "-XX:+ExitOnOutOfMemoryError", "-Dnokv.stallMillis=2000");
            NamespaceClient client = NamespaceClient.connect(address, 1);
            opened.register(client);
            ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
            opened.register(channel::shutdownNow);
            ServedMount.useStore(client, scratch.resolve("blobs"));
            Queue<Reason> ends = new ConcurrentLinkedQueue<>();
            for (BlobId blob : client.contents().beginUploads(MOUNT, 0, STALLED_CALLS, 0).blobs()) {
                ClientCall<WriteBlobsRequest, BlobsResponse> call = channel.newCall(Rpc.WRITE_BLOBS.method(),
                        CallOptions.DEFAULT);
                call.start(new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(WireErrors.exception(status, trailers).reason());
                    }
                }, new Metadata());
                call.sendMessage(WriteBlobsRequest.newBuilder().setMount(MOUNT).addUploads(
                        WriteBlobsRequest.Upload.newBuilder().setBlob(WireContents.blob(blob))
                                .setDataBytes(BlobTransfers.MAX_BYTES))
                        .build());
            }
            long file = newFile(client);
            Await.until("the end of the stalled calls", () -> ends.size() == STALLED_CALLS);
            assertEquals(Set.of(Reason.TIMEOUT, Reason.OVERLOADED), Set.copyOf(ends));
            try (MountContents contents = MountContents.open(client, MOUNT, ServedMount.SERVED)) {
                try (FileAppender out = contents.append(file)) {
                    out.write(bytes(30 << 20));
                }
                assertArrayEquals(bytes(30 << 20), contents.readAll(file, 0));
            }
        }
    }
}
