package io.nokv.system.conversations;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/** A frontend message, with a readable form for failure reports. */
final class Message {
    static final Message FLUSH = new Message('H', "Flush");
    static final Message SYNC = new Message('S', "Sync");
    static final Message COPY_DONE = new Message('c', "CopyDone");
    static final Message COPY_FAIL = new Message('f', "CopyFail").text("the client gives up");

    private final char type;
    private final String description;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    private Message(char type, String description) {
        this.type = type;
        this.description = description.replace("\r", "<CR>").replace("\n", "<LF>");
    }

    static Message query(String sql) {
        return new Message('Q', "Query: " + sql).text(sql);
    }

    static Message parse(String name, String sql) {
        return new Message('P', "Parse '" + name + "': " + sql).text(name).text(sql).int16(0);
    }

    static Message bind(String portal, String statement, List<String> values, boolean binaryResults) {
        Message bind = new Message('B',
                "Bind '" + portal + "' to '" + statement + "' " + values + (binaryResults ? " binary" : ""))
                .text(portal).text(statement).int16(0).int16(values.size());
        for (String value : values) {
            byte[] bytes = value.getBytes(UTF_8);
            bind.int32(bytes.length).body.writeBytes(bytes);
        }
        return bind.int16(1).int16(binaryResults ? 1 : 0);
    }

    /** Creates a Describe message. {@code kind} is S for a statement and P for a portal. */
    static Message describe(char kind, String name) {
        return new Message('D', "Describe " + kind + " '" + name + "'").text(kind + name);
    }

    static Message execute(String portal, int maxRows) {
        return new Message('E', "Execute '" + portal + "' " + maxRows).text(portal).int32(maxRows);
    }

    static Message close(char kind, String name) {
        return new Message('C', "Close " + kind + " '" + name + "'").text(kind + name);
    }

    static Message copyData(byte[] data) {
        Message message = new Message('d', "CopyData: " + Peer.printable(data));
        message.body.writeBytes(data);
        return message;
    }

    private Message text(String text) {
        body.writeBytes(text.getBytes(UTF_8));
        body.write(0);
        return this;
    }

    private Message int16(int value) {
        body.writeBytes(ByteBuffer.allocate(2).putShort((short) value).array());
        return this;
    }

    private Message int32(int value) {
        body.writeBytes(ByteBuffer.allocate(4).putInt(value).array());
        return this;
    }

    char type() {
        return type;
    }

    byte[] bytes() {
        return ByteBuffer.allocate(5 + body.size()).put((byte) type).putInt(4 + body.size()).put(body.toByteArray())
                .array();
    }

    @Override
    public String toString() {
        return description;
    }
}
