package io.nokv.server.blobs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.content.ContentOptions;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The local files from which lost blobs can be rebuilt. A local file qualifies if it has the size and the SHA-256 of a stored file that uses such a blob.
 * Its name does not matter. Several threads can rebuild blobs.
 */
public final class LocalCopies {
    /** The part of a content that determines the file's bytes. */
    private record Layout(long size, List<Extent> extents) {}

    private record Fingerprint(long size, String checksum) {}

    /** An extent of a lost blob, in the files with one fingerprint. */
    private record Use(Fingerprint file, Extent extent) {}

    private final Map<BlobId, List<Use>> uses = new HashMap<>();
    private final Set<Fingerprint> wanted = new HashSet<>();
    private final Set<Long> wantedSizes = new HashSet<>();
    private final Map<Fingerprint, MatchedFile> matched = new HashMap<>();

    private LocalCopies() {}

    /**
     * Searches a file or a directory tree for the bytes of the lost blobs. It follows no symlink below {@code top}.
     *
     * @param warnings receives a sentence about each path that cannot be read
     */
    public static LocalCopies find(Namespace namespace, String mount, Collection<BlobId> lost, Path top,
            Consumer<String> warnings) {
        LocalCopies copies = new LocalCopies();
        if (!lost.isEmpty()) {
            copies.findUses(namespace, mount, Set.copyOf(lost));
        }
        if (!copies.wanted.isEmpty()) {
            try {
                copies.search(top.toRealPath(), warnings);
            } catch (IOException e) {
                throw unreadable(top, e);
            }
        }
        return copies;
    }

    private void findUses(Namespace namespace, String mount, Set<BlobId> lost) {
        Map<Layout, Set<String>> checksums = new HashMap<>();
        MountBlobs.forEachContent(namespace, mount, () -> false, content -> {
            if (content.checksum().startsWith(Content.SHA256_PREFIX)
                    && content.extents().stream().anyMatch(extent -> lost.contains(extent.blob()))) {
                checksums.computeIfAbsent(new Layout(content.size(), content.extents()), _ -> new HashSet<>())
                        .add(content.checksum());
            }
        });
        checksums.forEach((layout, claimed) -> {
            // Any writer can set a checksum. If files with the same bytes have different checksums, none is a proof.
            if (claimed.size() == 1) {
                Fingerprint file = new Fingerprint(layout.size, claimed.iterator().next());
                wanted.add(file);
                wantedSizes.add(file.size);
                layout.extents.stream().filter(extent -> lost.contains(extent.blob())).forEach(extent -> uses
                        .computeIfAbsent(extent.blob(), _ -> new ArrayList<>()).add(new Use(file, extent)));
            }
        });
    }

    private void search(Path top, Consumer<String> warnings) throws IOException {
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes status) {
                if (status.isRegularFile() && wantedSizes.contains(status.size())) {
                    try {
                        MatchedFile file = MatchedFile.read(path);
                        Fingerprint fingerprint = new Fingerprint(file.size(), file.checksum());
                        if (wanted.remove(fingerprint)) {
                            matched.put(fingerprint, file);
                        }
                    } catch (IOException e) {
                        return visitFileFailed(path, e);
                    }
                }
                return wanted.isEmpty() ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path path, IOException cause) {
                warnings.accept("cannot read " + path + ": " + cause);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Returns the rebuilt blob, or null if the files and the blob's intact blocks do not prove all its bytes. */
    public @Nullable BlobBytes rebuild(OpenStore store, BlobId blob) {
        List<Use> all = uses.getOrDefault(blob, List.of());
        long dataBytes = all.isEmpty() ? 0 : all.getFirst().extent.checksumOffset();
        // Only the offset of its checksums records the size of a blob.
        if (dataBytes == 0 || dataBytes > ContentOptions.MAX_BLOB_BYTES
                || all.stream().anyMatch(use -> use.extent.checksumOffset() != dataBytes
                        || use.extent.blobOffset() + use.extent.length() > dataBytes)) {
            return null;
        }
        RebuiltBlob rebuilt = new RebuiltBlob(blob, (int) dataBytes, store.find(blob));
        for (Use use : all) {
            MatchedFile file = matched.get(use.file);
            if (file != null) {
                try {
                    rebuilt.add((int) use.extent.blobOffset(),
                            file.range(use.extent.offset(), (int) use.extent.length()));
                } catch (IOException e) {
                    throw unreadable(file.path(), e);
                }
            }
        }
        return rebuilt.seal() ? rebuilt : null;
    }

    private static NokvException unreadable(Path path, IOException cause) {
        return new NokvException(FailureCode.IO_ERROR, "cannot read " + path + ": " + cause, cause);
    }
}
