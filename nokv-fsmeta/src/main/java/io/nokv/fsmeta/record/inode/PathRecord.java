package io.nokv.fsmeta.record.inode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The paths of a directory that has a grant, quota, schedule or source. The row belongs to data format 6. An unknown path is empty.
 *
 * @param attachedAt the path when the object was set
 * @param removedFrom the path from which the directory was removed, once the object's own row is deleted
 * @param details the description of the object, once its own row is deleted
 */
public record PathRecord(String attachedAt, String removedFrom, String details) {
    public static final PathRecord UNKNOWN = new PathRecord("", "", "");

    private static ByteWriter start(long mount, String kind) {
        return Keys.start(Keys.SYSTEM_MOUNT, mount, RowKind.RECORDED_PATH).bytes(kind.getBytes(UTF_8));
    }

    public static byte[] prefix(long mount, String kind) {
        return start(mount, kind).toBytes();
    }

    public static byte[] key(long mount, String kind, long directory, String name) {
        return start(mount, kind).orderedUnsigned(directory).bytes(name.getBytes(UTF_8)).toBytes();
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.RECORDED_PATH).bytes(attachedAt.getBytes(UTF_8))
                .bytes(removedFrom.getBytes(UTF_8))
                .bytes(details.getBytes(UTF_8)).toBytes();
    }

    public static PathRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.RECORDED_PATH);
        PathRecord record = new PathRecord(in.utf8(), in.utf8(), in.utf8());
        ValueHeader.end(in, version);
        return record;
    }
}
