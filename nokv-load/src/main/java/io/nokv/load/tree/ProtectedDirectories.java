package io.nokv.load.tree;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DirectoryAttachments;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The search of one tree for directories that are not {@linkplain Change#ifImplied implied}. One call returns what is attached to them. To compare
 * their attributes too, the search tries conditional removals in transactions that always roll back.
 */
final class ProtectedDirectories {
    private static final int PAGE = 1_000;
    private static final int MAX_STEPS = 64;

    private final WriteContext context;
    /** Any directory that the user may read. */
    private final long anchor;
    /** Whether the owner, the mode and the extended attributes of a directory are ignored. */
    private final boolean onlyAttachments;
    private final Map<String, Entry> found = new HashMap<>();
    /** The found directories for which the server has not ruled out a grant. */
    private final Map<String, Entry> granted = new HashMap<>();

    private ProtectedDirectories(WriteContext context, long anchor, boolean onlyAttachments) {
        this.context = context;
        this.anchor = anchor;
        this.onlyAttachments = onlyAttachments;
    }

    /** Returns the {@link BytePaths} of the protected directories at or below {@code top}, and of their ancestors. */
    static Set<String> find(WriteContext context, String path, Entry top) {
        Set<String> kept = new HashSet<>();
        new ProtectedDirectories(context, top.parent(), false).search(Map.of(path, top), true).keySet()
                .forEach(each -> BytePaths.addWithAncestors(each, kept));
        return kept;
    }

    /** Implements {@link TreeEdits#attached}. */
    static Map<String, Entry> findAttached(WriteContext context, long top, Map<String, Entry> directories,
            boolean withDescendants) {
        return new ProtectedDirectories(context, top, true).search(directories, withDescendants);
    }

    /** Returns those of the directories that may have a grant of their own. */
    static Map<String, Entry> findGranted(WriteContext context, long top, Map<String, Entry> directories) {
        ProtectedDirectories search = new ProtectedDirectories(context, top, true);
        search.search(directories, false);
        return search.granted;
    }

    private Map<String, Entry> search(Map<String, Entry> directories, boolean withDescendants) {
        try {
            check(List.copyOf(new TreeMap<>(directories).descendingMap().entrySet()));
        } catch (NamespaceException e) {
            // A dry run needs no write access.
            if (context.options().dryRun() && !NamespaceException.isRetryable(e)) {
                return new TreeMap<>();
            }
            throw e;
        }
        if (withDescendants) {
            checkDescendants(directories);
        }
        return found;
    }

    /** Lists directories instead of the whole tree, which a user with a uid cannot do. */
    private void checkDescendants(Map<String, Entry> directories) {
        Deque<Map.Entry<String, Entry>> pending = new ArrayDeque<>(directories.entrySet());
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
        directories.stream().filter(each -> onlyAttachments && each.getValue().attributes().facts().isMountPoint())
                .forEach(each -> found.put(each.getKey(), each.getValue()));
        for (int done = 0; done < directories.size();) {
            List<Map.Entry<String, Entry>> rest = directories.subList(done, directories.size());
            done += onlyAttachments
                    ? query(rest.subList(0, Math.min(rest.size(), DirectoryAttachments.MAX_DIRECTORIES)))
                    : checkFirst(rest.subList(0, Math.min(rest.size(), MAX_STEPS)));
        }
    }

    /** Checks directories with one call, and returns their number. */
    private int query(List<Map.Entry<String, Entry>> directories) {
        DirectoryAttachments result = TreeWriter.RETRIES.call(context.namespace(), target -> target
                .attachments(context.mount(), directories.stream().map(each -> each.getValue().inode()).toList()));
        addNamed(directories, Set.copyOf(result.attached()), found);
        addNamed(directories, Set.copyOf(result.granted()), granted);
        return directories.size();
    }

    private static void addNamed(List<Map.Entry<String, Entry>> directories, Set<Long> inodes,
            Map<String, Entry> into) {
        directories.stream().filter(each -> inodes.contains(each.getValue().inode()))
                .forEach(each -> into.put(each.getKey(), each.getValue()));
    }

    /** Checks directories up to the first one that the server rejects, and returns their number. */
    private int checkFirst(List<Map.Entry<String, Entry>> directories) {
        List<Operation> steps = new ArrayList<>();
        for (Map.Entry<String, Entry> directory : directories) {
            Entry stored = directory.getValue();
            steps.add(Change.of(new Mutation.RemoveSubtree(context.mount(), stored.parent(), stored.name()))
                    .ifImplied(EntryPlanner.IMPLIED_DIRECTORY));
        }
        // No entry meets both conditions, even if another client removes it.
        for (Condition condition : List.of(Condition.absent(), Condition.exists())) {
            steps.add(new Query.Require(context.mount(), condition.of(EntryPath.ofInode(anchor))));
        }
        try {
            TreeWriter.RETRIES.call(context.namespace(), target -> target.transact(steps, null));
        } catch (NamespaceException e) {
            // For a user with a uid, the removal itself is UNSUPPORTED. The server reports that, or FENCED, only if the condition holds.
            if (e.step() < 0
                    || !Set.of(Reason.CONDITION_FAILED, Reason.UNSUPPORTED, Reason.NOT_FOUND, Reason.FENCED)
                            .contains(e.reason())) {
                throw e;
            }
            if (e.step() >= directories.size()) {
                return directories.size();
            }
            int failed = e.step();
            if (e.reason() == Reason.CONDITION_FAILED) {
                Map.Entry<String, Entry> directory = directories.get(failed);
                found.put(directory.getKey(), directory.getValue());
            }
            return failed + 1;
        }
        throw new IllegalStateException("a transaction with a false condition has committed");
    }
}
