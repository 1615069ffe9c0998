package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.cli.CommandModel;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.config.Bounds;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/** The exit codes, HTTP endpoints and statistics groups in the reference, compared with the program. */
class CommandsReferenceTest {
    private final Page page = Page.joined("docs/reference/commands.md", "docs/reference/metrics.md");

    @Test
    void everyExitCodeIsListed() throws IOException, IllegalAccessException {
        TreeSet<String> expected = new TreeSet<>();
        for (Field code : ExitCode.class.getFields()) {
            expected.add(String.valueOf(code.getInt(null)));
        }
        String launcher = Files.readString(SourceTree.resolve("nokv"))
                + Files.readString(SourceTree.resolve("build-tools/source-tree.bash"));
        for (String added : List.of("4", "5")) {
            assertTrue(launcher.contains("die " + added + " "), "the launcher never ends with " + added);
            expected.add(added);
        }
        expected.add("130");
        expected.add("143");
        assertEquals(expected, new TreeSet<>(page.map(0, 1, "exit code", "meaning").keySet()));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aRunningServerHasTheEndpointsAndGroupsThatAreListed(@TempDir Path directory) throws Exception {
        NokvConfig config = LocalServer.config();
        try (LocalServer server = LocalServer.start(directory.resolve("data"), config);
                HttpClient client = HttpClient.newHttpClient()) {
            List<String> answered = new ArrayList<>();
            for (String path : page.map(0, 1, "path", "response").keySet()) {
                answered.add(path + " " + get(client, server, path).statusCode());
            }
            assertEquals(List.of("/console/ 200", "/debug/vars 200", "/healthz 200", "/metrics 200", "/readyz 200"),
                    answered);

            Map<String, List<String>> groups = new TreeMap<>();
            JsonNode vars = new ObjectMapper().readTree(get(client, server, "/debug/vars").body());
            vars.properties().forEach(group -> groups.put(group.getKey(),
                    group.getValue().properties().stream().map(Map.Entry::getKey).toList()));
            Map<String, List<String>> described = new TreeMap<>();
            page.table("group", "fields", "subject")
                    .forEach(row -> described.put(Page.plain(row.get(0)), Page.code(row.get(1))));
            assertEquals(groups, described);
        }
    }

    private static HttpResponse<String> get(HttpClient client, LocalServer server, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://" + server.httpAddress() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
}
