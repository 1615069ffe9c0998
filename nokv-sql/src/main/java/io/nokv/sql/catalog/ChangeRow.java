package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.sql.type.Datum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The source of a row of {@link NamespaceTable#CHANGES}.
 *
 * @param setAside the copy that holds the change, in the table {@code set_aside_changes}; otherwise null
 * @param toObject makes a {@code jsonb} object of strings
 * @param toAttributes makes the {@code jsonb} object of extended attributes
 * @param toArray makes a {@code text[]}
 */
public record ChangeRow(JournalEntry change, @Nullable SetAsideChange setAside,
        Function<Map<String, @Nullable String>, Datum> toObject,
        Function<Map<String, @Nullable String>, Datum> toAttributes, Function<List<String>, Datum> toArray) {
    @Nullable
    Datum changedFields() {
        List<String> fields = change.changedFields();
        return fields == null ? null : toArray.apply(fields);
    }

    @Nullable
    Datum details() {
        return change.details().isEmpty() ? null : toObject.apply(new HashMap<>(change.details()));
    }

    @Nullable
    Datum xattrs(Function<JournalEntry, JournalEntry.@Nullable State> side) {
        JournalEntry.State state = side.apply(change);
        if (state == null || state.xattrs() == null) {
            return null;
        }
        Map<String, @Nullable String> texts = new HashMap<>();
        state.xattrs().forEach(xattr -> texts.put(xattr.name().escaped(), FileRow.textOf(xattr.value())));
        return toAttributes.apply(texts);
    }
}
