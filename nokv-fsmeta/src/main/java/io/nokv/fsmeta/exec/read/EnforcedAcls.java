package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.XattrName;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The meaning of a stored ACL at a version. It differs from the stored value if an earlier release wrote that value. */
final class EnforcedAcls {
    private EnforcedAcls() {}

    /** Returns the value that readers see of a stored attribute, or null if it counts as absent. An access ACL is returned as it is enforced. */
    static byte @Nullable [] effective(NamespaceReads reads, XattrName name, byte[] value, Supplier<Attributes> inode) {
        if (!PosixAcl.isAcl(name)) {
            return value;
        }
        if (name.equals(PosixAcl.DEFAULT)) {
            return PosixAcl.stored(value) != null && inode.get().isDirectory() ? value : null;
        }
        int mode = inode.get().mode();
        PosixAcl acl = enforced(reads, value, mode);
        return acl.isMode() && acl.agreesWith(mode) ? null : acl.encode();
    }

    /** Returns the ACL that is enforced at the version of {@code reads} for an inode with a stored access ACL and a mode. */
    static PosixAcl enforced(NamespaceReads reads, byte[] value, int mode) {
        PosixAcl acl = PosixAcl.stored(value);
        if (acl == null) {
            return PosixAcl.ofMalformed(mode);
        }
        if (acl.agreesWith(mode)) {
            return acl;
        }
        PosixAcl limited = acl.limitedBy(mode);
        PosixAcl legacy = acl.legacy(mode);
        return legacy.equals(limited) || !SettingsRows.hasLegacyRights(reads.view, reads.mount) ? limited : legacy;
    }
}
