package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The file in which the Python package records the version that it has last downloaded to a folder, or published from it. */
final class PythonDownload {
    static final String FILE = FolderState.PREFIX + ".python";

    private PythonDownload() {}

    /** Returns the version that a file records, or 0 if it is invalid or was copied from another folder. */
    static long version(Path file) throws IOException {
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
