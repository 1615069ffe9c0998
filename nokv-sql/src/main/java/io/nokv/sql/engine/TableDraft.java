package io.nokv.sql.engine;

import com.google.common.collect.Iterables;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.RelationStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The definition of a temporary table while CREATE TABLE or ALTER TABLE builds it. For each column it knows the value that existing rows get. */
final class TableDraft {
    /**
     * A column.
     *
     * @param initial the text of its default
     * @param source the text of an expression over the old table
     */
    private record Field(TableColumn column, @Nullable String initial, boolean generatedAlways, String source) {
        Field with(String name, boolean nullable) {
            return new Field(TableColumn.of(name, column.id(), column.precision(), column.scale(), nullable), initial,
                    generatedAlways, source);
        }
    }

    private final SessionPlans plans;
    private final List<Field> fields = new ArrayList<>();
    private final List<RelationStatement.IndexSpec> keys = new ArrayList<>();
    private String name;

    TableDraft(String name, SessionPlans plans) {
        this.name = name;
        this.plans = plans;
    }

    /** Returns a draft that equals a table. */
    static TableDraft of(TableDefinition table, SessionPlans plans) {
        TableDraft draft = new TableDraft(table.name(), plans);
        table.columns().forEach(column -> draft.fields.add(new Field(column, table.defaults().get(column.name()),
                table.generatedAlways().contains(column.name()), CopyStatement.quoted(column.name()))));
        draft.addIndexesOf(table, true);
        return draft;
    }

    private void addIndexesOf(TableDefinition table, boolean withNames) {
        table.indexes().forEach(index -> keys.add(new RelationStatement.IndexSpec(withNames ? index.name() : null,
                index.columns().stream().map(table.columnNames()::get).toList(), index.unique(), index.primary())));
    }

    /** Adds the columns of a table or a view. {@code temporary} is its definition if it is a temporary table. */
    void addLike(RelationStatement.Like like, @Nullable TableDefinition temporary) {
        String schema = like.table().schema() == null ? "" : CopyStatement.quoted(like.table().schema()) + ".";
        for (Column column : plans
                .prepare("SELECT * FROM " + schema + CopyStatement.quoted(like.table().name()), List.of()).columns()) {
            String initial = temporary != null && like.withDefaults() ? temporary.defaults().get(column.label()) : null;
            fields.add(new Field(typed(column.label().toLowerCase(Locale.ROOT), column, column.nullable()), initial,
                    false, ""));
        }
        if (temporary != null && like.withIndexes()) {
            addIndexesOf(temporary, false);
        }
    }

    /** Adds columns. {@code sequenceOf} returns the default of one that has a sequence. */
    void addColumns(List<RelationStatement.ColumnSpec> specs,
            Function<RelationStatement.ColumnSpec, String> sequenceOf) {
        List<String> values = specs.stream().map(spec -> cast(spec.initial(), spec.type())).toList();
        List<Column> types = specs.isEmpty() ? List.of() : typesOf(values);
        for (int i = 0; i < specs.size(); i++) {
            RelationStatement.ColumnSpec spec = specs.get(i);
            fields.add(new Field(typed(spec.name(), types.get(i), !spec.notNull()),
                    spec.sequence() == null ? spec.initial() : sequenceOf.apply(spec), spec.generatedAlways(),
                    values.get(i)));
        }
    }

    /** A line break ends a comment in the expression. */
    private static String cast(@Nullable String expression, String type) {
        return "CAST((" + Objects.requireNonNullElse(expression, "NULL") + "\n) AS " + type + ")";
    }

    /** The planner resolves the types and checks the defaults. */
    private List<Column> typesOf(List<String> expressions) {
        Prepared typed = plans.prepare("SELECT " + String.join(", ", expressions), List.of());
        if (!typed.parameters().isEmpty()) {
            throw SqlState.UNDEFINED_PARAMETER.failure("a DEFAULT expression cannot contain parameters");
        }
        return typed.columns();
    }

    private static TableColumn typed(String name, Column type, boolean nullable) {
        boolean bounded = type.type() == Column.Type.VARCHAR || type.type() == Column.Type.DECIMAL;
        return TableColumn.of(name, TempCommands.storable(type), bounded ? type.precision() : 0, type.scale(),
                nullable);
    }

    void apply(Alteration alteration) {
        switch (alteration) {
            case Alteration.AddColumn add -> {
                if (!add.ifNotExists() || find(add.column().name()) < 0) {
                    addColumns(List.of(add.column()), _ -> {
                        throw SqlState.NOT_SUPPORTED.failure("ALTER TABLE cannot add a serial or identity column")
                                .withHint("use a new table");
                    });
                }
            }
            case Alteration.AddKey add -> keys.add(add.key());
            case Alteration.DropColumn drop -> {
                if (!drop.ifExists() || find(drop.column()) >= 0) {
                    fields.remove(require(drop.column()));
                    keys.removeIf(key -> key.columns().contains(drop.column()));
                }
            }
            case Alteration.RenameColumn(String old, String renamed) -> {
                change(old, field -> field.with(renamed, field.column.nullable()));
                keys.replaceAll(key -> new RelationStatement.IndexSpec(key.name(),
                        key.columns().stream().map(column -> column.equals(old) ? renamed : column).toList(),
                        key.unique(), key.primary()));
            }
            case Alteration.RenameTable rename -> name = rename.newName();
            case Alteration.SetNotNull set -> change(set.column(), field -> field.with(set.column(), !set.notNull()));
            case Alteration.SetDefault set -> {
                typesOf(List.of(cast(set.expression(), "text")));
                change(set.column(),
                        field -> new Field(field.column, set.expression(), field.generatedAlways, field.source));
            }
            case Alteration.SetType set -> change(set.column(), field -> new Field(
                    typed(set.column(), typesOf(List.of(cast(null, set.type()))).getFirst(), field.column.nullable()),
                    field.initial,
                    field.generatedAlways,
                    converted(Objects.requireNonNullElse(set.using(), field.source), set.type())));
        }
    }

    /** A cast would cut a text that is too long, whereas the table rejects it. */
    private String converted(String expression, String type) {
        Column.Type id = typesOf(List.of(cast(null, type))).getFirst().type();
        return cast(expression, id == Column.Type.VARCHAR ? "text" : type);
    }

    private void change(String column, UnaryOperator<Field> change) {
        int index = require(column);
        fields.set(index, change.apply(fields.get(index)));
    }

    private int find(String column) {
        return Iterables.indexOf(fields, field -> field.column.name().equals(column));
    }

    private int require(String column) {
        int index = find(column);
        if (index < 0) {
            throw SqlState.UNDEFINED_COLUMN
                    .failure("column \"" + column + "\" of relation \"" + name + "\" does not exist");
        }
        return index;
    }

    List<RelationStatement.IndexSpec> keys() {
        return keys;
    }

    /** Returns the select list that computes the new rows from the old table. */
    String sources() {
        return fields.stream().map(Field::source).collect(Collectors.joining(", "));
    }

    /** Returns the table without its indexes. */
    TableDefinition table(TableDefinition.OnCommit onCommit) {
        List<RelationStatement.IndexSpec> primary = keys.stream().filter(RelationStatement.IndexSpec::primary).toList();
        if (primary.size() > 1) {
            throw SqlState.INVALID_TABLE_DEFINITION
                    .failure("multiple primary keys for table \"" + name + "\" are not allowed");
        }
        if (fields.isEmpty()) {
            throw SqlState.NOT_SUPPORTED.failure("a table without columns is not supported");
        }
        List<TableColumn> columns = new ArrayList<>();
        List<TableDefinition.Field> properties = new ArrayList<>();
        for (Field field : fields) {
            String column = field.column.name();
            columns.add(field.with(column, field.column.nullable()
                    && primary.stream().noneMatch(key -> key.columns().contains(column))).column);
            properties.add(new TableDefinition.Field(columns.size(), column, field.initial, null,
                    field.generatedAlways ? TableDefinition.Identity.ALWAYS : TableDefinition.Identity.NONE, null));
        }
        TempCommands.requireDistinct(columns.stream().map(TableColumn::name).toList());
        return new TableDefinition(name, name, "", List.copyOf(columns), List.copyOf(properties), List.of(), List.of(),
                onCommit, columns.size() + 1, null);
    }
}
