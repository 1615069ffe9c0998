package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.testing.Await;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Chromium without a window, driven by its DevTools protocol. For one thread. */
final class Browser implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;
    private static final String LISTENING = "DevTools listening on ";
    private static final Pattern NAVIGATED = Pattern.compile("target navigated|(?i)execution context");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<Integer, CompletableFuture<JsonNode>> asked = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();
    /** What pages wrote to the console, exceptions and violations of their policy among it. */
    private final BlockingQueue<String> complaints = new LinkedBlockingQueue<>();
    private final WebSocket socket;
    private String page;
    private volatile String session;

    /** Where it is; null when this machine has none. */
    static String find() {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, "chromium")).filter(Files::isExecutable).map(Path::toString)
                .findFirst().orElse(null);
    }

    /** @param profile an empty directory */
    Browser(Path profile) throws Exception {
        List<String> command = new ArrayList<>(List.of(find(), "--headless", "--disable-gpu", "--disable-quic",
                "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
                "--user-data-dir=" + profile, "--remote-debugging-port=0"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox");
        }
        command.add("about:blank");
        process = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        BufferedReader log = process.errorReader();
        String line = log.readLine();
        while (line != null && !line.startsWith(LISTENING)) {
            line = log.readLine();
        }
        if (line == null) {
            throw new IOException("chromium ended with " + process.waitFor());
        }
        Thread.ofVirtual().start(() -> {
            try {
                // A pipe that nobody reads would stop it.
                log.transferTo(Writer.nullWriter());
            } catch (IOException e) {
                // Closed.
                return;
            }
        });
        socket = client.newWebSocketBuilder()
                .buildAsync(URI.create(line.substring(LISTENING.length()).strip()), new Messages())
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** Opens an empty tab with default settings and no complaints. The other methods act on it. */
    void openTab() throws Exception {
        complaints.clear();
        page = call(null, "Target.createTarget", Map.of("url", "about:blank")).get("targetId").asText();
        session = call(null, "Target.attachToTarget", Map.of("targetId", page, "flatten", true)).get("sessionId")
                .asText();
        for (String domain : List.of("Page", "Runtime", "Log", "Network")) {
            call(domain + ".enable", Map.of());
        }
    }

    void closeTab() throws Exception {
        session = null;
        call(null, "Target.closeTarget", Map.of("targetId", page));
    }

    private final class Messages implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                take(text.toString());
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    private void take(String text) {
        JsonNode message;
        try {
            message = JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (message.has("id")) {
            asked.remove(message.get("id").asInt()).complete(message);
            return;
        }
        if (!message.path("sessionId").asText().equals(session)) {
            return;
        }
        JsonNode parameters = message.get("params");
        switch (message.get("method").asText()) {
            case "Runtime.exceptionThrown" -> complaints.add(parameters.get("exceptionDetails").toString());
            case "Log.entryAdded" -> complaints.add(parameters.get("entry").toString());
            case "Runtime.consoleAPICalled" -> complaints.add(parameters.get("args").toString());
            default -> {
                // Of no interest.
            }
        }
    }

    private JsonNode call(String method, Map<String, ?> parameters) throws Exception {
        return call(session, method, parameters);
    }

    private JsonNode call(String at, String method, Map<String, ?> parameters) throws Exception {
        int id = ids.incrementAndGet();
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        if (at != null) {
            message.put("sessionId", at);
        }
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        asked.put(id, answer);
        socket.sendText(message.toString(), true);
        JsonNode result = answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (result.has("error")) {
            throw new IOException(method + ": " + result.get("error"));
        }
        return result.get("result");
    }

    /** Everything that pages complained of so far. */
    List<String> complaints() {
        return List.copyOf(complaints);
    }

    /** Returns the complaints other than the browser's log entries for rejected requests. */
    List<String> scriptFailures() {
        return complaints.stream().filter(complaint -> !complaint.contains("the server responded with a status of 4"))
                .toList();
    }

    /** Returns the text of each element that a selector finds now. */
    List<String> texts(String selector) throws Exception {
        return value("[...document.querySelectorAll(" + JSON.writeValueAsString(selector)
                + ")].map((e) => e.textContent)").valueStream().map(JsonNode::asText).toList();
    }

    void open(String address) throws Exception {
        call("Page.navigate", Map.of("url", address));
    }

    /** Loads a page anew, even if only the fragment of the address differs. */
    void load(String address) throws Exception {
        open("about:blank");
        await("body:empty", "");
        open(address);
        await("main h1", "");
    }

    /** Draws a page of the console anew. It loads the scripts only if the tab does not have them yet, which is faster than {@link #load}. */
    void show(String console, String page) throws Exception {
        if (!value("location.href").asText().startsWith(console)) {
            load(console + "#" + page);
            return;
        }
        value("document.getElementById('main').replaceChildren(); history.replaceState(null, '', "
                + JSON.writeValueAsString("#" + page) + "); dispatchEvent(new Event('hashchange'))");
    }

    /** Sends "user:password" with each request of the tab, or no login for null. */
    void logIn(String login) throws Exception {
        call("Network.setExtraHTTPHeaders", Map.of("headers", login == null
                ? Map.of()
                : Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))));
    }

    /** Makes the window as narrow as a phone, and checks that the page does not scroll sideways. */
    void assertFitsAPhone() throws Exception {
        look(360, 740, "dark");
        assertEquals(360, value("document.documentElement.scrollWidth").asInt());
    }

    /** Types into the focused field, one character at a time. */
    void type(String text) throws Exception {
        for (String character : text.split("", text.length())) {
            call("Input.insertText", Map.of("text", character));
        }
    }

    /** @param scheme light or dark */
    void look(int width, int height, String scheme) throws Exception {
        call("Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 500));
        call("Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** The value of an expression in the page, after its promise if it is one. */
    JsonNode value(String expression) throws Exception {
        JsonNode answer = call("Runtime.evaluate",
                Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (answer.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + answer.get("exceptionDetails"));
        }
        return answer.get("result").path("value");
    }

    /** Waits until the page has an element that a selector finds and whose text has a part. */
    void await(String selector, String part) throws Exception {
        String found = "[...document.querySelectorAll(" + JSON.writeValueAsString(selector)
                + ")].some((e) => e.textContent.replaceAll('\\u00a0', ' ').includes(" + JSON.writeValueAsString(part)
                + "))";
        try {
            Await.until(selector + " with " + part, Duration.ofSeconds(PATIENCE_SECONDS),
                    () -> holds("document.readyState === 'complete' && " + found));
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + " in\n" + value("document.body.innerText").asText() + "\n" + complaints, e);
        }
    }

    /** Evaluates a condition. It is false if the page is replaced meanwhile. */
    private boolean holds(String condition) throws Exception {
        try {
            return value(condition).asBoolean();
        } catch (IOException e) {
            if (!NAVIGATED.matcher(e.getMessage()).find()) {
                throw e;
            }
            return false;
        }
    }

    /** Clicks with the mouse into the middle of the first element that the selector finds and whose text has the part. */
    void click(String selector, String part) throws Exception {
        releaseMouse(holdMouse(selector, part));
    }

    /** Presses the mouse button where {@link #click} would, and returns that point. */
    JsonNode holdMouse(String selector, String part) throws Exception {
        await(selector, part);
        JsonNode at = value("(() => { const e = [...document.querySelectorAll(" + JSON.writeValueAsString(selector)
                + ")].find((e) => e.textContent.replaceAll('\\u00a0', ' ').includes(" + JSON.writeValueAsString(part)
                + ")); e.scrollIntoView({ block: 'center' }); const b = e.getClientRects()[0];"
                + " return { x: b.x + b.width / 2, y: b.y + b.height / 2 }; })()");
        sendMouseEvent("mousePressed", at);
        return at;
    }

    void releaseMouse(JsonNode at) throws Exception {
        sendMouseEvent("mouseReleased", at);
    }

    private void sendMouseEvent(String type, JsonNode at) throws Exception {
        call("Input.dispatchMouseEvent", Map.of("type", type, "x", at.get("x").asDouble(), "y", at.get("y").asDouble(),
                "button", "left", "clickCount", 1));
    }

    /** Focuses a text field and replaces its text. */
    void fill(String selector, String text) throws Exception {
        await(selector, "");
        value("((e) => { e.focus(); e.select(); })(document.querySelector(" + JSON.writeValueAsString(selector) + "))");
        call("Input.insertText", Map.of("text", text));
    }

    /** Focuses a drop-down list and chooses the first option whose text contains {@code part}. */
    void choose(String selector, String part) throws Exception {
        await("body:not(:has([aria-busy])) " + selector + " option", part);
        value("((e) => { e.focus(); e.value = [...e.options].find((o) => o.text.includes("
                + JSON.writeValueAsString(part) + ")).value; e.dispatchEvent(new Event('change')); })"
                + "(document.querySelector(" + JSON.writeValueAsString(selector) + "))");
    }

    void saveDownloadsIn(Path directory) throws Exception {
        call(null, "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    /** Presses a key, such as Tab or Control+Enter. */
    void press(String keys) throws Exception {
        String key = keys.replace("Control+", "");
        int modifiers = key.equals(keys) ? 0 : 2;
        int code = switch (key) {
            case "Tab" -> 9;
            case "Enter" -> 13;
            case " " -> 32;
            case "Escape" -> 27;
            case "ArrowLeft" -> 37;
            case "ArrowUp" -> 38;
            default -> throw new IllegalArgumentException(key);
        };
        String text = keys.equals("Enter") ? "\r" : "";
        call("Input.dispatchKeyEvent",
                Map.of("type", text.isEmpty() ? "rawKeyDown" : "keyDown", "key", key, "code", key,
                        "windowsVirtualKeyCode", code, "text", text, "modifiers", modifiers));
        call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "code", key, "windowsVirtualKeyCode", code));
    }

    /** Waits for three frames. A treemap is redrawn in the frame after a resize. */
    void awaitRedraw() throws Exception {
        value("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => requestAnimationFrame(done))))");
    }

    /** Writes the whole page as PNG. */
    void shoot(Path file) throws Exception {
        shoot(file, Integer.MAX_VALUE);
    }

    void shoot(Path file, int maxHeight) throws Exception {
        awaitRedraw();
        int height = Math.min(maxHeight, value("document.documentElement.scrollHeight").asInt());
        int width = value("innerWidth").asInt();
        byte[] png = Base64.getDecoder()
                .decode(call("Page.captureScreenshot", Map.of("captureBeyondViewport", true, "clip",
                        Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", 1))).get("data").asText());
        Files.write(file, png);
    }

    /** Lets it remove what it left in the directory for temporary files. */
    @Override
    public void close() {
        try {
            call(null, "Browser.close", Map.of());
            process.onExit().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        client.shutdownNow();
    }
}
