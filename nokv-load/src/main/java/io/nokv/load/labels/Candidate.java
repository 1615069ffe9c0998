package io.nokv.load.labels;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.Displacement;
import io.nokv.load.tree.FileIdentity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A departure or an arrival.
 *
 * @param how null for an arrival and for an absent path
 * @param heir the inode that has the labels after a displacement; otherwise the same as {@code inode}
 * @param millis the time of an arrival's creation or last change; for a departure, the earliest such time that an arrival may have
 * @param storedMillis the time of the entry's last change
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Candidate(byte[] key, Role role, @Nullable Displacement how, long millis, long storedMillis,
        long inode, long heir, FileType type, long ctimeNs, String path, List<Xattr> labels) {
    private static final Displacement[] DISPLACEMENTS = Displacement.values();
    private static final Role[] ROLES = Role.values();

    /** The order of the constants is stored in the log. */
    enum Role {
        ARRIVAL, DEPARTURE,
        /** The departure of a file with the {@link InheritedLabels} of an earlier departure. */
        SECOND_DEPARTURE
    }

    boolean isArrival() {
        return role == Role.ARRIVAL;
    }

    /** Returns the id of the departure's row of kept attributes. */
    KeptAttributes.Id id() {
        ByteReader numbers = new ByteReader(key, FileIdentity.INODE_OFFSET, 2 * Long.BYTES);
        return new KeptAttributes.Id(KeptAttributes.Id.matchOf(numbers.u64(), path),
                FileIdentity.ofKey(key) == FileIdentity.BIRTH ? numbers.u64() : 0, inode);
    }

    static long millisOf(long version) {
        return version >>> Identifiers.VERSION_LOGICAL_BITS;
    }

    /** The key of an identified candidate puts arrivals first. That of another ends with the names of its path, the last one first. */
    static ByteWriter keyOf(FileIdentity identity, Attributes of, Role role, String path) {
        ByteWriter out = identity.key(of);
        if (identity == FileIdentity.ATTRIBUTES) {
            List.of(path.split("/", -1)).reversed().forEach(name -> out.raw(BytePaths.bytes(name)).u8(0));
        } else {
            out.u8(role == Role.ARRIVAL ? 0 : 1);
        }
        return out;
    }

    /** Returns a candidate without its key. */
    static Candidate of(Attributes of, Role role, @Nullable Displacement how, long millis, long heir,
            String path, List<Xattr> labels) {
        return new Candidate(new byte[0], role, how, millis, millisOf(of.version()), of.inode(), heir, of.type(),
                of.ctimeNs(), path, labels);
    }

    @SuppressWarnings("EnumOrdinal") // The documentation of both enums fixes their order.
    static void write(Candidate of, ByteWriter out) {
        out.u8(of.role.ordinal()).u8(of.how == null ? 0 : 1 + of.how.ordinal()).u64(of.millis).u64(of.storedMillis)
                .u64(of.inode).u64(of.heir).u8(of.type.code()).u64(of.ctimeNs).bytes(BytePaths.bytes(of.path));
        LabelChanges.write(of.labels, out);
    }

    static Candidate decode(ExternalSorter.Cursor at) {
        return decode(at.key(), new ByteReader(at.value()));
    }

    static Candidate decode(byte[] key, ByteReader in) {
        Role role = ROLES[in.u8()];
        int how = in.u8();
        return new Candidate(key, role, how == 0 ? null : DISPLACEMENTS[how - 1], in.u64(), in.u64(), in.u64(),
                in.u64(), FileType.ofCode(in.u8()), in.u64(), BytePaths.of(in.bytes()), LabelChanges.read(in));
    }
}
