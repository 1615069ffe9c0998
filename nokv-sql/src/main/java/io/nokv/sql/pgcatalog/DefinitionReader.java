package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.type.Dialect;
import org.jspecify.annotations.Nullable;

/** The engine's interpretation of stored definitions, which the catalogs need to print them with their meaning. */
public interface DefinitionReader {
    /** Decodes one of some views as a query would read it. */
    ViewDefinition decode(StoredViewDefinitions definitions, StoredView view);

    /** Returns the dialect in which the text of a view, a default or a check is planned. */
    Dialect plannedDialect(@Nullable Dialect recorded, String text);

    /** Returns the printed query of a view in a form that needs no primary key for its GROUP BY. */
    String withImpliedKeys(String query, ViewDefinition view);

    /** Returns the printed query of a view with the table of each outer column that a system column would hide. */
    String withQualifiedNames(String query, ViewDefinition view);
}
