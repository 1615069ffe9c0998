package io.nokv.hadoop;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * A Hadoop path, split into the parts of {@code /MOUNT[@SNAPSHOT]/PATH}.
 *
 * @param path the qualified Hadoop path
 * @param mount empty for the list of mounts
 * @param snapshot a label or a version; null for the latest version
 * @param inMount the absolute path in the mount
 */
record MountPath(Path path, String mount, @Nullable String snapshot, String inMount) {
    /** Takes a mount before the servers from the path itself, because Hadoop's cache gives authorities that differ in case the same file system. */
    static MountPath of(Path qualified) {
        String authority = qualified.toUri().getAuthority();
        int mountEnd = authority.lastIndexOf('@');
        String full = (mountEnd < 0 ? "" : "/" + authority.substring(0, mountEnd)) + qualified.toUri().getPath();
        int slash = full.indexOf('/', 1);
        String first = full.isEmpty() ? "" : full.substring(1, slash < 0 ? full.length() : slash);
        int at = first.indexOf('@');
        if (at == 0 || slash == 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the path names no mount; use nokv://HOST/MOUNT[@SNAPSHOT]/PATH");
        }
        return new MountPath(qualified, at < 0 ? first : first.substring(0, at),
                at < 0 ? null : first.substring(at + 1), slash < 0 ? "/" : full.substring(slash));
    }

    boolean isListOfMounts() {
        return mount.isEmpty();
    }

    /** Returns whether this is the root of a mount or the list of mounts. Neither can be created, renamed or deleted. */
    boolean isRoot() {
        return inMount.equals("/");
    }

    /** Returns the path of the entry itself, even if that is a symlink. */
    EntryPath entry() {
        return EntryPath.of(inMount);
    }

    /** Returns the path that also follows a symlink in the last component. */
    EntryPath target() {
        return entry().with(EntryPath.Symlinks.ALL);
    }

    MountPath child(String name) {
        return new MountPath(new ChildPaths(path).of(name), mount, snapshot, (isRoot() ? "" : inMount) + "/" + name);
    }

    /** Returns the version at which the path is read, which is 0 for the latest, and its {@link #target} at that version. */
    ResolvedPath resolve(Namespace namespace) {
        long version = snapshot == null ? 0 : LabelResolver.literalVersion(snapshot);
        return snapshot == null || version != 0
                ? ResolvedPath.literal(version, target())
                : namespace.resolvePath(mount, snapshot, target());
    }

    /** Returns the same Hadoop path, which reads the path in the mount that {@link #resolve} has found. */
    MountPath at(ResolvedPath resolved) {
        return new MountPath(path, mount, snapshot, new String(resolved.path().bytes(), StandardCharsets.UTF_8));
    }

    /** Returns the mount for a change, and fails if the path cannot be changed. */
    String writableMount() {
        if (snapshot != null) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "a snapshot cannot be changed");
        }
        if (isListOfMounts()) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "the list of mounts cannot be changed; use nokv mount");
        }
        return mount;
    }
}
