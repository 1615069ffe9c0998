package io.nokv.fsmeta.record.settings;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.FormerDirectory;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What is kept under the name of a user or role. The first version knows users who may log in and are members of nothing, and is written for
 * them.
 *
 * @param verifier of the password, as text; empty for none
 * @param memberOf names of roles, in order
 * @param identity null for none; programs that do not know it refuse the row, for they would show the user too much
 * @param settings stored among the roles as {@code name=value}. No role has such a name, so earlier releases ignore and preserve these entries
 */
public record UserRecord(boolean login, boolean administrator, String verifier, long createdAtMillis,
        List<Granted> grants, List<String> memberOf, Identity identity, Map<String, String> settings,
        List<AccessKey> accessKeys) {
    private static final int OF_ROLES = 2;
    private static final int WITH_IDENTITY = ValueHeader.FIRST_INCOMPATIBLE;
    private static final int WITH_ACCESS_KEYS = WITH_IDENTITY + 1;
    /** The version in which the states of the grants follow all other fields. It belongs to data format 8. */
    private static final int WITH_GRANT_STATES = WITH_ACCESS_KEYS + 1;
    private static final int MAX_GRANTS = 1 << 20;

    /**
     * A grant.
     *
     * @param directory whose subtree is meant; the root for the whole mount
     * @param boundPath the escaped path that the grant follows; empty if it follows its directory
     * @param suspension null unless a scan has suspended it
     */
    public record Granted(long mount, long directory, Privilege privilege, String boundPath, Suspension suspension) {
        public Granted(long mount, long directory, Privilege privilege) {
            this(mount, directory, privilege, "", null);
        }

        public boolean hasState() {
            return !boundPath.isEmpty() || suspension != null;
        }

        public boolean isInForce() {
            return suspension == null || suspension.isRemoved;
        }

        public Granted with(long otherDirectory, Suspension other) {
            return new Granted(mount, otherDirectory, privilege, boundPath, other);
        }
    }

    /**
     * The directory of a source that a suspended grant waits for.
     *
     * @param isRemoved whether its entry was removed, so that the grant only covers earlier versions. Otherwise the entry stands for another directory.
     */
    public record Suspension(String path, boolean isRemoved, FormerDirectory former) {}

    /** Returns the grants that give access, without their states. */
    public List<Granted> grantsInForce() {
        return grants.stream().filter(Granted::isInForce)
                .map(grant -> new Granted(grant.mount, grant.directory, grant.privilege)).toList();
    }

    public UserRecord withGrants(List<Granted> others) {
        return new UserRecord(login, administrator, verifier, createdAtMillis, List.copyOf(others), memberOf, identity,
                settings, accessKeys);
    }

    public UserRecord(boolean login, boolean administrator, String verifier, long createdAtMillis, List<Granted> grants,
            List<String> memberOf, Identity identity) {
        this(login, administrator, verifier, createdAtMillis, grants, memberOf, identity, Map.of(), List.of());
    }

    public UserRecord withAccessKeys(List<AccessKey> keys) {
        return new UserRecord(login, administrator, verifier, createdAtMillis, grants, memberOf, identity, settings,
                List.copyOf(keys));
    }

    public byte[] encode() {
        List<String> entries = new ArrayList<>(memberOf);
        new TreeMap<>(settings).forEach((name, value) -> entries.add(name + "=" + value));
        boolean hasStates = grants.stream().anyMatch(Granted::hasState);
        boolean hasKeys = !accessKeys.isEmpty() || hasStates;
        boolean ofRoles = !login || !entries.isEmpty() || identity != null || hasKeys;
        int version = identity != null ? WITH_IDENTITY : ofRoles ? OF_ROLES : ValueHeader.VERSION;
        ByteWriter out = ValueHeader
                .write(RowKind.USER, hasStates ? WITH_GRANT_STATES : hasKeys ? WITH_ACCESS_KEYS : version)
                .u8(administrator ? 1 : 0).varint(createdAtMillis)
                .bytes(verifier.getBytes(StandardCharsets.UTF_8)).varint(grants.size());
        for (Granted grant : grants) {
            out.varint(grant.mount).varint(grant.directory).u8(grant.privilege == Privilege.READ ? 0 : 1);
        }
        if (ofRoles) {
            out.u8(login ? 1 : 0).varint(entries.size());
            entries.forEach(entry -> out.bytes(entry.getBytes(StandardCharsets.UTF_8)));
        }
        if (hasKeys) {
            out.varint(accessKeys.size());
            accessKeys.forEach(key -> out.bytes(key.id().getBytes(StandardCharsets.UTF_8))
                    .bytes(key.verifier().getBytes(StandardCharsets.UTF_8)).varint(key.createdAtMillis()));
            out.u8(identity == null ? 0 : 1);
        }
        if (identity != null) {
            out.varint(Integer.toUnsignedLong(identity.uid())).varint(Integer.toUnsignedLong(identity.gid()))
                    .varint(identity.groups().size());
            identity.groups().stream().sorted().forEach(group -> out.varint(Integer.toUnsignedLong(group)));
        }
        if (hasStates) {
            grants.forEach(grant -> writeState(grant, out));
        }
        return out.toBytes();
    }

    private static void writeState(Granted grant, ByteWriter out) {
        Suspension suspension = grant.suspension;
        out.bytes(grant.boundPath.getBytes(StandardCharsets.UTF_8)).u8(suspension == null ? 0 : 1);
        if (suspension != null) {
            FormerDirectory former = suspension.former;
            out.bytes(suspension.path.getBytes(StandardCharsets.UTF_8)).u8(suspension.isRemoved ? 1 : 0)
                    .u64(former.inode())
                    .u64(former.birthNs()).u64(former.handle()).u32(former.uid()).u64(former.mtimeNs());
        }
    }

    private static Granted readState(Granted grant, ByteReader in) {
        return new Granted(grant.mount, grant.directory, grant.privilege,
                new String(in.bytes(), StandardCharsets.UTF_8),
                in.u8() == 0
                        ? null
                        : new Suspension(new String(in.bytes(), StandardCharsets.UTF_8), in.u8() != 0,
                                new FormerDirectory(in.u64(), in.u64(), in.u64(), in.u32(), in.u64())));
    }

    public static UserRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.USER, WITH_GRANT_STATES);
        boolean administrator = in.u8() == 1;
        long created = in.varint();
        String verifier = new String(in.bytes(), StandardCharsets.UTF_8);
        int count = in.varint(MAX_GRANTS);
        List<Granted> grants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            grants.add(new Granted(in.varint(), in.varint(), in.u8() == 0 ? Privilege.READ : Privilege.WRITE));
        }
        boolean login = true;
        List<String> memberOf = new ArrayList<>();
        Map<String, String> settings = new HashMap<>();
        if (version >= OF_ROLES) {
            login = in.u8() == 1;
            for (int i = in.varint(MAX_GRANTS); i > 0; i--) {
                String[] entry = new String(in.bytes(), StandardCharsets.UTF_8).split("=", 2);
                if (entry.length == 1) {
                    memberOf.add(entry[0]);
                } else {
                    settings.put(entry[0], entry[1]);
                }
            }
        }
        List<AccessKey> keys = new ArrayList<>();
        boolean hasIdentity = version == WITH_IDENTITY;
        if (version >= WITH_ACCESS_KEYS) {
            for (int i = in.varint(AccessKey.MAX_PER_USER); i > 0; i--) {
                keys.add(new AccessKey(new String(in.bytes(), StandardCharsets.UTF_8),
                        new String(in.bytes(), StandardCharsets.UTF_8), in.varint()));
            }
            hasIdentity = in.u8() == 1;
        }
        Identity identity = hasIdentity ? identity(in) : null;
        if (version == WITH_GRANT_STATES) {
            grants.replaceAll(grant -> readState(grant, in));
        }
        ValueHeader.end(in, version, version < WITH_IDENTITY ? OF_ROLES : WITH_GRANT_STATES);
        return new UserRecord(login, administrator, verifier, created, List.copyOf(grants), List.copyOf(memberOf),
                identity, Map.copyOf(settings), List.copyOf(keys));
    }

    private static Identity identity(ByteReader in) {
        int uid = (int) in.varint();
        int gid = (int) in.varint();
        Set<Integer> groups = new TreeSet<>();
        for (int left = in.varint(Identity.MAX_GROUPS); left > 0; left--) {
            groups.add((int) in.varint());
        }
        return new Identity(uid, gid, groups, 0);
    }
}
