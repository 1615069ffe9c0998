/**
 * The backup of a cluster: the rows of all regions at one version, in slices that do not depend on regions or nodes. The cluster serves
 * {@link io.nokv.kv.backup.PageRequest}s ({@code kv.cluster.ClusterExport}), and so does a PostgreSQL store
 * ({@code kv.postgres.PostgresExport}). {@link io.nokv.kv.backup.IncrementalBackup} sends them and stores the
 * result, and {@link io.nokv.kv.backup.BackupReader} reads it back.
 *
 * <pre>
 * key    = 00 00 change key                     an entry of the change log
 *        | escaped(user key) u64:~commitTs      a version of a row
 * rows   = u8:compression varint:rawBytes bytes:(varint:sharedKeyBytes bytes:keyRest bytes:value u8:isLong [bytes:longValue])*
 * layer  = varint:count (varint:kept varint:removed)* rows     runs of the rows below that stay and go, then the new rows
 * summary = layer varint:count (bytes:firstKey bytes:sha256)*  an empty last layer, with the digests of blocks of rows
 * index  = u8:format(1) header u64:changesFloor varint:count slice* u32:crc32c
 * slice  = bytes:firstKey u64:version varint:storedRows bytes:sha256 varint:count text:layer*
 * </pre>
 */
package io.nokv.kv.backup;
