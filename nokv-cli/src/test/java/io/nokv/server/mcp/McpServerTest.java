package io.nokv.server.mcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a client of the protocol says to {@code nokv mcp}, and hears. */
class McpServerTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The answers by the ids of their requests, as texts. */
    private static Map<String, JsonNode> talk(String url, String messages, String... options) throws Exception {
        String[] arguments = new String[options.length + 2];
        arguments[0] = "mcp";
        arguments[1] = url;
        System.arraycopy(options, 0, arguments, 2, options.length);
        CapturedRun run = CapturedRun.withInput(messages, arguments).expect(ExitCode.OK);
        Map<String, JsonNode> answers = new HashMap<>();
        for (String line : run.out().split("\n")) {
            JsonNode answer = JSON.readTree(line);
            assertEquals("2.0", answer.get("jsonrpc").textValue());
            answers.put(answer.get("id").asText(), answer);
        }
        return answers;
    }

    private static String query(int id, String sql) {
        return JSON.createObjectNode().put("jsonrpc", "2.0").put("id", id).put("method", "tools/call")
                .<ObjectNode>set("params",
                        JSON.createObjectNode().put("name", "query").set("arguments",
                                JSON.createObjectNode().put("sql", sql)))
                + "\n";
    }

    private static String text(JsonNode answer, boolean failed) {
        assertEquals(failed, answer.at("/result/isError").booleanValue(), answer.toString());
        return answer.at("/result/content/0/text").textValue();
    }

    @Test
    void aClientWithAHandshakeListsAndCalls() throws Exception {
        Map<String, JsonNode> answers = talk("jdbc:nokv:mem:mcp-1",
                """
                        {"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}
                        {"jsonrpc":"2.0","method":"notifications/initialized"}
                        {"jsonrpc":"2.0","id":"a","method":"tools/list"}
                        {"jsonrpc":"2.0","id":2,"method":"ping"}
                        {"jsonrpc":"2.0","id":3,"method":"tools/call","params":{"name":"schema","arguments":{}}}
                        """
                        + query(4, "SELECT mount, root_inode, state = 'ACTIVE' AS active FROM mounts"));
        assertEquals("2025-06-18", answers.get("0").at("/result/protocolVersion").textValue());
        assertTrue(answers.get("0").at("/result/capabilities").has("tools"));
        assertEquals("nokv", answers.get("0").at("/result/serverInfo/name").textValue());
        assertFalse(answers.get("0").get("result").has("resultType"));
        assertEquals("schema", answers.get("a").at("/result/tools/0/name").textValue());
        assertEquals("query", answers.get("a").at("/result/tools/1/name").textValue());
        assertTrue(answers.get("a").at("/result/tools/1/annotations/readOnlyHint").booleanValue());
        assertEquals("{}", answers.get("2").get("result").toString());
        String schema = text(answers.get("3"), false);
        assertTrue(
                schema.contains("TABLE entries\n") && schema.contains("  used_bytes BIGINT: ")
                        && schema.contains("DU("),
                schema);
        assertEquals("{\"columns\":[\"mount\",\"root_inode\",\"active\"],\"rows\":[\n[\"default\",16777216,true]]}",
                text(answers.get("4"), false));
    }

    /** Since the revision of July 2026 there is no handshake, and every request says its version. */
    @Test
    void aClientWithoutAHandshakeIsServedToo() throws Exception {
        String meta = "\"_meta\":{\"io.modelcontextprotocol/protocolVersion\":\"%s\",\"io.modelcontextprotocol/clientCapabilities\":{}}";
        Map<String, JsonNode> answers = talk("jdbc:nokv:mem:mcp-2",
                """
                        {"jsonrpc":"2.0","id":1,"method":"server/discover","params":{META}}
                        {"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"query","arguments":{"sql":"SELECT 1 AS one"},META}}
                        {"jsonrpc":"2.0","id":3,"method":"tools/list","params":{OLD}}
                        """
                        .replace("META", meta.formatted("2026-07-28")).replace("OLD", meta.formatted("1900-01-01")));
        assertEquals("2026-07-28", answers.get("1").at("/result/supportedVersions/0").textValue());
        assertEquals("complete", answers.get("1").at("/result/resultType").textValue());
        assertEquals("complete", answers.get("2").at("/result/resultType").textValue());
        assertEquals(-32_022, answers.get("3").at("/error/code").intValue());
        assertEquals("1900-01-01", answers.get("3").at("/error/data/requested").textValue());
    }

    @Test
    void nothingCanBeChanged() throws Exception {
        Map<String, JsonNode> answers = talk("jdbc:nokv:mem:mcp-3",
                query(1, "INSERT INTO mounts (mount) VALUES ('x')")
                        + query(2, "SELECT * FROM TABLE(SNAPSHOT_SUBTREE('/'))")
                        + query(3, "DELETE FROM entries") + query(4, "SELEC 1") + query(5, "SELECT 1; SELECT 2"));
        for (int id = 1; id <= 5; id++) {
            String said = text(answers.get(String.valueOf(id)), true);
            assertTrue(said.contains("(SQLSTATE "), said);
        }
        assertTrue(text(answers.get("2"), true).contains("read-only"), answers.get("2").toString());
    }

    @Test
    void answersAreCutAtTheirLimits() throws Exception {
        String many = "WITH RECURSIVE n AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM n WHERE i < 100) SELECT i FROM n";
        JsonNode rows = JSON
                .readTree(text(talk("jdbc:nokv:mem:mcp-4", query(1, many), "--max-rows", "10").get("1"), false));
        assertEquals(10, rows.get("rows").size());
        assertTrue(rows.get("incomplete").textValue().startsWith("there are more than 10 rows"), rows.toString());
        JsonNode bytes = JSON
                .readTree(text(talk("jdbc:nokv:mem:mcp-4", query(1, many), "--max-bytes", "50").get("1"), false));
        assertTrue(bytes.get("rows").size() < 20, bytes.toString());
        assertTrue(bytes.get("incomplete").textValue().contains("50 bytes"), bytes.toString());
        String endless = "WITH RECURSIVE n AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n";
        assertTrue(text(talk("jdbc:nokv:mem:mcp-4", query(1, endless), "--timeout", "1").get("1"), true)
                .contains("SQLSTATE 5"));
    }

    @Test
    void whatIsNoRequestIsRefused() throws Exception {
        Map<String, JsonNode> answers = talk("jdbc:nokv:mem:mcp-5", """
                {"jsonrpc":"2.0","id":1,"method":"resources/list"}
                {"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"drop"}}
                {"jsonrpc":"2.0","id":3,"method":"tools/call","params":{"name":"query","arguments":{}}}
                {"jsonrpc":"2.0","id":4}

                not json
                """);
        assertEquals(-32_601, answers.get("1").at("/error/code").intValue());
        assertEquals(-32_602, answers.get("2").at("/error/code").intValue());
        assertEquals(-32_602, answers.get("3").at("/error/code").intValue());
        assertEquals(-32_600, answers.get("4").at("/error/code").intValue());
        assertEquals(-32_700, answers.get("null").at("/error/code").intValue());
    }
}
