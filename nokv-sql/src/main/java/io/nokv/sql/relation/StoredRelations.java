package io.nokv.sql.relation;

import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stored views and permanent tables that a statement of one user can name. */
public interface StoredRelations {
    StoredRelations NONE = new StoredRelations() {
        @Override
        public String mount() {
            return "";
        }

        @Override
        public @Nullable ViewDefinition view(String name) {
            return null;
        }

        @Override
        public TableDefinition.@Nullable Stored table(TableUses.Reference reference) {
            return null;
        }
    };

    String mount();

    default SearchPath searchPath() {
        return SearchPath.PUBLIC_FIRST;
    }

    /** Returns whether the definitions that name no rules for regular expressions have those of release 0.6.0. */
    default boolean usesRe2() {
        return false;
    }

    /** Returns the view with a lower-case name, or null. */
    @Nullable
    ViewDefinition view(String name);

    /** Returns whether a permanent sequence has a lower-case name. */
    default boolean hasSequence(String name) {
        return false;
    }

    /** Returns the table, or null. */
    TableDefinition.@Nullable Stored table(TableUses.Reference reference);

    /** Returns the names of the tables and views that the user can see. */
    default List<String> names() {
        return List.of();
    }

    /** Returns whether the reader has accepted that a user's relation takes the name of a built-in table. */
    default boolean accepts(String name) {
        return true;
    }
}
