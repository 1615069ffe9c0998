package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.util.regex.Pattern;

/**
 * The facts that the columns of a list imply, such as the owner that {@code ls} prints. These columns also become extended attributes, so a value
 * that is no valid fact does not reject its row.
 */
final class OfferedFacts {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,16}");
    private static final int BLOCK_BYTES = 512;
    private static final int KIB = 1024;

    private OfferedFacts() {}

    /**
     * Gives an entry the fact that a column's attribute stands for, if there is one.
     *
     * @param listsFileSystem whether names such as "owner" and "group" have their POSIX meaning
     * @param isOfFind whether the column is a directive of {@code find}
     */
    static void offer(PathEntry entry, Xattr column, boolean listsFileSystem, boolean isOfFind) {
        switch (column.name().escaped()) {
            case "user.owner_name" -> entry.ownerName = name(column, entry.ownerName);
            case "user.group_name" -> entry.groupName = name(column, entry.groupName);
            case "user.owner", "user.user_name" -> {
                if (listsFileSystem && entry.ownerName.isEmpty()) {
                    entry.ownerName = name(column, "");
                }
            }
            case "user.group" -> {
                if (listsFileSystem && entry.groupName.isEmpty()) {
                    entry.groupName = name(column, "");
                }
            }
            case "user.allocated_bytes" -> allocate(entry, column, 1);
            case "user.blocks" -> {
                if (isOfFind) {
                    allocate(entry, column, BLOCK_BYTES);
                }
            }
            case "user.disk_kib" -> {
                if (isOfFind && !entry.has(EntryField.ALLOCATED_BYTES)) {
                    allocate(entry, column, KIB);
                }
            }
            default -> {
            }
        }
    }

    /** Programs print the id of an owner that has no name. */
    private static String name(Xattr column, String otherwise) {
        String text = new String(column.value(), UTF_8);
        return SourceFacts.isValidName(text) && !NUMBER.matcher(text).matches() ? text : otherwise;
    }

    private static void allocate(PathEntry entry, Xattr column, int unitBytes) {
        try {
            entry.set(EntryField.ALLOCATED_BYTES, unitBytes
                    * NumberValues.integer(column.value(), 0, SourceFacts.MAX_ALLOCATED_BYTES / unitBytes, true));
        } catch (InvalidValue _) {
            // The value is stored only as an attribute.
        }
    }
}
