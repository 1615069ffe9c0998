/**
 * The namespace over a transactional store. Start at {@link io.nokv.fsmeta.exec.NamespaceExecutor} (entry point),
 * {@link io.nokv.fsmeta.exec.read.NamespaceReads} (every read, over one version or one transaction) and
 * {@link io.nokv.fsmeta.exec.change.ChangeSet} (every change, buffered in one transaction; the primitives are the classes
 * named after their {@link io.nokv.fsmeta.api.Mutation}).
 *
 * <p>For a create, the executor begins a transaction, has {@code change} validate the create and buffer its rows, and commits. It retries after a
 * conflict. The transaction and its commit are in {@code io.nokv.fsmeta.runtime}. A {@code SELECT} gets a view of one version, whose scans are
 * in {@code read}.
 *
 * <p>{@code NamespaceParts} builds the parts of a namespace. {@code StorePolicies} chooses those that differ between a single server and a shared store,
 * and {@code StoredHolds} tells garbage collection which old versions the rows need.
 *
 * <p>The subpackages form layers: {@code support}, {@code read}, {@code mount}, {@code quota}, {@code change} and {@code request}, each
 * using only those before it, and above them one package for each feature.
 *
 * <p>Invariants:
 * <ul>
 * <li>A change is one transaction. It commits only with the present settings of its mount
 * ({@link io.nokv.fsmeta.exec.mount.MountSettings}), so retirement, quota changes and moves between quota scopes make every change
 * under way run again.
 * <li>What a change relies on is written, checked or added to in the same transaction: a directory that gets an entry
 * gets a delta (which needs its S row to exist), a directory that goes has its S row deleted (which conflicts with every
 * delta since), a directory that moves checks the I rows of its new ancestors (which every move puts).
 * <li>What an executor caches is valid by a {@link io.nokv.fsmeta.exec.support.Topic}, so several executors can share a store. Background work runs at
 * the {@linkplain io.nokv.fsmeta.exec.mount.LedMounts leader of its mount}.
 * <li>Creates in one directory only add to shared rows, so they do not conflict.
 * <li>A refusal is given at one version; a conflict is retried here, a bounded number of times.
 * </ul>
 *
 * <p>Two versions of a tree are compared inode by inode: {@link io.nokv.fsmeta.exec.snapshot.TouchedInodes} finds those that may differ,
 * {@link io.nokv.fsmeta.exec.snapshot.TreeSide} knows where one of them is at a version, {@link io.nokv.fsmeta.exec.snapshot.TreeComparison} says what differs,
 * and {@link io.nokv.fsmeta.exec.snapshot.SubtreeRestore} undoes it.
 *
 * <p>Threads: {@link io.nokv.fsmeta.exec.NamespaceExecutor} is thread-safe; a view or transaction belongs to one flow at
 * a time. Locks guard memory only and are never held across a read, a commit or any other wait.
 */
package io.nokv.fsmeta.exec;
