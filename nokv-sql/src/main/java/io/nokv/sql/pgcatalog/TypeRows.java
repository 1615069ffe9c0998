package io.nokv.sql.pgcatalog;

import io.nokv.sql.type.EnumValue;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The tables of pg_catalog that describe types, functions, collations and access methods. */
final class TypeRows {
    /** A B-tree operator class. */
    private record OperatorClass(long oid, long family, String type) {}

    /** The operator classes that have PostgreSQL's OIDs. */
    private static final List<OperatorClass> FIXED_CLASSES = List.of(new OperatorClass(1_978, 1_976, "int4"),
            new OperatorClass(3_124, 1_976, "int8"), new OperatorClass(3_126, 1_994, "text"),
            new OperatorClass(10_006, 428, "bytea"));
    /** Any other type's operator class has the type's OID plus this number. */
    private static final long FIRST_OTHER_CLASS = 20_000;

    private TypeRows() {}

    static void register(BiConsumer<String, SystemRows.Source> tables) {
        tables.accept("pg_type", (catalog, rows) -> {
            types(rows);
            userTypes(catalog, rows);
        });
        tables.accept("pg_enum", TypeRows::labels);
        tables.accept("pg_proc", (_, rows) -> functions(rows));
        tables.accept("pg_opclass", (_, rows) -> operatorClasses(rows));
        tables.accept("pg_collation", (_, rows) -> collations(rows));
        tables.accept("pg_am", (_, rows) -> {
            rows.add().set("oid", Oids.HEAP).set("amname", "heap").set("amtype", "t");
            rows.add().set("oid", Oids.BTREE).set("amname", "btree").set("amtype", "i");
        });
        tables.accept("pg_language", (_, rows) -> rows.add().set("oid", Oids.INTERNAL_LANGUAGE)
                .set("lanname", "internal").set("lanowner", Oids.OWNER));
    }

    private static void types(SystemRows rows) {
        for (CatalogType type : CatalogType.all()) {
            rows.add().set("oid", type.oid()).set("typname", type.name()).set("typnamespace", Schema.PG_CATALOG.oid())
                    .set("typowner", Oids.OWNER).set("typlen", type.size()).set("typbyval", type.isByValue())
                    .set("typtype", type.category() == 'P' || type.category() == 'X' ? "p" : "b")
                    .set("typcategory", String.valueOf(type.category())).set("typisdefined", true).set("typdelim", ",")
                    .set("typelem", type.element()).set("typarray", type.array())
                    .set("typinput", Routines.conversion(type, "in")).set("typoutput", Routines.conversion(type, "out"))
                    .set("typreceive", Routines.conversion(type, "recv"))
                    .set("typsend", Routines.conversion(type, "send")).set("typalign", type.alignment())
                    .set("typstorage", type.storage()).set("typtypmod", -1).set("typcollation", type.collation());
        }
    }

    private static void userTypes(CatalogSnapshot catalog, SystemRows rows) {
        catalog.relations().types().definitions().forEach((type, definition) -> {
            CatalogType wire = CatalogType.get(type.element() == 0 ? "text" : "_text");
            rows.add().set("oid", type.oid()).set("typname", type.name())
                    .set("typnamespace", Schema.PUBLIC.oid())
                    .set("typowner", catalog.owner(Objects.requireNonNull(definition.stored()).table().owner()).oid())
                    .set("typlen", type.size()).set("typbyval", type.isByValue())
                    .set("typtype", type.element() == 0 ? "e" : "b").set("typcategory", String.valueOf(type.category()))
                    .set("typisdefined", true).set("typdelim", ",")
                    .set("typelem", type.element()).set("typarray", type.array())
                    .set("typinput", Routines.conversion(wire, "in")).set("typoutput", Routines.conversion(wire, "out"))
                    .set("typreceive", Routines.conversion(wire, "recv"))
                    .set("typsend", Routines.conversion(wire, "send")).set("typalign", type.alignment())
                    .set("typstorage", type.storage()).set("typtypmod", -1);
        });
    }

    private static void labels(CatalogSnapshot catalog, SystemRows rows) {
        Oids oids = new Oids();
        catalog.relations().types().definitions().forEach((type, definition) -> {
            List<EnumValue> values = type.element() == 0 ? definition.enums().getFirst().values() : List.of();
            for (int i = 0; i < values.size(); i++) {
                rows.add().set("oid", oids.next(type.name() + " " + values.get(i).rank())).set("enumtypid", type.oid())
                        .set("enumsortorder", i + 1).set("enumlabel", values.get(i).label());
            }
        });
    }

    private static void functions(SystemRows rows) {
        for (Routine routine : Routines.all()) {
            List<Routine.Parameter> inputs = routine.parameters();
            List<Routine.Parameter> all = Stream.concat(inputs.stream(), routine.columns().stream()).toList();
            SystemRows.Row row = rows.add().set("oid", routine.oid()).set("proname", routine.name())
                    .set("pronamespace", routine.schema().oid()).set("proowner", Oids.OWNER)
                    .set("prolang", Oids.INTERNAL_LANGUAGE).set("procost", 1)
                    .set("prorows", routine.returnsSet() ? 1_000 : 0).set("prokind", "f")
                    .set("proretset", routine.returnsSet()).set("provolatile", routine.volatility())
                    .set("proparallel", "u").set("pronargs", inputs.size()).set("prorettype", routine.result().oid())
                    .set("proargtypes", typeOids(inputs)).set("prosrc", routine.name());
            if (all.stream().anyMatch(parameter -> !parameter.name().isEmpty())) {
                row.set("proargnames", all.stream().map(Routine.Parameter::name).toList());
            }
            if (routine.returnsSet()) {
                row.set("proallargtypes", typeOids(all)).set("proargmodes",
                        Stream.concat(Collections.nCopies(inputs.size(), "i").stream(),
                                Collections.nCopies(routine.columns().size(), "t").stream()).toList());
            }
        }
    }

    private static List<Long> typeOids(List<Routine.Parameter> parameters) {
        return parameters.stream().map(parameter -> parameter.type().oid()).toList();
    }

    /** Returns the OID of the operator class that orders a key column. */
    static long operatorClass(CatalogType type) {
        return classOf(type).oid;
    }

    private static OperatorClass classOf(CatalogType type) {
        String name = type.category() == 'S' || !type.isBuiltIn() ? "text" : type.name();
        long other = FIRST_OTHER_CLASS + type.oid();
        return FIXED_CLASSES.stream().filter(each -> each.type.equals(name)).findFirst()
                .orElseGet(() -> new OperatorClass(other, other, name));
    }

    private static void operatorClasses(SystemRows rows) {
        for (OperatorClass each : CatalogType.all().stream()
                .filter(type -> type.category() != 'P' && type.category() != 'X')
                .map(TypeRows::classOf).distinct().toList()) {
            rows.add().set("oid", each.oid).set("opcmethod", Oids.BTREE).set("opcname", each.type + "_ops")
                    .set("opcnamespace", Schema.PG_CATALOG.oid()).set("opcowner", Oids.OWNER)
                    .set("opcfamily", each.family).set("opcintype", CatalogType.get(each.type).oid())
                    .set("opcdefault", true);
        }
    }

    /** All three order by bytes. */
    private static void collations(SystemRows rows) {
        for (Map.Entry<String, Long> collation : List.of(Map.entry("default", Oids.DEFAULT_COLLATION),
                Map.entry("C", 950L), Map.entry("POSIX", 951L))) {
            String locale = collation.getKey().equals("default") ? null : collation.getKey();
            rows.add().set("oid", collation.getValue()).set("collname", collation.getKey())
                    .set("collnamespace", Schema.PG_CATALOG.oid()).set("collowner", Oids.OWNER)
                    .set("collprovider", locale == null ? "d" : "c").set("collisdeterministic", true)
                    .set("collencoding", -1).set("collcollate", locale).set("collctype", locale);
        }
    }
}
