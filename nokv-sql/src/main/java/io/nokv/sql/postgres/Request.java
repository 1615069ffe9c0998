package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import java.util.ArrayList;
import java.util.List;

/** What a client that was let in asks for. */
sealed interface Request {
    /** Statements as text, with ';' between them. */
    record Query(String sql) implements Request {}

    /** @param types OIDs of the parameters, 0 for those that the server is to find out */
    record Parse(String name, String sql, int[] types) implements Request {}

    /** @param binary one for each value; @param binaryResults none, one for all columns, or one for each */
    record Bind(String portal, String statement, List<byte[]> values, boolean[] binary, boolean[] binaryResults)
            implements
                Request {}

    /** @param portal whether it is a portal and no statement */
    record Describe(boolean portal, String name) implements Request {}

    /** @param maxRows 0: all */
    record Execute(String portal, int maxRows) implements Request {}

    /** @param portal whether it is a portal and no statement */
    record Close(boolean portal, String name) implements Request {}

    /** Answers are wanted now. */
    record Flush() implements Request {}

    /** The end of statements that belong together. */
    record Sync() implements Request {}

    record Terminate() implements Request {}

    /** A piece of what COPY FROM STDIN reads, cut anywhere. */
    record CopyData(byte[] data) implements Request {}

    /** A CopyData message that the server could not receive. */
    record RejectedCopyData(SqlFailure failure) implements Request {}

    /** The end of the data. */
    record CopyDone() implements Request {}

    /** The client gives up. @param why in its words */
    record CopyFail(String why) implements Request {}

    /**
     * A well-formed message that is too large or has invalid content, such as text that is not UTF-8.
     * It fails like a statement, and the connection stays open.
     *
     * @param simple whether it is a simple query
     */
    record Invalid(SqlFailure failure, boolean simple) implements Request {}

    /** 08P01 for what is none of them. */
    static Request of(Frame frame) {
        if (frame.rejection() instanceof SqlFailure rejection) {
            return frame.type() == 'd' ? new RejectedCopyData(rejection) : new Invalid(rejection, frame.type() == 'Q');
        }
        try {
            return read(frame);
        } catch (SqlFailure e) {
            if (!e.sqlState().startsWith("22")) {
                throw e;
            }
            return new Invalid(e, frame.type() == 'Q');
        }
    }

    private static Request read(Frame frame) {
        MessageReader in = new MessageReader(frame.body());
        Request request = switch (frame.type()) {
            case 'Q' -> new Query(in.text());
            case 'P' -> new Parse(in.text(), in.text(), types(in));
            case 'B' -> bind(in);
            case 'D' -> new Describe(isPortal(in), in.text());
            case 'E' -> new Execute(in.text(), in.int32());
            case 'C' -> new Close(isPortal(in), in.text());
            case 'H' -> new Flush();
            case 'S' -> new Sync();
            case 'X' -> new Terminate();
            case 'd' -> new CopyData(in.rest());
            case 'c' -> new CopyDone();
            case 'f' -> new CopyFail(in.text());
            case 'F' -> throw new SqlFailure("0A000", "NOT_SUPPORTED",
                    "fast-path function calls are not supported", null).withHint("use SELECT");
            default -> throw MessageReader.malformed("unexpected message type '" + frame.type() + "'");
        };
        in.end();
        return request;
    }

    private static int[] types(MessageReader in) {
        int[] types = new int[in.count(4)];
        for (int i = 0; i < types.length; i++) {
            types[i] = in.int32();
        }
        return types;
    }

    private static boolean isPortal(MessageReader in) {
        char what = in.letter();
        if (what != 'P' && what != 'S') {
            throw MessageReader.malformed("the target of a Describe or Close message must be 'P' (portal) or 'S'"
                    + " (statement), not '" + what + "'");
        }
        return what == 'P';
    }

    private static boolean[] formats(MessageReader in) {
        boolean[] binary = new boolean[in.count(2)];
        for (int i = 0; i < binary.length; i++) {
            int format = in.int16();
            if (format > 1) {
                throw new SqlFailure("22023", "INVALID_PARAMETER", "unsupported format code: " + format,
                        null);
            }
            binary[i] = format == 1;
        }
        return binary;
    }

    private static Bind bind(MessageReader in) {
        String portal = in.text();
        String statement = in.text();
        boolean[] formats = formats(in);
        int count = in.count(4);
        if (formats.length > 1 && formats.length != count) {
            throw MessageReader.malformed("bind message has " + formats.length + " parameter formats for " + count
                    + " parameters");
        }
        List<byte[]> values = new ArrayList<>(count);
        boolean[] binary = new boolean[count];
        for (int i = 0; i < count; i++) {
            binary[i] = isBinary(formats, i);
            values.add(in.value());
        }
        return new Bind(portal, statement, values, binary, formats(in));
    }

    /** @param formats none: text; one: for all */
    static boolean isBinary(boolean[] formats, int i) {
        return formats.length > 0 && formats[formats.length == 1 ? 0 : i];
    }
}
