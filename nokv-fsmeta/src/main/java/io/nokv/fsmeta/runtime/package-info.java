/**
 * The namespace's store over our own transaction layer. {@link io.nokv.fsmeta.runtime.KvTxnRunner} implements {@link io.nokv.fsmeta.txn.TxnRunner} for a
 * single server, and {@link io.nokv.fsmeta.runtime.ClusterTxnRunner} for a cluster node. The only package of this module that knows the layers below. A
 * transaction keeps its writes in a {@link io.nokv.fsmeta.runtime.WriteBuffer}, laid over what it reads.
 *
 * <p>A read goes through {@link io.nokv.fsmeta.runtime.KvView}, or in a cluster through {@link io.nokv.fsmeta.runtime.ClusterView}, which also sends the
 * fragments of a query. {@code io.nokv.kv.cluster} routes both to the regions.
 *
 * <p>A commit hands the buffer to the store as one set of writes. In a cluster it continues in {@code io.nokv.kv.cluster}, and on a single server in
 * {@link io.nokv.kv.LocalKv} and {@code io.nokv.kv.store}.
 */
package io.nokv.fsmeta.runtime;
