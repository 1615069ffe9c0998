package io.nokv.sql.catalog;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.calcite.schema.Schema;
import org.apache.calcite.schema.Table;
import org.apache.calcite.schema.impl.AbstractSchema;
import org.apache.calcite.schema.lookup.LikePattern;
import org.apache.calcite.schema.lookup.Lookup;
import org.apache.calcite.schema.lookup.Named;
import org.jspecify.annotations.Nullable;

/** A schema whose tables never change. Calcite's own lookup lists all names again whenever it misses one. */
final class FixedSchema extends AbstractSchema {
    private final Map<String, Table> tables;
    private final Map<String, Named<Table>> ignoringCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Lookup<Table> lookup = new Lookup<>() {
        @Override
        public @Nullable Table get(String name) {
            return tables.get(name);
        }

        @Override
        public @Nullable Named<Table> getIgnoreCase(String name) {
            return ignoringCase.get(name);
        }

        @Override
        public Set<String> getNames(LikePattern pattern) {
            return tables.keySet().stream().filter(pattern.matcher()::apply).collect(Collectors.toSet());
        }
    };

    FixedSchema(Map<String, Table> tables) {
        this.tables = tables;
        tables.forEach((name, table) -> ignoringCase.put(name, new Named<>(name, table)));
    }

    @Override
    protected Map<String, Table> getTableMap() {
        return tables;
    }

    @Override
    public Lookup<Table> tables() {
        return lookup;
    }

    @Override
    public Lookup<? extends Schema> subSchemas() {
        return Lookup.empty();
    }
}
