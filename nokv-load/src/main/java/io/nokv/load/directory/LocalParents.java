package io.nokv.load.directory;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TargetDirectory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The directories above a local source. The parents of the target stand for them if the target has the source's own path, or if the source is a
 * subdirectory of an indexed directory.
 */
public record LocalParents(ImportOptions options, Supplier<Posix> opener) implements TargetDirectory.Parents {
    private static final Set<Reason> DENIED = Set.of(Reason.NOT_FOUND, Reason.NOT_PERMITTED, Reason.PERMISSION_DENIED,
            Reason.OPERATION_NOT_PERMITTED);

    @Override
    public List<PathEntry> below(@Nullable Attributes ancestor, int count) {
        try (Posix posix = opener.get()) {
            List<String> names = namesOf(absoluteSource(posix));
            int depth = names.size() - 1 - count;
            if (depth < 0 || !(names.equals(namesOf(options.target())) || (ancestor != null
                    && FileIdentity.isSame(ancestor, posix.status(pathOf("/", names, depth), true))))) {
                return new ArrayList<>();
            }
            List<PathEntry> parents = new ArrayList<>();
            for (int i = depth + 1; i < names.size(); i++) {
                parents.add(read(posix, names, i));
            }
            return parents;
        }
    }

    private PathEntry read(Posix posix, List<String> names, int depth) {
        try (Posix.Directory root = posix.openDirectory(BytePaths.bytes("/"), true)) {
            byte[] path = pathOf("", names, depth);
            // If an ACL cannot be read, only the owner gets access.
            return new LocalEntries(options, (_, _) -> {}).entry(path, root.status(path), root, path, 0);
        }
    }

    /** A parent that is not known to stand for its directory only loses permissions, because a user or another host may have made it. */
    @Override
    public void update(Namespace namespace) {
        try (Posix posix = opener.get()) {
            List<String> target = namesOf(options.target());
            List<String> names = namesOf(absoluteSource(posix));
            boolean isOwnPath = names.equals(target);
            for (int up = 1; up < Math.min(names.size(), target.size()); up++) {
                Attributes stored = namespace.lookupPath(options.mount(),
                        BytePaths.bytes("/" + String.join("/", target.subList(0, target.size() - up))), true, 0)
                        .attributes();
                PathEntry real = read(posix, names, names.size() - up);
                SourceFacts facts = stored.facts();
                if (real.isSameFileAs(stored)
                        || (isOwnPath && facts.inode() != 0 && !real.hasOtherIdentityThan(stored))) {
                    copyPermissions(namespace, stored, real);
                } else if (!isOwnPath) {
                    return;
                } else if (facts.source() == 0 && stored.creator().equals(Creator.NONE)
                        && (facts.inode() != 0 || stored.uid() == (int) real.get(EntryField.UID, 0))) {
                    int mode = stored.mode() & ((int) real.get(EntryField.MODE, 0) | ~0777);
                    if (mode != stored.mode()) {
                        namespace.apply(setPermissions(stored, mode, stored.uid(), stored.gid()), null);
                    }
                }
            }
        } catch (NamespaceException e) {
            // The parents above the user's grant are left to those who may change them.
            if (!DENIED.contains(e.reason())) {
                throw e;
            }
        }
    }

    private void copyPermissions(Namespace namespace, Attributes stored, PathEntry real) {
        Optional<Xattr> old = accessAcl(namespace.listXattrs(options.mount(), stored.inode(), 0));
        Optional<Xattr> acl = accessAcl(real.xattrs);
        int mode = (int) real.get(EntryField.MODE, 0);
        int uid = (int) real.get(EntryField.UID, 0);
        int gid = (int) real.get(EntryField.GID, 0);
        if (acl.equals(old) && mode == stored.mode() && uid == stored.uid() && gid == stored.gid()) {
            return;
        }
        List<Mutation> steps = new ArrayList<>(List.of(setPermissions(stored, mode, uid, gid)));
        if (acl.isPresent()) {
            steps.add(new Mutation.SetXattr(options.mount(), stored.inode(), PosixAcl.ACCESS, acl.get().value(),
                    Mutation.XattrMode.ANY));
        } else if (old.isPresent()) {
            steps.add(new Mutation.RemoveXattr(options.mount(), stored.inode(), PosixAcl.ACCESS));
        }
        namespace.transact(steps, null);
    }

    private static Optional<Xattr> accessAcl(List<Xattr> xattrs) {
        return xattrs.stream().filter(xattr -> xattr.name().equals(PosixAcl.ACCESS)).findFirst();
    }

    /** The facts show the server that a private mode is a copy, and no request for privacy. */
    private Mutation setPermissions(Attributes stored, int mode, int uid, int gid) {
        return new Mutation.SetAttr(options.mount(), stored.inode(), mode, uid, gid, null, null, null, null)
                .withFacts(stored.facts().after(false, uid != stored.uid(), gid != stored.gid()));
    }

    /** Returns the path of the source as it was given if the target has that path, and otherwise without symlinks. */
    private byte[] absoluteSource(Posix posix) {
        return options.source().length > 0 && options.source()[0] == '/'
                && namesOf(options.source()).equals(namesOf(options.target())) ? options.source() : realPath(posix);
    }

    private byte[] realPath(Posix posix) {
        try (Posix.Directory top = posix.openDirectory(options.source(), true)) {
            return top.realPath();
        }
    }

    private static List<String> namesOf(byte[] path) {
        return Arrays.stream(BytePaths.of(path).split("/", -1)).filter(name -> !name.isEmpty() && !name.equals("."))
                .toList();
    }

    /** The final dot makes the kernel follow a symlink at the last name. */
    private static byte[] pathOf(String prefix, List<String> names, int depth) {
        return BytePaths.bytes(prefix + String.join("/", names.subList(0, depth)) + "/.");
    }
}
