package io.nokv.fsmeta.grpc;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.DialogueStream.Client;
import io.nokv.proto.fsmeta.v1.CopyClusterRequest;
import io.nokv.proto.fsmeta.v1.CopyClusterResponse;
import io.nokv.proto.fsmeta.v1.CopyDatabaseRequest;
import io.nokv.proto.fsmeta.v1.CopyDatabaseResponse;
import java.util.List;

/** The handlers of the streams for backups. A copy is released when its stream ends, however it does. */
record CopyDialogues(Namespace namespace) {
    private static final int FILES_PER_MESSAGE = 10_000;
    private static final int CHUNK_BYTES = 256 << 10;

    /** Serves CopyDatabase. */
    void files(Client<CopyDatabaseRequest, CopyDatabaseResponse> client) throws InterruptedException {
        try (DatabaseCopy copy = namespace.copyDatabase()) {
            List<DatabaseCopy.File> files = copy.files();
            list(copy, client);
            client.serve(request -> {
                long file = Integer.toUnsignedLong(request.getFile());
                if (file >= files.size()) {
                    throw new NamespaceException(Reason.INVALID_ARGUMENT,
                            "invalid backup request: file index " + file + " is out of range; the database copy has "
                                    + files.size() + " files");
                }
                copy.read(files.get((int) file), content -> client
                        .send(CopyDatabaseResponse.newBuilder().setContent(ByteString.copyFrom(content)).build()));
            });
        }
    }

    private static void list(DatabaseCopy copy, Client<CopyDatabaseRequest, CopyDatabaseResponse> client) {
        List<DatabaseCopy.File> files = copy.files();
        int from = 0;
        do {
            int to = Math.min(files.size(), from + FILES_PER_MESSAGE);
            CopyDatabaseResponse.Files.Builder some = CopyDatabaseResponse.Files.newBuilder().setVersion(copy.version())
                    .setLayout(copy.layout()).setMore(to < files.size());
            files.subList(from, to).forEach(file -> some.addFiles(CopyDatabaseResponse.File.newBuilder()
                    .setName(file.name()).setBytes(file.bytes()).setChecksum(file.checksum())));
            client.send(CopyDatabaseResponse.newBuilder().setFiles(some).build());
            from = to;
        } while (from < files.size());
    }

    /** Serves CopyCluster. */
    void rows(Client<CopyClusterRequest, CopyClusterResponse> client) throws InterruptedException {
        try (ClusterCopy copy = namespace.copyCluster()) {
            send(copy.header(), client);
            client.serve(request -> send(copy.read(request.getPages().toByteArray()), client));
        }
    }

    private static void send(byte[] content, Client<CopyClusterRequest, CopyClusterResponse> client) {
        int from = 0;
        do {
            int to = Math.min(content.length, from + CHUNK_BYTES);
            client.send(CopyClusterResponse.newBuilder().setContent(ByteString.copyFrom(content, from, to - from))
                    .setMore(to < content.length).build());
            from = to;
        } while (from < content.length);
    }
}
