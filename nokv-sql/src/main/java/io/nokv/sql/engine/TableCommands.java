package io.nokv.sql.engine;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.VersionLease;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.foreignkey.LinkedTables;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The statements that define permanent tables and their indexes. Each method runs inside {@link DefinitionRun#atomically}. */
final class TableCommands {
    private final SessionContext context;
    private final SessionPlans plans;
    private final SessionChanges changes;
    private final DefinitionRun run;
    private final String mount;

    TableCommands(SessionContext context, SessionPlans plans, SessionChanges changes, DefinitionRun run) {
        this.context = context;
        this.plans = plans;
        this.changes = changes;
        this.run = run;
        this.mount = context.options().mount();
    }

    /** Tables, views, indexes and sequences share their names. Those that are hidden from the user are found when the table is stored. */
    boolean isTaken(String name) {
        return plans.searchPath().hidesTable(null, name) || run.txn().tables(mount).find(name) != null
                || run.txn().tables(mount).findByOtherName(name) != null || plans.hasStoredView(name)
                || IndexDefinition.of(run.txn(), mount).stream().anyMatch(index -> index.name().equalsIgnoreCase(name));
    }

    /** Returns whether a new relation is to be created. Fails with 42P07 if the name is taken and that is an error. */
    boolean isNew(String name, boolean ifNotExists) {
        if (ifNotExists && plans.searchPath().hidesTable(null, name)) {
            // The client would go on to use the built-in table as its own.
            throw ConstraintsDraft.taken(name)
                    .withHint("it is built in, so IF NOT EXISTS does not apply; choose another name");
        }
        boolean taken = isTaken(TableDraft.lower(name));
        if (taken && !ifNotExists) {
            throw ConstraintsDraft.taken(name);
        }
        return !taken;
    }

    void create(RelationStatement.CreateTable statement) {
        if (isNew(statement.table().label(), statement.table().ifNotExists())) {
            TableDraft draft = new TableDraft(statement.table(), statement.onCommit(), plans, this::isTaken);
            draft.add(statement);
            TableDefinition table = draft.table();
            new SharedSequences(context, run).require(table, null);
            create(table);
        }
    }

    /** Returns the number of rows. */
    long create(RelationStatement.CreateTableAs statement, Prepared query, Object[] parameters) {
        if (!isNew(statement.table().label(), statement.table().ifNotExists())) {
            return 0;
        }
        TableDraft draft = new TableDraft(statement.table(), statement.onCommit(), plans, this::isTaken);
        draft.addResult(query, parameters, statement.columns());
        TableDefinition table = create(draft.table());
        return statement.withData() ? changes.fill(run.locking(query.plan(), parameters), run.txn(), table, true) : 0;
    }

    TableDefinition create(TableDefinition table) {
        ForeignKeyChanges keys = new ForeignKeyChanges(run, mount);
        TableDefinition created = defined(
                run.writer(mount).create(stored(keys.redefine(null, table, Set.of(), false), null, false, Set.of())));
        keys.finish(this::withRowsOf);
        return created;
    }

    private StoredTable withRowsOf(TableDefinition table, TableDefinition old) {
        return stored(table, old, true, Set.of());
    }

    private TableDefinition defined(StoredTable table) {
        return DefinitionCodec.decode(mount, table);
    }

    /**
     * Assigns key spaces and counters to a definition.
     *
     * @param old the table's previous definition, whose counters continue
     * @param keepsRows whether the rows and the entries of the remaining indexes stay
     * @param restarted the IDs of the columns that get a new counter
     */
    private StoredTable stored(TableDefinition table, @Nullable TableDefinition old, boolean keepsRows,
            Set<Integer> restarted) {
        if (table.spaceCount() > StoredTable.MAX_SPACES) {
            throw SqlState.LIMIT_EXCEEDED.failure("a table can have at most " + (StoredTable.MAX_SPACES - 1)
                    + " indexes beside its primary key, and each referenced key counts as one more; drop one of them");
        }
        if (VersionLease.isStagingTable(table.name())
                && (table.kind() != TableDefinition.Kind.TABLE || !table.references().equals(References.NONE))) {
            // The end of a lease drops the table without reading its definition.
            throw SqlState.NOT_SUPPORTED.failure("the name " + table.name()
                    + " is reserved for the staging table of a lease, which cannot be part of a foreign key");
        }
        TableWriter writer = run.writer(mount);
        TableDefinition.Stored before = old == null ? null : old.stored();
        // Columns and indexes draw their IDs from one series.
        Map<Integer, Long> kept = new HashMap<>();
        for (int i = 0; old != null && i < old.fields().size(); i++) {
            if (old.fields().get(i).sequence() != null && !restarted.contains(old.fields().get(i).id())) {
                kept.put(old.fields().get(i).id(), old.counterOf(i));
            }
        }
        if (old != null && keepsRows) {
            old.secondaryIndexes().forEach(index -> kept.put(index.id(), old.spaceOf(index)));
        }
        long id = before == null ? writer.newId() : before.id();
        List<Long> spaces = new ArrayList<>(List.of(before != null && keepsRows ? before.storage() : writer.newId()));
        table.secondaryIndexes().forEach(index -> spaces.add(kept.computeIfAbsent(index.id(), _ -> writer.newId())));
        for (int index : table.references().guarded()) {
            spaces.add(old != null && keepsRows && old.references().guarded().contains(index)
                    ? old.guardSpaceOf(index)
                    : writer.newId());
        }
        List<Long> counters = new ArrayList<>(List.of(before == null ? writer.newId() : before.keyCounter()));
        table.fields().stream().filter(field -> field.sequence() != null)
                .forEach(field -> counters.add(kept.computeIfAbsent(field.id(), _ -> writer.newId())));
        if (Stream.concat(table.fields().stream().map(TableDefinition.Field::dialect),
                table.checks().stream().map(TableDefinition.Check::dialect))
                .anyMatch(dialect -> dialect != null && dialect.namesRegexRules())) {
            writer.require(FormatFeature.OWN_REGEX_RULES);
        }
        byte[] definition = DefinitionCodec.encode(table);
        EnumCommands.dependOnTypes(writer, table, id);
        // The storage sets the version, the owner and the grants.
        return new StoredTable(id, table.name(), 0, Principals.NO_ID, List.of(), spaces, counters, table.otherNames(),
                definition);
    }

    /** Returns a table with an exclusive lock, or null if it does not exist and that is no error. */
    private @Nullable TableDefinition locked(String name, boolean ifExists, int privileges) {
        StoredTable table = run.txn().tables(mount).find(name);
        if (table == null) {
            if (ifExists) {
                return null;
            }
            throw SqlState.UNDEFINED_TABLE.failure("table \"" + name + "\" does not exist");
        }
        return locked(table, privileges);
    }

    TableDefinition locked(StoredTable table, int privileges) {
        run.txn().tables(mount).require(table, privileges);
        run.lock(table);
        return defined(table);
    }

    static StoredTable storage(TableDefinition table) {
        return Objects.requireNonNull(table.stored()).table();
    }

    /** Locks all tables before it discards the rows of one, so that a restart has nothing to undo. */
    private List<TableDefinition> lockedToDiscard(List<RelationStatement.Name> names, boolean ifExists,
            int privileges) {
        List<TableDefinition> tables = names.stream().map(RelationStatement.Name::name).distinct().sorted()
                .map(name -> locked(name, ifExists, privileges)).filter(Objects::nonNull).toList();
        tables.forEach(this::requireRowsSeen);
        return tables;
    }

    /** Checks the transaction's earlier reads of a table. At READ COMMITTED each was current at its time, as in PostgreSQL. */
    private void requireRowsSeen(TableDefinition table) {
        if (!context.isReadCommitted()) {
            context.transaction.reads.requireCurrent(storage(table), run.txn().tables(mount));
        }
    }

    /** Returns whether an action discards values, or makes way for a copy of the table or of a column. */
    private static boolean discardsValues(Alteration action) {
        return action instanceof Alteration.DropColumn || action instanceof Alteration.RenameTable
                || action instanceof Alteration.RenameColumn
                || (action instanceof Alteration.SetType set && set.using() != null);
    }

    void drop(List<RelationStatement.Name> names, boolean ifExists, boolean cascades) {
        List<String> dropped = lockedToDiscard(names, ifExists, StoredTable.OWN).stream().map(TableDefinition::name)
                .toList();
        for (String name : dropped) {
            // An earlier table of the list may have taken a foreign key from this one.
            StoredTable table = Objects.requireNonNull(run.txn().tables(mount).find(name));
            ForeignKeyChanges keys = new ForeignKeyChanges(run, mount);
            keys.drop(defined(table), child -> cascades || dropped.contains(child));
            run.writer(mount).drop(table);
            keys.finish(this::withRowsOf);
        }
    }

    /** Returns some locked tables with all tables that refer to them. Without CASCADE, there must be no others. */
    private List<TableDefinition> withChildren(List<TableDefinition> named, boolean cascades) {
        List<TableDefinition> all = new ArrayList<>(named);
        Set<String> names = named.stream().map(TableDefinition::name).collect(Collectors.toCollection(HashSet::new));
        for (int i = 0; i < all.size(); i++) {
            TableDefinition parent = all.get(i);
            for (References.Incoming incoming : parent.references().incoming()) {
                if (!names.add(incoming.child())) {
                    continue;
                }
                if (!cascades) {
                    throw SqlState.NOT_SUPPORTED
                            .failure("cannot truncate table \"" + parent.label()
                                    + "\", because a foreign key of table \"" + incoming.child() + "\" refers to it")
                            .withHint("truncate both tables in one statement, or add CASCADE");
                }
                StoredTable child = run.txn().tables(mount).forConstraints().find(incoming.child());
                if (child == null || defined(child).references().outgoing().stream()
                        .noneMatch(key -> key.parentName().equals(parent.name()))) {
                    throw LinkedTables.unrestored(parent, incoming.child());
                }
                all.add(locked(child, StoredTable.TRUNCATE));
                requireRowsSeen(all.getLast());
            }
        }
        return all;
    }

    void truncate(List<RelationStatement.Name> names, boolean restartsIdentity, boolean cascades) {
        for (TableDefinition old : withChildren(lockedToDiscard(names, false, StoredTable.TRUNCATE), cascades)) {
            TableDraft draft = TableDraft.of(old, plans, this::isTaken);
            if (restartsIdentity) {
                draft.restartAll();
            }
            StoredTable emptied = stored(draft.table(), old, false, draft.restarted());
            if (draft.restarted().isEmpty()) {
                run.writer(mount).truncate(emptied);
            } else {
                run.writer(mount).alter(emptied);
            }
        }
    }

    void alter(RelationStatement.AlterTable statement) {
        TableDefinition old = locked(statement.name().name(), statement.ifExists(), StoredTable.OWN);
        if (old == null) {
            return;
        }
        if (statement.alterations().stream().anyMatch(TableCommands::discardsValues)) {
            requireRowsSeen(old);
        }
        TableDraft draft = TableDraft.of(old, plans, this::isTaken);
        List<Alteration> ofDefinition = statement.alterations().stream()
                .filter(alteration -> !(alteration instanceof Alteration.SetOwner)).toList();
        ofDefinition.forEach(draft::apply);
        TableDefinition table = ofDefinition.isEmpty() ? old : redefine(old, draft);
        for (Alteration alteration : statement.alterations()) {
            if (alteration instanceof Alteration.SetOwner owner) {
                new TableGrants(context, run).setOwner(storage(table), owner.user());
            }
        }
    }

    void create(RelationStatement.CreateIndex statement) {
        String name = statement.index().name();
        // An index that exists already must not wait for the table's writers.
        if (name == null || !statement.ifNotExists() || isNew(name, true)) {
            alter(new RelationStatement.AlterTable(statement.table(), false,
                    List.of(new Alteration.AddConstraint(statement.index()))));
        }
    }

    void rename(IndexStatement.Rename statement) {
        String name = TableDraft.lower(statement.name());
        TableDefinition table = StoredTables.findByOtherName(run.txn(), mount, name);
        if (table != null && table.indexes().stream().anyMatch(index -> index.name().equalsIgnoreCase(name))) {
            TableDraft draft = TableDraft.of(locked(storage(table), StoredTable.OWN), plans, this::isTaken);
            draft.renameIndex(name, statement.newName());
            redefine(table, draft);
        } else if (isTaken(name)) {
            throw notRenamable(name);
        } else if (!statement.ifExists()) {
            throw SqlState.UNDEFINED_TABLE.failure("index \"" + name + "\" does not exist");
        }
    }

    static SqlFailure notRenamable(String name) {
        return SqlState.NOT_SUPPORTED
                .failure("ALTER INDEX cannot rename \"" + name + "\", which is not an index of a permanent table");
    }

    void drop(IndexStatement.Drop statement) {
        for (String name : statement.names().stream().map(TableDraft::lower).distinct().toList()) {
            TableDefinition table = StoredTables.findByOtherName(run.txn(), mount, name);
            if (table != null && table.indexes().stream().anyMatch(index -> index.name().equalsIgnoreCase(name))) {
                TableDraft draft = TableDraft.of(locked(storage(table), StoredTable.OWN), plans, this::isTaken);
                draft.dropIndex(name, statement.cascades());
                redefine(table, draft);
            } else if (IndexDefinition.of(run.txn(), mount).stream()
                    .anyMatch(index -> index.name().equalsIgnoreCase(name))) {
                throw SqlState.NOT_SUPPORTED.failure("DROP INDEX cannot mix indexes of permanent and built-in tables;"
                        + " drop index \"" + name + "\" in a separate statement");
            } else if (isTaken(name)) {
                throw SqlState.WRONG_OBJECT_TYPE.failure("\"" + name + "\" is not an index");
            } else if (!statement.ifExists()) {
                throw SqlState.UNDEFINED_OBJECT.failure("index \"" + name + "\" does not exist");
            }
        }
    }

    /** Stores a draft, and brings the rows and indexes into line with it. */
    private TableDefinition redefine(TableDefinition old, TableDraft draft) {
        boolean keepsValues = draft.keepsRows(this::constant);
        TableDefinition drafted = draft.table();
        new SharedSequences(context, run).require(drafted, old);
        boolean rewrites = !keepsValues || keyId(old) != keyId(drafted);
        ForeignKeyChanges keys = new ForeignKeyChanges(run, mount);
        TableDefinition wanted = keys.redefine(old, drafted, draft.cascaded(), rewrites);
        List<TableDefinition.Check> checks = draft.unverifiedChecks(wanted);
        if (rewrites) {
            // The query is planned first, so that it reads the old key space.
            Prepared rows = plans.prepare(draft.rowsOf(old), List.of());
            if (!rows.parameters().isEmpty()) {
                throw SqlState.UNDEFINED_PARAMETER.failure("ALTER TABLE cannot have parameters");
            }
            plans.requirePrivileges(rows);
            TableDefinition table = defined(run.writer(mount).alter(stored(wanted, old, false, draft.restarted())));
            skipFirstValues(table, draft.called());
            changes.fill(run.of(rows.plan(), new Object[0]), run.txn(), table, true);
            run.verifyChecks(table, checks, TableDraft.qualified(table));
            keys.finish(this::withRowsOf);
            return table;
        }
        // The planner would trust the new definition, so the rows are checked under the old one.
        String rows = "(" + draft.rowsOf(old) + ") AS altered";
        run.verifyNotNull(wanted, draft.unverifiedColumns(), rows);
        run.verifyChecks(wanted, checks, rows);
        TableDefinition table = defined(run.writer(mount).alter(stored(wanted, old, true, draft.restarted())));
        skipFirstValues(table, draft.called());
        table.secondaryIndexes().stream().filter(index -> index.id() >= old.nextId())
                .forEach(index -> run.buildIndex(table, index));
        keys.buildGuards(old, table);
        keys.finish(this::withRowsOf);
        return table;
    }

    /** Changes the definition of a locked table. */
    TableDefinition alter(TableDefinition old, Consumer<TableDraft> change) {
        TableDraft draft = TableDraft.of(old, plans, this::isTaken);
        change.accept(draft);
        return redefine(old, draft);
    }

    /** Replaces the definition of a locked sequence or type. */
    TableDefinition replace(TableDefinition old, TableDefinition changed, Set<Integer> restarted) {
        return defined(run.writer(mount).alter(stored(changed, old, true, restarted)));
    }

    /** Uses up the first value of the new counters of the columns with these IDs. */
    void skipFirstValues(TableDefinition table, Set<Integer> ids) {
        for (int i = 0; i < table.fields().size(); i++) {
            if (table.fields().get(i).sequence() != null && ids.contains(table.fields().get(i).id())) {
                run.writer(mount).nextValues(storage(table), table.counterOf(i), 1);
            }
        }
    }

    private static int keyId(TableDefinition table) {
        TableDefinition.Index key = table.primaryKey();
        return key == null ? 0 : key.id();
    }

    private @Nullable String constant(Prepared query) {
        Object value = Objects.requireNonNull(run.firstRow(query))[0];
        return value == null ? null : DataTypes.of(query.columns().getFirst().type()).format(value, ZoneOffset.UTC);
    }
}
