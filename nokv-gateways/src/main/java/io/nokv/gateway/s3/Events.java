package io.nokv.gateway.s3;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What happens to the objects of a bucket, whoever does it, as lines of JSON in the format of S3's event notifications. One thread.
 */
final class Events {
    private record Name(long parent, FileName name) {}

    /** The database, the inode of the bucket, and the cursor of a watch. */
    private static final Pattern CURSOR = Pattern.compile("([0-9a-f]{1,16})-([0-9a-f]{1,16})-([1-9a-f][0-9a-f]{0,15})");
    private static final long HEARTBEAT_MILLIS = 5_000;
    /** The interval at which a quiet stream checks that its bucket still exists. */
    private static final long QUIET_MILLIS = 2_500;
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
    /** Null if the client uses no cursors, and empty to start at the latest version. */
    private final String requestedCursor;
    private long databaseId;
    private long lastLineNanos = System.nanoTime();

    Events(Objects objects, Request request) {
        this.objects = objects;
        this.bucket = request.bucket();
        this.prefix = request.query().getOrDefault("prefix", "");
        this.requestedCursor = request.query().get("cursor");
        this.root = objects.bucket(bucket, 0);
        this.filter = Stream.of(request.query().get("events").split(",")).filter(name -> name.startsWith("s3:"))
                .toList();
    }

    /** Streams events until the client disconnects. If the watch fails after the response has begun, the last line has the error. */
    void stream(Answer answer) throws IOException {
        try (Namespace.Watch watch = watch()) {
            databaseId = watch.databaseId();
            OutputStream out = answer.header("x-nokv-cursor", cursor(watch.cursor())).stream("application/x-ndjson");
            try {
                send(watch, out);
            } catch (NamespaceException e) {
                endWith(out,
                        e.reason() == Reason.VERSION_TOO_OLD
                                ? S3Error.CURSOR_EXPIRED.because(e.getMessage())
                                : Objects.translate(e, S3Error.INTERNAL_ERROR));
            } catch (S3Exception e) {
                endWith(out, e.error() == S3Error.NO_SUCH_VERSION ? S3Error.CURSOR_EXPIRED.because(e.getMessage()) : e);
            }
        }
    }

    private void endWith(OutputStream out, S3Exception error) throws IOException {
        ObjectNode line = newLine();
        line.putObject("Error").put("Code", error.error().code).put("Message", error.getMessage());
        write(out, line);
    }

    private Namespace.Watch watch() {
        if (requestedCursor == null || requestedCursor.isEmpty()) {
            return objects.namespace.watchSubtree(objects.mount, root, 0);
        }
        Matcher cursor = CURSOR.matcher(requestedCursor);
        if (!cursor.matches() || HexFormat.fromHexDigitsToLong(cursor.group(3)) < 0) {
            throw S3Error.INVALID_ARGUMENT.because("invalid cursor: " + requestedCursor);
        } else if (HexFormat.fromHexDigitsToLong(cursor.group(2)) != root) {
            throw S3Error.CURSOR_EXPIRED.because(
                    "the cursor belongs to another bucket, or to an earlier one of this name; list the bucket again");
        }
        return objects.namespace.watchSubtree(objects.mount, root, HexFormat.fromHexDigitsToLong(cursor.group(3)))
                .requireDatabase(HexFormat.fromHexDigitsToLong(cursor.group(1)));
    }

    private String cursor(long position) {
        return Long.toHexString(databaseId) + "-" + Long.toHexString(root) + "-" + Long.toHexString(position);
    }

    private static ObjectNode newLine() {
        ObjectNode line = JSON.createObjectNode();
        line.putArray("Records");
        return line;
    }

    /** @param line null for an empty line */
    private void write(OutputStream out, ObjectNode line) throws IOException {
        if (line != null) {
            out.write(JSON.writeValueAsBytes(line));
        }
        out.write('\n');
        out.flush();
        lastLineNanos = System.nanoTime();
    }

    private void send(Namespace.Watch watch, OutputStream out) throws IOException {
        WatchEvent removed = null;
        while (true) {
            long handledCursor = watch.cursor();
            WatchEvent event = watch.next(removed == null ? QUIET_MILLIS : SAME_COMMIT_MILLIS);
            if (removed != null && !isReplacement(removed, event)) {
                line(out, "s3:ObjectRemoved:Delete", removed);
            }
            removed = null;
            if (event == null) {
                requireSameBucket(0);
            } else if (event.name() != null && event.version() != handledVersion) {
                requireSameBucket(event.version() - 1);
            }
            // Heartbeats detect a disconnect, and keep the cursor from expiring while the filter drops all events.
            if (System.nanoTime() - lastLineNanos >= TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MILLIS)) {
                write(out,
                        requestedCursor == null
                                ? null
                                : newLine().put("cursor", cursor(event == null ? watch.cursor() : handledCursor)));
            }
            if (event == null || event.name() == null) {
                continue;
            }
            boolean isFirst = markHandled(event);
            switch (event.kind()) {
                case CREATED, LINKED -> line(out, "s3:ObjectCreated:Put", event);
                case RENAMED_TO -> line(out, "s3:ObjectCreated:Copy", event);
                case RENAMED_FROM -> line(out, "s3:ObjectRemoved:Delete", event);
                case REMOVED -> removed = event;
                case LABELED -> {
                    // The watch has not asked for labels.
                }
                case CHANGED -> {
                    if (isFirst) {
                        line(out, "s3:ObjectCreated:Put", event);
                    }
                }
            }
        }
    }

    /** Fails if the bucket's name leads elsewhere at a version. The watch follows its directory, and has no event for its removal or rename. */
    private void requireSameBucket(long version) {
        if (objects.findBucket(bucket, version) != root) {
            throw S3Error.CURSOR_EXPIRED.because("bucket " + bucket
                    + " has been deleted, renamed or replaced; open a new stream, and list it again");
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

    /** Returns whether another object has taken the place of a removed one in the same transaction. */
    private boolean isReplacement(WatchEvent removed, WatchEvent next) {
        boolean isSameName = next != null && next.version() == removed.version() && next.parent() == removed.parent()
                && removed.name().equals(next.name()) && next.kind() != WatchEvent.Kind.REMOVED;
        Entry successor = isSameName ? entry(next.inode(), next.version()) : null;
        return successor != null && !successor.attributes().isDirectory();
    }

    private void line(OutputStream out, String nameForObject, WatchEvent event) throws IOException {
        boolean removes = nameForObject.startsWith("s3:ObjectRemoved");
        boolean moves = event.kind() == WatchEvent.Kind.RENAMED_FROM || event.kind() == WatchEvent.Kind.RENAMED_TO;
        if (!moves && !isRequested(nameForObject)) {
            return;
        }
        // The entry may have been moved or removed since.
        long version = event.version() - (removes ? 1 : 0);
        Entry entry = entry(event.inode(), version);
        boolean isPrefix = entry != null && entry.attributes().isDirectory();
        String name = !isPrefix ? nameForObject : removes ? "s3:PrefixRemoved:Move" : "s3:PrefixCreated:Move";
        if (entry == null || (isPrefix && !moves) || !isRequested(name)) {
            return;
        }
        String key = key(event.parent(), event.name(), isPrefix, version);
        if (key == null || !(key.startsWith(prefix) || (isPrefix && prefix.startsWith(key)))
                || (event.kind() == WatchEvent.Kind.CHANGED && !isRewritten(entry, version))) {
            return;
        }
        ObjectNode line = newLine().put("cursor", cursor(event.cursor()));
        ObjectNode record = line.withArrayProperty("Records").addObject().put("eventVersion", "2.1")
                .put("eventSource", "nokv")
                .put("eventTime", Instant.ofEpochMilli(event.version() >>> Identifiers.VERSION_LOGICAL_BITS).toString())
                .put("eventName", name);
        ObjectNode s3 = record.putObject("s3").put("s3SchemaVersion", "1.0");
        s3.putObject("bucket").put("name", bucket);
        ObjectNode object = s3.putObject("object").put("key", Uris.encode(key, true)).put("sequencer",
                "%016X".formatted(event.cursor()));
        if (!removes && !isPrefix) {
            object.put("size", entry.attributes().size());
        }
        String other = event.otherName() == null
                ? null
                : key(event.otherParent(), event.otherName(), isPrefix, event.version() - (removes ? 0 : 1));
        if (other != null) {
            object.put(removes ? "movedTo" : "movedFrom", Uris.encode(other, true));
        }
        write(out, line);
    }

    /** Returns null if the directory was not in the bucket. */
    private String key(long directory, FileName name, boolean isPrefix, long version) {
        String path = path(directory, version);
        return path == null ? null : path + KeyText.of(name.bytes()) + (isPrefix ? "/" : "");
    }

    /** Of a directory, relative to the bucket; null when it was not below it. */
    private String path(long directory, long version) {
        StringBuilder path = new StringBuilder();
        for (long at = directory; at != root;) {
            Entry entry = at == Namespace.ROOT_INODE ? null : entry(at, version);
            if (entry == null || entry.name() == null) {
                return null;
            }
            path.insert(0, KeyText.of(entry.name().bytes()) + "/");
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
