/**
 * Backups of whole databases. {@link io.nokv.server.backup.BackupJob} takes one, for the command or for the
 * {@link io.nokv.server.backup.BackupSchedule}, and {@link io.nokv.server.backup.Restore} restores a {@link io.nokv.server.backup.RestorePoint}. A
 * {@link io.nokv.server.backup.BackupDirectory} holds any number of them.
 *
 * <pre>
 * nokv.backup                             "nokv backup 1": marks the directory and its format
 * nokv.id                                 a random id, with which the ids of the holds start
 * nokv.verified                           the time and the result of the schedule's last verification
 * 000041-8388608-1a2b3c4d.sst.damaged     the mark of a part that a verification found damaged
 * parts/000041-8388608-1a2b3c4d.sst       a file of a store: its name, bytes and CRC32C; shared by all backups that it is in
 * 20261220T143005.123Z.json               a backup: the files of the store at its version. Written last
 * </pre>
 *
 * <p>Tables of a store never change, so a backup after the first one copies the new tables alone, and so does one that goes on after a
 * break. No rows have to be kept in the database between two backups. A part appears under its name when all of it is there, checked and
 * synced; a list when all of its parts are.
 *
 * <p>A file of backups is a tar archive of the same files ({@code TarVfs}). Requests for a bucket go to {@code io.nokv.server.s3}.
 *
 * <p>Threads: each object belongs to one thread. A lock keeps other processes from changing the directory at the same time.
 */
package io.nokv.server.backup;
