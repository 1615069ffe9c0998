package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.server.backup.BackupMount;
import io.nokv.server.blobs.BlobBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** An uploader of the bytes that a backup includes. It writes new blobs, because a released id can never be used again. */
record IncludedBlobCopy(BackupMount source, MountContents target) implements AutoCloseable {
    /** A range of the file, and its offset in the uploaded bytes. */
    private record Piece(long fileOffset, long stagedOffset, long length) {}

    /** Returns an equal content in new blobs of the target. If no file gets it, their leases expire. */
    Content copy(Content content) {
        if (content.extents().isEmpty()) {
            return content;
        }
        List<Piece> pieces = new ArrayList<>();
        NavigableMap<Long, Extent> uploaded = new TreeMap<>();
        try (StagedContent staged = target.stage(0)) {
            Map<BlobId, List<Extent>> byBlob = content.extents().stream()
                    .collect(Collectors.groupingBy(Extent::blob, LinkedHashMap::new, Collectors.toList()));
            byBlob.forEach((blob, extents) -> stage(blob, extents, staged, pieces));
            staged.finish().extents().forEach(extent -> uploaded.put(extent.offset(), extent));
            // The tree's writer commits the file later, so one long lease replaces the renewals.
            staged.committed();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        uploaded.values().stream().map(Extent::blob).distinct().gather(Gatherers.windowFixed(Uploads.MAX_BLOBS))
                .forEach(
                        blobs -> target.namespace().contents().renewUploads(target.mount(), blobs,
                                Uploads.MAX_LEASE_MILLIS));
        List<Extent> extents = new ArrayList<>();
        for (Piece piece : pieces) {
            long end = piece.stagedOffset + piece.length;
            long first = Objects.requireNonNull(uploaded.floorKey(piece.stagedOffset));
            for (Extent extent : uploaded.subMap(first, end).values()) {
                Extent part = extent.clip(piece.stagedOffset, end);
                extents.add(part.at(piece.fileOffset + (part.offset() - piece.stagedOffset)));
            }
        }
        extents.sort(Comparator.comparingLong(Extent::offset));
        return content.withExtents(extents);
    }

    /** Reads and verifies a blob once, and stages the ranges that the extents use. */
    private void stage(BlobId blob, List<Extent> extents, StagedContent staged, List<Piece> pieces) {
        BlobBytes bytes = source.openBlob(blob);
        if (extents.stream().anyMatch(extent -> extent.blobOffset() + extent.length() > bytes.size())) {
            throw new NamespaceException(Reason.CORRUPTION,
                    "blob " + blob + " is truncated in the backup; choose another one with --backup");
        }
        long[] position = {0};
        bytes.read(chunk -> {
            for (Extent extent : extents) {
                long from = Math.max(position[0], extent.blobOffset());
                long length = Math.min(position[0] + chunk.length, extent.blobOffset() + extent.length()) - from;
                if (length > 0) {
                    add(pieces, new Piece(extent.offset() + (from - extent.blobOffset()), staged.size(), length));
                    try {
                        staged.write(chunk, (int) (from - position[0]), (int) length);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
            position[0] += chunk.length;
        });
    }

    private static void add(List<Piece> pieces, Piece next) {
        if (!pieces.isEmpty() && pieces.getLast().fileOffset + pieces.getLast().length == next.fileOffset) {
            Piece last = pieces.removeLast();
            pieces.add(new Piece(last.fileOffset, last.stagedOffset, last.length + next.length));
        } else {
            pieces.add(next);
        }
    }

    @Override
    public void close() {
        target.close();
    }
}
