package io.nokv.load.tree;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Deletes stored entries, including everything below a directory, and counts them. It has its own transactions, and belongs to one thread. */
final class Removal {
    private static final int PAGE = 1_000;

    private final WriteContext context;
    private final List<Mutation> steps = new ArrayList<>();
    /** Files that the source lacks, with their paths. They are collected so that the files of many directories share a transaction. */
    private final Map<String, Entry> absentFiles = new LinkedHashMap<>();

    Removal(WriteContext context) {
        this.context = context;
    }

    /** Returns whether a failure shows that another client has changed an entry since it was read. */
    static boolean isConcurrentChange(NamespaceException failure) {
        return switch (failure.reason()) {
            case NOT_FOUND, ALREADY_EXISTS, NOT_EMPTY, IS_A_DIRECTORY, NOT_A_DIRECTORY -> true;
            default -> false;
        };
    }

    /** Deletes an entry that the source lacks, if the source confirms it. A file may stay until {@link #flush}. */
    void prune(Directory parent, Entry stored) {
        parent.changed = true;
        if (!stored.attributes().isDirectory()) {
            absentFiles.put(pathOf(parent, stored), stored);
            if (absentFiles.size() >= context.options().batch()) {
                flush();
            }
        } else if (context.source().confirmDeletion()) {
            Map<String, Entry> absent = context.source().deletable(Map.of(pathOf(parent, stored), stored));
            if (context.source().impliesDirectories()) {
                absent.forEach(this::removeUnprotected);
            } else {
                removeAll(absent);
            }
        }
    }

    /** Deletes a tree, except for its {@link ProtectedDirectories}. */
    private void removeUnprotected(String path, Entry top) {
        try {
            Set<String> kept = ProtectedDirectories.find(context, path, top);
            Deque<Map.Entry<String, Entry>> pending = new ArrayDeque<>();
            if (kept.isEmpty()) {
                remove(BytePaths.shown(path), top);
            } else {
                pending.push(Map.entry(path, top));
            }
            while (!pending.isEmpty()) {
                empty(pending.pop(), kept, pending);
            }
        } catch (NamespaceException e) {
            // NOT_FOUND means that another client is removing the tree.
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
        commit();
    }

    /** Moves the entries of a directory to the trash, and adds those that stay to {@code pending}. */
    private void empty(Map.Entry<String, Entry> directory, Set<String> kept, Deque<Map.Entry<String, Entry>> pending) {
        FileName after = null;
        do {
            DirPage page = context.namespace().readDirPlus(context.mount(), directory.getValue().inode(), after, PAGE,
                    0);
            List<Entry> files = new ArrayList<>();
            for (Entry entry : page.entries()) {
                String path = BytePaths.join(directory.getKey(), entry.name().bytes());
                if (!entry.attributes().isDirectory()) {
                    context.counters().addDeletion(BytePaths.shown(path));
                    files.add(entry);
                } else if (kept.contains(path)) {
                    pending.push(Map.entry(path, entry));
                } else {
                    remove(BytePaths.shown(path), entry);
                }
            }
            trashFiles(files);
            after = page.next();
        } while (after != null);
    }

    /** Moves files to the trash in batches. The first one shows whether the user can use the trash. */
    private void trashFiles(List<Entry> files) {
        if (files.isEmpty() || !moveToTrash(files.getFirst())) {
            delete(files);
            return;
        }
        for (Entry file : files.subList(1, files.size())) {
            add(new Mutation.RemoveSubtree(context.mount(), file.parent(), file.name()));
            context.counters().trashed.add(context.options().dryRun() ? 0 : 1);
        }
    }

    private static String pathOf(Directory parent, Entry stored) {
        return BytePaths.join(BytePaths.of(parent.path), stored.name().bytes());
    }

    /** Deletes entries before it returns. The keys are {@link BytePaths}. */
    void removeAll(Map<String, Entry> entries) {
        entries.forEach((path, stored) -> remove(BytePaths.shown(path), stored));
        commit();
    }

    void flush() {
        if (!absentFiles.isEmpty() && context.source().confirmDeletion()) {
            removeAll(context.source().deletable(absentFiles));
        }
        absentFiles.clear();
    }

    /** Deletes an entry before it returns. */
    void remove(Directory parent, Entry stored) {
        parent.changed = true;
        remove(parent.pathOf(stored.name()), stored);
        commit();
    }

    private void remove(String path, Entry stored) {
        context.counters().addDeletion(path);
        boolean usesTrash = switch (context.source().deletion()) {
            case PERMANENT -> false;
            case TRASH_DIRECTORIES -> stored.attributes().isDirectory();
            case TRASH_ALL -> true;
        };
        if (!usesTrash || !moveToTrash(stored)) {
            delete(List.of(stored));
        }
    }

    /** Returns false if the user cannot use the trash. A user with a uid needs the permission for each entry instead. */
    private boolean moveToTrash(Entry stored) {
        try {
            DiskUsage usage = stored.attributes().isDirectory()
                    ? context.namespace().du(context.mount(), stored.inode(), 0)
                    : null;
            long entries = usage == null ? 1 : usage.files() + usage.directories();
            context.transact(List.of(new Mutation.RemoveSubtree(context.mount(), stored.parent(), stored.name())));
            context.counters().deleted.add(entries);
            context.counters().trashed.add(context.options().dryRun() ? 0 : entries);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return e.reason() == Reason.NOT_FOUND;
        }
        return true;
    }

    /** Deletes entries without the trash, before it returns. */
    void deletePermanently(List<Entry> entries) {
        delete(entries);
        commit();
    }

    /** Uses a stack of tasks instead of recursion, because a tree can have any depth. */
    private void delete(List<Entry> entries) {
        Deque<Runnable> tasks = new ArrayDeque<>();
        visit(entries, tasks);
        while (!tasks.isEmpty()) {
            tasks.pop().run();
        }
    }

    /** Unlinks the files, and schedules the directories to be emptied and then removed. */
    private void visit(List<Entry> entries, Deque<Runnable> tasks) {
        List<Entry> directories = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.attributes().isDirectory()) {
                // An automounter removes the mount point of a file system that still has its files.
                if (!entry.attributes().facts().isMountPoint() || !moveToTrash(entry)) {
                    directories.add(entry);
                }
            } else {
                context.shared().unlinked(entry.attributes());
                add(new Mutation.Unlink(context.mount(), entry.parent(), entry.name()));
            }
        }
        if (!directories.isEmpty()) {
            tasks.push(() -> directories
                    .forEach(empty -> add(new Mutation.RemoveDir(context.mount(), empty.parent(), empty.name()))));
            tasks.push(() -> visitFirstPages(directories.stream().map(Entry::inode).toList(), tasks));
        }
    }

    private void visitFirstPages(List<Long> directories, Deque<Runnable> tasks) {
        List<DirPage> pages = context.namespace().batchReadDir(context.mount(), directories, PAGE, 0);
        if (pages.size() < directories.size()) {
            tasks.push(() -> visitFirstPages(directories.subList(pages.size(), directories.size()), tasks));
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < pages.size(); i++) {
            if (pages.get(i) != null) {
                entries.addAll(pages.get(i).entries());
                scheduleNextPage(directories.get(i), pages.get(i), tasks);
            }
        }
        visit(entries, tasks);
    }

    private void scheduleNextPage(long directory, DirPage previous, Deque<Runnable> tasks) {
        FileName after = previous.next();
        if (after == null) {
            return;
        }
        tasks.push(() -> {
            DirPage page;
            try {
                page = context.namespace().readDirPlus(context.mount(), directory, after, PAGE, 0);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.NOT_FOUND) {
                    throw e;
                }
                // Another client has removed the directory.
                return;
            }
            scheduleNextPage(directory, page, tasks);
            visit(page.entries(), tasks);
        });
    }

    private void add(Mutation step) {
        context.counters().deleted.increment();
        steps.add(step);
        if (steps.size() >= context.options().batch()) {
            commit();
        }
    }

    private void commit() {
        if (steps.isEmpty()) {
            return;
        }
        try {
            context.transact(steps);
        } catch (NamespaceException e) {
            if (!isConcurrentChange(e)) {
                throw e;
            }
            steps.forEach(this::commitAlone);
        }
        steps.clear();
    }

    /** Ignores an entry that another client has deleted, and keeps a directory in which it has created one. */
    private void commitAlone(Mutation step) {
        try {
            context.transact(List.of(step));
        } catch (NamespaceException e) {
            if (!isConcurrentChange(e)) {
                throw e;
            }
            if (e.reason() != Reason.NOT_FOUND) {
                context.source().deletionFailed(e);
            }
        }
    }
}
