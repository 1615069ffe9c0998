package io.nokv.server.console;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SourceFacts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The sizes, ages and kinds of the files below some directories, from one scan of the columns that the user may see. Used once, by one thread. */
final class TreeSurvey {
    /** A file that was written within this time counts as recent. */
    static final int RECENT_DAYS = 30;
    static final long DAY_NANOS = 86_400_000_000_000L;
    /** The upper limits of the age groups in days. The last group has none. */
    private static final int[] AGE_DAYS = {7, 30, 90, 365, 1_095};
    private static final int GROUPS = FileKind.values().length;
    private static final int MAX_LARGE_FILES = 2_500;
    private static final long MAX_NANOS = 10_000_000_000L;
    private static final int DIRECTORY_BYTES = 400;
    private static final int LINKED_FILE_BYTES = 64;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;
    private static final Set<Field> FIELDS = EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE, Field.SIZE, Field.MODE,
            Field.LINK_COUNT, Field.ATIME, Field.MTIME, Field.ALLOCATED_BYTES);

    enum Measure {
        APPARENT, ALLOCATED, FILES
    }

    /**
     * The rules of a survey.
     *
     * @param byKind whether files are grouped by their {@link FileKind} instead of their age
     * @param usesAccessTimes whether a read of an imported file counts as a use, as a write does
     */
    record Options(Measure measure, boolean byKind, boolean usesAccessTimes) {}

    /** A directory with everything below it, or one large file. */
    static final class Node {
        final long inode;
        final boolean isDirectory;
        String name = "";
        long value;
        long files;
        /** The value of the files that were written within {@link #RECENT_DAYS}. */
        long recent;
        long lastUseNs = Long.MIN_VALUE;
        /** The value of each age group or kind. */
        final long[] groups = new long[GROUPS];
        /** The subdirectories and the large files, the largest first. */
        final List<Node> children = new ArrayList<>(0);
        private long parent;

        private Node(long inode, boolean isDirectory) {
            this.inode = inode;
            this.isDirectory = isDirectory;
        }

        private void addFile(long amount, int group, long useNs, boolean isRecent) {
            value += amount;
            files++;
            groups[group] += amount;
            recent += isRecent ? amount : 0;
            lastUseNs = Math.max(lastUseNs, useNs);
        }

        private void addTree(Node tree) {
            value += tree.value;
            files += tree.files;
            recent += tree.recent;
            lastUseNs = Math.max(lastUseNs, tree.lastUseNs);
            Arrays.setAll(groups, group -> groups[group] + tree.groups[group]);
        }

        /** Returns the subdirectory that has all files of this directory, or null. */
        @Nullable
        Node onlySubdirectory() {
            return children.stream().filter(child -> child.isDirectory && child.files == files && files > 0)
                    .findFirst().orElse(null);
        }
    }

    final long nowNs = System.currentTimeMillis() * 1_000_000;
    private final Options options;
    private final Map<Long, Node> directories = new HashMap<>();
    private final Set<Long> linked = new HashSet<>();
    private final PriorityQueue<Node> largeFiles = new PriorityQueue<>(Comparator.comparingLong(file -> file.value));

    TreeSurvey(Options options) {
        this.options = options;
    }

    /**
     * Returns a directory without a name whose children are the trees of {@code tops}.
     *
     * @param tops the names of some directories by their inodes; none is below another
     * @return null if the trees are too large for the time or the memory of a request
     */
    @Nullable
    Node read(NamespaceView view, String mount, Map<Long, String> tops) {
        long start = System.nanoTime();
        Node all = directory(0);
        tops.forEach((inode, name) -> directory(inode).name = name);
        try (Rows<EntryBlock> blocks = view.scanBelow(mount, tops.keySet(), FIELDS)) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                add(block);
                if (System.nanoTime() - start > MAX_NANOS || (long) directories.size() * DIRECTORY_BYTES
                        + (long) linked.size() * LINKED_FILE_BYTES > MAX_BYTES) {
                    return null;
                }
            }
        }
        directories.values().stream().filter(each -> each.inode != 0)
                .forEach(each -> requireNonNull(directories.get(each.parent)).children.add(each));
        List<Node> topDown = new ArrayList<>(List.of(all));
        for (int i = 0; i < topDown.size(); i++) {
            topDown.addAll(topDown.get(i).children);
        }
        largeFiles.forEach(file -> directory(file.parent).children.add(file));
        for (Node each : topDown.reversed()) {
            each.children.stream().filter(child -> child.isDirectory).forEach(each::addTree);
            each.children
                    .sort(Comparator.comparingLong((Node child) -> -child.value).thenComparing(child -> child.name));
        }
        return all;
    }

    private Node directory(long inode) {
        return directories.computeIfAbsent(inode, _ -> new Node(inode, true));
    }

    @SuppressWarnings("EnumOrdinal") // The console has the kinds in the same order.
    private void add(EntryBlock block) {
        long[] parents = block.numbers(Field.PARENT);
        long[] types = block.numbers(Field.TYPE);
        long[] links = block.numbers(Field.LINK_COUNT);
        long[] allocated = block.numbers(Field.ALLOCATED_BYTES);
        long[] amounts = options.measure == Measure.ALLOCATED ? allocated : block.numbers(Field.SIZE);
        long[] mtimes = block.numbers(Field.MTIME);
        long[] atimes = options.usesAccessTimes ? block.numbers(Field.ATIME) : mtimes;
        Node parent = null;
        for (int i = 0; i < block.count(); i++) {
            parent = parent != null && parent.inode == parents[i] ? parent : directory(parents[i]);
            if (types[i] == FileType.DIRECTORY.code()) {
                Node child = directory(block.number(Field.INODE, i));
                child.parent = parent.inode;
                child.name = block.name(i).escaped();
                child.value += options.measure == Measure.FILES ? 0 : Math.max(0, amounts[i]);
                continue;
            }
            // The import itself reads a symlink, and only the files of a file tree have access times.
            long useNs = allocated[i] == SourceFacts.UNKNOWN || types[i] != FileType.FILE.code()
                    ? mtimes[i]
                    : Math.max(mtimes[i], atimes[i]);
            if (links[i] > 1 && !linked.add(block.number(Field.INODE, i))) {
                // The bytes count in only one directory, but the file may be in use through any of its names.
                parent.lastUseNs = Math.max(parent.lastUseNs, useNs);
            } else {
                long amount = options.measure == Measure.FILES ? 1 : Math.max(0, amounts[i]);
                int group = options.byKind
                        ? FileKind.of(block.names(), block.nameFrom(i), block.nameTo(i),
                                (int) block.number(Field.MODE, i)).ordinal()
                        : ageGroup(useNs);
                boolean isRecent = mtimes[i] > nowNs - RECENT_DAYS * DAY_NANOS;
                parent.addFile(amount, group, useNs, isRecent);
                if (options.measure != Measure.FILES
                        && (largeFiles.size() < MAX_LARGE_FILES || amount > largeFiles.element().value)) {
                    Node file = new Node(block.number(Field.INODE, i), false);
                    file.parent = parent.inode;
                    file.name = block.name(i).escaped();
                    file.addFile(amount, group, useNs, isRecent);
                    largeFiles.add(file);
                    if (largeFiles.size() > MAX_LARGE_FILES) {
                        largeFiles.remove();
                    }
                }
            }
        }
    }

    private int ageGroup(long useNs) {
        int group = 0;
        while (group < AGE_DAYS.length && useNs <= nowNs - AGE_DAYS[group] * DAY_NANOS) {
            group++;
        }
        return group;
    }
}
