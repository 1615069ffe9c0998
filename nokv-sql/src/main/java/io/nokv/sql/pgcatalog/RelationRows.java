package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.pgcatalog.CatalogSnapshot.Role;
import io.nokv.sql.pgcatalog.CatalogSnapshot.TableGrant;
import io.nokv.sql.pgcatalog.Relation.Attribute;
import io.nokv.sql.pgcatalog.Relation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The tables of pg_catalog that describe schemas, relations, columns and keys. */
final class RelationRows {
    /** The flags of a descending column in {@code pg_index.indoption}. */
    private static final int DESC_NULLS_FIRST = 3;
    /** The OID of {@link Catalog#HIDDEN_RELATIONS}. It precedes those of the built-in tables. */
    private static final long HIDDEN_OID = 16_399;

    private RelationRows() {}

    static void register(BiConsumer<String, SystemRows.Source> tables) {
        tables.accept("pg_namespace", RelationRows::schemas);
        tables.accept("pg_class", RelationRows::classes);
        tables.accept("pg_attribute", RelationRows::attributes);
        tables.accept("pg_attrdef", RelationRows::defaults);
        tables.accept("pg_index", RelationRows::indexes);
        tables.accept("pg_constraint", RelationRows::constraints);

        tables.accept("pg_description", RelationRows::descriptions);
        tables.accept("pg_tables", RelationRows::tables);
        tables.accept("pg_views", RelationRows::views);
        tables.accept("pg_indexes", RelationRows::indexDefinitions);
        tables.accept("pg_stat_all_tables", (catalog, rows) -> tableStatistics(catalog, rows, true));
        tables.accept("pg_stat_user_tables", (catalog, rows) -> tableStatistics(catalog, rows, false));
        tables.accept("pg_statio_all_tables", (catalog, rows) -> tableStatistics(catalog, rows, true));
        tables.accept("pg_statio_user_tables", (catalog, rows) -> tableStatistics(catalog, rows, false));
        tables.accept("pg_stat_user_indexes", RelationRows::indexStatistics);
    }

    private static void schemas(CatalogSnapshot catalog, SystemRows rows) {
        for (Schema schema : catalog.schemas()) {
            SystemRows.Row row = rows.add().set("oid", schema.oid()).set("nspname", schema.label()).set("nspowner",
                    Oids.OWNER);
            if (schema == Schema.PUBLIC) {
                row.set("nspowner", Oids.DATABASE_OWNER).set("nspacl",
                        List.of("pg_database_owner=UC/pg_database_owner", "=U/pg_database_owner"));
            }
        }
    }

    private static void classes(CatalogSnapshot catalog, SystemRows rows) {
        for (Relation relation : catalog.relations().all()) {
            long method = switch (relation.kind()) {
                case TABLE -> Oids.HEAP;
                case INDEX -> Oids.BTREE;
                case VIEW, SEQUENCE -> 0;
            };
            TableDefinition table = relation.kind() == Kind.TABLE ? relation.definition() : null;
            rows.add().set("oid", relation.oid()).set("relname", relation.name())
                    .set("relnamespace", relation.schema().oid()).set("relowner", catalog.owner(relation).oid())
                    .set("relam", method)
                    .set("relfilenode", method == 0 ? 0 : relation.oid()).set("reltuples", -1)
                    .set("relhasindex", catalog.relations().hasIndex(relation))
                    .set("relpersistence", relation.schema() == Schema.PG_TEMP ? "t" : "p")
                    .set("relkind", relation.kind().code()).set("relnatts", relation.columns().size())
                    .set("relispopulated", true).set("relreplident", relation.kind() == Kind.TABLE ? "d" : "n")
                    // psql and pg_dump look for foreign keys only in tables with triggers.
                    .set("relhastriggers", table != null && !table.references().isEmpty())
                    .set("relchecks", table == null ? 0 : table.checks().size()).set("relacl", acl(catalog, relation))
                    .set("reloptions", catalog.storedView(relation) == null ? null : List.of("security_invoker=true"));
        }
        // pg_dump makes this setting first. It resets search_path while it matches the patterns of its options.
        if ("off".equals(catalog.setting("synchronize_seqscans"))
                && catalog.names().hidesRelations(catalog.execution().views().current())) {
            rows.add().set("oid", HIDDEN_OID).set("relname", Catalog.HIDDEN_RELATIONS)
                    .set("relnamespace", Schema.PUBLIC.oid()).set("relowner", Oids.OWNER)
                    .set("relam", Oids.HEAP).set("relpersistence", "p").set("relkind", Kind.TABLE.code())
                    .set("relispopulated", true).set("relreplident", "d");
        }
    }

    /** Returns the privileges of the visible roles, or null for a relation that has no grants. */
    static @Nullable List<String> acl(CatalogSnapshot catalog, Relation relation) {
        boolean isSequence = relation.kind() == Kind.SEQUENCE;
        if (relation.schema().isSystem() || relation.schema() == Schema.PG_TEMP || relation.kind() == Kind.INDEX
                || (isSequence && Objects.requireNonNull(relation.definition()).kind() == TableDefinition.Kind.TABLE)) {
            return null;
        }
        StoredView view = catalog.storedView(relation);
        List<TableGrant> grants = new ArrayList<>(view == null ? catalog.grants(relation) : catalog.grants(view));
        if (view != null || relation.stored() != null) {
            if (grants.size() == 1) {
                return null;
            }
            // pg_dump would revoke the privileges that an owner has in PostgreSQL and lacks here.
            if (new DefinitionTexts(catalog).qualifies()) {
                grants.set(0, new TableGrant(catalog.owner(relation), "arwdDxt"));
            }
        }
        return grants.stream().map(grant -> (grant.grantee() == null ? "" : aclName(grant.grantee())) + "="
                + (isSequence
                        ? grant.letters().replaceAll("[^rw]", "") + (grant.letters().contains("a") ? "U" : "")
                        : grant.letters())
                + "/" + aclName(catalog.owner(relation))).toList();
    }

    private static String aclName(Role role) {
        return role.name().matches("\\w+") ? role.name() : "\"" + role.name().replace("\"", "\"\"") + "\"";
    }

    private static void attributes(CatalogSnapshot catalog, SystemRows rows) {
        for (Relation relation : catalog.relations().all()) {
            int number = 0;
            for (Attribute column : relation.columns()) {
                CatalogType type = column.type();
                rows.add().set("attrelid", relation.oid()).set("attname", column.name()).set("atttypid", type.oid())
                        .set("attstattarget", -1).set("attlen", type.size()).set("attnum", ++number)
                        .set("attndims", type.element() == 0 ? 0 : 1).set("attcacheoff", -1)
                        .set("atttypmod", column.modifier()).set("attbyval", type.isByValue())
                        .set("attalign", type.alignment()).set("attstorage", type.storage())
                        .set("attnotnull", !column.nullable()).set("atthasdef", column.initial() != null)
                        .set("attislocal", true).set("attidentity", switch (column.identity()) {
                            case NONE -> "";
                            case BY_DEFAULT -> "d";
                            case ALWAYS -> "a";
                        })
                        .set("attcollation", type.collation());
            }
        }
    }

    /** A receiver of the OID of a default, with its table and the number of its column. */
    interface DefaultConsumer {
        void accept(long oid, Relation table, int number);
    }

    private static void defaults(CatalogSnapshot catalog, SystemRows rows) {
        forEachDefault(catalog,
                (oid, table, number) -> rows.add().set("oid", oid).set("adrelid", table.oid()).set("adnum", number)
                        .set("adbin", new DefinitionTexts(catalog).initial(table, table.columns().get(number - 1))));
    }

    static void forEachDefault(CatalogSnapshot catalog, DefaultConsumer action) {
        Oids oids = new Oids();
        for (Relation relation : catalog.relations().all()) {
            int number = 0;
            for (Attribute column : relation.columns()) {
                number++;
                if (column.initial() != null) {
                    action.accept(oids.next(relation.qualifiedName() + "." + column.name()), relation, number);
                }
            }
        }
    }

    private static void indexes(CatalogSnapshot catalog, SystemRows rows) {
        catalog.relations().forEachIndex((relation, index) -> {
            int count = index.keys().size();
            rows.add().set("indexrelid", relation.oid()).set("indrelid", index.table().oid())
                    .set("indnatts", count).set("indnkeyatts", count).set("indisunique", index.unique())
                    .set("indisprimary", index.primary()).set("indimmediate", true).set("indisvalid", index.valid())
                    .set("indisready", true).set("indislive", true).set("indkey", index.keys())
                    .set("indcollation", index.columns().stream().map(key -> key.type().collation()).toList())
                    .set("indclass",
                            index.columns().stream().map(key -> TypeRows.operatorClass(key.type())).toList())
                    .set("indoption", index.descending().stream().map(desc -> desc ? DESC_NULLS_FIRST : 0).toList())
                    .set("indpred", index.predicate());
        });
    }

    private static void constraints(CatalogSnapshot catalog, SystemRows rows) {
        for (Constraint constraint : catalog.relations().constraints()) {
            SystemRows.Row row = rows.add().set("oid", constraint.oid()).set("conname", constraint.name())
                    .set("connamespace", constraint.table().schema().oid()).set("contype", constraint.type().code())
                    .set("convalidated", true).set("conrelid", constraint.table().oid())
                    .set("conindid", constraint.indexOid()).set("confupdtype", " ").set("confdeltype", " ")
                    .set("confmatchtype", " ").set("conislocal", true)
                    .set("connoinherit", constraint.condition() == null)
                    .set("conkey", constraint.keys())
                    .set("conbin",
                            constraint.condition() == null
                                    ? null
                                    : new DefinitionTexts(catalog).expression(constraint.condition()))
                    .set("condeferrable", constraint.isDeferrable()).set("condeferred", constraint.isDeferred());
            Constraint.Reference reference = constraint.reference();
            if (reference != null) {
                ForeignKey.Rules rules = reference.key().rules();
                Relation parent = reference.parent();
                row.set("confrelid", parent == null ? 0 : parent.oid()).set("confkey", reference.keys())
                        .set("confupdtype", code(rules.onUpdate()))
                        .set("confdeltype", code(rules.onDelete())).set("confmatchtype", rules.matchFull() ? "f" : "s");
            }
        }
    }

    private static String code(ForeignKey.Action action) {
        return switch (action) {
            case NO_ACTION -> "a";
            case RESTRICT -> "r";
            case CASCADE -> "c";
            case SET_NULL -> "n";
        };
    }

    private static void descriptions(CatalogSnapshot catalog, SystemRows rows) {
        describe(rows, Schema.PUBLIC.oid(), Relations.catalogOid("pg_namespace"), 0, "standard public schema");
        long classes = Relations.catalogOid("pg_class");
        for (Relation relation : catalog.relations().all()) {
            describe(rows, relation.oid(), classes, 0, relation.remarks());
            int number = 0;
            for (Attribute column : relation.columns()) {
                describe(rows, relation.oid(), classes, ++number, column.remarks());
            }
        }
        for (Routine routine : Routines.all()) {
            describe(rows, routine.oid(), Relations.catalogOid("pg_proc"), 0, routine.remarks());
        }
    }

    private static void describe(SystemRows rows, long oid, long table, int column, @Nullable String remarks) {
        if (remarks != null) {
            rows.add().set("objoid", oid).set("classoid", table).set("objsubid", column).set("description", remarks);
        }
    }

    private static void tables(CatalogSnapshot catalog, SystemRows rows) {
        for (Relation table : catalog.relations().ofKind(Kind.TABLE)) {
            rows.add().set("schemaname", table.schema().label()).set("tablename", table.name())
                    .set("tableowner", catalog.owner(table).name())
                    .set("hasindexes", catalog.relations().hasIndex(table))
                    .set("hasrules", false).set("hastriggers", false).set("rowsecurity", false);
        }
    }

    private static void views(CatalogSnapshot catalog, SystemRows rows) {
        for (Relation view : catalog.relations().ofKind(Kind.VIEW)) {
            rows.add().set("schemaname", view.schema().label()).set("viewname", view.name())
                    .set("viewowner", catalog.owner(view).name())
                    .set("definition", new DefinitionTexts(catalog).query(view));
        }
    }

    private static void indexDefinitions(CatalogSnapshot catalog, SystemRows rows) {
        catalog.relations().forEachIndex((relation, index) -> {
            rows.add().set("schemaname", relation.schema().label()).set("tablename", index.table().name())
                    .set("indexname", relation.name()).set("indexdef", relation.indexDefinition(false));
        });
    }

    /** NoKV collects no statistics, so the counters are NULL. */
    private static void tableStatistics(CatalogSnapshot catalog, SystemRows rows, boolean withSystem) {
        for (Relation table : catalog.relations().ofKind(Kind.TABLE)) {
            if (withSystem || !table.schema().isSystem()) {
                rows.add().set("relid", table.oid()).set("schemaname", table.schema().label())
                        .set("relname", table.name());
            }
        }
    }

    private static void indexStatistics(CatalogSnapshot catalog, SystemRows rows) {
        catalog.relations().forEachIndex((relation, index) -> {
            rows.add().set("relid", index.table().oid()).set("indexrelid", relation.oid())
                    .set("schemaname", relation.schema().label()).set("relname", index.table().name())
                    .set("indexrelname", relation.name());
        });
    }
}
