package io.nokv.server.imports;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.trees.DirectoryPages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Removes from the namespace what the source does not have, directories with everything below. Its transactions follow one
 * another, each with many steps, beside those that bring entries.
 */
final class Removal {
    private static final int PAGE = 1_000;

    private final Namespace namespace;
    private final DirectoryPages pages;
    private final ImportOptions options;
    private final Tally tally;
    private final HardLinks links;
    private final List<Mutation> steps = new ArrayList<>();

    /** A directory on the way down to what is below it. */
    private static final class Level {
        private final Entry directory;
        private final Deque<Entry> below = new ArrayDeque<>();
        /** Null before the first page. */
        private DirPage last;
        private boolean read;

        private Level(Entry directory) {
            this.directory = directory;
        }
    }

    Removal(Namespace namespace, DirectoryPages pages, ImportOptions options, Tally tally, HardLinks links) {
        this.namespace = namespace;
        this.pages = pages;
        this.options = options;
        this.tally = tally;
        this.links = links;
    }

    /** Takes effect with {@link #flush}, or before. */
    void remove(Entry entry) {
        if (!entry.attributes().isDirectory()) {
            unlink(entry);
            return;
        }
        Deque<Level> levels = new ArrayDeque<>();
        levels.push(new Level(entry));
        while (!levels.isEmpty()) {
            Level level = levels.peek();
            if (!level.below.isEmpty()) {
                levels.push(new Level(level.below.poll()));
            } else if (level.read) {
                levels.pop();
                add(new Mutation.RemoveDir(options.mount(), level.directory.parent(), level.directory.name()));
            } else {
                read(level);
            }
        }
    }

    /** Removes an entry that an empty source lacks. The trash keeps it, because the source may be a mount point whose file system is not mounted. */
    void moveToTrash(Entry entry) {
        if (options.dryRun()) {
            remove(entry);
            return;
        }
        try {
            DiskUsage below = entry.attributes().isDirectory() ? namespace.du(options.mount(), entry.inode(), 0) : null;
            namespace.apply(new Mutation.RemoveSubtree(options.mount(), entry.parent(), entry.name()), null);
            tally.transaction();
            tally.trashed(below == null ? 1 : below.files() + below.directories());
        } catch (NamespaceException e) {
            if (e.reason() == Reason.UNSUPPORTED) {
                // A user with a uid cannot use the trash.
                remove(entry);
            } else if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
    }

    private void read(Level level) {
        DirPage page;
        try {
            page = level.last == null
                    ? pages.first(level.directory.inode())
                    : namespace.readDirPlus(options.mount(), level.directory.inode(), level.last.next(), PAGE, 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            level.read = true; // somebody else removed it
            return;
        }
        for (Entry entry : page.entries()) {
            if (entry.attributes().isDirectory()) {
                level.below.add(entry);
            } else {
                unlink(entry);
            }
        }
        level.last = page;
        level.read = page.next() == null;
    }

    private void unlink(Entry entry) {
        Attributes attributes = entry.attributes();
        if (attributes.linkCount() > 1) {
            links.disturb(attributes.inode());
        }
        add(new Mutation.Unlink(options.mount(), entry.parent(), entry.name()));
    }

    private void add(Mutation step) {
        tally.deleted();
        steps.add(step);
        if (steps.size() >= options.stepsPerTransaction()) {
            flush();
        }
    }

    void flush() {
        if (!steps.isEmpty() && !options.dryRun()) {
            tally.transaction();
            try {
                Transactions.run(namespace, steps);
            } catch (NamespaceException e) {
                if (!Transactions.changedMeanwhile(e)) {
                    throw e;
                }
                steps.forEach(this::alone);
            }
        }
        steps.clear();
    }

    /** Somebody else changes the same directories: what is gone is gone, what has come stays. */
    private void alone(Mutation step) {
        try {
            Transactions.run(namespace, List.of(step));
        } catch (NamespaceException e) {
            if (!Transactions.changedMeanwhile(e)) {
                throw e;
            }
            if (e.reason() != Reason.NOT_FOUND) {
                tally.failed("an entry was not deleted, because it was changed concurrently: " + e.getMessage());
            }
        }
    }
}
