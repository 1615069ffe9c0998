package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.nokv.system.clients.Login;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** A minimal client of PostgreSQL's extended query protocol, which shows the types and bytes that a driver would hide. */
final class WireClient implements AutoCloseable {
    /** A parameter's declared type, which is 0 to have it inferred, and its value, which is null for NULL. */
    record Bound(int oid, boolean binary, ByteBuffer value) {}

    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final String SCRAM_FIRST = "n=,r=abcdefghijklmnopqrstuvwx";

    private final Socket socket;
    private final DataInputStream in;
    private final ByteBuffer out = ByteBuffer.allocate(1 << 16);
    private boolean binaryResults;
    private String tag = "";

    /** Connects on the loopback address. {@code startup} has the user, the database and the settings. */
    WireClient(int port, Map<String, String> startup) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out.putInt(0).putInt(3 << 16);
        startup.forEach((name, value) -> text(name).put(name(value)));
        out.put((byte) 0).putInt(0, out.position());
        flush();
        Result login = receive();
        if (login.failed()) {
            throw new IOException(login.toString());
        }
    }

    private static byte[] name(String text) {
        return (text + '\0').getBytes(StandardCharsets.UTF_8);
    }

    private ByteBuffer text(String text) {
        return out.put(name(text));
    }

    private void message(char type, Runnable body) {
        int start = out.put((byte) type).position();
        out.putInt(0);
        body.run();
        out.putInt(start, out.position() - start);
    }

    private void flush() throws IOException {
        socket.getOutputStream().write(out.array(), 0, out.position());
        out.clear();
    }

    /** Sends a statement. {@link #receive} returns its result. */
    void send(String sql, List<Bound> parameters, boolean binary) throws IOException {
        binaryResults = binary;
        message('P', () -> {
            text("").put(name(sql)).putShort((short) parameters.size());
            parameters.forEach(parameter -> out.putInt(parameter.oid()));
        });
        message('D', () -> text("S"));
        message('B', () -> {
            text("").put(name("")).putShort((short) parameters.size());
            parameters.forEach(parameter -> out.putShort((short) (parameter.binary() ? 1 : 0)));
            out.putShort((short) parameters.size());
            for (Bound parameter : parameters) {
                if (parameter.value() == null) {
                    out.putInt(-1);
                } else {
                    out.putInt(parameter.value().remaining()).put(parameter.value().duplicate());
                }
            }
            out.putShort((short) 1).putShort((short) (binary ? 1 : 0));
        });
        message('E', () -> text("").putInt(0));
        message('S', () -> {});
        flush();
    }

    Result receive() throws IOException {
        List<Integer> types = new ArrayList<>();
        List<Integer> parameters = new ArrayList<>();
        List<List<String>> rows = new ArrayList<>();
        Map<Character, String> error = new HashMap<>();
        while (!"FATAL".equals(error.get('S'))) {
            byte type = in.readByte();
            ByteBuffer body = ByteBuffer.wrap(in.readNBytes(in.readInt() - 4));
            if (type == 'Z') {
                break;
            }
            switch (type) {
                case 'R' -> authenticate(body.getInt(), StandardCharsets.UTF_8.decode(body).toString());
                case 't' -> IntStream.range(0, body.getShort()).forEach(_ -> parameters.add(body.getInt()));
                case 'T' -> IntStream.range(0, body.getShort()).forEach(_ -> {
                    readText(body);
                    types.add(body.getInt(body.position() + 6));
                    body.position(body.position() + 18);
                });
                case 'D' -> rows.add(IntStream.range(0, body.getShort()).mapToObj(_ -> readValue(body)).toList());
                case 'C' -> tag = readText(body);
                case 'E' -> {
                    for (byte field = body.get(); field != 0; field = body.get()) {
                        error.put((char) field, readText(body));
                    }
                }
                default -> {
                    // The other messages carry no part of the result.
                }
            }
        }
        return error.isEmpty()
                ? new Result(types, parameters, rows, null, null)
                : Result.failure(error.get('C'), error.get('M'));
    }

    /** Responds to a step of SCRAM-SHA-256 with the password of a {@link Login}. */
    private void authenticate(int step, String challenge) throws IOException {
        if (step == SASL) {
            byte[] first = ("n,," + SCRAM_FIRST).getBytes(StandardCharsets.UTF_8);
            message('p', () -> text("SCRAM-SHA-256").putInt(first.length).put(first));
        } else if (step == SASL_CONTINUE) {
            message('p', () -> out.put(assertDoesNotThrow(() -> proof(challenge)).getBytes(StandardCharsets.UTF_8)));
        }
        flush();
    }

    private static String proof(String challenge) throws GeneralSecurityException {
        String[] fields = challenge.split(",.=", -1);
        byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(new PBEKeySpec(
                Login.PASSWORD.toCharArray(), Base64.getDecoder().decode(fields[1]), Integer.parseInt(fields[2]), 256))
                .getEncoded();
        byte[] key = hmac(salted, "Client Key");
        String response = "c=biws," + fields[0];
        byte[] proof = hmac(MessageDigest.getInstance("SHA-256").digest(key),
                String.join(",", SCRAM_FIRST, challenge, response));
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= key[i];
        }
        return response + ",p=" + Base64.getEncoder().encodeToString(proof);
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the command tag of the last statement that succeeded. */
    String tag() {
        return tag;
    }

    private static String readText(ByteBuffer body) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (byte b = body.get(); b != 0; b = body.get()) {
            text.write(b);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    private String readValue(ByteBuffer body) {
        int length = body.getInt();
        if (length < 0) {
            return null;
        }
        byte[] value = new byte[length];
        body.get(value);
        return binaryResults ? HexFormat.of().formatHex(value) : new String(value, StandardCharsets.UTF_8);
    }

    /** Runs a statement that must succeed. */
    Result run(String sql, boolean binary) throws IOException {
        send(sql, List.of(), binary);
        Result result = receive();
        if (result.failed()) {
            throw new IOException(sql + ": " + result);
        }
        return result;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
