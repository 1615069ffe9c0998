/**
 * The one writer of trees. A source passes {@link io.nokv.load.tree.PathEntry} objects in depth-first order to a
 * {@link io.nokv.load.tree.TreeWriter}, which compares them with the namespace and commits the differences in many transactions.
 * {@link io.nokv.load.tree.TreeSource} holds the rules in which the sources differ, and {@link io.nokv.load.tree.TargetDirectory} finds or
 * creates the directory that receives the tree. There is no checkpoint: a repeated run finds what is already there.
 *
 * <p>{@link io.nokv.load.tree.TreeInserter} inserts the same entries in the transaction of a {@code COPY}. Both classes get their mutations
 * from {@code EntryPlanner}, and send them to the namespace API, {@link io.nokv.fsmeta.api}.
 */
package io.nokv.load.tree;
