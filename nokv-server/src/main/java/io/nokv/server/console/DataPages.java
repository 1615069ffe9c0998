package io.nokv.server.console;

import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.grpc.BlobService;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.http.PageRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of the data pages and of all actions. These give the access of a client port, so {@code http.dataPages} decides who may use them.
 * Thread-safe.
 */
final class DataPages {
    static final Set<String> READS = Set.of("mounts", "browse", "entry", "diff", "trash", "sessions", "backups",
            "versions", "snapshots", "consumers", "sizes", "content");
    static final Set<String> POSTS = Set.of("sql", "interrupt", "restore", "password");

    private static final int MAX_SQL_BYTES = 1 << 20;
    private static final int MAX_PASSWORD_BYTES = 1 << 16;

    /** The names of the consumers whose changes the user may requeue. */
    record UsableConsumers(String mount, List<String> mounts, List<String> usable) {}

    private final SqlRuns runs = new SqlRuns();
    private final RequestSlots sqlSlots = new RequestSlots(8);
    private final RequestSlots readSlots = new RequestSlots(16);

    /**
     * Returns the response to one of {@link #READS} or {@link #POSTS}: a finished {@code HttpAnswer} for the bytes of a file, and otherwise a value for JSON.
     *
     * @param principal the authenticated user; empty on a server without users
     */
    Object respond(String name, PageRequest request, ConsoleHost host, ConsoleClients clients, String principal) {
        NokvConfig config = host.config();
        ConsoleClients.DataAccess data = requireEnabled(request, config, clients);
        Map<String, String> query = request.query();
        SqlRuns.Key key = new SqlRuns.Key(principal, query.getOrDefault("run", ""));
        if (name.equals("interrupt")) {
            return Map.of("cancelled", runs.cancel(key));
        }
        if (name.equals("password")) {
            return readSlots.run(principal, () -> {
                String password = bodyText(request, "the password", MAX_PASSWORD_BYTES);
                if (password.isEmpty() || password.indexOf(0) >= 0) {
                    throw new NamespaceException(Reason.INVALID_ARGUMENT,
                            "the password is empty, or contains a null character");
                }
                return onLongThread(data.scheduler(), () -> Map.of("user", clients.access().as(principal).users()
                        .alter(query.getOrDefault("user", ""),
                                ScramVerifier.salted(password, new SecureRandom()::nextBytes), null, null)
                        .name()));
            });
        }
        if (name.equals("sql")) {
            SqlRuns.Mode mode = mode(query.getOrDefault("mode", "read"));
            return sqlSlots.run(principal, () -> {
                String text = bodyText(request, "the SQL text", MAX_SQL_BYTES);
                return onLongThread(data.scheduler(), () -> runs.run(data.sql(), config, key,
                        query.getOrDefault("mount", config.mount()), mode, text));
            });
        }
        return readSlots.run(principal, () -> onLongThread(data.scheduler(),
                () -> call(name, query, host, clients.access().as(principal), clients.access().permitted(principal),
                        data.scheduler(), data.blobs().apply(principal))));
    }

    /** Returns whether the sender of a request may use the data pages. */
    static boolean isEnabled(PageRequest request, NokvConfig config, ConsoleClients clients) {
        return whyDisabled(request, config, clients) == null;
    }

    static ConsoleClients.DataAccess requireEnabled(PageRequest request, NokvConfig config, ConsoleClients clients) {
        String reason = whyDisabled(request, config, clients);
        if (reason != null) {
            throw new NamespaceException(Reason.NOT_PERMITTED, reason);
        }
        return Objects.requireNonNull(clients.data());
    }

    /** Returns why the sender of a request may not use the data pages, or null if it may. */
    static @Nullable String whyDisabled(PageRequest request, NokvConfig config, ConsoleClients clients) {
        if (clients.data() == null) {
            return "this node is a dedicated store and serves no clients; open the console of a gateway or a full node";
        }
        String setting = config.http().dataPages();
        if (setting.equals("off")) {
            return "this page is disabled, because http.dataPages is \"off\" in the server's configuration";
        }
        if (setting.equals("local") && !request.local()) {
            return "this page is available only at 127.0.0.1 on the server's machine; use an SSH tunnel, or set"
                    + " http.dataPages to \"all\"";
        }
        return null;
    }

    private static Object call(String name, Map<String, String> query, ConsoleHost host, LocalNamespace namespace,
            PermittedActions may, Scheduler scheduler, BlobService blobs) {
        if (name.equals("backups")) {
            return BackupsPage.of(namespace, host.backups());
        }
        if (name.equals("mounts") && query.containsKey("optional") && namespace.mounts().isEmpty()) {
            return Map.of("mounts", List.of());
        }
        NokvConfig config = host.config();
        MountChoice choice = MountChoice.of(namespace, query.get("mount"), config.mount());
        String path = EscapedPaths.normalize(query.getOrDefault("path", "/"));
        long version = number(query, "at");
        return switch (name) {
            case "mounts" -> choice;
            case "browse" ->
                new FileBrowser(namespace, may, choice, version).list(query.containsKey("path") ? path : null,
                        number(query, "inode"), fileName(query, "from"), ListingOrder.of(query, scheduler::makeWay));
            case "entry" -> new FileBrowser(namespace, may, choice, version).details(path);
            case "sizes" -> {
                try (NamespaceView view = namespace.view(version)) {
                    yield TreeSizes.of(view, choice.mount(), query.getOrDefault("inodes", ""), scheduler::makeWay);
                }
            }
            case "content" -> {
                try (NamespaceView view = namespace.view(version)) {
                    yield FileBytes.read(view, blobs, choice.mount(), path, number(query, "offset"),
                            query.containsKey("length") ? number(query, "length") : FileBytes.MAX_BYTES);
                }
            }
            case "diff" -> DiffPage.of(namespace, choice.mount(), path, number(query, "since"), version,
                    number(query, "skip"), scheduler::makeWay);
            case "trash" -> TrashPage.of(namespace, may, choice, config.trashMillis(), fileName(query, "after"));
            case "restore" -> Map.of("path",
                    TrashPage.restore(namespace, choice.mount(), fileName(query, "name"), query.get("to")));
            case "versions" -> VersionsPage.of(namespace, may, choice, query.containsKey("path") ? path : null,
                    number(query, "before"));
            case "snapshots" -> CoveringSnapshots.of(namespace, choice, path);
            case "consumers" -> new UsableConsumers(choice.mount(), choice.mounts(),
                    namespace.journals().consumers(choice.mount()).stream().map(JournalConsumer::name)
                            .filter(consumer -> may.useConsumer(choice.mount(), consumer)).toList());
            case "sessions" -> SessionsPage.of(namespace, choice, number(query, "after"));
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static SqlRuns.Mode mode(String text) {
        return switch (text) {
            case "read" -> SqlRuns.Mode.READ;
            case "write" -> SqlRuns.Mode.WRITE;
            case "explain" -> SqlRuns.Mode.EXPLAIN;
            default -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "parameter \"mode\" must be read, write or explain, not \"" + text + "\"");
        };
    }

    /** Returns a parameter that is a version, an inode or an offset; 0 if it is absent. */
    static long number(Map<String, String> query, String name) {
        String text = query.getOrDefault(name, "0");
        long number;
        try {
            number = Long.parseLong(text);
        } catch (NumberFormatException _) {
            number = -1;
        }
        if (number < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "parameter \"" + name + "\" must be a non-negative integer, not \"" + text + "\"");
        }
        return number;
    }

    private static @Nullable FileName fileName(Map<String, String> query, String name) {
        String text = query.get(name);
        return text == null ? null : FileName.ofEscaped(text);
    }

    private static String bodyText(PageRequest request, String what, int maxBytes) {
        try {
            byte[] body = request.body().readNBytes(maxBytes + 1);
            if (body.length > maxBytes) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        what + " exceeds the limit of " + maxBytes + " bytes");
            }
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        } catch (CharacterCodingException e) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, what + " is not valid UTF-8", e);
        } catch (IOException e) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the request body is incomplete", e);
        }
    }

    /** Runs CPU-bound work off the virtual threads, which it would block, along with the request that cancels it. */
    static <T> T onLongThread(Scheduler scheduler, Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, task -> scheduler.executeLong("console", task)).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    void close() {
        runs.close();
    }
}
