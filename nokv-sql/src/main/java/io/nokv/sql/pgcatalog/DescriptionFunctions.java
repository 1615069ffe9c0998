package io.nokv.sql.pgcatalog;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.NAME;
import static io.nokv.sql.api.Column.Type.OID;
import static io.nokv.sql.api.Column.Type.REGCLASS;
import static io.nokv.sql.api.Column.Type.REGNAMESPACE;
import static io.nokv.sql.api.Column.Type.REGPROC;
import static io.nokv.sql.api.Column.Type.REGPROCEDURE;
import static io.nokv.sql.api.Column.Type.REGROLE;
import static io.nokv.sql.api.Column.Type.REGTYPE;
import static io.nokv.sql.api.Column.Type.TEXT;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.pgcatalog.CatalogFunctions.Arguments;
import io.nokv.sql.pgcatalog.CatalogSnapshot.Role;
import io.nokv.sql.pgcatalog.Relation.Attribute;
import io.nokv.sql.unnest.SetFunctions;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions that describe catalog objects. As in PostgreSQL, most return NULL for an OID that names no such object. */
final class DescriptionFunctions {
    private DescriptionFunctions() {}

    static void register(CatalogFunctions into) {
        definitions(into);
        comments(into);
        visibility(into);
        sizes(into);
        absentObjects(into);
        for (Column.Type type : List.of(REGCLASS, REGTYPE, REGPROC, REGPROCEDURE, REGNAMESPACE, REGROLE)) {
            into.add("to_" + type.name().toLowerCase(Locale.ROOT), type, List.of(TEXT),
                    (catalog, a) -> CatalogNames.findVisible(type, a.text(0), catalog));
        }
        into.declaring().add("oidvectortypes", TEXT, List.of(Column.Type.OIDVECTOR), (_, a) -> a.elements(0).stream()
                .map(oid -> CatalogType.find(((Number) oid).longValue()).map(CatalogType::sqlName).orElse("???"))
                .collect(Collectors.joining(", ")));
        into.add("pg_get_userbyid", NAME, List.of(OID),
                (catalog, a) -> catalog.role(a.number(0)).map(Role::name).orElse("unknown (OID=" + a.number(0) + ")"));
        into.add("pg_encoding_to_char", NAME, List.of(INTEGER), (_, a) -> a.number(0) == Oids.UTF8 ? "UTF8" : "");
        into.add("pg_char_to_encoding", INTEGER, List.of(NAME),
                (_, a) -> a.text(0).matches("(?i)utf-?8|unicode") ? Oids.UTF8 : -1);
        options(into, "option_name", option -> option.split("=", 2)[0]);
        options(into, "option_value", option -> option.contains("=") ? option.split("=", 2)[1] : null);
        into.declaring().add("acldefault", Column.Type.TEXT_ARRAY, List.of(Column.Type.CHAR, OID),
                DescriptionFunctions::defaultAcl);
        into.add("pg_tablespace_location", TEXT, List.of(OID), (_, _) -> "");
    }

    /** Returns the privileges that PostgreSQL gives a new object of a kind, as the text of ACL items. */
    private static ArrayValue defaultAcl(CatalogSnapshot catalog, CatalogFunctions.Arguments a) {
        String kind = a.text(0);
        String ofOwner = switch (kind) {
            case "c" -> "";
            case "r" -> "arwdDxt";
            case "s" -> "rwU";
            case "d" -> "CTc";
            case "f" -> "X";
            case "L" -> "rw";
            case "n" -> "UC";
            case "p" -> "sA";
            case "t" -> "C";
            case "l", "F", "S", "T" -> "U";
            default -> throw SqlState.INVALID_PARAMETER.failure("unrecognized object type abbreviation: " + kind);
        };
        String ofPublic = kind.equals("d") ? "Tc" : "flT".contains(kind) ? ofOwner : "";
        String owner = catalog.role(a.number(1)).map(role -> Identifiers.quote(role.name()))
                .orElse(Long.toString(a.number(1)));
        return ArrayValue.of(DataTypes.of(TEXT), Stream.of("=" + ofPublic, owner + "=" + ofOwner)
                .filter(item -> !item.endsWith("=")).map(item -> item + "/" + owner).toList());
    }

    /** Registers a column of {@code pg_options_to_table}, which splits each option at its equals sign. */
    private static void options(CatalogFunctions into, String column, Function<String, @Nullable String> part) {
        into.add(SetFunctions.setOf("pg_options_to_table", column), Column.Type.TEXT_ARRAY,
                List.of(Column.Type.TEXT_ARRAY),
                (_, a) -> a.elements(0).stream().filter(Objects::nonNull).map(option -> part.apply((String) option))
                        .toList());
    }

    private static void definitions(CatalogFunctions into) {
        into.declaring().addNullable("format_type", TEXT, List.of(OID, INTEGER),
                (catalog, a) -> a.isNull(0) ? null : formatType(catalog, a));
        for (List<Column.Type> parameters : List.of(List.of(OID), List.of(OID, INTEGER, BOOLEAN))) {
            into.add("pg_get_indexdef", TEXT, parameters, DescriptionFunctions::indexDefinition);
        }
        for (List<Column.Type> parameters : List.of(List.of(OID), List.of(OID, BOOLEAN))) {
            into.add("pg_get_constraintdef", TEXT, parameters, DescriptionFunctions::constraintDefinition);
            into.add("pg_get_viewdef", TEXT, parameters,
                    (catalog, a) -> catalog.relations().find(a.number(0))
                            .map(new DefinitionTexts(catalog)::viewDefinition)
                            .orElse(null));
        }
        // The catalog stores expressions as SQL text.
        into.add("pg_get_expr", TEXT, List.of(TEXT, OID), (_, a) -> a.text(0));
        into.add("pg_get_expr", TEXT, List.of(TEXT, OID, BOOLEAN), (_, a) -> a.text(0));
        into.add("pg_get_function_result", TEXT, List.of(OID),
                (_, a) -> Routines.find(a.number(0)).map(Routine::resultText).orElse(null));
        for (String name : List.of("pg_get_function_arguments", "pg_get_function_identity_arguments")) {
            into.add(name, TEXT, List.of(OID),
                    (_, a) -> Routines.find(a.number(0)).map(Routine::argumentList).orElse(null));
        }
        into.add("pg_get_serial_sequence", TEXT, List.of(TEXT, TEXT), (catalog, a) -> {
            Relation table = catalog.relations().find(CatalogNames.require(REGCLASS, a.text(0), catalog)).orElseThrow();
            return catalog.relations().sequenceOf(table, requireColumn(table, a.text(1))).map(Relation::qualifiedName)
                    .orElse(null);
        });
    }

    /** Returns a column by its name. Fails with 42703 if the relation has no such column. */
    static Attribute requireColumn(Relation relation, String column) {
        return relation.columns().stream().filter(each -> each.name().equalsIgnoreCase(column)).findFirst()
                .orElseThrow(() -> SqlState.UNDEFINED_COLUMN
                        .failure("column \"" + column + "\" of relation \"" + relation.name() + "\" does not exist"));
    }

    private static String formatType(CatalogSnapshot catalog, Arguments a) {
        // Without a length, "character" would mean character(1).
        return CatalogType.find(a.number(0))
                .map(type -> a.isNull(1)
                        ? type.format(-1)
                        : type.format((int) a.number(1)).replaceFirst("^character(?=\\[|$)", "bpchar"))
                .or(() -> new DefinitionTexts(catalog).type(a.number(0))).orElse(a.number(0) == 0 ? "-" : "???");
    }

    private static @Nullable String indexDefinition(CatalogSnapshot catalog, Arguments a) {
        Relation index = catalog.relations().find(a.number(0)).orElse(null);
        if (index == null || index.index() == null) {
            return null;
        }
        if (a.count() == 1 || a.number(1) == 0) {
            return index.indexDefinition(a.count() > 1 && a.isTrue(2));
        }
        return index.column(a.number(1)).map(key -> Identifiers.quote(key.name())).orElse("");
    }

    private static @Nullable String constraintDefinition(CatalogSnapshot catalog, Arguments a) {
        return catalog.relations().constraint(a.number(0))
                .map(constraint -> constraint.definition(new DefinitionTexts(catalog), a.count() > 1 && a.isTrue(1),
                        new DefinitionTexts(catalog).qualifies() ? Relation::qualifiedName : Relation::shortName))
                .orElse(null);
    }

    private static void comments(CatalogFunctions into) {
        for (List<Column.Type> parameters : List.of(List.of(OID), List.of(OID, NAME))) {
            into.add("obj_description", TEXT, parameters, (catalog, a) -> {
                String table = a.count() == 1 ? "" : a.text(1);
                return catalog.relations().find(a.number(0)).filter(_ -> table.isEmpty() || table.equals("pg_class"))
                        .map(Relation::remarks)
                        .or(() -> Routines.find(a.number(0)).filter(_ -> table.isEmpty() || table.equals("pg_proc"))
                                .map(Routine::remarks))
                        .orElse(null);
            });
        }
        into.add("col_description", TEXT, List.of(OID, INTEGER),
                (catalog, a) -> catalog.relations().find(a.number(0)).flatMap(relation -> relation.column(a.number(1)))
                        .map(Attribute::remarks).orElse(null));
    }

    private static void visibility(CatalogFunctions into) {
        into.add("pg_table_is_visible", BOOLEAN, List.of(OID),
                (catalog, a) -> catalog.relations().find(a.number(0))
                        .map(catalog.relations()::isVisible).orElse(null));
        into.add("pg_type_is_visible", BOOLEAN, List.of(OID),
                (catalog, a) -> CatalogType.find(a.number(0)).or(() -> catalog.relations().types().find(a.number(0)))
                        .map(_ -> true).orElse(null));
        into.add("pg_function_is_visible", BOOLEAN, List.of(OID),
                (_, a) -> Routines.find(a.number(0)).map(_ -> true).orElse(null));
        // All objects of these kinds are in pg_catalog.
        for (String kind : List.of("operator", "opclass", "opfamily", "collation", "conversion", "statistics_obj",
                "ts_config", "ts_dict", "ts_parser", "ts_template")) {
            into.add("pg_" + kind + "_is_visible", BOOLEAN, List.of(OID), (_, _) -> true);
        }
    }

    private static void sizes(CatalogFunctions into) {
        for (String name : List.of("pg_relation_size", "pg_table_size")) {
            into.add(name, BIGINT, List.of(REGCLASS), (catalog, a) -> size(catalog, a.number(0), true, false));
        }
        into.add("pg_indexes_size", BIGINT, List.of(REGCLASS), (catalog, a) -> size(catalog, a.number(0), false, true));
        into.add("pg_total_relation_size", BIGINT, List.of(REGCLASS),
                (catalog, a) -> size(catalog, a.number(0), true, true));
    }

    /** Returns the bytes of a permanent table or its index. Returns null for other relations, and unless the user may read the table. */
    private static @Nullable Long size(CatalogSnapshot catalog, long oid, boolean ofItself, boolean ofIndexes) {
        Relation relation = catalog.relations().find(oid).orElse(null);
        StoredTable table = relation == null || relation.kind() == Relation.Kind.SEQUENCE ? null : relation.stored();
        if (relation == null || table == null) {
            return null;
        }
        TableReader reader = catalog.execution().views().current().tables(catalog.database());
        if ((reader.privileges(table) & StoredTable.SELECT) == 0) {
            return null;
        }
        TableReader.Size size = reader.size(table);
        if (relation.index() == null) {
            long ofRows = size.bytes().getFirst();
            return (ofItself ? ofRows : 0) + (ofIndexes ? size.totalBytes() - ofRows : 0);
        }
        // A primary key orders the rows themselves, and takes no space of its own.
        int position = Objects.requireNonNull(relation.definition()).secondaryIndexes().stream()
                .map(TableDefinition.Index::name).toList().indexOf(relation.name());
        return ofItself && position >= 0 ? size.bytes().get(1 + position) : 0;
    }

    /** Registers the functions about objects and figures that NoKV does not have, such as triggers and the sizes of databases. */
    private static void absentObjects(CatalogFunctions into) {
        CatalogFunctions.Body unknown = (_, _) -> null;
        for (String name : List.of("pg_get_triggerdef", "pg_get_ruledef")) {
            into.add(name, TEXT, List.of(OID), unknown);
            into.add(name, TEXT, List.of(OID, BOOLEAN), unknown);
        }
        for (String name : List.of("pg_get_functiondef", "pg_get_function_sqlbody", "pg_get_partkeydef",
                "pg_get_partition_constraintdef", "pg_get_statisticsobjdef", "pg_get_statisticsobjdef_columns")) {
            into.add(name, TEXT, List.of(OID), unknown);
        }
        into.add("pg_describe_object", TEXT, List.of(OID, OID, INTEGER), unknown);
        into.add("shobj_description", TEXT, List.of(OID, NAME), unknown);
        for (String name : List.of("pg_database_size", "pg_tablespace_size")) {
            into.add(name, BIGINT, List.of(OID), unknown);
            into.add(name, BIGINT, List.of(NAME), unknown);
        }
        into.add("pg_stat_get_numscans", BIGINT, List.of(OID), unknown);
        into.add(SetFunctions.setOf("pg_partition_ancestors"), Column.Type.OID_ARRAY, List.of(REGCLASS),
                (_, _) -> List.of());
        for (String column : List.of("name", "default_version", "comment")) {
            into.add(SetFunctions.setOf("pg_available_extensions", column), Column.Type.TEXT_ARRAY, List.of(),
                    (_, _) -> List.of());
        }
        into.add("pg_relation_is_publishable", BOOLEAN, List.of(REGCLASS), (_, _) -> false);
        into.add("pg_is_other_temp_schema", BOOLEAN, List.of(OID), (_, _) -> false);
        into.add("pg_my_temp_schema", OID, List.of(),
                (catalog, _) -> catalog.schemas().contains(Schema.PG_TEMP) ? Schema.PG_TEMP.oid() : 0L);
    }
}
