package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.client.lease.CachedEntry.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A transaction of the holder, and its effect on the copies. Its methods need the lock of the {@link Copies}. */
final class OwnChange {
    private final Copies copies;
    private final Flights flights;
    private final List<? extends Operation> steps;
    /** The directories whose names change. */
    private final Set<Long> directories = new LinkedHashSet<>();
    private final Set<Long> inodes = new HashSet<>();
    /** The leased ones of {@link #directories}. The transaction reads their new attributes after its own steps. */
    private final List<Long> refreshed = new ArrayList<>(2);
    private final Flights.Flight flight;

    /** Returns whether the effect of a step on the copies is known. */
    static boolean isSupported(Operation step) {
        return step instanceof Query || (step instanceof Mutation && !(step instanceof Mutation.RemoveSubtree))
                || (step instanceof MayFail optional && optional.mutation() instanceof Mutation.Close);
    }

    /** Begins a transaction whose steps are all {@linkplain #isSupported supported}. */
    OwnChange(Copies copies, Flights flights, List<? extends Operation> steps) {
        this.copies = copies;
        this.flights = flights;
        this.steps = steps;
        steps.forEach(this::addTargets);
        directories.stream().filter(directory -> copies.granted(directory) != null).forEach(refreshed::add);
        Set<Long> changed = new HashSet<>(inodes);
        changed.addAll(directories);
        changed.removeIf(inode -> inode < 0); // The result of an earlier step.
        this.flight = flights.begin(changed);
    }

    private void addTargets(Operation step) {
        if (step instanceof Mutation.Create create) {
            directories.add(create.parent());
        } else if (step instanceof Mutation.Unlink unlink) {
            directories.add(unlink.parent());
        } else if (step instanceof Mutation.RemoveDir remove) {
            directories.add(remove.parent());
        } else if (step instanceof Mutation.Rename rename) {
            directories.add(rename.fromParent());
            directories.add(rename.toParent());
        } else if (step instanceof Mutation.Link link) {
            directories.add(link.parent());
            inodes.add(link.inode());
        } else if (step instanceof Mutation.SetAttr set) {
            inodes.add(set.inode());
        } else if (step instanceof Mutation.WriteContent write) {
            inodes.add(write.inode());
        } else if (step instanceof Mutation.SetXattr set) {
            inodes.add(set.inode());
        } else if (step instanceof Mutation.RemoveXattr remove) {
            inodes.add(remove.inode());
        }
    }

    /** Returns the steps to send. They are the given ones alone unless names change. */
    List<? extends Operation> toSend(String mount) {
        if (refreshed.isEmpty()) {
            return steps;
        }
        List<Operation> all = new ArrayList<>(steps);
        refreshed.forEach(directory -> all.add(new Query.GetAttr(mount, directory)));
        return all;
    }

    /** Ends a transaction that has no results. */
    void failed() {
        flights.end(flight, List.of());
    }

    /** Applies the results of {@link #toSend}. */
    void committed(List<MutationResult> results) {
        List<Long> changed = new ArrayList<>();
        for (long directory : directories) {
            if (flight.isDisturbed(directory) || !refreshed.contains(directory)) {
                copies.drop(copies.granted(directory));
            }
        }
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof Mutation step
                    && !(step instanceof Mutation.Open || step instanceof Mutation.Close)) {
                MutationResult result = results.get(i);
                apply(step, result);
                changed.add(result.entry().inode());
                if (result.replaced() != null) {
                    changed.add(result.replaced().inode());
                }
            }
        }
        for (MutationResult directory : results.subList(steps.size(), results.size())) {
            update(copies, flight, directory.entry().attributes(), Kept.ALL);
        }
        flights.end(flight, changed);
        copies.limit();
    }

    @SuppressWarnings("IfChainToSwitch") // Java 17 has no patterns in a switch.
    private void apply(Mutation step, MutationResult result) {
        Entry entry = result.entry();
        if (step instanceof Mutation.Create create) {
            DirectoryCopy copy = copies.granted(create.parent());
            add(create.parent(), create.name(), entry.attributes(), State.COVERED,
                    copy != null && passesOnNothing(copy.own) ? List.of() : null);
        } else if (step instanceof Mutation.Link link) {
            Copies.Covered first = copies.covered(entry.inode());
            if (first != null) {
                copies.put(first.copy(), first.entry().withoutAttributes(State.UNCOVERED));
            }
            add(link.parent(), link.name(), entry.attributes(), State.UNCOVERED, null);
        } else if (step instanceof Mutation.Unlink unlink) {
            remove(unlink.parent(), unlink.name());
        } else if (step instanceof Mutation.RemoveDir remove) {
            remove(remove.parent(), remove.name());
            copies.drop(copies.any(entry.inode()));
        } else if (step instanceof Mutation.Rename rename) {
            rename(rename, entry, result.replaced());
        } else {
            update(copies, flight, entry.attributes(), kept(step));
        }
    }

    /** Returns whether a new entry of a directory is known to get no extended attributes. */
    private static boolean passesOnNothing(@Nullable CachedEntry directory) {
        return directory != null && directory.xattrs != null
                && directory.xattrs.stream().noneMatch(xattr -> xattr.name().equals(PosixAcl.DEFAULT));
    }

    private void add(long parent, FileName name, Attributes attributes, State state, @Nullable List<Xattr> xattrs) {
        DirectoryCopy copy = copies.granted(parent);
        if (copy == null) {
            return;
        } else if (attributes.type() == FileType.DIRECTORY || state == State.UNCOVERED) {
            copies.put(copy, CachedEntry.withoutAttributes(name, attributes, State.UNCOVERED));
        } else if (state == State.OUTDATED || flight.isDisturbed(attributes.inode())) {
            copies.put(copy, CachedEntry.withoutAttributes(name, attributes, State.OUTDATED));
        } else {
            copies.put(copy, CachedEntry.covered(name, attributes, xattrs));
        }
    }

    private @Nullable CachedEntry remove(long parent, FileName name) {
        DirectoryCopy copy = copies.granted(parent);
        return copy == null ? null : copies.remove(copy, name);
    }

    private void rename(Mutation.Rename rename, Entry moved, @Nullable Entry replaced) {
        if (!moved.attributes().isDirectory() && moved.attributes().linkCount() > 1) {
            // If both names are of this file, nothing has happened, and the result does not show that.
            copies.drop(copies.granted(rename.fromParent()));
            copies.drop(copies.granted(rename.toParent()));
        }
        CachedEntry source = remove(rename.fromParent(), rename.fromName());
        CachedEntry target = remove(rename.toParent(), rename.toName());
        if (replaced != null && rename.mode() == Mutation.RenameMode.EXCHANGE) {
            move(target, replaced);
        } else if (replaced != null) {
            copies.drop(copies.any(replaced.inode()));
        }
        move(source, moved);
    }

    private void move(@Nullable CachedEntry before, Entry after) {
        add(after.parent(), after.name(), after.attributes(), before == null ? State.OUTDATED : before.state,
                before == null ? null : before.xattrs);
        DirectoryCopy directory = copies.any(after.inode());
        if (directory != null) {
            copies.place(directory, after);
            update(copies, flight, after.attributes(), Kept.ALL);
            if (flight.isDisturbed(after.inode()) || directory.own == null) {
                copies.drop(directory);
            }
        }
    }

    /** The extended attributes that a change leaves as they are. */
    enum Kept {
        ALL,
        /** A write removes those that describe the bytes. */
        ACLS,
        /** A new mode changes the access ACL, and adds nothing. */
        ABSENCE, NONE;

        boolean keeps(List<Xattr> xattrs) {
            return switch (this) {
                case ALL -> true;
                case ACLS -> xattrs.stream().allMatch(xattr -> PosixAcl.isAcl(xattr.name()));
                case ABSENCE -> xattrs.isEmpty();
                case NONE -> false;
            };
        }
    }

    private static Kept kept(Mutation step) {
        if (step instanceof Mutation.SetAttr set) {
            return set.mode() == null ? Kept.ACLS : Kept.ABSENCE;
        }
        return step instanceof Mutation.WriteContent ? Kept.ACLS : Kept.NONE;
    }

    /** Replaces the attributes of an inode if a lease covers them. A retry can return a result that is older than the copy. */
    static void update(Copies copies, Flights.Flight flight, Attributes fresh, Kept kept) {
        Copies.Covered covered = copies.covered(fresh.inode());
        CachedEntry before = covered == null ? null : covered.entry();
        if (covered == null || before == null || before.attributes == null) {
            return;
        } else if (flight.isDisturbed(fresh.inode())) {
            copies.put(covered.copy(), before.withoutAttributes(State.OUTDATED));
        } else if (fresh.version() >= before.attributes.version()) {
            copies.put(covered.copy(), CachedEntry.covered(before.name, fresh,
                    before.xattrs != null && kept.keeps(before.xattrs) ? before.xattrs : null));
        }
    }
}
