package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.type.IntervalModifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * A row of pg_type.
 *
 * @param size in bytes; negative if it varies
 * @param element the OID of an array's elements; 0 for other types
 * @param array the OID of the array type with these elements; 0 if there is none
 */
record CatalogType(long oid, String name, String sqlName, int size, char category, long element, long array) {
    /** The difference between a type modifier and the length that it encodes. */
    static final int MODIFIER_OFFSET = 4;

    private static final List<CatalogType> ALL = list();
    private static final Map<Long, CatalogType> BY_OID = ALL.stream()
            .collect(Collectors.toUnmodifiableMap(CatalogType::oid, type -> type));
    private static final Map<String, String> ALIASES = Map.of("int", "int4", "decimal", "numeric", "float", "float8",
            "char", "bpchar", "char varying", "varchar");
    private static final Pattern WRITTEN = Pattern
            .compile("(?:\"?pg_catalog\"?\\.)?(\"[^\"]++\"|[\\w ]++)(?:\\([\\d, ]++\\))?([a-z ]*+)((?:\\[\\d*+])*+)");

    private static List<CatalogType> list() {
        List<CatalogType> all = new ArrayList<>();
        for (PostgresType type : PostgresType.values()) {
            String name = type.name().toLowerCase(Locale.ROOT);
            long element = type == PostgresType.INT2VECTOR
                    ? PostgresType.INT2.oid()
                    : type == PostgresType.OIDVECTOR ? PostgresType.OID.oid() : 0;
            all.add(new CatalogType(type.oid(), name, type.sqlName(), type.size(), type.category(), element,
                    type.array()));
            if (type.array() != 0) {
                all.add(new CatalogType(type.array(), "_" + name, type.sqlName() + "[]", -1, 'A', type.oid(), 0));
            }
        }
        return List.copyOf(all);
    }

    /** Returns an enum type, whose array type has the next OID. */
    static CatalogType ofEnum(long oid, String name) {
        return new CatalogType(oid, name, Identifiers.quote(name), Integer.BYTES, 'E', 0, oid + 1);
    }

    CatalogType arrayOfEnum() {
        return new CatalogType(array, "_" + name, sqlName + "[]", -1, 'A', oid, 0);
    }

    boolean isBuiltIn() {
        return BY_OID.containsKey(oid);
    }

    static List<CatalogType> all() {
        return ALL;
    }

    static Optional<CatalogType> find(long oid) {
        return Optional.ofNullable(BY_OID.get(oid));
    }

    static CatalogType get(String name) {
        return ALL.stream().filter(type -> type.name.equals(name)).findFirst().orElseThrow();
    }

    static CatalogType of(Column.Type type) {
        return get(PostgresType.nameOf(type));
    }

    static CatalogType of(SqlTypeName type) {
        return find(PostgresType.of(type).oid()).orElseThrow();
    }

    /** Finds a type by any of its names in SQL. A length or precision is ignored. */
    static Optional<CatalogType> parse(String text) {
        Matcher written = WRITTEN.matcher(text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s++", " "));
        if (!written.matches()) {
            return Optional.empty();
        }
        String words = (written.group(1).strip() + " " + written.group(2).strip()).strip();
        String name = ALIASES.getOrDefault(words, words.replace("\"", ""));
        return ALL.stream().filter(each -> each.name.equals(name) || each.sqlName.equals(name)).findFirst()
                .flatMap(type -> written.group(3).isEmpty() ? Optional.of(type) : find(type.array));
    }

    /** Returns the name with its length or precision, as {@code format_type} does. */
    String format(int modifier) {
        if (name.startsWith("_")) {
            return find(element).orElseThrow().format(modifier) + "[]";
        }
        int length = modifier - MODIFIER_OFFSET;
        return switch (name) {
            case "varchar", "bpchar" -> length < 0 ? sqlName : sqlName + "(" + length + ")";
            case "numeric" ->
                length < 0 ? sqlName : "numeric(" + (length >> 16) + "," + PostgresType.numericScale(length) + ")";
            case "interval" -> IntervalModifier.unpack(modifier).typeName();
            case "time", "timestamp", "timestamptz" ->
                modifier < 0 ? sqlName : sqlName.replaceFirst(" ", "(" + modifier + ") ");
            default -> sqlName;
        };
    }

    boolean isByValue() {
        return size > 0 && size <= Long.BYTES;
    }

    String alignment() {
        return switch (size) {
            case 1, 64, -2 -> "c";
            case 2 -> "s";
            case 8, 16 -> name.equals("uuid") ? "c" : "d";
            default -> "i";
        };
    }

    String storage() {
        return size == -1 ? "x" : "p";
    }

    /** Returns the OID of the default collation, or 0 for a type that has none. */
    long collation() {
        CatalogType scalar = element == 0 || !isBuiltIn() ? this : find(element).orElseThrow();
        return scalar.category == 'S' ? Oids.DEFAULT_COLLATION : 0;
    }
}
