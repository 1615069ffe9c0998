/**
 * One open database. Start with {@link io.nokv.server.database.Database}, which holds the store, transactions, namespace and SQL, and closes them in
 * the opposite order. {@code DatabaseBuilder} opens these layers for each kind of database:
 *
 * <ul>
 * <li>{@link io.nokv.server.database.LocalDatabases}: a data directory, or memory
 * <li>{@link io.nokv.server.database.PostgresDatabases}: a PostgreSQL store
 * <li>{@link io.nokv.server.database.ReadOnlyDatabases}: a stopped node, a directory of an earlier release, or a backup
 * </ul>
 *
 * <p>{@link io.nokv.server.database.DirectoryRestore} writes a data directory from a backup.
 *
 * <h2>The data directory</h2>
 *
 * <pre>
 *   nokv-data/           mode 0700; never a symlink, never writable by everybody
 *     nokv.format        "nokv 7": that this is a data directory, and its layout
 *     nokv.retention     the last server's retention and trash periods, if one exceeds its default
 *     nokv.configured    its path relative to the nokv.json that names it
 *     engine/            the store: log, tables, manifest, and the lock against a second process
 * </pre>
 *
 * A directory that has files but no {@code nokv.format} is not ours and is refused untouched. Within one process {@link
 * io.nokv.server.database.SharedDatabases} lets several users share one open database; other processes are refused by the
 * store's lock.
 */
package io.nokv.server.database;
