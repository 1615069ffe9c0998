package io.nokv.server.console;

import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An order of a directory's entries other than the stored one. Each page reads the whole directory.
 *
 * @param after the last entry of the previous page; null for the first page
 * @param checkpoint called regularly during the scan
 */
record ListingOrder(Key key, boolean descends, @Nullable Position after, Runnable checkpoint) {
    private static final long MAX_NANOS = 20_000_000_000L;

    /** The sorted value. The size of a directory is that of its tree, or -1 if the user may not list it. */
    enum Key {
        NAME, SIZE, MODIFIED
    }

    /** The place of an entry in the order. Names decide ties. */
    record Position(long value, FileName name) {
        String text() {
            return value + ":" + name.escaped();
        }

        static Position parse(String text) {
            int colon = text.indexOf(':');
            try {
                return new Position(Long.parseLong(text.substring(0, Math.max(0, colon))),
                        FileName.ofEscaped(text.substring(colon + 1)));
            } catch (NumberFormatException _) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "parameter \"after\" must be an integer, a colon and a name, not \"" + text + "\"");
            }
        }
    }

    /** Returns the order that the parameters of a request name, or null for the stored one. */
    static @Nullable ListingOrder of(Map<String, String> query, Runnable checkpoint) {
        String sort = query.getOrDefault("sort", "name");
        Key key = switch (sort) {
            case "name" -> Key.NAME;
            case "size" -> Key.SIZE;
            case "modified" -> Key.MODIFIED;
            default -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "parameter \"sort\" must be name, size or modified, not \"" + sort + "\"");
        };
        boolean descends = "desc".equals(query.get("order"));
        String after = query.get("after");
        return key == Key.NAME && !descends
                ? null
                : new ListingOrder(key, descends, after == null ? null : Position.parse(after), checkpoint);
    }

    /**
     * Returns the first {@code limit} entries after {@link #after}.
     *
     * @throws NamespaceException TOO_LARGE after the time limit
     */
    List<Position> first(NamespaceView view, String mount, long directory, int limit) {
        Comparator<Position> ascending = Comparator.comparingLong(Position::value).thenComparing(Position::name);
        Comparator<Position> order = descends ? ascending.reversed() : ascending;
        TreeSet<Position> first = new TreeSet<>(order);
        long start = System.nanoTime();
        Runnable tick = () -> {
            checkpoint.run();
            if (System.nanoTime() - start > MAX_NANOS) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "sorting exceeds the console's limit of 20 seconds; list the directory by name, or use a SQL client");
            }
        };
        Set<Field> fields = EnumSet.of(Field.INODE, Field.TYPE, key == Key.MODIFIED ? Field.MTIME : Field.SIZE);
        try (Rows<EntryBlock> blocks = view.scanBlocks(mount, EntryRange.of(directory), fields)) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                tick.run();
                // Entries arrive by name. From the end of a block, a descending order replaces few of them.
                for (int n = 0; n < block.count(); n++) {
                    int i = descends ? block.count() - 1 - n : n;
                    Position position = new Position(value(view, mount, block, i, tick), block.name(i));
                    if ((after == null || order.compare(position, after) > 0)
                            && (first.size() < limit || order.compare(position, first.last()) < 0)) {
                        first.add(position);
                        if (first.size() > limit) {
                            first.removeLast();
                        }
                    }
                }
            }
        }
        return List.copyOf(first);
    }

    private long value(NamespaceView view, String mount, EntryBlock block, int i, Runnable tick) {
        if (key == Key.SIZE && block.number(Field.TYPE, i) == FileType.DIRECTORY.code()) {
            tick.run();
            DiskUsage usage = TreeSizes.sum(view, mount, block.number(Field.INODE, i), tick);
            return usage == null ? -1 : usage.bytes();
        }
        return key == Key.NAME ? 0 : block.number(key == Key.SIZE ? Field.SIZE : Field.MTIME, i);
    }
}
