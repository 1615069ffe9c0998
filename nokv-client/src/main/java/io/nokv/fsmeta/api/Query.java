package io.nokv.fsmeta.api;

/** A read inside {@link Namespace#transact}; it sees the transaction's own changes. Its result has only {@code entry}. */
public sealed interface Query extends Operation {
    record Lookup(String mount, long parent, FileName name) implements Query {}

    /** The result's entry has the attributes; its parent and name are those of one link, or null for an orphan. */
    record GetAttr(String mount, long inode) implements Query {}

    /** Resolves a path. If the transaction changes anything, the path still leads to this inode when it commits. */
    record LookupPath(String mount, EntryPath path) implements Query {}

    /** Fails the transaction with CONDITION_FAILED unless the condition holds. The result has the entry, if it exists. */
    record Require(String mount, Condition condition) implements Query {}
}
