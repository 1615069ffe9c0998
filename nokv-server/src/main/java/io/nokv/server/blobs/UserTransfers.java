package io.nokv.server.blobs;

import io.nokv.base.error.Closer;
import io.nokv.base.error.NokvException;
import io.nokv.content.DirectoryProof;
import io.nokv.content.HostedBlobs;
import io.nokv.content.s3.S3RequestException;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.content.store.StoreFullException;
import io.nokv.fsmeta.access.BlobRights;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.BlobService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** The transfers of one user. Each checks the user's rights before it takes memory or contacts a store. */
record UserTransfers(BlobServer server, String user, BlobRights rights) implements BlobService {
    private static final System.Logger LOG = System.getLogger(UserTransfers.class.getName());

    @Override
    public void read(String mount, List<BlobTransfers.Range> ranges, Consumer<ByteBuffer> client)
            throws InterruptedException {
        rights.requireRead(mount, ranges);
        try (var _ = server.memory.reserve(user, ranges.stream().mapToLong(range -> range.extent().length()).sum())) {
            HostedBlobs blobs = server.mount(mount);
            BlobStore store = accessible(mount);
            for (ByteBuffer bytes : server.run(ranges.stream()
                    .<Callable<ByteBuffer>>map(range -> () -> blobs.read(store, range.inode(), range.extent()))
                    .toList())) {
                client.accept(bytes);
                blobs.recycle(bytes);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void readStored(String mount, BlobId blob, long offset, int length, LongConsumer size,
            Consumer<ByteBuffer> client) throws InterruptedException {
        rights.requireStored(mount);
        try (var _ = server.memory.reserve(user, length)) {
            BlobStore store = accessible(mount);
            long stored = run(() -> store.size(blob));
            size.accept(stored);
            if (length > 0 && stored >= 0 && stored - offset >= length) {
                client.accept(run(() -> {
                    byte[] bytes = new byte[length];
                    store.read(blob, offset, bytes);
                    return ByteBuffer.wrap(bytes);
                }));
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void write(String mount, List<Upload> uploads, Sender client) throws InterruptedException {
        List<BlobId> ids = uploads.stream().map(Upload::blob).toList();
        if (Set.copyOf(ids).size() < ids.size()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a transfer must not name a blob twice");
        }
        rights.requireUploads(mount, ids);
        long size = uploads.stream().mapToLong(Upload::dataBytes).sum();
        try (var _ = server.memory.reserve(user, size); Closer claims = new Closer()) {
            HostedBlobs blobs = server.mount(mount);
            BlobStore store = accessible(mount);
            List<Callable<ByteBuffer>> writes = new ArrayList<>();
            for (Upload upload : uploads) {
                byte[] bytes = blobs.newArray(upload.dataBytes());
                client.fill(bytes);
                writes.add(() -> {
                    server.requireSpace(store);
                    blobs.write(store, upload.blob(), bytes, upload.dataBytes());
                    return ByteBuffer.wrap(bytes);
                });
            }
            for (BlobId blob : ids) {
                if (!server.writing.add(blob)) {
                    throw new NamespaceException(Reason.CONFLICT,
                            "another call is writing blob " + blob + "; try again");
                }
                claims.register(() -> server.writing.remove(blob));
            }
            server.writingBytes.addAndGet(size);
            claims.register(() -> server.writingBytes.addAndGet(-size));
            // The client decides how long its bytes take, and may have committed the blobs or lost its rights meanwhile.
            rights.requireUploads(mount, ids);
            try {
                server.run(writes).forEach(blobs::recycle);
            } finally {
                deleteReleased(mount, store, ids);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Deletes the blobs whose release has been processed before their bytes arrived. Nothing else would delete them. */
    private void deleteReleased(String mount, BlobStore store, List<BlobId> ids)
            throws IOException, InterruptedException {
        List<BlobState> states = server.namespace.contents().blobStates(mount, ids);
        List<BlobId> released = IntStream.range(0, ids.size())
                .filter(i -> states.get(i) == BlobState.UNKNOWN || states.get(i) == BlobState.RELEASED)
                .mapToObj(ids::get).toList();
        if (!released.isEmpty() && server.namespace.contents().ownership(mount).confirmed()) {
            run(() -> {
                store.delete(released);
                return released;
            });
        }
    }

    @Override
    public boolean reachesMoveTarget(String mount) throws InterruptedException {
        rights.requireMove(mount);
        Contents contents = server.namespace.contents();
        BlobMove.Store target = contents.moveBlobs(mount, BlobMove.Phase.NONE, 0, BlobMove.Store.NONE).target();
        String owner = contents.ownership(mount).owner();
        try {
            return !target.url().isEmpty() && run(() -> {
                try (OpenStore store = new OpenStore(target, BlobServer.s3Settings())) {
                    store.requireOwner(owner);
                    return true;
                }
            });
        } catch (IOException | NokvException e) {
            LOG.log(System.Logger.Level.WARNING,
                    "cannot access the new blob store of mount " + mount + ": " + e.getMessage());
            return false;
        }
    }

    @Override
    public BlobTransfers.Space space(String mount) throws InterruptedException {
        rights.requireMount(mount);
        if (!server.namespace.mount(mount).has(MountOption.SERVE_BLOBS)) {
            return BlobTransfers.Space.UNKNOWN;
        }
        try {
            HostedBlobs blobs = server.mount(mount);
            return run(() -> blobs.recorded() instanceof DirectoryStore
                    ? server.space(blobs.accessible())
                    : BlobTransfers.Space.UNKNOWN);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot access the blob store of mount " + mount, e);
            throw new NamespaceException(Reason.UNSUPPORTED,
                    "this server cannot access the blob store of mount " + mount);
        }
    }

    @Override
    public void probe(String mount, String directoryId, Prober client) throws InterruptedException {
        rights.requireMount(mount);
        Path challenge;
        try {
            HostedBlobs blobs = server.mount(mount);
            if (!directoryId.isEmpty() && run(() -> blobs.recorded() instanceof DirectoryStore own
                    && directoryId.equals(DirectoryProof.id(own.root())))) {
                client.report(true, true, "");
                return;
            }
            if (!(run(blobs::recorded) instanceof DirectoryStore)
                    && !server.namespace.mount(mount).has(MountOption.SERVE_BLOBS)) {
                client.report(false, false, "");
                return;
            }
            if (!(run(blobs::accessible) instanceof DirectoryStore own)) {
                client.report(true, false, "");
                return;
            }
            challenge = run(() -> challengeIn(own)).orElse(null);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.INFO, "cannot access the blob store of mount " + mount + ": " + e);
            client.report(false, false, "");
            return;
        }
        try {
            client.report(true, false, challenge == null ? "" : challenge.getFileName().toString());
        } finally {
            if (challenge != null && !challenge.toFile().delete()) {
                LOG.log(System.Logger.Level.WARNING, "cannot delete " + challenge);
            }
        }
    }

    /** Returns no file on a full or read-only disk, from which the server can still read blobs. */
    private static Optional<Path> challengeIn(DirectoryStore store) throws AccessDeniedException {
        try {
            return Optional.of(DirectoryProof.createChallenge(store.root()));
        } catch (AccessDeniedException e) {
            throw e;
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private BlobStore accessible(String mount) throws IOException, InterruptedException {
        try {
            return run(server.mount(mount)::accessible);
        } catch (IOException e) {
            if (e instanceof S3RequestException request && request.isTemporary()) {
                throw e;
            }
            LOG.log(System.Logger.Level.WARNING, "cannot serve the blobs of mount " + mount + ": " + e);
            throw new NamespaceException(Reason.UNSUPPORTED, "the server cannot access the blob store of mount " + mount
                    + "; its log has the cause. In a cluster, connect to the node that has the directory, or move the blobs to a bucket",
                    e);
        }
    }

    private <T> T run(Callable<T> request) throws IOException, InterruptedException {
        return server.run(List.of(request)).getFirst();
    }

    private static NamespaceException failure(IOException e) {
        return new NamespaceException(e instanceof StoreFullException ? Reason.NO_SPACE : Reason.IO_ERROR,
                String.valueOf(e.getMessage()), e);
    }
}
