package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.PostgresType;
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
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/** The tables, views and indexes of one mount. Immutable. */
final class Relations {
    private static final long FIRST_OID = 16_400;
    /** The relations that every mount has. */
    private static final Relations BUILT_IN = new Relations(builtIn());

    private final List<Relation> all;
    private final Map<Long, Relation> byOid = new HashMap<>();
    private final Map<String, Relation> byName = new HashMap<>();

    private Relations(List<Relation> all) {
        this.all = List.copyOf(all);
        for (Relation relation : all) {
            byOid.put(relation.oid(), relation);
            byName.putIfAbsent(key(relation.schema(), relation.name()), relation);
        }
    }

    /** Returns the built-in relations and those that users have defined. */
    static Relations with(List<IndexDefinition> indexes, List<ViewDefinition> views, TempDefinitions temporary) {
        if (indexes.isEmpty() && views.isEmpty() && temporary.equals(TempDefinitions.NONE)) {
            return BUILT_IN;
        }
        List<Relation> all = new ArrayList<>(BUILT_IN.all);
        Oids oids = new Oids();
        for (IndexDefinition index : indexes) {
            Relation table = BUILT_IN.find(Schema.NOKV, index.table()).orElseThrow();
            List<String> columns = table.columns().stream().map(Attribute::name).toList();
            all.add(Relation.ofIndex(oids.next(index.name()), index.name(),
                    new Index(table, index.keys().stream().map(key -> columns.indexOf(key.column()) + 1).toList(),
                            false, false, index.ready(),
                            index.attribute() == null ? null : "name = " + Identifiers.literal(index.attribute()),
                            index.keys().stream().map(IndexDefinition.Key::descending).toList())));
        }
        views.forEach(view -> all.add(view(Schema.NOKV, view, oids)));
        temporary.views().values().forEach(view -> all.add(view(Schema.PG_TEMP, view, oids)));
        for (TableDefinition table : temporary.tables().values()) {
            Relation relation = new Relation(oids.next(key(Schema.PG_TEMP, table.name())), Schema.PG_TEMP, table.name(),
                    Kind.TABLE, null,
                    attributes(table.columns(), column -> table.defaults().get(column.name())),
                    new Access("arwd", "arwd", "arwd"), null);
            all.add(relation);
            table.indexes().forEach(
                    index -> all.add(Relation.ofIndex(oids.next(key(Schema.PG_TEMP, index.name())), index.name(),
                            new Index(relation, index.columns().stream().map(column -> column + 1).toList(),
                                    index.primary(),
                                    index.unique(), true, null))));
        }
        return new Relations(all);
    }

    private static Relation view(Schema schema, ViewDefinition view, Oids oids) {
        return new Relation(
                oids.next(key(schema, view.name())), schema, view.name(), Kind.VIEW, null, view.columns().stream()
                        .map(column -> new Attribute(column.label(), CatalogType.of(column.type()), -1, true, null,
                                null))
                        .toList(),
                Access.READ_ONLY, null);
    }

    /** Returns the OID of a table of pg_catalog. */
    static long catalogOid(String table) {
        return BUILT_IN.find(Schema.PG_CATALOG, table).orElseThrow().oid();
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
                : find(Schema.PG_TEMP, name).or(() -> find(Schema.PG_CATALOG, name)).or(() -> find(Schema.NOKV, name));
    }

    /** Passes each index with its definition to the action. */
    void forEachIndex(BiConsumer<Relation, Index> action) {
        for (Relation relation : all) {
            if (relation.index() != null) {
                action.accept(relation, relation.index());
            }
        }
    }

    /** Returns the indexes of the primary keys. */
    List<Relation> primaryKeys() {
        return all.stream().filter(relation -> relation.index() != null && relation.index().primary()).toList();
    }

    boolean hasIndex(Relation table) {
        return all.stream().anyMatch(each -> each.index() != null && each.index().table().oid() == table.oid());
    }

    private static String key(Schema schema, String name) {
        return schema.label() + "." + name.toLowerCase(Locale.ROOT);
    }

    private static List<Relation> builtIn() {
        List<Relation> all = new ArrayList<>();
        List<Schema> schemas = List.of(Schema.NOKV, Schema.ALL_MOUNTS);
        long oid = FIRST_OID;
        for (NamespaceTable table : NamespaceTable.values()) {
            for (Schema schema : schemas) {
                Relation relation = new Relation(oid, schema, table.tableName(), Kind.TABLE, table.remarks(),
                        attributes(TableColumn.ordinary(table.columns()), column -> initial(table, schema, column)),
                        access(table, schema),
                        null);
                Relation key = Relation.ofIndex(oid + 1, table.tableName() + "_pk", new Index(relation,
                        IntStream.rangeClosed(1, table.keyColumns()).boxed().toList(), true, true, true, null));
                all.add(relation);
                all.add(key);
                oid = key.constraintOid() + 1;
            }
        }
        for (TableFunction view : TableFunction.views()) {
            for (Schema schema : schemas) {
                all.add(new Relation(oid++, schema, view.name().toLowerCase(Locale.ROOT), Kind.VIEW, view.remarks(),
                        attributes(view.columns(), _ -> null), new Access("", "", "r"), null));
            }
        }
        for (SystemTable table : SystemTable.all()) {
            all.add(new Relation(table.oid(), Schema.named(table.schema()).orElseThrow(), table.name(),
                    table.isView() ? Kind.VIEW : Kind.TABLE, null, table.columns().stream()
                            .map(column -> new Attribute(column.name(), CatalogType.of(column.type()), -1, true, null,
                                    null))
                            .toList(),
                    Access.READ_ONLY, null));
        }
        return all;
    }

    private static List<Attribute> attributes(List<TableColumn> columns,
            Function<TableColumn, @Nullable String> initial) {
        return columns.stream().map(column -> new Attribute(column.name(), CatalogType.of(column.id()),
                PostgresType.modifier(column.id(), column.precision(), column.scale()), column.nullable(),
                column.remarks().isEmpty() ? null : column.remarks(), initial.apply(column))).toList();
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
