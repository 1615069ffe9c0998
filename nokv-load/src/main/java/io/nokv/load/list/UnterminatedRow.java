package io.nokv.load.list;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.input.Cells;
import io.nokv.load.list.ColumnMapping.Column;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The last row of a file that ends without a line break. Only the stored tree can show whether its last value is whole.
 *
 * @param column the last column, or null if it is unknown
 * @param needsProof whether the format always has the line break, so that the row counts as truncated unless the stored entry confirms it
 */
record UnterminatedRow(String mount, PathEntry entry, @Nullable Column column, boolean needsProof) {
    private static final Pattern PARTIAL_ESCAPE = Pattern.compile("[\\\\%]\\w{0,2}\\z");

    private static final Pattern LOCAL_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+ ?");

    /** The relation of the last value to the stored one. */
    enum Match {
        EQUAL, TRUNCATED, UNKNOWN
    }

    /** Returns the start of the paths that the row may have had, or null if it does not end with its path. */
    @Nullable
    String pathPrefix() {
        return column != null && column.field() == PathField.PATH
                ? PARTIAL_ESCAPE.matcher(BytePaths.of(entry.path)).replaceFirst("")
                : null;
    }

    /** Returns whether a value is a time without a zone, unless an earlier value of its column is one too. It may equal the stored time nevertheless. */
    static boolean lacksZone(@Nullable Object last, @Nullable Object earlier) {
        return isLocalTime(last) && !isLocalTime(earlier);
    }

    private static boolean isLocalTime(@Nullable Object value) {
        return value != null && LOCAL_TIME.matcher(Cells.text(value)).matches();
    }

    Match compare(TreeEdits tree) {
        String path = BytePaths.of(entry.path);
        Entry found = tree.find(List.of(path)).get(path);
        if (found == null || column == null) {
            return Match.UNKNOWN;
        }
        Attributes stored = found.attributes();
        return switch (column.field()) {
            case null -> column.attribute() == null
                    ? Match.UNKNOWN
                    : compare(value(entry.xattrs, column), value(tree.xattrsOf(stored.inode()), column));
            case PATH -> stored.isDirectory() && (entry.type == null
                    ? entry.get(EntryField.SIZE, stored.size()) != stored.size()
                    : !entry.isDirectory()) ? Match.TRUNCATED : Match.EQUAL;
            case TYPE -> entry.type == stored.type() ? Match.EQUAL : Match.UNKNOWN;
            case SIZE -> compare(EntryField.SIZE, stored.size());
            case UID -> compare(EntryField.UID, Integer.toUnsignedLong(stored.uid()));
            case GID -> compare(EntryField.GID, Integer.toUnsignedLong(stored.gid()));
            case MODE,
                    PERMISSIONS ->
                entry.get(EntryField.MODE, 0) == stored.mode()
                        ? Match.EQUAL
                        : entry.get(EntryField.MODE, 0) < 0100 ? Match.TRUNCATED : Match.UNKNOWN;
            // A time without its last digits is earlier.
            case MTIME,
                    MTIME_NS ->
                entry.get(EntryField.MTIME, 0) == stored.mtimeNs()
                        ? Match.EQUAL
                        : entry.get(EntryField.MTIME, 0) < stored.mtimeNs() ? Match.TRUNCATED : Match.UNKNOWN;
            case TARGET -> compare(text(entry.target), text(stored.target()));
            case CHECKSUM -> compareContent(tree, stored, Content::checksum);
            case LOCATION -> compareContent(tree, stored, Content::location);
            default -> Match.UNKNOWN;
        };
    }

    private Match compare(EntryField field, long stored) {
        return compare(entry.has(field) ? Long.toString(entry.get(field, 0)) : "", Long.toString(stored));
    }

    private static Match compare(String listed, String stored) {
        return listed.equals(stored) ? Match.EQUAL : stored.startsWith(listed) ? Match.TRUNCATED : Match.UNKNOWN;
    }

    private Match compareContent(TreeEdits tree, Attributes stored, Function<Content, String> part) {
        Content content = stored.type() == FileType.FILE ? tree.contents().of(stored.inode()) : null;
        return content == null
                ? Match.UNKNOWN
                : compare(entry.content == null ? "" : part.apply(entry.content), part.apply(content));
    }

    private static String value(List<Xattr> xattrs, Column column) {
        return xattrs.stream().filter(xattr -> xattr.name().equals(column.attribute()))
                .map(xattr -> text(xattr.value())).findFirst().orElse("");
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "" : BytePaths.of(bytes);
    }
}
