package io.nokv.sql.exec;

/**
 * The outer rows that an execution needs room for.
 *
 * @param ofSubQueries whether a subquery or a recursion has one of them; the others belong to joins, which set them for each row
 */
public record OuterSlots(int count, boolean ofSubQueries) {
    public static final OuterSlots NONE = new OuterSlots(0, false);
}
