package io.nokv.load.list;

import io.nokv.load.input.KnownColumns;
import io.nokv.load.tree.EntryField;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The meanings that a column of a list can have. Each has its normalized column names, in the order of preference. */
public enum PathField {
    PATH("path", "fullpath", "filepath", "pathname", "relativepath", "key", "objectkey", "s3key", "fullname",
            "filename",
            "file", "name"),
    DIRECTORY("directory", "dir", "dirname", "directoryname", "folder", "folderpath"),
    MOUNT("mount"),
    TYPE("type"),
    IS_DIRECTORY("isdirectory", "isdir"),
    SIZE("size", "sizebytes", "sizeinbytes", "filesize", "filesizebytes", "bytes", "contentlength"),
    ROUNDED_SIZE("roundedsize"),
    MODE("mode"),
    PERMISSIONS("permissions", "permission", "perms"),
    UID("uid"),
    GID("gid"),
    RDEV("rdev"),
    ATIME("atime", "accesstime", "accessed", "lastaccessed", "lastaccesstime"),
    MTIME("mtime", "lastmodified", "lastmodifieddate", "lastmodifiedtime", "modificationtime", "modified", "modifiedat",
            "modifiedtime", "datemodified", "modtime", "lastwritetime"),
    CTIME("ctime"),
    ATIME_NS("atimens"),
    MTIME_NS("mtimens"),
    CTIME_NS("ctimens"),
    TARGET("target", "symlinktarget", "linktarget"),
    XATTRS("xattrs"),
    CONTENT_KIND("contentkind"),
    LOCATION("location", "uri", "s3uri"),
    CHECKSUM("checksum"),
    LOCATION_VERSION_ID("locationversionid"),
    LOCATION_ETAG("locationetag"),
    INLINE_DATA("inlinedata"),
    EXTENTS("extents"),
    INODE("inode"),
    LINK_COUNT("linkcount", "nlink"),
    LIMIT_BYTES("limitbytes"),
    LIMIT_INODES("limitinodes"),
    ALLOCATED_BYTES("allocatedbytes"),
    OWNER_NAME("ownername"),
    GROUP_NAME("groupname"),
    SOURCE_INODE("sourceinode"),
    SOURCE_BIRTH_NS("sourcebirthns"),
    SOURCE_CTIME_NS("sourcectimens"),
    SOURCE_LINK_COUNT("sourcelinkcount"),
    LAST("last"),
    IS_LATEST("islatest"),
    IS_DELETE_MARKER("isdeletemarker");

    private static final Map<String, PathField> BY_ALIAS = new HashMap<>();

    static {
        for (PathField field : values()) {
            field.aliases.forEach(alias -> BY_ALIAS.put(alias, field));
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> aliases;

    PathField(String... aliases) {
        this.aliases = List.of(aliases);
    }

    List<String> aliases() {
        return aliases;
    }

    /** Returns the field that a column name stands for, or null. */
    static @Nullable PathField of(String column) {
        return BY_ALIAS.get(KnownColumns.normalize(column));
    }

    /** Returns the field of an entry that has the same name. */
    EntryField number() {
        return EntryField.valueOf(name());
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
