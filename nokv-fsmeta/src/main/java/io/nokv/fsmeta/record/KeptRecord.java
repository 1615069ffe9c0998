package io.nokv.fsmeta.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The rows of {@link KeptAttributes}. A key has the directory of the scan, the {@link Group}, and the row's id. */
public final class KeptRecord {
    private static final List<KeptAttributes.Fate> FATES = List.of(KeptAttributes.Fate.values());

    /** The rows that are read together. */
    public enum Group {
        REMOVED(0), PENDING(1), DISCARDED(2);

        private final int code;

        Group(int code) {
            this.code = code;
        }

        public static Group of(KeptAttributes.Fate fate) {
            return fate.isPending() ? PENDING : fate == KeptAttributes.Fate.REMOVED ? REMOVED : DISCARDED;
        }
    }

    private KeptRecord() {}

    public static byte[] prefix(long mount) {
        return SourceRecord.start(mount, SourceRecord.KEPT).toBytes();
    }

    public static byte[] prefix(long mount, long top) {
        return SourceRecord.start(mount, SourceRecord.KEPT).orderedUnsigned(top).toBytes();
    }

    /** Returns the directory of the scan in a key. */
    public static long topOf(long mount, byte[] key) {
        ByteReader in = new ByteReader(key);
        in.raw(prefix(mount).length);
        return in.orderedUnsigned();
    }

    private static ByteWriter start(long mount, long top, Group group) {
        return SourceRecord.start(mount, SourceRecord.KEPT).orderedUnsigned(top).u8(group.code);
    }

    public static byte[] prefix(long mount, long top, Group group) {
        return start(mount, top, group).toBytes();
    }

    public static byte[] matchPrefix(long mount, long top, long match) {
        return start(mount, top, Group.REMOVED).u64(match).toBytes();
    }

    public static byte[] key(long mount, long top, Group group, KeptAttributes.Id id) {
        return start(mount, top, group).u64(id.match()).u64(id.birthNs()).orderedUnsigned(id.inode()).toBytes();
    }

    static void skipToInode(ByteReader key) {
        key.orderedUnsigned();
        key.raw(1 + 2 * Long.BYTES);
    }

    /** Returns the value of a row. The value includes the identity of the file and the attributes that control access to it. */
    public static byte[] encode(KeptAttributes row) {
        Attributes entry = row.entry();
        ByteWriter out = ValueHeader.write(RowKind.SOURCE).u64(row.id().match()).u64(row.id().birthNs())
                .varint(entry.inode())
                .u8(FATES.indexOf(row.fate())).bytes(row.path().getBytes(UTF_8))
                .bytes(row.relativePath().getBytes(ISO_8859_1))
                .u8(entry.type().code()).u32(entry.mode()).u32(entry.uid()).u32(entry.gid()).varint(entry.size())
                .u64(entry.mtimeNs()).u64(entry.ctimeNs()).varint(entry.version()).u64(entry.facts().inode())
                .u64(entry.facts().birthNs()).u64(row.heir()).u64(row.notBeforeMillis()).varint(row.keptAtMillis())
                .varint(row.xattrs().size());
        row.xattrs().forEach(xattr -> out.bytes(xattr.name().bytes()).bytes(xattr.value()));
        out.varint(row.ancestors().size());
        row.ancestors().forEach(out::varint);
        return out.toBytes();
    }

    public static KeptAttributes decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SOURCE);
        KeptAttributes.Id id = new KeptAttributes.Id(in.u64(), in.u64(), in.varint());
        KeptAttributes row = new KeptAttributes(id, FATES.get(in.varint(FATES.size() - 1)),
                new String(in.bytes(), UTF_8),
                new String(in.bytes(), ISO_8859_1),
                new Attributes(id.inode(), FileType.ofCode(in.u8()), in.u32(), in.u32(), in.u32(), 1, in.varint(), 0, 0,
                        in.u64(), in.u64(), 0, in.varint(), null,
                        new SourceFacts(SourceFacts.UNKNOWN, "", "", in.u64(), in.u64())),
                in.u64(), in.u64(), in.varint(), list(in, () -> new Xattr(XattrName.of(in.bytes()), in.bytes())),
                list(in, () -> in.varint()));
        ValueHeader.end(in, version);
        return row;
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        return Stream.generate(element).limit(in.varint(in.remaining())).toList();
    }
}
