package io.nokv.jdbc.wire;

import static io.nokv.jdbc.wire.WireReader.BYTES;
import static io.nokv.jdbc.wire.WireReader.FIXED64;
import static io.nokv.jdbc.wire.WireReader.VARINT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.calcite.avatica.ColumnMetaData.Rep;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.proto.Common;
import org.apache.calcite.avatica.proto.Requests;
import org.apache.calcite.avatica.remote.Service;
import org.apache.calcite.avatica.remote.TypedValue;
import org.jspecify.annotations.Nullable;

/**
 * The requests that execute statements. Avatica builds several objects for each parameter, and visits each twice to write it. The field numbers are
 * those of its {@code requests.proto} and {@code common.proto}. Rare values, and all other requests, are left to Avatica.
 */
public final class LeanRequests {
    private static final String EXECUTE = Requests.ExecuteRequest.class.getName();
    private static final String EXECUTE_TEXT = Requests.PrepareAndExecuteRequest.class.getName();
    private static final String EXECUTE_BATCH = Requests.ExecuteBatchRequest.class.getName();
    /** Decoding puts it in place of invalid bytes, which Avatica rejects. */
    private static final char REPLACEMENT = '\uFFFD';

    private LeanRequests() {}

    /** Returns null for a request that Avatica must write. */
    @SuppressWarnings("IfChainToSwitch") // Java 17 has no patterns in a switch.
    public static byte @Nullable [] write(Service.Request request) {
        WireWriter out = new WireWriter();
        if (request instanceof Service.ExecuteRequest execute) {
            write(out, execute);
        } else if (request instanceof Service.PrepareAndExecuteRequest text && text.sql != null) {
            write(out, text);
        } else if (request instanceof Service.ExecuteBatchRequest batch) {
            write(out, batch);
        } else {
            return null;
        }
        return out.toBytes();
    }

    private static void write(WireWriter out, Service.ExecuteRequest request) {
        int message = out.beginEnvelope(Requests.ExecuteRequest.class);
        int handle = out.begin(1);
        out.text(1, request.statementHandle.connectionId);
        out.varint(2, Integer.toUnsignedLong(request.statementHandle.id));
        if (request.statementHandle.signature != null) {
            out.bytes(3, request.statementHandle.signature.toProto().toByteArray());
        }
        out.end(handle);
        write(out, 2, request.parameterValues);
        out.varint(3, request.maxRowCount);
        out.varint(4, 1);
        out.varint(5, request.maxRowCount);
        out.end(message);
    }

    private static void write(WireWriter out, Service.PrepareAndExecuteRequest request) {
        int message = out.beginEnvelope(Requests.PrepareAndExecuteRequest.class);
        out.text(1, request.connectionId);
        out.text(2, request.sql);
        out.varint(3, request.maxRowCount);
        out.varint(4, Integer.toUnsignedLong(request.statementId));
        out.varint(5, request.maxRowCount);
        out.varint(6, request.maxRowsInFirstFrame);
        out.end(message);
    }

    private static void write(WireWriter out, Service.ExecuteBatchRequest request) {
        int message = out.beginEnvelope(Requests.ExecuteBatchRequest.class);
        out.text(1, request.connectionId);
        out.varint(2, Integer.toUnsignedLong(request.statementId));
        for (List<TypedValue> values : request.parameterValues) {
            int row = out.begin(3);
            write(out, 1, values);
            out.end(row);
        }
        out.end(message);
    }

    private static void write(WireWriter out, int field, List<TypedValue> values) {
        for (TypedValue typed : values) {
            if (typed.type == Rep.STRING && typed.value instanceof String text) {
                int value = beginValue(out, field, Common.Rep.STRING_VALUE);
                out.text(3, text);
                out.end(value);
            } else if ((typed.type == Rep.LONG || typed.type == Rep.INTEGER) && typed.value instanceof Number number) {
                int value = beginValue(out, field,
                        typed.type == Rep.LONG ? Common.Rep.LONG_VALUE : Common.Rep.INTEGER_VALUE);
                out.zigZag(4, number.longValue());
                out.end(value);
            } else if (typed.type == Rep.DOUBLE && typed.value instanceof Double number) {
                int value = beginValue(out, field, Common.Rep.DOUBLE_VALUE);
                out.fixed64(6, number);
                out.end(value);
            } else {
                out.bytes(field, typed.toProto().toByteArray());
            }
        }
    }

    private static int beginValue(WireWriter out, int field, int type) {
        int value = out.begin(field);
        out.varint(1, type);
        return value;
    }

    /** Returns null for a request that Avatica must read or reject. This method reads only the text of a statement's signature. */
    public static Service.@Nullable Request read(byte[] body) throws IOException {
        try {
            WireReader in = new WireReader(body);
            String name = in.tag() == ((1 << 3) | BYTES) ? in.text() : "";
            if (in.tag() != ((2 << 3) | BYTES)) {
                return null;
            }
            int outer = in.enter();
            Service.Request request = name.equals(EXECUTE)
                    ? execute(in)
                    : name.equals(EXECUTE_TEXT) ? executeText(in) : name.equals(EXECUTE_BATCH) ? batch(in) : null;
            in.leave(outer);
            return in.tag() == 0 ? request : null;
        } catch (WireReader.Malformed e) {
            return null;
        }
    }

    private static Service.@Nullable Request execute(WireReader in) throws IOException {
        Meta.StatementHandle handle = in.tag() == ((1 << 3) | BYTES) ? handle(in) : null;
        if (handle == null) {
            return null;
        }
        List<@Nullable TypedValue> values = new ArrayList<>();
        int firstFrameRows = 0;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case (2 << 3) | BYTES -> values.add(value(in));
                case (3 << 3) | VARINT, (4 << 3) | VARINT -> in.varint();
                case (5 << 3) | VARINT -> firstFrameRows = (int) in.varint();
                default -> {
                    return null;
                }
            }
        }
        return new Service.ExecuteRequest(handle, values, firstFrameRows);
    }

    private static Meta.@Nullable StatementHandle handle(WireReader in) throws IOException {
        String connection = "";
        int id = 0;
        Meta.Signature signature = null;
        int outer = in.enter();
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case (1 << 3) | BYTES -> connection = in.text();
                case (2 << 3) | VARINT -> id = (int) in.varint();
                case (3 << 3) | BYTES -> signature = new Meta.Signature(List.of(),
                        Common.Signature.parseFrom(in.copy()).getSql(), List.of(), Map.of(), null, null);
                default -> {
                    return null;
                }
            }
        }
        in.leave(outer);
        return new Meta.StatementHandle(connection, id, signature);
    }

    private static Service.@Nullable Request executeText(WireReader in) {
        String connection = "";
        String sql = "";
        int statement = 0;
        long earlierLimit = 0;
        long limit = 0;
        int firstFrameRows = 0;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case (1 << 3) | BYTES -> connection = in.text();
                case (2 << 3) | BYTES -> sql = in.text();
                case (3 << 3) | VARINT -> earlierLimit = in.varint();
                case (4 << 3) | VARINT -> statement = (int) in.varint();
                case (5 << 3) | VARINT -> limit = in.varint();
                case (6 << 3) | VARINT -> firstFrameRows = (int) in.varint();
                default -> {
                    return null;
                }
            }
        }
        return sql.isEmpty() || sql.indexOf(REPLACEMENT) >= 0 || limit != earlierLimit
                ? null
                : new Service.PrepareAndExecuteRequest(connection, statement, sql, limit,
                        firstFrameRows != 0 ? firstFrameRows : (int) limit);
    }

    private static Service.@Nullable Request batch(WireReader in) throws IOException {
        String connection = "";
        int statement = 0;
        List<List<TypedValue>> rows = new ArrayList<>();
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case (1 << 3) | BYTES -> connection = in.text();
                case (2 << 3) | VARINT -> statement = (int) in.varint();
                case (3 << 3) | BYTES -> {
                    List<TypedValue> row = new ArrayList<>();
                    int outer = in.enter();
                    for (int field = in.tag(); field != 0; field = in.tag()) {
                        if (field != ((1 << 3) | BYTES)) {
                            return null;
                        }
                        row.add(value(in));
                    }
                    in.leave(outer);
                    rows.add(row);
                }
                default -> {
                    return null;
                }
            }
        }
        return new Service.ExecuteBatchRequest(connection, statement, rows);
    }

    /** Returns null for a parameter that the client has not set. */
    private static @Nullable TypedValue value(WireReader in) throws IOException {
        int outer = in.enter();
        int start = in.position();
        TypedValue value = in.tag() == ((1 << 3) | VARINT) ? frequentValue((int) in.varint(), in) : null;
        if (value == null || in.tag() != 0) {
            Common.TypedValue parsed = Common.TypedValue.parseFrom(in.copyFrom(start));
            value = parsed.getImplicitlyNull() ? null : TypedValue.fromProto(parsed);
        }
        in.leave(outer);
        return value;
    }

    private static @Nullable TypedValue frequentValue(int type, WireReader in) {
        int tag = in.tag();
        if (type == Common.Rep.STRING_VALUE && tag == ((3 << 3) | BYTES)) {
            String text = in.text();
            return text.indexOf(REPLACEMENT) < 0 ? TypedValue.ofSerial(Rep.STRING, text) : null;
        } else if (type == Common.Rep.LONG_VALUE && tag == ((4 << 3) | VARINT)) {
            return TypedValue.ofSerial(Rep.LONG, in.zigZag());
        } else if (type == Common.Rep.INTEGER_VALUE && tag == ((4 << 3) | VARINT)) {
            return TypedValue.ofSerial(Rep.INTEGER, (int) in.zigZag());
        }
        return type == Common.Rep.DOUBLE_VALUE && tag == ((6 << 3) | FIXED64)
                ? TypedValue.ofSerial(Rep.DOUBLE, in.fixed64())
                : null;
    }
}
