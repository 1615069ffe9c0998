package io.nokv.fsmeta.client;

import io.grpc.ClientCall;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.CopyDatabaseRequest;
import io.nokv.proto.fsmeta.v1.CopyDatabaseResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A copy over the network. */
final class RemoteCopy implements DatabaseCopy {
    private final ClientCall<CopyDatabaseRequest, CopyDatabaseResponse> call;
    private final AnswerReader<CopyDatabaseResponse> answers;
    private final List<File> files = new ArrayList<>();
    private String layout;
    private long version;

    private RemoteCopy(ClientCall<CopyDatabaseRequest, CopyDatabaseResponse> call) {
        this.call = call;
        this.answers = AnswerReader.start(call, "the copy");
    }

    /** Returns when the server has made the copy. */
    static RemoteCopy open(RetryScheduler retries) {
        RemoteCopy copy = new RemoteCopy(retries.newCall(Rpc.COPY_DATABASE.method()));
        boolean complete = false;
        try {
            copy.list();
            complete = true;
            return copy;
        } finally {
            if (!complete) {
                copy.close();
            }
        }
    }

    private void list() {
        boolean more = true;
        while (more) {
            CopyDatabaseResponse.Files some = next().getFiles();
            layout = some.getLayout();
            version = some.getVersion();
            some.getFilesList().forEach(file -> files.add(new File(file.getName(), file.getBytes(),
                    file.getChecksum())));
            more = some.getMore();
        }
        removeStamp();
    }

    /** Drops the {@linkplain DatabaseCopy#REAL_CURRENT stamp} that a server of 0.9.0 sends. The remaining files keep their indexes. */
    private void removeStamp() {
        for (int i = 0; i < files.size(); i++) {
            File file = files.get(i);
            if (file.name().startsWith(REAL_CURRENT)) {
                layout = "nokv " + file.name().substring(REAL_CURRENT.length());
                files.subList(i, files.size()).clear();
                files.add(new File("CURRENT", file.bytes(), file.checksum()));
            }
        }
    }

    private CopyDatabaseResponse next() {
        CopyDatabaseResponse response = answers.next();
        if (response == null) {
            throw new NamespaceException(Reason.CLOSED,
                    "the server ended the copy stream before the backup was complete; repeat the backup");
        }
        return response;
    }

    @Override
    public String layout() {
        return layout;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public List<File> files() {
        return List.copyOf(files);
    }

    @Override
    public void read(File file, Consumer<ByteBuffer> next) {
        call.sendMessage(CopyDatabaseRequest.newBuilder().setFile(files.indexOf(file)).build());
        for (long left = file.bytes(); left > 0;) {
            ByteBuffer content = next().getContent().asReadOnlyByteBuffer();
            left -= content.remaining();
            next.accept(content);
        }
    }

    @Override
    public void close() {
        call.cancel("the copy was closed", null);
    }
}
