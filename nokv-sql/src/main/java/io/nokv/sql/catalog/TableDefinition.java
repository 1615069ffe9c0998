package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.schema.TemporalTable;
import org.apache.calcite.schema.impl.AbstractTable;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a temporary or permanent table. Immutable. Names are matched without regard to case, and shown as they were quoted.
 *
 * @param name in lower case
 * @param label the name as the catalogs show it
 * @param comment the text of COMMENT ON TABLE, or empty; the comment of a column is its {@link TableColumn#remarks}
 * @param fields one for each of {@code columns}, in the same order
 * @param nextId the ID of the next column or index; IDs start at 1 and are never reused
 * @param stored null for a temporary table
 */
public record TableDefinition(String name, String label, String comment, List<TableColumn> columns,
        List<Field> fields, List<Index> indexes, List<Check> checks, OnCommit onCommit, int nextId,
        References references,
        @Nullable Stored stored) {
    /** The schema of temporary tables and views. */
    public static final String TEMP_SCHEMA = "pg_temp";
    public static final int MAX_COLUMNS = 1_600;
    /** The extra last column of {@link Form#NUMBERED}. */
    public static final String ROW_NUMBER = "nokv_row_number";

    /** The kinds of stored definitions. A sequence of its own or a type is stored as an empty table whose only column has a reserved name. */
    public enum Kind {
        TABLE, SEQUENCE, TYPE
    }

    /** The fate of a temporary table when a transaction commits. */
    public enum OnCommit {
        PRESERVE_ROWS, DELETE_ROWS, DROP
    }

    /** The kind of an identity column. A serial column has a sequence, but is not an identity column. */
    public enum Identity {
        NONE, BY_DEFAULT, ALWAYS
    }

    /** The storage of a permanent table. Two are equal if they have the same definition version, whatever their grants are. */
    public record Stored(String mount, StoredTable table) {
        /** Returns the ID that the table keeps for life. */
        public long id() {
            return table.id();
        }

        /** Returns the key space of the rows, which changes when TRUNCATE or ALTER TABLE replaces them. */
        public long storage() {
            return table.rowSpace();
        }

        /** Returns the counter that numbers the rows of a table without a primary key. */
        public long keyCounter() {
            return table.sequences().getFirst();
        }

        /** Returns whether {@code other} is this version of the table. */
        public boolean isVersionOf(@Nullable StoredTable other) {
            // A mount that is created again, or restored, can reuse the numbers.
            return other != null && other.id() == table.id() && other.version() == table.version()
                    && Arrays.equals(other.definition(), table.definition());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Stored that && mount.equals(that.mount) && isVersionOf(that.table);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(table.version());
        }
    }

    /**
     * The properties of a column other than its type.
     *
     * @param id identifies the column in stored rows
     * @param label the name as results and catalogs show it
     * @param initial the text of the default expression; a call of {@code nextval} if the column has a sequence
     * @param missing the value in rows that were stored before the column was added, in PostgreSQL's text form in UTC; null for NULL
     * @param sequence null unless it is a serial or identity column
     * @param dialect the dialect of {@code initial}; null for that of sessions
     */
    public record Field(int id, String label, @Nullable String initial, @Nullable String missing, Identity identity,
            @Nullable SequenceDefinition sequence, @Nullable Dialect dialect) {
        /** Creates a field whose default means the same in every dialect. */
        public Field(int id, String label, @Nullable String initial, @Nullable String missing, Identity identity,
                @Nullable SequenceDefinition sequence) {
            this(id, label, initial, missing, identity, sequence, null);
        }

        public Field withDefault(@Nullable String text, @Nullable Dialect ofText) {
            return new Field(id, label, text, missing, identity, sequence, ofText);
        }
    }

    /**
     * An index, or a PRIMARY KEY or UNIQUE constraint. A temporary table builds only the unique ones. The primary key of a permanent table orders its rows.
     *
     * @param name as the catalogs show it
     * @param columns positions in the table, from 0
     * @param descending those of the columns that were declared DESC; only the catalogs use them
     * @param constraint false if CREATE INDEX has made it
     * @param predicate null unless it is a partial index
     */
    public record Index(int id, String name, List<Integer> columns, List<Integer> descending, boolean unique,
            boolean primary, boolean constraint, @Nullable IndexPredicate predicate) {
        /** Creates an index of all rows. */
        public Index(int id, String name, List<Integer> columns, List<Integer> descending, boolean unique,
                boolean primary, boolean constraint) {
            this(id, name, columns, descending, unique, primary, constraint, null);
        }

        public boolean isPartial() {
            return predicate != null;
        }

        Index withPredicate(IndexPredicate condition) {
            return new Index(id, name, columns, descending, unique, primary, constraint, condition);
        }
    }

    /**
     * A CHECK constraint. A row violates it if the expression is false.
     *
     * @param name as the catalogs show it
     * @param expression its text, with unqualified column names; it may end in a line comment
     * @param columns the positions of the columns that it reads
    * @param dialect the dialect of its text; null for that of sessions, as before format 6
    */
    public record Check(String name, String expression, List<Integer> columns, @Nullable Dialect dialect) {}

    /** The ways in which a plan reads the table. Each has a schema in the planner's catalog. */
    public enum Form {
        ROWS(TEMP_SCHEMA),
        /** The rows with their IDs, by which they are changed and locked: numbers in a temporary table, and keys in a permanent one. */
        NUMBERED("nokv_numbered"),
        /** Only the row that RETURNING is evaluated for. */
        CURRENT("nokv_current"),
        /** The rows that a change in WITH has returned. Such a table exists only within its statement. */
        RETURNED("nokv_returned");

        private final String schema;

        Form(String schema) {
            this.schema = schema;
        }

        public String schema() {
            return schema;
        }

        /** Returns the schema that has this form of a table. A statement can use a temporary table and several permanent ones of the same name. */
        public String schema(TableDefinition table) {
            return table.stored == null
                    ? schema
                    : "nokv_" + name().toLowerCase(Locale.ROOT) + "_" + table.stored.table.version();
        }
    }

    public List<String> columnNames() {
        String[] names = new String[columns.size()];
        Arrays.setAll(names, i -> columns.get(i).name());
        return List.of(names);
    }

    public List<Index> uniqueIndexes() {
        return indexes.stream().filter(Index::unique).toList();
    }

    /** Returns the unique indexes whose keys are unique among all rows. */
    public List<Index> uniqueKeys() {
        return indexes.stream().filter(index -> index.unique && !index.isPartial()).toList();
    }

    public boolean hasPartialIndex() {
        return indexes.stream().anyMatch(Index::isPartial);
    }

    /** Returns the primary key, or null if the table has none. */
    public @Nullable Index primaryKey() {
        for (Index index : indexes) {
            if (index.primary) {
                return index;
            }
        }
        return null;
    }

    /** Returns the indexes that have a key space of their own, in the order of {@link StoredTable#spaces}. */
    public List<Index> secondaryIndexes() {
        List<Index> secondary = new ArrayList<>(indexes);
        secondary.removeIf(Index::primary);
        return secondary;
    }

    /** Returns the key space of a permanent table's index. That of the primary key holds the rows. */
    public long spaceOf(Index index) {
        return Objects.requireNonNull(stored).table.spaces().get(1 + secondaryIndexes().indexOf(index));
    }

    /** Returns the index with an ID, which must exist. */
    public Index index(int id) {
        return indexes.stream().filter(index -> index.id == id).findFirst().orElseThrow();
    }

    /** Returns the key space with the guards of an index that a foreign key refers to. */
    public long guardSpaceOf(int index) {
        return Objects.requireNonNull(stored).table.spaces()
                .get(1 + secondaryIndexes().size() + references.guarded().indexOf(index));
    }

    /** Returns the number of key spaces that the table needs. */
    public int spaceCount() {
        return 1 + secondaryIndexes().size() + references.guarded().size();
    }

    /** Returns the definition with other foreign keys. Its key spaces fit them only after it has been stored. */
    public TableDefinition with(References others) {
        return new TableDefinition(name, label, comment, columns, fields, indexes, checks, onCommit, nextId, others,
                stored);
    }

    /** Returns the counter of a permanent table's serial or identity column. */
    public long counterOf(int column) {
        int before = (int) fields.stream().limit(column).filter(field -> field.sequence != null).count();
        return Objects.requireNonNull(stored).table.sequences().get(1 + before);
    }

    /** Returns the sequences of the serial and identity columns. */
    public List<SequenceDefinition> sequences() {
        return fields.stream().map(Field::sequence).filter(Objects::nonNull).toList();
    }

    /** Returns the lower-case names of the indexes and sequences, which no other relation can have. */
    public List<String> otherNames() {
        return Stream.concat(indexes.stream().map(Index::name), sequences().stream().map(SequenceDefinition::name))
                .filter(_ -> kind() == Kind.TABLE).map(each -> each.toLowerCase(Locale.ROOT)).toList();
    }

    public boolean isTemporary() {
        return stored == null;
    }

    /** Returns the text of each default expression, by column name. */
    public Map<String, String> defaults() {
        Map<String, String> defaults = new TreeMap<>();
        for (int i = 0; i < fields.size(); i++) {
            String initial = fields.get(i).initial;
            if (initial != null) {
                defaults.put(columns.get(i).name(), initial);
            }
        }
        return defaults;
    }

    /** Returns the names of the identity columns that a statement cannot assign. */
    public Set<String> generatedAlways() {
        return IntStream.range(0, fields.size()).filter(i -> fields.get(i).identity == Identity.ALWAYS)
                .mapToObj(i -> columns.get(i).name()).collect(Collectors.toSet());
    }

    /** Creates a temporary table without defaults and constraints. */
    private static TableDefinition plain(String name, List<TableColumn> columns, OnCommit onCommit) {
        List<Field> fields = IntStream.range(0, columns.size())
                .mapToObj(i -> new Field(i + 1, columns.get(i).name(), null, null, Identity.NONE, null)).toList();
        return new TableDefinition(name, name, "", columns, fields, List.of(), List.of(), onCommit, columns.size() + 1,
                References.NONE, null);
    }

    /** Returns the definition that stores a sequence which no column owns. */
    public static TableDefinition ofSequence(SequenceDefinition sequence, Column.Type type) {
        return holding(sequence.name(), TableColumn.of(ROW_NUMBER, type, 0, 0, true), sequence);
    }

    /** Returns the definition that stores an enum type. */
    public static TableDefinition ofEnum(EnumType type) {
        return holding(type.name(), TableColumn.of(ROW_NUMBER, Column.Type.ENUM, 0, 0, true).withEnum(type), null);
    }

    private static TableDefinition holding(String label, TableColumn column, @Nullable SequenceDefinition sequence) {
        return new TableDefinition(label.toLowerCase(Locale.ROOT), label, "", List.of(column),
                List.of(new Field(1, ROW_NUMBER, null, null, Identity.NONE, sequence)), List.of(), List.of(),
                OnCommit.PRESERVE_ROWS, 2, References.NONE, null);
    }

    public Kind kind() {
        return !fields.getFirst().label.equals(ROW_NUMBER)
                ? Kind.TABLE
                : fields.getFirst().sequence != null ? Kind.SEQUENCE : Kind.TYPE;
    }

    /** Fails with 42809 for a sequence or a type. */
    public TableDefinition requireTable() {
        if (kind() != Kind.TABLE) {
            throw SqlState.WRONG_OBJECT_TYPE
                    .failure("\"" + label + "\" is a " + kind().name().toLowerCase(Locale.ROOT) + ", not a table");
        }
        return this;
    }

    /** Returns the position of the column that has a sequence with a lower-case name, or -1. */
    public int columnOfSequence(String sequence) {
        return fields.stream().map(field -> field.sequence == null ? "" : field.sequence.name()).toList()
                .indexOf(sequence);
    }

    /** Returns the enum types of the columns. */
    public List<EnumType> enums() {
        return columns.stream().map(TableColumn::enumType).filter(Objects::nonNull).distinct().toList();
    }

    /** Returns the texts of the defaults and checks. */
    public Stream<String> expressions() {
        return Stream.concat(defaults().values().stream(), checks.stream().map(Check::expression));
    }

    public TableDefinition with(List<TableColumn> newColumns, List<Field> newFields, List<Check> newChecks) {
        return new TableDefinition(name, label, comment, newColumns, newFields, indexes, newChecks, onCommit, nextId,
                references, stored);
    }

    /** Returns the definition as that of a temporary table, over which any session can plan. */
    public TableDefinition withoutStorage() {
        return new TableDefinition(name, label, comment, columns, fields, indexes, checks, onCommit, nextId, references,
                null);
    }

    /** One form of a table in the planner's catalog. */
    public static final class Relation extends AbstractTable implements TemporalTable {
        private final TableDefinition table;
        private final Form form;

        /** The exact types of the columns, if a query has produced them. */
        private final @Nullable List<RelDataType> computed;

        Relation(TableDefinition table, Form form, @Nullable List<RelDataType> computed) {
            this.table = table;
            this.form = form;
            this.computed = computed;
        }

        /** Creates the table for the result of a change in WITH. */
        public static Relation returned(String name, List<RelDataType> types) {
            List<TableColumn> columns = IntStream.range(0, types.size())
                    .mapToObj(i -> TableColumn.of("nokv_" + i, Column.Type.NULL, 0, 0, true)).toList();
            return new Relation(plain(name, columns, OnCommit.DROP), Form.RETURNED, types);
        }

        public TableDefinition table() {
            return table;
        }

        /** Returns the same table in another form. */
        public Relation as(Form other) {
            return new Relation(table, other, null);
        }

        public Form form() {
            return form;
        }

        @Override
        public String getSysStartFieldName() {
            return "version";
        }

        @Override
        public String getSysEndFieldName() {
            return "version";
        }

        @Override
        public RelDataType getRowType(RelDataTypeFactory types) {
            if (computed != null) {
                return types.createStructType(computed, table.columnNames());
            }
            RelDataTypeFactory.Builder row = types.builder();
            for (int i = 0; i < table.columns.size(); i++) {
                row.add(table.fields.get(i).label, table.columns.get(i).type(types));
            }
            if (form == Form.NUMBERED) {
                row.add(ROW_NUMBER, table.isTemporary() ? SqlTypeName.INTEGER : SqlTypeName.VARBINARY);
            }
            return row.build();
        }
    }
}
