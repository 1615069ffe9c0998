package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceLimits;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/** The columns of names and attributes, shared by tables and functions. */
final class EntryColumns {
    /** A name of 255 bytes, each escaped. */
    static final int NAME_LENGTH = 4 * FileName.MAX_BYTES;
    static final int MOUNT_LENGTH = NAME_LENGTH;
    static final int TYPE_LENGTH = 12;
    static final int PATH_LENGTH = 4 * NamespaceLimits.MAX_PATH_BYTES;

    private EntryColumns() {}

    static TableColumn mount() {
        return TableColumn.text("mount", MOUNT_LENGTH, "Mount name", (mount, _) -> mount);
    }

    /** (mount, parent, name). */
    static List<TableColumn> key(Function<Object, Entry> entry) {
        return List.of(mount(),
                TableColumn.bigint("parent", "Inode number of the parent directory",
                        (_, s) -> entry.apply(s).parent()),
                TableColumn.text("name", NAME_LENGTH,
                        "File name as UTF-8 text, with backslashes and invalid bytes escaped as \\xnn",
                        (_, s) -> entry.apply(s).name().escaped()));
    }

    static TableColumn nameBytes(Function<Object, Entry> entry) {
        return new TableColumn("name_bytes", SqlTypeName.VARBINARY, FileName.MAX_BYTES, false,
                "File name as raw bytes", (_, s) -> entry.apply(s).name().bytes());
    }

    static TableColumn inode(Function<Object, Attributes> attributes) {
        return TableColumn.bigint("inode", "Inode number", (_, s) -> attributes.apply(s).inode());
    }

    static TableColumn type(Function<Object, Attributes> attributes) {
        return TableColumn.text("type", TYPE_LENGTH,
                "FILE, DIRECTORY, SYMLINK, FIFO, SOCKET, CHAR_DEVICE or BLOCK_DEVICE",
                (_, s) -> attributes.apply(s).type().name());
    }

    /** type, size, mode, ... version. */
    static List<TableColumn> attributes(Function<Object, Attributes> a) {
        List<TableColumn> columns = new ArrayList<>();
        columns.add(type(a));
        columns.add(TableColumn.bigint("size", "Size in bytes; for a symlink, the length of its target",
                (_, s) -> a.apply(s).size()));
        columns.add(TableColumn.integer("mode", "Permission bits, from 0 to 4095 (octal 7777)",
                (_, s) -> a.apply(s).mode()));
        columns.add(TableColumn.bigint("uid", "User ID of the owner, from 0 to 4294967295",
                (_, s) -> Integer.toUnsignedLong(a.apply(s).uid())));
        columns.add(TableColumn.bigint("gid", "Group ID, from 0 to 4294967295",
                (_, s) -> Integer.toUnsignedLong(a.apply(s).gid())));
        columns.add(TableColumn.bigint("link_count",
                "Number of hard links, also in the source; for a directory, 2 plus the number of subdirectories",
                (_, s) -> a.apply(s).totalLinkCount()));
        columns.add(new TableColumn("atime", SqlTypeName.TIMESTAMP, 3, true,
                "Time of the last access; NULL if the source has not shown it",
                (_, s) -> atimeNs(a.apply(s)) instanceof Long nanos ? millis(nanos) : null));
        columns.add(TableColumn.timestamp("mtime", "Time of the last content modification",
                (_, s) -> millis(a.apply(s).mtimeNs())));
        columns.add(TableColumn.timestamp("ctime", "Time of the last inode change",
                (_, s) -> millis(a.apply(s).ctimeNs())));
        columns.add(TableColumn.timestamp("created_at", "Creation time", (_, s) -> millis(a.apply(s).createdNs())));
        columns.add(new TableColumn("atime_ns", SqlTypeName.BIGINT, 0, true,
                "atime in nanoseconds since the Unix epoch", (_, s) -> atimeNs(a.apply(s))));
        columns.add(TableColumn.bigint("mtime_ns", "mtime in nanoseconds since the Unix epoch",
                (_, s) -> a.apply(s).mtimeNs()));
        columns.add(TableColumn.bigint("ctime_ns", "ctime in nanoseconds since the Unix epoch",
                (_, s) -> a.apply(s).ctimeNs()));
        columns.add(TableColumn.bigint("version",
                "Version that last modified the inode; 0 if the current transaction has modified it",
                (_, s) -> a.apply(s).version()));
        return columns;
    }

    /** Null when {@code bytes} are not UTF-8. */
    static String text(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private static @Nullable Long atimeNs(Attributes inode) {
        long nanos = EntryBlock.atimeOf(inode);
        return nanos == EntryBlock.UNKNOWN_TIME ? null : nanos;
    }

    static Long millis(long nanos) {
        return Math.floorDiv(nanos, 1_000_000L);
    }
}
