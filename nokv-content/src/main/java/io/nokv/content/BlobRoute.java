package io.nokv.content;

import io.nokv.content.s3.S3RequestException;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.BlobTransfers.Match;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The choice between direct access to one blob store and access through the server. Direct access is preferred, because it is faster. A bucket may never
 * respond, so transfers use the server until a probe in the background has succeeded. Thread-safe.
 */
final class BlobRoute {
    /** A proof expires, because a copy of the server can take over its address. */
    private static final long PROOF_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BlobTransfers server;
    private final String mount;
    private final BlobStore store;
    private final boolean isServed;
    private final boolean isOfProject;
    private @Nullable Match match;
    private long probedAtNanos;
    /** Whether this process may use the store; null until that is known. A failed probe of a bucket is repeated, and leaves it null. */
    private @Nullable Boolean isAccessible;
    /** The last probe of a bucket, and the last request whether the server can access it; null before the first. */
    private @Nullable CompletableFuture<Boolean> bucketProbe;
    private @Nullable CompletableFuture<Match> serverProbe;
    private long bucketProbedAtNanos;

    /** @param isServed whether the mount lets the server carry its blobs */
    BlobRoute(BlobTransfers server, String mount, BlobStore store, boolean isServed, boolean isOfProject) {
        this.server = server;
        this.mount = mount;
        this.store = store;
        this.isServed = isServed;
        this.isOfProject = isOfProject;
    }

    private synchronized Match match(DirectoryStore directory) {
        long now = System.nanoTime();
        if (match == null || now - probedAtNanos > PROOF_NANOS || (isOfProject && match == Match.NOT_AT_SERVER)) {
            match = server.probe(mount, DirectoryProof.id(directory.root()),
                    name -> DirectoryProof.hasChallenge(directory.root(), name));
            probedAtNanos = now;
        }
        return match;
    }

    /** Returns whether the bytes of files pass through the server. */
    synchronized boolean usesServer() throws IOException {
        if (!isServed) {
            return false;
        }
        if (store instanceof DirectoryStore directory) {
            return switch (match(directory)) {
                case SAME -> !isAccessible(directory);
                case ONLY_SERVER -> true;
                // If neither has the directory, the server's error has the remedy.
                case NOT_AT_SERVER -> !Files.isDirectory(directory.root());
            };
        }
        CompletableFuture<Boolean> direct = probeBucket();
        if (direct.getNow(false)) {
            return false;
        }
        CompletableFuture<Match> served = probeServer();
        // Either the server or this process may be unable to reach the bucket, so the first way that works decides.
        await(CompletableFuture.anyOf(direct, served));
        return !direct.getNow(false) && await(served) == Match.ONLY_SERVER && !direct.getNow(false);
    }

    private CompletableFuture<Boolean> probeBucket() {
        long now = System.nanoTime();
        if (isAccessible != null) {
            return CompletableFuture.completedFuture(isAccessible);
        }
        if (bucketProbe == null
                || (bucketProbe.isDone() && !bucketProbe.join() && now - bucketProbedAtNanos > PROOF_NANOS)) {
            bucketProbe = inBackground(((S3Store) store)::isReadable);
            bucketProbedAtNanos = now;
        }
        return bucketProbe;
    }

    private CompletableFuture<Match> probeServer() {
        long now = System.nanoTime();
        if (serverProbe == null || serverProbe.isCompletedExceptionally()
                || (serverProbe.isDone() && now - probedAtNanos > PROOF_NANOS)) {
            serverProbe = inBackground(() -> server.probe(mount, "", name -> false));
            probedAtNanos = now;
        }
        return serverProbe;
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> probe) {
        return CompletableFuture.supplyAsync(probe, task -> {
            Thread thread = new Thread(task, "nokv-blob-probe");
            thread.setDaemon(true);
            thread.start();
        });
    }

    private static <T> T await(CompletableFuture<T> probe) throws IOException {
        try {
            return probe.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while probing the blob store");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    /** Gives the probe of a bucket a few seconds from its start, so that a report shows the lasting route. */
    void awaitProbe() throws IOException {
        if (!isServed || store instanceof DirectoryStore) {
            return;
        }
        CompletableFuture<Boolean> direct;
        long leftNanos;
        synchronized (this) {
            direct = probeBucket();
            leftNanos = bucketProbedAtNanos + REPORT_NANOS - System.nanoTime();
        }
        if (!direct.isDone() && leftNanos > 0) {
            await(direct.copy().completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS));
        }
    }

    private boolean isAccessible(DirectoryStore directory) throws IOException {
        if (isAccessible == null) {
            try {
                store.owner();
                isAccessible = Files.isWritable(directory.root());
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                isAccessible = false;
            }
        }
        return isAccessible;
    }

    /** Returns whether a direct request has failed for lack of rights, so that this and all later ones use the server. */
    synchronized boolean switchesAfter(IOException failure) throws IOException {
        if (!(failure instanceof AccessDeniedException)
                && !(failure instanceof S3RequestException rejected && !rejected.isTemporary())) {
            return false;
        }
        isAccessible = false;
        return usesServer();
    }

    /** Throws if the store is a directory that may be a copy of the server's. */
    void requireProof() throws IOException {
        if ((!isServed && !isOfProject) || !(store instanceof DirectoryStore directory)) {
            return;
        }
        Match found = match(directory);
        if (found == Match.ONLY_SERVER) {
            throw new IOException("the blob store " + store
                    + " is the server's directory, which this user or machine does not see; run the command "
                    + (isServed
                            ? "on the server's machine, as its user"
                            : "there, or have an administrator run nokv mount set-storage " + mount
                                    + " --serve-blobs=true"));
        }
        if (found == Match.NOT_AT_SERVER && isOfProject && Files.isDirectory(directory.root())) {
            throw new IOException(
                    "the directory " + store + " may be a copy of the blob store, because the server does not have it;"
                            + " connect to the node that has it, or move the blobs to a bucket");
        }
    }
}
