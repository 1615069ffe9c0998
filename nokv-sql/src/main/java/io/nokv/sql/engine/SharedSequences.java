package io.nokv.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The dependencies of defaults on sequences that their columns do not own. Each method runs inside {@link DefinitionRun#atomically}. */
record SharedSequences(SessionContext context, DefinitionRun run) {
    private String mount() {
        return context.options().mount();
    }

    /**
     * Checks the sequences that the defaults of a table begin to use, and orders the statement and their DDL.
     *
     * @param old the previous definition, or null
     */
    void require(TableDefinition table, @Nullable TableDefinition old) {
        Set<String> names = drawnBy(table);
        names.removeIf(name -> table.columnOfSequence(name) >= 0
                || (old != null && (old.columnOfSequence(name) >= 0 || drawnBy(old).contains(name))));
        for (String name : names) {
            TableWriter writer = run.writer(mount());
            writer.require(FormatFeature.SHARED_SEQUENCES);
            StoredTable holder = TableCommands
                    .storage(SequenceCommands.holder(run.txn(), mount(), new RelationStatement.Name(null, name)));
            // The default runs with the privileges of each writer, so it must not give its author the values of another's sequence.
            if ((writer.privileges(holder) & (StoredTable.INSERT | StoredTable.UPDATE)) == 0) {
                throw SqlState.NOT_PERMITTED.failure("permission denied for sequence " + name);
            }
            run.dependOn(holder);
        }
    }

    private static Set<String> drawnBy(TableDefinition table) {
        return table.fields().stream().flatMap(field -> StoredText.sequencesOf(field.initial()).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns those of some lower-case names that are sequences. */
    Set<String> existing(Set<String> names) {
        TableWriter all = run.txn().tables(mount()).forConstraints();
        return names.stream().filter(name -> {
            StoredTable holder = all.findByOtherName(name);
            holder = holder != null ? holder : all.find(name);
            return holder != null && DefinitionCodec.decode(mount(), holder).columnOfSequence(name) >= 0;
        }).collect(Collectors.toSet());
    }

    /** Updates the defaults after a statement that may have renamed or dropped some of the sequences {@code before}. */
    void follow(Set<String> before, RelationChange change) {
        Set<String> gone = new HashSet<>(before);
        gone.removeAll(existing(before));
        if (gone.isEmpty()) {
            return;
        }
        for (StoredTable stored : run.txn().tables(mount()).forConstraints().list()) {
            TableDefinition table = mayName(stored, gone) ? DefinitionCodec.decode(mount(), stored) : null;
            if (table != null && !Collections.disjoint(drawnBy(table), gone)) {
                List<TableDefinition.Field> fields = table.fields().stream()
                        .map(field -> follow(table, field, gone, change)).toList();
                run.lock(stored);
                run.writer(mount()).forConstraints()
                        .alter(DefinitionCodec.replace(stored, table.with(table.columns(), fields, table.checks())));
            }
        }
    }

    /** Searches the encoded definition, because parsing the defaults of all tables would slow down each DROP TABLE. A default doubles the quotes in a name. */
    private static boolean mayName(StoredTable table, Set<String> sequences) {
        String text = new String(table.definition(), UTF_8);
        return sequences.stream().anyMatch(name -> text.contains(name.split("['\"]", -1)[0]));
    }

    private TableDefinition.Field follow(TableDefinition table, TableDefinition.Field field, Set<String> gone,
            RelationChange change) {
        List<String> lost = StoredText.sequencesOf(field.initial()).stream().filter(gone::contains).toList();
        if (lost.isEmpty()) {
            return field;
        }
        if (change.renames().keySet().containsAll(lost)) {
            return field.withDefault(StoredText.ofExpression(Objects.requireNonNull(field.initial()))
                    .withSequences(name -> change.renames().getOrDefault(name, name)), field.dialect());
        }
        String dependent = run.txn().tables(mount()).find(table.name()) == null
                ? "a default of another user's table"
                : "the default of column " + field.label() + " of table " + table.label();
        if (!change.cascades()) {
            throw SqlState.DEPENDENT_OBJECTS
                    .failure("cannot drop sequence " + lost.getFirst() + ", because " + dependent + " depends on it")
                    .withHint(
                            "use CASCADE to drop the default too, or keep the sequence with ALTER SEQUENCE ... OWNED BY");
        }
        context.state().notice("drop cascades to " + dependent);
        return new TableDefinition.Field(field.id(), field.label(), null, field.missing(), field.identity(),
                field.sequence(), null);
    }
}
