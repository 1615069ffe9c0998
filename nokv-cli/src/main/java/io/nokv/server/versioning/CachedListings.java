package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The listings of the versions that a tracked path has recently had, for a pull without the server, and for the revival of lost versions. Each is a hard link
 * to an earlier state file, so keeping it writes no bytes, and the file still proves that it belongs to this copy.
 *
 * @param directory the directory of the path's state
 */
record CachedListings(Path directory) {
    private static final String PREFIX = "listing-";
    private static final int MIN_LISTINGS = 16;
    private static final int MAX_LISTINGS = 1_000;
    /** The limit on the size of all listings, once there are more than {@link #MIN_LISTINGS}. */
    private static final long MAX_BYTES = 256 << 20;

    /** Keeps a state file, which has the listing of a version. A failure costs only the switches without a server. */
    void keep(Path state, long version, Transfers.Listener listener) {
        try {
            Path link = directory.resolve(PREFIX + version + state.getFileName());
            Files.deleteIfExists(link);
            Files.createLink(link, state);
            List<Path> older = newestFirst().stream().filter(file -> !file.equals(link)).toList();
            long bytes = Files.size(link);
            for (int i = 0; i < older.size(); i++) {
                bytes += Files.size(older.get(i));
                if (i + 1 >= (bytes > MAX_BYTES ? MIN_LISTINGS : MAX_LISTINGS)) {
                    Files.deleteIfExists(older.get(i));
                }
            }
        } catch (IOException | UnsupportedOperationException e) {
            listener.notice("a switch to this version will need the server, because its listing cannot be kept: "
                    + e.getMessage());
        }
    }

    private List<Path> newestFirst() throws IOException {
        Map<Path, Long> written = new HashMap<>();
        for (Path file : list("*")) {
            written.put(file, LocalTree.Status.of(file).ctimeNs());
        }
        return written.keySet().stream().sorted(Comparator.comparing(written::get, Comparator.reverseOrder())).toList();
    }

    /** A state file with the listing of a version. */
    record Found(Path link, FolderRecord record) {}

    /** Returns the listing of a version, or null. A restored database can reuse a number, and a merge has none, so the digest decides if there is one. */
    @Nullable
    Found find(VersionName name) throws IOException {
        List<Path> numbered = list(name.version() + FolderState.PREFIX + "-*");
        for (Path link : name.digest().isEmpty()
                ? numbered
                : Stream.concat(numbered.stream(), newestFirst().stream()).distinct().toList()) {
            FolderRecord record = StateFile.read(link);
            if (record.provenance == FolderRecord.Provenance.OWN
                    && (name.digest().isEmpty()
                            ? record.listedVersion == name.version()
                            : StoredTree.cached(record).digest().equals(name.digest()))) {
                return new Found(link, record);
            }
        }
        return null;
    }

    /** Returns the current state file of the dataset that a link is of. */
    static Path stateOf(Path link) {
        String name = link.getFileName().toString();
        return link.resolveSibling(name.substring(name.indexOf(FolderState.PREFIX)));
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
