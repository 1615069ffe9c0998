package io.nokv.sql.parse;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.Suggestions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.sql.validate.ListScope;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/** The hint for an unknown column of one statement. It names the similar columns of the innermost query that has any. */
final class ColumnSuggestions {
    /** Calcite's exceptions have no field for the name. */
    private static final Pattern UNKNOWN_COLUMN = Pattern
            .compile("column (?:\"(?<bare>.*)\"|(?<alias>[^.]*)\\.(?<column>.*)) does not exist");

    /** Reading the columns of any other table would validate it, and could fail again. */
    private final Set<SqlValidatorNamespace> validated = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The scopes that the latest failure has left, from the innermost. */
    private final List<SqlValidatorScope> scopes = new ArrayList<>();
    private @Nullable RuntimeException latest;

    void markValidated(SqlValidatorNamespace table) {
        validated.add(table);
    }

    /** Records that a failure has ended the validation of a query. */
    @SuppressWarnings("ReferenceEquality") // The validator may have recovered from an earlier failure.
    void markFailed(SqlValidatorScope scope, RuntimeException failure) {
        if (failure != latest) {
            scopes.clear();
        }
        latest = failure;
        scopes.add(scope);
    }

    /** Returns the failure of the statement, with a hint if it is about an unknown column. */
    RuntimeException explain(RuntimeException failure) {
        SqlFailure known = SqlErrors.ofPlanning(failure);
        Matcher name = UNKNOWN_COLUMN.matcher(known.message(true, false));
        if (!name.matches()) {
            return known;
        }
        String alias = name.group("alias");
        for (SqlValidatorScope scope : scopes) {
            List<SqlValidatorNamespace> tables = alias == null && scope instanceof ListScope from
                    ? from.getChildren()
                    : Stream.ofNullable(alias).map(each -> ColumnResolver.table(each, scope)).filter(Objects::nonNull)
                            .toList();
            SqlFailure explained = Suggestions.add(known, "column", name.group(alias == null ? "bare" : "column"),
                    tables.stream().filter(validated::contains).flatMap(ColumnResolver::namesOf));
            if (explained.hint() != null) {
                return explained;
            }
        }
        return known;
    }
}
