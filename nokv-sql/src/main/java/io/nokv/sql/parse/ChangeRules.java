package io.nokv.sql.parse;

import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import java.util.List;
import java.util.Set;
import org.apache.calcite.sql.SqlNode;

/** The changes that each table of the namespace permits. Everything else fails with 42501. */
final class ChangeRules {
    private static final Set<String> ATTRIBUTES = Set.of("size", "mode", "uid", "gid", "atime", "mtime", "ctime",
            "atime_ns", "mtime_ns", "ctime_ns");
    private static final Set<String> CONSUMER_OPTIONS = Set.of("max_attempts", "retry_delay_ms", "quiet_ms");

    /** The tables whose UPDATE may consist only of read-only columns with their present values. */
    static final Set<NamespaceTable> OF_INODES = Set.of(NamespaceTable.FILES, NamespaceTable.ENTRIES,
            NamespaceTable.DENTRIES, NamespaceTable.INODES);

    private ChangeRules() {}

    /** Returns the columns that identify the object behind a row. */
    static List<String> known(NamespaceTable table) {
        return switch (table) {
            case MOUNTS -> List.of("mount", "state");
            case DENTRIES, ENTRIES -> List.of("mount", "parent", "name", "inode", "type");
            case FILES -> List.of("mount", "parent", "name", "inode", "type", "path");
            case INODES, CONTENTS, EXTENTS -> List.of("mount", "inode");
            case XATTRS -> List.of("mount", "inode", "name");
            case INDEXES -> List.of("mount", "name");
            case CONSUMERS -> List.of("mount", "name", "max_attempts", "retry_delay_ms", "quiet_ms");
            case SET_ASIDE_CHANGES -> List.of("mount", "consumer", "id");
            case CHANGES -> List.of("mount", "id");
            case JOURNALS -> List.of("mount", "retention_ms", "max_bytes");
            case QUOTAS -> List.of("mount", "scope", "limit_bytes", "limit_inodes");
            case OWNER_QUOTAS -> List.of("mount", "owner", "id", "limit_bytes", "limit_inodes");
            case SNAPSHOTS -> List.of("mount", "root_inode", "read_version");
            case SESSIONS, OPEN_FILES, LOCKS -> List.of("mount", "session");
            case SUBTREES, SOURCES, IMPORTS, UNREAD_DIRECTORIES -> List.of("mount", "directory");
            case KEPT_ATTRIBUTES -> List.of("mount", "inode");
        };
    }

    static void requireDeletable(NamespaceTable table) {
        String remedy = switch (table) {
            case INODES -> "an inode is deleted with its last entry, so use DELETE FROM dentries or entries";
            case SNAPSHOTS -> "use the function RETIRE_SNAPSHOT";
            case INDEXES -> "use DROP INDEX";
            case SOURCES, IMPORTS, UNREAD_DIRECTORIES -> "use the function DROP_SOURCE";
            case KEPT_ATTRIBUTES -> "its rows expire with the trash";
            case CHANGES -> "lower the limits in the table journals";
            case SUBTREES -> "use nokv authority or the gRPC call ChangeAuthority";
            case OPEN_FILES, LOCKS -> "end the session with DELETE FROM nokv.sessions";
            case CONTENTS, EXTENTS -> "delete the file, or use WriteContent over gRPC";
            default -> null;
        };
        if (remedy != null) {
            throw SqlState.NOT_PERMITTED.failure("cannot delete from table " + table.tableName()).withHint(remedy);
        }
    }

    static void requireInsertable(NamespaceTable table, TableColumn column, SqlNode target) {
        boolean allowed = switch (table) {
            case MOUNTS -> column.name().equals("mount");
            case DENTRIES, XATTRS -> true;
            case JOURNALS -> Set.of("mount", "retention_ms", "max_bytes", "omits_link_changes").contains(column.name());
            case CONSUMERS -> CONSUMER_OPTIONS.contains(column.name())
                    || Set.of("mount", "name", "directory", "after_version", "audit", "follow_path")
                            .contains(column.name());
            case CHANGES, SET_ASIDE_CHANGES -> throw SqlState.NOT_PERMITTED
                    .failure("cannot insert into table " + table.tableName() + "; the server records its rows", target);
            case ENTRIES -> ATTRIBUTES.contains(column.name())
                    || Set.of("mount", "parent", "name", "name_bytes", "inode", "type").contains(column.name());
            case FILES -> ATTRIBUTES.contains(column.name())
                    || Set.of("mount", "path", "inode", "type", "target", "xattrs").contains(column.name())
                    || ContentColumn.TARGETS.contains(column);
            case QUOTAS -> Set.of("mount", "scope", "limit_bytes", "limit_inodes").contains(column.name());
            case OWNER_QUOTAS -> Set.of("mount", "owner", "id", "limit_bytes", "limit_inodes").contains(column.name());
            case INODES -> throw SqlState.NOT_PERMITTED
                    .failure("cannot insert into table inodes", target)
                    .withHint("use INSERT INTO entries, which also creates the inode");
            case SNAPSHOTS -> throw SqlState.NOT_PERMITTED
                    .failure("cannot insert into table snapshots", target)
                    .withHint("use the function SNAPSHOT_SUBTREE");
            case CONTENTS, EXTENTS -> throw SqlState.NOT_PERMITTED.failure(
                    "cannot insert into table " + table.tableName(), target).withHint(
                            "set the column content or location of the table files");
            case INDEXES ->
                throw SqlState.NOT_PERMITTED
                        .failure("cannot insert into table indexes", target).withHint("use CREATE INDEX");
            case SESSIONS, OPEN_FILES, LOCKS, SUBTREES, SOURCES, IMPORTS, UNREAD_DIRECTORIES,
                    KEPT_ATTRIBUTES ->
                throw SqlState.NOT_PERMITTED
                        .failure(
                                "cannot insert into table " + table.tableName()
                                        + "; its rows are created by gRPC calls",
                                target);
        };
        if (!allowed) {
            throw SqlState.NOT_PERMITTED.failure(
                    "column " + column.name() + " of " + table.tableName() + " cannot be set; give the INSERT"
                            + " a column list that omits this column",
                    target);
        }
    }

    static boolean isUpdatable(NamespaceTable table, TableColumn column) {
        return switch (table) {
            case MOUNTS -> column.name().equals("state");
            case DENTRIES -> Set.of("parent", "name").contains(column.name());
            case ENTRIES -> ATTRIBUTES.contains(column.name()) || Set.of("parent", "name").contains(column.name());
            case FILES ->
                ATTRIBUTES.contains(column.name()) || Set.of("path", "name", "xattrs").contains(column.name())
                        || ContentColumn.TARGETS.contains(column);
            case INODES -> ATTRIBUTES.contains(column.name());
            case QUOTAS, OWNER_QUOTAS -> Set.of("limit_bytes", "limit_inodes").contains(column.name());
            case XATTRS -> Set.of("value", "text").contains(column.name());
            case JOURNALS -> Set.of("retention_ms", "max_bytes", "omits_link_changes").contains(column.name());
            case CONSUMERS -> CONSUMER_OPTIONS.contains(column.name());
            case SET_ASIDE_CHANGES -> column.name().equals("state");
            case INDEXES, SNAPSHOTS, SESSIONS, OPEN_FILES, LOCKS, SUBTREES, SOURCES, CHANGES, IMPORTS,
                    UNREAD_DIRECTORIES, KEPT_ATTRIBUTES, CONTENTS,
                    EXTENTS ->
                false;
        };

    }
}
