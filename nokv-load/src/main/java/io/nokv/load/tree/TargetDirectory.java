package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The directory that receives a tree. A new directory is built under a hidden name and appears at once. The root of a mount, and the target
 * of a sync, are written in place. While a load is unfinished, an extended attribute of the directory identifies its input.
 */
public final class TargetDirectory {
    /** The extended attribute that describes the unfinished load or import of a directory. */
    public static final XattrName PROGRESS = XattrName.of("user.nokv.unfinished");

    private static final int STEPS = 1_000;

    /** The directories above the top of a source. A new parent of the target must not show more than the directory that it stands for. */
    public interface Parents {
        Parents NONE = (_, _) -> List.of();

        /**
         * Returns the {@code count} directories above the top, outermost first, or none if the target's missing parents do not stand for them.
         *
         * @param ancestor the existing directory above the missing parents, or null if the mount is missing
         */
        List<PathEntry> below(@Nullable Attributes ancestor, int count);

        /** Gives the existing parents of the target the permissions that their directories have now. */
        default void update(Namespace namespace) {}
    }

    private final Namespace namespace;
    private final String mount;
    private final boolean dryRun;
    private final List<FileName> names;
    /** 0 if the directory does not exist, which happens only in a dry run. */
    private long inode;
    private long parent;
    /** The name under which the directory is being built, or null if it is written in place. */
    private @Nullable FileName hidden;
    private boolean resumed;
    private volatile ScanRecord scan = ScanRecord.NONE;
    private Parents sourceParents = Parents.NONE;

    private TargetDirectory(Namespace namespace, String mount, byte[] path, boolean dryRun) {
        this.namespace = namespace;
        this.mount = mount;
        this.dryRun = dryRun;
        this.names = Arrays.stream(new String(path, ISO_8859_1).split("/", -1)).filter(name -> !name.isEmpty())
                .map(name -> FileName.of(name.getBytes(ISO_8859_1))).toList();
    }

    /**
     * Returns the directory at {@code path} for a scan. It creates the mount, the directory and its parents where they
     * are missing.
     *
     * @throws NamespaceException UNSUPPORTED if the database cannot record scans
     */
    public static TargetDirectory existing(Namespace namespace, String mount, byte[] path, boolean dryRun) {
        return existing(namespace, mount, path, dryRun, Parents.NONE);
    }

    /** Returns the directory as above. New parents get the permissions of the source's parents. */
    public static TargetDirectory existing(Namespace namespace, String mount, byte[] path, boolean dryRun,
            Parents parents) {
        TargetDirectory target = new TargetDirectory(namespace, mount, path, dryRun);
        target.sourceParents = parents;
        target.inode = target.makeDirectories(target.names, parents);
        return target;
    }

    /**
     * Returns an empty directory, or the one that an interrupted load of the same input left behind.
     *
     * @param input identifies the input
     * @throws NamespaceException ALREADY_EXISTS if the path exists, or is the root of a mount with entries
     */
    public static TargetDirectory fresh(Namespace namespace, String mount, byte[] path, String input, boolean dryRun) {
        return fresh(namespace, mount, path, input, dryRun, Creator.NONE);
    }

    /** Returns an empty directory as above. A new one has this creator, to whom it is private while it is being filled. */
    public static TargetDirectory fresh(Namespace namespace, String mount, byte[] path, String input, boolean dryRun,
            Creator creator) {
        TargetDirectory target = new TargetDirectory(namespace, mount, path, dryRun);
        if (target.names.isEmpty()) {
            target.claimRoot(input);
        } else {
            target.claimName(input, NameEscapes.escape(path), creator);
        }
        target.setProgress(input);
        return target;
    }

    private void claimRoot(String input) {
        inode = makeDirectories(List.of());
        if (inode != 0 && !namespace.readDir(mount, inode, null, 1, 0).items().isEmpty()) {
            resumed = input.equals(progress());
            if (!resumed) {
                throw new NamespaceException(Reason.ALREADY_EXISTS,
                        "mount " + mount + " is not empty, and existing entries are not overwritten; "
                                + "specify another mount or a new directory");
            }
        }
    }

    private void claimName(String input, String path, Creator creator) {
        parent = makeDirectories(names.subList(0, names.size() - 1));
        if (find(parent, names.getLast()) != null) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, path + " already exists in mount " + mount
                    + ", and existing entries are not overwritten; specify a new directory");
        }
        if (dryRun) {
            return;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(names.getLast().bytes());
        hidden = FileName.of(".nokv-" + HexFormat.of().toHexDigits((int) checksum.getValue()));
        Entry left = find(parent, hidden);
        if (left != null) {
            inode = left.inode();
            resumed = input.equals(progress());
            if (resumed) {
                return;
            }
            discard();
        }
        NewInode directory = NewInode.directory(0700).withCreator(creator);
        inode = namespace.apply(new Mutation.Create(mount, parent, hidden, directory), null).entry().inode();
    }

    private long makeDirectories(List<FileName> path) {
        return makeDirectories(path, Parents.NONE);
    }

    private long makeDirectories(List<FileName> path, Parents parents) {
        int depth = path.size();
        Entry found = findDirectory(path);
        if (found == null && dryRun) {
            return 0;
        }
        while (found == null && depth > 0) {
            found = findDirectory(path.subList(0, --depth));
        }
        int missingParents = path.size() - depth - 1;
        List<PathEntry> real = missingParents > 0
                ? parents.below(found == null ? null : found.attributes(), missingParents)
                : List.of();
        if (found == null) {
            namespace.registerMount(mount);
        }
        long directory = found == null ? Namespace.ROOT_INODE : found.inode();
        for (int i = 0; depth + i < path.size(); i++) {
            directory = makeDirectory(directory, path.get(depth + i), i < real.size() ? real.get(i) : null);
        }
        return directory;
    }

    /** Resolves by path, because a user may have rights below a directory but not on its ancestors. */
    private @Nullable Entry findDirectory(List<FileName> path) {
        try {
            String text = "/" + String.join("/", path.stream().map(FileName::escaped).toList());
            Entry found = namespace.lookupPath(mount, NameEscapes.unescape(text), true, 0);
            if (!found.attributes().isDirectory()) {
                throw new NamespaceException(Reason.NOT_A_DIRECTORY,
                        text + " is not a directory in the mount " + mount);
            }
            return found;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND && path.isEmpty()) {
                throw new NamespaceException(e.reason(), "you have no grant on the target directory in mount " + mount
                        + "; pass --path with a directory that you may write, as nokv user list shows them", e);
            }
            if (e.reason() != Reason.MOUNT_NOT_FOUND && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** Creates a directory with the mode, the owner and the access ACL of {@code real}, if that is given. */
    private long makeDirectory(long above, FileName name, @Nullable PathEntry real) {
        List<Mutation> steps = new ArrayList<>();
        steps.add(new Mutation.Create(mount, above, name, real == null
                ? EntryPlanner.IMPLIED_DIRECTORY
                : new NewInode(FileType.DIRECTORY, (int) real.get(EntryField.MODE, 0),
                        (int) real.get(EntryField.UID, 0),
                        (int) real.get(EntryField.GID, 0), 0, 0, null, null).withCreator(Creator.NONE)
                        .withFacts(new SourceFacts(SourceFacts.UNKNOWN, "", "", real.get(EntryField.SOURCE_INODE, 0),
                                real.get(EntryField.SOURCE_BIRTH, 0)))));
        for (Xattr xattr : real == null ? List.<Xattr>of() : real.xattrs) {
            if (xattr.name().equals(PosixAcl.ACCESS)) {
                steps.add(new Mutation.SetXattr(mount, Mutation.resultOf(0), xattr.name(), xattr.value(),
                        Mutation.XattrMode.ANY));
            }
        }
        try {
            return (steps.size() == 1
                    ? namespace.apply(steps.getFirst(), null)
                    : namespace.transact(List.copyOf(steps), null).getFirst()).entry().inode();
        } catch (NamespaceException e) {
            // Another client may be creating the same parents.
            Entry existing = e.reason() == Reason.ALREADY_EXISTS ? find(above, name) : null;
            if (existing == null || !existing.attributes().isDirectory()) {
                throw e;
            }
            return existing.inode();
        }
    }

    private @Nullable Entry find(long directory, FileName name) {
        return directory == 0 ? null : namespace.batchLookup(mount, directory, List.of(name), 0).getFirst();
    }

    public String mount() {
        return mount;
    }

    public long inode() {
        return inode;
    }

    /** Makes the writers that are created from now on part of a scan, which the caller must {@linkplain ScanRecord#begin begin}. */
    public ScanRecord scanWith(Namespace writer, ScanRecord.Settings settings) {
        scan = new ScanRecord(writer, mount, inode, settings);
        return scan;
    }

    public ScanRecord scan() {
        return scan;
    }

    /** Calls {@link Parents#update}, unless this is a dry run. */
    public void updateParents() {
        if (!dryRun) {
            sourceParents.update(namespace);
        }
    }

    /** Throws NOT_EMPTY if the directory has further entries of a source that now has only these names. */
    public void requireNoEntriesOf(ScanStatus.Owners owners, String source, List<FileName> names) {
        FileName after = null;
        for (boolean hasMore = inode != 0
                && (owners.own() != 0 || !owners.joint().isEmpty()); hasMore; hasMore = after != null) {
            DirPage page = namespace.readDirPlus(mount, inode, after, STEPS, 0);
            if (page.entries().stream().filter(entry -> !names.contains(entry.name()))
                    .map(entry -> entry.attributes().facts())
                    .anyMatch(facts -> facts.source() == 0
                            ? ScanRecord.isParentOfTarget(facts)
                            : facts.source() == owners.own() || owners.joint().contains(facts.source()))) {
                throw new NamespaceException(Reason.NOT_EMPTY, "nothing was changed: " + source
                        + " is empty, but its index is not; check that it is the right source and is mounted,"
                        + " or pass --delete to empty the index");
            }
            after = page.next();
        }
    }

    /** Returns whether the directory has entries of an earlier attempt. */
    public boolean isResumed() {
        return resumed;
    }

    /** Returns the value of {@link #PROGRESS}, or null. */
    public @Nullable String progress() {
        return inode == 0
                ? null
                : namespace.listXattrs(mount, inode, 0).stream().filter(xattr -> xattr.name().equals(PROGRESS))
                        .map(xattr -> new String(xattr.value(), UTF_8)).findFirst().orElse(null);
    }

    public void setProgress(String progress) {
        if (!dryRun) {
            namespace.apply(new Mutation.SetXattr(mount, inode, PROGRESS, progress.getBytes(UTF_8),
                    Mutation.XattrMode.ANY), null);
        }
    }

    /**
     * Marks the load as finished, and gives a new directory its name.
     *
     * @param top the source's entry for the directory itself, or null
     * @throws NamespaceException ALREADY_EXISTS if another client has taken the name meanwhile
     */
    public void publish(@Nullable PathEntry top) {
        if (dryRun || (hidden == null && progress() == null)) {
            return;
        }
        List<Operation> steps = new ArrayList<>();
        steps.add(new MayFail(new Mutation.RemoveXattr(mount, inode, PROGRESS)));
        if (hidden != null) {
            steps.add(new Mutation.Rename(mount, parent, hidden, mount, parent, names.getLast(),
                    Mutation.RenameMode.NO_REPLACE));
        }
        Integer mode = hidden != null && (top == null || !top.has(EntryField.MODE)) ? 0755 : null;
        Long ctime = top != null && top.has(EntryField.CTIME) ? top.get(EntryField.CTIME, 0) : null;
        if (mode != null || ctime != null) {
            steps.add(new Mutation.SetAttr(mount, inode, mode, null, null, null, null, null, ctime));
        }
        namespace.transact(steps, null);
    }

    /**
     * Removes what a failed load of a {@link #fresh} directory has written, unless the same command may succeed later. A resumed root is
     * kept, because other clients may have written to it since the first attempt.
     *
     * @param scan passes the entries of the source to a visitor again
     */
    public void abandon(RuntimeException failure, Consumer<Predicate<PathEntry>> scan) {
        boolean mayResume = failure instanceof NamespaceException e
                && (e.reason().retryable() || e.reason().isFailure() || e.reason() == Reason.CANCELLED);
        try {
            if (!dryRun && !mayResume && hidden != null) {
                discard();
            } else if (!dryRun && !mayResume && !resumed) {
                discardListed(scan);
            }
        } catch (NamespaceException e) {
            // The next load into this place resumes or removes the rest.
            failure.addSuppressed(e);
        }
    }

    private void discard() {
        delete(List.of(namespace.lookup(mount, parent, Objects.requireNonNull(hidden), 0)));
    }

    /** Removes the top-level names of the source from the root. Any other name was created by another client during the load. */
    private void discardListed(Consumer<Predicate<PathEntry>> scan) {
        Set<FileName> top = new LinkedHashSet<>();
        scan.accept(entry -> {
            if (entry.path.length > 0) {
                FileName name = FileName
                        .of(new String(entry.path, ISO_8859_1).split("/", 2)[0].getBytes(ISO_8859_1));
                if (top.size() == STEPS && !top.contains(name)) {
                    removeExisting(top);
                }
                top.add(name);
            }
            return true;
        });
        removeExisting(top);
        namespace.transact(List.of(new MayFail(new Mutation.RemoveXattr(mount, inode, PROGRESS))), null);
    }

    /** Removes those of the names that exist, and clears the set. */
    private void removeExisting(Set<FileName> top) {
        if (!top.isEmpty()) {
            delete(namespace.batchLookup(mount, inode, List.copyOf(top), 0).stream().filter(Objects::nonNull).toList());
        }
        top.clear();
    }

    private void delete(List<Entry> entries) {
        new Removal(new WriteContext(namespace, mount, LoadOptions.DEFAULTS, (_, _) -> {}, new LoadCounters(),
                ScanRecord.NONE))
                .deletePermanently(entries);
    }
}
