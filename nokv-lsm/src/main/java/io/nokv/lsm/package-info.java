/**
 * The ordered, durable, crash-safe local store. Start at {@link io.nokv.lsm.Engine}. It knows bytes and order; it never learns that a region, a
 * timestamp or a namespace exists.
 *
 * <p>A write is appended to the log ({@code wal}) and inserted into the {@code memtable}. Later it is flushed to a {@code table}, and merged with others
 * by {@code compact}.
 */
package io.nokv.lsm;
