package io.nokv.load.tree;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The search of one tree for directories that are not {@linkplain Change#ifImplied implied}. Only the server knows all that is attached to a directory,
 * so the search tries conditional removals in transactions that always roll back.
 */
final class ProtectedDirectories {
    private static final int PAGE = 1_000;
    private static final int MAX_STEPS = 64;

    private final WriteContext context;
    private final Entry top;
    private final Set<String> kept = new HashSet<>();

    private ProtectedDirectories(WriteContext context, Entry top) {
        this.context = context;
        this.top = top;
    }

    /** Returns the {@link BytePaths} of the protected directories at or below {@code top}, and of their ancestors. */
    static Set<String> find(WriteContext context, String path, Entry top) {
        ProtectedDirectories search = new ProtectedDirectories(context, top);
        try {
            search.check(List.of(Map.entry(path, top)));
        } catch (NamespaceException e) {
            // A server before release 0.6.0 rejects the condition. A dry run needs no write access.
            if (e.reason() == Reason.INVALID_ARGUMENT
                    || (context.options().dryRun() && !NamespaceException.isRetryable(e))) {
                return Set.of();
            }
            throw e;
        }
        search.checkDescendants(path);
        return search.kept;
    }

    /** Lists directories instead of the whole tree, which a user with a uid cannot do. */
    private void checkDescendants(String path) {
        Deque<Map.Entry<String, Entry>> pending = new ArrayDeque<>(List.of(Map.entry(path, top)));
        while (!pending.isEmpty()) {
            List<Map.Entry<String, Entry>> children = new ArrayList<>();
            for (DirPage first : context.namespace().batchReadDir(context.mount(),
                    pending.stream().limit(PAGE).map(directory -> directory.getValue().inode()).toList(), PAGE, 0)) {
                Map.Entry<String, Entry> parent = pending.pop();
                for (DirPage page = first; page != null;) {
                    page.entries().stream().filter(entry -> entry.attributes().isDirectory())
                            .forEach(entry -> children
                                    .add(Map.entry(BytePaths.join(parent.getKey(), entry.name().bytes()), entry)));
                    page = page.next() == null
                            ? null
                            : context.namespace().readDirPlus(context.mount(), parent.getValue().inode(), page.next(),
                                    PAGE, 0);
                }
            }
            check(children);
            children.forEach(pending::push);
        }
    }

    private void check(List<Map.Entry<String, Entry>> directories) {
        for (int done = 0; done < directories.size();) {
            done += checkFirst(directories.subList(done, Math.min(directories.size(), done + MAX_STEPS)));
        }
    }

    /** Checks directories up to the first one that the server rejects, and returns their number. */
    private int checkFirst(List<Map.Entry<String, Entry>> directories) {
        List<Operation> steps = new ArrayList<>();
        directories.stream().map(Map.Entry::getValue).forEach(stored -> steps.add(
                Change.of(new Mutation.RemoveSubtree(context.mount(), stored.parent(), stored.name()))
                        .ifImplied(EntryPlanner.IMPLIED_DIRECTORY)));
        // No entry meets both conditions, even if another client removes it.
        for (Condition condition : List.of(Condition.absent(), Condition.exists())) {
            steps.add(new Query.Require(context.mount(), condition.of(EntryPath.ofInode(top.parent()))));
        }
        try {
            TreeWriter.RETRIES.call(context.namespace(), target -> target.transact(steps, null));
        } catch (NamespaceException e) {
            // For a user with a uid, the removal itself is UNSUPPORTED, which the server reports only if the condition holds.
            if (e.step() < 0
                    || !Set.of(Reason.CONDITION_FAILED, Reason.UNSUPPORTED, Reason.NOT_FOUND).contains(e.reason())) {
                throw e;
            }
            if (e.step() >= directories.size()) {
                return directories.size();
            }
            if (e.reason() == Reason.CONDITION_FAILED) {
                String path = directories.get(e.step()).getKey();
                while (!path.isEmpty() && kept.add(path)) {
                    path = BytePaths.parent(path);
                }
            }
            return e.step() + 1;
        }
        throw new IllegalStateException("a transaction with a false condition has committed");
    }
}
