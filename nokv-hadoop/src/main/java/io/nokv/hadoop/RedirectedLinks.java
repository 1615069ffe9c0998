package io.nokv.hadoop;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The check that a move makes no relative symlink lead to another entry. Hadoop shows a symlink as its target, so a program cannot notice that.
 * For example, {@code tmp/1/c -> ../c} would give the bytes of {@code done/c} as {@code done/1/c}. A symlink may lose its target, because reading it then
 * fails. Not thread-safe.
 */
final class RedirectedLinks {
    private static final int BATCH = 2_000;
    private static final int MAX_CACHED_PATHS = 10_000;

    private final Namespace namespace;
    private final String mount;
    private final MountPath to;
    /** The version of all reads; 0 before the first. */
    private long version;
    private final Map<List<String>, Optional<Entry>> resolved = new HashMap<>();

    RedirectedLinks(Namespace namespace, MountPath to) {
        this.namespace = namespace;
        this.mount = to.mount();
        this.to = to;
    }

    /** Fails if the move would redirect a symlink that the user can follow. It leaves any other obstacle to the rename. */
    void reject(MountPath from, boolean replaces) {
        Entry source = parent(from).equals(parent(to)) ? null : find(from.entry());
        if (source == null || source.attributes().type() == FileType.FILE || (!replaces && find(to.entry()) != null)) {
            return;
        }
        List<Long> level = new ArrayList<>();
        visit(List.of(source), 0, level);
        for (int depth = 1; !level.isEmpty(); depth++) {
            level = visitChildren(level, depth);
        }
    }

    /** Returns the path of the parent, with a trailing slash. */
    private static String parent(MountPath path) {
        return path.inMount().substring(0, path.inMount().lastIndexOf('/') + 1);
    }

    /** Checks the entries of directories, and returns their subdirectories. */
    private List<Long> visitChildren(List<Long> directories, int depth) {
        List<Long> below = new ArrayList<>();
        for (int done = 0; done < directories.size();) {
            for (DirPage first : namespace.batchReadDir(mount,
                    directories.subList(done, Math.min(directories.size(), done + BATCH)), BATCH, version)) {
                long directory = directories.get(done++);
                for (DirPage page = first; page != null;) {
                    visit(page.entries(), depth, below);
                    page = page.next() == null
                            ? null
                            : namespace.readDirPlus(mount, directory, page.next(), Namespace.MAX_PAGE, version);
                }
            }
        }
        return below;
    }

    private void visit(List<Entry> entries, int depth, List<Long> directories) {
        for (Entry entry : entries) {
            if (entry.attributes().isDirectory()) {
                directories.add(entry.inode());
            } else if (entry.attributes().type() == FileType.SYMLINK && isRedirected(entry, depth)) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "cannot move to " + to.inMount() + ": the relative symlink "
                                + entry.name() + " would lead to another entry; copy the files instead");
            }
        }
    }

    private boolean isRedirected(Entry link, int depth) {
        List<String> outside = outsidePart(new String(link.attributes().target(), ISO_8859_1), depth);
        if (outside == null || outside.stream().anyMatch(name -> name.length() > FileName.MAX_BYTES)) {
            return false;
        }
        Entry after = resolveFromNewParent(outside);
        if (after == null) {
            return false;
        }
        Entry before = find(EntryPath.below(link.parent(), link.name().bytes()).with(EntryPath.Symlinks.ALL));
        return before != null && before.inode() != after.inode();
    }

    /** Returns the rest of a target from the parent of the moved entry, or null if the target does not pass that parent. */
    private static @Nullable List<String> outsidePart(String target, int depth) {
        List<String> names = List.of(target.split("/", -1));
        int level = depth;
        int used = 0;
        while (level > 0 && used < names.size()) {
            level += switch (names.get(used++)) {
                case ".." -> -1;
                case ".", "" -> 0;
                default -> 1;
            };
        }
        return level > 0 || target.startsWith("/") ? null : names.subList(used, names.size());
    }

    /** Resolves names one by one, because the server accepts no dots in a path. Each character stands for one byte. */
    private @Nullable Entry resolveFromNewParent(List<String> names) {
        if (resolved.size() > MAX_CACHED_PATHS) {
            resolved.clear();
        }
        Entry at = follow(List.of(), EntryPath.of(parent(to)));
        for (int i = 0; at != null && i < names.size(); i++) {
            EntryPath next = switch (names.get(i)) {
                case ".", "" -> EntryPath.ofInode(at.inode());
                case ".." -> EntryPath.ofInode(at.inode() == Namespace.ROOT_INODE ? at.inode() : at.parent());
                default -> EntryPath.below(at.inode(), names.get(i).getBytes(ISO_8859_1));
            };
            at = follow(names.subList(0, i + 1), next);
        }
        return at;
    }

    private @Nullable Entry follow(List<String> key, EntryPath path) {
        return resolved.computeIfAbsent(key, absent -> Optional.ofNullable(find(path.with(EntryPath.Symlinks.ALL))))
                .orElse(null);
    }

    private @Nullable Entry find(EntryPath path) {
        try {
            Stat found = namespace.stat(mount, path, version);
            version = found.version();
            return found.entry();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS, NAME_TOO_LONG, PATH_TOO_LONG, PERMISSION_DENIED ->
                    null;
                default -> throw e;
            };
        }
    }
}
