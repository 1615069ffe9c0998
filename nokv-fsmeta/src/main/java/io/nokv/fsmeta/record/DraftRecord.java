package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A draft. Its directory is in the key.
 *
 * @param baseVersion 0 in the commit that creates the draft, which cannot know its own version. The base is then the version of the row
 * @param baseIsOrigin whether the base is the origin's tree at that version, instead of the draft's. Needs format 6
 * @param mergedPaths a sample of the escaped paths that merges have written. Needs format 6
 */
public record DraftRecord(long origin, long baseVersion, long createdAtMillis, boolean baseIsOrigin,
        List<String> mergedPaths) {
    private static final int EXTENDED = 2;

    public byte[] encode() {
        boolean isExtended = baseIsOrigin || !mergedPaths.isEmpty();
        ByteWriter out = ValueHeader.write(RowKind.DRAFT, isExtended ? EXTENDED : ValueHeader.VERSION).varint(origin)
                .varint(baseVersion).varint(createdAtMillis);
        if (isExtended) {
            out.u8(baseIsOrigin ? 1 : 0).varint(mergedPaths.size());
            mergedPaths.forEach(path -> out.bytes(path.getBytes(StandardCharsets.UTF_8)));
        }
        return out.toBytes();
    }

    public static DraftRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.DRAFT, EXTENDED);
        long origin = in.varint();
        long baseVersion = in.varint();
        long createdAtMillis = in.varint();
        boolean baseIsOrigin = version >= EXTENDED && in.u8() != 0;
        List<String> paths = new ArrayList<>();
        for (long left = version >= EXTENDED ? in.varint() : 0; left > 0; left--) {
            paths.add(in.utf8());
        }
        ValueHeader.end(in, version, EXTENDED);
        return new DraftRecord(origin, baseVersion, createdAtMillis, baseIsOrigin, paths);
    }
}
