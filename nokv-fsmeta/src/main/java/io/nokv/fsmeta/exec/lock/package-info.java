/** The row locks of SQL transactions. One node keeps them in memory. Start at {@code RowLocks}. */
package io.nokv.fsmeta.exec.lock;
