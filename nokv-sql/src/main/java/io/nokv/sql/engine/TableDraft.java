package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Identity;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.ExpressionText;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.pgcatalog.SequenceFunctions;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a temporary or permanent table while CREATE or ALTER builds it. It also records what must happen to the existing rows. Used by one
 * thread.
 */
final class TableDraft {
    /** A column. */
    private static final class Field {
        final int id;
        TableColumn column;
        String label;
        @Nullable
        String initial;
        @Nullable
        Dialect dialect;
        @Nullable
        String missing;
        Identity identity = Identity.NONE;
        @Nullable
        SequenceDefinition sequence;
        /** The text of an expression over the old table that computes the value. */
        String source = "";
        /** Whether the existing rows are known to have no NULL. */
        boolean isFilled;
        /** Whether the existing rows lack the column, and must get its default. */
        boolean needsDefault;
        /** Reads the state of the sequence. Null if the draft has created or restarted it. */
        @Nullable
        Supplier<SequenceDefinition.Position> position;

        Field(int id, String label, TableColumn column) {
            this.id = id;
            this.label = label;
            this.column = column;
        }

        void setColumn(Column.Type type, int precision, int scale, boolean nullable) {
            EnumType labels = column.enumType();
            column = TableColumn.of(lower(label), type, precision, scale, nullable).withRemarks(column.remarks())
                    .withChar(column.isChar());
            if (type == Column.Type.ENUM) {
                column = column.withEnum(labels);
            }
        }

        void setNullable(boolean nullable) {
            setColumn(column.id(), column.precision(), column.scale(), nullable);
        }
    }

    private final SessionPlans plans;
    private final boolean temporary;
    private final TableDefinition.OnCommit onCommit;
    private final Predicate<String> isTaken;
    private final List<Field> fields = new ArrayList<>();
    private final ConstraintsDraft constraints;
    private final List<RelationStatement.Constraint> added = new ArrayList<>();
    private final List<String> newDefaults = new ArrayList<>();
    private final Set<Integer> restarted = new HashSet<>();
    private final Set<Integer> called = new HashSet<>();
    private String label;
    private String comment = "";
    private int nextId = 1;
    private boolean convertsRows;
    /** The table before the statement, or null for a new one. */
    private @Nullable TableDefinition before;
    private final Set<String> retypedChecks = new HashSet<>();

    /** @param isTaken tests whether another relation has a lower-case name */
    TableDraft(RelationStatement.NewTable table, TableDefinition.OnCommit onCommit, SessionPlans plans,
            Predicate<String> isTaken) {
        this.plans = plans;
        this.temporary = table.temporary();
        this.onCommit = onCommit;
        this.isTaken = isTaken;
        this.label = spelling(table.label());
        this.constraints = new ConstraintsDraft(this::isFree);
    }

    /** Returns a draft that equals a table. */
    static TableDraft of(TableDefinition table, SessionPlans plans, Predicate<String> isTaken) {
        Set<String> own = new HashSet<>(table.otherNames());
        own.add(table.name());
        TableDraft draft = new TableDraft(new RelationStatement.NewTable(table.label(), table.isTemporary(), false),
                table.onCommit(), plans, name -> !own.contains(name) && isTaken.test(name));
        draft.comment = table.comment();
        draft.nextId = table.nextId();
        draft.before = table;
        for (int i = 0; i < table.fields().size(); i++) {
            TableDefinition.Field old = table.fields().get(i);
            Field field = new Field(old.id(), old.label(), table.columns().get(i));
            field.initial = old.initial();
            field.dialect = old.dialect();
            field.missing = old.missing();
            field.identity = old.identity();
            field.sequence = old.sequence();
            int column = i;
            field.position = () -> plans.position(table, column);
            field.source = CopyStatement.quoted(old.label());
            field.isFilled = !field.column.nullable();
            draft.fields.add(field);
        }
        draft.constraints.addAll(table);
        return draft;
    }

    static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Temporary tables have always folded quoted names, and clients read their results by these names. */
    private String spelling(String name) {
        return temporary ? lower(name) : name;
    }

    /** Returns whether a new index or sequence can have a name. */
    private boolean isFree(String name) {
        return !name.equalsIgnoreCase(label) && !constraints.hasIndex(name) && fields.stream()
                .noneMatch(field -> field.sequence != null && field.sequence.name().equalsIgnoreCase(name))
                && !isTaken.test(lower(name));
    }

    /** Adds the columns and constraints of CREATE TABLE. */
    void add(RelationStatement.CreateTable statement) {
        if (statement.like() != null) {
            addLike(statement.like());
        }
        addColumns(statement.columns());
        added.addAll(statement.constraints());
    }

    /** Adds the columns of a query, without constraints. {@code names} rename the first ones. */
    void addResult(Prepared query, Object[] parameters, List<String> names) {
        Iterator<String> types = plans.declaredTypes(query, parameters).iterator();
        for (Column column : renamed(query.columns(), names)) {
            Field field = addField(column.label(), column);
            // Concurrent DDL can remove a column before the query is planned again.
            String declared = types.hasNext() ? types.next() : "";
            if (declared.isEmpty()) {
                field.setColumn(field.column.id(), 0, plans.columnRules().scale(column.type(), 0, ""), true);
            } else {
                setType(field, typesOf(List.of(ColumnRules.cast(null, declared))).getFirst(), declared);
            }
        }
    }

    /** Gives the first columns of a query new names, and checks that all names differ. */
    static List<Column> renamed(List<Column> columns, List<String> names) {
        if (names.size() > columns.size()) {
            throw SqlState.SYNTAX_ERROR
                    .failure(names.size() + " column names are specified, but the query returns fewer columns");
        }
        List<Column> renamed = new ArrayList<>(columns);
        for (int i = 0; i < names.size(); i++) {
            renamed.set(i, columns.get(i).withLabel(names.get(i)));
        }
        requireDistinct(renamed.stream().map(Column::label).toList());
        return renamed;
    }

    private static void requireDistinct(List<String> names) {
        Set<String> seen = new HashSet<>(Set.of(TableDefinition.ROW_NUMBER));
        for (String name : names) {
            if (!seen.add(lower(name))) {
                throw SqlState.DUPLICATE_COLUMN.failure("column \"" + name + "\" specified more than once");
            }
        }
    }

    private void addLike(RelationStatement.Like like) {
        String schema = like.table().schema() == null ? "" : CopyStatement.quoted(like.table().schema()) + ".";
        Prepared all = plans.prepare("SELECT * FROM " + schema + CopyStatement.quoted(like.table().name()), List.of());
        plans.requirePrivileges(all);
        all.columns().forEach(column -> addField(column.label(), column).setNullable(column.nullable()));
        TableDefinition model = plans.table(like.table());
        if (model == null) {
            return;
        }
        for (int i = 0; i < model.fields().size(); i++) {
            Field field = fields.get(i);
            if (model.columns().get(i).hasExactTimes() || model.columns().get(i).hasPackedModifier()
                    || model.columns().get(i).isChar()) {
                field.column = model.columns().get(i);
            }
            copyDefault(field, model, i, like);
            field.column = field.column.withRemarks(like.withComments() ? model.columns().get(i).remarks() : "");
        }
        added.addAll(ConstraintsDraft.copies(model, like));
    }

    private void copyDefault(Field field, TableDefinition model, int column, RelationStatement.Like like) {
        TableDefinition.Field original = model.fields().get(column);
        SequenceDefinition own = original.sequence();
        if (own != null && original.identity() != Identity.NONE && like.withIdentity()) {
            field.identity = original.identity();
            addSequence(field, own.restartedAt(own.start()));
        } else if (like.withDefaults()
                && (original.identity() == Identity.NONE || (temporary && model.isTemporary()))) {
            SequenceDefinition copy = plans.columnRules().unsharedSequence(plans, model, column, temporary);
            if (copy != null) {
                addSequence(field, copy);
            } else {
                setDefault(field, original.initial(),
                        Objects.requireNonNullElse(original.dialect(), Dialect.POSTGRESQL));
            }
        }
    }

    private void addColumns(List<RelationStatement.ColumnSpec> specs) {
        List<Column> types = specs.isEmpty()
                ? List.of()
                : typesOf(specs.stream().map(spec -> ColumnRules.cast(spec.dialect() == null ? spec.initial() : null,
                        spec.type())).toList());
        for (int i = 0; i < specs.size(); i++) {
            RelationStatement.ColumnSpec spec = specs.get(i);
            Field field = addField(spec.name(), types.get(i));
            setType(field, types.get(i), spec.type());
            field.setNullable(!spec.notNull());
            field.identity = spec.identity();
            if (spec.sequence() != null) {
                addSequence(field, spec.sequence());
            } else {
                setDefault(field, spec.initial(), spec.dialect());
            }
            field.source = ColumnRules.converted(field.initial, ColumnRules.storedType(spec.type(), field.column),
                    field.column.id());
            field.needsDefault = field.initial != null;
            added.addAll(spec.constraints());
        }
    }

    private Field addField(String name, Column type) {
        Field field = new Field(nextId++, spelling(name), TableColumn.of(name, Column.Type.TEXT, 0, 0, true));
        setType(field, type, "");
        fields.add(field);
        return field;
    }

    private void setType(Field field, Column type, String declared) {
        int scale = plans.columnRules().roundingModifier(field.label, type.type(), declared)
                .orElseGet(() -> plans.columnRules().scale(type.type(), type.scale(), declared));
        boolean bounded = type.type() == Column.Type.VARCHAR || type.type() == Column.Type.DECIMAL;
        field.setColumn(ColumnRules.storable(type), bounded ? type.precision() : 0, scale, field.column.nullable());
        field.column = field.column.withChar(ColumnRules.isChar(declared));
        EnumType labels = type.enumName().isEmpty() ? null : plans.enumType(type.enumName());
        if (labels != null && type.type().element() != null) {
            throw SqlState.NOT_SUPPORTED.failure("a table cannot store an array of enum " + labels.name())
                    .withHint("use text[]");
        }
        if (labels != null) {
            field.column = field.column.withEnum(labels);
        }
    }

    private void addSequence(Field field, SequenceDefinition sequence) {
        String name = ConstraintsDraft.generatedName(lower(label + "_" + field.label), "_seq", this::isFree);
        field.sequence = sequence.ownedBy(lower(label), name);
        field.initial = SequenceFunctions.nextValueOf(name, temporary);
    }

    private void addSequence(Field field, SequenceOptions options) {
        SequenceDefinition sequence = options.create("", field.column.id());
        addSequence(field, sequence);
        if (options.name() != null) {
            setSequence(field.label, new SequenceChange(sequence, true, false));
        }
    }

    /** Gives a column a sequence, or changes the one that it has. */
    void setSequence(String column, SequenceChange change) {
        Field field = require(column);
        String name = change.definition().name();
        SequenceDefinition old = field.sequence;
        if (old == null || !old.name().equals(name)) {
            if (!isFree(name)) {
                throw ConstraintsDraft.taken(name);
            }
            if (old != null && old.name().equals(StoredText.sequenceOf(field.initial))) {
                field.initial = SequenceFunctions.nextValueOf(name, temporary);
            }
        }
        field.sequence = change.definition();
        // A temporary sequence has no counter, and continues from its last value.
        if (change.restarts() && !(temporary && change.isCalled())) {
            field.position = null;
            restarted.add(field.id);
            called.remove(field.id);
            if (change.isCalled()) {
                called.add(field.id);
            }
        }
    }

    /** Takes its sequence from a column, whose default stays. */
    void detachSequence(String column) {
        require(column).sequence = null;
    }

    private void setDefault(Field field, @Nullable String expression, @Nullable Dialect given) {
        String drawn = temporary ? null : StoredText.sequenceOf(expression);
        field.dialect = null;
        if (expression == null || drawn != null) {
            field.initial = drawn == null ? null : SequenceFunctions.nextValueOf(drawn, false);
            return;
        }
        if (!temporary) {
            StatementRelations.requireSelfContained(expression, "a DEFAULT expression",
                    StoredText::drawsStoredSequence);
            expression = StoredText.ofExpression(expression).withSequences(UnaryOperator.identity());
        }
        Dialect dialect = plans.recordedDialect(given, expression);
        field.initial = plans.columnRules().pinned(
                plans.constantsOfDefault(ExpressionText.withConstants(expression, List.of()), field.column, dialect),
                given != null);
        field.dialect = StoredText.ofExpression(field.initial).isPlainLiteral() ? null : dialect;
    }

    /** The planner resolves the types and checks the defaults. */
    private List<Column> typesOf(List<String> expressions) {
        Prepared typed = plans.prepare("SELECT " + String.join(", ", expressions), List.of());
        if (!typed.parameters().isEmpty()) {
            throw SqlState.UNDEFINED_PARAMETER.failure("a DEFAULT expression cannot contain parameters");
        }
        return typed.columns();
    }

    void apply(Alteration alteration) {
        switch (alteration) {
            case Alteration.AddColumn add -> {
                if (add.column().dialect() != null) {
                    throw SqlState.NOT_SUPPORTED.failure("the default of an added column cannot name a dialect");
                } else if (find(add.column().name()) == null) {
                    addColumns(List.of(add.column()));
                } else if (!add.ifNotExists()) {
                    requireNewColumn(add.column().name());
                }
            }
            case Alteration.AddConstraint add -> added.add(add.constraint());
            case Alteration.DropColumn drop -> {
                Field found = drop.ifExists() ? find(drop.column()) : require(drop.column());
                if (found != null && (temporary || plans.dropTargets().isColumn(drop, found.label))) {
                    fields.remove(require(drop.column()));
                    constraints.dropColumn(lower(drop.column()), drop.cascades());
                }
            }
            case Alteration.DropConstraint drop ->
                constraints.drop(drop.name(), drop.ifExists(), drop.cascades(), label);
            case Alteration.RenameColumn(String old, String renamed) -> renameColumn(require(old), spelling(renamed));
            case Alteration.RenameConstraint(String old, String renamed) ->
                constraints.rename(old, spelling(renamed), label);
            case Alteration.RenameTable(String renamed) -> {
                if (renamed.equals(label) || !(renamed.equalsIgnoreCase(label) || isFree(renamed))) {
                    throw ConstraintsDraft.taken(renamed);
                }
                label = spelling(renamed);
            }
            case Alteration.SetNotNull set -> setNotNull(require(set.column()), set.notNull());
            case Alteration.SetDefault set -> {
                Field field = temporary ? require(set.column()) : requireNoIdentity(require(set.column()));
                typesOf(List.of(ColumnRules.cast(set.dialect() == null ? set.expression() : null, "text")));
                setDefault(field, set.expression(), set.dialect());
                newDefaults.add(field.label);
            }
            case Alteration.SetType set -> changeType(require(set.column()), set);
            case Alteration.AlterSequence alter -> alterSequence(require(alter.column()), alter);
            case Alteration.AddIdentity add -> addIdentity(require(add.column()), add);
            case Alteration.DropIdentity drop -> dropIdentity(require(drop.column()), drop.ifExists());
            case Alteration.SetComment(String column, String text) -> {
                if (column == null) {
                    comment = text;
                } else {
                    Field field = require(column);
                    field.column = field.column.withRemarks(text);
                }
            }
            case Alteration.SetOwner _ ->
                throw SqlState.NOT_SUPPORTED
                        .failure("a temporary table belongs to its session, and has no other owner");
        }
    }

    void renameIndex(String name, String renamed) {
        constraints.renameIndex(name, renamed, label);
    }

    void dropIndex(String name, boolean cascades) {
        constraints.dropIndex(name, temporary, cascades);
    }

    /** Returns the IDs of the indexes that were dropped with CASCADE. */
    Set<Integer> cascaded() {
        return constraints.cascaded();
    }

    private void renameColumn(Field field, String renamed) {
        if (renamed.equals(field.label) || !renamed.equalsIgnoreCase(field.label)) {
            requireNewColumn(renamed);
        }
        constraints.renameColumn(field.column.name(), renamed);
        field.label = renamed;
        field.setNullable(field.column.nullable());
    }

    private void requireNewColumn(String column) {
        if (find(column) != null) {
            throw SqlState.DUPLICATE_COLUMN
                    .failure("column \"" + column + "\" of relation \"" + label + "\" already exists");
        }
    }

    private void setNotNull(Field field, boolean notNull) {
        // Release 0.4.0 allowed this on temporary tables, and also a new default for an identity column.
        if (!notNull && !temporary && constraints.primaryKey().contains(requireNoIdentity(field).column.name())) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure("column \"" + field.label + "\" is in a primary key");
        }
        field.setNullable(!notNull);
    }

    private Field requireNoIdentity(Field field) {
        if (field.identity != Identity.NONE) {
            throw SqlState.SYNTAX_ERROR
                    .failure("column \"" + field.label + "\" of relation \"" + label + "\" is an identity column")
                    .withHint("use ALTER COLUMN ... DROP IDENTITY first");
        }
        return field;
    }

    private void changeType(Field field, Alteration.SetType set) {
        TableColumn old = field.column;
        List<TableColumn> oldColumns = fields.stream().map(each -> each.column).toList();
        setType(field, typesOf(List.of(ColumnRules.cast(null, set.type()))).getFirst(), set.type());
        TableColumn now = field.column;
        if (!IndexPredicate.comparesAlike(old, now)) {
            constraints.requireNotCompared(fields.indexOf(field), label, oldColumns);
        }
        constraints.forEachCheck(now.name(),
                (name, check) -> {
                    plans.columnRules().checkConstraint(name, check, old, now);
                    retypedChecks.add(name);
                });
        if (set.using() == null) {
            plans.columnRules().checkConversion(old, now, set.type());
        }
        if (field.initial != null && plans.columnRules().needsTypedDefault(field.initial, old, now)) {
            field.initial = field.initial + "::" + PostgresType.of(old.id()).sqlName();
            field.dialect = Dialect.POSTGRESQL;
        }
        boolean keepsValues = (old.id() == now.id()
                || (ColumnRules.TEXTS.contains(old.id()) && ColumnRules.TEXTS.contains(now.id())))
                && (now.precision() <= 0
                        || (old.precision() > 0 && now.precision() >= old.precision() && now.scale() == old.scale()));
        convertsRows |= set.using() != null || !keepsValues || now.hasExactTimes() != old.hasExactTimes()
                || now.timeDigits() < old.timeDigits() || (now.hasPackedModifier() && now.scale() != old.scale());
        convertsRows |= now.isChar() != old.isChar() || (now.isChar() && now.precision() != old.precision());
        if (!Objects.equals(old.enumType(), now.enumType())) {
            convertsRows = true;
            if (field.initial != null) {
                newDefaults.add(field.label);
            }
        }
        field.source = ColumnRules.converted(Objects.requireNonNullElse(set.using(), field.source),
                now.hasPackedModifier() ? ColumnRules.storedType(set.type(), now) : set.type(), now.id());
        SequenceDefinition sequence = field.sequence;
        if (sequence != null && (field.identity != Identity.NONE || (SequenceDefinition.TYPES.contains(old.id())
                && SequenceDefinition.TYPES.indexOf(now.id()) > SequenceDefinition.TYPES.indexOf(old.id())))) {
            field.sequence = sequence.convertedTo(old.id(), now.id());
        }
    }

    private void alterSequence(Field field, Alteration.AlterSequence alter) {
        SequenceDefinition old = field.sequence;
        if (old == null || (alter.identity() != null && field.identity == Identity.NONE)) {
            throw notIdentity(field);
        }
        field.identity = Objects.requireNonNullElse(alter.identity(), field.identity);
        setSequence(field.label,
                SequenceChange.of(old, field.column.id(), alter.options(),
                        field.position != null
                                ? field.position.get()
                                : new SequenceDefinition.Position(old.first(), called.contains(field.id))));
    }

    private void addIdentity(Field field, Alteration.AddIdentity add) {
        if (field.column.nullable() || field.initial != null || field.sequence != null) {
            throw SqlState.WRONG_OBJECT_STATE.failure("column \"" + field.label + "\" of relation \"" + label
                    + "\" must be NOT NULL, and have neither a default nor a sequence, to become an identity column");
        }
        field.identity = add.identity();
        field.position = null;
        addSequence(field, add.options());
        restarted.add(field.id);
    }

    /** Restarts all sequences, for TRUNCATE. */
    void restartAll() {
        for (Field field : fields) {
            if (field.sequence != null) {
                setSequence(field.label,
                        new SequenceChange(field.sequence.restartedAt(field.sequence.start()), true, false));
            }
        }
    }

    /** Returns the IDs of the columns whose restarted sequences skip their first value. */
    Set<Integer> called() {
        return called;
    }

    private void dropIdentity(Field field, boolean ifExists) {
        if (field.identity != Identity.NONE) {
            field.identity = Identity.NONE;
            field.sequence = null;
            field.initial = null;
        } else if (!ifExists) {
            throw notIdentity(field);
        }
    }

    private RuntimeException notIdentity(Field field) {
        return SqlState.WRONG_OBJECT_STATE
                .failure("column \"" + field.label + "\" of relation \"" + label + "\" is not an identity column");
    }

    private @Nullable Field find(String column) {
        String name = lower(column);
        return fields.stream().filter(field -> field.column.name().equals(name)).findFirst().orElse(null);
    }

    private Field require(String column) {
        Field field = find(column);
        if (field == null) {
            throw SqlState.UNDEFINED_COLUMN
                    .failure("column \"" + column + "\" of relation \"" + label + "\" does not exist");
        }
        return field;
    }

    /** Returns the IDs of the columns whose sequences start again. */
    Set<Integer> restarted() {
        return restarted;
    }

    /**
     * Computes the values that the new columns have in the stored rows. Returns false if the rows must be rewritten instead.
     *
     * @param constant returns the text form of a query's only value, or null for NULL
     */
    boolean keepsRows(Function<Prepared, @Nullable String> constant) {
        for (Field field : fields) {
            if (!convertsRows && field.needsDefault) {
                Prepared value = plans.prepare("SELECT " + field.source, List.of());
                convertsRows = value.plan().isVolatile() || field.column.hasPackedModifier() || field.column.isChar();
                String text = convertsRows ? null : constant.apply(value);
                // The rewrite rejects a text that is too long, unless there are no rows.
                convertsRows |= text != null && field.column.id() == Column.Type.VARCHAR && field.column.precision() > 0
                        && text.length() > field.column.precision();
                field.missing = text;
                field.isFilled = text != null;
            }
        }
        return !convertsRows;
    }

    /** Returns the query that computes the rows of the draft from the old table. */
    String rowsOf(TableDefinition old) {
        return "SELECT " + fields.stream().map(field -> field.source + " AS " + CopyStatement.quoted(field.label))
                .collect(Collectors.joining(", ")) + " FROM " + qualified(old);
    }

    static String qualified(TableDefinition table) {
        return (table.isTemporary() ? TableDefinition.TEMP_SCHEMA : "public") + "."
                + CopyStatement.quoted(table.name());
    }

    /** Returns the NOT NULL columns in which existing rows may have a NULL. */
    List<String> unverifiedColumns() {
        return fields.stream().filter(field -> !field.column.nullable() && !field.isFilled).map(field -> field.label)
                .toList();
    }

    /** Returns the checks of {@link #table} that existing rows may violate. */
    List<TableDefinition.Check> unverifiedChecks(TableDefinition table) {
        return table.checks().stream().filter(check -> convertsRows || constraints.isNew(check.name())).toList();
    }

    /** Validates the draft, and returns its definition without storage. */
    TableDefinition table() {
        if (fields.isEmpty()) {
            throw SqlState.NOT_SUPPORTED.failure("a table without columns is not supported");
        }
        if (fields.size() > TableDefinition.MAX_COLUMNS && !temporary) {
            throw SqlState.TOO_MANY_COLUMNS
                    .failure("a table can have at most " + TableDefinition.MAX_COLUMNS + " columns");
        }
        requireDistinct(fields.stream().map(field -> field.label).toList());
        List<String> names = fields.stream().map(field -> field.column.name()).toList();
        for (RelationStatement.Constraint constraint : added) {
            if (constraint instanceof RelationStatement.ForeignKeySpec key) {
                ForeignKeyResolver.requirePermanent(key.parent(), lower(label), temporary, plans);
            }
            constraints.add(constraint, label, names, nextId++, this::spelling);
        }
        added.clear();
        constraints.primaryKey().forEach(column -> require(column).setNullable(false));
        List<TableColumn> columns = fields.stream().map(field -> field.column).toList();
        TableDefinition table = new TableDefinition(lower(label), label, comment, columns,
                fields.stream().map(field -> new TableDefinition.Field(field.id, field.label, field.initial,
                        convertsRows ? null : field.missing, field.identity,
                        field.sequence == null ? null : field.sequence.ownedBy(lower(label), field.sequence.name()),
                        field.initial == null ? null : field.dialect))
                        .toList(),
                constraints.indexes(label, columns), constraints.checks(names).stream().map(this::recorded).toList(),
                onCommit, nextId,
                constraints.references(names), null);
        String alone = qualified(table);
        unverifiedChecks(table).forEach(
                check -> plans.validate("SELECT 1 FROM " + alone + " WHERE (" + check.expression() + "\n)", table,
                        plans.plannedDialect(check.dialect(), check.expression())));
        for (TableDefinition.Check check : table.checks()) {
            if (before != null && retypedChecks.contains(check.name()) && !constraints.isNew(check.name())
                    && before.columnNames().containsAll(check.columns().stream().map(names::get).toList())) {
                plans.columnRules().requireSameMeaning(check.name(), plans.constantsOfCheck(check, before),
                        plans.constantsOfCheck(check, table));
            }
        }
        newDefaults.stream().filter(column -> !temporary && find(column) != null).forEach(
                column -> plans.validate("UPDATE " + alone + " SET " + CopyStatement.quoted(column) + " = DEFAULT",
                        table, Dialect.POSTGRESQL));
        return table.with(columns, table.fields(), table.checks().stream()
                .map(check -> constraints.isNew(check.name()) ? pinned(check, table) : check)
                .toList());
    }

    /** Returns a new check in a form that means the same in every session. */
    private TableDefinition.Check pinned(TableDefinition.Check check, TableDefinition table) {
        return new TableDefinition.Check(check.name(),
                plans.columnRules().pinned(plans.constantsOfCheck(check, table), false), check.columns(),
                check.dialect());
    }

    private TableDefinition.Check recorded(TableDefinition.Check check) {
        return !constraints.isNew(check.name())
                ? check
                : new TableDefinition.Check(check.name(), check.expression(), check.columns(),
                        plans.recordedDialect(check.dialect(), check.expression()));
    }
}
