package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The listings of the versions that a tracked path has recently had, for a pull without the server. Each is a hard link
 * to an earlier state file, so keeping it writes no bytes, and the file still proves that it belongs to this copy.
 *
 * @param directory the directory of the path's state
 */
record CachedListings(Path directory) {
    private static final String PREFIX = "listing-";
    private static final int MAX_LISTINGS = 16;

    /** Keeps a state file, which has the listing of a version. A failure costs only the switches without a server. */
    void keep(Path state, long version, Transfers.Listener listener) {
        try {
            Path link = directory.resolve(PREFIX + version + state.getFileName());
            Files.deleteIfExists(link);
            Files.createLink(link, state);
            Map<Path, FileTime> written = new HashMap<>();
            for (Path file : list("*")) {
                written.put(file, Files.getLastModifiedTime(file));
            }
            written.remove(link);
            for (Path old : written.keySet().stream()
                    .sorted(Comparator.comparing(written::get, Comparator.reverseOrder()))
                    .skip(MAX_LISTINGS - 1).toList()) {
                Files.deleteIfExists(old);
            }
        } catch (IOException | UnsupportedOperationException e) {
            listener.notice("a switch to this version will need the server, because its listing cannot be kept: "
                    + e.getMessage());
        }
    }

    /** Returns the link with the listing of a version, or null. */
    @Nullable
    Path find(long version) throws IOException {
        return list(version + FolderState.PREFIX + "-*").stream().findFirst().orElse(null);
    }

    /** Returns the current state file of the dataset that a link is of. */
    static Path stateOf(Path link) {
        String name = link.getFileName().toString();
        return link.resolveSibling(name.substring(name.indexOf(FolderState.PREFIX)));
    }

    /** Deletes all listings, because the database may have lost their versions. */
    void clear() throws IOException {
        for (Path file : list("*")) {
            Files.deleteIfExists(file);
        }
    }

    private List<Path> list(String pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + pattern)) {
                files.forEach(found::add);
            }
        }
        return found;
    }
}
