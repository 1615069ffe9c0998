package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.exec.read.SiblingRows;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive steps that create or unlink files in one directory, or that set extended attributes on its files. Such a batch reads the directory once and
 * updates its counters once. The outcome equals that of the single steps, because a batch that is rejected is undone and repeated step by step.
 *
 * <p>Steps that change the attributes of such files, or remove their extended attributes, always run one by one. They only share a prefetch.
 */
public final class SiblingBatch {
    private static final int MIN_STEPS = 3;
    /** A large transaction can spill its writes only between two batches. */
    private static final int MAX_STEPS = 256;

    private SiblingBatch() {}

    /**
     * Applies the steps of a client in order, and appends their results.
     *
     * @param beforeBatch runs before each batch
     * @param single applies a step that is in no batch, and appends its result
     */
    public static <S extends Operation> void applyAll(ChangeSet changes, List<S> steps, List<MutationResult> results,
            Runnable beforeBatch, Consumer<? super S> single) {
        // Permission checks depend on the owner and the ACLs of each inode.
        if (steps.size() < MIN_STEPS || CallContext.current().identity() != null) {
            steps.forEach(single);
            return;
        }
        for (int from = 0, to = 1; from < steps.size(); from = to++) {
            long group = groupOf(steps.get(from));
            while (group != 0 && to < steps.size() && to - from < MAX_STEPS
                    && areSiblings(steps.get(from), steps.get(to), group)) {
                to++;
            }
            List<S> batch = steps.subList(from, to);
            List<MutationResult> applied = null;
            if (batch.getFirst() instanceof Mutation.SetAttr || batch.getFirst() instanceof Mutation.RemoveXattr) {
                applyPrefetched(changes, batch, single);
                continue;
            }
            if (batch.size() >= MIN_STEPS) {
                beforeBatch.run();
                applied = tryApply(changes, batch);
            }
            if (applied == null) {
                batch.forEach(single);
            } else {
                results.addAll(applied);
            }
        }
    }

    /**
     * Works like {@link #applyAll} for a user whose rights {@code single} checks. It batches only creates of files. The first one of a batch runs alone, and so
     * checks the right to their directory.
     */
    public static <S extends Operation> void applyChecked(ChangeSet changes, List<S> steps,
            List<MutationResult> results,
            Consumer<? super S> single) {
        for (int from = 0, to = 1; from < steps.size(); from = to++) {
            S first = steps.get(from);
            single.accept(first);
            while (to < steps.size() && needsOnlyDirectory(first) && needsOnlyDirectory(steps.get(to))
                    && areSiblings(first, steps.get(to), groupOf(first))) {
                to++;
            }
            applyAll(changes, steps.subList(from + 1, to), results, () -> {}, single);
        }
    }

    /** Returns whether a step creates a file for which any user with the right to its directory has the right. */
    private static boolean needsOnlyDirectory(Operation step) {
        return step instanceof Mutation.Create create && groupOf(step) != 0 && create.inode().number() == 0
                && create.inode().creator().id() <= 0;
    }

    private static <S extends Operation> void applyPrefetched(ChangeSet changes, List<S> batch,
            Consumer<? super S> single) {
        // The first step reports a mount that is missing or not permitted.
        single.accept(batch.getFirst());
        List<S> rest = batch.subList(1, batch.size());
        try {
            if (!rest.isEmpty()) {
                new SiblingRows(changes.on(batch.getFirst().mount()).reads, changes.txn::prefetch,
                        rest.stream().map(SiblingBatch::changedInode).toList()).entries().xattrs();
            }
            rest.forEach(single);
        } finally {
            changes.txn.dropPrefetched();
        }
    }

    /** Returns the inode of a step that is worth a prefetch, or 0. */
    private static long changedInode(Operation step) {
        return switch (step) {
            case Mutation.SetAttr set -> set.inode();
            case Mutation.RemoveXattr remove -> remove.inode();
            default -> 0;
        };
    }

    /** Returns the inode group that a step changes, or 0 if the step cannot be in a batch. */
    private static long groupOf(Operation step) {
        if (step instanceof Mutation.Create create && create.parent() > 0 && Inodes.mayBeDirectory(create.parent())
                && create.inode() != null && create.inode().type() != FileType.DIRECTORY) {
            return Inodes.group(create.parent());
        }
        if (step instanceof Mutation.Unlink unlink && unlink.parent() > 0 && Inodes.mayBeDirectory(unlink.parent())
                && !Inodes.isTrash(unlink.parent())) {
            return Inodes.group(unlink.parent());
        }
        if (step instanceof Mutation.SetXattr set && set.inode() > 0 && !Inodes.mayBeDirectory(set.inode())
                && set.name() != null && !PosixAcl.isAcl(set.name())) {
            return Inodes.group(set.inode());
        }
        long inode = changedInode(step);
        return inode > 0 && !Inodes.mayBeDirectory(inode) ? Inodes.group(inode) : 0;
    }

    private static boolean areSiblings(Operation first, Operation next, long group) {
        return next.getClass() == first.getClass() && groupOf(next) == group && first.mount() != null
                && first.mount().equals(next.mount());
    }

    /**
     * Creates files in one directory, which may be in the trash.
     *
     * @return null if the files must be created one by one. The transaction is then unchanged
     */
    public static @Nullable List<MutationResult> tryCreate(ChangeSet changes, List<NewFile> files) {
        Mutation.Create first = files.getFirst().create();
        MountChanges m = changes.on(first.mount());
        // On other mounts, these files have never inherited an ACL, which could give more users access to them.
        if (first.inode().inheritsGroup() && m.hasPosixDefaults() && Creation.defaultAcl(m, first.parent()) != null) {
            return null;
        }
        return tryApply(changes, true, () -> create(changes, files));
    }

    private static @Nullable List<MutationResult> tryApply(ChangeSet changes, List<? extends Operation> batch) {
        if (batch.getFirst() instanceof Mutation.Unlink) {
            return tryApply(changes, false,
                    () -> unlink(changes, batch.stream().map(Mutation.Unlink.class::cast).toList()));
        }
        return tryApply(changes, true, () -> {
            if (batch.getFirst() instanceof Mutation.Create first) {
                changes.requireOutsideTrash(first.mount(), first.parent());
                return createOfClient(changes, batch.stream().map(Mutation.Create.class::cast).toList());
            }
            return setXattrs(changes, batch.stream().map(Mutation.SetXattr.class::cast).toList());
        });
    }

    /** Returns null if the steps must be applied one by one. The transaction is then unchanged. */
    private static @Nullable List<MutationResult> tryApply(ChangeSet changes, boolean addsData,
            Supplier<List<MutationResult>> batch) {
        ChangeSet.Mark before = changes.beginChange();
        try {
            List<MutationResult> results = batch.get();
            changes.requireNotTooLarge();
            if (addsData) {
                changes.txn.addsData();
            }
            return results;
        } catch (NamespaceException | ArithmeticException _) {
            changes.rollbackTo(before);
            return null;
        } catch (RuntimeException | Error e) {
            changes.rollbackTo(before);
            throw e;
        }
    }

    private static List<MutationResult> createOfClient(ChangeSet changes, List<Mutation.Create> creates) {
        MountChanges m = changes.on(creates.getFirst().mount());
        long directory = creates.getFirst().parent();
        if (creates.stream().anyMatch(c -> Creation.inherits(m, c.inode()))
                && Creation.defaultAcl(m, directory) != null) {
            return creates.stream().map(c -> changes.applyOfClient(c, false)).toList();
        }
        if (creates.stream().noneMatch(c -> Creation.isIncomplete(m, c.inode()))) {
            return create(changes, creates.stream().map(NewFile::of).toList());
        }
        creates.forEach(MutationChecks::check);
        Attributes parent = Creation.parent(m, directory);
        return create(changes, creates.stream().map(c -> NewFile
                .of(new Mutation.Create(c.mount(), c.parent(), c.name(), Creation.withOwner(c.inode(), parent))))
                .toList());
    }

    private static List<MutationResult> create(ChangeSet changes, List<NewFile> files) {
        files.forEach(file -> MutationChecks.check(file.create()));
        Mutation.Create first = files.getFirst().create();
        MountChanges m = changes.on(first.mount());
        new AuthorityFence(m, CallContext.current().era()).admit(first);
        return CreatePrimitive.applyAll(m, files);
    }

    private static List<MutationResult> unlink(ChangeSet changes, List<Mutation.Unlink> unlinks) {
        unlinks.forEach(MutationChecks::check);
        MountChanges m = changes.on(unlinks.getFirst().mount());
        new AuthorityFence(m, CallContext.current().era()).admit(unlinks.getFirst());
        List<MutationResult> results = UnlinkPrimitive.applyAll(m, unlinks);
        for (int i = 0; i < results.size(); i++) {
            StickyCheck.require(m, unlinks.get(i), results.get(i));
        }
        return results;
    }

    private static List<MutationResult> setXattrs(ChangeSet changes, List<Mutation.SetXattr> sets) {
        sets.forEach(MutationChecks::check);
        MountChanges m = changes.on(sets.getFirst().mount());
        sets.forEach(new AuthorityFence(m, CallContext.current().era())::admit);
        sets.forEach(set -> PrivateChanges.before(m, set));
        return XattrPrimitive.setAll(m, sets);
    }
}
