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
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes attributes of a whole tree, a page of a directory in each transaction, while others use it. Where the work stands is in the attributes
 * themselves: the same job again writes only what is left. Symlinks are not followed. A change of owners that exceeds a quota is
 * rejected before its first write, or undone if concurrent writers use up the quota meanwhile. Not thread-safe.
 */
public final class TreeAttributes {
    private static final int PAGE = 1_000;

    /** @param changed how many of the {@code entries} that were looked at */
    public record Report(long entries, long changed) {}

    private final Namespace namespace;
    private final String mount;
    private final Function<Attributes, Mutation.SetAttr> change;
    /** Restores the owners of the inodes that were changed so far. */
    private final List<MayFail> undo = new ArrayList<>();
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
        if (recursive && top.attributes().isDirectory()) {
            job.requireOwnerQuotas(top);
        }
        try {
            job.visit(top, recursive, job::apply);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.QUOTA_EXCEEDED) {
                throw job.undoOwners(e);
            }
            throw e;
        }
        return new Report(job.entries, job.changed);
    }

    /** Sums what each new owner would gain, if the mount has quotas of owners. QUOTA_EXCEEDED. */
    private void requireOwnerQuotas(Entry top) {
        List<Quota> quotas = namespace.quotas(mount).stream().filter(q -> QuotaScope.isOwner(q.scope())).toList();
        if (quotas.isEmpty()) {
            return;
        }
        Map<Long, Usage> gains = new HashMap<>();
        Set<Long> linked = new HashSet<>();
        visit(top, true, page -> page.stream().map(Entry::attributes).forEach(a -> {
            Mutation.SetAttr set = change.apply(a);
            if (set == null || a.inode() == Namespace.ROOT_INODE
                    || (!a.isDirectory() && a.linkCount() > 1 && !linked.add(a.inode()))) {
                return;
            }
            if (set.uid() != null && set.uid() != a.uid()) {
                gains.compute(QuotaScope.ofUser(set.uid()), (scope, sum) -> plus(sum, a));
            }
            if (set.gid() != null && set.gid() != a.gid()) {
                gains.compute(QuotaScope.ofGroup(set.gid()), (scope, sum) -> plus(sum, a));
            }
        }));
        for (Quota quota : quotas) {
            Usage gain = gains.getOrDefault(quota.scope(), Usage.NONE);
            requireRoom(quota, "bytes", gain.bytes(), quota.usedBytes(), quota.limitBytes());
            requireRoom(quota, "inodes", gain.inodes(), quota.usedInodes(), quota.limitInodes());
        }
    }

    private record Usage(long bytes, long inodes) {
        static final Usage NONE = new Usage(0, 0);
    }

    private static Usage plus(@Nullable Usage sum, Attributes inode) {
        Usage before = sum == null ? Usage.NONE : sum;
        return new Usage(before.bytes() + inode.size(), before.inodes() + 1);
    }

    private void requireRoom(Quota quota, String unit, long gain, long used, long limit) {
        if (gain > 0 && limit > 0 && gain > limit - used) {
            throw new NamespaceException(Reason.QUOTA_EXCEEDED,
                    "the quota " + QuotaScope.describe(quota.scope()) + " in mount " + mount
                            + " would be exceeded: cannot add " + gain + " " + unit + ", " + used + " of " + limit
                            + " are used");
        }
    }

    /** Returns the failure to report, which says how many inodes keep the new owner if some do. */
    private NamespaceException undoOwners(NamespaceException cause) {
        long left = 0;
        for (int from = 0; from < undo.size(); from += PAGE) {
            left += commit(undo.subList(from, Math.min(undo.size(), from + PAGE))).stream()
                    .filter(TreeAttributes::isRejected).count();
        }
        return left == 0
                ? cause
                : new NamespaceException(cause.reason(),
                        cause.getMessage() + "; " + left
                                + " entries could not be changed back to their previous owners, and keep the new owner",
                        cause);
    }

    private void visit(Entry top, boolean recursive, Consumer<List<Entry>> pages) {
        pages.accept(List.of(top));
        Deque<Long> directories = new ArrayDeque<>(
                recursive && top.attributes().isDirectory() ? List.of(top.inode()) : List.of());
        while (!directories.isEmpty()) {
            visitEntries(directories.pop(), directories, pages);
        }
    }

    private void visitEntries(long directory, Deque<Long> further, Consumer<List<Entry>> pages) {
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
            pages.accept(page.entries());
            page.entries().stream().filter(entry -> entry.attributes().isDirectory())
                    .forEach(entry -> further.push(entry.inode()));
            after = page.next();
        } while (after != null);
    }

    private void apply(List<Entry> page) {
        entries += page.size();
        List<Attributes> before = new ArrayList<>();
        List<MayFail> steps = new ArrayList<>();
        for (Entry entry : page) {
            Mutation.SetAttr step = change.apply(entry.attributes());
            if (step != null) {
                before.add(entry.attributes());
                steps.add(new MayFail(step));
            }
        }
        List<MutationResult> results = steps.isEmpty() ? List.of() : commit(steps);
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i).refusal() == null) {
                changed++;
                rememberOwner(before.get(i), results.get(i).entry().attributes());
            }
        }
        for (MutationResult result : results) {
            if (isRejected(result)) {
                throw new NamespaceException(result.refusal().reason(), result.refusal().message());
            }
        }
    }

    /** The mode is restored too if the change of owner cleared its setuid or setgid bit. */
    private void rememberOwner(Attributes before, Attributes after) {
        if (before.uid() != after.uid() || before.gid() != after.gid()) {
            undo.add(new MayFail(new Mutation.SetAttr(mount, before.inode(),
                    before.mode() == after.mode() ? null : before.mode(), before.uid(), before.gid(), null, null, null,
                    null)));
        }
    }

    private static boolean isRejected(MutationResult result) {
        return result.refusal() != null && result.refusal().reason() != Reason.NOT_FOUND;
    }

    /** A page with files that others keep changing may never commit whole: then its halves are tried. */
    private List<MutationResult> commit(List<MayFail> steps) {
        try {
            return namespace.transact(steps, null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.CONFLICT && e.reason() != Reason.TOO_LARGE || steps.size() == 1) {
                throw e;
            }
            List<MutationResult> results = new ArrayList<>(commit(steps.subList(0, steps.size() / 2)));
            results.addAll(commit(steps.subList(steps.size() / 2, steps.size())));
            return results;
        }
    }
}
