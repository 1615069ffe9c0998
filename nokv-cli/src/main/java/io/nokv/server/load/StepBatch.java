package io.nokv.server.load;

import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.load.list.PathEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of one transaction. The steps of one entry always commit together, so a crash never leaves half an entry. */
final class StepBatch {
    /** Keeps a request well below the limit of a message. */
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_ATTEMPTS = 12;
    private static final int EXTENT_BYTES = 56;
    private static final Pattern FAILED_STEP = Pattern.compile("step (\\d+): ");

    private record Created(Directory directory, int step) {}

    private final MergeContext context;
    private final List<Mutation> steps = new ArrayList<>();
    private final List<@Nullable PathEntry> entries = new ArrayList<>();
    private final List<Created> directories = new ArrayList<>();
    private long bytes;

    StepBatch(MergeContext context) {
        this.context = context;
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
                                + entry.content.checksum().length());
            default -> 0;
        };
        return Mutation.resultOf(steps.size() - 1);
    }

    /** Adds the creation of a directory, whose inode is valid for all later steps and batches. */
    void create(Directory directory, Mutation.Create step) {
        directories.add(new Created(directory, steps.size()));
        directory.inode = add(step, directory.entry);
    }

    /** Marks the end of an entry's steps, and commits if the batch is full. */
    void endEntry() {
        if (steps.size() >= context.options().batch() || bytes >= MAX_BYTES) {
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
        List<MutationResult> results = context.options().dryRun() ? null : transact();
        for (Created created : directories) {
            created.directory.inode = results == null ? 0 : results.get(created.step).entry().inode();
        }
        steps.clear();
        entries.clear();
        directories.clear();
        bytes = 0;
        return inode >= 0 || results == null ? inode : results.get((int) (-1 - inode)).entry().inode();
    }

    private List<MutationResult> transact() {
        for (int attempt = 1;; attempt++) {
            try {
                if (context.options().adoptBlobs()) {
                    adoptBlobs();
                }
                List<MutationResult> results = context.namespace().transact(steps, null);
                context.counters().transactions.increment();
                return results;
            } catch (NamespaceException e) {
                if ((e.reason() != Reason.CONFLICT && e.reason() != Reason.OVERLOADED) || attempt == MAX_ATTEMPTS) {
                    throw attributed(e);
                }
                LockSupport
                        .parkNanos(ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(1L << attempt)));
            }
        }
    }

    private void adoptBlobs() {
        steps.stream().flatMap(
                step -> step instanceof Mutation.WriteContent write ? write.change().added().stream() : Stream.empty())
                .map(Extent::blob).distinct().gather(Gatherers.windowFixed(Uploads.MAX_BLOBS))
                .forEach(blobs -> context.namespace().contents().adoptBlobs(context.mount(), blobs,
                        Uploads.MAX_LEASE_MILLIS));
    }

    /** Replaces the number of the failed step by the line and path of its entry. */
    private NamespaceException attributed(NamespaceException failure) {
        String message = String.valueOf(failure.getMessage());
        Matcher step = FAILED_STEP.matcher(message);
        boolean numbered = step.lookingAt();
        PathEntry entry = numbered || steps.size() == 1
                ? entries.get(numbered ? Integer.parseInt(step.group(1)) : 0)
                : null;
        String cause = numbered ? message.substring(step.end()) : message;
        if (entry == null) {
            return new NamespaceException(failure.reason(), cause, failure);
        }
        String place = context.list().place(entry);
        return new NamespaceException(failure.reason(),
                (place.isEmpty() ? "" : place + ": ") + entry.shownPath() + ": " + cause, failure);
    }
}
