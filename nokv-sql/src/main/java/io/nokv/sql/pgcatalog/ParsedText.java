package io.nokv.sql.pgcatalog;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The parsed text of a view, a default or a check, as the catalogs need it. */
public interface ParsedText {
    /** Returns the lower-case names of the relations, without their schemas. */
    List<String> relations();

    /** Returns whether the text of a query names its result columns exactly so. */
    boolean hasLabels(List<String> labels);

    /** Returns the string that the whole expression is, perhaps with a cast to a user's type. Returns null for any other expression. */
    @Nullable
    String onlyString();

    /** Returns the text with a schema before each unqualified type, and before each unqualified relation that {@code isStored} accepts. */
    String qualified(String schema, Predicate<String> isStored);
}
