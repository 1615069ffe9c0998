package io.nokv.server.database;

import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.cluster.member.FormatMark;

/**
 * The empty file that shows that a data directory had format 6 or earlier. It is written before the format is raised, so a crash cannot lose that fact
 * before the namespace has stored its {@link io.nokv.fsmeta.record.settings.MigrationRecord}.
 */
public final class MigrationFile {
    private static final String FILE = "nokv.migrated";

    private MigrationFile() {}

    /** Returns whether a directory or a backup with this layout has format 6 or earlier. */
    public static boolean isEarlier(String layout) {
        return DataDirectory.parseLayout(layout).format() < 7;
    }

    /** Returns whether a directory has or had such a format. */
    public static boolean isMigrated(Vfs directory) {
        return directory.exists(FILE)
                || (directory.exists(FormatMark.FILE) && isEarlier(FormatMark.readText(directory)));
    }

    /** Writes the file if the directory needs it. Call it before the format is raised. */
    public static void beforeConversion(Vfs directory) {
        set(directory, isMigrated(directory));
    }

    /** Writes or deletes the file durably. */
    static void set(Vfs directory, boolean isMigrated) {
        if (isMigrated && !directory.exists(FILE)) {
            VfsIo.replace(directory, "", FILE, new byte[0]);
        } else if (!isMigrated && directory.exists(FILE)) {
            directory.delete(FILE);
            directory.syncDir("");
        }
    }
}
