package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A view that a user has defined.
 *
 * @param name in lower case
 * @param query its text, with the names that its relations and columns had at its definition
 * @param binding null for a view from before format 7, whose names are resolved at each use
 */
public record ViewDefinition(String name, List<Column> columns, String query, @Nullable Binding binding) {
    /**
     * The meaning of a view's text. A built-in name without a source means the built-in table.
     *
     * @param label the view's name as it was quoted, or empty if that was not recorded
     * @param dialect null for the reader's dialect, as before format 7
     */
    public record Binding(String label, @Nullable Dialect dialect, List<ViewSource> sources) {
        private static final Binding EMPTY = new Binding("", null, List.of());
    }

    private Binding bindingOrEmpty() {
        return binding == null ? Binding.EMPTY : binding;
    }

    /** Returns the name as the catalogs show it. */
    public String label() {
        return hasLabel() ? bindingOrEmpty().label : name;
    }

    /** Returns whether the case of the name was recorded. */
    public boolean hasLabel() {
        return !bindingOrEmpty().label.isEmpty();
    }

    /** Returns the dialect of the text, or null for that of the reader. */
    public @Nullable Dialect dialect() {
        return bindingOrEmpty().dialect;
    }

    public List<ViewSource> sources() {
        return bindingOrEmpty().sources;
    }

    public ViewDefinition withSources(List<ViewSource> sources) {
        return new ViewDefinition(name, columns, query, new Binding(bindingOrEmpty().label, dialect(), sources));
    }

    /** Returns the view with a dialect. Its names must be bound before it is stored. */
    public ViewDefinition withDialect(Dialect dialect) {
        return new ViewDefinition(name, columns, query,
                new Binding(bindingOrEmpty().label, dialect, sources()));
    }

    /** Returns the view under another name. It records the name's case if it has recorded that of the old one. */
    public ViewDefinition renamed(String label) {
        return new ViewDefinition(label.toLowerCase(Locale.ROOT), columns, query,
                hasLabel() ? new Binding(label, dialect(), sources()) : binding);
    }

    public ViewDefinition withQuery(String text) {
        return new ViewDefinition(name, columns, text, binding);
    }
}
