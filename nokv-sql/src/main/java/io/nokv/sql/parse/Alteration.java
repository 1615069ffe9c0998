package io.nokv.sql.parse;

import org.jspecify.annotations.Nullable;

/** One action of ALTER TABLE. Names are in lower case, and types and expressions are text. */
public sealed interface Alteration {
    record AddColumn(RelationStatement.ColumnSpec column, boolean ifNotExists) implements Alteration {}

    record AddKey(RelationStatement.IndexSpec key) implements Alteration {}

    record DropColumn(String column, boolean ifExists) implements Alteration {}

    record RenameColumn(String column, String newName) implements Alteration {}

    record RenameTable(String newName) implements Alteration {}

    record SetNotNull(String column, boolean notNull) implements Alteration {}

    /** SET DEFAULT, or without an expression DROP DEFAULT. */
    record SetDefault(String column, @Nullable String expression) implements Alteration {}

    record SetType(String column, String type, @Nullable String using) implements Alteration {}
}
