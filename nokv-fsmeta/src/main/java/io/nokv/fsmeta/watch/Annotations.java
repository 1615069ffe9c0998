package io.nokv.fsmeta.watch;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a commit's entry in the change log. The deltas come first, so that their reader does not have to parse the events.
 *
 * <pre>
 * annotation = [u8:3 bytes:deltas of directories] [u8:4 bytes:{@link JournalMark}] ({@link FeedEvents} | {@link PagedEvents})
 * </pre>
 */
public final class Annotations {
    private static final int WITH_DELTAS = 3;
    private static final int WITH_MARK = 4;

    private Annotations() {}

    static byte[] join(byte[] deltas, @Nullable JournalMark mark, byte[] events) {
        return join(deltas, mark == null
                ? events
                : new ByteWriter(32 + events.length).u8(WITH_MARK).bytes(mark.encode()).raw(events).finish());
    }

    private static byte[] join(byte[] deltas, byte[] events) {
        return deltas.length == 0
                ? events
                : new ByteWriter(1 + ByteWriter.varintBytes(deltas.length) + deltas.length + events.length)
                        .u8(WITH_DELTAS).bytes(deltas).raw(events).finish();
    }

    /** Returns the entry of a commit that only reserves versions. */
    public static byte[] withoutEvents() {
        return FeedEvents.encode(List.of());
    }

    /** Returns an entry for the readers of totals, which has nothing but the deltas. */
    public static byte[] ofDeltas(byte[] deltas) {
        return join(deltas, Bytes.EMPTY);
    }

    static byte[] withoutDeltas(byte[] annotation) {
        return hasDeltas(annotation) ? afterDeltas(annotation).rest() : annotation;
    }

    /** Returns a reader of the deltas, or null if the commit has none. */
    public static @Nullable ByteReader deltas(byte[] annotation) {
        if (!hasDeltas(annotation)) {
            return null;
        }
        ByteReader in = new ByteReader(annotation, 1, annotation.length - 1);
        int length = in.varint(annotation.length);
        return new ByteReader(annotation, annotation.length - in.remaining(), length);
    }

    /** Returns a reader of the journal mark, or null if the commit has none. */
    static @Nullable ByteReader journalMark(byte[] annotation) {
        ByteReader in = afterDeltas(annotation);
        if (!isAtMark(annotation, in)) {
            return null;
        }
        var _ = in.u8();
        return new ByteReader(in.bytes());
    }

    static ByteReader events(byte[] annotation) {
        ByteReader in = afterDeltas(annotation);
        if (isAtMark(annotation, in)) {
            var _ = in.u8();
            in.skipBytes();
        }
        return in;
    }

    private static boolean isAtMark(byte[] annotation, ByteReader in) {
        return in.remaining() > 0 && annotation[annotation.length - in.remaining()] == WITH_MARK;
    }

    private static ByteReader afterDeltas(byte[] annotation) {
        ByteReader in = new ByteReader(annotation);
        if (hasDeltas(annotation)) {
            var _ = in.u8();
            in.skipBytes();
        }
        return in;
    }

    private static boolean hasDeltas(byte[] annotation) {
        return annotation.length > 0 && annotation[0] == WITH_DELTAS;
    }
}
