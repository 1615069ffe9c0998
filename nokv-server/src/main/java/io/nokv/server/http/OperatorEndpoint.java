package io.nokv.server.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nokv.base.login.FailedLogins;
import io.nokv.base.system.DescriptorBudget;
import io.nokv.base.system.LocalPeer;
import io.nokv.base.system.WatchedExchanges;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.CommonName;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;

/** The HTTP server of health, metrics and counters. Thread-safe. */
public final class OperatorEndpoint implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(OperatorEndpoint.class.getName());
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    /** A caller who needs no login if any caller does. */
    private static final Caller ROOT = new Caller(true, null, null, "unknown", () -> 0);
    private static final int BACKLOG = 64;

    /** The limits of the JDK's server, which reads them once. */
    private static final Map<String, String> LIMITS = Map.of("sun.net.httpserver.maxReqHeaders", "50",
            "sun.net.httpserver.maxReqHeaderSize", "16384", "jdk.httpserver.maxConnections",
            String.valueOf(DescriptorBudget.ofProcess().maxOperatorConnections()));

    /** Says whether the process should get traffic. */
    public interface Readiness {
        /** Null when ready, else why not. */
        String reasonNotReady();
    }

    private final HttpServer server;
    private final WatchedExchanges exchanges = new WatchedExchanges();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final Supplier<List<StatsGroup>> groups;
    private final Supplier<String> furtherMetrics;
    private final Readiness readiness;
    private final Predicate<Caller> mayAdminister;
    private final Pages pages;
    private final HttpTls tls;
    private final String host;

    private OperatorEndpoint(HttpServer server, String host, HttpTls tls, Supplier<List<StatsGroup>> groups,
            Supplier<String> furtherMetrics, Readiness readiness, Predicate<Caller> mayAdminister, Pages pages) {
        this.server = server;
        this.host = host;
        this.tls = tls;
        this.mayAdminister = mayAdminister;
        this.pages = pages;
        this.groups = groups;
        this.furtherMetrics = furtherMetrics;
        this.readiness = readiness;
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
    }

    /**
     * Listens at {@code address}; port 0 lets the system choose.
     *
     * @param groups what there is to show at the moment
     * @param furtherMetrics Prometheus text that is appended to {@code /metrics}
     * @throws IOException when the address cannot be used
     */
    public static OperatorEndpoint start(InetSocketAddress address, Supplier<List<StatsGroup>> groups,
            Supplier<String> furtherMetrics, Readiness readiness) throws IOException {
        return start(address, null, groups, furtherMetrics, readiness, _ -> true, Pages.NONE);
    }

    /**
     * {@link #start(InetSocketAddress, Supplier, Supplier, Readiness)} for TLS connections only.
     *
     * @param tls null for plain text
     * @param mayAdminister whether a caller may see names of users' files, if he is on this machine
     * @param pages decide themselves who may see what
     */
    public static OperatorEndpoint start(InetSocketAddress address, HttpTls tls, Supplier<List<StatsGroup>> groups,
            Supplier<String> furtherMetrics, Readiness readiness, Predicate<Caller> mayAdminister, Pages pages)
            throws IOException {
        LIMITS.forEach((name, value) -> {
            if (System.getProperty(name) == null) {
                System.setProperty(name, value);
            }
        });
        OperatorEndpoint endpoint = new OperatorEndpoint(listen(address, tls), address.getHostString(), tls, groups,
                furtherMetrics, readiness, mayAdminister, pages);
        endpoint.exchanges.start(endpoint.server, endpoint::handle);
        return endpoint;
    }

    private static HttpServer listen(InetSocketAddress address, HttpTls tls) throws IOException {
        if (tls == null) {
            return HttpServer.create(address, BACKLOG);
        }
        HttpsServer server = HttpsServer.create(address, BACKLOG);
        server.setHttpsConfigurator(new HttpsConfigurator(tls.context()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                wanted.setWantClientAuth(tls.isKnown() != null);
                parameters.setSSLParameters(wanted);
            }
        });
        return server;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    private WatchedExchanges.Response handle(HttpExchange exchange) {
        HttpAnswer answer;
        try {
            answer = answer(exchange);
        } catch (RuntimeException e) {
            String incident = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
            LOG.log(Level.ERROR,
                    "incident " + incident + ": the request for " + exchange.getRequestURI().getPath() + " failed",
                    e);
            answer = HttpAnswer.text(500,
                    "internal error; for details, search the server log for incident " + incident);
        }
        exchange.getResponseHeaders().set("Content-Type", answer.type());
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        answer.headers().forEach(exchange.getResponseHeaders()::set);
        if (answer.status() == 401 && !answer.headers().containsKey("WWW-Authenticate")) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"NoKV\", charset=\"UTF-8\"");
        }
        if (answer.status() == 405) {
            exchange.getResponseHeaders().set("Allow", answer.headers().getOrDefault("Allow", "GET, HEAD"));
        }
        return new WatchedExchanges.Response(answer.status(), answer.body());
    }

    private HttpAnswer answer(HttpExchange exchange) {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        if (!method.equals("GET") && !method.equals("HEAD") && !path.startsWith(Pages.BELOW)) {
            return HttpAnswer.text(405, "method not allowed; use GET or HEAD");
        }
        return switch (path) {
            case "/healthz" -> HttpAnswer.text(200, "ok");
            case "/readyz" -> {
                String reason = readiness.reasonNotReady();
                yield reason == null ? HttpAnswer.text(200, "ready") : HttpAnswer.text(503, reason);
            }
            case "/metrics" -> HttpAnswer.of(200, PROMETHEUS,
                    registry.scrape() + StatsText.prometheus(groups.get()) + furtherMetrics.get());
            case "/debug/vars" -> {
                boolean names = "names=true".equals(exchange.getRequestURI().getQuery());
                HttpAnswer refusal = names ? refusalOfNames(exchange) : null;
                yield refusal != null
                        ? refusal
                        : HttpAnswer.of(200, HttpAnswer.JSON, StatsText.json(groups.get(), names));
            }
            default -> {
                HttpAnswer page = page(exchange);
                yield page != null
                        ? page
                        : HttpAnswer.text(404,
                                "not found; the available paths are /console/, /healthz, /readyz, /metrics and "
                                        + "/debug/vars");
            }
        };
    }

    /** Null when there is none. */
    private HttpAnswer page(HttpExchange exchange) {
        return isMisled(exchange)
                ? misled()
                : pages.answer(new PageRequest(exchange.getRequestMethod(), exchange.getRequestURI().getPath(),
                        PageRequest.parameters(exchange.getRequestURI().getRawQuery()), caller(exchange),
                        exchange.getRequestHeaders()::getFirst, LocalRequests.isLocal(exchange),
                        exchange.getRequestBody()));
    }

    private Caller caller(HttpExchange exchange) {
        SSLSession session = exchange instanceof HttpsExchange encrypted ? encrypted.getSSLSession() : null;
        return new Caller(session != null || exchange.getRemoteAddress().getAddress().isLoopbackAddress(),
                session != null && tls.isKnown() != null && tls.isKnown().test(session) ? CommonName.of(session) : null,
                exchange.getRequestHeaders().getFirst("Authorization"),
                FailedLogins.addressOf(exchange.getRemoteAddress()),
                new LocalPeer(exchange.getLocalAddress(), exchange.getRemoteAddress()));
    }

    /** Whether the site that a browser shows is another one, where nobody is asked for a password. With TLS no certificate names that site. */
    private boolean isMisled(HttpExchange exchange) {
        return tls == null && !OwnNames.has(exchange.getRequestHeaders().getFirst("Host"), host)
                && mayAdminister.test(ROOT);
    }

    private static HttpAnswer misled() {
        return HttpAnswer.text(421,
                "unrecognized Host header; use the server's IP address, as in http://127.0.0.1:9101, or the name "
                        + "set as \"listen\" in nokv.json. Other names are rejected to prevent DNS rebinding");
    }

    /** Null when the caller may see names. */
    private HttpAnswer refusalOfNames(HttpExchange exchange) {
        if (isMisled(exchange)) {
            return misled();
        }
        if (!exchange.getRemoteAddress().getAddress().isLoopbackAddress()) {
            return HttpAnswer.text(403, "file names are shown only to clients on the server's machine");
        }
        Caller caller = caller(exchange);
        if (mayAdminister.test(caller)) {
            return null;
        }
        return HttpAnswer.text(caller.authorization() == null ? 401 : 403,
                "file names are shown only to administrators");
    }

    /** Stops at once; requests in progress get a second to end. */
    @Override
    public void close() {
        server.stop(1);
        exchanges.close();
        gcMetrics.close();
        registry.close();
    }
}
