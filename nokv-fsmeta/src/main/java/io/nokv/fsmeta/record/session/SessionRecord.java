package io.nokv.fsmeta.record.session;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.record.OwnerField;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;

/**
 * What is kept of a session. When it was last heard of is in the memory of who leads the mount.
 *
 * @param client what the client calls itself; may be empty
 * @param owner the id of the user, or {@link Principals#NO_ID}
 * @param isAsynchronous whether a crash can undo its opens
 * @param directory the directory that the client serves, or 0
 */
public record SessionRecord(String client, long createdAtMillis, long ttlMillis, long owner, boolean isAsynchronous,
        long directory) {
    /** The version of an asynchronous session. It always has the owner's field. */
    private static final int ASYNCHRONOUS = 3;
    /** The version that appends the flag and the directory to the owner. */
    private static final int WITH_DIRECTORY = 4;

    public SessionRecord(String client, long createdAtMillis, long ttlMillis, long owner, boolean isAsynchronous) {
        this(client, createdAtMillis, ttlMillis, owner, isAsynchronous, 0);
    }

    public SessionRecord(String client, long createdAtMillis, long ttlMillis, long owner) {
        this(client, createdAtMillis, ttlMillis, owner, false);
    }

    public SessionRecord(String client, long createdAtMillis, long ttlMillis) {
        this(client, createdAtMillis, ttlMillis, Principals.NO_ID);
    }

    public byte[] encode() {
        ByteWriter out = isAsynchronous || directory != 0
                ? ValueHeader.write(RowKind.SESSION, directory != 0 ? WITH_DIRECTORY : ASYNCHRONOUS)
                : OwnerField.begin(RowKind.SESSION, owner);
        out.bytes(client.getBytes(StandardCharsets.UTF_8)).varint(createdAtMillis).varint(ttlMillis);
        if (directory != 0) {
            return out.u64(owner).u8(isAsynchronous ? 1 : 0).u64(directory).toBytes();
        }
        return isAsynchronous ? out.u64(owner).toBytes() : OwnerField.finish(out, owner);
    }

    public static SessionRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SESSION);
        return new SessionRecord(new String(in.bytes(), StandardCharsets.UTF_8), in.varint(),
                in.varint(), OwnerField.read(in, version),
                version >= WITH_DIRECTORY ? in.u8() != 0 : version == ASYNCHRONOUS,
                version >= WITH_DIRECTORY ? in.u64() : 0);
    }
}
