package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;

/** The file in which the Python package records the version that it has last downloaded to a folder or file, or published from it. */
final class PythonDownload {
    private static final String FILE = FolderState.PREFIX + ".python";

    private PythonDownload() {}

    /** Returns the path of the record, which need not exist. It is inside a tracked folder, and beside a tracked file. */
    static Path fileOf(LocalTree folder) {
        return folder.top.resolve(folder.onlyName == null ? FILE : FILE + "." + FileTree.fingerprint(folder.onlyName));
    }

    /** Returns the version that a file records, or 0 if it is missing, invalid, older than the state, or copied from another folder. */
    static long version(Path file, FolderState state) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS) || state.isNewerThan(file)) {
            return 0;
        }
        try {
            Map<String, String> fields = FolderTarget.fields(FolderTarget.readText(file));
            return Long.parseUnsignedLong(FolderTarget.required(fields, "inode")) == LocalTree.Status.of(file).inode()
                    ? Long.parseLong(FolderTarget.required(fields, "version"))
                    : 0;
        } catch (IllegalArgumentException _) {
            return 0;
        }
    }
}
