package io.nokv.fsmeta.record.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.List;
import java.util.Set;

/**
 * The settings that each new mount starts with.
 *
 * @param storage its blob store names the place in which a mount gets a store of its own
 */
public record MountDefaultsRecord(MountStorage storage, Set<MountOption> options, int rootUid, int rootGid) {
    public static final MountDefaultsRecord NONE = new MountDefaultsRecord(MountStorage.NONE);
    private static final int WITH_OPTIONS = 2;

    public MountDefaultsRecord {
        options = Set.copyOf(options);
    }

    public MountDefaultsRecord(MountStorage storage) {
        this(storage, Set.of(), 0, 0);
    }

    public byte[] encode() {
        int version = equals(new MountDefaultsRecord(storage)) ? ValueHeader.VERSION : WITH_OPTIONS;
        ByteWriter out = ValueHeader.write(RowKind.MOUNT_DEFAULTS, version).bytes(storage.blobStore().getBytes(UTF_8))
                .bytes(storage.s3Endpoint().getBytes(UTF_8)).bytes(storage.s3Region().getBytes(UTF_8))
                .varint(storage.inlineBytes());
        if (version == WITH_OPTIONS) {
            out.varint(MountOptionBits.encode(options)).u32(rootUid).u32(rootGid);
        }
        return out.toBytes();
    }

    public static MountDefaultsRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.MOUNT_DEFAULTS);
        MountStorage storage = new MountStorage(new String(in.bytes(), UTF_8), List.of(), new String(in.bytes(), UTF_8),
                new String(in.bytes(), UTF_8), in.varint(Integer.MAX_VALUE));
        MountDefaultsRecord record = version < WITH_OPTIONS
                ? new MountDefaultsRecord(storage)
                : new MountDefaultsRecord(storage, MountOptionBits.decode(in.varint()), in.u32(), in.u32());
        ValueHeader.end(in, version, WITH_OPTIONS);
        return record;
    }
}
