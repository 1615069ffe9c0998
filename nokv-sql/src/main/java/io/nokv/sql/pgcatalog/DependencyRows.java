package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewCodec;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The system tables from which pg_dump learns which objects to dump, and in which order. It skips the built-in ones as members of an extension. */
final class DependencyRows {
    /** pg_dump takes an extension with an OID below 16384 for a part of the server. */
    static final long EXTENSION = 13_999;

    private DependencyRows() {}

    static void register(BiConsumer<String, SystemRows.Source> tables) {
        tables.accept("pg_extension", DependencyRows::extension);
        tables.accept("pg_depend", (catalog, rows) -> {
            memberships(catalog, rows);
            dependencies(catalog, rows);
        });
        tables.accept("pg_init_privs", DependencyRows::initialPrivileges);
    }

    private static void initialPrivileges(CatalogSnapshot catalog, SystemRows rows) {
        members(catalog).forEach(
                member -> rows.add().set("objoid", member.oid()).set("classoid", Relations.catalogOid("pg_class"))
                        .set("privtype", "e").set("initprivs", RelationRows.acl(catalog, member)));
    }

    /** Returns the built-in views and tables. */
    private static Stream<Relation> members(CatalogSnapshot catalog) {
        return catalog.relations().all().stream()
                .filter(relation -> (relation.schema() == Schema.NOKV || relation.schema() == Schema.ALL_MOUNTS)
                        && relation.definition() == null && catalog.storedView(relation) == null
                        && (relation.kind() == Relation.Kind.VIEW || relation.kind() == Relation.Kind.TABLE));
    }

    /** Lists the tables as the extension's configuration, so that {@code pg_dump --table} still dumps their rows. */
    private static void extension(CatalogSnapshot catalog, SystemRows rows) {
        List<Long> tables = members(catalog).filter(member -> member.kind() == Relation.Kind.TABLE).map(Relation::oid)
                .toList();
        rows.add().set("oid", EXTENSION).set("extname", "nokv").set("extowner", Oids.OWNER)
                .set("extnamespace", Schema.PG_CATALOG.oid()).set("extversion", "1.0").set("extconfig", tables)
                .set("extcondition", Collections.nCopies(tables.size(), ""));
    }

    private static void memberships(CatalogSnapshot catalog, SystemRows rows) {
        members(catalog).forEach(member -> add(rows, "pg_class", member.oid(), "pg_extension", EXTENSION, "e"));
        Routines.all().stream().filter(routine -> !routine.schema().isSystem())
                .forEach(routine -> add(rows, "pg_proc", routine.oid(), "pg_extension", EXTENSION, "e"));
        Stream.of(Schema.NOKV, Schema.ALL_MOUNTS)
                .forEach(schema -> add(rows, "pg_namespace", schema.oid(), "pg_extension", EXTENSION, "e"));
    }

    private static void dependencies(CatalogSnapshot catalog, SystemRows rows) {
        Relations relations = catalog.relations();
        for (Relation relation : relations.all()) {
            for (int i = 0; relation.kind() == Relation.Kind.TABLE && i < relation.columns().size(); i++) {
                Relation.Attribute column = relation.columns().get(i);
                int number = i + 1;
                relations.sequenceOf(relation, column)
                        .ifPresent(sequence -> add(rows, "pg_class", sequence.oid(), "pg_class", relation.oid(),
                                column.identity() == TableDefinition.Identity.NONE ? "a" : "i")
                                .set("refobjsubid", number));
                if (!column.type().isBuiltIn()) {
                    add(rows, "pg_class", relation.oid(), "pg_type", column.type().oid(), "n").set("objsubid", number);
                }
            }
            StoredView view = catalog.storedView(relation);
            if (view != null) {
                new DefinitionTexts(catalog).relations(ViewCodec.decode(view))
                        .forEach(name -> relations.find(relation.schema(), name)
                                .filter(used -> used.oid() != relation.oid())
                                .ifPresent(used -> add(rows, "pg_class", relation.oid(), "pg_class", used.oid(), "n")));
            }
        }
        RelationRows.forEachDefault(catalog, (oid, table, number) -> {
            Relation.Attribute column = table.columns().get(number - 1);
            catalog.names().parseExpression(Objects.requireNonNull(column.initial())).drawnSequences()
                    .forEach(name -> relations.find(table.schema(), name)
                            .ifPresent(sequence -> add(rows, "pg_attrdef", oid, "pg_class", sequence.oid(), "n")));
        });
    }

    private static SystemRows.Row add(SystemRows rows, String table, long oid, String referencedTable, long referenced,
            String type) {
        return rows.add().set("classid", Relations.catalogOid(table)).set("objid", oid)
                .set("refclassid", Relations.catalogOid(referencedTable)).set("refobjid", referenced)
                .set("deptype", type);
    }
}
