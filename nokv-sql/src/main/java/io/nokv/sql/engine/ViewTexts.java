package io.nokv.sql.engine;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.parse.ColumnResolver;
import io.nokv.sql.pgcatalog.DefinitionReader;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link DefinitionReader} of a session. */
record ViewTexts(SessionContext context) implements DefinitionReader {
    @Override
    public ViewDefinition decode(StoredViewDefinitions definitions, StoredView view) {
        return new SessionViews(context).decode(definitions, view);
    }

    @Override
    public Dialect plannedDialect(@Nullable Dialect recorded, String text) {
        return Dialect.planned(recorded, text, context.usesRe2);
    }

    @Override
    public String withImpliedKeys(String query, ViewDefinition view) {
        return ifPlannable(query, relations -> context.engine.plans().withImpliedKeys(query,
                plannedDialect(view.dialect(), query), relations, context.active::isEnding));
    }

    @Override
    public String withQualifiedNames(String query, ViewDefinition view) {
        return !ColumnResolver.mayBeContested(query)
                ? query
                : ifPlannable(query, relations -> context.engine.plans().withQualifiedNames(query,
                        plannedDialect(view.dialect(), query), relations, context.active::isEnding));
    }

    /** Returns the query unchanged if the user cannot plan it, as in a dump of only that view. */
    private String ifPlannable(String query, Function<StatementRelations, String> completion) {
        try {
            return completion.apply(new SessionPlans(context).relations(true).forStoredQuery());
        } catch (SqlFailure e) {
            if (Stream.of("42", "22", "0A", "NS").noneMatch(e.sqlState()::startsWith)) {
                throw e;
            }
            return query;
        }
    }
}
