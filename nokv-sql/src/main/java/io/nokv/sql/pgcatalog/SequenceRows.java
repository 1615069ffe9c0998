package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableDefinition;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The row of one sequence in each system table that lists sequences. */
record SequenceRows(Relation relation, SequenceDefinition sequence, CatalogType type) {
    static void register(BiConsumer<String, SystemRows.Source> catalogs,
            BiConsumer<String, SystemRows.Source> standard) {
        catalogs.accept("pg_sequence", (catalog, rows) -> all(catalog).forEach(each -> each.addToTable(rows)));
        catalogs.accept("pg_sequences", (catalog, rows) -> all(catalog).forEach(each -> each.addToView(catalog, rows)));
        standard.accept("sequences",
                (catalog, rows) -> all(catalog).forEach(each -> each.addToStandardView(catalog, rows)));
    }

    private static Stream<SequenceRows> all(CatalogSnapshot catalog) {
        return catalog.relations().ofKind(Relation.Kind.SEQUENCE).stream().map(relation -> {
            TableDefinition holder = Objects.requireNonNull(relation.definition());
            int column = holder.columnOfSequence(relation.name());
            SequenceDefinition sequence = Objects.requireNonNull(holder.fields().get(column).sequence());
            return new SequenceRows(relation, sequence,
                    CatalogType.of(sequence.type(holder.columns().get(column).id())));
        });
    }

    private void addToTable(SystemRows rows) {
        rows.add().set("seqrelid", relation.oid()).set("seqtypid", type.oid()).set("seqstart", sequence.start())
                .set("seqincrement", sequence.increment()).set("seqmax", sequence.max()).set("seqmin", sequence.min())
                .set("seqcache", 1).set("seqcycle", sequence.cycles());
    }

    private void addToView(CatalogSnapshot catalog, SystemRows rows) {
        StoredTable stored = relation.stored();
        boolean mayRead = stored == null
                || (catalog.execution().views().current().tables(catalog.database()).privileges(stored)
                        & StoredTable.SELECT) != 0;
        rows.add().set("schemaname", relation.schema().label()).set("sequencename", relation.name())
                .set("sequenceowner", catalog.owner(relation).name()).set("data_type", type.oid())
                .set("start_value", sequence.start()).set("min_value", sequence.min()).set("max_value", sequence.max())
                .set("increment_by", sequence.increment()).set("cycle", sequence.cycles()).set("cache_size", 1)
                .set("last_value", mayRead ? SequenceFunctions.lastValue(catalog, relation.qualifiedName()) : null);
    }

    /** As in PostgreSQL, the view omits the sequences of identity columns. */
    private void addToStandardView(CatalogSnapshot catalog, SystemRows rows) {
        TableDefinition holder = Objects.requireNonNull(relation.definition());
        if (holder.fields().get(holder.columnOfSequence(relation.name())).identity() == TableDefinition.Identity.NONE) {
            rows.add().set("sequence_catalog", catalog.database())
                    .set("sequence_schema", catalog.standardName(relation.schema()))
                    .set("sequence_name", relation.name()).set("data_type", type.sqlName())
                    .set("numeric_precision", Byte.SIZE * type.size()).set("numeric_precision_radix", 2)
                    .set("numeric_scale", 0).set("start_value", Long.toString(sequence.start()))
                    .set("minimum_value", Long.toString(sequence.min()))
                    .set("maximum_value", Long.toString(sequence.max()))
                    .set("increment", Long.toString(sequence.increment()))
                    .set("cycle_option", sequence.cycles() ? "YES" : "NO");
        }
    }
}
