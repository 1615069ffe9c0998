package io.nokv.sql.http;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.nokv.jdbc.wire.LeanRequests;
import java.io.IOException;
import org.apache.calcite.avatica.proto.Common;
import org.apache.calcite.avatica.proto.Requests;
import org.apache.calcite.avatica.remote.ProtobufTranslation;
import org.apache.calcite.avatica.remote.ProtobufTranslationImpl;
import org.apache.calcite.avatica.remote.Service;

/** Avatica's protobuf. Executions are read, and rows are written, by hand; the rest is Avatica's own translation. */
final class ProtobufCodec implements WireCodec {
    static final ProtobufCodec INSTANCE = new ProtobufCodec();

    private static final String BATCH = Requests.ExecuteBatchRequest.class.getName();
    private static final long FIELD_BYTES = 130;

    private final ProtobufTranslation translation = new ProtobufTranslationImpl();

    private ProtobufCodec() {}

    @Override
    public Service.Request decode(byte[] body) throws IOException {
        Service.Request lean = LeanRequests.read(body);
        return lean != null ? lean : translation.parseRequest(body);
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
