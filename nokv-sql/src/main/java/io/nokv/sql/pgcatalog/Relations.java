package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.pgcatalog.Relation.Access;
import io.nokv.sql.pgcatalog.Relation.Attribute;
import io.nokv.sql.pgcatalog.Relation.Index;
import io.nokv.sql.pgcatalog.Relation.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/** The tables, views, indexes and constraints of one mount. Immutable. */
final class Relations {
    private static final long FIRST_OID = 16_400;
    /** The statements that a user's table supports. Its grants decide who may run them. */
    private static final Access OF_USERS_TABLE = new Access("arwdDx", "arwdDx", "arwdDx");
    /** The relations that every mount has. */
    private static final Relations BUILT_IN = builtIn();

    private final SearchPath path;
    private final UserTypes types;
    private final List<Relation> all;
    private final Map<Long, Relation> byOid = new HashMap<>();
    private final Map<String, Relation> byName = new HashMap<>();
    private final Map<Long, Constraint> constraints = new LinkedHashMap<>();
    private final Set<Long> indexed = new HashSet<>();

    private Relations(SearchPath path, UserTypes types, List<Relation> relations, List<Constraint> constraints) {
        this.path = path;
        this.types = types;
        all = List.copyOf(relations);
        for (Relation relation : relations) {
            byOid.put(relation.oid(), relation);
            byName.putIfAbsent(key(relation.schema(), relation.name()), relation);
            if (relation.index() != null) {
                indexed.add(relation.index().table().oid());
            }
        }
        constraints.forEach(constraint -> this.constraints.put(constraint.oid(), constraint));
    }

    /** Returns the built-in relations and those that users have defined. */
    static Relations with(SearchPath path, List<IndexDefinition> indexes, List<ViewDefinition> views,
            List<TableDefinition> tables,
            TempDefinitions temporary) {
        if (indexes.isEmpty() && views.isEmpty() && tables.isEmpty()
                && temporary.equals(TempDefinitions.NONE)) {
            return BUILT_IN;
        }
        // A contested hash becomes nobody's OID, so that expectedOid never names another relation.
        Set<Long> avoided = new HashSet<>();
        while (true) {
            Oids oids = new Oids(avoided);
            Relations relations = numbered(oids, path, indexes, views, tables, temporary);
            if (!avoided.addAll(oids.contested())) {
                return relations;
            }
        }
    }

    /** Returns the OID of a user's relation. After a collision of hashes, it is the OID of no relation. */
    static long expectedOid(Schema schema, String name) {
        return Oids.hash(key(schema, name));
    }

    /** Finds a built-in relation. The planner also has the tables of pg_catalog in the schema nokv. */
    static Optional<Relation> findBuiltIn(Schema schema, String name) {
        return BUILT_IN.find(schema == Schema.NOKV ? null : schema, name);
    }

    private static Relations numbered(Oids oids, SearchPath path, List<IndexDefinition> indexes,
            List<ViewDefinition> views, List<TableDefinition> tables, TempDefinitions temporary) {
        List<Relation> all = new ArrayList<>(BUILT_IN.all);
        List<Constraint> constraints = new ArrayList<>(BUILT_IN.constraints());
        for (IndexDefinition index : indexes) {
            Relation table = BUILT_IN.find(Schema.NOKV, index.table()).orElseThrow();
            List<String> columns = table.columns().stream().map(Attribute::name).toList();
            all.add(Relation.ofIndex(oids.next(index.name()), index.name(),
                    new Index(table, index.keys().stream().map(key -> columns.indexOf(key.column()) + 1).toList(),
                            false, false, index.ready(),
                            index.attribute() == null ? null : "name = " + Identifiers.literal(index.attribute()),
                            index.keys().stream().map(IndexDefinition.Key::descending).toList())));
        }
        views.forEach(view -> all.add(view(Schema.PUBLIC, view, oids)));
        temporary.views().values().forEach(view -> all.add(view(Schema.PG_TEMP, view, oids)));
        UserTypes types = new UserTypes(tables);
        tables.forEach(table -> addTable(Schema.PUBLIC, table, types, oids, all, constraints));
        addForeignKeys(all, oids, constraints);
        temporary.tables().values().forEach(table -> addTable(Schema.PG_TEMP, table, types, oids, all, constraints));
        return new Relations(path, types, all, constraints);
    }

    private static void addForeignKeys(List<Relation> all, Oids oids, List<Constraint> constraints) {
        Map<References.Incoming, Relation> referenced = new HashMap<>();
        for (Relation index : all) {
            TableDefinition parent = index.definition();
            if (parent != null && index.kind() == Kind.INDEX) {
                parent.references().incoming().stream()
                        .filter(incoming -> parent.index(incoming.index()).name().equals(index.name()))
                        .forEach(incoming -> referenced.put(incoming, index));
            }
        }
        for (Relation table : all) {
            TableDefinition child = table.definition();
            if (child != null && table.kind() == Kind.TABLE) {
                child.references().outgoing()
                        .forEach(key -> constraints.add(
                                Constraint.ofForeignKey(oids.next(key(table.schema(), child.name()) + " " + key.name()),
                                        table, key, referenced.get(References.Incoming.of(child.name(), key)))));
            }
        }
    }

    /** Adds a user's table with its indexes, sequences and constraints. */
    private static void addTable(Schema schema, TableDefinition table, UserTypes types, Oids oids, List<Relation> all,
            List<Constraint> constraints) {
        table.sequences().forEach(sequence -> all.add(new Relation(oids.next(key(schema, sequence.name())), schema,
                sequence.name(), Kind.SEQUENCE, null, List.of(), Access.NONE, null, table)));
        if (table.kind() != TableDefinition.Kind.TABLE) {
            return;
        }
        List<Attribute> columns = IntStream.range(0, table.columns().size())
                .mapToObj(i -> attribute(table.columns().get(i), table.fields().get(i), types)).toList();
        Relation relation = new Relation(oids.next(key(schema, table.name())), schema, table.label(), Kind.TABLE,
                table.comment().isEmpty() ? null : table.comment(), columns, OF_USERS_TABLE, null, table);
        all.add(relation);
        for (TableDefinition.Index each : table.indexes()) {
            Index index = new Index(relation, each.columns().stream().map(column -> column + 1).toList(),
                    each.primary(), each.unique(), true, PredicateText.of(table, each),
                    each.columns().stream().map(each.descending()::contains).toList());
            long oid = oids.next(key(schema, each.name()));
            all.add(Relation.ofIndex(oid, each.name(), index));
            if (each.constraint()) {
                constraints.add(Constraint.ofKey(oid, each.name(), index));
            }
        }
        for (TableDefinition.Check check : table.checks()) {
            constraints.add(
                    Constraint.ofCheck(oids.next(key(schema, table.name()) + " " + check.name()), relation, check));
        }
    }

    private static Attribute attribute(TableColumn column, TableDefinition.Field field, UserTypes types) {
        return new Attribute(field.label(), types.of(column),
                column.modifier(), column.nullable(),
                column.remarks().isEmpty() ? null : column.remarks(),
                field.identity() == TableDefinition.Identity.NONE ? field.initial() : null, field.identity(),
                field.sequence(), column.shown(""));
    }

    private static Relation view(Schema schema, ViewDefinition view, Oids oids) {
        return new Relation(
                oids.next(key(schema, view.name())), schema, view.label(), Kind.VIEW, null, view.columns().stream()
                        .map(column -> new Attribute(column.label(), CatalogType.of(column.type()), -1, true, null,
                                null, column))
                        .toList(),
                Access.READ_ONLY);
    }

    /** Returns the OID of a table of pg_catalog. */
    static long catalogOid(String table) {
        return BUILT_IN.find(Schema.PG_CATALOG, table).orElseThrow().oid();
    }

    UserTypes types() {
        return types;
    }

    List<Relation> all() {
        return all;
    }

    List<Relation> ofKind(Kind kind) {
        return all.stream().filter(relation -> relation.kind() == kind).toList();
    }

    Optional<Relation> find(long oid) {
        return Optional.ofNullable(byOid.get(oid));
    }

    /** Finds a relation by its name in any case. A null schema means the search path. */
    Optional<Relation> find(@Nullable Schema schema, String name) {
        return schema != null
                ? Optional.ofNullable(byName.get(key(schema, name)))
                : find(Schema.PG_TEMP, name).or(() -> find(Schema.PG_CATALOG, name))
                        .or(() -> find(Schema.PUBLIC, name).filter(_ -> !path.hidesTable(null, name)))
                        .or(() -> find(Schema.NOKV, name));
    }

    /** Passes each index with its definition to the action. */
    void forEachIndex(BiConsumer<Relation, Index> action) {
        for (Relation relation : all) {
            if (relation.index() != null) {
                action.accept(relation, relation.index());
            }
        }
    }

    Collection<Constraint> constraints() {
        return constraints.values();
    }

    Optional<Constraint> constraint(long oid) {
        return Optional.ofNullable(constraints.get(oid));
    }

    /** Returns the sequence of a serial or identity column. */
    Optional<Relation> sequenceOf(Relation table, Attribute column) {
        return Optional.ofNullable(column.sequence()).flatMap(sequence -> find(table.schema(), sequence.name()));
    }

    boolean hasIndex(Relation table) {
        return indexed.contains(table.oid());
    }

    /**
    * Returns whether the relation's unqualified name means it. A temporary table hides other relations of its name. No table of
    * {@code nokv} counts as visible, because object mappers take every visible table for their own.
    */
    boolean isVisible(Relation relation) {
        return relation.schema().isInSearchPath() && relation.schema() != Schema.NOKV
                && find(null, relation.name()).orElseThrow().schema() == relation.schema();
    }

    private static String key(Schema schema, String name) {
        return schema.label() + "." + name.toLowerCase(Locale.ROOT);
    }

    private static Relations builtIn() {
        List<Relation> all = new ArrayList<>();
        List<Constraint> constraints = new ArrayList<>();
        List<Schema> schemas = List.of(Schema.NOKV, Schema.ALL_MOUNTS);
        long oid = FIRST_OID;
        for (NamespaceTable table : NamespaceTable.values()) {
            for (Schema schema : schemas) {
                Relation relation = new Relation(oid, schema, table.tableName(), Kind.TABLE, table.remarks(),
                        attributes(TableColumn.ordinary(table.columns()), column -> initial(table, schema, column)),
                        access(table, schema));
                Index key = new Index(relation, IntStream.rangeClosed(1, table.keyColumns()).boxed().toList(), true,
                        true,
                        true, null);
                all.add(relation);
                all.add(Relation.ofIndex(oid + 1, table.tableName() + "_pk", key));
                constraints.add(Constraint.ofKey(oid + 1, table.tableName() + "_pk", key));
                oid = constraints.getLast().oid() + 1;
            }
        }
        for (TableFunction view : TableFunction.views()) {
            for (Schema schema : schemas) {
                all.add(new Relation(oid++, schema, view.name().toLowerCase(Locale.ROOT), Kind.VIEW, view.remarks(),
                        attributes(view.columns(), _ -> null), new Access("", "", "r")));
            }
        }
        for (SystemTable table : SystemTable.all()) {
            all.add(new Relation(table.oid(), Schema.named(table.schema()).orElseThrow(), table.name(),
                    table.isView() ? Kind.VIEW : Kind.TABLE, null, table.columns().stream()
                            .map(column -> new Attribute(column.name(), CatalogType.of(column.type()), -1, true, null,
                                    null,
                                    new Column(column.name(), "", column.type(), 0, 0, true, "")))
                            .toList(),
                    Access.READ_ONLY));
        }
        return new Relations(SearchPath.PUBLIC_FIRST, UserTypes.NONE, all, constraints);
    }

    private static List<Attribute> attributes(List<TableColumn> columns,
            Function<TableColumn, @Nullable String> initial) {
        return columns.stream().map(column -> new Attribute(column.name(), CatalogType.of(column.id()),
                column.modifier(), column.nullable(),
                column.remarks().isEmpty() ? null : column.remarks(), initial.apply(column), column.shown("")))
                .toList();
    }

    /** Returns a column's default. It is NULL where the server computes the value; mappers then omit the column from an INSERT. */
    private static @Nullable String initial(NamespaceTable table, Schema schema, TableColumn column) {
        if (!access(table, schema).superuser().contains("a")) {
            return null;
        }
        boolean creates = table == NamespaceTable.ENTRIES || table == NamespaceTable.FILES;
        return switch (column.name()) {
            case "mount" -> table == NamespaceTable.MOUNTS ? null : "CURRENT_CATALOG";
            case "path", "owner", "id", "value", "text" -> null;
            case "parent", "name" -> table == NamespaceTable.FILES ? "NULL" : null;
            case "inode" -> creates ? "NULL" : null;
            case "type" -> creates ? "'FILE'" : "NULL";
            case "scope", "directory" -> Long.toString(Namespace.ROOT_INODE);
            case "after_version" -> "0";
            case "atime" -> "CURRENT_TIMESTAMP";
            case "size", "uid", "gid", "limit_bytes", "limit_inodes" -> "0";
            default -> column.type() == SqlTypeName.TIMESTAMP && !column.nullable() ? "CURRENT_TIMESTAMP" : "NULL";
        };
    }

    private static Access access(NamespaceTable table, Schema schema) {
        String all = schema == Schema.ALL_MOUNTS ? "rwd" : "arwd";
        return switch (table) {
            case ENTRIES, FILES, DENTRIES, XATTRS -> new Access("r", all, all);
            case INODES -> new Access("r", "rw", "rw");
            case SESSIONS -> new Access("r", "rd", "rd");
            case MOUNTS, QUOTAS, OWNER_QUOTAS, JOURNALS -> new Access("r", "r", all);
            case CONSUMERS -> new Access("r", all, all);
            case SET_ASIDE_CHANGES -> new Access("r", "rwd", "rwd");
            default -> Access.READ_ONLY;
        };
    }
}
