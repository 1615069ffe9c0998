/**
 * The narrow port to a transactional store: {@link io.nokv.fsmeta.txn.TxnRunner}. The namespace knows nothing else of
 * what lies below, so it could run over another store that passes the conformance kit (in the test sources of this
 * package). Isolation is snapshot isolation; {@link io.nokv.fsmeta.txn.Txn#check} closes write skew where it matters.
 *
 * <p>The runner itself has only views and transactions. Holds on old versions are in {@link io.nokv.fsmeta.txn.History}, past commits in
 * {@link io.nokv.fsmeta.txn.CommitLog}, and what only a shared store needs in {@link io.nokv.fsmeta.txn.Peers}. {@code io.nokv.fsmeta.runtime}
 * implements them.
 */
package io.nokv.fsmeta.txn;
