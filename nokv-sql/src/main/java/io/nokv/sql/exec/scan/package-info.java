/**
 * Scans of tables in key order. {@link io.nokv.sql.exec.scan.TableScan} turns its bounds into calls of a {@link io.nokv.fsmeta.api.NamespaceView}, which
 * {@code io.nokv.fsmeta.exec} implements. In a cluster, {@code io.nokv.sql.exec.region} may run the scan at the stores that hold the rows.
 */
package io.nokv.sql.exec.scan;
