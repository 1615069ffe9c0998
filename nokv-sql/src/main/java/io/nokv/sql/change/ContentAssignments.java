package io.nokv.sql.change;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileType;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.json.ContentJson;
import io.nokv.sql.json.Jsonb;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The translation of assignments to the {@linkplain ContentColumn content columns} into changes of a file's content. */
final class ContentAssignments {
    private final ChangeRows rows;
    private final List<String> assigned;

    ContentAssignments(ChangeRows rows) {
        this.rows = rows;
        this.assigned = Arrays.stream(ContentColumn.values()).map(ContentColumn::columnName).filter(rows::gives)
                .toList();
    }

    /** Returns the content columns that the statement sets. */
    List<String> columns() {
        return assigned;
    }

    private boolean hasValue(Object[] row) {
        return assigned.stream().anyMatch(column -> rows.given(row, column) != null);
    }

    /** Returns whether a row copies the content of a file with a private mode. */
    boolean isPrivate(Object[] row) {
        return rows.given(row, "content") instanceof Jsonb json && ContentJson.isPrivate(json);
    }

    /** Returns the changes for a new inode. NULL gives it no content. */
    List<ContentChange> ofInsert(Object[] row, FileType type) {
        if (assigned.isEmpty() || !hasValue(row)) {
            return List.of();
        }
        requireFile(type.name());
        if (rows.given(row, "location") != null && rows.given(row, "size") == null) {
            throw SqlState.NOT_NULL_VIOLATION
                    .failure("column \"location\" needs the column \"size\", which must be the size of the object");
        }
        return changes(row, () -> Content.none(0));
    }

    /**
     * Returns the changes for an existing inode.
     *
     * @param current reads its content without the extents
     */
    List<ContentChange> ofUpdate(Object[] row, Supplier<Content> current) {
        String type = assigned.isEmpty() ? null : (String) rows.known(row, "type");
        if (type == null || (!type.equals(FileType.FILE.name()) && !hasValue(row))) {
            return List.of();
        }
        requireFile(type);
        // An outer join that finds no source must not remove a content.
        rows.givenNotNull(row, "content");
        return changes(row, current);
    }

    private static void requireFile(String type) {
        if (!type.equals(FileType.FILE.name())) {
            throw SqlState.INVALID_PARAMETER
                    .failure("only a regular file has a content or a location, but the type is " + type);
        }
    }

    private List<ContentChange> changes(Object[] row, Supplier<Content> current) {
        Long size = rows.given(row, "size") instanceof Number given ? (Long) given.longValue() : null;
        if (!(rows.given(row, "content") instanceof Jsonb json)) {
            return ofFields(row, current.get(), size);
        }
        Content content = ContentJson.parse(json);
        if (size != null && size != content.size()) {
            throw SqlState.INVALID_PARAMETER.failure("the size " + size + " differs from the size " + content.size()
                    + " of the content; omit the column \"size\"");
        }
        return ContentChange.replacing(content);
    }

    /** Changes the assigned fields and keeps the others. A NULL location leaves the other kinds of content alone. */
    private List<ContentChange> ofFields(Object[] row, Content before, @Nullable Long size) {
        String location = field(row, ContentColumn.LOCATION, before.location());
        String checksum = field(row, ContentColumn.CHECKSUM, before.checksum());
        boolean keepsPin = !location.isEmpty();
        String versionId = field(row, ContentColumn.VERSION_ID,
                keepsPin && (!before.hasMtimePin() || location.equals(before.location())) ? before.versionId() : "");
        String etag = field(row, ContentColumn.ETAG, keepsPin ? before.etag() : "");
        if (location.isEmpty() && !(versionId + etag).isEmpty()) {
            throw SqlState.INVALID_PARAMETER.failure("only a file with a location can have a version_id or an etag");
        }
        long newSize = Objects.requireNonNullElse(size, before.size());
        if (location.isEmpty() && before.kind() != Content.Kind.LOCATION) {
            // A change of the size would clear the checksum afterwards.
            return !rows.gives("checksum") || (checksum.equals(before.checksum()) && newSize == before.size())
                    ? List.of()
                    : newSize == before.size()
                            ? List.of(new ContentChange.SetChecksum(checksum))
                            : List.of(new ContentChange.Truncate(newSize), new ContentChange.SetChecksum(checksum));
        }
        Content after = (location.isEmpty()
                ? Content.none(newSize)
                : Content.ofLocation(newSize, location).withPin(versionId, etag.replace("\"", "")))
                .withChecksum(checksum);
        return after.equals(before) ? List.of() : List.of(new ContentChange.Replace(after));
    }

    private String field(Object[] row, ContentColumn column, String unassigned) {
        return rows.gives(column.columnName())
                ? Objects.toString(rows.given(row, column.columnName()), "")
                : unassigned;
    }
}
