package io.nokv.server.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.grpc.SlowCalls;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Logs statements and calls that took long, with mounts and paths instead of numbers. A thread of its own looks the names up and writes;
 * what it cannot keep up with is counted. Thread-safe.
 */
public final class SlowOperations implements AutoCloseable {
    /** The requests that wrap a change or a listing together with a path. */
    private static final List<String> WRAPPERS = List.of("ApplyRequest", "ListPathRequest");
    private static final System.Logger LOG = System.getLogger("io.nokv.slow");
    private static final int WAITING = 100;
    private static final int MAX_SQL = 1_000;
    /** Statements with a password are cut there. */
    private static final Pattern PASSWORD = Pattern.compile("(?is)\\bpassword\\b.*");

    private final long fromNanos;
    private final LocalNamespace namespace;
    private final BlockingQueue<Supplier<String>> waiting = new ArrayBlockingQueue<>(WAITING);
    private final AtomicLong left = new AtomicLong();
    private final Thread writer;

    private SlowOperations(long millis, LocalNamespace namespace) {
        this.fromNanos = millis == 0 ? Long.MAX_VALUE : millis * 1_000_000;
        this.namespace = namespace;
        this.writer = Thread.ofVirtual().name("slow-operations").unstarted(this::write);
    }

    /**
     * @param millis what takes longer is logged; 0 for nothing
     * @param namespace knows the names
     */
    public static SlowOperations start(long millis, LocalNamespace namespace) {
        SlowOperations operations = new SlowOperations(millis, namespace);
        operations.writer.start();
        return operations;
    }

    /** For the gRPC server. */
    public SlowCalls calls() {
        return new SlowCalls(fromNanos, (rpc, request, nanos, refusal) -> say(() -> rpc + place(request) + " took "
                + Amounts.time(nanos) + (refusal == null ? "" : " and failed: " + refusal)));
    }

    /**
     * A statement has ended.
     *
     * @param refusal why it failed, else null
     */
    public void statement(String sql, String mount, String user, long nanos, String refusal) {
        if (nanos >= fromNanos) {
            say(() -> "a statement" + (user.isEmpty() ? "" : " of " + user) + " on mount " + mount + " took "
                    + Amounts.time(nanos) + (refusal == null ? "" : " and failed: " + refusal) + ": " + shown(sql));
        }
    }

    /** The statement up to a password, if it has one. */
    public static String withoutPassword(String sql) {
        return PASSWORD.matcher(sql).replaceFirst("PASSWORD ...");
    }

    static String shown(String sql) {
        String line = withoutPassword(sql).replaceAll("\\s+", " ").strip();
        return line.length() <= MAX_SQL ? line : line.substring(0, MAX_SQL) + " ...";
    }

    private void say(Supplier<String> message) {
        if (!waiting.offer(message)) {
            left.incrementAndGet();
        }
    }

    private void write() {
        try {
            while (true) {
                String message = waiting.take().get();
                long more = left.getAndSet(0);
                LOG.log(Level.WARNING, message + (more == 0 ? "" : " (" + more + " similar messages were suppressed)"));
            }
        } catch (InterruptedException _) {
            // Closed.
            waiting.clear();
        }
    }

    /** " of data:/runs/7/weights" */
    private String place(Message request) {
        if (WRAPPERS.contains(request.getDescriptorForType().getName())) {
            return placeOfWrapped(request);
        }
        if (valueOf(request, "mount") instanceof String mount) {
            return " of " + mount + ":" + path(mount, request);
        }
        if (request.getDescriptorForType().findFieldByName("steps") instanceof FieldDescriptor steps
                && request.getField(steps) instanceof List<?> list && !list.isEmpty()) {
            Message first = chosen((Message) list.getFirst());
            return " of " + Amounts.count(list.size(), "step", "steps")
                    + (first == null ? "" : ", the first" + place(first));
        }
        return "";
    }

    /** Describes a change or listing that is wrapped together with its path. */
    private String placeOfWrapped(Message request) {
        Message inner = chosen(valueOf(request, "change") instanceof Message change ? change : request);
        if (inner == null) {
            return "";
        }
        return valueOf(request, "path") instanceof Message spec && !spec.getAllFields().isEmpty()
                && valueOf(inner, "mount") instanceof String mount
                        ? " of " + mount + ":" + pathOfSpec(mount, spec)
                        : place(inner);
    }

    /** Returns the message in the oneof of {@code wrapper}, or null if it is unset. */
    private static Message chosen(Message wrapper) {
        FieldDescriptor field = wrapper.getOneofFieldDescriptor(wrapper.getDescriptorForType().getOneofs().getFirst());
        return field == null ? null : (Message) wrapper.getField(field);
    }

    private String pathOfSpec(String mount, Message spec) {
        String start = valueOf(spec, "start") instanceof Long inode && inode != 0 ? path(mount, inode) : "";
        String rest = valueOf(spec, "path") instanceof ByteString path ? NameEscapes.escape(path.toByteArray()) : "";
        return start.isEmpty() || rest.isEmpty() || start.equals("/") ? start + rest : start + "/" + rest;
    }

    private String path(String mount, Message request) {
        if (valueOf(request, "path") instanceof Message spec) {
            return pathOfSpec(mount, spec);
        }
        if (valueOf(request, "path") instanceof ByteString path) {
            return NameEscapes.escape(path.toByteArray());
        }
        for (String field : List.of("parent", "directory", "from_parent", "inode", "root")) {
            if (valueOf(request, field) instanceof Long inode) {
                String name = !field.endsWith("parent")
                        ? ""
                        : valueOf(request, field.equals("parent") ? "name" : "from_name") instanceof ByteString bytes
                                ? NameEscapes.escape(bytes.toByteArray())
                                : "";
                String directory = path(mount, inode);
                return name.isEmpty() ? directory : (directory.equals("/") ? "" : directory) + "/" + name;
            }
        }
        return "/";
    }

    private String path(String mount, long inode) {
        try (NamespaceView view = namespace.view(0)) {
            return NameEscapes.escape(view.pathOf(mount, inode));
        } catch (RuntimeException e) {
            // It is gone, or the database closes.
            return "inode " + inode;
        }
    }

    /** Null when the request has no such field. */
    private static Object valueOf(Message request, String field) {
        FieldDescriptor known = request.getDescriptorForType().findFieldByName(field);
        return known == null || known.isRepeated() ? null : request.getField(known);
    }

    @Override
    public void close() {
        writer.interrupt();
    }
}
