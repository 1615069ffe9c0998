package io.nokv.load.tree;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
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
    /** Each step may need a condition in the same transaction. */
    private static final int MAX_STEPS = 5_000;

    private record Step(Entry removed, Mutation mutation) {}

    private final WriteContext context;
    private final List<Step> steps = new ArrayList<>();
    /** Files that the source lacks, with their paths. They are collected so that the files of many directories share a transaction. */
    private final Map<String, Entry> absentFiles = new LinkedHashMap<>();

    Removal(WriteContext context) {
        this.context = context;
    }

    /** Returns whether a failure shows that another client has changed an entry since it was read. */
    static boolean isConcurrentChange(NamespaceException failure) {
        return switch (failure.reason()) {
            case NOT_FOUND, ALREADY_EXISTS, NOT_EMPTY, IS_A_DIRECTORY, NOT_A_DIRECTORY, CONDITION_FAILED -> true;
            default -> false;
        };
    }

    /** Deletes an entry that the source lacks. A file may stay until {@link #flush}. */
    void prune(Directory parent, Entry stored) {
        parent.changed = true;
        if (!stored.attributes().isDirectory()) {
            absentFiles.put(pathOf(parent, stored), stored);
            if (absentFiles.size() >= context.options().batch()) {
                flush();
            }
        } else {
            new ProtectedEntries(context).forEachDeletable(Map.of(pathOf(parent, stored), stored), parts -> {
                Map<String, Entry> absent = new LinkedHashMap<>(context.source().deletable(parts));
                if (context.source().impliesDirectories()) {
                    absent.entrySet().stream().filter(part -> part.getValue().attributes().isDirectory())
                            .forEach(part -> removeUnprotected(part.getKey(), part.getValue()));
                    absent.values().removeIf(part -> part.attributes().isDirectory());
                }
                removeAll(absent);
            });
        }
    }

    /** Deletes a tree, except for its {@link ProtectedDirectories}. */
    private void removeUnprotected(String path, Entry top) {
        context.scan().lossCheck().require(context, Map.of(path, top), false);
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
            add(file, new Mutation.RemoveSubtree(context.mount(), file.parent(), file.name()));
            context.counters().trashed.add(context.options().dryRun() ? 0 : 1);
        }
    }

    private static String pathOf(Directory parent, Entry stored) {
        return BytePaths.join(BytePaths.of(parent.path), stored.name().bytes());
    }

    /** Deletes entries before it returns. The keys are {@link BytePaths}. */
    void removeAll(Map<String, Entry> entries) {
        context.scan().lossCheck().require(context, entries, false);
        entries.forEach((path, stored) -> remove(BytePaths.shown(path), stored));
        commit();
    }

    void flush() {
        if (!absentFiles.isEmpty()) {
            new ProtectedEntries(context).forEachDeletable(absentFiles,
                    files -> removeAll(context.source().deletable(files)));
        }
        absentFiles.clear();
    }

    /** Deletes an entry before it returns. */
    void remove(Directory parent, Entry stored) {
        context.scan().lossCheck().require(context, Map.of(pathOf(parent, stored), stored), false);
        parent.changed = true;
        remove(parent.pathOf(stored.name()), stored);
        commit();
    }

    /** Moves an entry to the trash, or deletes it if the user cannot use the trash. */
    void trash(Directory parent, Entry stored) {
        parent.changed = true;
        context.counters().addDeletion(parent.pathOf(stored.name()));
        if (!moveToTrash(stored, false)) {
            deletePermanently(List.of(stored));
        }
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
        return moveToTrash(stored, true);
    }

    /** @param isCounted whether the summary tells the user to look for the entries in the trash */
    private boolean moveToTrash(Entry stored, boolean isCounted) {
        try {
            DiskUsage usage = stored.attributes().isDirectory()
                    ? context.namespace().du(context.mount(), stored.inode(), 0)
                    : null;
            long entries = usage == null ? 1 : usage.files() + usage.directories();
            context.scan().kept().remove("", stored);
            if (context.scan().isRecorded() && stored.attributes().isDirectory()) {
                context.walk(stored.inode(), page -> {
                    page.forEach(entry -> context.scan().kept().remove("", entry));
                    return true;
                });
            }
            context.transact(List.of(new Mutation.RemoveSubtree(context.mount(), stored.parent(), stored.name())));
            context.counters().deleted.add(entries);
            context.counters().trashed.add((context.options().dryRun() || !isCounted) ? 0 : entries);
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
                add(entry, new Mutation.Unlink(context.mount(), entry.parent(), entry.name()));
            }
        }
        if (!directories.isEmpty()) {
            tasks.push(() -> directories
                    .forEach(empty -> add(empty,
                            new Mutation.RemoveDir(context.mount(), empty.parent(), empty.name()))));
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
            DirPage page = context.readIfPresent(directory, after);
            if (page != null) {
                scheduleNextPage(directory, page, tasks);
                visit(page.entries(), tasks);
            }
        });
    }

    private void add(Entry removed, Mutation step) {
        context.scan().kept().remove("", removed);
        context.counters().deleted.increment();
        steps.add(new Step(removed, step));
        if (steps.size() >= Math.min(context.options().batch(), MAX_STEPS)) {
            commit();
        }
    }

    private void commit() {
        if (steps.isEmpty()) {
            return;
        }
        try {
            transact(steps);
        } catch (NamespaceException e) {
            if (!isConcurrentChange(e)) {
                throw e;
            }
            steps.forEach(this::commitAlone);
        }
        steps.clear();
    }

    /** Ignores an entry that another client has deleted, and keeps a directory in which it has created one. */
    private void commitAlone(Step step) {
        try {
            transact(List.of(step));
        } catch (NamespaceException e) {
            if (!isConcurrentChange(e)) {
                throw e;
            }
            if (e.reason() != Reason.NOT_FOUND) {
                context.source().deletionFailed(e);
            }
        }
    }

    private void transact(List<Step> some) {
        List<Operation> operations = new ArrayList<>();
        if (RemovalGuard.isNeeded(context)) {
            // The conditions come first, because removing a name changes its directory and its other names.
            RemovalGuard.conditions(context, some.stream().map(Step::removed).toList()).values()
                    .forEach(condition -> operations.add(new Query.Require(context.mount(), condition)));
        }
        some.forEach(step -> operations.add(step.mutation));
        context.transact(operations);
    }
}
