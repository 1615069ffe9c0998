package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.RowValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The function {@code pg_identify_object}, for the kinds of object that pg_depend lists. */
final class ObjectIdentities {
    private static final List<RowValue.Field> FIELDS = Stream.of("type", "schema", "name", "identity")
            .map(name -> new RowValue.Field(name, DataTypes.of(Column.Type.TEXT))).toList();

    private ObjectIdentities() {}

    static void register(CatalogFunctions into) {
        into.add("pg_identify_object", Column.Type.RECORD,
                List.of(Column.Type.OID, Column.Type.OID, Column.Type.INTEGER),
                (catalog, a) -> identify(catalog, a.number(0), a.number(1), a.number(2)));
    }

    private static RowValue row(String type, @Nullable String schema, @Nullable String name,
            @Nullable String identity) {
        return new RowValue(FIELDS, Arrays.asList(type, schema, name, identity));
    }

    private static RowValue inSchema(String type, Schema schema, String name) {
        return row(type, schema.label(), Identifiers.quote(name), schema.label() + "." + Identifiers.quote(name));
    }

    /** As in PostgreSQL, an object that does not exist has only its type. */
    private static RowValue missing(String type) {
        return row(type, null, null, null);
    }

    private static RowValue identify(CatalogSnapshot catalog, long classOid, long oid, long column) {
        Relations relations = catalog.relations();
        return switch (relations.find(classOid).filter(table -> table.schema() == Schema.PG_CATALOG).map(Relation::name)
                .orElse("")) {
            case "pg_class" ->
                relations.find(oid).flatMap(found -> relation(found, column)).orElse(missing("relation"));
            case "pg_type" -> CatalogType.find(oid).map(type -> row("type", "pg_catalog", type.name(), type.sqlName()))
                    .or(() -> relations.types().find(oid)
                            .map(type -> inSchema("type", Schema.PUBLIC, type.name())))
                    .orElse(missing("type"));
            case "pg_namespace" ->
                Schema.of(oid).map(schema -> row("schema", null, schema.label(), schema.label()))
                        .orElse(missing("schema"));
            case "pg_proc" -> Routines.find(oid).map(routine -> row("function", routine.schema().label(), null,
                    routine.schema().label() + "." + routine.signature())).orElse(missing("routine"));
            case "pg_extension" ->
                oid == DependencyRows.EXTENSION ? row("extension", null, "nokv", "nokv") : missing("extension");
            case "pg_attrdef" -> columnDefault(catalog, oid);
            default -> throw SqlState.NOT_SUPPORTED
                    .failure("pg_identify_object does not support the objects of the catalog with OID " + classOid);
        };
    }

    private static Optional<RowValue> relation(Relation relation, long column) {
        String type = relation.kind().name().toLowerCase(Locale.ROOT);
        return column == 0
                ? Optional.of(inSchema(type, relation.schema(), relation.name()))
                : relation.column(column).map(found -> row(type + " column", relation.schema().label(),
                        Identifiers.quote(relation.name()),
                        relation.qualifiedName() + "." + Identifiers.quote(found.name())));
    }

    private static RowValue columnDefault(CatalogSnapshot catalog, long oid) {
        List<String> columns = new ArrayList<>();
        RelationRows.forEachDefault(catalog, (each, table, number) -> {
            if (each == oid) {
                columns.add(table.qualifiedName() + "." + Identifiers.quote(table.columns().get(number - 1).name()));
            }
        });
        return row("default value", null, null, columns.isEmpty() ? null : "for " + columns.getFirst());
    }
}
