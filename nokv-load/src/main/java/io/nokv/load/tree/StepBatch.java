package io.nokv.load.tree;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The steps of one transaction. The steps of one entry always commit together, so a crash never leaves half an entry. */
final class StepBatch {
    /** Keeps a request well below the limit of a message. */
    private static final int MAX_BYTES = 1 << 20;
    private static final int EXTENT_BYTES = 56;

    private record Created(Directory directory, int step) {}

    private final int maxSteps;
    private final TreeSource source;
    private final Function<List<Mutation>, List<MutationResult>> executor;
    private final List<Mutation> steps = new ArrayList<>();
    private final List<@Nullable PathEntry> entries = new ArrayList<>();
    private final List<Created> directories = new ArrayList<>();
    private long bytes;

    /** @param executor applies steps atomically and returns their results, or no results in a dry run */
    StepBatch(int maxSteps, TreeSource source, Function<List<Mutation>, List<MutationResult>> executor) {
        this.maxSteps = maxSteps;
        this.source = source;
        this.executor = executor;
    }

    /**
     * Adds a step, and returns a reference to its inode for later steps of the same entry.
     *
     * @param entry the entry that an error is attributed to, or null
     */
    long add(Mutation step, @Nullable PathEntry entry) {
        steps.add(step);
        entries.add(entry);
        bytes += switch (step) {
            case Mutation.Create create ->
                create.name().length() + (create.inode().target() == null ? 0 : create.inode().target().length);
            case Mutation.SetXattr set -> set.name().length() + set.value().length;
            case Mutation.WriteContent write ->
                (long) EXTENT_BYTES * write.change().added().size() + (entry == null || entry.content == null
                        ? 0
                        : entry.content.location().length() + entry.content.data().length
                                + entry.content.checksum().length() + entry.content.versionId().length()
                                + entry.content.etag().length());
            default -> 0;
        };
        return Mutation.resultOf(steps.size() - 1);
    }

    /** Adds the creation of a directory, whose inode is valid for all later steps and batches. */
    void create(Directory directory, Mutation.Create step, @Nullable PathEntry entry) {
        directories.add(new Created(directory, steps.size()));
        directory.inode = add(step, entry);
    }

    boolean createsDirectories() {
        return !directories.isEmpty();
    }

    /** Marks the end of an entry's steps, and commits if the batch is full. */
    void endEntry() {
        if (steps.size() >= maxSteps || bytes >= MAX_BYTES) {
            commit();
        }
    }

    void commit() {
        commitAndResolve(0);
    }

    /** Commits, and returns the inode that a result of {@link #add} stands for. */
    long commitAndResolve(long inode) {
        if (steps.isEmpty()) {
            return inode;
        }
        // Only the caller that resolves a reference needs the entry of a file.
        List<MutationResult> results = inode < 0
                ? execute()
                : CallContext.current().omittingFileEntries().call(this::execute);
        for (Created created : directories) {
            created.directory.inode = results.isEmpty() ? 0 : results.get(created.step).entry().inode();
        }
        steps.clear();
        entries.clear();
        directories.clear();
        bytes = 0;
        return inode >= 0 || results.isEmpty() ? inode : results.get((int) (-1 - inode)).entry().inode();
    }

    private List<MutationResult> execute() {
        try {
            return executor.apply(steps);
        } catch (NamespaceException e) {
            throw attributed(e);
        }
    }

    /** Replaces the number of the failed step by the position and the path of its entry. */
    private NamespaceException attributed(NamespaceException failure) {
        int step = steps.size() == 1 ? 0 : failure.step();
        PathEntry entry = step < 0 || step >= entries.size() ? null : entries.get(step);
        return entry == null
                ? new NamespaceException(failure.reason(), failure.messageWithoutStep(), failure)
                : at(source, entry, failure);
    }

    /** Returns a failure with the position and the path of an entry. */
    static NamespaceException at(TreeSource source, PathEntry entry, NamespaceException failure) {
        String place = source.place(entry);
        return new NamespaceException(failure.reason(),
                (place.isEmpty() ? "" : place + ": ") + entry.shownPath() + ": " + failure.messageWithoutStep(),
                failure);
    }
}
