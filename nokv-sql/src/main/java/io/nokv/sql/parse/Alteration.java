package io.nokv.sql.parse;

import io.nokv.fsmeta.api.Identity;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.type.Dialect;
import org.jspecify.annotations.Nullable;

/** One action of ALTER TABLE. Names are spelled as they were quoted, and types and expressions are text. */
public sealed interface Alteration {
    record AddColumn(RelationStatement.ColumnSpec column, boolean ifNotExists) implements Alteration {}

    record AddConstraint(RelationStatement.Constraint constraint) implements Alteration {}

    record DropColumn(String column, boolean ifExists, boolean cascades) implements Alteration {}

    record DropConstraint(String name, boolean ifExists, boolean cascades) implements Alteration {}

    record RenameColumn(String column, String newName) implements Alteration {}

    record RenameConstraint(String name, String newName) implements Alteration {}

    record RenameTable(String newName) implements Alteration {}

    record SetNotNull(String column, boolean notNull) implements Alteration {}

    /** SET DEFAULT, or without an expression DROP DEFAULT. */
    record SetDefault(String column, @Nullable String expression, @Nullable Dialect dialect) implements Alteration {}

    record SetType(String column, String type, @Nullable String using) implements Alteration {}

    /** A change of a column's sequence. A null identity keeps the kind of the column. */
    record AlterSequence(String column, TableDefinition.@Nullable Identity identity,
            SequenceOptions options) implements Alteration {}

    record AddIdentity(String column, TableDefinition.Identity identity,
            SequenceOptions options) implements Alteration {}

    record DropIdentity(String column, boolean ifExists) implements Alteration {}

    /** OWNER TO, without a name for CURRENT_USER. */
    record SetOwner(@Nullable String user) implements Alteration {}

    /** COMMENT ON a column, or without one on the table. An empty text removes the comment. */
    record SetComment(@Nullable String column, String text) implements Alteration {}
}
