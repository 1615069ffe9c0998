package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.RestoreResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a restore, as they are stored while it runs in several transactions. See {@link io.nokv.fsmeta.api.PathRestore} for most of them.
 *
 * @param isByPath whether the restore must change nothing outside its target, and keep each displaced file. A restore by inode reverts a file under
 *        all of its names, and overwrites a file that has taken the name of a deleted one
 * @param era of the subtree authority under which the restore runs; 0 for none
 */
public record RestoreRequest(String mount, long source, long version, long directory, @Nullable FileName name,
        RestoreResult.Missing missing, long origin, boolean isByPath, long era) {
    /** The only format that release 0.9.0 reads. It describes the restore of a directory by its inode. */
    private static final int IN_PLACE_FORMAT = 1;
    private static final int FORMAT = 2;
    /** The index is the stored value. */
    private static final List<RestoreResult.Missing> MISSING = List.of(RestoreResult.Missing.REFUSE,
            RestoreResult.Missing.SKIP, RestoreResult.Missing.RECREATE);

    /** Returns whether a directory gets its own earlier state. */
    public boolean isInPlace() {
        return source == directory && name == null;
    }

    RestoreRequest at(long fixedVersion) {
        return new RestoreRequest(mount, source, fixedVersion, directory, name, missing, origin, isByPath, era);
    }

    /** @param isUpgraded whether all nodes read the current format. Otherwise the request must be in place, and is resumed by inode */
    byte[] encode(boolean isUpgraded) {
        Invariant.check(isUpgraded || isInPlace(), "a restore needs a record that earlier nodes cannot read");
        ByteWriter out = new ByteWriter(64).u8(isUpgraded ? FORMAT : IN_PLACE_FORMAT).varint(directory).varint(version)
                .u8(MISSING.indexOf(missing));
        if (!isUpgraded) {
            return out.u8(origin != 0 ? 1 : 0).varint(era).toBytes();
        }
        byte[] entry = name == null ? new byte[0] : name.bytes();
        return out.u8(isByPath ? 1 : 0).varint(era).varint(source).varint(origin).varint(entry.length).raw(entry)
                .toBytes();
    }

    static RestoreRequest decode(String mount, byte[] value) {
        ByteReader in = new ByteReader(value);
        int format = in.u8();
        if (format != FORMAT && format != IN_PLACE_FORMAT) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "cannot resume an unfinished restore in mount " + mount + ": its record has the unknown format "
                            + format + ", and is damaged or from a newer release");
        }
        long directory = in.varint();
        long version = in.varint();
        RestoreResult.Missing missing = MISSING.get(in.u8());
        boolean flag = in.u8() != 0;
        long era = in.varint();
        if (format == IN_PLACE_FORMAT) {
            return new RestoreRequest(mount, directory, version, directory, null, missing, flag ? directory : 0, false,
                    era);
        }
        long source = in.varint();
        long origin = in.varint();
        byte[] name = in.raw(in.varint(value.length));
        return new RestoreRequest(mount, source, version, directory, name.length == 0 ? null : FileName.of(name),
                missing, origin, flag, era);
    }
}
