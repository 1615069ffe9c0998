package io.nokv.fsmeta.api;

import io.nokv.base.codec.ByteWriter;

/**
 * The prefix of {@linkplain SourceFacts#write encoded facts} that has the fields of format 10. It comes first, so a
 * scan can read it without decoding the other facts. Facts without these fields have no such prefix.
 *
 * <pre>prefix = marker | lacks the atime (bit 2) | has a link count (bit 3), [varint link count]</pre>
 */
public final class FactsPrefix {
    /** In the earlier formats, these bits would mark a directory that is both unread and excluded. */
    private static final int MARKER = 1 | 2 | 32 | 64;
    private static final int LACKS_ATIME = 4;
    private static final int LINK_COUNT = 8;

    private FactsPrefix() {}

    /** Returns whether the first byte of encoded facts starts this prefix. */
    public static boolean startsWith(int first) {
        return (first & MARKER) == MARKER;
    }

    /** Returns whether the first byte of encoded facts marks an unknown access time. */
    public static boolean lacksAtime(int first) {
        return startsWith(first) && (first & LACKS_ATIME) != 0;
    }

    /** Returns whether a link count follows the first byte of encoded facts. */
    public static boolean hasLinkCount(int first) {
        return startsWith(first) && (first & LINK_COUNT) != 0;
    }

    static void write(ByteWriter out, long linkCount, boolean lacksAtime) {
        if (linkCount != 0) {
            out.u8(MARKER | LINK_COUNT | (lacksAtime ? LACKS_ATIME : 0)).varint(linkCount);
        } else if (lacksAtime) {
            out.u8(MARKER | LACKS_ATIME);
        }
    }
}
