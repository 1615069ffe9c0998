package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The file in which the Python package of release 0.9.0 has recorded the version of a folder or file. The next command converts it. */
final class PythonDownload {
    private static final String FILE = FolderState.PREFIX + ".python";

    /** The number of no version. A download that has not ended leaves a mixture of versions. */
    private static final long INTERRUPTED = -1;

    private PythonDownload() {}

    /** Returns the path of the record, which need not exist. It is inside a tracked folder, or in a directory beside a tracked file. */
    static Path fileOf(LocalTree folder) {
        return folder.top
                .resolve(folder.onlyName == null ? FILE : FILE + ".files/" + FileTree.fingerprint(folder.onlyName));
    }

    /** Returns the paths of the recorded version that the download has skipped, because they were ignored then. */
    static List<String> skipped(Path file) throws IOException {
        Path list = file.resolveSibling(file.getFileName() + ".skipped");
        return Files.isRegularFile(list, LinkOption.NOFOLLOW_LINKS)
                ? Arrays.stream(new String(Files.readAllBytes(list), UTF_8).split("\0", -1))
                        .filter(path -> !path.isEmpty()).toList()
                : List.of();
    }

    /**
     * Returns the version that a file records, which is negative after an interrupted download. Returns 0 if the file is
     * missing, invalid, older than the state, or copied from another folder.
     */
    static long version(Path file, FolderState state) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS) || state.isNewerThan(file)) {
            return 0;
        }
        try {
            Map<String, String> fields = FolderTarget.fields(FolderTarget.readText(file));
            if (Long.parseUnsignedLong(FolderTarget.required(fields, "inode")) != LocalTree.Status.of(file).inode()) {
                return 0;
            }
            return fields.containsKey("interrupted")
                    ? INTERRUPTED
                    : Long.parseLong(FolderTarget.required(fields, "version"));
        } catch (IllegalArgumentException _) {
            return 0;
        }
    }
}
