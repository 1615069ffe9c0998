package io.nokv.benchmark.files;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.SocketFactory;

/** A minimal S3 client on one loopback connection, which leaves the CPU to the server. It signs the headers, and not the payload. Keys need no escaping. */
final class S3Connection implements AutoCloseable {
    static final int MAX_KEYS = 1_000;
    private static final String BUCKET = "/objects";
    private static final String SIGNED_HEADERS = "host;x-amz-content-sha256;x-amz-date";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
            .withZone(ZoneOffset.UTC);
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final byte[] NO_BODY = {};

    record Endpoint(int port, String accessKey, String secretKey) {
        void createBucket() throws IOException {
            try (S3Connection connection = new S3Connection(this)) {
                connection.send("PUT", BUCKET, "", NO_BODY, 0);
                connection.receive(OutputStream.nullOutputStream());
            }
        }
    }

    private final Endpoint endpoint;
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final byte[] buffer = new byte[128 << 10];

    S3Connection(Endpoint endpoint) throws IOException {
        this(endpoint, SocketFactory.getDefault());
    }

    S3Connection(Endpoint endpoint, SocketFactory sockets) throws IOException {
        this.endpoint = endpoint;
        socket = sockets.createSocket(InetAddress.getLoopbackAddress(), endpoint.port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    void put(String key, byte[] bytes, int length) throws IOException {
        send("PUT", BUCKET + "/" + key, "", bytes, length);
        receive(OutputStream.nullOutputStream());
    }

    /** Reads an object, and returns its size. */
    long get(String key) throws IOException {
        send("GET", BUCKET + "/" + key, "", NO_BODY, 0);
        return receive(OutputStream.nullOutputStream());
    }

    /** Returns the number of keys on the first page. */
    int list(String prefix) throws IOException {
        send("GET", BUCKET, "list-type=2&prefix=" + prefix.replace("/", "%2F"), NO_BODY, 0);
        return receiveAndCount("<Contents>");
    }

    /** Returns the number of deleted keys. */
    int delete(List<String> keys) throws IOException {
        byte[] body = bytes(keys.stream().map(key -> "<Object><Key>" + key + "</Key></Object>")
                .collect(Collectors.joining("", "<Delete>", "</Delete>")));
        send("POST", BUCKET, "delete=", body, body.length);
        return receiveAndCount("<Deleted>");
    }

    private void send(String method, String path, String query, byte[] body, int length) throws IOException {
        String now = TIME.format(Instant.now());
        String headers = "host:127.0.0.1:" + endpoint.port + "\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:"
                + now + "\n";
        try {
            headers += authorization(now,
                    String.join("\n", method, path, query, headers, SIGNED_HEADERS, "UNSIGNED-PAYLOAD"));
            if (method.equals("POST")) {
                headers += "content-md5:"
                        + Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(body)) + "\n";
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot sign a request", e);
        }
        out.write(bytes((method + " " + path + (query.isEmpty() ? "" : "?") + query + " HTTP/1.1\n" + headers
                + "content-length:" + length + "\n\n").replace("\n", "\r\n")));
        out.write(body, 0, length);
        out.flush();
    }

    private String authorization(String now, String canonicalRequest) throws GeneralSecurityException {
        List<String> parts = new ArrayList<>(List.of(now.substring(0, 8), MinioServer.REGION, "s3", "aws4_request"));
        String scope = String.join("/", parts);
        parts.add(String.join("\n", "AWS4-HMAC-SHA256", now, scope,
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes(canonicalRequest)))));
        Mac mac = Mac.getInstance("HmacSHA256");
        byte[] signature = bytes("AWS4" + endpoint.secretKey);
        for (String part : parts) {
            mac.init(new SecretKeySpec(signature, mac.getAlgorithm()));
            signature = mac.doFinal(bytes(part));
        }
        return "authorization:AWS4-HMAC-SHA256 Credential=" + endpoint.accessKey + "/" + scope + ", SignedHeaders="
                + SIGNED_HEADERS + ", Signature=" + HexFormat.of().formatHex(signature) + "\n";
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private int receiveAndCount(String tag) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        receive(body);
        return body.toString(StandardCharsets.UTF_8).split(tag, -1).length - 1;
    }

    /** Reads a successful response, and returns the size of its body. */
    private long receive(OutputStream body) throws IOException {
        String status = line();
        if (status.startsWith("http/1.1 200")) {
            return readHeadersAndBody(body);
        }
        ByteArrayOutputStream error = new ByteArrayOutputStream();
        readHeadersAndBody(error);
        throw new IOException("a request failed with " + status + ": " + error.toString(StandardCharsets.UTF_8));
    }

    private long readHeadersAndBody(OutputStream body) throws IOException {
        long length = 0;
        boolean hasChunks = false;
        for (String header = line(); !header.isEmpty(); header = line()) {
            hasChunks |= header.startsWith("transfer-encoding:");
            if (header.startsWith("content-length:")) {
                length = Long.parseLong(header.substring(header.indexOf(':') + 1).strip());
            }
        }
        copy(length, body);
        while (hasChunks) {
            long chunk = Long.parseLong(line(), 16);
            copy(chunk, body);
            line();
            length += chunk;
            hasChunks = chunk > 0;
        }
        return length;
    }

    private void copy(long length, OutputStream body) throws IOException {
        for (long left = length; left > 0; left -= buffer.length) {
            int count = (int) Math.min(left, buffer.length);
            in.readFully(buffer, 0, count);
            body.write(buffer, 0, count);
        }
    }

    /** Returns the next line in lower case. */
    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            line.append(Character.toLowerCase((char) next));
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
