package io.nokv.content;

import io.nokv.content.s3.S3RequestException;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.BlobTransfers.Match;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The choice between direct access to one blob store and access through the server. Direct access is preferred, because it is faster. Thread-safe. */
final class BlobRoute {
    /** A proof expires, because a copy of the server can take over its address. */
    private static final long PROOF_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final BlobTransfers server;
    private final String mount;
    private final BlobStore store;
    private final boolean isServed;
    private final boolean isOfProject;
    private @Nullable Match match;
    private long probedAtNanos;
    /** Whether this process may use the store; null until that is known. */
    private @Nullable Boolean isAccessible;

    /** @param isServed whether the mount lets the server carry its blobs */
    BlobRoute(BlobTransfers server, String mount, BlobStore store, boolean isServed, boolean isOfProject) {
        this.server = server;
        this.mount = mount;
        this.store = store;
        this.isServed = isServed;
        this.isOfProject = isOfProject;
    }

    private synchronized Match match() {
        long now = System.nanoTime();
        if (match == null || now - probedAtNanos > PROOF_NANOS || (isOfProject && match == Match.NOT_AT_SERVER)) {
            match = store instanceof DirectoryStore directory
                    ? server.probe(mount, DirectoryProof.id(directory.root()),
                            name -> DirectoryProof.hasChallenge(directory.root(), name))
                    : server.probe(mount, "", name -> false);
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
            return switch (match()) {
                case SAME -> !isAccessible();
                case ONLY_SERVER -> true;
                // If neither has the directory, the server's error has the remedy.
                case NOT_AT_SERVER -> !Files.isDirectory(directory.root());
                case UNKNOWN -> false;
            };
        }
        return !isAccessible() && match() == Match.ONLY_SERVER;
    }

    private boolean isAccessible() throws IOException {
        if (isAccessible == null) {
            try {
                store.owner();
                isAccessible = !(store instanceof DirectoryStore directory) || Files.isWritable(directory.root());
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
        Match found = match();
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
