/**
 * The mutations of the namespace, buffered in one transaction. Start at {@code ChangeSet}; each primitive is named after its mutation. {@code Rebase}
 * moves a client's open transaction to a later version. The commit goes on to {@code exec.quota}, which adds the usage, and then to the store.
 */
package io.nokv.fsmeta.exec.change;
