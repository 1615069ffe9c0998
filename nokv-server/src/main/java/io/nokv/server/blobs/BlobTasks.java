package io.nokv.server.blobs;

import io.nokv.fsmeta.api.BlobId;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A runner of one task per blob, a few at a time. */
public final class BlobTasks {
    /** Each task can have a whole blob in memory. */
    public static final int THREADS = 4;

    private BlobTasks() {}

    /** Passes the results to {@code done} in order, on the caller's thread. No task is running when this returns or fails. */
    public static <T> void run(List<BlobId> blobs, int threads, Function<BlobId, T> task, BiConsumer<BlobId, T> done) {
        try (ExecutorService pool = Executors.newFixedThreadPool(threads,
                Thread.ofPlatform().daemon().name("nokv-blob-copy").factory())) {
            Queue<CompletableFuture<T>> running = new ArrayDeque<>();
            Iterator<BlobId> waiting = blobs.iterator();
            for (BlobId blob : blobs) {
                while (waiting.hasNext() && running.size() < threads) {
                    BlobId next = waiting.next();
                    running.add(CompletableFuture.supplyAsync(() -> task.apply(next), pool));
                }
                done.accept(blob, running.remove().join());
            }
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
