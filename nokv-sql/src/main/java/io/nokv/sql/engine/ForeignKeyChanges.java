package io.nokv.sql.engine;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.change.IndexBuilder;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.foreignkey.LinkedTables;
import io.nokv.sql.foreignkey.ParentCheck;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one table's new definition on foreign keys and on the tables at their other ends. Those tables are locked and get new versions, so the
 * change conflicts with their concurrent writers. Used once, inside {@link DefinitionRun#atomically}.
 */
final class ForeignKeyChanges {
    private final DefinitionRun run;
    private final String mount;
    private final TableWriter storage;
    /** The new definitions, by the names that the tables had before. */
    private final Map<String, TableDefinition> changed = new LinkedHashMap<>();
    /** The constraints whose rows must be checked. */
    private final Set<References.Incoming> unverified = new LinkedHashSet<>();
    private String ownName = "";

    ForeignKeyChanges(DefinitionRun run, String mount) {
        this.run = run;
        this.mount = mount;
        this.storage = run.txn().tables(mount).forConstraints();
    }

    /**
     * Returns a draft's table with its final foreign keys. The caller stores it, and then calls {@link #finish}.
     *
     * @param old null for a new table
     * @param cascaded the IDs of the dropped indexes whose foreign keys are dropped too
     * @param rewrites whether the table gets new rows and guards
     */
    TableDefinition redefine(@Nullable TableDefinition old, TableDefinition wanted, Set<Integer> cascaded,
            boolean rewrites) {
        ownName = old == null ? wanted.name() : old.name();
        changed.put(ownName, wanted);
        if (old != null) {
            old.references().outgoing().stream().filter(key -> wanted.references().find(key.id()) == null)
                    .forEach(this::unlink);
            List<ForeignKey> kept = wanted.references().outgoing();
            own().references().incoming().forEach(incoming -> updateChild(old, incoming, cascaded, rewrites));
            if (rewrites || !wanted.name().equals(ownName)) {
                kept.stream().filter(key -> key.parentIndex() != 0 && own().references().find(key.id()) != null)
                        .forEach(key -> updateParent(key, rewrites));
            }
        }
        wanted.references().outgoing().stream().filter(key -> key.parentIndex() == 0).forEach(this::link);
        return own();
    }

    /**
     * Removes the foreign keys from and to a table that is being dropped. The caller then calls {@link #finish}.
     *
     * @param mayDetach tests whether the child of a name may lose its constraint
     */
    void drop(TableDefinition table, Predicate<String> mayDetach) {
        ownName = table.name();
        changed.put(ownName, table);
        table.references().outgoing().forEach(this::unlink);
        for (References.Incoming incoming : own().references().incoming()) {
            if (!mayDetach.test(incoming.child())) {
                throw dependent("table " + table.label(), incoming);
            }
            if (constraintOf(incoming) != null) {
                replaceOutgoing(incoming.child(), incoming.constraint(), null);
            }
        }
    }

    private static SqlFailure dependent(String object, References.Incoming incoming) {
        return SqlState.DEPENDENT_OBJECTS
                .failure("cannot drop " + object + " because a foreign key of table " + incoming.child()
                        + " depends on it")
                .withHint("add CASCADE to drop the foreign key too");
    }

    private TableDefinition own() {
        return Objects.requireNonNull(changed.get(ownName));
    }

    private @Nullable TableDefinition stored(String name) {
        StoredTable table = storage.find(name);
        return table == null ? null : DefinitionCodec.decode(mount, table);
    }

    private @Nullable TableDefinition find(String name) {
        return changed.containsKey(name) ? changed.get(name) : stored(name);
    }

    /** Returns a table that will get a new version. */
    private TableDefinition edit(String name) {
        return changed.computeIfAbsent(name, _ -> {
            StoredTable table = Objects.requireNonNull(storage.find(name));
            run.lock(table);
            return DefinitionCodec.decode(mount, table);
        });
    }

    /** Returns the constraint of a child, or null if the child has not been restored. */
    private @Nullable ForeignKey constraintOf(References.Incoming incoming) {
        TableDefinition child = find(incoming.child());
        ForeignKey key = child == null ? null : child.references().find(incoming.constraint());
        return key != null && key.parentName().equals(ownName) ? key : null;
    }

    private boolean hasParent(ForeignKey key) {
        TableDefinition parent = find(key.parentName());
        return parent != null && parent.references().incoming().contains(References.Incoming.of(ownName, key));
    }

    private void replaceOutgoing(String child, int id, @Nullable ForeignKey next) {
        TableDefinition table = edit(child);
        References all = table.references();
        changed.put(child, table.with(
                new References(replaced(all.outgoing(), Objects.requireNonNull(all.find(id)), next), all.incoming())));
    }

    private void replaceIncoming(String parent, References.Incoming old, References.@Nullable Incoming next) {
        TableDefinition table = edit(parent);
        References all = table.references();
        changed.put(parent, table.with(new References(all.outgoing(), replaced(all.incoming(), old, next))));
    }

    /** Returns a list in which an item is replaced, or with null removed. The new item is appended if the old one is absent. */
    private static <T> List<T> replaced(List<T> items, T old, @Nullable T next) {
        List<T> result = new ArrayList<>(items);
        int position = items.contains(old) ? items.indexOf(old) : items.size();
        result.remove(old);
        if (next != null) {
            result.add(position, next);
        }
        return result;
    }

    private void link(ForeignKey written) {
        String parent = written.parentName().equals(own().name()) ? ownName : written.parentName();
        if (!parent.equals(ownName)) {
            run.txn().tables(mount).require(Objects.requireNonNull(storage.find(parent)), StoredTable.REFERENCES);
        }
        ForeignKey key = ForeignKeyResolver.resolve(written, edit(parent));
        ForeignKeyResolver.requireTypes(own(), key, edit(parent));
        References.Incoming incoming = References.Incoming.of(own().name(), key);
        replaceOutgoing(ownName, key.id(), key);
        replaceIncoming(parent, incoming, incoming);
        unverified.add(incoming);
    }

    private void unlink(ForeignKey key) {
        if (hasParent(key)) {
            replaceIncoming(key.parentName(), References.Incoming.of(ownName, key), null);
        }
    }

    private void updateParent(ForeignKey key, boolean rewrites) {
        if (!hasParent(key)) {
            throw LinkedTables.unrestored(own(), key.parentName());
        }
        References.Incoming renamed = References.Incoming.of(own().name(), key);
        replaceIncoming(key.parentName(), References.Incoming.of(ownName, key), renamed);
        if (rewrites) {
            ForeignKeyResolver.requireTypes(own(), Objects.requireNonNull(own().references().find(key.id())),
                    edit(key.parentName()));
            unverified.add(renamed);
        }
    }

    private void updateChild(TableDefinition old, References.Incoming incoming, Set<Integer> cascaded,
            boolean rewrites) {
        ForeignKey key = constraintOf(incoming);
        if (key == null) {
            throw LinkedTables.unrestored(old, incoming.child());
        }
        if (own().indexes().stream().noneMatch(index -> index.id() == incoming.index())) {
            if (!cascaded.contains(incoming.index())) {
                throw dependent("the key " + old.index(incoming.index()).name(), incoming);
            }
            replaceOutgoing(incoming.child(), key.id(), null);
            replaceIncoming(ownName, incoming, null);
            return;
        }
        Map<Integer, String> labels = own().fields().stream()
                .collect(Collectors.toMap(TableDefinition.Field::id, TableDefinition.Field::label));
        ForeignKey renamed = key.withParent(own().label(),
                key.positionsIn(old).stream()
                        .map(column -> Objects.requireNonNull(labels.get(old.fields().get(column).id()))).toList(),
                key.parentIndex());
        if (rewrites || !renamed.equals(key)) {
            replaceOutgoing(incoming.child(), key.id(), renamed);
        }
        if (rewrites) {
            ForeignKeyResolver.requireTypes(edit(incoming.child()), renamed, own());
            unverified.add(References.Incoming.of(edit(incoming.child()).name(), key));
        }
    }

    /**
     * Stores the other tables, and checks the rows of the new and rewritten constraints.
     *
     * @param placed assigns the key spaces of a table's old definition, which is its second argument, to the new one
     */
    void finish(BiFunction<TableDefinition, TableDefinition, StoredTable> placed) {
        changed.remove(ownName);
        changed.forEach((name, wanted) -> {
            TableDefinition old = Objects.requireNonNull(stored(name));
            buildGuards(old, DefinitionCodec.decode(mount, storage.alter(placed.apply(wanted, old))));
        });
        for (References.Incoming each : unverified) {
            TableDefinition child = Objects.requireNonNull(stored(each.child()));
            run.withExecution(execution -> ParentCheck.ofAllRows(new LinkedTables(execution, run.txn()), child,
                    Objects.requireNonNull(child.references().find(each.constraint()))));
        }
    }

    /** Creates the guards for the indexes that no foreign key referred to before. */
    void buildGuards(TableDefinition old, TableDefinition table) {
        for (int index : table.references().guarded()) {
            if (!old.references().guarded().contains(index)) {
                run.withExecution(
                        execution -> IndexBuilder.buildGuards(execution, run.txn(), table, table.index(index)));
            }
        }
    }
}
