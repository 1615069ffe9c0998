package io.nokv.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionUrlTest {
    private static ConnectionUrl parse(String url) throws SQLException {
        return ConnectionUrl.parse(url, new Properties());
    }

    @Test
    void everyFormIsRead() throws SQLException {
        assertEquals(new ConnectionUrl("remote", List.of(new ServerAddress("host", 8765)), "", Map.of("mount", "main")),
                parse("jdbc:nokv://host/main"));
        assertEquals(new ConnectionUrl("remote", List.of(new ServerAddress("::1", 99)), "", Map.of("user", "a b")),
                parse("jdbc:nokv://[::1]:99?user=a%20b"));
        assertEquals(new ConnectionUrl("remote", List.of(new ServerAddress("::1", 8765)), "", Map.of()),
                parse("jdbc:nokv://[::1]"));
        assertEquals(
                new ConnectionUrl("remote", List.of(new ServerAddress("h", 1)), "",
                        Map.of("mount", "a+b", "fetchSize", "5")),
                parse("jdbc:nokv://h:1/a+b?fetchSize=5"));
        assertEquals(
                List.of(new ServerAddress("a", 8765), new ServerAddress("b", 7), new ServerAddress("::1", 8765)),
                parse("jdbc:nokv://a,b:7,[::1]/m").servers());
        assertEquals("08001", assertThrows(SQLException.class, () -> parse("jdbc:nokv://a,,b")).getSQLState());
        assertEquals(new ConnectionUrl("file", List.of(), "/data/x y", Map.of("mount", "m")),
                parse("jdbc:nokv:file:/data/x y;mount=m"));
        assertEquals(new ConnectionUrl("mem", List.of(), "test", Map.of()), parse("jdbc:nokv:mem:test"));
    }

    @Test
    void anEmbeddedUrlTakesPropertiesLikeARemoteOne() throws SQLException {
        for (String kind : List.of("file", "mem", "gateway")) {
            ConnectionUrl expected = new ConnectionUrl(kind, List.of(), "data", Map.of("mount", "m", "user", "a b"));
            for (String properties : List.of("?mount=m&user=a%20b", "?mount=m;user=a%20b", ";mount=m;user=a b",
                    "?compatibility=postgresql&mount=m&user=a%20b")) {
                assertEquals(expected, parse("jdbc:nokv:" + kind + ":data" + properties));
            }
            assertRejected("jdbc:nokv:" + kind + ":data?moutn=m", "unknown connection property 'moutn'");
        }
    }

    @Test
    void anExistingDirectoryWithAQuestionMarkIsNotTakenForAnother(@TempDir Path parent) throws IOException {
        Path existing = Files.createDirectory(parent.resolve("data?compatibility=postgresql"));
        assertRejected("jdbc:nokv:file:" + existing, "rename the directory");
        assertRejected("jdbc:nokv:file:" + existing + ";mount=m", "rename the directory");
    }

    @Test
    void aPropertyCanOnlyStateTheDriversBehavior() throws SQLException {
        for (String name : List.of("compatibility", "metadata", "dialect")) {
            assertEquals(parse("jdbc:nokv://h"), parse("jdbc:nokv://h?" + name + "=postgresql"));
            assertRejected("jdbc:nokv://h?" + name + "=nokv", name + "=nokv is not supported");
            assertRejected("jdbc:nokv:mem:x;" + name + "=nokv", "Remove the property");
        }
    }

    private static void assertRejected(String url, String text) {
        SQLException e = assertThrows(SQLException.class, () -> parse(url));
        assertEquals("08001", e.getSQLState());
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    @Test
    void theCallersPropertiesWinAndAnEmptyPasswordIsNone() throws SQLException {
        Properties info = new Properties();
        info.setProperty("mount", "b");
        info.setProperty("password", "");
        assertEquals(Map.of("mount", "b"), ConnectionUrl.parse("jdbc:nokv://h/a", info).properties());
    }

    @Test
    void emptyFieldsOfAToolLeaveTheLoginOfTheUrlAlone() throws SQLException {
        Properties info = new Properties();
        info.setProperty("user", "");
        info.setProperty("password", "");
        assertEquals(Map.of("user", "ada", "password", "p"),
                ConnectionUrl.parse("jdbc:nokv://h?user=ada&password=p", info).properties());
    }

    @Test
    void aPasswordIsInNoMessage() {
        for (String url : new String[]{"jdbc:nokv://h?password=secret&x", "jdbc:nokv://h:x?user=a&password=secret",
                "jdbc:nokv://h?password=secret%&user=a", "jdbc:nokv:file:;password=secret"}) {
            String message = assertThrows(SQLException.class, () -> parse(url), url).getMessage();
            assertFalse(message.contains("secret"), message);
        }
        assertEquals("jdbc:nokv://h?password=***&user=a",
                ConnectionUrl.withoutPassword("jdbc:nokv://h?password=secret&user=a"));
    }

    @Test
    void aTimeZoneIsOneThatJavaKnows() throws SQLException {
        for (String id : new String[]{"America/New_York", "utc", "GMT+02:00", "Asia/Calcutta"}) {
            assertEquals(Map.of("timeZone", id), parse("jdbc:nokv:mem:x;timeZone=" + id).properties());
        }
        assertEquals("08001",
                assertThrows(SQLException.class, () -> parse("jdbc:nokv:mem:x;timeZone=Mars/Olympus")).getSQLState());
    }

    @Test
    void wireNamesAreChangedAtTheStartOfAMessageOnly() {
        byte[] from = "moved.proto.".getBytes(StandardCharsets.US_ASCII);
        byte[] to = "wire.".getBytes(StandardCharsets.US_ASCII);
        byte[] message = "\n\u0010moved.proto.Abcd\u0012\u0001x".getBytes(StandardCharsets.US_ASCII);
        assertArrayEquals("\n\u0009wire.Abcd\u0012\u0001x".getBytes(StandardCharsets.US_ASCII),
                WireNames.rename(message, from, to));
        assertArrayEquals(message, WireNames.rename(WireNames.rename(message, from, to), to, from));
        byte[] other = {1, 2, 3};
        assertSame(other, WireNames.rename(other, from, to));
    }
}
