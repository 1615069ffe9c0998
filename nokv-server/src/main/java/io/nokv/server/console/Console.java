package io.nokv.server.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.server.doctor.AclReport;
import io.nokv.server.doctor.HistoryReport;
import io.nokv.server.doctor.PipelineCheck;
import io.nokv.server.http.HttpAnswer;
import io.nokv.server.http.PageRequest;
import io.nokv.server.http.Pages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The console of a server: lets users in, and answers with files of the page and with what the page shows. Thread-safe. */
public final class Console implements Pages, AutoCloseable {
    private static final String API = Pages.BELOW + "api/";
    private static final String SAME_PAGE = "X-NoKV-Console";
    /** The header with the secret of a sign-in. Unlike a cookie, it is not sent to other ports of the same host. */
    private static final String SECRET = "X-NoKV-Secret";
    private static final String SIGN_IN = "sign-in";
    private static final String SIGN_OUT = "sign-out";
    private static final Set<String> POSTS = Set.of("cancel", SIGN_IN, SIGN_OUT);
    private static final JsonMapper JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    /** Writes 64-bit integers as strings, because JavaScript rounds numbers to 53 bits. */
    private static final JsonMapper EXACT_JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .addModule(new SimpleModule().addSerializer(Long.class, ToStringSerializer.instance)
                    .addSerializer(long.class, ToStringSerializer.instance))
            .build();

    /** The page loads what this server has, and a text that became a script would not run. */
    private static final Map<String, String> HEADERS = Map.of("Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none';"
                    + " form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
            "Referrer-Policy", "no-referrer", "Cross-Origin-Opener-Policy", "same-origin",
            "Cross-Origin-Resource-Policy", "same-origin");

    private static final Map<String, String> TYPES = Map.of("html", "text/html; charset=utf-8", "css",
            "text/css; charset=utf-8", "js", "text/javascript; charset=utf-8", "svg", "image/svg+xml");
    private static final Map<String, HttpAnswer> FILES = files("index.html", "console.css", "icon.svg", "console.js",
            "page.js", "text.js", "chart.js", "treemap.js", "overview.js", "space.js",
            "statements.js", "hot.js", "past.js", "nodes.js", "controls.js", "files.js", "details.js", "diff.js",
            "sql.js", "results.js", "csv.js", "trash.js", "sessions.js", "query.js", "dialog.js", "snapshots.js",
            "search.js", "changes.js", "quotas.js", "users.js", "backups.js", "pipelines.js", "catalog.js",
            "completion.js", "recent.js", "signin.js", "versions.js", "review.js", "usage.js", "breakdown.js",
            "growth.js", "bytes.js", "preview.js", "gallery.js", "compare.js", "lines.js", "coverage.js", "sources.js",
            "menu.js", "tiles.js", "trees.js");

    /** Sums of large trees at a time: people who look must not slow clients down. */
    private static final int SUMS = 2;
    private static final long PATIENCE_SECONDS = 10;

    /** Someone who was let in. @param clients null while the server does not know the users */
    private record Visitor(ConsoleClients clients, String user, boolean isSignedIn) {
        /** For everything but what {@code /metrics} tells anybody. */
        ConsoleClients known() {
            if (clients == null) {
                throw new NamespaceException(Reason.OVERLOADED,
                        "the server has not loaded its users yet; try again shortly");
            }
            return clients;
        }

        LocalNamespace namespace() {
            return known().access().as(user);
        }

        PermittedActions permitted() {
            return known().access().permitted(user);
        }

        /** Whether he may see what {@code principal} does. */
        boolean knows(String principal) {
            return administrates() || !user.isEmpty() && user.equals(principal);
        }

        boolean administrates() {
            return clients != null && clients.access().isAdministrator(user);
        }
    }

    private final ConsoleHost host;
    private final History history = new History();
    private final DataPages dataPages = new DataPages();
    private final SignIns signIns = new SignIns(new SystemClock());
    private final Semaphore sums = new Semaphore(SUMS, true);

    private Console(ConsoleHost host) {
        this.host = host;
    }

    /** Begins to keep the history of {@code host}. Close it. */
    public static Console of(ConsoleHost host) {
        Console console = new Console(host);
        console.history.start(host);
        return console;
    }

    private static Map<String, HttpAnswer> files(String... names) {
        Map<String, HttpAnswer> files = new HashMap<>();
        for (String name : names) {
            try (InputStream in = Console.class.getResourceAsStream(name)) {
                files.put(Pages.BELOW + (name.equals("index.html") ? "" : name),
                        new HttpAnswer(200, TYPES.get(name.substring(name.lastIndexOf('.') + 1)), in.readAllBytes(),
                                HEADERS));
            } catch (IOException e) {
                throw new AssertionError("the program has its own files", e);
            }
        }
        return files;
    }

    @Override
    public HttpAnswer answer(PageRequest request) {
        String path = request.path();
        if (path.equals("/") || path.equals("/console")) {
            return new HttpAnswer(302, HttpAnswer.TEXT, new byte[0], Map.of("Location", "console/"));
        }
        if (!path.startsWith(Pages.BELOW)) {
            return null;
        }
        Visitor visitor = null;
        try {
            requireSecureConnection(request.caller());
            if (!path.startsWith(API)) {
                // The files contain no data, and a browser needs them to show the sign-in form.
                if (!isFromBrowser(request)) {
                    letIn(request);
                }
                return FILES.getOrDefault(path, HttpAnswer.text(404, "page not found"));
            }
            String name = path.substring(API.length());
            visitor = name.equals(SIGN_OUT) ? new Visitor(null, "", false) : letIn(request);
            return signed(api(name, request, visitor), request, visitor);
        } catch (NamespaceException e) {
            HttpAnswer failure = HttpAnswer.text(status(e.reason()), e.getMessage());
            if (failure.status() == 401 && (isFromBrowser(request) || request.header().apply(SECRET) != null)) {
                // After a Basic challenge, the browser would cache the password and send it even after a sign-out.
                return new HttpAnswer(401, failure.type(), failure.body(), Map.of("WWW-Authenticate", "NoKV-Sign-In"));
            }
            return visitor == null ? failure : signed(failure, request, visitor);
        }
    }

    private static boolean isFromBrowser(PageRequest request) {
        return request.header().apply("Sec-Fetch-Site") != null;
    }

    /** Adds the name of the user, which has letters, digits and _ . @ - only, and the pages and actions that the console should offer. */
    private HttpAnswer signed(HttpAnswer answer, PageRequest request, Visitor visitor) {
        Map<String, String> headers = new HashMap<>(answer.headers());
        headers.put("X-NoKV-User", Principals.name(visitor.user));
        headers.put("X-NoKV-Actions",
                Boolean.toString(
                        visitor.clients != null && DataPages.isEnabled(request, host.config(), visitor.clients)));
        headers.put("X-NoKV-Superuser", Boolean.toString(visitor.administrates()));
        headers.put("X-NoKV-Own-Password",
                Boolean.toString(visitor.clients != null && visitor.permitted().setOwnPassword()));
        headers.put("X-NoKV-Signed-In", Boolean.toString(visitor.isSignedIn));
        return new HttpAnswer(answer.status(), answer.type(), answer.body(), headers);
    }

    private void requireSecureConnection(Caller caller) {
        if (host.config().tls().requireClientCertificate() && caller.certified() == null) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "the server requires a client certificate signed by its certificate authority");
        }
        ConsoleClients clients = host.clients().stream().findFirst().orElse(null);
        if (clients != null && !caller.confidential() && !clients.access().isOpen()) {
            // Asking for a password would have it sent.
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "passwords are accepted only over TLS; enable TLS or use an SSH tunnel");
        }
    }

    /** Authenticates a request by its sign-in if it has a current one, and otherwise by its own credentials. */
    private Visitor letIn(PageRequest request) {
        ConsoleClients clients = host.clients().stream().findFirst().orElse(null);
        if (clients == null) {
            return new Visitor(null, "", false);
        }
        Caller caller = request.caller();
        String secret = request.header().apply(SECRET);
        SignIns.Credentials stored = secret == null ? null : signIns.find(secret);
        if (stored == null) {
            return new Visitor(clients, clients.logins().user(caller), false);
        }
        try {
            String user = clients.logins().user(caller.withAuthorization(stored.authorization()));
            if (Principals.id(user) != stored.userId()) {
                throw new NamespaceException(Reason.NOT_AUTHENTICATED, "the user has been dropped; sign in again");
            }
            return new Visitor(clients, user, true);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_AUTHENTICATED) {
                signIns.end(secret);
            }
            throw e;
        }
    }

    /** Exchanges the credentials of the request, which {@link #letIn} has verified, for a secret. */
    private HttpAnswer signIn(PageRequest request, Visitor visitor) {
        visitor.known();
        String authorization = request.caller().authorization();
        if (authorization == null || visitor.isSignedIn || visitor.user.isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, visitor.user.isEmpty()
                    ? "the database has no users, so there is no need to sign in; reload the page"
                    : "signing in needs an Authorization header, and no " + SECRET + " header of a current sign-in");
        }
        return json(Map.of("secret",
                signIns.begin(new SignIns.Credentials(Principals.id(visitor.user), authorization))));
    }

    private HttpAnswer signOut(PageRequest request) {
        String secret = request.header().apply(SECRET);
        if (secret == null) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "signing out needs the header " + SECRET);
        }
        signIns.end(secret);
        return json(Map.of("signed_out", true));
    }

    private static int status(Reason reason) {
        return switch (reason) {
            case NOT_AUTHENTICATED -> 401;
            case NOT_PERMITTED, PERMISSION_DENIED -> 403;
            case NOT_FOUND, MOUNT_NOT_FOUND, NOT_A_DIRECTORY -> 404;
            case OVERLOADED, IO_ERROR -> 503;
            case INTERNAL, CORRUPTION -> 500;
            default -> 400;
        };
    }

    private HttpAnswer api(String name, PageRequest request, Visitor visitor) {
        String site = request.header().apply("Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "cross-site requests are not allowed");
        }
        String method = POSTS.contains(name) || DataPages.POSTS.contains(name) ? "POST" : "GET";
        if (!request.method().equals(method)) {
            return new HttpAnswer(405, HttpAnswer.TEXT,
                    ("this resource accepts only " + method + "\n").getBytes(StandardCharsets.UTF_8),
                    Map.of("Allow", method));
        }
        // A page of another site can send this header only after a preflight request, which never succeeds.
        if (method.equals("POST") && request.header().apply(SAME_PAGE) == null) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "a POST request needs the header " + SAME_PAGE
                    + ", which protects the console against cross-site request forgery");
        }
        if (DataPages.READS.contains(name) || DataPages.POSTS.contains(name)) {
            Object response = dataPages.respond(name, request, host, visitor.known(), visitor.user);
            return response instanceof HttpAnswer bytes ? bytes : json(EXACT_JSON, response);
        }
        return switch (name) {
            case SIGN_IN -> signIn(request, visitor);
            case SIGN_OUT -> signOut(request);
            case "cancel" -> cancel(request, visitor);
            case "statements" -> json(new ShownStatements(host.config().log().slowMillis(),
                    statements(all -> all.running(visitor::knows)), statements(all -> all.slow(visitor::knows))));
            case "plan" -> json(plan(id(request), visitor));
            case "overview" -> json(Overview.of(host, history, visitor.clients == null ? null : visitor.namespace(),
                    Principals.name(visitor.user), visitor.administrates()));
            case "hot" -> json(HotPage.of(visitor.namespace(), visitor.known().hot().get()));
            case "past" ->
                json(PastPage.of(visitor.namespace(), visitor.permitted(), host.config().retentionMillis(),
                        visitor.administrates(),
                        visitor.known().holds().get(), host.store()));
            case "acls" -> json(acls(request, visitor));
            case "unconfirmed" -> json(unconfirmed(visitor));
            case "source-problems" -> json(sourceProblems(visitor));
            case "history-kept" -> json(historyKept(visitor));
            case "format" -> json(visitor.namespace().storageFormat());
            case "nodes" -> json(nodes(visitor));
            case "sources" -> json(sources(request, visitor));
            case "pages" -> json(pages(request, visitor));
            case "treemap" -> json(surveying(request, visitor, TreemapPage::of));
            case "trees" -> json(surveying(request, visitor, (namespace, mount, path, options) -> NotableTrees
                    .of(namespace, mount, path == null ? "/" : path, options)));
            case "coverage" -> json(coverage(request, visitor));
            case "space" -> json(summing(() -> space(request.query(), visitor)));
            case "files" -> json(summing(() -> files(request.query(), visitor.namespace())));
            default -> HttpAnswer.text(404, "unknown console resource");
        };
    }

    /** Returns the open problems of all followers, for {@code nokv doctor}. */
    private static List<String> sourceProblems(Visitor visitor) {
        if (!visitor.administrates()) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "the problems of all followers are listed only for a superuser");
        }
        return PipelineCheck.openProblems(visitor.namespace());
    }

    /** Returns the restored mounts that release no blobs, for {@code nokv doctor}. */
    private static List<String> unconfirmed(Visitor visitor) {
        ConsoleClients.DataAccess data = visitor.known().data();
        if (data == null || !visitor.administrates()) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "restored mounts are listed only for a superuser, by a server that serves clients");
        }
        return BlobOwners.unconfirmed(data.store().get().latest());
    }

    /** Returns the snapshots and the setting that keep all later versions, for {@code nokv doctor}. */
    private static HistoryReport historyKept(Visitor visitor) {
        ConsoleClients.DataAccess data = visitor.known().data();
        if (data == null || !visitor.administrates()) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "the snapshots of all mounts are listed only for a superuser, by a server that serves clients");
        }
        return HistoryReport.read(data.store().get().latest(), new SystemClock());
    }

    private static AclReport acls(PageRequest request, Visitor visitor) {
        ConsoleClients.DataAccess data = visitor.known().data();
        if (data == null || !visitor.administrates() || !request.local()) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "ACLs are listed only for a superuser on the machine of a server that serves clients");
        }
        try {
            Map<String, String> query = request.query();
            return AclReport.read(data.store().get(),
                    new AclReport.Position(Long.parseLong(query.getOrDefault("mount", "0")),
                            Math.max(0, Integer.parseInt(query.getOrDefault("index", "0"))),
                            Long.parseLong(query.getOrDefault("inode", "0"))));
        } catch (NumberFormatException _) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "parameters \"mount\", \"index\" and \"inode\" must be numbers");
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private NodesPage nodes(Visitor visitor) {
        visitor.known();
        NodesPage page = host.nodes();
        if (page == null || !page.serves() || !visitor.administrates()) {
            return page;
        }
        try {
            return page.withRegions(host.regions());
        } catch (NokvException | NamespaceException _) {
            // The names of the mounts need a leader, and the nodes are wanted most when there is none.
            return page;
        }
    }

    /** @param slowMillis what takes longer is kept; 0: nothing */
    private record ShownStatements(long slowMillis, List<Statements.Shown> running, List<Statements.Shown> slow) {}

    /** Of all servers for clients together. */
    private <T> List<T> statements(Function<Statements, List<T>> question) {
        return host.clients().stream().map(clients -> question.apply(clients.statements())).filter(Objects::nonNull)
                .flatMap(List::stream).toList();
    }

    private List<String> plan(long id, Visitor visitor) {
        List<String> plan = statements(all -> all.plan(id, visitor::knows));
        if (plan.isEmpty()) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "cannot show the plan: the statement is no longer listed as running or slow");
        }
        return plan;
    }

    private static long id(PageRequest request) {
        try {
            return Long.parseLong(request.query().getOrDefault("id", ""));
        } catch (NumberFormatException e) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "parameter \"id\" must be a numeric statement id");
        }
    }

    private HttpAnswer cancel(PageRequest request, Visitor visitor) {
        long id = id(request);
        boolean cancelled = host.clients().stream()
                .anyMatch(clients -> clients.statements().cancel(id, visitor::knows));
        if (!cancelled) {
            throw new NamespaceException(Reason.NOT_FOUND, "cannot cancel the statement: it is no longer running");
        }
        return json(Map.of("cancelled", true));
    }

    private Space.Page space(Map<String, String> query, Visitor visitor) {
        Boolean isAllocated = "auto".equals(query.get("bytes")) ? null : isAllocated(query);
        return new Space(visitor.namespace(), Principals.name(visitor.user), isAllocated).page(query.get("mount"),
                host.config().mount(), query.get("path"), query.get("next"), query.containsKey("descend"));
    }

    private PageContents pages(PageRequest request, Visitor visitor) {
        return visitor.clients == null
                ? PageContents.NONE
                : PageContents.of(visitor.namespace(), visitor.permitted(),
                        DataPages.isEnabled(request, host.config(), visitor.clients),
                        !statements(all -> all.running(visitor::knows)).isEmpty()
                                || !statements(all -> all.slow(visitor::knows)).isEmpty());
    }

    /** A response that is computed from a {@link TreeSurvey}. */
    private interface Surveyed {
        Object of(LocalNamespace namespace, String mount, @Nullable String path, TreeSurvey.Options options);
    }

    private Object surveying(PageRequest request, Visitor visitor, Surveyed response) {
        ConsoleClients.DataAccess data = DataPages.requireEnabled(request, host.config(), visitor.known());
        Map<String, String> query = request.query();
        TreeSurvey.Options options = new TreeSurvey.Options(
                "files".equals(query.get("bytes"))
                        ? TreeSurvey.Measure.FILES
                        : isAllocated(query) ? TreeSurvey.Measure.ALLOCATED : TreeSurvey.Measure.APPARENT,
                "kind".equals(query.get("by")), "atime".equals(query.get("time")));
        LocalNamespace namespace = visitor.namespace();
        String mount = MountChoice.of(namespace, query.get("mount"), host.config().mount()).mount();
        return summing(() -> DataPages.onLongThread(data.scheduler(),
                () -> response.of(namespace, mount, query.get("path"), options)));
    }

    /** Reports disabled data pages without an error, because every browser requests this to choose its first page. */
    private SourcesPage sources(PageRequest request, Visitor visitor) {
        String reason = DataPages.whyDisabled(request, host.config(), visitor.known());
        return reason == null ? SourcesPage.of(visitor.namespace()) : SourcesPage.disabled(reason);
    }

    private Coverage coverage(PageRequest request, Visitor visitor) {
        Map<String, String> query = request.query();
        long version = DataPages.number(query, "at");
        if (version != 0) {
            DataPages.requireEnabled(request, host.config(), visitor.known());
        }
        LocalNamespace namespace = visitor.namespace();
        String mount = MountChoice.of(namespace, query.get("mount"), host.config().mount()).mount();
        return Coverage.of(namespace, mount, query.get("path"), version);
    }

    private LargestFiles.Page files(Map<String, String> query, LocalNamespace namespace) {
        return LargestFiles.of(namespace, query.getOrDefault("mount", host.config().mount()),
                query.getOrDefault("path", "/"), query.get("next"), isAllocated(query));
    }

    private static boolean isAllocated(Map<String, String> query) {
        String bytes = query.getOrDefault("bytes", "apparent");
        if (!bytes.equals("apparent") && !bytes.equals("allocated")) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "parameter \"bytes\" must be apparent or allocated, not \"" + bytes + "\"");
        }
        return bytes.equals("allocated");
    }

    private <T> T summing(Supplier<T> answer) {
        boolean permitted = false;
        try {
            permitted = sums.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (!permitted) {
                throw new NamespaceException(Reason.OVERLOADED,
                        "the server is busy computing the sizes of other directories; try again later");
            }
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.OVERLOADED, "the server is shutting down");
        } finally {
            if (permitted) {
                sums.release();
            }
        }
    }

    private static HttpAnswer json(Object answer) {
        return json(JSON, answer);
    }

    private static HttpAnswer json(JsonMapper mapper, Object answer) {
        try {
            return new HttpAnswer(200, HttpAnswer.JSON, mapper.writeValueAsBytes(answer), HEADERS);
        } catch (JsonProcessingException e) {
            throw new AssertionError("records have a JSON form", e);
        }
    }

    @Override
    public void close() {
        dataPages.close();
        history.close();
    }
}
