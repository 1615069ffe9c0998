package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Changes attributes of a whole tree, a page of a directory in each transaction, while others use it. Where the work stands is in the attributes
 * themselves: the same job again writes only what is left. Symlinks are not followed. Not thread-safe.
 */
public final class TreeAttributes {
    private static final int PAGE = 1_000;

    /** @param changed how many of the {@code entries} that were looked at */
    public record Report(long entries, long changed) {}

    private final Namespace namespace;
    private final String mount;
    private final Function<Attributes, Mutation.SetAttr> change;
    private long entries;
    private long changed;

    private TreeAttributes(Namespace namespace, String mount, Function<Attributes, Mutation.SetAttr> change) {
        this.namespace = namespace;
        this.mount = mount;
        this.change = change;
    }

    /**
     * Ends with the first refusal; what others remove meanwhile is left out.
     *
     * @param change gives null for an inode that is as it should be
     */
    public static Report change(Namespace namespace, String mount, Entry top, boolean recursive,
            Function<Attributes, Mutation.SetAttr> change) {
        TreeAttributes job = new TreeAttributes(namespace, mount, change);
        job.apply(List.of(top));
        Deque<Long> directories = new ArrayDeque<>(
                recursive && top.attributes().isDirectory() ? List.of(top.inode()) : List.of());
        while (!directories.isEmpty()) {
            job.changeEntries(directories.pop(), directories);
        }
        return new Report(job.entries, job.changed);
    }

    private void changeEntries(long directory, Deque<Long> further) {
        FileName after = null;
        do {
            DirPage page;
            try {
                page = namespace.readDirPlus(mount, directory, after, PAGE, 0);
            } catch (NamespaceException e) {
                if (e.reason() == Reason.NOT_FOUND) {
                    return;
                }
                throw e;
            }
            apply(page.entries());
            page.entries().stream().filter(entry -> entry.attributes().isDirectory())
                    .forEach(entry -> further.push(entry.inode()));
            after = page.next();
        } while (after != null);
    }

    private void apply(List<Entry> page) {
        entries += page.size();
        List<MayFail> steps = page.stream().map(entry -> change.apply(entry.attributes())).filter(Objects::nonNull)
                .map(MayFail::new).toList();
        if (!steps.isEmpty()) {
            commit(steps);
        }
    }

    /** A page with files that others keep changing may never commit whole: then its halves are tried. */
    private void commit(List<MayFail> steps) {
        List<MutationResult> results;
        try {
            results = namespace.transact(steps, null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.CONFLICT && e.reason() != Reason.TOO_LARGE || steps.size() == 1) {
                throw e;
            }
            commit(steps.subList(0, steps.size() / 2));
            commit(steps.subList(steps.size() / 2, steps.size()));
            return;
        }
        for (MutationResult result : results) {
            if (result.refusal() == null) {
                changed++;
            } else if (result.refusal().reason() != Reason.NOT_FOUND) {
                throw new NamespaceException(result.refusal().reason(), result.refusal().message());
            }
        }
    }
}
