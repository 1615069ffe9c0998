package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.NamedType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.schema.impl.AbstractTable;
import org.jspecify.annotations.Nullable;

/** The definition of a table of pg_catalog or information_schema. Its columns and their types are those of PostgreSQL 15. */
public final class SystemTable extends AbstractTable {
    public static final String PG_CATALOG = "pg_catalog";
    public static final String INFORMATION_SCHEMA = "information_schema";

    private static final Map<String, SystemTable> BY_NAME = load();

    /** A column. */
    public record Field(String name, Column.Type type) {}

    private final long oid;
    private final String schema;
    private final String name;
    private final boolean view;
    private final List<Field> columns;
    private final Map<String, Integer> positions = new HashMap<>();

    private SystemTable(String[] words, Map<String, Column.Type> types) {
        oid = Long.parseLong(words[0]);
        schema = words[1].substring(0, words[1].indexOf('.'));
        name = words[1].substring(schema.length() + 1);
        view = words[2].equals("view");
        List<Field> fields = new ArrayList<>();
        for (int i = 3; i < words.length; i++) {
            String[] column = words[i].split(":", 2);
            positions.put(column[0], fields.size());
            fields.add(new Field(column[0], Objects.requireNonNull(types.get(column[1]), words[i])));
        }
        columns = List.copyOf(fields);
    }

    private static Map<String, SystemTable> load() {
        Map<String, Column.Type> types = new HashMap<>();
        for (Column.Type type : Column.Type.values()) {
            if (type != Column.Type.NULL && type == type.external()) {
                types.put(PostgresType.nameOf(type), type);
            }
        }
        Map<String, SystemTable> tables = new LinkedHashMap<>();
        try (InputStream in = Objects.requireNonNull(SystemTable.class.getResourceAsStream("system-tables.txt"))) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"))
                    .map(line -> new SystemTable(line.split(" ", -1), types))
                    .forEach(table -> tables.put(table.schema + "." + table.name, table));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tables;
    }

    public static List<SystemTable> all() {
        return List.copyOf(BY_NAME.values());
    }

    /** Finds a table by names in any case. A null schema means pg_catalog, which is always in the search path. */
    public static @Nullable SystemTable find(@Nullable String schema, String name) {
        return BY_NAME.get(((schema == null ? PG_CATALOG : schema) + "." + name).toLowerCase(Locale.ROOT));
    }

    public static SystemTable get(String schema, String name) {
        return Objects.requireNonNull(find(schema, name), name);
    }

    public long oid() {
        return oid;
    }

    public String schema() {
        return schema;
    }

    public String name() {
        return name;
    }

    public boolean isView() {
        return view;
    }

    public List<Field> columns() {
        return columns;
    }

    /** Returns the position of a column that exists. */
    public int indexOf(String column) {
        return Objects.requireNonNull(positions.get(column), column);
    }

    @Override
    public RelDataType getRowType(RelDataTypeFactory types) {
        RelDataTypeFactory.Builder row = types.builder();
        for (Field column : columns) {
            row.add(column.name, types.createTypeWithNullability(NamedType.of(types, column.type), true));
        }
        return row.build();
    }
}
