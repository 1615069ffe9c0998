package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The encoding of an entry while it is sorted. */
final class EntryCodec {
    private static final EntryField[] FIELDS = EntryField.values();

    private EntryCodec() {}

    /** Writes a key that sorts by mount and then depth first, with the names of a directory in byte order. */
    static void encodeKey(PathEntry entry, ByteWriter out) {
        out.u8(entry.mount >>> 8).u8(entry.mount & 0xFF);
        byte[] key = entry.path.clone();
        for (int i = 0; i < key.length; i++) {
            key[i] = key[i] == '/' ? 0 : key[i];
        }
        out.raw(key);
    }

    static void encodeFields(PathEntry entry, ByteWriter out) {
        int given = 0;
        for (int i = 0; i < FIELDS.length; i++) {
            given |= entry.has(FIELDS[i]) ? 1 << i : 0;
        }
        out.varint(entry.source).varint(entry.line).u8(entry.type == null ? 0 : entry.type.code()).varint(given);
        for (EntryField field : FIELDS) {
            if (entry.has(field)) {
                out.signedVarint(entry.get(field, 0));
            }
        }
        out.bytes(Objects.requireNonNullElse(entry.target, new byte[0]));
        out.bytes(Objects.requireNonNullElse(entry.linkTo, new byte[0]));
        out.bytes(entry.ownerName.getBytes(UTF_8)).bytes(entry.groupName.getBytes(UTF_8));
        boolean hasCreator = !entry.creator.equals(Creator.NONE);
        out.u8(hasCreator ? 1 : 0);
        if (hasCreator) {
            entry.creator.write(out);
        }
        out.varint(entry.xattrs.size());
        entry.xattrs.forEach(xattr -> out.bytes(xattr.name().bytes()).bytes(xattr.value()));
        ContentValues.encode(entry.content, out);
    }

    static PathEntry decode(byte[] key, ByteReader in) {
        PathEntry entry = new PathEntry();
        entry.mount = (key[0] & 0xFF) << 8 | (key[1] & 0xFF);
        entry.path = Arrays.copyOfRange(key, 2, key.length);
        for (int i = 0; i < entry.path.length; i++) {
            entry.path[i] = entry.path[i] == 0 ? (byte) '/' : entry.path[i];
        }
        entry.source = (int) in.varint();
        entry.line = in.varint();
        entry.type = FileType.ofCode(in.u8());
        int given = (int) in.varint();
        for (int i = 0; i < FIELDS.length; i++) {
            if ((given & (1 << i)) != 0) {
                entry.set(FIELDS[i], in.signedVarint());
            }
        }
        entry.target = nullIfEmpty(in.bytes());
        entry.linkTo = nullIfEmpty(in.bytes());
        entry.ownerName = new String(in.bytes(), UTF_8);
        entry.groupName = new String(in.bytes(), UTF_8);
        entry.creator = in.u8() == 0 ? Creator.NONE : Creator.read(in);
        for (long count = in.varint(); count > 0; count--) {
            entry.xattrs = entry.xattrs.isEmpty() ? new ArrayList<>((int) count) : entry.xattrs;
            entry.xattrs.add(new Xattr(XattrName.of(in.bytes()), in.bytes()));
        }
        entry.content = ContentValues.decode(in);
        return entry;
    }

    private static byte @Nullable [] nullIfEmpty(byte[] bytes) {
        return bytes.length == 0 ? null : bytes;
    }
}
