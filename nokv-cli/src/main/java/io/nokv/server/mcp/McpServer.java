package io.nokv.server.mcp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Answers the messages of one client until its stream ends. Tools run beside each other; messages are written one at a time. */
public final class McpServer {
    private static final System.Logger LOG = System.getLogger(McpServer.class.getName());
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Each request says its version, and there is no handshake. */
    private static final String STATELESS = "2026-07-28";
    /** Those that begin with {@code initialize}, the newest first. */
    private static final List<String> WITH_HANDSHAKE = List.of("2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05");
    private static final String META = "io.modelcontextprotocol/";
    private static final int HOUR_MILLIS = 3_600_000;

    private static final int PARSE_ERROR = -32_700;
    private static final int INVALID_REQUEST = -32_600;
    private static final int METHOD_NOT_FOUND = -32_601;
    private static final int INVALID_PARAMS = -32_602;
    private static final int INTERNAL_ERROR = -32_603;
    private static final int UNSUPPORTED_VERSION = -32_022;

    private static final String INSTRUCTIONS = "Answers questions about the metadata of files in a NoKV database, for example who uses the most "
            + "space. Call \"schema\" first, then \"query\".";

    private final DatabaseTools tools;
    private final String version;
    private final PrintStream out;
    private final Set<JsonNode> cancelled = ConcurrentHashMap.newKeySet();

    private McpServer(DatabaseTools tools, String version, PrintStream out) {
        this.tools = tools;
        this.version = version;
        this.out = out;
    }

    /** An error of the protocol. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        private final int code;
        private final transient JsonNode data;

        Refusal(int code, String message, JsonNode data) {
            super(message);
            this.code = code;
            this.data = data;
        }
    }

    /**
     * Serves until {@code in} ends, and waits for the answers under way.
     *
     * @param version of this program, for the client to show
     */
    public static void serve(DatabaseTools tools, String version, InputStream in, PrintStream out) throws IOException {
        McpServer server = new McpServer(tools, version, out);
        try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
                BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isBlank()) {
                    server.take(line, calls);
                }
            }
        }
    }

    private void take(String line, ExecutorService calls) {
        JsonNode message;
        try {
            message = JSON.readTree(line);
        } catch (JsonProcessingException e) {
            fail(null, new Refusal(PARSE_ERROR, "no JSON", null));
            return;
        }
        JsonNode id = message.get("id");
        JsonNode params = message.path("params");
        String method = message.path("method").textValue();
        if (method == null) {
            fail(id, new Refusal(INVALID_REQUEST, "the request has no method", null));
        } else if (id == null) {
            if (method.equals("notifications/cancelled") && params.has("requestId")) {
                cancelled.add(params.get("requestId"));
                tools.cancel(params.get("requestId"));
            }
        } else if (method.equals("tools/call")) {
            calls.execute(() -> answer(id, method, params));
        } else {
            answer(id, method, params);
        }
    }

    private void answer(JsonNode id, String method, JsonNode params) {
        try {
            boolean stateless = isStateless(params);
            ObjectNode result = switch (method) {
                case "initialize" -> initialize(params);
                case "server/discover" -> discover();
                case "ping" -> JSON.createObjectNode();
                case "tools/list" -> cacheable(JSON.createObjectNode(), stateless).set("tools", tools.describe());
                case "tools/call" -> call(id, params);
                default -> throw new Refusal(METHOD_NOT_FOUND, "there is no method " + method, null);
            };
            if (stateless) {
                result.put("resultType", "complete");
            }
            if (!cancelled.remove(id)) {
                write(JSON.createObjectNode().put("jsonrpc", "2.0").<ObjectNode>set("id", id).set("result", result));
            }
        } catch (Refusal e) {
            fail(id, e);
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "the request " + method + " failed", e);
            fail(id, new Refusal(INTERNAL_ERROR, "internal error; see the standard error output of nokv mcp", null));
        }
    }

    /** Whether the request says its version itself; a Refusal when that is unknown here. */
    private static boolean isStateless(JsonNode params) throws Refusal {
        JsonNode wanted = params.path("_meta").path(META + "protocolVersion");
        if (!wanted.isTextual()) {
            return false;
        }
        if (!wanted.textValue().equals(STATELESS)) {
            ObjectNode data = JSON.createObjectNode();
            data.set("supported", versions());
            data.set("requested", wanted);
            throw new Refusal(UNSUPPORTED_VERSION, "Unsupported protocol version", data);
        }
        return true;
    }

    private static ArrayNode versions() {
        ArrayNode all = JSON.createArrayNode().add(STATELESS);
        WITH_HANDSHAKE.forEach(all::add);
        return all;
    }

    private ObjectNode initialize(JsonNode params) {
        String wanted = params.path("protocolVersion").asText();
        ObjectNode result = JSON.createObjectNode().put("protocolVersion",
                WITH_HANDSHAKE.contains(wanted) ? wanted : WITH_HANDSHAKE.getFirst());
        result.putObject("capabilities").putObject("tools");
        result.set("serverInfo", identity());
        return result.put("instructions", INSTRUCTIONS);
    }

    private ObjectNode discover() {
        ObjectNode result = cacheable(JSON.createObjectNode(), true);
        result.set("supportedVersions", versions());
        result.putObject("capabilities").putObject("tools");
        result.putObject("_meta").set(META + "serverInfo", identity());
        return result.put("instructions", INSTRUCTIONS);
    }

    private ObjectNode identity() {
        return JSON.createObjectNode().put("name", "nokv").put("title", "NoKV").put("version", version);
    }

    private static ObjectNode cacheable(ObjectNode result, boolean stateless) {
        return stateless ? result.put("ttlMs", HOUR_MILLIS).put("cacheScope", "public") : result;
    }

    /** What the database refuses is an answer for the assistant, who can ask better. */
    private ObjectNode call(JsonNode id, JsonNode params) throws Refusal {
        String name = params.path("name").asText();
        String text;
        boolean failed = false;
        try {
            text = tools.run(id, name, params.path("arguments"));
        } catch (SQLException e) {
            text = e.getMessage() + " (SQLSTATE " + e.getSQLState() + ")";
            failed = true;
        } catch (IllegalArgumentException e) {
            throw new Refusal(INVALID_PARAMS, e.getMessage(), null);
        }
        if (text == null) {
            throw new Refusal(INVALID_PARAMS, "there is no tool " + name, null);
        }
        ObjectNode result = JSON.createObjectNode();
        result.putArray("content").addObject().put("type", "text").put("text", text);
        return result.put("isError", failed);
    }

    private void fail(JsonNode id, Refusal refusal) {
        if (id != null && cancelled.remove(id)) {
            return;
        }
        ObjectNode message = JSON.createObjectNode().put("jsonrpc", "2.0");
        message.set("id", id);
        ObjectNode error = message.putObject("error").put("code", refusal.code).put("message", refusal.getMessage());
        if (refusal.data != null) {
            error.set("data", refusal.data);
        }
        write(message);
    }

    /** Jackson writes no line breaks. */
    private synchronized void write(JsonNode message) {
        out.print(message + "\n");
        out.flush();
    }
}
