package io.nokv.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.grpc.wire.PackedEntries;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The connections of the user to one server. Every response, including a failure, is returned as text. */
final class UserConnection implements AutoCloseable {
    /** The beginning of the text of a failure. */
    static final String FAILED = "failed: ";

    final SqlSession session;
    private final TwinServer server;
    private final String authorization;
    /** One stream for the whole round; null until it is used. */
    private Call pipeline;

    UserConnection(TwinServer server, TwinRound round) {
        this.server = server;
        authorization = "Basic " + Base64.getEncoder()
                .encodeToString((round.user + ":" + TwinRound.PASSWORD).getBytes(StandardCharsets.UTF_8));
        String principal = server.clients.console().logins().user(new Caller(true, null, authorization));
        session = server.sql.open(new SqlEngine.SessionOptions(round.mount, round.user, principal, ZoneOffset.UTC));
    }

    /** A gRPC call of any kind. */
    private final class Call extends ClientCall.Listener<Message> {
        private final ClientCall<Message, Message> call;
        /** Messages, and at last the text of the status. */
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

        Call(MethodDescriptor method) {
            call = server.channel.newCall(io.grpc.MethodDescriptor
                    .newBuilder(marshaller(method.getInputType()), marshaller(method.getOutputType()))
                    .setType(MethodType.UNKNOWN)
                    .setFullMethodName(method.getService().getFullName() + "/" + method.getName()).build(),
                    CallOptions.DEFAULT);
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
            call.start(this, headers);
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(Message message) {
            received.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            received.add(status.isOk() ? "" : FAILED + status.getCode() + " " + status.getDescription());
        }

        Object next() throws InterruptedException {
            return Objects.requireNonNull(received.poll(5, TimeUnit.MINUTES), "the server does not respond");
        }
    }

    private static io.grpc.MethodDescriptor.Marshaller<Message> marshaller(Descriptor type) {
        return ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(type));
    }

    private static String text(Message message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(unpacked(message));
    }

    /** Replaces packed directory entries by their text, so that their versions are compared like all others. */
    private static Message unpacked(Message message) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (field.getName().equals("packed_entries")) {
                result.setField(field,
                        ByteString.copyFromUtf8(PackedEntries.decode(Namespace.ROOT_INODE, (ByteString) value)
                                .stream().map(entry -> text(WireValues.pageEntry(entry))).toList().toString()));
            } else if (value instanceof Message nested) {
                result.setField(field, unpacked(nested));
            } else if (value instanceof List<?> items) {
                result.setField(field,
                        items.stream().map(item -> item instanceof Message nested ? unpacked(nested) : item).toList());
            }
        });
        return result.build();
    }

    /** Sends one request and returns the responses until the call ends, or until a watch has caught up. */
    String rpc(MethodDescriptor method, Message request) throws InterruptedException {
        Call call = new Call(method);
        call.call.sendMessage(request);
        if (!method.isClientStreaming() || method.getName().contains("Blob")) {
            call.call.halfClose();
        }
        StringBuilder all = new StringBuilder();
        for (Object next = call.next();; next = call.next()) {
            if (!(next instanceof Message message)) {
                return next + all.toString();
            }
            String text = text(message);
            if (!method.getName().matches("Watch.*|SnapshotDiff")) {
                // How often a long call reports its progress depends on time.
                all.setLength(0);
            }
            all.append(text);
            if ((method.getName().startsWith("Watch") && text.matches(".*\\b(progress|end) \\{.*"))
                    || method.getName().startsWith("Copy")) {
                call.call.cancel("complete", null);
                return all.toString();
            }
        }
    }

    /** Sends a request with one call on the open pipeline. */
    String pipeline(MethodDescriptor method, Message request) throws InterruptedException {
        pipeline = pipeline == null ? new Call(method) : pipeline;
        pipeline.call.sendMessage(request);
        Object next = pipeline.next();
        if (next instanceof Message message) {
            return text(message);
        }
        pipeline = null;
        return next.toString();
    }

    /** Returns one line for each row, or the update count. */
    String sql(String text, List<Object> parameters) {
        StringJoiner rows = new StringJoiner("\n");
        try {
            PreparedSql statement = session.prepare(text);
            try (SqlResult result = session.execute(statement, parameters, 1, 0, 0)) {
                if (!statement.returnsRows()) {
                    return "changed " + result.updateCount();
                }
                for (Object[] row = result.next(); row != null; row = result.next()) {
                    rows.add(Arrays.deepToString(row));
                }
                return rows.toString();
            }
        } catch (SqlFailure e) {
            return FAILED + e.sqlState() + " " + e.getMessage() + rows;
        }
    }

    String http(String method, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI
                .create("http://127.0.0.1:" + server.http.address().getPort() + path).toURL()
                .openConnection(Proxy.NO_PROXY);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(method);
        connection.setRequestProperty("Authorization", authorization);
        connection.setRequestProperty("X-NoKV-Console", "1");
        int status = connection.getResponseCode();
        try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return (status < 400 ? "" : FAILED + status + " ")
                    + (body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        session.close();
        if (pipeline != null) {
            pipeline.call.cancel("the round is over", null);
        }
    }
}
