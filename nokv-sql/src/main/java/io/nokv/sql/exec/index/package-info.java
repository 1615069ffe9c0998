/**
 * Scans through the secondary indexes of a mount. {@link io.nokv.sql.exec.index.IndexSelector} collects the keys from the cheapest index, and
 * {@link io.nokv.sql.exec.index.AttributeIndexScan} streams an index on an extended attribute. Both read a {@link io.nokv.fsmeta.api.NamespaceView}.
 */
package io.nokv.sql.exec.index;
