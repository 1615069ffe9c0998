package io.nokv.gateway.s3;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/**
 * What happens to the objects of a bucket, whoever does it, as lines of JSON in the format of S3's event notifications. One thread.
 */
final class Events {
    private record Name(long parent, FileName name) {}

    private static final long PATIENCE_MILLIS = 10_000;
    /** Within this time the other events of a transaction have come, too. */
    private static final long SAME_COMMIT_MILLIS = 100;
    private static final int MAX_HANDLED = 10_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Objects objects;
    private final String bucket;
    private final String prefix;
    private final long root;
    /** The requested names of events, which may end in an asterisk. An empty list selects all. */
    private final List<String> filter;
    /** The names that the current transaction has changed most recently. Each of its steps has an event, but an object needs only one. */
    private final SequencedSet<Name> handled = new LinkedHashSet<>();
    private long handledVersion;

    Events(Objects objects, Request request) {
        this.objects = objects;
        this.bucket = request.bucket();
        this.prefix = request.query().getOrDefault("prefix", "");
        this.root = objects.bucket(bucket, 0);
        this.filter = Stream.of(request.query().get("events").split(",")).filter(name -> name.startsWith("s3:"))
                .toList();
    }

    Namespace.Watch watch(long cursor) {
        return objects.namespace.watchSubtree(objects.mount, root, cursor);
    }

    /** Until the client has gone, which a write finds out: an empty line comes when nothing happens. */
    void send(Namespace.Watch watch, OutputStream out) throws IOException {
        WatchEvent removed = null;
        while (true) {
            WatchEvent event = watch.next(removed == null ? PATIENCE_MILLIS : SAME_COMMIT_MILLIS);
            if (removed != null && !isReplacement(removed, event)) {
                line(out, "s3:ObjectRemoved:Delete", removed);
            }
            removed = null;
            if (event == null) {
                out.write('\n');
                out.flush();
                continue;
            }
            if (event.name() == null) {
                continue;
            }
            boolean isFirst = markHandled(event);
            switch (event.kind()) {
                case CREATED, LINKED -> line(out, "s3:ObjectCreated:Put", event);
                case RENAMED_TO -> line(out, "s3:ObjectCreated:Copy", event);
                case RENAMED_FROM -> line(out, "s3:ObjectRemoved:Delete", event);
                case REMOVED -> removed = event;
                case CHANGED -> {
                    if (isFirst) {
                        line(out, "s3:ObjectCreated:Put", event);
                    }
                }
            }
        }
    }

    /** Returns whether this is the first event of its name in its transaction. */
    private boolean markHandled(WatchEvent event) {
        if (event.version() != handledVersion) {
            handledVersion = event.version();
            handled.clear();
        } else if (handled.size() >= MAX_HANDLED) {
            handled.removeFirst();
        }
        return handled.add(new Name(event.parent(), event.name()));
    }

    private boolean isRequested(String name) {
        return filter.isEmpty() || filter.stream().anyMatch(
                wanted -> wanted.endsWith("*")
                        ? name.startsWith(wanted.substring(0, wanted.length() - 1))
                        : name.equals(wanted));
    }

    /** Returns whether the commit at {@code version} has changed the bytes of a file that existed before. */
    private boolean isRewritten(Entry entry, long version) {
        Entry before = entry(entry.inode(), version - 1);
        return before != null && !objects.hasSameBytes(before.attributes(), version - 1, entry.attributes(), version);
    }

    /** Whether the entry went because another one took its place in the same transaction. */
    private static boolean isReplacement(WatchEvent removed, WatchEvent next) {
        return next != null && next.version() == removed.version() && next.parent() == removed.parent()
                && removed.name().equals(next.name()) && next.kind() != WatchEvent.Kind.REMOVED;
    }

    private void line(OutputStream out, String name, WatchEvent event) throws IOException {
        if (!isRequested(name)) {
            return;
        }
        boolean removes = name.startsWith("s3:ObjectRemoved");
        // As it was then, since it may be gone or elsewhere by now.
        long version = event.version() - (removes ? 1 : 0);
        Entry entry = entry(event.inode(), version);
        String path = entry == null || entry.attributes().isDirectory() ? null : path(event.parent(), version);
        String key = path == null ? null : path + new String(event.name().bytes(), StandardCharsets.UTF_8);
        if (key == null || !key.startsWith(prefix)
                || (event.kind() == WatchEvent.Kind.CHANGED && !isRewritten(entry, version))) {
            return;
        }
        ObjectNode line = JSON.createObjectNode();
        ObjectNode record = line.putArray("Records").addObject().put("eventVersion", "2.1").put("eventSource", "nokv")
                .put("eventTime", Instant.now().toString()).put("eventName", name);
        ObjectNode s3 = record.putObject("s3").put("s3SchemaVersion", "1.0");
        s3.putObject("bucket").put("name", bucket);
        ObjectNode object = s3.putObject("object").put("key", Uris.encode(key, true)).put("sequencer",
                "%016X".formatted(event.cursor()));
        if (!removes) {
            object.put("size", entry.attributes().size());
        }
        out.write(JSON.writeValueAsBytes(line));
        out.write('\n');
        out.flush();
    }

    /** Of a directory, relative to the bucket; null when it was not below it. */
    private String path(long directory, long version) {
        StringBuilder path = new StringBuilder();
        for (long at = directory; at != root;) {
            Entry entry = at == Namespace.ROOT_INODE ? null : entry(at, version);
            if (entry == null || entry.name() == null) {
                return null;
            }
            path.insert(0, new String(entry.name().bytes(), StandardCharsets.UTF_8) + "/");
            at = entry.parent();
        }
        return path.toString();
    }

    /** With its place; null for what came and went in one transaction. */
    private Entry entry(long inode, long version) {
        try {
            return objects.namespace.lookupInode(objects.mount, inode, version);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }
}
