package io.nokv.fsmeta.record.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.HashSet;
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

    /**
     * Returns whether this record states every setting. That holds once release 0.10.0 or later has created the database,
     * or has finalized its upgrade. Earlier releases never stored the option for private files here.
     */
    public boolean isComplete() {
        return options.contains(MountOption.PRIVATE_FILES);
    }

    /** Returns these settings in the form for a database whose upgrade is not finalized. */
    public MountDefaultsRecord incomplete() {
        Set<MountOption> others = new HashSet<>(options);
        others.remove(MountOption.PRIVATE_FILES);
        return new MountDefaultsRecord(storage, others, rootUid, rootGid);
    }

    /** Returns these settings, with the options and the inline limit that an earlier release has left unset taken from {@code configured}. */
    public MountDefaultsRecord completedBy(MountDefaultsRecord configured) {
        if (isComplete()) {
            return this;
        }
        Set<MountOption> all = new HashSet<>(options);
        all.addAll(configured.options);
        int inlineBytes = storage.inlineBytes() != 0 ? storage.inlineBytes() : configured.storage.inlineBytes();
        return new MountDefaultsRecord(storage.withInlineBytes(inlineBytes), all, rootUid, rootGid);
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
