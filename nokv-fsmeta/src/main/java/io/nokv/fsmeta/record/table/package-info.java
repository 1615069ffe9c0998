/** The rows of SQL objects: tables, views and indexes. Start at {@link io.nokv.fsmeta.record.table.TableRecord}. */
package io.nokv.fsmeta.record.table;
