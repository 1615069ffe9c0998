package io.nokv.sql.pgcatalog;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.TEXT;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The functions that use temporary sequences. They take the name of a sequence as text, and resolve it each time they run. */
public final class SequenceFunctions {
    private SequenceFunctions() {}

    /** Returns the text of an expression that draws from a sequence. */
    public static String nextValueOf(String sequence) {
        return "nextval(" + Identifiers.literal(Identifiers.quote(sequence)) + ")";
    }

    static void register(CatalogFunctions into) {
        into.add("nextval", BIGINT, List.of(TEXT), (catalog, a) -> sequence(catalog, a.text(0)).next());
        into.add("currval", BIGINT, List.of(TEXT), (catalog, a) -> sequence(catalog, a.text(0)).current());
        for (List<Column.Type> parameters : List.of(List.of(TEXT, BIGINT), List.of(TEXT, BIGINT, BOOLEAN))) {
            into.add("setval", BIGINT, parameters, (catalog, a) -> {
                sequence(catalog, a.text(0)).set(a.number(1), a.count() < 3 || a.isTrue(2));
                return a.number(1);
            });
        }
    }

    /** Returns the name of the sequence that fills a column, or null. */
    static @Nullable String ofColumn(CatalogSnapshot catalog, String table, String column) {
        TempSchema schema = catalog.execution().terms().workspace().temporary();
        TableDefinition found = schema.definitions().tables().get(unqualified(table));
        return found == null
                ? null
                : schema.sequencesOf(found.name()).stream().map(each -> each.definition().name())
                        .filter(name -> nextValueOf(name).equals(found.defaults().get(column)))
                        .map(name -> TableDefinition.TEMP_SCHEMA + "." + Identifiers.quote(name)).findFirst().orElse(null);
    }

    private static TempSequence sequence(CatalogSnapshot catalog, String written) {
        TempSchema schema = catalog.execution().terms().workspace().temporary();
        String name = unqualified(written);
        TempSequence sequence = schema.sequences().get(name);
        if (sequence == null) {
            throw schema.definitions().has(name)
                    ? SqlState.WRONG_OBJECT_TYPE.failure("\"" + name + "\" is not a sequence")
                    : SqlState.UNDEFINED_TABLE.failure("relation \"" + written + "\" does not exist");
        }
        return sequence;
    }

    private static String unqualified(String written) {
        String name = written.strip().toLowerCase(Locale.ROOT);
        name = name.startsWith(TableDefinition.TEMP_SCHEMA + ".") ? name.substring(TableDefinition.TEMP_SCHEMA.length() + 1) : name;
        return name.length() > 1 && name.startsWith("\"") && name.endsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }
}
