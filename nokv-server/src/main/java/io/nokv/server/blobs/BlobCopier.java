package io.nokv.server.blobs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** A copier of blobs out of a mount's store, which verifies their checksums while clients change the mount. Used once. */
public final class BlobCopier {
    /** The destination of the copies. */
    public interface Sink {
        /** Stores a blob, unless its read fails. Several threads call this. */
        void write(BlobId blob, BlobBytes bytes);

        /** Receives each stored blob on the copier's own thread, and may wait or fail. */
        void written(BlobId blob, long bytes);

        default int threads() {
            return BlobTasks.THREADS;
        }
    }

    private static final long MISSING = -1;
    private static final long UNSEALED = -2;

    private final Namespace namespace;
    private final String mount;
    private final OpenStore source;
    private final Sink sink;
    private final List<BlobId> lost = new ArrayList<>();
    /** The blobs that do not end with their checksums: they are damaged, have none, or have further bytes. */
    private final List<BlobId> unsealed = new ArrayList<>();

    public BlobCopier(Namespace namespace, String mount, OpenStore source, Sink sink) {
        this.namespace = namespace;
        this.mount = mount;
        this.source = source;
        this.sink = sink;
    }

    /** Copies the blobs, but may leave some to {@link #finish}. */
    public void copy(List<BlobId> blobs) {
        copy(blobs, (blob, stored) -> source.sealed(blob, SealedBytes.dataBytesOf(stored.size())), unsealed);
    }

    /**
     * @param toCopy returns the bytes to copy for a stored blob
     * @param failed receives the blobs that do not match their checksums
     */
    private void copy(List<BlobId> blobs, BiFunction<BlobId, BlobBytes, BlobBytes> toCopy, List<BlobId> failed) {
        BlobTasks.run(blobs, sink.threads(), blob -> copy(blob, toCopy), (blob, result) -> {
            if (result >= 0) {
                sink.written(blob, result);
            } else {
                (result == UNSEALED ? failed : lost).add(blob);
            }
        });
    }

    private long copy(BlobId blob, BiFunction<BlobId, BlobBytes, BlobBytes> toCopy) {
        try {
            BlobBytes stored = source.find(blob);
            if (stored == null) {
                return MISSING;
            }
            BlobBytes bytes = toCopy.apply(blob, stored);
            sink.write(blob, bytes);
            return bytes.size();
        } catch (NokvException e) {
            if (e.code() == FailureCode.CORRUPTION) {
                return UNSEALED;
            } else if (e.code() == FailureCode.FILE_NOT_FOUND && source.find(blob) == null) {
                return MISSING;
            }
            throw e;
        }
    }

    /** Returns the blobs that are left to {@link #finish}, because no checksums prove that they are intact. */
    public List<BlobId> unverified() {
        return unsealed;
    }

    /** Completes the copies. Returns the missing and damaged blobs that the mount still needs. */
    public List<BlobId> finish() {
        Map<BlobId, Long> offsets = MountBlobs.checksumOffsets(namespace, mount, unsealed);
        copy(unsealed, (blob, stored) -> {
            Long offset = offsets.get(blob);
            return offset == null ? stored : source.sealed(blob, offset);
        }, lost);
        return MountBlobs.inState(namespace, mount, lost, BlobState.REFERENCED);
    }
}
