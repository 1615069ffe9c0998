package io.nokv.sql.error;

import io.nokv.base.text.Spelling;
import io.nokv.sql.api.SqlFailure;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hints for unknown names. */
public final class Suggestions {
    private static final int MAX_SUGGESTIONS = 3;

    private Suggestions() {}

    /**
     * Adds a hint with the most similar names, if there are any. An equal name is not suggested, because it has been rejected.
     *
     * @param kind such as "column"
     */
    public static SqlFailure add(SqlFailure failure, String kind, String name, Stream<String> known) {
        List<String> nearest = Spelling.nearest(name,
                known.filter(each -> !each.equalsIgnoreCase(name)).distinct().sorted().toList());
        // Nearly every short name is similar to a single letter.
        return nearest.isEmpty() || name.length() < 2
                ? failure
                : failure.withHint(nearest.stream().limit(MAX_SUGGESTIONS)
                        .collect(Collectors.joining("\" or \"", "perhaps you meant the " + kind + " \"", "\"")));
    }
}
