package io.nokv.server.console;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.User;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Who fills the space: the directories of one directory, each with all that is below it. The numbers are those that directories keep of what is in them,
 * so the answer costs what there are directories, whatever they hold.
 */
final class Space {
    /** An answer stops here and says where the next one goes on. */
    private static final long PAGE_NANOS = 400_000_000L;
    /** What a single directory may take. */
    private static final long LONGEST_NANOS = 20_000_000_000L;
    private static final int MOST_SHOWN = 1_000;
    /** The entries of a directory that decide whether it has allocated bytes. */
    private static final int SAMPLED_ENTRIES = 500;
    /** Links of a directory without subdirectories. */
    private static final long OWN_LINKS = 2;
    private static final String TRASH_NAME = ".trash";
    private static final byte[] TRASH = ("/" + TRASH_NAME).getBytes(StandardCharsets.UTF_8);

    /** Ends a sum that takes too long. */
    static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooLong() {
            super("", null, false, false);
        }
    }

    /**
     * A directory with everything below.
     *
     * @param name in its directory, escaped as everywhere; the path when the directory above is not seen
     * @param directories itself included
     * @param bytes -1 when it has more directories than can be summed for a page, or is denied
     * @param scan whether the import has read the directory itself
     * @param denied whether its mode or ACL forbids the user to list it
     * @param size the apparent size of the directory alone, which {@link Own#bytes} of its parent has too
     */
    record Part(String name, long files, long directories, long bytes, SourceFacts.ScanState scan, boolean denied,
            long size) {}

    /**
     * Entries of the directory itself that are no directories. The bytes also have the sizes of the directory and of its subdirectories.
     *
     * @param bytes -1 when only their sum with all directories is known, {@code total}
     */
    record Own(long files, long bytes, long total, long totalFiles) {}

    /** A directory on the way from the root. @param seen whether the user may go there */
    record Step(String name, String path, boolean seen, SourceFacts.ScanState scan) {}

    /** Parts that are too small to be listed one by one. @param parts how many */
    record Rest(long parts, long files, long directories, long bytes, long size) {}

    /**
     * @param way from the root to the directory; empty for a list of what the user may see of the mount
     * @param own null for such a list, and after the first page
     * @param next where the next page begins; null at the end
     * @param allocated whether the bytes are allocated bytes
     */
    record Page(String mount, List<String> mounts, String path, List<Step> way, Own own, List<Part> parts, Rest rest,
            String next, boolean allocated) {}

    private final LocalNamespace namespace;
    private final String user;
    private final boolean choosesMeasure;
    private boolean isAllocated;
    private final long began = System.nanoTime();

    /**
     * @param namespace as the user has it
     * @param isAllocated whether all bytes are allocated bytes instead of apparent sizes; null uses them if they are known
     */
    Space(LocalNamespace namespace, String user, Boolean isAllocated) {
        this.choosesMeasure = isAllocated == null;
        this.isAllocated = Boolean.TRUE.equals(isAllocated);
        this.namespace = namespace;
        this.user = user;
    }

    /**
     * @param wanted a mount; null for {@code usual}, or the first that the user sees
     * @param path escaped; null for the root, or for what the user may see of the mount
     * @param next of the page before; null for the first one
     * @param descends whether the page starts below a chain of single directories
     */
    Page page(String wanted, String usual, String path, String next, boolean descends) {
        try (NamespaceView view = namespace.view(0)) {
            List<String> mounts = view.mounts().stream().map(Mount::name).toList();
            if (wanted == null && mounts.isEmpty()) {
                return new Page(null, mounts, null, List.of(), null, List.of(), null, null, false);
            }
            String mount = wanted != null ? wanted : mounts.contains(usual) ? usual : mounts.getFirst();
            Set<Long> granted = path == null ? grantedParts(mount) : Set.of();
            String top = descends && granted.size() == 1
                    ? EscapedPaths.of(view, mount, granted.iterator().next())
                    : null;
            if (!granted.isEmpty() && top == null) {
                isAllocated |= choosesMeasure && view.batchGetAttr(mount, List.copyOf(granted)).stream()
                        .allMatch(directory -> directory != null && isMeasured(directory));
                List<Part> parts = new ArrayList<>();
                for (long directory : granted) {
                    try {
                        parts.add(part(view, mount, NameEscapes.escape(view.pathOf(mount, directory)), directory));
                    } catch (NamespaceException e) {
                        // Removed since; the others are still there.
                        continue;
                    }
                }
                return new Page(mount, mounts, null, List.of(), null, parts, null, null, isAllocated);
            }
            top = top != null ? top : path == null ? "/" : path;
            return below(view, mount, mounts, descends ? belowChain(view, mount, top) : top, next);
        }
    }

    /** Returns the first directory, from {@code top} down, that has anything but one subdirectory. A trash with entries is part of the root. */
    private String belowChain(NamespaceView view, String mount, String top) {
        List<Part> trash = new ArrayList<>();
        if (top.equals("/")) {
            addTrash(view, mount, trash);
        }
        String path = top;
        List<Entry> entries = firstEntries(view, mount, EscapedPaths.directory(view, mount, top), 2);
        while (trash.isEmpty() && entries.size() == 1 && entries.getFirst().attributes().isDirectory()) {
            Entry only = entries.getFirst();
            entries = firstEntries(view, mount, only.inode(), 2);
            path = entries.isEmpty() ? path : EscapedPaths.join(path, only.name().escaped());
        }
        return path;
    }

    private static List<Entry> firstEntries(NamespaceView view, String mount, long directory, int count) {
        List<Entry> first = new ArrayList<>();
        try (Rows<Entry> entries = view.scanEntries(mount, EntryRange.of(directory), true)) {
            for (Entry entry = entries.next(); entry != null && first.size() < count; entry = entries.next()) {
                first.add(entry);
            }
        }
        return first;
    }

    private static boolean isMeasured(Attributes entry) {
        return entry.facts().knownAllocatedBytes() != null;
    }

    /** Directories that the user may see of a mount that is not his as a whole. */
    private Set<Long> grantedParts(String mount) {
        User known = user.isEmpty() ? null : namespace.users().find(user);
        return known == null || known.privilege(mount) != null ? Set.of() : known.directories(mount, Privilege.READ);
    }

    private Page below(NamespaceView view, String mount, List<String> mounts, String path, String next) {
        Entry directory = view.lookupPath(mount, NameEscapes.unescape(path), true);
        if (!directory.attributes().isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY, "not a directory: " + path);
        }
        long inode = directory.inode();
        isAllocated |= choosesMeasure && isMeasured(directory.attributes())
                && firstEntries(view, mount, inode, SAMPLED_ENTRIES).stream()
                        .allMatch(entry -> isMeasured(entry.attributes()));
        long left = directory.attributes().linkCount() - OWN_LINKS;
        Own own = next == null ? own(view, mount, inode, left) : null;
        List<Part> parts = new ArrayList<>();
        if (next == null && inode == Namespace.ROOT_INODE) {
            addTrash(view, mount, parts);
        }
        String goesOn = null;
        FileName from = next == null ? null : FileName.of(NameEscapes.unescape(next));
        if (left > 0) {
            try (Rows<Entry> entries = view.scanEntries(mount, new EntryRange(inode, from, inode + 1, null), false)) {
                for (Entry entry = entries.next(); entry != null && left > 0
                        && goesOn == null; entry = entries.next()) {
                    if (!entry.attributes().isDirectory()) {
                        continue;
                    }
                    String name = NameEscapes.escape(entry.name().bytes());
                    if (!parts.isEmpty() && System.nanoTime() - began > PAGE_NANOS) {
                        goesOn = name;
                    } else {
                        parts.add(subdirectory(view, mount, name, entry.inode()));
                        left--;
                    }
                }
            }
        }
        List<Part> shown = largest(parts);
        return new Page(mount, mounts, path, way(view, mount, path), own, shown, rest(parts, shown), goesOn,
                isAllocated);
    }

    /** What was removed counts for the mount until it is gone for good, and no listing has it. */
    private void addTrash(NamespaceView view, String mount, List<Part> parts) {
        Entry trash;
        try {
            trash = view.lookupPath(mount, TRASH, false);
        } catch (NamespaceException e) {
            // Nothing was ever removed.
            return;
        }
        if (trash.inode() == Namespace.TRASH_INODE && trash.attributes().linkCount() > OWN_LINKS) {
            parts.add(part(view, mount, TRASH_NAME, trash.inode()));
        }
    }

    private Part subdirectory(NamespaceView view, String mount, String name, long directory) {
        try {
            return part(view, mount, name, directory);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            return new Part(name, 0, 0, -1, SourceFacts.ScanState.READ, true, view.getAttr(mount, directory).size());
        }
    }

    private Part part(NamespaceView view, String mount, String name, long directory) {
        Attributes own = view.getAttr(mount, directory);
        SourceFacts.ScanState scan = own.facts().scanState();
        long start = System.nanoTime();
        try {
            DiskUsage usage = view.du(mount, directory, () -> {
                if (System.nanoTime() - start > LONGEST_NANOS) {
                    throw new TooLong();
                }
            });
            return new Part(name, usage.files(), usage.directories(),
                    isAllocated ? usage.allocatedBytes() : usage.bytes(), scan, false, own.size());
        } catch (TooLong e) {
            return new Part(name, 0, 0, -1, scan, false, own.size());
        }
    }

    private Own own(NamespaceView view, String mount, long directory, long subdirectories) {
        try (Rows<DirectoryCount> counts = view.countBelow(mount, directory, 1)) {
            long entries = 0;
            // A directory's counters have only the apparent sizes of its entries.
            long bytes = isAllocated ? -1 : view.getAttr(mount, directory).size();
            for (DirectoryCount count = counts.next(); count != null; count = counts.next()) {
                entries += count.entries();
                bytes = bytes < 0 || count.bytes() == DirectoryCount.UNKNOWN ? -1 : bytes + count.bytes();
            }
            // The sum of the parts would count a file once for each part that has a hard link to it.
            Part whole = part(view, mount, "", directory);
            return new Own(entries - subdirectories, bytes, whole.bytes, whole.files);
        }
    }

    /** Those that fill the most space and those that have the most files. */
    private static List<Part> largest(List<Part> parts) {
        if (parts.size() <= MOST_SHOWN) {
            return parts;
        }
        double bytes = Math.max(1, parts.stream().mapToDouble(Part::bytes).sum());
        double files = Math.max(1, parts.stream().mapToDouble(Part::files).sum());
        return parts.stream()
                .sorted(Comparator.comparingDouble((Part part) -> -part.bytes / bytes - part.files / files))
                .limit(MOST_SHOWN).toList();
    }

    /** Null when all are shown. */
    private static Rest rest(List<Part> parts, List<Part> shown) {
        if (parts.size() == shown.size()) {
            return null;
        }
        long files = 0;
        long directories = 0;
        long bytes = 0;
        long size = 0;
        for (Part part : parts) {
            files += part.files;
            directories += part.directories;
            bytes += part.bytes;
            size += part.size;
        }
        for (Part part : shown) {
            files -= part.files;
            directories -= part.directories;
            bytes -= part.bytes;
            size -= part.size;
        }
        return new Rest(parts.size() - shown.size(), files, directories, bytes, size);
    }

    /** What is below a directory that the user sees is seen as well. */
    static List<Step> way(NamespaceView view, String mount, String path) {
        List<Step> way = new ArrayList<>();
        way.add(step(view, mount, "/", "/", false));
        StringBuilder at = new StringBuilder();
        for (String name : path.split("/")) {
            if (!name.isEmpty()) {
                at.append('/').append(name);
                way.add(step(view, mount, name, at.toString(), way.getLast().seen));
            }
        }
        return way;
    }

    private static Step step(NamespaceView view, String mount, String name, String path, boolean isParentSeen) {
        try {
            return new Step(name, path, true,
                    view.lookupPath(mount, NameEscapes.unescape(path), true).attributes().facts().scanState());
        } catch (NamespaceException e) {
            return new Step(name, path, isParentSeen, SourceFacts.ScanState.READ);
        }
    }
}
