package io.nokv.sql.pgcatalog;

import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.ViewDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parsed text of a view, a default or a check, as the catalogs need it. */
public interface ParsedText {
    /** Returns the lower-case names of the relations, without their schemas. */
    List<String> relations();

    /** Returns those of the {@link #relations} that have no AS OF, and are not named like a built-in table. */
    List<String> currentUserRelations();

    /** Returns the lower-case names of the types that are not built in, without their schemas. */
    List<String> types();

    /** Returns whether the text of a query names its result columns exactly so. */
    boolean hasLabels(List<String> labels);

    /** Returns the string that the whole expression is, perhaps with a cast to a user's type. Returns null for any other expression. */
    @Nullable
    String onlyString();

    /** Returns the name of the permanent sequence if the whole expression is a call of nextval, and otherwise null. */
    @Nullable
    String drawnSequence();

    /** Returns the lower-case names of the permanent sequences for which the text calls nextval. */
    List<String> drawnSequences();

    /** Returns the values of the strings in their order. */
    List<String> strings();

    /** Prints a default or a check. With {@code qualifiesAll}, each object of a user gets its schema. */
    String print(boolean qualifiesAll);

    /** Prints the query of the view that has this text. */
    String print(ViewDefinition view, RelationShape.Lookup lookup, boolean qualifiesAll);
}
