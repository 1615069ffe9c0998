package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The removal of whole trees in a transaction that may be large. */
interface EntryRemover {
    /**
     * Removes an entry with everything below it.
     *
     * @param isReplaced whether another entry takes the name
     */
    void remove(EntryKey at, boolean isReplaced);

    /** Returns the remover that moves each tree to the trash. */
    static EntryRemover toTrash(ChangeSet changes, String mount) {
        return (at, _) -> changes.apply(new Mutation.RemoveSubtree(mount, at.parent(), at.name()));
    }

    /** Removes a tree entry by entry, because a POSIX identity cannot use the trash. */
    static void removeAsIdentity(ChangeSet changes, String mount, EntryKey at, Runnable beforeMutation) {
        NamespaceReads reads = changes.on(mount).reads;
        walk(reads, reads.requireDentry(at.parent(), at.name()), _ -> true, entry -> {
            beforeMutation.run();
            changes.applyOfPush(deletion(mount, entry));
        });
    }

    /** Visits the entries of a tree and then its top, each directory after its entries. The visitor may remove them. */
    static void walk(NamespaceReads reads, Found top, Predicate<Found> enters, Consumer<Found> visitor) {
        record Level(Found directory, DentryListing entries) {}
        Deque<Level> levels = new ArrayDeque<>();
        Found next = top;
        do {
            if (next == null) {
                visitor.accept(levels.pop().directory);
            } else if (next.isDirectory() && enters.test(next)) {
                levels.push(new Level(next, DentryListing.whole(() -> reads, next.inode())));
            } else {
                visitor.accept(next);
            }
            next = levels.isEmpty() ? null : levels.element().entries.next();
        } while (!levels.isEmpty());
    }

    /** Returns the mutation that deletes a file or an empty directory. */
    static Mutation deletion(String mount, Found entry) {
        return entry.isDirectory()
                ? new Mutation.RemoveDir(mount, entry.parent(), entry.name())
                : new Mutation.Unlink(mount, entry.parent(), entry.name());
    }
}
