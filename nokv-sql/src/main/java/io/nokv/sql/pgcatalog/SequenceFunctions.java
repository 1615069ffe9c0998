package io.nokv.sql.pgcatalog;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.TEXT;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.Sequence;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import io.nokv.sql.typing.Effect;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The functions that use sequences. They take the name of a sequence as text, and resolve it each time they run. */
public final class SequenceFunctions {
    /** A name in lower case. The schema is null if it is not qualified. */
    private record Name(@Nullable String schema, String name) {
        boolean mayBeTemporary() {
            return schema == null || schema.equals(TableDefinition.TEMP_SCHEMA);
        }

        boolean mayBeStored() {
            return schema == null || Catalog.isStoredSchema(schema);
        }
    }

    private SequenceFunctions() {}

    /** Returns the lower-case name in the argument of nextval, or null if its schema has no permanent sequences. */
    public static @Nullable String storedName(String written) {
        Name name = name(written, null);
        return name.mayBeStored() ? name.name : null;
    }

    /** Returns the view that a query reads in place of a permanent sequence. */
    public static ViewDefinition asView(String sequence) {
        String name = Identifiers.literal("public." + Identifiers.quote(sequence));
        return new ViewDefinition(sequence, List.of(),
                "SELECT pg_sequence_position(" + name
                        + ") AS \"last_value\", CAST(0 AS bigint) AS log_cnt, pg_sequence_last_value(" + name
                        + ") IS NOT NULL AS is_called",
                null);
    }

    private static SequenceDefinition.Position position(CatalogSnapshot catalog, String written) {
        Sequence sequence = sequence(catalog, written);
        return sequence instanceof TempSequence own
                ? new SequenceDefinition.Position(own.state().value(), own.state().isCalled())
                : ((StoredSequence) sequence).position();
    }

    static @Nullable Long lastValue(CatalogSnapshot catalog, String written) {
        SequenceDefinition.Position position = position(catalog, written);
        return position.isCalled() ? position.value() : null;
    }

    /** Returns the text of an expression that draws from a sequence. That of a permanent table is qualified, so that no temporary one can hide it. */
    public static String nextValueOf(String sequence, boolean temporary) {
        return "nextval(" + Identifiers.literal((temporary ? "" : "nokv.") + Identifiers.quote(sequence)) + ")";
    }

    static void register(CatalogFunctions into) {
        into.declaring(Effect.VOLATILE, Effect.CHANGE, Effect.POSTGRES_PLACEMENT).add("nextval", BIGINT, List.of(TEXT),
                (catalog, a) -> sequence(catalog, a.text(0)).next());
        into.add("pg_sequence_position", BIGINT, List.of(TEXT), (catalog, a) -> position(catalog, a.text(0)).value());
        into.add("pg_sequence_last_value", BIGINT, List.of(TEXT), (catalog, a) -> lastValue(catalog, a.text(0)));
        into.declaring(Effect.VOLATILE, Effect.PRIVILEGED_READ).add("currval", BIGINT, List.of(TEXT),
                (catalog, a) -> sequence(catalog, a.text(0)).current());
        for (List<Column.Type> parameters : List.of(List.of(TEXT, BIGINT), List.of(TEXT, BIGINT, BOOLEAN))) {
            into.declaring(Effect.VOLATILE, Effect.CHANGE, Effect.POSTGRES_PLACEMENT, Effect.SEQUENCE_ASSIGNMENT).add(
                    "setval", BIGINT, parameters,
                    (catalog, a) -> {
                        sequence(catalog, a.text(0)).set(a.number(1), a.count() < 3 || a.isTrue(2));
                        return a.number(1);
                    });
        }
    }

    private static Sequence sequence(CatalogSnapshot catalog, String written) {
        Execution execution = catalog.execution();
        return execution.memos().<Map<String, Sequence>>stateOf(Sequence.class, HashMap::new).computeIfAbsent(written,
                _ -> resolve(execution, written));
    }

    private static Sequence resolve(Execution execution, String written) {
        TempSchema schema = execution.terms().workspace().temporary();
        Name name = name(written, execution.mount());
        Sequence sequence = name.mayBeTemporary() ? schema.sequences().get(name.name()) : null;
        boolean isOther = name.mayBeTemporary() && schema.definitions().has(name.name());
        if (sequence == null && !isOther && name.mayBeStored()) {
            sequence = StoredSequence.find(execution, name.name());
            isOther = sequence == null
                    && StoredTables.find(execution.views().current(), execution.mount(), name.name()) != null;
        }
        if (sequence == null) {
            throw isOther
                    ? SqlState.WRONG_OBJECT_TYPE.failure("\"" + name.name() + "\" is not a sequence")
                    : SqlState.UNDEFINED_TABLE.failure("relation \"" + written + "\" does not exist");
        }
        return sequence;
    }

    /** @param mount the database with which the name may start, or null */
    private static Name name(String written, @Nullable String mount) {
        List<String> parts = Identifiers.split(written.toLowerCase(Locale.ROOT));
        if (parts.size() == 3 && Identifiers.split(written).getFirst().equals(mount)) {
            parts = parts.subList(1, 3);
        }
        return new Name(parts.size() == 1 ? null : String.join(".", parts.subList(0, parts.size() - 1)),
                parts.getLast());
    }
}
