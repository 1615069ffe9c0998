package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.RelationStatement.Name;
import io.nokv.sql.temp.TempRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One execution of a statement about tables, views or sequences. It passes the statement to the commands for its kind of relation. */
final class Definitions {
    private static final SqlResult DONE = new UpdateResult(0);

    private final SessionContext context;
    private final SessionPlans plans;
    private final SessionChanges changes;
    private final TempCommands temporary;
    private final DefinitionRun run;
    /** The effect of the running statement on views, or null if it has none. */
    private @Nullable RelationChange change;

    Definitions(SessionContext context, SessionPlans plans, SessionChanges changes, long statementId,
            long timeoutMillis) {
        this.context = context;
        this.plans = plans;
        this.changes = changes;
        this.temporary = new TempCommands(context.temporary, plans);
        this.run = new DefinitionRun(context, plans, statementId, timeoutMillis);
    }

    /** Returns whether a statement may concern only the session. If it turns out not to, its execution checks that the session can write. */
    static boolean mayBeSessionLocal(RelationStatement statement, TempCommands temporary) {
        return switch (statement) {
            case RelationStatement.CreateTable create -> create.table().temporary();
            case RelationStatement.CreateTableAs create -> create.table().temporary();
            case RelationStatement.CreateView view -> view.temporary();
            case RelationStatement.CreateSequence sequence -> sequence.temporary();
            case RelationStatement.OfType _,RelationStatement.GrantSequences _,RelationStatement.SetOwner _,RelationStatement.ReassignOwned _ ->
                false;
            case RelationStatement.DropViews drop -> drop.names().stream().anyMatch(temporary::isTemporary);
            case RelationStatement.RenameView rename -> temporary.isTemporary(rename.name());
            case RelationStatement.Grant _,RelationStatement.GrantCreate _,RelationStatement.GrantImplied _ -> false;
            default -> true;
        };
    }

    /** Executes any statement but CREATE TABLE AS. */
    SqlResult apply(RelationStatement written) {
        RelationStatement statement = plans.dropTargets().narrowed(written);
        return statement instanceof RelationStatement.AlterTable alter && alter.alterations().size() == 1
                && alter.alterations().getFirst() instanceof Alteration.RenameTable(String label)
                        ? rename(alter, label)
                        : execute(statement);
    }

    private SqlResult execute(RelationStatement statement) {
        return withTemporaryViews(statement, () -> dispatch(statement));
    }

    /** Executes ALTER TABLE RENAME TO. As in PostgreSQL, it also renames a sequence, a view or an index. */
    private SqlResult rename(RelationStatement.AlterTable statement, String label) {
        Name name = statement.name();
        boolean isTemporary = temporary.isTemporary(name);
        if (!isTemporary && plans.hasStoredSequence(name)) {
            return execute(new RelationStatement.AlterSequence(name, statement.ifExists(),
                    new SequenceOptions(null, Map.of(), null, TableDraft.lower(label), null)));
        }
        if (plans.table(name) != null) {
            return execute(statement);
        }
        if (isTemporary || (name.mayBeStored() && plans.hasStoredView(name.name()))) {
            return execute(new RelationStatement.RenameView(statement.tag(), name, statement.ifExists(), label));
        }
        if (name.mayBeStored() && context
                .read(view -> StoredTables.findByOtherName(view, context.options().mount(), name.name())) != null) {
            return ofTables("rename an index",
                    tables -> tables.rename(new IndexStatement.Rename(name.name(), statement.ifExists(), label)));
        }
        return execute(statement);
    }

    /** Executes a statement, and updates the session's views. Any of them can depend on a stored view to which the statement cascades. */
    private SqlResult withTemporaryViews(RelationStatement statement, Supplier<SqlResult> execution) {
        RelationChange effect = RelationChange.of(statement, plans);
        change = effect;
        TempViewStore store = new TempViewStore(context.temporary, plans, changes);
        Supplier<SqlResult> withViews = () -> {
            DependentViews views = new DependentViews(context, plans, store, effect, _ -> true);
            SqlResult result = execution.get();
            views.finish();
            return result;
        };
        // A view can reject the statement after it has run. Other statements keep the rules of autocommit.
        boolean mayBeRejected = store.all().stream().anyMatch(view -> effect.removes() || effect.concerns(view));
        return mayBeRejected ? run.atomically(() -> withViews.get().updateCount()) : withViews.get();
    }

    /** Runs the steps of a statement, and updates the stored views and the defaults in the same transaction. */
    private SqlResult withStoredViews(LongSupplier steps) {
        RelationChange effect = change;
        return run.atomically(effect == null ? steps : () -> {
            DependentViews views = new DependentViews(context, plans, new StoredViewStore(context, run), effect,
                    effect::concerns);
            SharedSequences sequences = new SharedSequences(context, run);
            Set<String> before = sequences.existing(effect.names());
            long count = steps.getAsLong();
            sequences.follow(before, effect);
            views.finish();
            return count;
        });
    }

    private SqlResult dispatch(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.CreateTable create when !create.table().temporary() ->
                ofTables("create a table", tables -> tables.create(create));
            case RelationStatement.OfType type ->
                ofTables("change a type", tables -> new EnumCommands(context, plans, run, tables).apply(type));
            case RelationStatement.CreateSequence create when !create.temporary() ->
                ofSequences(sequences -> sequences.create(create));
            case RelationStatement.AlterSequence alter -> alter(alter);
            case RelationStatement.DropSequences drop -> drop(drop);
            case RelationStatement.GrantSequences grant -> ofGrants(grants -> grants.apply(grant));
            case RelationStatement.SetOwner set -> ofGrants(grants -> grants.apply(set));
            case RelationStatement.ReassignOwned reassign -> ofGrants(grants -> grants.apply(reassign));
            // pg_dump uses ALTER TABLE for the owners of views and sequences too.
            case RelationStatement.AlterTable alter when alter.alterations().size() == 1
                    && alter.alterations().getFirst() instanceof Alteration.SetOwner(String user)
                    && !temporary.isTemporary(alter.name()) && alter.name().mayBeStored()
                    && (plans.hasStoredSequence(alter.name()) || plans.hasStoredView(alter.name().name())) ->
                apply(new RelationStatement.SetOwner(plans.hasStoredSequence(alter.name()) ? "SEQUENCE" : "VIEW",
                        alter.name(), false, user));
            case RelationStatement.AlterTable alter ->
                isPermanent(alter.name())
                        ? ofTables("alter a table", tables -> tables.alter(alter))
                        : alterTemporary(alter);
            case RelationStatement.CreateIndex index when isPermanent(index.table()) ->
                ofTables("create an index", tables -> tables.create(index));
            case RelationStatement.DropTables drop ->
                ofBothKinds(drop.names(),
                        names -> new RelationStatement.DropTables(names, drop.ifExists(), drop.cascades()),
                        "drop a table", names -> tables -> tables.drop(names, drop.ifExists(), drop.cascades()));
            case RelationStatement.Truncate truncate ->
                ofBothKinds(truncate.names(),
                        names -> new RelationStatement.Truncate(names, truncate.restartsIdentity(),
                                truncate.cascades()),
                        "truncate a table",
                        names -> tables -> tables.truncate(names, truncate.restartsIdentity(), truncate.cascades()));
            case RelationStatement.GrantImplied grant -> ofGrants(grants -> grants.apply(grant));
            case RelationStatement.GrantCreate grant -> ofGrants(grants -> grants.apply(grant));
            case RelationStatement.Grant grant when grant.names().isEmpty()
                    || grant.names().stream().anyMatch(this::isPermanent) ->
                ofGrants(grants -> grants.apply(grant));
            default -> {
                if (mayBeSessionLocal(statement, temporary)) {
                    changes.changeTemporary(() -> temporary.apply(statement));
                } else {
                    atomically("change stored views", () -> new ViewCommands(run.views(), plans, run).apply(statement));
                }
                yield DONE;
            }
        };
    }

    private boolean isPermanent(Name name) {
        TableDefinition table = plans.table(name);
        return table != null && !table.isTemporary();
    }

    private SqlResult atomically(String action, Runnable steps) {
        context.transaction.requireWritable(action);
        return withStoredViews(() -> {
            steps.run();
            return 0;
        });
    }

    private SqlResult ofTables(String action, Consumer<TableCommands> command) {
        return atomically(action, () -> command.accept(new TableCommands(context, plans, changes, run)));
    }

    SqlResult ofGrants(Consumer<TableGrants> command) {
        return atomically("change privileges", () -> command.accept(new TableGrants(context, run)));
    }

    SqlResult ofSequences(Consumer<SequenceCommands> command) {
        return ofTables("change a sequence",
                tables -> command.accept(new SequenceCommands(context, plans, run, tables)));
    }

    private @Nullable TempSequence temporarySequence(Name name) {
        return name.mayBeTemporary() ? context.temporary.current().sequences().get(name.name()) : null;
    }

    private SqlResult alter(RelationStatement.AlterSequence statement) {
        TempSequence sequence = temporarySequence(statement.name());
        if (sequence == null) {
            return ofSequences(sequences -> sequences.alter(statement));
        }
        SequenceOptions options = statement.options();
        if (options.name() != null || options.ownedBy() != null) {
            throw SqlState.NOT_SUPPORTED.failure("RENAME TO and OWNED BY are not supported for a temporary sequence");
        }
        String owner = sequence.definition().owner();
        if (owner != null) {
            TableDefinition table = context.temporary.current().rows(owner).table();
            return alterTemporary(new RelationStatement.AlterTable(new Name(null, owner), false,
                    List.of(new Alteration.AlterSequence(
                            table.columnNames().get(table.columnOfSequence(statement.name().name())), null, options))));
        }
        SequenceDefinition changed = options.applyTo(sequence.definition(), Column.Type.BIGINT,
                sequence.state().value());
        changes.changeTemporary(() -> context.temporary.current()
                .with(options.restarts() ? new TempSequence(changed) : sequence.as(changed)));
        return DONE;
    }

    private SqlResult drop(RelationStatement.DropSequences statement) {
        List<Name> permanent = statement.names().stream()
                .filter(name -> temporarySequence(name) == null && plans.hasStoredSequence(name)).distinct().toList();
        RelationStatement others = new RelationStatement.DropSequences(
                statement.names().stream().filter(name -> !permanent.contains(name)).toList(), statement.ifExists(),
                statement.cascades());
        Runnable ofOthers = () -> changes.changeTemporary(() -> temporary.apply(others));
        if (permanent.isEmpty()) {
            ofOthers.run();
            return DONE;
        }
        return ofSequences(sequences -> {
            permanent.forEach(sequences::drop);
            ofOthers.run();
        });
    }

    /** Executes a statement that names several tables, of which some may be temporary. */
    private SqlResult ofBothKinds(List<Name> names, Function<List<Name>, RelationStatement> forTemporary, String action,
            Function<List<Name>, Consumer<TableCommands>> forPermanent) {
        List<Name> permanent = names.stream().filter(this::isPermanent).toList();
        RelationStatement others = forTemporary
                .apply(names.stream().filter(name -> !permanent.contains(name)).toList());
        Runnable ofOthers = () -> changes.changeTemporary(() -> temporary.apply(others));
        if (permanent.isEmpty()) {
            ofOthers.run();
            return DONE;
        }
        return ofTables(action, forPermanent.apply(permanent).andThen(_ -> ofOthers.run()));
    }

    SqlResult create(RelationStatement.CreateTableAs statement, Prepared query, Object[] parameters) {
        return withTemporaryViews(statement, () -> createAs(statement, query, parameters));
    }

    private SqlResult createAs(RelationStatement.CreateTableAs statement, Prepared query, Object[] parameters) {
        if (!statement.table().temporary()) {
            context.transaction.requireWritable("create a table");
            return withStoredViews(
                    () -> new TableCommands(context, plans, changes, run).create(statement, query, parameters));
        }
        if (!temporary.isNew(statement.table().name(), statement.table().ifNotExists())) {
            return DONE;
        }
        TempRows empty = temporary.create(statement, query, parameters);
        return changes.fill(run.of(query.plan(), parameters), context.temporary.current().with(empty), empty.table(),
                statement.withData());
    }

    private SqlResult alterTemporary(RelationStatement.AlterTable statement) {
        TempCommands.Altered altered = temporary.alter(statement);
        if (altered == null) {
            return DONE;
        }
        Runnable copy = () -> {
            Prepared rows = plans.prepare(altered.query(), List.of());
            plans.requirePrivileges(rows);
            changes.fill(run.of(rows.plan(), new Object[0]), temporary.withEmptyTable(altered), altered.table(), true);
        };
        if (altered.checks().isEmpty() && altered.newSequences().isEmpty()) {
            copy.run();
            return DONE;
        }
        return run.atomically(() -> {
            changes.changeTemporary(() -> altered.newSequences().stream().reduce(context.temporary.current(),
                    TempSchema::with, (_, last) -> last));
            copy.run();
            run.verifyChecks(altered.table(), altered.checks(), TableDraft.qualified(altered.table()));
            return 0;
        });
    }

    /** Executes CREATE INDEX or DROP INDEX if it concerns a user's table, and returns whether it did. */
    boolean apply(IndexStatement statement) {
        switch (statement) {
            case IndexStatement.Rename rename -> {
                if (temporary
                        .isTemporary(new IndexStatement.Drop(List.of(new Name(null, rename.name())), false, false))) {
                    throw TableCommands.notRenamable(rename.name());
                }
                ofTables("rename an index", tables -> tables.rename(rename));
            }
            case IndexStatement.Drop drop when temporary.isTemporary(drop) ->
                changes.changeTemporary(() -> temporary.drop(drop));
            case IndexStatement.Drop drop when isOfTables(drop) ->
                ofTables("drop an index", tables -> tables.drop(plans.dropTargets().narrowed(drop)));
            case IndexStatement.CreateOnColumns create when create.mount() == null
                    && temporary.isTemporary(create.written().table()) ->
                changes.changeTemporary(() -> temporary.apply(create.written()));
            default -> {
                return false;
            }
        }
        return true;
    }

    /** In a transaction, a missing index counts as one of a permanent table, because only those can be dropped there. */
    private boolean isOfTables(IndexStatement.Drop drop) {
        String mount = context.options().mount();
        return context.read(view -> drop.names().stream()
                .anyMatch(name -> StoredTables.findByOtherName(view, mount, TableDraft.lower(name)) != null)
                || (context.transaction.inBlock() && IndexDefinition.of(view, mount).stream()
                        .noneMatch(index -> drop.names().contains(index.name()))));
    }
}
