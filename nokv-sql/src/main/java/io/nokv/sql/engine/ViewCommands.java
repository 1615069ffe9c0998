package io.nokv.sql.engine;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The execution of statements about stored views. Each runs inside {@link DefinitionRun#atomically}. */
record ViewCommands(StoredViewDefinitions views, SessionPlans plans, DefinitionRun run) {
    void apply(RelationStatement statement) {
        StoredViews store = views.store();
        switch (statement) {
            case RelationStatement.CreateView view -> create(view);
            case RelationStatement.RenameView rename when plans.searchPath().hidesView(rename.name().schema(),
                    rename.name().name()) ->
                throw SqlState.NOT_SUPPORTED.failure(rename.name().name() + " is built in, so it cannot be renamed");
            case RelationStatement.RenameView rename ->
                owned(List.of(rename.name()), rename.ifExists()).forEach(name -> rename(name, rename));
            case RelationStatement.DropViews drop ->
                owned(drop.names(), drop.ifExists()).forEach(name -> store.drop(views.mount(), name));
            case RelationStatement.Grant grant -> {
                List<String> names = owned(grant.names(), false);
                if ((grant.privileges() & StoredTable.SELECT) == 0) {
                    throw SqlState.NOT_SUPPORTED.failure("a view is not updatable, so its only privilege is SELECT");
                }
                names.forEach(name -> store.setReaders(views.mount(), name, grant.users(), grant.grant()));
            }
            default -> throw new AssertionError(statement);
        }
    }

    private void create(RelationStatement.CreateView view) {
        ViewDefinition old = views.find(view.name());
        if (plans.searchPath().hidesView(null, view.name()) || (old != null && !view.orReplace())) {
            throw SqlState.DUPLICATE_TABLE.failure("relation \"" + view.name() + "\" already exists");
        }
        try {
            ViewDefinition bound = plans.viewDefiner().define(view, old);
            if (Objects.requireNonNull(bound.dialect()).namesRegexRules()) {
                run.writer(views.mount()).require(FormatFeature.OWN_REGEX_RULES);
            }
            lockSources(bound);
            views.put(bound, view.orReplace());
        } catch (NamespaceException e) {
            throw e.reason() == Reason.ALREADY_EXISTS ? SqlState.DUPLICATE_TABLE.failure(e.getMessage(), e) : e;
        }
    }

    private void rename(String name, RelationStatement.RenameView statement) {
        if (plans.searchPath().hidesView(null, statement.newName())) {
            throw ConstraintsDraft.taken(statement.newName());
        }
        ViewDefinition renamed = plans.viewDefiner().rename(Objects.requireNonNull(views.find(name)), statement.label(),
                false, views::find);
        try {
            views.store().rename(views.mount(), name, renamed.name(), ViewCodec.encode(renamed));
        } catch (NamespaceException e) {
            throw e.reason() == Reason.ALREADY_EXISTS ? SqlState.DUPLICATE_TABLE.failure(e.getMessage(), e) : e;
        }
    }

    /** Orders a new view and the DDL of its tables and types. */
    private void lockSources(ViewDefinition view) {
        TableWriter storage = run.writer(views.mount()).forConstraints();
        Set<String> names = new TreeSet<>(StoredText.ofQuery(view.query()).types());
        view.sources().stream().filter(source -> source.reference().version().isEmpty())
                .forEach(source -> names.add(source.current()));
        for (String name : names) {
            StoredTable table = storage.find(name);
            if (table != null) {
                run.dependOn(table);
            }
        }
    }

    /** Returns the names of the existing views. It checks them all first, so that a rejected statement changes none. */
    private List<String> owned(List<RelationStatement.Name> names, boolean optional) {
        List<String> found = names.stream().filter(name -> exists(name, optional)).map(RelationStatement.Name::name)
                .distinct().toList();
        found.forEach(name -> views.store().requireOwner(views.mount(), name));
        return found;
    }

    private boolean exists(RelationStatement.Name name, boolean optional) {
        if (plans.searchPath().hidesView(name.schema(), name.name())) {
            throw SqlState.NOT_SUPPORTED.failure(
                    name.name() + " is built in, so DROP VIEW, GRANT and REVOKE cannot be applied to it; to"
                            + " grant access, use GRANT ... ON MOUNT name or ON DIRECTORY '/path'");
        }
        boolean found = name.mayBeStored() && views.find(name.name()) != null;
        if (!found && plans.table(name) != null) {
            throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + name.name() + "\" is not a view");
        }
        if (!found && !optional) {
            throw SqlState.UNDEFINED_TABLE.failure("view \"" + name.name() + "\" does not exist");
        }
        return found;
    }
}
