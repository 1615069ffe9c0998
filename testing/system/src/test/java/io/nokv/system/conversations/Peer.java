package io.nokv.system.conversations;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** A connection to either server. It sends messages, and records the parts of the responses that must be equal. */
final class Peer implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = Integer.getInteger("nokv.responseMillis", 60_000);

    private final Socket socket;
    private final DataInputStream in;
    /** Whether the server discards messages until Sync. */
    private boolean skipping;
    private char status = 'I';

    /** Logs in. {@code parameters} has the names and values of the startup message in turn. */
    Peer(int port, List<String> parameters) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        byte[] body = (String.join("\0", parameters) + "\0\0").getBytes(UTF_8);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(8 + body.length).putInt(8 + body.length).putInt(3 << 16).put(body).array());
        List<String> responses = new ArrayList<>();
        if (readUntil("ZE", responses) == 'E') {
            socket.close();
            throw new IOException("the startup message " + parameters + " was rejected: " + responses);
        }
    }

    /** Returns the transaction status of the last ReadyForQuery. */
    char status() {
        return status;
    }

    boolean isSkipping() {
        return skipping;
    }

    /** Sends the messages in one packet. The last one must make the server flush. */
    void send(List<Message> messages) throws IOException {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        messages.forEach(message -> packet.writeBytes(message.bytes()));
        socket.getOutputStream().write(packet.toByteArray());
    }

    /** Reads the responses to messages that were sent. */
    List<String> receive(List<Message> messages) throws IOException {
        List<String> responses = new ArrayList<>();
        try {
            for (Message message : messages) {
                skipping &= message.type() != 'S';
                String last = switch (message.type()) {
                    case 'Q', 'S' -> "Z";
                    case 'P', 'B', 'C' -> "123E";
                    case 'D' -> "TnE";
                    case 'E' -> "CsIE";
                    default -> "";
                };
                if (!skipping && !last.isEmpty()) {
                    skipping = readUntil(last, responses) == 'E';
                }
            }
        } catch (SocketTimeoutException _) {
            responses.add("no response");
        } catch (EOFException _) {
            responses.add("connection closed");
        }
        return responses;
    }

    List<String> query(String sql) throws IOException {
        List<Message> query = List.of(Message.query(sql));
        send(query);
        return receive(query);
    }

    /** Reads up to a message of one of the types, and returns its type. The order of ParameterStatus messages is not specified. */
    private char readUntil(String types, List<String> responses) throws IOException {
        TreeSet<String> parameters = new TreeSet<>();
        while (true) {
            char type = (char) in.readUnsignedByte();
            byte[] body = in.readNBytes(in.readInt() - 4);
            if (type == 'S') {
                parameters.add("S " + printable(body));
                continue;
            }
            responses.addAll(parameters);
            parameters.clear();
            String response = (type + " " + content(type, body)).strip();
            // Allowed: protocol-details
            // PostgreSQL's internal warning "skipping cleanup for portal", at a rollback with a portal that never ran.
            if (!response.equals("N 01000")) {
                responses.add(response);
            }
            if (types.indexOf(type) >= 0) {
                return type;
            }
        }
    }

    private String content(char type, byte[] body) {
        ByteBuffer fields = ByteBuffer.wrap(body);
        return switch (type) {
            case 'E', 'N' -> {
                String field = text(fields);
                while (!field.startsWith("C")) {
                    field = text(fields);
                }
                yield field.substring(1);
            }
            case 'T' -> {
                List<String> columns = new ArrayList<>();
                for (int left = fields.getShort(); left > 0; left--) {
                    // The table, the type and its modifier are the catalog's, not the protocol's.
                    columns.add(
                            text(fields) + (fields.position(fields.position() + 16).getShort() == 1 ? " binary" : ""));
                }
                yield columns.toString();
            }
            case 't' -> Short.toString(fields.getShort());
            case 'C' -> text(fields);
            case 'Z' -> {
                status = (char) body[0];
                yield String.valueOf(status);
            }
            default -> printable(body);
        };
    }

    private static String text(ByteBuffer fields) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (byte next = fields.get(); next != 0; next = fields.get()) {
            text.write(next);
        }
        return text.toString(UTF_8);
    }

    static String printable(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte each : bytes) {
            text.append(each >= ' ' && each < 127 ? String.valueOf((char) each) : "<" + (each & 0xFF) + ">");
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
