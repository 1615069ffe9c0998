package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Signing in and out, and the pages that each user is offered. */
@Tag(Tier.SYSTEM)
class SignInBrowserTest {
    private static final String PASSWORD = "pä:ß €";

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static ConsoleRequests root;
    private static ConsoleRequests anonymous;
    private static Browser browser;

    @BeforeAll
    static void start() {
        browser = BROWSER.get();
        server = LocalServer.start(directory);
        anonymous = new ConsoleRequests(server.httpAddress(), null);
        anonymous.write("INSERT INTO files (path) VALUES ('/team/report'); CREATE USER root SUPERUSER PASSWORD 'p'");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        root.write("CREATE USER ada PASSWORD '" + PASSWORD + "'; GRANT SELECT ON DIRECTORY '/team' TO ada");
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static void signIn(String user, String password) throws Exception {
        browser.fill(".sign-in [name=user]", user);
        browser.fill(".sign-in [name=password]", password);
        browser.press("Enter");
    }

    private static int statusWith(String secret) {
        return anonymous.send("GET /console/api/browse HTTP/1.1", "", "Host: " + server.httpAddress(),
                "X-NoKV-Secret: " + secret).status();
    }

    /** Signs out, and checks that neither the browser nor a copy of its secret has access. */
    private static void signOut() throws Exception {
        String secret = browser.value("localStorage.getItem('nokv.secret')").asText();
        assertEquals(200, statusWith(secret));
        // A request in flight can be rejected and show the form before the page is reloaded.
        browser.value("document.body.classList.add('old')");
        browser.click("#sign-out:not([hidden])", "Sign out");
        browser.await("body:not(.old) .sign-in", "Sign in");
        assertEquals(401, statusWith(secret));
        assertEquals(401, browser.value("fetch('api/browse').then((response) => response.status)").asInt());
        assertEquals("[{},{}]", browser.value("JSON.stringify([localStorage, sessionStorage])").asText());
        assertFalse(browser.value("document.body.innerText").asText().contains("report"));
    }

    @Test
    void signingOutEndsTheAccess() throws Exception {
        browser.load("http://" + server.httpAddress() + "/console/#files?path=/team");
        browser.assertFitsAPhone();
        signIn("ada", "wrong");
        browser.await(".sign-in .problem", "authentication failed");
        signIn("ada", PASSWORD);
        browser.await(".listing", "report");
        assertEquals(List.of("Files", "Space", "SQL", "Users"), browser.texts("#pages li"));
        browser.click("#pages a", "SQL");
        browser.fill("#editor", "SELECT path FROM files");
        browser.press("Control+Enter");
        browser.await(".recent li", "SELECT path");
        signOut();

        // An address with a password signs in once.
        browser.load("http://root:p@" + server.httpAddress() + "/console/#files?path=/team");
        browser.click("#pages a", "Operation");
        browser.await("#tabs li", "Backups");
        browser.await("#who", "root");
        signOut();
        assertEquals(List.of(), browser.scriptFailures());
    }

    @Test
    void aNewPasswordEndsASignIn() throws Exception {
        root.write("CREATE USER bob PASSWORD 'old'; GRANT SELECT ON DIRECTORY '/team' TO bob");
        browser.load("http://" + server.httpAddress() + "/console/#users");
        signIn("bob", "old");
        browser.await(".user", "bob");
        assertEquals(List.of("Set password"), browser.texts("main button"));
        browser.click("main button", "Set password");
        browser.fill("dialog [name=password]", "new");
        browser.fill("dialog [name=repeated]", "new");
        browser.press("Enter");
        browser.await(".sign-in", "Your sign-in has ended");
        signIn("bob", "new");
        browser.await(".user", "bob");
        signOut();
    }

    @Test
    void aSignInBelongsToOneUser() {
        String create = "CREATE USER eve PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/team' TO eve";
        root.write(create);
        ConsoleRequests eve = new ConsoleRequests(server.httpAddress(), "eve:p");
        String secret = eve.post("sign-in", "").json().get("secret").asText();
        assertFalse(secret.contains(Base64.getEncoder().encodeToString("eve:p".getBytes(UTF_8))));
        assertEquals(200, statusWith(secret));
        root.write("DROP USER eve; " + create);
        assertEquals(401, statusWith(secret));
        assertEquals(401, anonymous.post("sign-in", "").status());
        assertEquals(405, eve.get("sign-in").status());
        assertEquals(400, eve.post("sign-out", "").status());
    }
}
