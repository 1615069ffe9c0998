package io.nokv.sql.parse;

import io.nokv.sql.api.TableLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that acts on the session: on its transaction, settings, cursors or prepared statements. It needs no plan. */
public sealed interface SessionCommand extends ParsedStatement {
    /** Returns whether the command may run in a failed transaction. */
    default boolean endsFailure() {
        return this instanceof End || this instanceof RollbackTo;
    }

    /**
     * A new value for a setting.
     *
     * @param values the elements of the value; empty for the default
     */
    record Assignment(String name, List<String> values) {}

    /** BEGIN or START TRANSACTION. Each mode assigns one of the settings that start with {@code transaction_}. */
    record Begin(String tag, List<Assignment> modes) implements SessionCommand {}

    /** COMMIT or ROLLBACK, with or without AND CHAIN. */
    record End(boolean commit, boolean chain) implements SessionCommand {}

    record Savepoint(String name) implements SessionCommand {}

    record Release(String name) implements SessionCommand {}

    record RollbackTo(String name) implements SessionCommand {}

    /** Any form of SET, or RESET of one setting. A local change ends with the transaction. */
    record Assign(String tag, boolean local, List<Assignment> assignments) implements SessionCommand {}

    record ResetAll() implements SessionCommand {}

    /** SHOW. The name is null for SHOW ALL. */
    record Show(@Nullable String name) implements SessionCommand {}

    /** DISCARD. The target is ALL, PLANS, SEQUENCES or TEMP. */
    record Discard(String target) implements SessionCommand {}

    record Lock(List<TableLock> tables) implements SessionCommand {}

    /** SET CONSTRAINTS. No names mean ALL. */
    record SetConstraints(List<String> names, boolean deferred) implements SessionCommand {}

    record Listen(String channel) implements SessionCommand {}

    /** UNLISTEN. The channel is null for all. */
    record Unlisten(@Nullable String channel) implements SessionCommand {}

    /** PREPARE. The types of the parameters and the statement are text. */
    record Prepare(String name, List<String> types, String statement) implements SessionCommand {}

    /** EXECUTE. Each argument is the text of an expression. */
    record Execute(String name, List<String> arguments) implements SessionCommand {}

    /** DEALLOCATE. The name is null for DEALLOCATE ALL. */
    record Deallocate(@Nullable String name) implements SessionCommand {}

    /** DECLARE, FETCH, MOVE or CLOSE. */
    record Cursor(CursorStatement statement) implements SessionCommand {}

    record Copy(CopyStatement statement) implements SessionCommand {}
}
