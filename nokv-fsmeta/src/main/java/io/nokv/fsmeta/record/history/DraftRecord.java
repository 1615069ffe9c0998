package io.nokv.fsmeta.record.history;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A draft. Its directory is in the key.
 *
 * @param baseVersion 0 in the commit that creates the draft, which cannot know its own version. The base is then the version of the row
 * @param mergedPaths a sample of the escaped paths that merges have written
 * @param parent the version of the origin's label that the draft was created at or last published as; {@link #OWN_COMMIT} for the version of the row;
 *        0 if there is none
 */
public record DraftRecord(long origin, long baseVersion, long createdAtMillis, Base base,
        List<String> mergedPaths, long parent) {
    public static final long OWN_COMMIT = -1;
    private static final int EXTENDED = 2;
    private static final int WITH_PARENT = 3;

    /** The kinds of bases by their stored numbers. */
    private static final List<Base> STORED_BASES = List.of(Base.DRAFT, Base.ORIGIN, Base.PARTIAL_DRAFT);

    /** The tree at the base version that a merge compares with. */
    public enum Base {
        DRAFT, ORIGIN,
        /** The draft's tree, which has only some entries of the origin. */
        PARTIAL_DRAFT
    }

    public DraftRecord(long origin, long baseVersion, long createdAtMillis, Base base, List<String> mergedPaths) {
        this(origin, baseVersion, createdAtMillis, base, mergedPaths, 0);
    }

    public byte[] encode() {
        boolean isExtended = parent != 0 || base != Base.DRAFT || !mergedPaths.isEmpty();
        ByteWriter out = ValueHeader
                .write(RowKind.DRAFT, parent != 0 ? WITH_PARENT : isExtended ? EXTENDED : ValueHeader.VERSION)
                .varint(origin)
                .varint(baseVersion).varint(createdAtMillis);
        if (isExtended) {
            out.u8(STORED_BASES.indexOf(base)).varint(mergedPaths.size());
            mergedPaths.forEach(path -> out.bytes(path.getBytes(StandardCharsets.UTF_8)));
        }
        return (parent == 0 ? out : out.u64(parent)).toBytes();
    }

    public static DraftRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.DRAFT, WITH_PARENT);
        long origin = in.varint();
        long baseVersion = in.varint();
        long createdAtMillis = in.varint();
        int base = version >= EXTENDED ? in.u8() : 0;
        if (base >= STORED_BASES.size()) {
            throw new NokvException(FailureCode.CORRUPTION, "a draft has the unknown kind of base " + base);
        }
        List<String> paths = new ArrayList<>();
        for (long left = version >= EXTENDED ? in.varint() : 0; left > 0; left--) {
            paths.add(in.utf8());
        }
        long parent = version >= WITH_PARENT ? in.u64() : 0;
        ValueHeader.end(in, version, WITH_PARENT);
        return new DraftRecord(origin, baseVersion, createdAtMillis, STORED_BASES.get(base), paths, parent);
    }
}
