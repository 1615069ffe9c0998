package io.nokv.control.root;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An entry of the root log. Immutable.
 *
 * @param revision counts from 1, without gaps
 * @param recordedAtMillis by the wall clock of the node that recorded it; for people only
 * @param fact the state after the event; of a removal, the state before
 */
public record RootEvent(long revision, long recordedAtMillis, Action action, Fact fact) {
    /** The order is that of the stored numbers. */
    public enum Action {
        CREATED, CHANGED, REMOVED
    }

    private static final int FORMAT = 1;

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(FORMAT).varint(revision).u64(recordedAtMillis).u8(action.ordinal())
                .u8(fact.kind().ordinal()).bytes(utf8(fact.subject())).varint(fact.era())
                .varint(fact.attributes().size());
        fact.attributes().forEach((name, value) -> out.bytes(utf8(name)).bytes(utf8(value)));
        return out.toBytes();
    }

    public static RootEvent decode(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        int format = in.u8();
        if (format != FORMAT) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "cannot read a cluster metadata event: unknown format " + format
                            + "; the event is damaged or was written by a newer release");
        }
        long revision = in.varint();
        long millis = in.u64();
        Action action = constant(Action.values(), in.u8());
        Fact.Kind kind = constant(Fact.Kind.values(), in.u8());
        String subject = text(in);
        long era = in.varint();
        SortedMap<String, String> attributes = new TreeMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            attributes.put(text(in), text(in));
        }
        in.end();
        return new RootEvent(revision, millis, action, new Fact(kind, subject, era, attributes));
    }

    private static <E> E constant(E[] all, int number) {
        if (number >= all.length) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "cannot read a cluster metadata event: unknown type " + number
                            + "; the event is damaged or was written by a newer release");
        }
        return all[number];
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(ByteReader in) {
        return new String(in.bytes(), StandardCharsets.UTF_8);
    }
}
