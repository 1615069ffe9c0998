package io.nokv.sql.dataset;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.sql.exec.Execution;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One call of {@code drop_source} for a directory. Each method returns the address of the dropped source. */
record SourceDrop(Execution x, String mount, long directory, String path) {
    private static final int PAGE = 1_000;

    /** A directory whose entries are being removed. */
    private static final class Level {
        /** Null for the target directory, which stays. */
        private final @Nullable Entry entry;
        /** The path relative to the target, with one character per byte and a final slash unless it is empty. */
        private final String prefix;
        private final Deque<Entry> subdirectories = new ArrayDeque<>();
        private @Nullable FileName after;
        private boolean isListed;

        Level(@Nullable Entry entry, String prefix) {
            this.entry = entry;
            this.prefix = prefix;
        }
    }

    /** Stops the follower of the directory, whose source stays recorded. Without a follower, it deletes the record of the only source. */
    String stopOrForget() {
        boolean isFollowed = x.namespace().sources().list(mount, 0).stream()
                .anyMatch(source -> source.directory() == directory);
        return isFollowed ? stopFollower() : drop(null, false);
    }

    private String stopFollower() {
        return x.namespace().sources().change(mount, directory, new SourceChange.Drop()).address();
    }

    /**
     * Stops the follower of a source, and deletes its record. The record is deleted last, so that the same call resumes after a failure.
     *
     * @param address null for the only source of the directory
     */
    String drop(@Nullable String address, boolean removesEntries) {
        Import source = find(address);
        // A step without a number deletes nothing, but checks the user's rights before any entry is removed.
        x.namespace().sources().scan(mount, directory, new ScanStep.Drop(0));
        if (source.kind() == Import.Kind.FOLLOWER) {
            stopFollower();
        }
        if (removesEntries && source.number() != 0) {
            removeEntries(source);
        }
        x.namespace().sources().scan(mount, directory, new ScanStep.Drop(source.number()));
        return source.address();
    }

    private Import find(@Nullable String address) {
        List<Import> all = x.namespace().sources().imports(mount, 0).stream()
                .filter(source -> source.directory() == directory && !source.address().equals(Import.HIDDEN)).toList();
        List<Import> named = all.stream().filter(source -> address == null || source.address().equals(address))
                .toList();
        if (named.isEmpty()) {
            throw new NamespaceException(Reason.NOT_FOUND, "the directory " + path + " has no source"
                    + (address == null ? "" : " " + address)
                    + "; the table imports lists the sources and their directories");
        } else if (named.size() > 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the directory " + path + " has " + named.size()
                    + " sources; name one, as in drop_source('" + path.replace("'", "''") + "', false, '"
                    + named.getFirst().address().replace("'", "''") + "')");
        }
        return named.getFirst();
    }

    /** Walks the tree depth first, and removes each directory after its entries. */
    private void removeEntries(Import source) {
        Deque<Level> levels = new ArrayDeque<>(List.of(new Level(null, "")));
        while (!levels.isEmpty()) {
            x.tick();
            Level level = levels.element();
            if (!level.subdirectories.isEmpty()) {
                Entry next = level.subdirectories.pop();
                levels.push(new Level(next, pathOf(level, next) + "/"));
            } else if (!level.isListed) {
                removeNextFiles(level, source);
            } else {
                levels.pop();
                if (level.entry != null) {
                    removeIfEmpty(levels.element(), level.entry, source);
                }
            }
        }
    }

    private void removeNextFiles(Level level, Import source) {
        DirPage page = x.namespace().readDirPlus(mount, level.entry == null ? directory : level.entry.inode(),
                level.after, PAGE, 0);
        level.after = page.next();
        level.isListed = page.next() == null;
        SourceFacts parent = (level.entry == null
                ? x.namespace().getAttr(mount, directory, 0)
                : level.entry.attributes()).facts();
        List<Entry> files = new ArrayList<>();
        for (Entry entry : page.entries()) {
            if (entry.attributes().isDirectory()) {
                level.subdirectories.add(entry);
            } else if (sourceOf(entry.attributes().facts(), parent) == source.number()) {
                files.add(entry);
            }
        }
        remove(level, withoutStoredBytes(files), source);
    }

    /** Returns the source of a file's name. A hard-linked file can have names in several sources, and records only one of them. */
    private static long sourceOf(SourceFacts file, SourceFacts directory) {
        return (file.linkCount() > 1 || file.isShared()) && file.source() != 0 && !directory.isShared()
                ? directory.source()
                : file.source();
    }

    private List<Entry> withoutStoredBytes(List<Entry> entries) {
        List<Entry> files = entries.stream().filter(entry -> entry.attributes().type() == FileType.FILE).toList();
        Set<Long> stored = new HashSet<>();
        for (int done = 0; done < files.size();) {
            for (ContentPage page : x.namespace().contents().readAll(mount,
                    files.stream().skip(done).map(Entry::inode).toList(), 0)) {
                long inode = files.get(done++).inode();
                if (page == null || page.content().kind() == Content.Kind.EXTENTS
                        || page.content().kind() == Content.Kind.INLINE) {
                    stored.add(inode);
                }
            }
        }
        return entries.stream().filter(entry -> !stored.contains(entry.inode())).toList();
    }

    /** A shared directory stays, because another source has it too. */
    private void removeIfEmpty(Level parent, Entry listed, Import source) {
        Attributes now = x.namespace().getAttr(mount, listed.inode(), 0);
        if (now.facts().source() == source.number() && !now.facts().isShared()
                && x.namespace().readDir(mount, listed.inode(), null, 1, 0).items().isEmpty()) {
            remove(parent, List.of(new Entry(listed.parent(), listed.name(), now)), source);
        }
    }

    /** Keeps the custom attributes as a scan does. The removal fails if an entry has got further attributes or bytes since it was read. */
    private void remove(Level parent, List<Entry> entries, Import source) {
        if (entries.isEmpty()) {
            return;
        }
        x.namespace().sources().scan(mount, directory, new ScanStep.Keep(entries.stream()
                .map(entry -> new ScanStep.Departure(pathOf(parent, entry), entry.inode(), KeptAttributes.Fate.REMOVED,
                        List.of(), 0, 0))
                .toList(), source.address().startsWith("s3://") ? KeptAttributes.OF_OBJECTS : List.of(), false));
        // The conditions come first, because removing a name changes the other names of its inode.
        List<Operation> steps = new ArrayList<>();
        entries.forEach(entry -> steps.add(new Query.Require(mount,
                Condition.version(entry.attributes().version()).of(EntryPath.ofInode(entry.inode())))));
        entries.forEach(entry -> steps.add(entry.attributes().isDirectory()
                ? new Mutation.RemoveDir(mount, entry.parent(), entry.name())
                : new Mutation.Unlink(mount, entry.parent(), entry.name())));
        try {
            x.namespace().transact(steps, null);
        } catch (NamespaceException e) {
            throw e.reason() == Reason.CONDITION_FAILED
                    ? new NamespaceException(e.reason(), "another client is changing the entries of " + path
                            + "; repeat the call to remove the rest", e)
                    : e;
        }
    }

    private static String pathOf(Level parent, Entry entry) {
        return parent.prefix + new String(entry.name().bytes(), ISO_8859_1);
    }
}
