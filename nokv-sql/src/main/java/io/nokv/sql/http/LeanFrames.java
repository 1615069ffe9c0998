package io.nokv.sql.http;

import io.nokv.jdbc.wire.WireWriter;
import io.nokv.sql.avatica.EncodedSignature;
import java.math.BigDecimal;
import java.util.List;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.proto.Common;
import org.apache.calcite.avatica.proto.Responses;
import org.apache.calcite.avatica.remote.Service;

/**
 * Writes answers that carry rows without building protobuf objects, each value once: Avatica's own translation writes
 * every scalar twice, for clients older than 1.5 of 2015. The stock client decodes the same rows from both.
 *
 * <p>
 * Field numbers are those of Avatica's common.proto and responses.proto; the tests decode what is written here with
 * Avatica's parser.
 */
final class LeanFrames {
    private LeanFrames() {}

    /** Whether every result of it has rows, or only a count. */
    static boolean suits(Service.ExecuteResponse response) {
        if (response.missingStatement || response.results == null || response.rpcMetadata != null) {
            return false;
        }
        for (Service.ResultSetResponse r : response.results) {
            if ((r.firstFrame == null) != (r.signature == null) || r.rpcMetadata != null) {
                return false;
            }
        }
        return true;
    }

    static byte[] encode(Service.FetchResponse response) {
        WireWriter out = new WireWriter();
        int message = out.beginEnvelope(Responses.FetchResponse.class);
        frame(out, 1, response.frame);
        out.end(message);
        return out.toBytes();
    }

    static byte[] encode(Service.ExecuteResponse response) {
        WireWriter out = new WireWriter();
        int message = out.beginEnvelope(Responses.ExecuteResponse.class);
        for (Service.ResultSetResponse r : response.results) {
            int result = out.begin(1);
            out.text(1, r.connectionId);
            out.varint(2, Integer.toUnsignedLong(r.statementId));
            out.varint(3, r.ownStatement ? 1 : 0);
            if (r.firstFrame != null) {
                out.bytes(4, EncodedSignature.bytesOf(r.signature));
                frame(out, 5, r.firstFrame);
            }
            out.varint(6, r.updateCount);
            out.end(result);
        }
        out.end(message);
        return out.toBytes();
    }

    private static void frame(WireWriter out, int field, Meta.Frame frame) {
        int message = out.begin(field);
        out.varint(1, frame.offset);
        out.varint(2, frame.done ? 1 : 0);
        for (Object row : frame.rows) {
            row(out, (List<?>) row);
        }
        out.end(message);
    }

    private static void row(WireWriter out, List<?> cells) {
        int row = out.begin(3);
        for (int i = 0; i < cells.size(); i++) {
            int column = out.begin(1);
            int value = out.begin(4);
            value(out, cells.get(i));
            out.end(value);
            out.end(column);
        }
        out.end(row);
    }

    private static void value(WireWriter out, Object cell) {
        if (cell instanceof String text) {
            out.varint(1, Common.Rep.STRING_VALUE);
            out.text(3, text);
            return;
        }
        switch (cell) {
            case null -> {
                out.varint(1, Common.Rep.NULL_VALUE);
                out.varint(7, 1);
            }
            case Long l -> {
                out.varint(1, Common.Rep.LONG_VALUE);
                out.zigZag(4, l);
            }
            case Integer i -> {
                out.varint(1, Common.Rep.INTEGER_VALUE);
                out.zigZag(4, i);
            }
            case Short s -> {
                out.varint(1, Common.Rep.SHORT_VALUE);
                out.zigZag(4, s);
            }
            case BigDecimal d -> {
                out.varint(1, Common.Rep.BIG_DECIMAL_VALUE);
                out.text(3, d.toString());
            }
            case Boolean b -> {
                out.varint(1, Common.Rep.BOOLEAN_VALUE);
                out.varint(2, b ? 1 : 0);
            }
            case Double d -> {
                out.varint(1, Common.Rep.DOUBLE_VALUE);
                out.fixed64(6, d);
            }
            case byte[] b -> {
                out.varint(1, Common.Rep.BYTE_STRING_VALUE);
                out.bytes(5, b);
            }
            default -> throw new IllegalStateException(
                    "cannot encode a JDBC result value of class " + cell.getClass().getSimpleName());
        }
    }
}
