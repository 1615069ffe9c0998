package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The checks that the calls of a {@link GuardedNamespace} share. Thread-safe. */
final class CallGuard {
    private static final int CHANGES_PER_CHECK = 1_000;

    private final LocalNamespace all;
    private final Rights rights;
    private final Actor actor;

    CallGuard(LocalNamespace all, Rights rights) {
        this.all = all;
        this.rights = rights;
        this.actor = new UserActor(rights);
    }

    /** Reads in the whole mount, or in the part of it that the user may see. */
    <T> T read(String mount, long version, Supplier<T> whole, Function<SubtreeView, T> ofPart) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            T result = whole.get();
            // The read may have brought the first private directory of the mount to this node.
            directories = rights.privateEntries(mount) == PrivateEntries.DIRECTORIES ? rights.requireRead(mount) : null;
            if (directories == null) {
                return result;
            }
        }
        try (NamespaceView view = all.view(version)) {
            return ofPart.apply(new SubtreeView(view, mount, directories, rights));
        }
    }

    /** Makes a change in {@code mounts} as the user. The namespace checks each of its steps through the actor. */
    <T> T change(Collection<String> mounts, Supplier<T> change) {
        return change(mounts, false, change);
    }

    /** @param onlyOpensOrCloses whether the change concerns only open files, so that every user may commit it asynchronously */
    <T> T change(Collection<String> mounts, boolean onlyOpensOrCloses, Supplier<T> change) {
        CallContext context = CallContext.current().withActor(rights.principal().isEmpty() ? null : actor);
        mounts.forEach(rights::requireRead);
        // A token is valid for all mounts, but a user with directory grants reads only durable changes.
        boolean mustBeDurable = context.asyncLeader() != 0 && !onlyOpensOrCloses
                && mounts.stream().anyMatch(mount -> rights.changeable(mount) != null);
        try {
            return (mustBeDurable ? context.withAsyncLeader(0) : context).call(() -> rights.asUser(change));
        } catch (NamespaceException e) {
            throw StepRights.shown(rights, mounts, e);
        }
    }

    /** Opens the latest version. The right to change something is never checked against a stale view. */
    static NamespaceView latest(LocalNamespace all) {
        return CallContext.current().withMaxStalenessMillis(0).call(() -> all.view(0));
    }

    void requireWrite(String mount, long directory) {
        if (rights.changeable(mount) != null) {
            try (NamespaceView view = latest(all)) {
                new StepRights(rights).requireWrite(view, mount, directory);
            }
        }
    }

    /** Checks the right to set or remove the snapshot schedule of a directory. */
    void requireSchedule(String mount, long directory) {
        requireWrite(mount, directory);
        if (!rights.isUnrestricted() && all.snapshotSchedules(mount).stream().anyMatch(
                old -> old.rootInode() == directory && old.owner() != Principals.NO_ID && !rights.owns(old.owner()))) {
            throw rights.notOwner("the snapshot schedule of directory " + directory);
        }
    }

    /** Checks that a user who is no superuser may retire a snapshot. */
    void requireRetire(NamespaceView latest, SnapshotInfo snapshot) {
        requireWrite(snapshot.mount(), SnapshotPlace.governing(latest, snapshot));
        // The labels of a dropped user belong to the writers of their dataset.
        if (snapshot.isFixed()
                ? rights.isOtherUser(snapshot.owner())
                : snapshot.owner() != Principals.NO_ID && !rights.owns(snapshot.owner())) {
            throw rights.notOwner("the snapshot of " + snapshot.rootInode() + " at version " + snapshot.readVersion());
        }
    }

    /** Checks the right to change {@code directory} now and again after each transaction of a long change. */
    LongConsumer whileWritable(String mount, long directory, LongConsumer progress) {
        requireWrite(mount, directory);
        AtomicLong checked = new AtomicLong();
        return done -> {
            if (checked.getAndSet(done) != done) {
                requireWrite(mount, directory);
            }
            progress.accept(done);
        };
    }

    /** Works like {@link #whileWritable}, for one transaction that reports each of its changes. */
    LongConsumer whileWritableInOneCommit(String mount, long directory, LongConsumer progress) {
        LongConsumer check = whileWritable(mount, directory, _ -> {});
        return done -> {
            check.accept(done / CHANGES_PER_CHECK);
            progress.accept(done);
        };
    }

    void requireSession(String mount, Consumer<SessionRights> check) {
        rights.requireWrite(mount);
        if (!rights.isUnrestricted()) {
            try (NamespaceView view = latest(all)) {
                check.accept(new SessionRights(rights, new StepRights(rights), view, mount));
            }
        }
    }

    LocalNamespace administer(String what) {
        rights.requireAdministrator(what);
        return all;
    }

    /** Works like {@link #requireSeen} for a call that copies the contents of the files. */
    long requireCopyable(String mount, long inode, long version) {
        long seen = requireSeen(mount, inode, version);
        if (version != 0 && !rights.isUnrestricted()) {
            try (NamespaceView view = all.view(version)) {
                LabelledContents labelled = rights.labelledContents(view, mount);
                if (labelled != null) {
                    labelled.requireTree(inode);
                }
            }
        }
        return seen;
    }

    /** Requires that a tree has no private directory of another login at a version. The executor checks each copied or changed inode. */
    void requireNoPrivateDirectories(String mount, long directory, long version) {
        if (rights.privateEntries(mount) == PrivateEntries.DIRECTORIES) {
            try (NamespaceView view = version == 0 ? latest(all) : all.view(version)) {
                PrivateFilter filter = rights.privateDirectories(view, mount);
                if (filter != null) {
                    filter.requireTree(directory);
                }
            }
        }
    }

    /** Works like {@link #requireSeen} for a call that compares all entries of the tree. */
    long requireComparable(String mount, long directory, long version) {
        long seen = requireSeen(mount, directory, version);
        requireNoPrivateDirectories(mount, directory, seen);
        return seen;
    }

    /** Requires that a directory, and so its whole tree, is visible at {@code version}. Returns the version that was checked. */
    long requireSeen(String mount, long directory, long version) {
        // The version must be fixed before the check, or the first private directory could come after it.
        return read(mount, version,
                () -> version == 0 && !rights.isUnrestricted() && all.mount(mount).has(MountOption.PRIVATE_FILES)
                        ? all.readVersion()
                        : version,
                part -> {
                    part.require(directory);
                    return part.version();
                });
    }
}
