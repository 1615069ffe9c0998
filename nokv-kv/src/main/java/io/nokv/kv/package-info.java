/**
 * Transactions: multi-version concurrency control and Percolator. {@link io.nokv.kv.LocalKv} is the store of a single server, and
 * {@link io.nokv.kv.cluster.KvNode} that of a node of a cluster. Both judge {@link io.nokv.kv.percolator.Mutation}s by the same rules.
 *
 * <p>Isolation is snapshot isolation; {@code Check} closes write skew where it is asked for. Versions are hybrid
 * timestamps. Nothing here knows an inode.
 */
package io.nokv.kv;
