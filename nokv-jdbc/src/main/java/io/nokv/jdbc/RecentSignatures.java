package io.nokv.jdbc;

import java.io.IOException;
import java.util.Arrays;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.proto.Common;

/** The signatures in the last answers of a connection: the protocol repeats one with every execution of its statement. Thread-safe. */
final class RecentSignatures {
    private static final int KEPT = 16;
    private static final int MOST_BYTES = 16 << 10;

    private record Parsed(byte[] encoded, Meta.Signature signature) {}

    private final Parsed[] recent = new Parsed[KEPT];
    private int next;

    /** Takes {@code encoded} over. */
    synchronized Meta.Signature parse(byte[] encoded) throws IOException {
        for (Parsed known : recent) {
            if (known != null && Arrays.equals(known.encoded, encoded)) {
                return known.signature;
            }
        }
        Meta.Signature signature = Meta.Signature.fromProto(Common.Signature.parseFrom(encoded));
        if (encoded.length <= MOST_BYTES) {
            recent[next] = new Parsed(encoded, signature);
            next = (next + 1) % KEPT;
        }
        return signature;
    }
}
