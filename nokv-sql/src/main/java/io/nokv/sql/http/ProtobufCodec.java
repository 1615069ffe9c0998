package io.nokv.sql.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.proto.Common;
import org.apache.calcite.avatica.proto.Requests;
import org.apache.calcite.avatica.remote.ProtobufTranslation;
import org.apache.calcite.avatica.remote.ProtobufTranslationImpl;
import org.apache.calcite.avatica.remote.Service;
import org.apache.calcite.avatica.remote.TypedValue;

/** Avatica's protobuf. Executions are read, and rows are written, by hand; the rest is Avatica's own translation. */
final class ProtobufCodec implements WireCodec {
    static final ProtobufCodec INSTANCE = new ProtobufCodec();

    private static final String EXECUTE = Requests.ExecuteRequest.class.getName();

    private static final String BATCH = Requests.ExecuteBatchRequest.class.getName();
    private static final long FIELD_BYTES = 130;

    private final ProtobufTranslation translation = new ProtobufTranslationImpl();

    private ProtobufCodec() {}

    @Override
    public Service.Request decode(byte[] body) throws IOException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        Common.WireMessage message = Common.WireMessage.parseFrom(in);
        return message.getName().equals(EXECUTE)
                ? execute(message.getWrappedMessage())
                : translation.parseRequest(body);
    }

    /** A parameter takes a few bytes on the wire, and several objects on the heap. */
    @Override
    public long decodedBytes(byte[] body) {
        try {
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
            in.enableAliasing(true);
            Common.WireMessage message = Common.WireMessage.parseFrom(in);
            return FIELD_BYTES * countFields(message.getWrappedMessage().newCodedInput(),
                    message.getName().equals(BATCH) ? Requests.ExecuteBatchRequest.UPDATES_FIELD_NUMBER : 0);
        } catch (IOException _) {
            // Decoding reports the malformed request.
            return 0;
        }
    }

    /** Counts the fields of a message, and those of the messages in its field {@code nested}. */
    private static long countFields(CodedInputStream in, int nested) throws IOException {
        long count = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag(), count++) {
            if (WireFormat.getTagFieldNumber(tag) == nested) {
                int outer = in.pushLimit(in.readRawVarint32());
                count += countFields(in, 0);
                in.popLimit(outer);
            } else {
                in.skipField(tag);
            }
        }
        return count;
    }

    private static Service.Request execute(ByteString bytes) throws IOException {
        Requests.ExecuteRequest message = Requests.ExecuteRequest.parseFrom(bytes);
        List<TypedValue> values = new ArrayList<>(message.getParameterValuesCount());
        for (Common.TypedValue value : message.getParameterValuesList()) {
            values.add(value.getImplicitlyNull() ? null : TypedValue.fromProto(value));
        }
        Common.StatementHandle handle = message.getStatementHandle();
        Meta.Signature text = handle.hasSignature()
                ? new Meta.Signature(List.of(), handle.getSignature().getSql(), List.of(), Map.of(), null, null)
                : null;
        return new Service.ExecuteRequest(new Meta.StatementHandle(handle.getConnectionId(), handle.getId(), text),
                values, message.getFirstFrameMaxSize());
    }

    @Override
    public byte[] encode(Service.Response response) throws IOException {
        return switch (response) {
            case Service.FetchResponse fetch when fetch.frame != null -> LeanFrames.encode(fetch);
            case Service.ExecuteResponse execute when LeanFrames.suits(execute) -> LeanFrames.encode(execute);
            default -> translation.serializeResponse(response);
        };
    }

    @Override
    public String contentType() {
        return "application/octet-stream";
    }
}
