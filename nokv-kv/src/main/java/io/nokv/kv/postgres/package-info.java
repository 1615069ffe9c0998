/**
 * A transactional store in somebody else's PostgreSQL database, or in one that speaks its protocol. Start at
 * {@link io.nokv.kv.postgres.PostgresKv}.
 *
 * <p>One server at a time leads the database: it has the lease in {@code nokv.store}, and every commit names it. So timestamps, conflicts and holds on
 * the safe point are the business of one process, as they are over our own engine, and the database has to do no more than to write a batch as a whole.
 *
 * <pre>
 * schema nokv
 * store      one row: format, who leads until when, the last batch, and the numbers that a successor goes on from
 * rows       key, version, base, expires, value     the newest version of each key; value null: deleted
 * past       key, version, expires, value, replaced older versions, each read at versions from its own up to {@code replaced};
 *                                                   several versions of a counter may share a row ({@code PastRow})
 * leftovers  at, key                                keys whose row is garbage once the safe point has reached {@code at}
 * changes    version, annotation                    what commits said of themselves
 * openings   version, before                        as {@link io.nokv.kv.store.ChangeLog} has them
 * </pre>
 *
 * Invariants: a batch is one statement, which changes nothing unless its server leads and the database is at the preceding batch. After an error
 * the outcome is looked up before anything else is written. No result is used from a database that lacks an acknowledged batch.
 */
package io.nokv.kv.postgres;
