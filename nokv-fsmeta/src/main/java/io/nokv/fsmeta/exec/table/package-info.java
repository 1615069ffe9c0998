/**
 * The storage of permanent tables: their catalog, key spaces, sequences and byte limit. The SQL layer encodes definitions, keys and values. Start at
 * {@link io.nokv.fsmeta.exec.table.TableChanges}; {@link io.nokv.fsmeta.record.TableKeys} lists the rows.
 */
package io.nokv.fsmeta.exec.table;
