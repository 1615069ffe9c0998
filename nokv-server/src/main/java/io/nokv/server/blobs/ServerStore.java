package io.nokv.server.blobs;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A mount's blob store as the server sees it. It can only read blobs by their ids. */
record ServerStore(BlobTransfers server, String mount) implements BlobStore {
    @Override
    public void read(BlobId blob, long offset, byte[] into) throws IOException {
        long size = server.readStored(mount, blob, offset, into);
        if (size < 0) {
            throw new NoSuchFileException(BlobStore.name(blob));
        }
        if (size - offset < into.length) {
            throw new EOFException("the blob has only " + size + " bytes");
        }
    }

    @Override
    public int maxReadBytes() {
        return BlobBytes.CHUNK_BYTES;
    }

    @Override
    public long size(BlobId blob) {
        return server.readStored(mount, blob, 0, new byte[0]);
    }

    @Override
    public void write(BlobId blob, byte[] bytes, int length) throws IOException {
        throw needsDirectAccess();
    }

    @Override
    public void delete(List<BlobId> blobs) throws IOException {
        throw needsDirectAccess();
    }

    @Override
    public void list(Visitor visitor) throws IOException {
        throw needsDirectAccess();
    }

    @Override
    public @Nullable String owner() throws IOException {
        throw needsDirectAccess();
    }

    @Override
    public void claim(String owner, boolean replace) throws IOException {
        throw needsDirectAccess();
    }

    private IOException needsDirectAccess() {
        return new IOException("this operation needs direct access to the blob store of mount " + mount);
    }

    @Override
    public String toString() {
        return "of mount " + mount + " on the server";
    }
}
