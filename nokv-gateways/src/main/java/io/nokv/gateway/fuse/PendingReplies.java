package io.nokv.gateway.fuse;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The requests in flight. The kernel cannot end a program before its request has a reply, so a stalled request is answered early after a signal. Thread-safe. */
final class PendingReplies {
    /** Each abandoned request keeps its thread until its work ends. */
    private static final int MAX_ABANDONED = 1_024;

    private final Set<PendingReply> all = ConcurrentHashMap.newKeySet();
    private final AtomicInteger abandoned = new AtomicInteger();
    /** The abandoned changes in flight. The kernel has released its locks for them, so a later request could overtake them. */
    private final Map<PendingReply, CompletableFuture<Void>> changes = new ConcurrentHashMap<>();

    /** Registers a request, and waits until it may start. {@link #end} must follow, even after an exception. */
    void begin(PendingReply reply) {
        all.add(reply);
        switch (reply.opcode) {
            case Protocol.LOOKUP, Protocol.GETATTR, Protocol.SETATTR, Protocol.OPEN, Protocol.FSYNC, Protocol.STATFS,
                    Protocol.READDIR, Protocol.READDIRPLUS, Protocol.GETXATTR, Protocol.LISTXATTR, Protocol.GETLK,
                    Protocol.LINK, Protocol.RENAME, Protocol.RENAME2, Protocol.SETXATTR ->
                awaitChanges(reply, PendingReply.Stage.REPEATABLE);
            case Protocol.CREATE, Protocol.MKNOD, Protocol.MKDIR, Protocol.SYMLINK, Protocol.UNLINK, Protocol.RMDIR,
                    Protocol.REMOVEXATTR ->
                awaitChanges(reply, PendingReply.Stage.CHANGING);
            // EINTR would become SIGBUS in a mapping, and programs take it for success from close(2).
            case Protocol.READ, Protocol.FLUSH -> reply.enter(PendingReply.Stage.KILLABLE);
            default -> {
                // The file system chooses the stage.
            }
        }
    }

    private void awaitChanges(PendingReply reply, PendingReply.Stage next) {
        if (!changes.isEmpty()) {
            reply.enter(PendingReply.Stage.REPEATABLE);
            changes.values().forEach(CompletableFuture::join);
        }
        reply.enter(next);
    }

    void end(PendingReply reply) {
        try {
            reply.end();
        } finally {
            all.remove(reply);
            if (!reply.claim()) {
                abandoned.decrementAndGet();
                CompletableFuture<Void> change = changes.remove(reply);
                if (change != null) {
                    change.complete(null);
                }
            }
        }
    }

    /** Abandons the stalled requests of signalled programs, and passes each to {@code interrupt}. */
    void abandonSignalled(Consumer<PendingReply> interrupt) {
        for (PendingReply reply : all) {
            if (reply.isStalled() && abandoned.get() < MAX_ABANDONED
                    && reply.abandonIfSignalled(() -> changes.put(reply, new CompletableFuture<>()))) {
                abandoned.incrementAndGet();
                interrupt.accept(reply);
            }
        }
    }

    /** Calls {@link PendingReply#await} for each request that is in flight now. */
    void awaitAll() {
        try {
            for (PendingReply reply : List.copyOf(all)) {
                reply.await();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    long count() {
        return all.size();
    }

    long stalledCount() {
        return all.stream().filter(PendingReply::isStalled).count();
    }
}
