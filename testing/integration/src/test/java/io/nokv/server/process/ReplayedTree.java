package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The names of a mount, which is empty at first, as one watch tells them. It never lists, so an event that is missing or told twice shows. */
final class ReplayedTree {
    private final NamespaceClient client;
    private final String mount;
    private final Map<String, Long> names = new HashMap<>();
    private final CompletableFuture<Void> following;
    private volatile long last = Long.MAX_VALUE;
    private long cursor;
    private long events;

    ReplayedTree(List<Integer> ports, String mount) {
        this.client = NamespaceClient.connect(NamespaceClientOptions
                .of(ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")), 1));
        this.mount = mount;
        this.cursor = client.readVersion();
        this.following = CompletableFuture.runAsync(this::follow, Thread::startVirtualThread);
    }

    private void follow() {
        while (cursor < last) {
            try (Namespace.Watch watch = client.watchSubtree(mount, Namespace.ROOT_INODE, cursor)) {
                while (cursor < last) {
                    WatchEvent event = watch.next(200);
                    if (event != null) {
                        replay(event);
                    }
                }
            } catch (NamespaceException e) {
                if (!e.reason().retryable() && e.reason() != Reason.CLOSED && e.reason() != Reason.IO_ERROR) {
                    throw e;
                }
            }
        }
    }

    private void replay(WatchEvent event) {
        assertTrue(event.cursor() > cursor, () -> event + " after cursor " + cursor);
        cursor = event.cursor();
        events++;
        if (event.name() == null) {
            return;
        }
        String name = event.parent() + "/" + event.name();
        switch (event.kind()) {
            case CREATED, LINKED -> assertNull(names.put(name, event.inode()), event::toString);
            case RENAMED_TO -> names.put(name, event.inode());
            case REMOVED, RENAMED_FROM -> assertEquals(event.inode(), names.remove(name), event::toString);
            case CHANGED, LABELED -> assertEquals(event.inode(), names.get(name), event::toString);
        }
    }

    void expectWell() {
        following.getNow(null);
    }

    /** When nobody changes the mount any more: compares, and returns the number of events. */
    long end() {
        try (client) {
            FileName mark = FileName.of("the end");
            client.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, mark, NewInode.file(0644)), null);
            last = client.apply(new Mutation.Unlink(mount, Namespace.ROOT_INODE, mark), null).version();
            following.join();
            Map<String, Long> listed = new HashMap<>();
            list(Namespace.ROOT_INODE, listed);
            assertEquals(listed, names);
            return events;
        }
    }

    private void list(long directory, Map<String, Long> into) {
        FileName after = null;
        do {
            NamePage page = client.readDir(mount, directory, after, Namespace.MAX_PAGE, 0);
            for (NamePage.Item item : page.items()) {
                into.put(directory + "/" + item.name(), item.inode());
                if (item.type() == FileType.DIRECTORY) {
                    list(item.inode(), into);
                }
            }
            after = page.next();
        } while (after != null);
    }
}
