package io.nokv.sql.change;

import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Executes statements about indexes. Each takes effect at once. */
public final class IndexChanges {
    private static final long FIRST_PAUSE_NANOS = 1_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 100_000_000L;

    private IndexChanges() {}

    /**
     * @param mount of the session
     * @param tick is called while an index is built; what it throws ends the wait, and the index is finished all the same
     */
    public static void apply(IndexStatement statement, LocalNamespace namespace, String mount, Scheduler scheduler,
            Runnable tick) {
        switch (statement) {
            case IndexStatement.Create s -> {
                String where = s.mount() == null ? mount : s.mount();
                String name = create(namespace, where, s.name(), "xattrs_" + s.column(), s.ifNotExists(),
                        free -> namespace.createIndex(where, free, XattrName.ofEscaped(s.attribute())));
                awaitReady(namespace, where, name, scheduler, tick);
            }
            case IndexStatement.CreateOnColumns s -> {
                String where = s.mount() == null ? mount : s.mount();
                String table = s.written().table().name();
                RelationStatement.IndexSpec spec = s.written().index();
                List<ColumnIndex.Key> keys = keys(s);
                String name = create(namespace, where, spec.name(), table + "_" + String.join("_", spec.columns()),
                        s.written().ifNotExists(), free -> namespace.columnIndexes().create(where, free, table, keys));
                awaitReady(namespace, where, name, scheduler, tick);
            }
            case IndexStatement.Rename _ -> throw new AssertionError(statement);
            case IndexStatement.Drop s -> {
                // The missing names come first, so that their error leaves the other indexes in place.
                Map<Boolean, List<String>> byPresence = s.names().stream().distinct()
                        .collect(Collectors.partitioningBy(name -> find(namespace, mount, name).isPresent()));
                Stream.concat(byPresence.get(false).stream(), byPresence.get(true).stream())
                        .forEach(name -> drop(namespace, mount, name, s.ifExists()));
            }
        }
    }

    private static List<ColumnIndex.Key> keys(IndexStatement.CreateOnColumns s) {
        RelationStatement.Name name = s.written().table();
        if (!Catalog.has(Objects.requireNonNullElse(name.schema(), Catalog.SCHEMA), name.name())) {
            throw SqlState.UNDEFINED_TABLE
                    .failure("table \"" + name.schema() + "." + name.name() + "\" does not exist");
        }
        NamespaceTable table = NamespaceTable.valueOf(name.name().toUpperCase(Locale.ROOT));
        List<ColumnIndex.Key> keys = new ArrayList<>();
        for (String column : s.written().index().columns()) {
            IndexedColumn indexed = IndexDefinition.indexedBy(column);
            if (table.column(column) < 0) {
                throw SqlState.UNDEFINED_COLUMN
                        .failure(
                                "column \"" + column + "\" does not exist in table " + name.name()
                                        + (indexed == null
                                                ? ""
                                                : "; create the index on the table \"files\""
                                                        + " instead"));
            }
            if (indexed == null || s.written().index().unique()) {
                throw IndexStatement.unsupported();
            }
            keys.add(new ColumnIndex.Key(indexed, s.descending().get(keys.size())));
        }
        return keys;
    }

    /**
     * Creates an index unless it exists, and returns its name.
     *
     * @param given null if the name is to be derived from {@code stem}
     */
    private static String create(LocalNamespace namespace, String mount, String given, String stem, boolean ifNotExists,
            Consumer<String> create) {
        for (int i = 0;; i++) {
            String name = given != null ? given : stem + "_idx" + (i == 0 ? "" : Integer.toString(i));
            if (find(namespace, mount, name).isEmpty()) {
                try {
                    create.accept(name);
                    return name;
                } catch (NamespaceException e) {
                    if (e.reason() != Reason.ALREADY_EXISTS) {
                        throw e;
                    }
                }
            }
            if (given != null && ifNotExists) {
                return name;
            }
            if (given != null) {
                throw SqlState.DUPLICATE_TABLE.failure("mount " + mount + " already has an index " + name);
            }
        }
    }

    private static Optional<IndexDefinition> find(LocalNamespace namespace, String mount, String name) {
        try (NamespaceView view = namespace.view(0)) {
            return IndexDefinition.of(view, mount).stream().filter(index -> index.name().equals(name)).findFirst();
        }
    }

    private static void awaitReady(LocalNamespace namespace, String mount, String name, Scheduler scheduler,
            Runnable tick) {
        long pause = FIRST_PAUSE_NANOS;
        while (!find(namespace, mount, name).orElseThrow(() -> new NamespaceException(Reason.INDEX_NOT_FOUND,
                "index " + name + " of mount " + mount + " was dropped while it was being built")).ready()) {
            tick.run();
            scheduler.pause(pause);
            pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        }
    }

    private static void drop(LocalNamespace namespace, String mount, String name, boolean ifExists) {
        try {
            if (find(namespace, mount, name).filter(index -> index.attribute() == null).isPresent()) {
                namespace.columnIndexes().drop(mount, name);
            } else {
                namespace.dropIndex(mount, name);
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.INDEX_NOT_FOUND || !ifExists) {
                throw e;
            }
        }
    }
}
