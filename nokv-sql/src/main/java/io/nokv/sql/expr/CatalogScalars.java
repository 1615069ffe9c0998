package io.nokv.sql.expr;

import io.nokv.sql.catalog.PostgresCatalog;
import io.nokv.sql.catalog.ServerSettings;
import io.nokv.sql.catalog.SettingValue;
import io.nokv.sql.catalog.ShownSchema;
import io.nokv.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Functions of PostgreSQL's catalog. Most take an OID, as a number or as a text, and give NULL for NULL. */
final class CatalogScalars {
    private static final String[] UNITS = {"bytes", "kB", "MB", "GB", "TB", "PB"};

    private CatalogScalars() {}

    static void all(BiConsumer<String, ScalarFunctions.Maker> into) {
        for (String name : List.of("PG_TYPE_IS_VISIBLE", "PG_FUNCTION_IS_VISIBLE", "PG_OPERATOR_IS_VISIBLE",
                "HAS_TABLE_PRIVILEGE", "HAS_SCHEMA_PRIVILEGE", "HAS_DATABASE_PRIVILEGE", "HAS_COLUMN_PRIVILEGE",
                "HAS_ANY_COLUMN_PRIVILEGE")) {
            // Rights are those to mounts; whoever has a session may ask for every table.
            into.accept(name, (_, _) -> (_, _) -> true);
        }
        for (String name : List.of("PG_RELATION_IS_PUBLISHABLE", "PG_IS_IN_RECOVERY", "PG_IS_OTHER_TEMP_SCHEMA")) {
            into.accept(name, (_, _) -> (_, _) -> false);
        }
        for (String name : List.of("SHOBJ_DESCRIPTION", "PG_GET_VIEWDEF", "PG_GET_TRIGGERDEF",
                "PG_GET_FUNCTION_RESULT", "PG_GET_FUNCTION_ARGUMENTS", "PG_GET_FUNCTION_IDENTITY_ARGUMENTS",
                "PG_GET_STATISTICSOBJDEF_COLUMNS", "PG_GET_PARTKEYDEF", "PG_TABLE_SIZE", "PG_TOTAL_RELATION_SIZE",
                "PG_RELATION_SIZE", "PG_INDEXES_SIZE", "PG_DATABASE_SIZE", "PG_STAT_GET_NUMSCANS")) {
            // Nothing that is known here.
            into.accept(name, (_, _) -> (_, _) -> null);
        }
        ofOid(into, "PG_TABLE_IS_VISIBLE", PostgresCatalog::isVisible);
        ofOid(into, "PG_GET_USERBYID", _ -> "nokv");
        ofOid(into, "PG_ENCODING_TO_CHAR", _ -> "UTF8");
        ofOid(into, "PG_GET_CONSTRAINTDEF", PostgresCatalog::definition);
        ofOid(into, "OBJ_DESCRIPTION", oid -> PostgresCatalog.remarks(oid, 0));
        of(into, "NOKV_CLASS_NAME", v -> PostgresCatalog.relationName(relation(v[0])));
        ofOid(into, "NOKV_TYPE_NAME", oid -> PostgresCatalog.typeName(oid, -1));
        ofOid(into, "NOKV_SCHEMA_NAME", PostgresCatalog::schemaOf);
        of(into, "PG_GET_INDEXDEF", v -> v.length > 1 && oid(v[1]) > 0
                ? PostgresCatalog.columnName(oid(v[0]), oid(v[1]))
                : PostgresCatalog.definition(oid(v[0])));
        of(into, "COL_DESCRIPTION", v -> PostgresCatalog.remarks(relation(v[0]), oid(v[1])));
        of(into, "FORMAT_TYPE",
                v -> PostgresCatalog.typeName(oid(v[0]), v.length < 2 || v[1] == null ? -1 : oid(v[1])));
        of(into, "PG_GET_EXPR", v -> v[0]);
        of(into, "TO_REGCLASS", v -> relation(v[0]));
        of(into, "TO_REGTYPE", v -> existing(PostgresCatalog.typeOid(v[0].toString()), "type", v[0]));
        of(into, "NOKV_PROCEDURE_NAME", v -> v[0].toString().replaceFirst("^pg_catalog\\.", ""));
        of(into, "QUOTE_IDENT", v -> quoted(v[0].toString()));
        of(into, "FORMAT", CatalogScalars::formatted);
        of(into, "PG_SIZE_PRETTY", v -> size(Values.whole(v[0])));
        into.accept(ShownSchema.NAME, (_, a) -> (row, frame) -> schema((String) a[0].eval(row, frame), frame));
        into.accept("CURRENT_SCHEMA", (_, _) -> (_, _) -> "nokv");
        into.accept("CURRENT_SCHEMAS", (_, _) -> (_, _) -> "{pg_catalog,nokv}");
        into.accept("CURRENT_DATABASE", (_, _) -> (_, frame) -> frame.mount());
        into.accept("PG_VERSION", (_, _) -> (_, _) -> "PostgreSQL " + PostgresCatalog.VERSION + " (NoKV "
                + PostgresScalars.VERSION + ")");
        into.accept(SettingValue.NAME, (_, a) -> (row, frame) -> setting((String) a[0].eval(row, frame), frame));
        into.accept("CURRENT_SETTING", (_, a) -> (row, frame) -> {
            Object name = a[0].eval(row, frame);
            if (name == null) {
                return null;
            }
            String value = setting(name.toString(), frame);
            if (value == null && !(a.length > 1 && Boolean.TRUE.equals(a[1].eval(row, frame)))) {
                throw SqlState.UNDEFINED_SETTING
                        .failure("unrecognized configuration parameter \"" + Casts.shorten(name.toString()) + "\"");
            }
            return value;
        });
    }

    /** Returns the session's value of a setting, or null for an unknown name. A JDBC session has the defaults and its own zone. */
    private static String setting(String name, Frame frame) {
        String value = frame.setting(name.toLowerCase(Locale.ROOT));
        if (value == null && name.equalsIgnoreCase("TimeZone")) {
            return frame.zone().getId().equals("Z") ? "UTC" : frame.zone().getId();
        }
        return value != null ? value : ServerSettings.find(name);
    }

    /** The name as the client has it: JDBC's metadata say NOKV, and PostgreSQL's catalog nokv. */
    static String schema(String name, Frame frame) {
        return frame.isOfPostgres() ? name.toLowerCase(Locale.ROOT) : name;
    }

    /** %s is a value, %I a name and %L a literal, each the next one. */
    private static String formatted(Object[] formatAndValues) {
        String format = formatAndValues[0].toString();
        StringBuilder out = new StringBuilder();
        int next = 1;
        for (int i = 0; i < format.length(); i++) {
            char c = format.charAt(i);
            if (c != '%') {
                out.append(c);
                continue;
            }
            char kind = ++i < format.length() ? format.charAt(i) : 0;
            if (kind == '%') {
                out.append(kind);
                continue;
            }
            if ("sIL".indexOf(kind) < 0 || next == formatAndValues.length) {
                throw SqlState.INVALID_PARAMETER.failure(next == formatAndValues.length
                        ? "too few arguments for format()"
                        : "format() knows %s, %I, %L and %%");
            }
            Object value = formatAndValues[next++];
            if (value == null && kind == 'I') {
                throw SqlState.NULL_NOT_ALLOWED.failure("null values cannot be formatted as an SQL identifier");
            }
            out.append(switch (kind) {
                case 'I' -> quoted(value.toString());
                case 'L' -> value == null ? "NULL" : "'" + value.toString().replace("'", "''") + "'";
                default -> value == null ? "" : value.toString();
            });
        }
        return out.toString();
    }

    private static void ofOid(BiConsumer<String, ScalarFunctions.Maker> into, String name, Function<Integer, ?> f) {
        of(into, name, v -> f.apply(oid(v[0])));
    }

    /** @param f is asked only when the first argument is not NULL */
    private static void of(BiConsumer<String, ScalarFunctions.Maker> into, String name, Function<Object[], ?> f) {
        into.accept(name, (_, a) -> (row, frame) -> {
            Object[] values = Arrays.stream(a).map(argument -> argument.eval(row, frame)).toArray();
            return values.length == 0 || values[0] == null ? null : f.apply(values);
        });
    }

    private static int oid(Object value) {
        return value instanceof Number number
                ? number.intValue()
                : (int) Casts.parseWhole(value == null ? "0" : value.toString(), "oid");
    }

    /** The OID of a table, which is given by that or by its name. */
    private static int relation(Object value) {
        return value instanceof String name && !name.matches("\\d+")
                ? existing(PostgresCatalog.relationOid(name), "relation", name)
                : oid(value);
    }

    private static Integer existing(Integer oid, String what, Object name) {
        if (oid == null) {
            throw (what.equals("type") ? SqlState.UNDEFINED_OBJECT : SqlState.UNDEFINED_TABLE)
                    .failure(what + " \"" + Casts.shorten(name.toString()) + "\" does not exist");
        }
        return oid;
    }

    private static String quoted(String name) {
        return name.matches("[a-z_][a-z0-9_$]*") ? name : "\"" + name.replace("\"", "\"\"") + "\"";
    }

    /** As PostgreSQL does: a larger unit from ten of it on. */
    private static String size(long bytes) {
        long size = bytes;
        int unit = 0;
        while (Math.abs(size) >= 10 * 1024 && unit < UNITS.length - 1) {
            size = (size + (size >= 0 ? 512 : -512)) / 1024;
            unit++;
        }
        return size + " " + UNITS[unit];
    }
}
